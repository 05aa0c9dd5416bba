/**
 * `session-mesh/fetch`: sessions for handlers that take a `Request` and return a `Response`, as those of
 * Hono, Next, SvelteKit, React Router and h3 do, and for Next's server actions, which have cookies alone.
 *
 *   const withSession = meshSession(mesh, { secret: process.env.SESSION_SECRET });
 *   const GET = (request) => withSession(request, (session) => Response.json(session.cart ?? []));
 */
import { errorText } from "../mesh-error.js";
import type { Mesh } from "../mesh.js";
import { type CookieJar, cookiesIn, setIn } from "./cookie-jar.js";
import { addCookies, requestCookies, type ResponseFields } from "./cookie-headers.js";
import { type HeadVerdict, Session, type SessionHost } from "./request-session.js";
import {
  SessionAdapter,
  type SessionFailure,
  type SessionOptions,
  type SubstituteAnswer,
} from "./session-adapter.js";
import { SessionCookie } from "./session-cookie.js";
import { TokenSlots } from "./version-tokens.js";

export type { ResponseFields } from "./cookie-headers.js";
export type { CookieJar, JarAttributes } from "./cookie-jar.js";
export {
  type SessionFailure,
  SessionWriteError,
  type SubstituteAnswer,
} from "./session-adapter.js";
export type { Callback, Session } from "./request-session.js";
export type { CookieAttributes, SessionCookie } from "./session-cookie.js";

/**
 * The attributes of your sessions. Add yours by
 * `declare module "session-mesh/fetch" { interface SessionData { views: number } }`.
 */
export interface SessionData {}

/** The session of a request. */
export type RequestSession = Session & Partial<SessionData>;

/** What is needed of a `Request`. */
export type SessionRequest = Pick<Request, "url" | "headers">;

/** The options of {@link meshSession}. `secret` is required. */
export type MeshSessionOptions = SessionOptions<SessionRequest | CookieJar>;

/** What {@link meshSession} returns. */
export interface WithSession {
  /**
   * Calls `handle` with the request's session, and returns its response once what was changed is
   * acknowledged (P1). After `session.regenerate()` and `session.destroy()` the same object is the
   * user's new, empty session. What changes after `handle` has returned, as in a stream, is written by
   * `await session.save()`.
   */
  (
    request: SessionRequest,
    handle: (session: RequestSession) => Response | Promise<Response>,
  ): Promise<Response>;
  /**
   * The same where there is no request, but a jar of cookies: Next's `await cookies()` in a server
   * action. Returns what `handle` returns; throws when the session could not be written.
   */
  <Result>(
    cookies: CookieJar,
    handle: (session: RequestSession) => Result | Promise<Result>,
  ): Promise<Result>;
  /** The neutral adapter, for any other framework: request headers in, response headers out. */
  open(request: SessionRequest): Promise<OpenSession>;
}

/** A request's session until its response is sent. Call one of the two methods, once. */
export interface OpenSession {
  /** After `regenerate` and `destroy`, the same object is the user's new, empty session. */
  readonly session: RequestSession;
  /**
   * Saves the changes, waits for acknowledgements (P1), and adds the cookies to the response's
   * `headers`. If the session could not be saved, returns the response to send instead.
   */
  finish(headers: ResponseFields): Promise<SubstituteAnswer | undefined>;
  /** For a response that cannot carry cookies: saves an existing session and waits for every peer. */
  abandon(): Promise<void>;
}

type Handle = (session: RequestSession) => unknown;

/** Gives handlers their sessions. Throws a MeshError when an option is wrong. */
export function meshSession(mesh: Mesh, options: MeshSessionOptions): WithSession {
  const adapter = new SessionAdapter(mesh, options, "set proxy: true");
  // For jars that do not show which version cookies came.
  const noSlots = new TokenSlots(adapter.settings.name, { sessionsMax: 0 });
  const withSession = async (source: unknown, handle: Handle): Promise<unknown> => {
    if (isRequest(source)) return serveRequest(adapter, source, handle);
    if (isJar(source)) {
      const slots = source.getAll === undefined ? noSlots : adapter.slots;
      return serveJar(adapter, { jar: source, slots }, handle);
    }
    throw new TypeError(errorText("SM_NO_REQUEST", {}));
  };
  const open = async (request: SessionRequest): Promise<OpenSession> => {
    if (!isRequest(request)) throw new TypeError(errorText("SM_NO_REQUEST", {}));
    const visit = visitOf(adapter, request);
    const { session, loading } = Session.load(adapter, visit);
    await loading;
    return {
      session,
      async finish(headers) {
        const verdict = await visit.finish(session, headers);
        if (!verdict.send) return verdict.answer;
        visit.addFields(headers, verdict.setCookies);
        return undefined;
      },
      abandon: () => Session.leave(session),
    };
  };
  return Object.assign(withSession, { open }) as WithSession;
}

function isRequest(source: unknown): source is SessionRequest {
  const { url, headers } = (source ?? {}) as Partial<SessionRequest>;
  return typeof url === "string" && typeof headers?.get === "function";
}

function isJar(source: unknown): source is CookieJar {
  const { get, set } = (source ?? {}) as Partial<CookieJar>;
  return typeof get === "function" && typeof set === "function" && !(source instanceof Headers);
}

