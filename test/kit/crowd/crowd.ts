/** Users who shop while something happens to a site, and the faults that they meet. */
import { MINUTES, until } from "@session-mesh/rig";
import type { Answer, Browser } from "session-mesh/testing";
import { think } from "../sites/thinking.js";

/** A user whose visit has failed comes back after this time. */
const DISCOURAGED_MS = 100;

const NO_ANSWER = { status: 0, headers: new Headers(), setCookies: [], isStale: false };

interface CrowdOptions {
  /** A request that takes longer has failed. */
  readonly patienceMs?: number;
  /** A browser repeats a request whose idle connection was closed, and fetch does not. */
  readonly closesConnections?: boolean;
}

export class Crowd {
  readonly faults: string[] = [];
  readonly counts = { logins: 0, overlaps: 0 };
  /** The requests that have ended, and the time of the longest. */
  requests = 0;
  longestMs = 0;
  isOver = false;
  readonly #options: CrowdOptions;
  readonly #lives: Promise<void>[] = [];
  readonly #running = new Set<AbortController>();

  constructor(options: CrowdOptions = {}) {
    this.#options = options;
  }

  /** Adds users who each run `live` once. What it throws is a fault. */
  add(count: number, live: (index: number) => Promise<unknown>): this {
    for (let index = 0; index < count; index++) this.#lives.push(this.#attempt(() => live(index)));
    return this;
  }

  /** Runs `visit` again and again until the crowd leaves. What it throws is a fault. */
  async repeat(visit: () => Promise<unknown>): Promise<void> {
    while (!this.isOver) await this.#attempt(visit);
  }

  /** A request without an answer has the status 0. Undefined if the user has given it up. */
  async ask(browser: Browser, url: string, init: RequestInit = {}): Promise<Answer | undefined> {
    const { patienceMs = 5 * MINUTES, closesConnections } = this.#options;
    const request = new AbortController();
    const timer = setTimeout(() => request.abort(), patienceMs);
    const headers = closesConnections ? { connection: "close" } : {};
    this.#running.add(request);
    const answer = await this.timed(
      browser.get(url, { headers, ...init, signal: request.signal }),
    ).catch((error: unknown) => ({ ...NO_ANSWER, text: String(error) }));
    clearTimeout(timer);
    return this.#running.delete(request) ? answer : undefined;
  }

  /** Counts anything that a user waits for as a request. */
  async timed<T>(answer: Promise<T>): Promise<T> {
    const startMs = performance.now();
    return answer.finally(() => {
      this.requests += 1;
      this.longestMs = Math.max(this.longestMs, performance.now() - startMs);
    });
  }

  /** The users give up their running requests, which are then not judged. */
  reload(): void {
    for (const request of this.#running) request.abort();
    this.#running.clear();
  }

  /** Waits for further requests, which show what the last event has done. */
  async untilMore(count: number): Promise<void> {
    const goal = this.requests + count;
    await until("the users have clicked", () => this.requests > goal, 2 * MINUTES);
  }

  /** The faults since the last call. The requests are counted anew. */
  takeFaults(): string[] {
    const counts = `${this.faults.length} faults in ${this.requests} requests`;
    process.stderr.write(`${counts}. The longest took ${Math.round(this.longestMs)} ms\n`);
    [this.requests, this.longestMs] = [0, 0];
    return this.faults.splice(0);
  }

  /** Resolves to the faults, once each user has finished. */
  async leave(): Promise<string[]> {
    this.isOver = true;
    await Promise.all(this.#lives);
    return this.faults;
  }

  async #attempt(visit: () => Promise<unknown>): Promise<void> {
    try {
      await visit();
    } catch (error) {
      this.faults.push(String(error));
      await think(DISCOURAGED_MS);
    }
  }
}
