/** Many users of the example shop, who each add to a cart, and check that it has all their items. */
import { Browser } from "../../kit/index.js";
import { think } from "../../kit/sites/thinking.js";

/** A click every few seconds. */
const THINKING_MS = 2_000;
const PATIENCE_MS = 300_000;

export interface Harm {
  readonly failed: string[];
  logouts: number;
  lost: number;
}

export const NO_HARM: Harm = { failed: [], logouts: 0, lost: 0 };

export class Crowd {
  #harm: Harm = structuredClone(NO_HARM);
  #requests = 0;
  #longestMs = 0;
  #isOver = false;
  readonly #loops: Promise<void>[];

  constructor(url: string, count: number) {
    this.#loops = Array.from({ length: count }, (_, index) => this.#shop(url, index / count));
  }

  get requests(): number {
    return this.#requests;
  }

  /** What has happened since the last call. */
  takeHarm(): Harm {
    const harm = this.#harm;
    const seconds = Math.round(this.#longestMs / 1_000);
    process.stderr.write(
      `${harm.failed.length} of ${this.#requests} requests failed. The longest took ${seconds} s\n`,
    );
    [this.#harm, this.#requests, this.#longestMs] = [structuredClone(NO_HARM), 0, 0];
    return harm;
  }

  async leave(): Promise<void> {
    this.#isOver = true;
    await Promise.all(this.#loops);
  }

  async #shop(url: string, phase: number): Promise<void> {
    const browser = new Browser();
    await think(phase * THINKING_MS);
    for (let size = 0; !this.#isOver; await think(THINKING_MS)) {
      const startMs = performance.now();
      // A browser repeats a request whose idle connection was closed, and fetch does not.
      const headers = { connection: "close" };
      const init = { method: "POST", headers, signal: AbortSignal.timeout(PATIENCE_MS) };
      const { status, text } = await browser
        .get(`${url}/shop/cart`, init)
        .catch((error: unknown) => ({ status: 0, text: String(error) }));
      this.#requests += 1;
      this.#longestMs = Math.max(this.#longestMs, performance.now() - startMs);
      if (status !== 200) {
        this.#harm.failed.push(`${new Date().toISOString()} ${status} ${text.slice(0, 300)}`);
        continue;
      }
      if (size > 0 && text === "1") this.#harm.logouts += 1;
      else if (Number(text) <= size) this.#harm.lost += 1;
      size = Number(text);
    }
  }
}
