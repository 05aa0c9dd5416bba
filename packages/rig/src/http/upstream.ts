/**
 * Tracks the readiness and the running requests of one app server for the balancer.
 *
 * `/readyz` is polled. A 503 or a failed connection stops traffic at once, and a 200 resumes it.
 */
import { Agent } from "node:http";
import { setTimeout as sleep } from "node:timers/promises";
import { send } from "./http-client.js";

const POLL_INTERVAL_MS = 200;
/** Long, so that a busy machine does not take a server out. */
const POLL_TIMEOUT_MS = 2_000;
/**
 * How long a 200 counts. It is shorter than the readiness delay, so no request goes to a server
 * that is closing.
 */
const READY_MS_MAX = 1_200;

/** An app server behind the balancer. */
export class Upstream {
  readonly name: string;
  readonly origin: string;
  /** Each server has its own connection pool, which is dropped with it. */
  readonly agent: Agent = new Agent({ keepAlive: true, maxSockets: 512 });
  /** Requests sent there and not yet answered. */
  inFlightCount = 0;
  servedCount = 0;
  /** Set when the storyline kills the process. Later failures count as interrupted requests. */
  isKilled = false;
  #isReady = false;
  #isRetiring = false;
  #readyAtMs = Number.NEGATIVE_INFINITY;
  #isRemoved = false;

  constructor(name: string, origin: string) {
    this.name = name;
    this.origin = origin;
    void this.#poll();
  }

  get isReady(): boolean {
    const isFresh = performance.now() - this.#readyAtMs < READY_MS_MAX;
    return this.#isReady && isFresh && !this.#isRemoved;
  }

  /** Takes the server out after a failed request. */
  markUnready(): void {
    this.#isReady = false;
  }

  /** The process is stopping. Once it is not ready, another process may reuse its port. */
  retire(): void {
    this.#isRetiring = true;
  }

  /** Ends the polling and the idle connections. */
  remove(): void {
    this.#isRemoved = true;
    this.agent.destroy();
  }

  async #poll(): Promise<void> {
    while (!this.#isRemoved) {
      const askedAtMs = performance.now();
      const isReady = await this.#ask();
      this.#isReady = isReady && (this.#isReady || !this.#isRetiring);
      if (isReady) this.#readyAtMs = askedAtMs;
      await sleep(POLL_INTERVAL_MS, undefined, { ref: false });
    }
  }

  async #ask(): Promise<boolean> {
    try {
      const url = `${this.origin}/readyz`;
      return (await send(url, { timeoutMs: POLL_TIMEOUT_MS })).status === 200;
    } catch {
      return false;
    }
  }
}
