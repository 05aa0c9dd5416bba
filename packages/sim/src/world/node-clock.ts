/**
 * The clocks of one machine: a wall clock that may be off, drift, jump and strobe, and a monotonic
 * one that drifts, and stands still while the machine is suspended.
 */
import type { Millis } from "@session-mesh/core";
import type { Simulator } from "./simulator.js";

/** Where the wall clocks of every run begin: 2026-01-01. */
// oxlint-disable-next-line no-restricted-globals -- reason: a fixed date, not the clock
const EPOCH_MS: Millis = Date.UTC(2026, 0, 1);

/** How far a wall clock is ahead, and how fast both run. */
export interface ClockSettings {
  readonly offsetMs: Millis;
  readonly rate: number;
}

/** A wall clock that is off by a fixed amount for one half of every period. */
export interface Strobe {
  readonly offsetMs: Millis;
  readonly periodMs: Millis;
}

/** One machine's clocks; they run on while its processes come and go. */
export class NodeClock {
  readonly #simulator: Simulator;
  /** Milliseconds of this clock in one true millisecond. */
  readonly rate: number;
  /** How far the wall clock is ahead, without its drift. */
  offsetMs: Millis;
  /** The offset while a fault has moved the clock beyond the margin. */
  farOffMs: Millis | undefined;
  /** Set while the clock jumps back and forth. */
  strobe: Strobe | undefined;
  /** For how long the machine has been suspended in all. */
  suspendedMs: Millis = 0;

  constructor(simulator: Simulator, { offsetMs = 0, rate = 1 }: Partial<ClockSettings> = {}) {
    this.#simulator = simulator;
    this.offsetMs = offsetMs;
    this.rate = rate;
  }

  wallMs(): Millis {
    const { nowMs } = this.#simulator;
    return Math.floor(EPOCH_MS + nowMs * this.rate + this.#offsetAt(nowMs));
  }

  elapsedMs(): Millis {
    return (this.#simulator.nowMs - this.suspendedMs) * this.rate;
  }

  /** How many true milliseconds pass while this clock advances by `delayMs`. */
  trueDelayMs(delayMs: Millis): Millis {
    return delayMs / this.rate;
  }

  #offsetAt(nowMs: Millis): Millis {
    const { strobe } = this;
    const isStrobed = strobe && nowMs % strobe.periodMs >= strobe.periodMs / 2;
    return isStrobed ? strobe.offsetMs : (this.farOffMs ?? this.offsetMs);
  }
}
