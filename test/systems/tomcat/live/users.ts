/** Users of the application `live`, who log in, POST and keep WebSockets open. */
import { once } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";
import { WebSocket } from "ws";
import { Browser, until } from "../../../kit/index.js";

const THINKING_MS = 150;

export class Users {
  /** Each answer that a plain Tomcat would not have given. */
  readonly harm: string[] = [];
  longestMs = 0;
  logins = 0;
  #steps = 0;
  #isOver = false;
  readonly #loops: Promise<void>[];

  /** Each URL is that of an application. */
  constructor(...urls: string[]) {
    this.#loops = urls.flatMap((url) => [
      ...Array.from({ length: 4 }, () => this.#shop(url, Infinity)),
      this.#comeAndGo(url),
      this.#chat(url),
    ]);
  }

  /** Resolves when each user has done something more. */
  async goOn(): Promise<void> {
    const goal = this.#steps + this.#loops.length * 5;
    await until("the users go on", () => this.#steps > goal || this.harm.length > 0, 60_000);
  }

  async leave(): Promise<void> {
    await this.goOn();
    this.#isOver = true;
    await Promise.all(this.#loops);
    process.stderr.write(
      `${this.#steps} steps. The longest took ${Math.round(this.longestMs)} ms\n`,
    );
  }

  async #expect(wanted: string, what: string, answer: Promise<string>): Promise<void> {
    const startMs = performance.now();
    const text = await answer.catch(String);
    this.longestMs = Math.max(this.longestMs, performance.now() - startMs);
    this.#steps += 1;
    if (text !== wanted) this.harm.push(`${what} gave ${text.slice(0, 600)}, not ${wanted}`);
    await sleep(THINKING_MS);
  }

  async #logIn(url: string): Promise<Browser> {
    const browser = new Browser();
    this.logins += 1;
    await this.#expect("ok", "a login", post(browser, `${url}/login`));
    return browser;
  }

  async #shop(url: string, clicks: number): Promise<void> {
    const browser = await this.#logIn(url);
    for (let size = 1; size <= clicks && !this.#isOver && this.harm.length === 0; size++)
      await this.#expect(String(size), "the cart", post(browser, `${url}/cart`));
  }

  async #comeAndGo(url: string): Promise<void> {
    while (!this.#isOver && this.harm.length === 0) await this.#shop(url, 2);
  }

  async #chat(url: string): Promise<void> {
    const browser = await this.#logIn(url);
    const headers = { cookie: browser.cookieHeader };
    const socket = new WebSocket(`${url.replace("http", "ws")}/socket`, { headers });
    await once(socket, "open");
    const closed = once(socket, "close").then(([code]) => `the close code ${code}`);
    for (let count = 1; !this.#isOver && this.harm.length === 0; count++) {
      socket.send("hello");
      const reply = once(socket, "message").then(([data]) => String(data));
      await this.#expect(String(count), "the WebSocket", Promise.race([reply, closed]));
      if (count % 20 === 0)
        await this.#expect(String(count / 20), "its cart", post(browser, `${url}/cart`));
    }
    socket.close();
  }
}

/** A browser repeats a request whose idle connection was closed, and fetch does not. */
export async function post(browser: Browser, url: string): Promise<string> {
  return (await browser.get(url, { method: "POST", headers: { connection: "close" } })).text;
}
