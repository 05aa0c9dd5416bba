/**
 * `session-mesh/hono`: a middleware that gives `c.var.session` to Hono, also on WebSocket upgrades.
 *
 *   app.use(meshSession(mesh, { secret: process.env.SESSION_SECRET }));
 */
import type { Context, MiddlewareHandler } from "hono";
import type { MeshOrPromise } from "../node/require-mesh.js";
import { answered } from "./fetch-response.js";
import type { Session } from "../request/request-session.js";
import { SessionAdapter, type SessionOptions } from "../request/session-adapter.js";
import { Visit } from "../request/visit.js";

export {
  type SessionFailure,
  SessionWriteError,
  type SubstituteAnswer,
} from "../request/session-adapter.js";
export type { Callback, Session } from "../request/request-session.js";
export type { CookieAttributes, SessionCookie } from "../request/session-cookie.js";

/**
 * The attributes of your sessions. Add yours by
 * `declare module "session-mesh/hono" { interface SessionData { views: number } }`.
 */
export interface SessionData {}

/** The type of `c.var.session`: a `Session` with your attributes. */
export type RequestSession = Session & Partial<SessionData>;

declare module "hono" {
  interface ContextVariableMap {
    /** The user's session; a new, empty one after `regenerate` and `destroy`. */
    session: RequestSession;
  }
}

/** The options of {@link meshSession}. `secret` is required. */
export type MeshSessionOptions = SessionOptions<Context>;

/**
 * Gives every context its session, and holds each response that changed it until the change is
 * acknowledged (P1). Throws a MeshError when an option is wrong. It applies only to requests within
 * the cookie's path.
 */
export function meshSession(mesh: MeshOrPromise, options: MeshSessionOptions): MiddlewareHandler {
  const adapter = new SessionAdapter(mesh, options, "set proxy: true");
  return async (c, next) => {
    const request = c.req.raw;
    if (c.get("session") !== undefined || !adapter.covers(request.url)) return next();
    const visit = await Visit.of(adapter, request, c);
    c.set("session", visit.session);
    try {
      await next();
    } catch (thrown) {
      // Hono turns every thrown Error into a response, so this value is not an Error.
      await visit.leave();
      throw thrown;
    }
    if (!c.finalized) return visit.leave();
    const response = await answered(visit, request, c.res);
    if (response === c.res) return;
    // Hono would otherwise put the old response's headers over those of the new one.
    c.res = undefined;
    c.res = response;
  };
}
