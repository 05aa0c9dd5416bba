/** `session-mesh/koa` against the suite. */
import { Readable } from "node:stream";
import Koa, { type DefaultState } from "koa";
import compress from "koa-compress";
import { meshSession, type SessionContext } from "session-mesh/koa";
import { describeSessions } from "./session.suite.js";

describeSessions("Koa", (mesh, options, routes) => {
  const app = new Koa<DefaultState, SessionContext>();
  app.silent = true;
  app.use(compress());
  app.use(meshSession(mesh, options));
  app.use(async (ctx) => {
    const visit = { query: ctx.URL.searchParams, session: ctx.session as never };
    const { status = 200, headers = {}, body = "" } = (await routes[ctx.path]?.(visit)) ?? {};
    ctx.status = status;
    ctx.set(headers);
    ctx.body = typeof body === "string" ? body : Readable.from(body);
  });
  return app.callback();
});
