/** Judges a page that shows the size of a user's cart. Each fault begins with its verdict. */
import { Browser } from "session-mesh/testing";
import type { Crowd } from "./crowd.js";

export class Cart {
  readonly browser = new Browser();
  readonly #crowd: Crowd;
  readonly #url: string;
  /** An addition without an answer may take effect at any later time, or never. */
  #least = 0;
  #most = 0;

  constructor(crowd: Crowd, url: string) {
    this.#crowd = crowd;
    this.#url = url;
  }

  /** Adds one item. Additions may overlap. */
  add(init: RequestInit = { method: "POST" }, query = ""): Promise<void> {
    return this.#visit(1, this.#url + query, init);
  }

  look(): Promise<void> {
    return this.#visit(0, this.#url, {});
  }

  async #visit(added: number, url: string, init: RequestInit): Promise<void> {
    const due = this.#least + added;
    this.#most += added;
    const answer = await this.#crowd.ask(this.browser, url, init);
    if (!answer) return;
    const { status, text } = answer;
    const note = (verdict: string): void => {
      const what = `${url} gave ${status} ${text.slice(0, 300)} in place of ${due}`;
      this.#crowd.faults.push(`${verdict}: ${what} at ${new Date().toISOString()}`);
    };
    if (status !== 200 || !/^\d+\s*$/.test(text)) return note("failed");
    const size = Number(text);
    this.#least = Math.min(this.#least + added, this.#most);
    if (size >= due && size <= this.#most) return void (this.#least = Math.max(this.#least, size));
    note(size > this.#most ? "surplus" : size === added ? "logout" : "lost");
    // The user goes on with the cart that is shown, so that one fault counts once.
    [this.#least, this.#most] = [size, size + this.#most - this.#least];
  }
}
