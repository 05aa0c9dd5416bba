/** A clock that runs like the machine's, and that a test can move ahead. It patches no global. */
import type { Millis } from "@session-mesh/core";
import { meshError } from "../messages/mesh-error.js";
import { after, type Clock } from "../runtime/timers.js";

/** The nodes' own tick: with longer steps, they conclude that their process was paused. */
export const STEP_MS: Millis = 250;

/** A long time passes in this many short steps, as many long ones, and as many short ones again. */
const STEPS_PER_PHASE = 40;

/** The time of a test cluster's nodes and browsers. */
export interface TestClock {
  /** The date, in milliseconds since 1970. */
  now(): Millis;
  /** Lets time pass at once. The nodes run their timers and exchange messages meanwhile. */
  advance(ms: Millis): Promise<void>;
}

interface Timer {
  readonly dueMs: Millis;
  readonly action: () => void;
  /** It is a deadline that a caller waits for. */
  readonly isAwaited: boolean;
  disarm?: () => void;
}

export class MovableClock implements Clock, TestClock {
  readonly #delivered: () => Promise<void>;
  /** Bounded by the nodes, which cancel their timers when they close. */
  readonly #timers = new Set<Timer>();
  #aheadMs: Millis = 0;

  /** `delivered` resolves when no message is on its way. */
  constructor(delivered: () => Promise<void>) {
    this.#delivered = delivered;
  }

  now(): Millis {
    return this.wallMs();
  }

  wallMs(): Millis {
    return Date.now() + this.#aheadMs;
  }

  elapsedMs(): Millis {
    return performance.now() + this.#aheadMs;
  }

  after(delayMs: Millis, action: () => void, options?: { isAwaited?: boolean }): () => void {
    const isAwaited = options?.isAwaited ?? false;
    const timer: Timer = { dueMs: this.elapsedMs() + delayMs, action, isAwaited };
    this.#timers.add(timer);
    this.#arm(timer);
    return () => {
      timer.disarm?.();
      this.#timers.delete(timer);
    };
  }

  async advance(ms: Millis): Promise<void> {
    if (!Number.isSafeInteger(ms) || ms < 0) {
      const problem = "must be a whole number of milliseconds, 0 or more";
      throw meshError("SM_INVALID_OPTION", { option: "ms", problem });
    }
    const edgeMs = STEPS_PER_PHASE * STEP_MS;
    const longMs = Math.ceil(ms / STEPS_PER_PHASE);
    for (let leftMs = ms; leftMs > 0;) {
      const allowedMs = ms - leftMs < edgeMs ? 0 : Math.min(longMs, leftMs - edgeMs);
      const stepMs = Math.min(leftMs, Math.max(STEP_MS, allowedMs));
      await this.#step(stepMs);
      leftMs -= stepMs;
    }
  }

  async #step(ms: Millis): Promise<void> {
    // A message that crossed the step would make its sender's clock look wrong.
    await this.#delivered();
    this.#aheadMs += ms;
    const nowMs = this.elapsedMs();
    const timers = [...this.#timers].sort((a, b) => a.dueMs - b.dueMs);
    for (const timer of timers) if (timer.dueMs > nowMs) this.#arm(timer);
    await Promise.all(timers.filter(({ dueMs }) => dueMs <= nowMs).map((due) => this.#fire(due)));
    await this.#delivered();
  }

  #arm(timer: Timer): void {
    timer.disarm?.();
    const delayMs = Math.max(0, timer.dueMs - this.elapsedMs());
    timer.disarm = after(delayMs, () => void this.#fire(timer), timer);
  }

  async #fire(timer: Timer): Promise<void> {
    timer.disarm?.();
    // However slow the machine is, an answer that is on its way beats its deadline.
    if (timer.isAwaited) await this.#delivered();
    if (this.#timers.delete(timer)) timer.action();
  }
}
