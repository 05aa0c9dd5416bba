/**
 * `session-mesh/fastify`: a plugin that gives `request.session` to Fastify, on sessions that the mesh shares.
 *
 *   await app.register(meshSession, { mesh, secret: process.env.SESSION_SECRET });
 */
import type { FastifyPluginCallback, FastifyRequest } from "fastify";
import type { MeshOrPromise } from "../node/require-mesh.js";
import { serveSession } from "../request/serve-session.js";
import { FastifySession } from "./fastify-session.js";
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
 * `declare module "session-mesh/fastify" { interface SessionData { views: number } }`.
 */
export interface SessionData {}

/** The type of `request.session`: a `Session` with your attributes. */
export type RequestSession = FastifySession<SessionData> & Partial<SessionData>;

declare module "fastify" {
  interface FastifyRequest {
    /** The user's session; a new, empty one after `regenerate` and `destroy`. */
    session: RequestSession;
  }
}

/** The options of {@link meshSession}. `mesh` and `secret` are required. */
export interface MeshSessionOptions extends SessionOptions<FastifyRequest> {
  /** What `createMesh` or `meshFromEnv` returned, awaited or not. */
  readonly mesh: MeshOrPromise;
}

/**
 * Gives every request its session from `onRequest` on, and holds each response that changed it
 * until the change is acknowledged (P1). Fails with a MeshError when an option is wrong. It applies
 * only to requests within the cookie's path. A failed write is logged by the request's logger.
 */
export const meshSession: FastifyPluginCallback<MeshSessionOptions> = (app, options, done) => {
  const { mesh, ...session } = options;
  let adapter: SessionAdapter<FastifyRequest>;
  try {
    adapter = new SessionAdapter(mesh, session, "set trustProxy");
  } catch (error) {
    // Fastify does not catch what a plugin throws.
    return done(error as Error);
  }
  app.decorateRequest("session", null as never);
  app.addHook("onRequest", (request, reply, next) => {
    if (!adapter.covers(request.originalUrl ?? request.url)) return next();
    let loading: undefined | Promise<void>;
    try {
      loading = serveSession(adapter, {
        req: request.raw,
        res: reply.raw,
        isOneObject: true,
        kind: FastifySession,
        isSecure: () => request.protocol === "https",
        publish: (shown) => void (request.session = shown as RequestSession),
        published: () => request.session,
        answerTo: (failure) =>
          adapter.answerTo(failure, request, (error) => request.log.error(error)),
      });
    } catch (error) {
      // The mesh is closed or has failed.
      return next(error as Error);
    }
    if (loading === undefined) return next();
    loading.then(() => next(), next);
  });
  done();
};

// As the package fastify-plugin does: the hook is for the whole app, not for this plugin's own routes.
Object.assign(meshSession, {
  [Symbol.for("skip-override")]: true,
  [Symbol.for("fastify.display-name")]: "session-mesh",
  [Symbol.for("plugin-meta")]: { name: "session-mesh", fastify: ">=4" },
});
