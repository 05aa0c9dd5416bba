/**
 * `session-mesh/express`: a middleware that gives `req.session` to Express 4 and 5, to Connect, and to
 * bare node:http, with the API of express-session, on sessions that the mesh shares.
 *
 *   app.use(meshSession(mesh, { secret: process.env.SESSION_SECRET }));
 *
 * It does not augment Express' types, so that it stands beside `@types/express-session`; to have
 * `req.session` typed, `import "session-mesh/express/types"`.
 */
import type { IncomingMessage, ServerResponse } from "node:http";
import type { MeshOrPromise } from "../node/require-mesh.js";
import { serveSession } from "../request/serve-session.js";
import type { Session } from "../request/request-session.js";
import { SessionAdapter, type SessionOptions } from "../request/session-adapter.js";
import { errorText } from "../messages/mesh-error.js";

export {
  type SessionFailure,
  SessionWriteError,
  type SubstituteAnswer,
} from "../request/session-adapter.js";
export type { Callback, Session } from "../request/request-session.js";
export type { CookieAttributes, SessionCookie } from "../request/session-cookie.js";

/**
 * The attributes of your sessions. Add yours by
 * `declare module "session-mesh/express" { interface SessionData { views: number } }`.
 */
export interface SessionData {}

/** The type of `req.session`: a `Session` with your attributes. */
export type RequestSession = Session & Partial<SessionData>;

/** The options of {@link meshSession}. `secret` is required. */
export type MeshSessionOptions = SessionOptions;

/** The middleware that `meshSession` returns. */
export type SessionMiddleware = (
  req: IncomingMessage,
  res: ServerResponse,
  next: (error?: unknown) => void,
) => void;

/** What Express adds to a request, as far as it is of interest here. */
interface MaybeExpressRequest extends IncomingMessage {
  session?: unknown;
  sessionID?: string;
  originalUrl?: string;
  secure?: boolean;
}

/**
 * Gives every request its session as `req.session`, and holds each response that changed it until
 * the change is acknowledged (P1). Throws a MeshError when an option is wrong.
 *
 * The middleware skips requests outside the cookie's path, and requests that already have a
 * session. On a WebSocket upgrade, you can pass `{}` as the response, and still read and save the
 * session.
 */
export function meshSession(mesh: MeshOrPromise, options: MeshSessionOptions): SessionMiddleware {
  const remedy = 'call app.set("trust proxy", 1) (without Express: proxy: true)';
  const adapter = new SessionAdapter(mesh, options, remedy);
  const { proxy } = adapter.settings;
  return (incoming, res, next) => {
    const req: MaybeExpressRequest = incoming;
    if (req.session !== undefined || !adapter.covers(req.originalUrl ?? req.url ?? "")) {
      return next();
    }
    useDictionary(req, "originalUrl");
    if (req.originalUrl !== undefined) useDictionary(res, "sendDate");
    let loading: undefined | Promise<void>;
    try {
      loading = serveSession(adapter, {
        req,
        res,
        isOneObject: false,
        isSecure: () => !proxy && req.secure === true,
        publish: (session) => publish(req, session),
        published: () => req.session,
        answerTo: (failure) => adapter.answerTo(failure, req),
      });
    } catch (error) {
      // The mesh is closed or has failed.
      return next(error);
    }
    if (loading === undefined) return next();
    loading.then(() => next(), next);
  };
}

/** The session of a request that passed {@link meshSession}, for code without Express' types. */
export function sessionOf(req: IncomingMessage): RequestSession {
  const { session } = req as MaybeExpressRequest;
  if (session !== undefined && session !== null) return session as RequestSession;
  throw new TypeError(errorText("SM_NO_SESSION", {}));
}

/**
 * Express replaces the prototype of every request and response. V8 then builds a new hidden class for
 * each property that is added, and we add ten. Deleting a property and putting it back switches the
 * object to a hash table, in which adding is cheap. Only the order of its keys changes.
 */
function useDictionary<T extends object>(object: T, name: keyof T): void {
  if (!Object.hasOwn(object, name)) return;
  const value = object[name];
  if (Reflect.deleteProperty(object, name)) object[name] = value;
}

function publish(req: MaybeExpressRequest, session: Session | undefined): void {
  if (session === undefined) {
    delete req.session;
    delete req.sessionID;
  } else {
    req.session = session;
    req.sessionID = session.id;
  }
}
