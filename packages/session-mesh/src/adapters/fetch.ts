/**
 * `session-mesh/fetch`: sessions for handlers that take a `Request` and return a `Response`, as those of
 * Hono, Next, SvelteKit, React Router and h3 do, and for Next's server actions, which have cookies alone.
 *
 *   const withSession = meshSession(mesh, { secret: process.env.SESSION_SECRET });
 *   const GET = (request) => withSession(request, (session) => Response.json(session.cart ?? []));
 */
import { errorText } from "../messages/mesh-error.js";
import type { MeshOrPromise } from "../node/require-mesh.js";
import type { ResponseFields } from "../request/cookie-headers.js";
import { type CookieJar, JarSessions, setIn } from "../request/cookie-jar.js";
import { EarlyCookie } from "../request/early-cookie.js";
import { answered, isResponse, responseFor } from "./fetch-response.js";
import { leavePrerender } from "./next-prerender.js";
import { Session } from "../request/request-session.js";
import {
  SessionAdapter,
  type SessionOptions,
  type SubstituteAnswer,
} from "../request/session-adapter.js";
import { type SessionRequest, Visit } from "../request/visit.js";

export type { ResponseFields } from "../request/cookie-headers.js";
export type { CookieJar, JarAttributes } from "../request/cookie-jar.js";
export {
  type SessionFailure,
  SessionWriteError,
  type SubstituteAnswer,
} from "../request/session-adapter.js";
export type { Callback, Session } from "../request/request-session.js";
export type { CookieAttributes, SessionCookie } from "../request/session-cookie.js";
export type { SessionRequest } from "../request/visit.js";

/**
 * The attributes of your sessions. Add yours by
 * `declare module "session-mesh/fetch" { interface SessionData { views: number } }`.
 */
export interface SessionData {}

/** The session of a request. */
export type RequestSession = Session & Partial<SessionData>;

/** The part of SvelteKit's `event` that the adapter uses. */
export interface SessionEvent {
  readonly request: SessionRequest;
  readonly cookies: CookieJar;
}

/** The options of {@link meshSession}. `secret` is required. */
export type MeshSessionOptions = SessionOptions<SessionRequest | CookieJar>;

/** What {@link meshSession} returns. */
export interface WithSession {
  /**
   * Calls `handle` with the request's session, and returns its response once the changes are
   * acknowledged (P1). After `session.regenerate()` or `session.destroy()`, the same object is the
   * user's new, empty session. To save changes after `handle` has returned, as in a stream, call
   * `await session.save()`. If `handle` throws a `redirect()` of Next or SvelteKit, the cookies are
   * still set.
   */
  (
    request: SessionRequest | SessionEvent,
    handle: (session: RequestSession) => Response | Promise<Response>,
  ): Promise<Response>;
  /**
   * For code that has a cookie jar instead of a request, such as a Next server action with
   * `await cookies()`. Returns the result of `handle`, and throws if the session could not be
   * written.
   */
  <Result>(
    cookies: CookieJar,
    handle: (session: RequestSession) => Result | Promise<Result>,
  ): Promise<Result>;
  /** For any other framework: opens a request's session, which `finish` later saves. */
  open(request: SessionRequest): Promise<OpenSession>;
}

/** A request's session until its response is sent. Call one of the two methods, once. */
export interface OpenSession {
  /** After `regenerate` and `destroy`, the same object is the user's new, empty session. */
  readonly session: RequestSession;
  /**
   * Saves the changes, waits for acknowledgements (P1), and adds the cookies to `headers`. Do not
   * share those headers between responses. If the session could not be saved, returns the response
   * to send instead.
   */
  finish(headers: ResponseFields): Promise<SubstituteAnswer | undefined>;
  /** For a response that cannot carry cookies: saves an existing session and waits for every peer. */
  abandon(): Promise<void>;
}

type Handle = (session: RequestSession) => unknown;

/**
 * Gives handlers their sessions. Throws a MeshError when an option is wrong. If `mesh` is a function,
 * it is called and the options are checked at the first request, so that a build can load the module.
 */
