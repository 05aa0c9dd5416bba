/** What a page means to the user who asked for it. */
import type { BrowserCookies } from "./browser-cookies.js";
import type { Page } from "./site.js";

const NO_TEXT = "without the expected text";

/** Something that a user has noticed. */
export interface Anomaly {
  readonly kind: "failed" | "lost";
  readonly status: number;
  readonly reason: string;
}

export interface User {
  readonly jar: BrowserCookies;
  /** What would show that this user's session is lost. */
  readonly signs: ReadonlySet<string>;
  /** `isBefore` is true until the deploy may begin. */
  judge(page: Page, isBefore: boolean): Anomaly[];
}

/** A user who is not logged in. The session is lost when the site hands out another id. */
export class Visitor implements User {
  readonly jar: BrowserCookies;
  readonly signs: Set<string> = new Set();
  readonly #text: string | undefined;
  readonly #usualPaths = new Set<string>();
  readonly #mayGetLoginForm: boolean;
  #hasPassingIds = false;

  constructor(jar: BrowserCookies, text: string | undefined, mayGetLoginForm: boolean) {
    this.jar = jar;
    this.#text = text;
    this.#mayGetLoginForm = mayGetLoginForm;
  }

  judge(page: Page, isBefore: boolean): Anomaly[] {
    const { status } = page;
    // Tomcat changes the id each time that it shows a login form.
    if (isBefore && page.hasNewSession && this.#mayGetLoginForm) {
      this.#hasPassingIds = true;
      this.signs.clear();
    }
    // Within the first visit, a login may change the id.
    const isLost = page.hasNewSession && this.signs.size > 0;
    if (isBefore) this.#usualPaths.add(pathOf(page));
    if (isBefore && !this.#hasPassingIds) {
      for (const name of this.jar.sessionsAt(page.url).keys()) this.signs.add(`the cookie ${name}`);
    }
    const reason = this.#failureOf(page);
    const anomalies: Anomaly[] = reason ? [{ kind: "failed", status, reason }] : [];
    if (isLost)
      anomalies.push({ kind: "lost", status, reason: "the site replaced the session's id" });
    return anomalies;
  }

  #failureOf(page: Page): string | undefined {
    if (page.failure) return page.failure;
    // A session that lacks recent changes keeps its id.
    if (page.headers?.["session-mesh-stale"]) return `status ${page.status}, marked as stale`;
    if (!this.#usualPaths.has(pathOf(page))) return "a redirect led to another page than before";
    if (this.#text === undefined || contains(page, this.#text)) return undefined;
    return `status ${page.status} ${NO_TEXT}`;
  }
}

/** The session is lost when the page lacks a text that only this user is shown. */
export class LoggedInUser implements User {
  readonly jar: BrowserCookies;
  readonly signs: ReadonlySet<string> = new Set(["the logged-in user's text"]);
  readonly #text: string;
  readonly #loggedOutStatus: number;
  #isLost = false;

  constructor(jar: BrowserCookies, text: string, loggedOutStatus: number) {
    this.jar = jar;
    this.#text = text;
    this.#loggedOutStatus = loggedOutStatus;
  }

  judge(page: Page, isBefore: boolean): Anomaly[] {
    const { status, failure } = page;
    if (!failure && contains(page, this.#text)) return [];
    const reason = `the logged-in user got ${failure ?? `status ${status} ${NO_TEXT}`}`;
    if (isBefore)
      return [{ kind: "failed", status, reason: `${reason}; is the cookie still valid?` }];
    if (status !== this.#loggedOutStatus)
      return [{ kind: "failed", status, reason: failure ?? reason }];
    if (this.#isLost) return [];
    this.#isLost = true;
    return [{ kind: "lost", status, reason }];
  }
}

/** Reads the page as UTF-8, and in the character set that it names. */
export function contains({ body, headers }: Page, text: string): boolean {
  if (body?.includes(text)) return true;
  const [, charset = "latin1"] = /charset="?([\w-]+)/i.exec(headers?.["content-type"] ?? "") ?? [];
  try {
    return new TextDecoder(charset).decode(body).includes(text);
  } catch {
    // Node does not know this character set.
    return false;
  }
}

/** Without `;jsessionid=`. */
function pathOf({ url }: Page): string {
  return url.pathname.replace(/;[^/]*/g, "");
}
