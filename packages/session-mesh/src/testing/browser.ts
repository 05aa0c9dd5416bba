/** A user's browser, as far as sessions are concerned. */
import type { Millis } from "@session-mesh/core";
import { parseSetCookie } from "cookie";

/** The oldest cookie is dropped beyond this many, as browsers do for one site. */
const COOKIES_MAX = 180;

/** A response with its whole body. */
export interface Answer {
  readonly status: number;
  readonly headers: Headers;
  readonly text: string;
  /** The `Set-Cookie` headers. */
  readonly setCookies: readonly string[];
  /** The response has the header `Session-Mesh-Stale: 1`. */
  readonly isStale: boolean;
}

/** The options of a `Browser`. */
export interface BrowserOptions {
  /**
   * The initial cookies as names and values, such as those of another browser. They do not expire.
   */
  readonly cookies?: Iterable<readonly [string, string]>;
  /** Cookies expire by this clock. Without one, they stay until a response removes them. */
  readonly clock?: { now(): Millis } | undefined;
}

/**
 * Keeps cookies and follows no redirects. It treats all URLs as one site behind a load balancer:
 * `Domain`, `Path` and `Secure` hold no cookie back.
 */
export class Browser {
  readonly #clock: BrowserOptions["clock"];
  readonly #cookies: Map<string, string>;
  #expiries = new Map<string, Millis>();

  constructor({ cookies, clock }: BrowserOptions = {}) {
    this.#cookies = new Map(cookies);
    this.#clock = clock;
  }

  /** The cookies by name, with their values as they were sent. A test may change them. */
  get cookies(): Map<string, string> {
    const nowMs = this.#clock?.now() ?? 0;
    for (const [name, atMs] of this.#expiries) if (atMs <= nowMs) this.#remove(name);
    return this.#cookies;
  }

  /** The `Cookie` header of the next request. */
  get cookieHeader(): string {
    return [...this.cookies].map(([name, value]) => `${name}=${value}`).join("; ");
  }

  /** `fetch` with cookies. Resolves as soon as the headers have arrived. */
  async fetch(url: string | URL, init: RequestInit = {}): Promise<Response> {
    const headers = new Headers(init.headers);
    if (this.cookies.size > 0) headers.set("cookie", this.cookieHeader);
    const response = await fetch(url, { redirect: "manual", ...init, headers });
    this.keep(response.headers.getSetCookie());
    return response;
  }

  /** Requests a page and reads all of it. */
  async get(url: string | URL, init: RequestInit = {}): Promise<Answer> {
    const response = await this.fetch(url, init);
    const { status, headers } = response;
    return {
      status,
      headers,
      text: await response.text(),
      setCookies: headers.getSetCookie(),
      isStale: headers.get("session-mesh-stale") === "1",
    };
  }

  /** Posts `URLSearchParams` as a form, and anything else as JSON. */
  post(url: string | URL, body: unknown = {}): Promise<Answer> {
    if (body instanceof URLSearchParams) return this.get(url, { method: "POST", body });
    const headers = { "content-type": "application/json" };
    return this.get(url, { method: "POST", headers, body: JSON.stringify(body) });
  }

  /** Requests a page and parses it as JSON. */
  async json<Value = unknown>(url: string | URL): Promise<Value> {
    return JSON.parse((await this.get(url)).text) as Value;
  }

  /** Takes the `Set-Cookie` headers of a response that another client received. */
  keep(setCookies: readonly string[]): void {
    for (const line of setCookies) {
      const { name, value = "", maxAge, expires } = parseSetCookie(line, { decode: String });
      // Apps write `Expires` by the machine's clock, which a test does not move.
      const lifeMs =
        maxAge === undefined ? (expires?.getTime() ?? Infinity) - Date.now() : maxAge * 1_000;
      // `Expires` is rounded down to a second, so a cookie with a shorter life looks like a removal.
      const slackMs = maxAge === undefined && value !== "" ? 1_000 : 0;
      if (lifeMs + slackMs <= 0) {
        this.#remove(name);
        continue;
      }
      this.#cookies.set(name, value);
      if (this.#clock) this.#expiries.set(name, this.#clock.now() + lifeMs);
    }
    for (const name of [...this.#cookies.keys()].slice(0, -COOKIES_MAX)) this.#remove(name);
  }

  /** Another browser with the cookies that this one has now. */
  copy(): Browser {
    const copy = new Browser({ cookies: this.cookies, clock: this.#clock });
    copy.#expiries = new Map(this.#expiries);
    return copy;
  }

  #remove(name: string): void {
    this.#cookies.delete(name);
    this.#expiries.delete(name);
  }
}
