/** A user and the responses so far, which the checker compares with the next one. */
import { Browser } from "./browser.js";
import type { Fact } from "./facts.js";

/** A session as its user knows it. */
export interface KnownSession {
  readonly id: string;
  /** By item of the page. */
  readonly items: Map<string, Fact>;
  /** Its recent uses, and the copies that know of them. */
  uses: readonly { readonly fact: Fact; readonly atMs: number }[];
}

/** A session that is over, and the cookies that once led to it. */
export interface EndedSession {
  readonly id: string;
  readonly items: ReadonlySet<string>;
  readonly cookies: Browser;
  readonly logout: Fact;
  /** It ended by a logout, not by a new login. */
  readonly isLogout: boolean;
  readonly wasLive: boolean;
}

const ENDINGS_MAX = 3;

export class Visitor {
  readonly name: string;
  browser = new Browser();
  session: KnownSession | undefined;
  /** The time of the last request, which may have touched the session. */
  askedAtMs = 0;
  /** The latest sessions that the user ended by a logout or a new login. */
  readonly endings: EndedSession[] = [];
  /** Items of sessions that are over: no page may show them again. */
  readonly past = new Set<string>();
  /** The latest requests and their results, for failure reports. */
  readonly history: string[] = [];
  #itemCount = 0;

  constructor(name: string) {
    this.name = name;
  }

  end(session: EndedSession): void {
    this.endings.push(session);
    if (this.endings.length > ENDINGS_MAX) this.endings.shift();
  }

  /** Discards the user's cookies. */
  leave(): void {
    this.browser = new Browser();
  }

  nextItem(): string {
    this.#itemCount += 1;
    return `${this.name}-${this.#itemCount}`;
  }
}
