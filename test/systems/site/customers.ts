/** Users of the example shop's front page, who log in, fill a cart and log out. */
import { Browser } from "../../kit/index.js";
import { think } from "../../kit/sites/thinking.js";

/** How many books each customer buys before logging out. Some stay for the whole test. */
const CART_SIZES = [1, 3, 10, 30, Infinity, Infinity];
const THINKING_MS = 200;
const PATIENCE_MS = 40_000;

export class Customers {
  readonly faults: string[] = [];
  readonly counts = { requests: 0, logins: 0 };
  readonly #page: string;
  readonly #loops: Promise<void>[];
  /** Browsers with the cookies from just before a logout. */
  readonly #loggedOut: Browser[] = [];
  #isOver = false;

  constructor(url: string) {
    // The padding overflows Tomcat's buffer.
    this.#page = `${url}/shop/?padding=20000`;
    this.#loops = CART_SIZES.map(async (size) => {
      while (!this.#isOver) await this.#shop(size).catch(this.#noteFault);
    });
  }

  /** Also checks that no logout was undone. */
  async leave(): Promise<void> {
    this.#isOver = true;
    await Promise.all(this.#loops);
    for (const browser of this.#loggedOut.splice(0))
      await this.#expectPage(browser, /Log in<.*cart: 0 /s).catch(this.#noteFault);
  }

  async #shop(size: number): Promise<void> {
    const browser = new Browser();
    await this.#post(browser, { action: "add" });
    await this.#post(browser, { action: "login", user: "ada", password: "demo" });
    this.counts.logins += 1;
    for (let count = 1; ; count++) {
      await this.#expectPage(browser, new RegExp(`Logged in as ada.*cart: ${count} `, "s"));
      if (count === size || this.#isOver) break;
      await this.#post(browser, { action: "add" });
    }
    const before = browser.copy();
    await this.#post(browser, { action: "logout" });
    this.#loggedOut.push(before);
  }

  async #post(browser: Browser, form: Record<string, string>): Promise<void> {
    await think(THINKING_MS);
    const body = new URLSearchParams(form);
    const { status } = await this.#ask(browser, { method: "POST", body });
    if (status !== 302) throw new Error(`${form["action"]} got ${status}`);
  }

  async #expectPage(browser: Browser, content: RegExp): Promise<void> {
    const { status, text } = await this.#ask(browser);
    if (status !== 200 || !content.test(text))
      throw new Error(`${status} ${text.trim()} in place of ${content}`);
  }

  #ask(browser: Browser, init: RequestInit = {}): ReturnType<Browser["get"]> {
    this.counts.requests += 1;
    const signal = AbortSignal.timeout(PATIENCE_MS);
    return browser.get(this.#page, { ...init, signal });
  }

  readonly #noteFault = (error: unknown): void => void this.faults.push(String(error));
}
