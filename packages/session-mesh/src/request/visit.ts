/** Sessions for handlers that return their response: the part that fetch, jars and Hono share. */
import {
  addCookies,
  type RequestCookies,
  requestCookies,
  type ResponseFields,
} from "./cookie-headers.js";
import { Session, type SessionHost } from "./request-session.js";
import type { HeadVerdict } from "./running-request.js";
import type { SessionAdapter } from "./session-adapter.js";

/** The part of a `Request` that the adapter uses. */
export type SessionRequest = Pick<Request, "url" | "headers"> & {
  readonly method?: string | undefined;
};

/**
 * Whether a GET or HEAD request is outside the cookie's path. Other methods never count, because a
 * form may log in from anywhere. Neither do requests whose URL has lost a prefix at a proxy.
 */
function isOutsidePath(
  adapter: Pick<SessionAdapter<never>, "covers">,
  request: SessionRequest,
): boolean {
  const { url, headers, method = "GET" } = request;
  if (adapter.covers(url) || (method !== "GET" && method !== "HEAD")) return false;
  return headers.get("x-forwarded-prefix") === null;
}

/** One handler's session, and what is known of its response. */
export class Visit implements SessionHost {
  readonly isOneObject = true;
  readonly cookies: RequestCookies;
  isOutsidePath = false;
  readonly isSecure: () => boolean;
  readonly answerTo: SessionHost["answerTo"];
  isStale = false;
  /** The handler's session, from `load` on. */
  session!: Session;
  /** Hears of each `save`, `regenerate` and `destroy` of the handler. */
  onWrite: (() => void) | undefined;
  #fields: ResponseFields | undefined;
  #isOver = false;

  constructor(parts: Pick<Visit, "cookies" | "isSecure" | "answerTo">) {
    this.cookies = parts.cookies;
    this.isSecure = parts.isSecure;
    this.answerTo = parts.answerTo;
  }

  /** Finds the session of `request`. `incoming` is what `onFailure` gets. */
  static async of<Incoming>(
    adapter: SessionAdapter<Incoming>,
    request: SessionRequest,
    incoming: Incoming,
  ): Promise<Visit> {
    if (adapter.starting) await adapter.starting;
    const { headers, url } = request;
    const visit = new Visit({
      cookies: requestCookies(headers.get("cookie") ?? undefined, adapter.settings.name),
      isSecure: () =>
        adapter.isSecure({
          isSecure: url.startsWith("https:"),
          forwardedProto: headers.get("x-forwarded-proto"),
        }),
      answerTo: (failure) => adapter.answerTo(failure, incoming),
    });
    visit.isOutsidePath = visit.cookies.sessions.length === 0 && isOutsidePath(adapter, request);
    if (visit.isOutsidePath) adapter.outsidePath();
    await Session.load(adapter, visit).loading;
    return visit;
  }

  publish(session: Session | undefined): void {
    if (session) this.session = session;
  }

  published(): unknown {
    return this.session;
  }

  isHeadOpen(): boolean {
    return !this.#isOver;
  }

  async afterWrite(): Promise<void> {
    this.onWrite?.();
  }

  fields(): ResponseFields {
    return this.#fields ?? new Headers();
  }

  markStale(): void {
    this.isStale = true;
  }

  /** Saves the session for a response with these headers, which it only reads. */
  async finish(fields?: ResponseFields): Promise<HeadVerdict> {
    this.#fields = fields;
    this.#isOver = true;
    return Session.beforeHead(this.session);
  }

  /** Saves the session for a response that cannot carry cookies. */
  leave(): Promise<void> {
    this.#isOver = true;
    return Session.leave(this.session);
  }

  addFields(fields: ResponseFields, cookies: readonly string[]): void {
    if (this.isStale) fields.set("Session-Mesh-Stale", "1");
    addCookies(fields, cookies);
  }
}
