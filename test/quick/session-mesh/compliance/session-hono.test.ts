/** `session-mesh/hono` against the suite. */
import { getRequestListener } from "@hono/node-server";
import { Hono } from "hono";
import { compress } from "hono/compress";
import { meshSession } from "session-mesh/hono";
import { describeSessions } from "./session.suite.js";

describeSessions("Hono's middleware", (mesh, options, routes) => {
  const app = new Hono();
  app.onError((_, c) => c.text("failed", 500));
  app.use(compress(), meshSession(mesh, options));
  app.all("*", async (c) => {
    const visit = { query: new URL(c.req.url).searchParams, session: c.var.session as never };
    const { status = 200, headers = {}, body } = (await routes[c.req.path]?.(visit)) ?? {};
    const isEmpty = body === undefined || body === "";
    const stream = typeof body === "string" ? body : ReadableStream.from(body ?? []);
    const bytes = typeof stream === "string" ? stream : stream.pipeThrough(new TextEncoderStream());
    return new Response(isEmpty ? null : bytes, { status, headers });
  });
  return getRequestListener(app.fetch);
});
