/**
 * Paces a checkpoint, which writes the journal's sessions to storage in batches (*slices*).
 *
 * Back-to-back slices keep the node busy for a second or more, and requests queue behind them
 * (bench: spring). So each slice is followed by a pause as long as the slice took.
 */
import type { Context } from "../context.js";
import type { Millis } from "../ids.js";

/**
 * If all batches of a checkpoint are slow for this long, the cause is the disk and not a busy CPU.
 */
const SLOW_DISK_MS: Millis = 5_000;

export class CheckpointPace {
  readonly #context: Context;
  #hasTimer = false;
  /**
   * How far the checkpoint is ahead of new writes: the records that it has stored, minus twice the
   * records that writes have added to its backlog.
   */
  #leadCount = 0;
  /** The total time of the current run of consecutive slow batches. */
  #slowMs: Millis = 0;

  constructor(context: Context) {
    this.#context = context;
  }

  /**
   * Whether the checkpoint is pausing. It pauses only while it stores records twice as fast as
   * writes add them, so its backlog shrinks, and its total work at most doubles.
   */
  get isPausing(): boolean {
    return this.#hasTimer && this.#leadCount >= 0;
  }

  /**
   * Whether even small checkpoint batches make writes miss their acknowledgement deadline. A few
   * large batches then do less harm.
   */
  get isDiskSlow(): boolean {
    return this.#slowMs >= SLOW_DISK_MS;
  }

  began(): void {
    this.#leadCount = 0;
  }

  /** Call when a write gives the checkpoint one more record to store. */
  nameAdded(): void {
    this.#leadCount -= 2;
  }

  sliceStored(nameCount: number, tookMs: Millis): void {
    const { ackDeadlineMs, persistRetryMs } = this.#context.limits;
    this.#leadCount += nameCount;
    // Double the time, because a write waits for the running batch and then for its own.
    this.#slowMs = 2 * tookMs > ackDeadlineMs ? this.#slowMs + tookMs : 0;
    if (this.#hasTimer) return;
    this.#hasTimer = true;
    this.#context.schedule({ kind: "checkpoint" }, Math.min(Math.ceil(tookMs), persistRetryMs));
  }

  timerFired(): void {
    this.#hasTimer = false;
  }
}
