/** `session-mesh/fetch` against the suite, in Hono on Node. */
import { getRequestListener } from "@hono/node-server";
import { Hono } from "hono";
import { compress } from "hono/compress";
import { meshSession, type RequestSession } from "session-mesh/fetch";
import { describeSessions } from "./session.suite.js";

describeSessions("Hono", (mesh, options, routes) => {
  const withSession = meshSession(mesh, options);
  const app = new Hono<{ Bindings: { session: RequestSession } }>();
  app.onError((_, c) => c.text("failed", 500));
  app.use(compress());
  app.all("*", async (c) => {
    const visit = { query: new URL(c.req.url).searchParams, session: c.env.session as never };
    const { status = 200, headers = {}, body } = (await routes[c.req.path]?.(visit)) ?? {};
    const isEmpty = body === undefined || body === "";
    const stream = typeof body === "string" ? body : ReadableStream.from(body ?? []);
    const bytes = typeof stream === "string" ? stream : stream.pipeThrough(new TextEncoderStream());
    return new Response(isEmpty ? null : bytes, { status, headers });
  });
  return getRequestListener((request) =>
    withSession(request, (session) => app.fetch(request, { session })),
  );
});
