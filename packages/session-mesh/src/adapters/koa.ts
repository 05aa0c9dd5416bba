/**
 * `session-mesh/koa`: a middleware that gives `ctx.session` to Koa, on sessions that the mesh shares.
 *
 *   app.use(meshSession(mesh, { secret: process.env.SESSION_SECRET }));
 */
import type { DefaultState, Middleware, ParameterizedContext } from "koa";
import { logLine } from "../messages/log-lines.js";
import type { MeshOrPromise } from "../node/require-mesh.js";
import { serveSession } from "../request/serve-session.js";
import { koaSessionClass } from "./koa-session.js";
import { replaceAttributes, type Session } from "../request/request-session.js";
import { SessionAdapter, type SessionOptions } from "../request/session-adapter.js";

export {
  type SessionFailure,
  SessionWriteError,
  type SubstituteAnswer,
} from "../request/session-adapter.js";
export type { Callback, Session } from "../request/request-session.js";
export type { CookieAttributes, SessionCookie } from "../request/session-cookie.js";

/**
 * The attributes of your sessions. Add yours by
 * `declare module "session-mesh/koa" { interface SessionData { views: number } }`.
 */
export interface SessionData {}

/** The type of `ctx.session`: a `Session` with your attributes. */
export type RequestSession = Session & Omit<KoaMembers, keyof SessionData> & Partial<SessionData>;

interface KoaMembers {
  /** True unless a stored session was read. An attribute of this name hides it. */
  readonly isNew: boolean;
}

/**
 * The context type that {@link meshSession} provides: `new Koa<DefaultState, SessionContext>()`.
 */
export interface SessionContext {
  /**
   * The user's session. Assigning `null` ends it like `destroy()`, and `ctx.session` is then a new,
   * empty session. Assigning an object replaces the session's attributes.
   */
  get session(): RequestSession;
  set session(attributes: object | null);
}

/** The options of {@link meshSession}. `secret` is required. */
export type MeshSessionOptions = SessionOptions<ParameterizedContext>;

const SESSION: unique symbol = Symbol("session-mesh");

interface SessionHolder {
  [SESSION]?: Session | undefined;
}

/**
 * Gives every context its session, and holds each response that changed it until the change is
 * acknowledged (P1). Throws a MeshError when an option is wrong. It applies only to requests within
 * the cookie's path. A failed write is reported to the app's "error" listeners.
 */
export function meshSession(
  mesh: MeshOrPromise,
  options: MeshSessionOptions,
): Middleware<DefaultState, SessionContext> {
  const adapter = new SessionAdapter(mesh, options, "set app.proxy = true");
  let hasWarned = false;
  const kind = koaSessionClass(() => {
    if (!hasWarned) adapter.mesh.warn(logLine("SM_KOA_MAX_AGE", {}));
    hasWarned = true;
  });
  return async (ctx, next) => {
    const holder = ctx as SessionHolder;
    if (holder[SESSION] !== undefined || !adapter.covers(ctx.originalUrl)) return next();
    if (!Object.hasOwn(ctx.app.context, "session")) {
      Object.defineProperty(ctx.app.context, "session", ACCESSOR);
    }
    await serveSession(adapter, {
      req: ctx.req,
      res: ctx.res,
      isOneObject: true,
      kind,
      // For `keepSessionInfo`, Passport copies from the object that it has regenerated.
      keepsEnded: () => "logIn" in ctx,
      isSecure: () => ctx.secure,
      publish: (session) => void (holder[SESSION] = session),
      published: () => holder[SESSION],
      answerTo: (failure) =>
        adapter.answerTo(failure, ctx, (error) => void ctx.app.emit("error", error, ctx)),
    });
    return next();
  };
}

/** The `session` property, which all contexts of an app share. */
const ACCESSOR: PropertyDescriptor & ThisType<SessionHolder> = {
  configurable: true,
  get() {
    return this[SESSION];
  },
  set(attributes: unknown) {
    const session = this[SESSION];
    if (session === undefined || attributes === session) return;
    if (attributes === null || attributes === undefined) return void session.destroy();
    // Replacing calls no setter, but that of `maxAge` has a warning to give.
    if (Object.hasOwn(attributes, "maxAge")) Reflect.set(session, "maxAge", undefined);
    replaceAttributes(session, attributes);
  },
};
