/**
 * Sessions where a framework hands out cookies one by one, as Next's `cookies()` does.
 *
 * A Next page cannot set a cookie, and an action that sets one makes Next render the page again,
 * which may call the action again. So a jar gets only the cookies that it cannot do without.
 */
import type { Millis } from "@session-mesh/core";
import { parseSetCookie } from "cookie";
import { errorText } from "../messages/mesh-error.js";
import { RecentMap } from "../sessions/recent-map.js";
import { type RequestCookies, requestCookies } from "./cookie-headers.js";
import { Session } from "./request-session.js";
import type { SessionAdapter, SessionFailure } from "./session-adapter.js";
import { SessionCookie } from "./session-cookie.js";
import { Visit } from "./visit.js";

/**
 * The attributes of a cookie that is set in a jar, as in the package `cookie`. `maxAge` is in
 * seconds.
 */
export interface JarAttributes {
  readonly path: string;
  readonly domain?: string;
  readonly maxAge?: number;
  readonly expires?: Date;
  readonly httpOnly: boolean;
  readonly secure: boolean;
  readonly sameSite?: boolean | "lax" | "strict" | "none";
  readonly partitioned?: boolean;
  readonly priority?: "low" | "medium" | "high";
}

/** A request's cookies by name, and a way to set those of its response. Values are decoded. */
export interface CookieJar {
  get(name: string): string | { readonly value: string } | undefined;
  set(name: string, value: string, attributes: JarAttributes): unknown;
  /** If a jar lacks this method, the version cookies that other handlers have set are not read. */
  getAll?(): readonly { readonly name: string; readonly value: string }[];
}

/** How often a cookie that only needs a later expiry is set again within its `maxAge`. */
const RENEWALS_A_LIFE = 20;

/** How many sessions have their last renewal remembered. Each takes 150 bytes. */
const RENEWED_MAX = 16_384;

/** Serves the handlers of one app that have a jar. */
export class JarSessions {
  readonly #adapter: SessionAdapter<CookieJar>;
  /** When this process last set the cookie, by session id. */
  readonly #renewedAtMs = new RecentMap<string, Millis>(RENEWED_MAX);

  constructor(adapter: SessionAdapter<CookieJar>) {
    this.#adapter = adapter;
  }

  /** Returns or throws what `handle` does, once its changes are saved and the cookies are set. */
  async serve(jar: CookieJar, handle: (session: Session) => unknown): Promise<unknown> {
    if (this.#adapter.starting) await this.#adapter.starting;
    const visit = new JarVisit(this.#adapter, jar, (cookies) =>
      this.#set(jar, visit.session, cookies),
    );
    await Session.load(this.#adapter, visit).loading;
    try {
      return await handle(visit.session);
    } finally {
      // Deliver even if the handler throws. Next's `redirect()` throws, and still sends the jar's
      // cookies.
      await visit.deliver();
    }
  }

  #set(jar: CookieJar, session: Session, cookies: readonly string[]): void {
    for (const header of cookies) {
      const { name, value } = parseSetCookie(header);
      const isSession = name === this.#adapter.settings.name;
      const isNeeded = isSession && Session.needsCookie(session);
      const isDue = isNeeded || (isSession && this.#isRenewalDue(session));
      if (!isDue && valueIn(jar, name) === value) continue;
      try {
        setIn(jar, header);
        if (isSession) this.#renewedAtMs.set(session.id, this.#adapter.mesh.nowMs());
      } catch (cause) {
        if (!isNeeded) continue;
        const reason = cause instanceof Error ? cause.message : String(cause);
        throw new Error(errorText("SM_COOKIE_NOT_SET", { reason }), { cause });
      }
    }
  }

  #isRenewalDue({ id, cookie }: Session): boolean {
    const ageMs = this.#adapter.mesh.nowMs() - (this.#renewedAtMs.get(id) ?? 0);
    return cookie.originalMaxAge !== null && ageMs > cookie.originalMaxAge / RENEWALS_A_LIFE;
  }
}

/** A jar stays open after its handler, so a session that outlives it can still be saved. */
class JarVisit extends Visit {
  readonly avoidsVersionCookies = true;
  readonly #set: (cookies: readonly string[]) => void;
  #failure: SessionFailure | undefined;
  #isDelivered = false;

  constructor(
    adapter: SessionAdapter<CookieJar>,
    jar: CookieJar,
    set: (cookies: readonly string[]) => void,
  ) {
    const { name, cookie } = adapter.settings;
    // A jar does not tell how the client is connected. If the app's cookie needs TLS, assume TLS.
    const isSecure = new SessionCookie(cookie).needsTls(name);
    super({
      cookies: cookiesIn(jar, name, adapter.slots.more.name),
      isSecure: () => isSecure,
      answerTo: (failure) => adapter.answerTo((this.#failure = failure), jar),
    });
    this.#set = set;
  }

  override isHeadOpen(): boolean {
    return true;
  }

  override async afterWrite(): Promise<void> {
    if (this.#isDelivered) await this.deliver();
  }

  /** Saves the session and sets its cookies, or throws. */
  async deliver(): Promise<void> {
    const verdict = await this.finish();
    this.#isDelivered = true;
    if (!verdict.send) throw this.#failure?.error;
    this.#set(verdict.setCookies);
  }
}

function valueIn(jar: CookieJar, name: string): string | undefined {
  const found = jar.get(name);
  return typeof found === "object" ? found.value : found;
}

/** The cookies in `jar` that go with the session cookie `name`. */
function cookiesIn(jar: CookieJar, name: string, moreName: string): RequestCookies {
  const all =
    jar.getAll?.() ?? [name, moreName].map((each) => ({ name: each, value: valueIn(jar, each) }));
  const pairs = all
    .filter((each) => each.name.startsWith(name) && each.value)
    .map((each) => `${each.name}=${encodeURIComponent(each.value ?? "")}`);
  return requestCookies(pairs.join("; "), name);
}

/** Puts a Set-Cookie header into `jar`. */
export function setIn(jar: CookieJar, header: string): void {
  const { name, value, ...attributes } = parseSetCookie(header);
  const told = { path: "/", httpOnly: false, secure: false, ...attributes };
  jar.set(name, value ?? "", told as JarAttributes);
}
