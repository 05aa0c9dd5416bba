/** A user, and what the user remembers of the responses so far. */
import { Browser } from "./browser.js";

/** A session that its user has logged out of, and the cookies that led to it. */
export interface EndedSession {
  readonly id: string;
  readonly cookies: Browser;
}

const ENDINGS_MAX = 3;

export class Visitor {
  readonly number: number;
  browser = new Browser();
  /** The id of the session that the user last wrote to, and what was written there. */
  session: { readonly id: string; readonly items: string[] } | undefined;
  /** When the session was last written; 0 without one. */
  wroteAtMs = 0;
  /** The latest sessions that the user logged out of. */
  readonly endings: EndedSession[] = [];
  #itemCount = 0;

  constructor(number: number) {
    this.number = number;
  }

  get name(): string {
    return `user${this.number}`;
  }

  wrote(id: string, item: string): void {
    if (this.session?.id !== id) this.session = { id, items: [] };
    this.session.items.push(item);
    this.wroteAtMs = Date.now();
  }

  loggedOut(session: EndedSession): void {
    this.endings.push(session);
    if (this.endings.length > ENDINGS_MAX) this.endings.shift();
    this.leave();
  }

  /** Discards the user's cookies. */
  leave(): void {
    this.browser = new Browser();
    this.session = undefined;
    this.wroteAtMs = 0;
  }

  nextItem(): string {
    this.#itemCount += 1;
    return `${this.name}-${this.#itemCount}`;
  }
}
