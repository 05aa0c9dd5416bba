/** One user's cookies for one origin, and which of them name a session. */
import { isVersionCookieName, type Millis } from "@session-mesh/core";
import { parseSetCookie } from "cookie";
import { ID_LENGTH_MIN, withoutRouting } from "../../values/routed-cookies.js";

/** The oldest cookie is dropped beyond this many, as browsers do for one site. */
const COOKIES_MAX = 180;

const SESSION_NAME = /sess|sid$/i;
const OTHER_NAME = /route|sticky|affinity|[cx]srf|\.sig$/i;

/** By default these servers start an empty session under an unknown id, so it outlasts a loss. */
const ADOPTED_NAME = /PHPSESSID|ASP\.NET_SessionId/;

/** A longer value holds the session itself, and may change with each response. */
const ID_LENGTH_MAX = 160;
const JSON_IN_BASE64 = /^(eyJ|\.eJ)/;

export interface Cookie {
  readonly name: string;
  readonly value: string;
  /** A cookie that was copied from a request's header has none. */
  readonly path?: string;
  readonly endMs?: Millis;
}

export class BrowserCookies {
  #cookies: readonly Cookie[];
  readonly #sessionName: string | undefined;

  /** Without `sessionName`, session cookies are known by their usual names. */
  constructor(cookies: readonly Cookie[], sessionName: string | undefined) {
    this.#cookies = cookies;
    this.#sessionName = sessionName;
  }

  headerFor(url: URL): string {
    return this.#sentTo(url)
      .map(({ name, value }) => `${name}=${value}`)
      .join("; ");
  }

  /** The session ids that a request for this page carries, by their cookies' names. */
  sessionsAt(url: URL): Map<string, string> {
    const sessions = this.#sentTo(url).filter((cookie) => this.#isSession(cookie));
    return new Map(sessions.reverse().map((cookie) => [cookie.name, idOf(cookie)]));
  }

  /** Returns whether the response has replaced or removed a session id. */
  keep(url: URL, setCookies: readonly string[]): boolean {
    const before = this.sessionsAt(url);
    for (const line of setCookies) {
      const {
        name,
        value = "",
        maxAge,
        expires,
        ...scope
      } = parseSetCookie(line, { decode: String });
      const path = scope.path || url.pathname.replace(/\/[^/]*$/, "") || "/";
      const endMs =
        maxAge === undefined ? Number(expires ?? Infinity) : Date.now() + maxAge * 1_000;
      const others = this.#cookies.filter((it) => it.name !== name || (it.path ?? path) !== path);
      this.#cookies = [...others, { name, value, path, endMs }].filter(isLive).slice(-COOKIES_MAX);
    }
    const after = this.sessionsAt(url);
    return [...before].some(([name, id]) => after.get(name) !== id);
  }

  /** The longest path first. */
  #sentTo({ pathname }: URL): Cookie[] {
    return this.#cookies
      .filter(isLive)
      .filter(({ path = "/" }) => `${pathname}/`.startsWith(path.replace(/\/?$/, "/")))
      .sort((a, b) => (b.path?.length ?? 0) - (a.path?.length ?? 0));
  }

  #isSession({ name, value }: Cookie): boolean {
    if (value === "") return false;
    if (this.#sessionName !== undefined) return name === this.#sessionName;
    if (!SESSION_NAME.test(name) || OTHER_NAME.test(name) || ADOPTED_NAME.test(name)) return false;
    if (value.length > ID_LENGTH_MAX || JSON_IN_BASE64.test(value)) return false;
    return !this.#cookies.some((other) => isVersionCookieName(name, other.name));
  }
}

function isLive({ endMs = Infinity }: Cookie): boolean {
  return endMs > Date.now();
}

/** Tomcat's route or a signature follows an id after a dot. */
function idOf({ name, value }: Cookie): string {
  const [bare] = withoutRouting(value);
  const [start = ""] = bare.split(".");
  return name === "JSESSIONID" || start.length >= ID_LENGTH_MIN ? start : bare;
}
