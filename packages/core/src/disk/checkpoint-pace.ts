/**
 * Decides when a checkpoint rests between two of its slices.
 *
 * Slices in a row keep the node busy for a second or more, and requests queue behind them (bench:
 * spring). So each slice is followed by a rest of its own length, which is longer on a busy machine.
 */
import type { Context } from "../context.js";
import type { Millis } from "../ids.js";

/** A busy processor makes some slices slow. If all are slow for this long, the disk is the cause. */
const SLOW_DISK_MS: Millis = 5_000;

export class CheckpointPace {
  readonly #context: Context;
  #hasTimer = false;
  /** The names that this checkpoint has stored, less twice those that writes have added to it. */
  #leadCount = 0;
  /** For how long every slice has been slow. */
  #slowMs: Millis = 0;

  constructor(context: Context) {
    this.#context = context;
  }

  /**
   * A checkpoint rests only while it outruns the writes. So it stores about twice its first names at
   * most, and a stop finds no more of them than when it began.
   */
  get isResting(): boolean {
    return this.#hasTimer && this.#leadCount >= 0;
  }

  /** Even small slices make writes miss their deadline, so a few large ones do less harm. */
  get isDiskSlow(): boolean {
    return this.#slowMs >= SLOW_DISK_MS;
  }

  began(): void {
    this.#leadCount = 0;
  }

  /** A write has given the checkpoint one more name to store. */
  nameAdded(): void {
    this.#leadCount -= 2;
  }

  sliceStored(nameCount: number, tookMs: Millis): void {
    const { ackDeadlineMs, persistRetryMs } = this.#context.limits;
    this.#leadCount += nameCount;
    // A write waits for the batch that is running, and then for its own.
    this.#slowMs = 2 * tookMs > ackDeadlineMs ? this.#slowMs + tookMs : 0;
    if (this.#hasTimer) return;
    this.#hasTimer = true;
    this.#context.schedule({ kind: "checkpoint" }, Math.min(Math.ceil(tookMs), persistRetryMs));
  }

  timerFired(): void {
    this.#hasTimer = false;
  }
}
