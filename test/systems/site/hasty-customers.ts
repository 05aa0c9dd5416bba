/** Users of the example shop who add a book while their last click is still adding one. */
import { setTimeout as sleep } from "node:timers/promises";
import { Browser } from "../../kit/index.js";
import { think } from "../../kit/sites/thinking.js";

const USER_COUNT = 8;
const SLOW_MS = 1_000;
const SECOND_CLICK_MS = 700;
const THINKING_MS = 100;
const PATIENCE_MS = 40_000;

export class HastyCustomers {
  /** Failed requests, and carts that an overlap does not explain. */
  readonly faults: string[] = [];
  /** One plain Tomcat loses no item. */
  readonly counts = { overlaps: 0, lostItems: 0 };
  readonly #page: string;
  readonly #loops: Promise<void>[];
  #isOver = false;

  constructor(url: string) {
    this.#page = `${url}/shop/cart`;
    this.#loops = Array.from({ length: USER_COUNT }, async (_, index) => {
      // At any moment, some user is between the two clicks.
      await sleep((index * SLOW_MS) / USER_COUNT);
      await this.#shop().catch((error: unknown) => this.faults.push(String(error)));
    });
  }

  async leave(): Promise<void> {
    this.#isOver = true;
    await Promise.all(this.#loops);
  }

  async #shop(): Promise<void> {
    const browser = new Browser();
    let count = await this.#ask(browser, "?add");
    while (!this.#isOver) {
      await Promise.all([
        this.#ask(browser, `?add&afterMs=${SLOW_MS}`),
        sleep(SECOND_CLICK_MS).then(() => this.#ask(browser, "?add")),
      ]);
      const wanted = count + 2;
      count = await this.#ask(browser, "");
      if (count !== wanted && count !== wanted - 1)
        throw new Error(`${count} items in place of ${wanted}`);
      this.counts.overlaps += 1;
      this.counts.lostItems += wanted - count;
      await think(THINKING_MS);
    }
  }

  /** Returns the number of items in the cart. */
  async #ask(browser: Browser, query: string): Promise<number> {
    const signal = AbortSignal.timeout(PATIENCE_MS);
    const { status, text } = await browser.get(this.#page + query, { signal });
    if (status !== 200) throw new Error(`${query} got ${status} ${text.slice(0, 200)}`);
    return Number(text);
  }
}