export function meshSession(
  mesh: MeshOrPromise | (() => MeshOrPromise),
  options: MeshSessionOptions,
): WithSession {
  if (typeof mesh === "function") return lazily(async () => meshSession(await mesh(), options));
  const adapter = new SessionAdapter(mesh, options, "set proxy: true");
  const jars = new JarSessions(adapter);
  const withSession = async (source: unknown, handle: Handle): Promise<unknown> => {
    if (isRequest(source)) return serve(adapter, { request: source }, handle);
    if (isEvent(source)) return serve(adapter, source, handle);
    if (isJar(source)) return jars.serve(source, handle);
    throw new TypeError(errorText("SM_NO_REQUEST", {}));
  };
  return Object.assign(withSession, {
    open: (request: SessionRequest) => open(adapter, request),
  }) as WithSession;
}

function lazily(start: () => Promise<WithSession>): WithSession {
  let started: WithSession | undefined;
  const get = async (): Promise<WithSession> => {
    const made = started ?? (await start());
    return (started ??= made);
  };
  const withSession = async (jar: CookieJar, handle: Handle): Promise<unknown> => {
    if (!started) leavePrerender(jar);
    return (await get())(jar, handle);
  };
  return Object.assign(withSession, {
    async open(request: SessionRequest) {
      if (!started) leavePrerender(request);
      return (await get()).open(request);
    },
  }) as WithSession;
}

async function serve(
  adapter: SessionAdapter<SessionRequest>,
  { request, cookies }: { readonly request: SessionRequest; readonly cookies?: CookieJar },
  handle: Handle,
): Promise<Response> {
  const visit = await Visit.of(adapter, request, request);
  const early = cookies && new EarlyCookie(cookies, adapter.settings.name);
  if (early) visit.onWrite = () => early.update(Session.newCookie(visit.session), visit.session.id);
  let response: unknown;
  try {
    response = await handle(visit.session);
    if (!isResponse(response)) throw new TypeError(errorText("SM_NO_RESPONSE", {}));
  } catch (thrown) {
    // React Router's handlers may throw their redirects.
    if (isResponse(thrown)) throw await answered(visit, request, thrown, early);
    const meant = responseFor(thrown);
    if (!meant) {
      await visit.leave();
      throw thrown;
    }
    const answer = await answered(visit, request, meant, early);
    // The framework knows best how to send its redirect, as long as no cookie is lost.
    if (answer.status === meant.status && moveCookies(answer, cookies)) throw thrown;
    return answer;
  }
  return answered(visit, request, response, early);
}

/**
 * Moves the cookies of `response` into `jar`, and returns whether that worked. SvelteKit closes its
 * jar after `resolve`.
 */
function moveCookies(response: Response, jar: CookieJar | undefined): boolean {
  const cookies = response.headers.getSetCookie();
  // Caches keep a permanent redirect, unless it has the Cache-Control of our own response.
  if (!jar || [301, 308].includes(response.status)) return cookies.length === 0;
  try {
    for (const cookie of cookies) setIn(jar, cookie);
    return true;
  } catch {
    return false;
  }
}

/** Headers that were given a user's cookies. */
const finished = new WeakSet<ResponseFields>();

async function open(
  adapter: SessionAdapter<SessionRequest>,
  request: SessionRequest,
): Promise<OpenSession> {
  if (!isRequest(request)) throw new TypeError(errorText("SM_NO_REQUEST", {}));
  const visit = await Visit.of(adapter, request, request);
  return {
    session: visit.session,
    async finish(headers) {
      const verdict = await visit.finish(headers);
      if (!verdict.send) return verdict.answer;
      if (finished.has(headers) && headers.get("set-cookie") !== null) {
        throw new TypeError(errorText("SM_HEADERS_REUSED", {}));
      }
      if (verdict.setCookies.length > 0) finished.add(headers);
      visit.addFields(headers, verdict.setCookies);
      return undefined;
    },
    abandon: () => visit.leave(),
  };
}

function isEvent(source: unknown): source is SessionEvent {
  const { request, cookies } = (source ?? {}) as Partial<SessionEvent>;
  return isRequest(request) && isJar(cookies);
}

function isRequest(source: unknown): source is SessionRequest {
  const { url, headers } = (source ?? {}) as Partial<SessionRequest>;
  return typeof url === "string" && typeof headers?.get === "function";
}

function isJar(source: unknown): source is CookieJar {
  const { get, set } = (source ?? {}) as Partial<CookieJar>;
  return typeof get === "function" && typeof set === "function" && !(source instanceof Headers);
}