/** Some frameworks bring a Response of their own. */
function isResponse(value: unknown): value is Response {
  const { status, headers } = (value ?? {}) as Partial<Response>;
  return typeof status === "number" && typeof headers?.append === "function";
}

/** One handler's session, and what is known of its response. */
class Visit implements SessionHost {
  readonly isOneObject = true;
  readonly cookies: SessionHost["cookies"];
  readonly slots: TokenSlots;
  readonly isSecure: () => boolean;
  readonly answerTo: SessionHost["answerTo"];
  isStale = false;
  #fields: ResponseFields | undefined;
  #isOver = false;
  #session: unknown;

  constructor(parts: Pick<Visit, "cookies" | "slots" | "isSecure" | "answerTo">) {
    this.cookies = parts.cookies;
    this.slots = parts.slots;
    this.isSecure = parts.isSecure;
    this.answerTo = parts.answerTo;
  }

  publish(session: unknown): void {
    this.#session = session;
  }

  published(): unknown {
    return this.#session;
  }

  isHeadOpen(): boolean {
    return !this.#isOver;
  }

  fields(): ResponseFields {
    return this.#fields ?? new Headers();
  }

  markStale(): void {
    this.isStale = true;
  }

  async finish(session: Session, fields?: ResponseFields): Promise<HeadVerdict> {
    this.#fields = fields;
    const verdict = await Session.beforeHead(session);
    this.#isOver = true;
    return verdict;
  }

  addFields(fields: ResponseFields, cookies: readonly string[]): void {
    if (this.isStale) fields.set("Session-Mesh-Stale", "1");
    addCookies(fields, cookies);
  }
}

function visitOf(adapter: SessionAdapter<SessionRequest>, request: SessionRequest): Visit {
  const { headers, url } = request;
  return new Visit({
    cookies: requestCookies(headers.get("cookie") ?? undefined, adapter.settings.name),
    slots: adapter.slots,
    isSecure: () =>
      adapter.isSecure({
        isSecure: url.startsWith("https:"),
        forwardedProto: headers.get("x-forwarded-proto"),
      }),
    answerTo: (failure) => adapter.answerTo(failure, request),
  });
}

async function serveRequest(
  adapter: SessionAdapter<SessionRequest>,
  request: SessionRequest,
  handle: Handle,
): Promise<Response> {
  const visit = visitOf(adapter, request);
  const { session, loading } = Session.load(adapter, visit);
  await loading;
  let response: unknown;
  try {
    response = await handle(session);
    if (!isResponse(response)) {
      throw new TypeError(errorText("SM_NO_RESPONSE", {}));
    }
  } catch (thrown) {
    // React Router's handlers may throw their redirects.
    if (isResponse(thrown)) throw await answered(session, visit, thrown);
    await Session.leave(session);
    throw thrown;
  }
  return answered(session, visit, response);
}

/** `response` with its cookies, or what takes its place when the session could not be written. */
async function answered(session: Session, visit: Visit, response: Response): Promise<Response> {
  const verdict = await visit.finish(session, response.headers);
  if (!verdict.send) {
    await response.body?.cancel();
    const { status, headers, body } = verdict.answer;
    return new Response(body as ConstructorParameters<typeof Response>[0], { status, headers });
  }
  if (verdict.setCookies.length === 0 && !visit.isStale) return response;
  return withFields(response, (fields) => visit.addFields(fields, verdict.setCookies));
}

/** Changes the response's headers, or a copy's where they are read-only, as in `Response.redirect()`. */
function withFields(response: Response, change: (fields: Headers) => void): Response {
  try {
    change(response.headers);
    return response;
  } catch {
    const copy = new Response(response.body, response);
    change(copy.headers);
    return copy;
  }
}

async function serveJar(
  adapter: SessionAdapter<CookieJar>,
  { jar, slots }: { readonly jar: CookieJar; readonly slots: TokenSlots },
  handle: Handle,
): Promise<unknown> {
  const { name, cookie } = adapter.settings;
  // A jar does not tell how the client is connected: an app that asks for TLS is taken to have it.
  const isSecure = new SessionCookie(cookie).needsTls(name);
  let failure: SessionFailure | undefined;
  const visit = new Visit({
    cookies: cookiesIn(jar, name, slots),
    slots,
    isSecure: () => isSecure,
    answerTo: (failed) => adapter.answerTo((failure = failed), jar),
  });
  const { session, loading } = Session.load(adapter, visit);
  await loading;
  let result: unknown;
  let thrown: { readonly error: unknown } | undefined;
  try {
    result = await handle(session);
  } catch (error) {
    // Next's `redirect()` throws, and its response has the cookies that were set before.
    thrown = { error };
  }
  const verdict = await visit.finish(session);
  if (!verdict.send) throw failure?.error;
  setAll(jar, verdict.setCookies, Session.hasWrittenOrEnded(session));
  if (thrown !== undefined) throw thrown.error;
  return result;
}

/** Where a page is only rendered, Next lets no cookie be set; one that can wait comes later. */
function setAll(jar: CookieJar, cookies: readonly string[], isNeeded: boolean): void {
  try {
    for (const cookie of cookies) setIn(jar, cookie);
  } catch (error) {
    if (isNeeded) throw error;
  }
}
