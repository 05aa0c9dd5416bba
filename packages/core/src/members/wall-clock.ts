/**
 * Tracks how far this node's wall clock can be trusted.
 *
 * A node cannot tell alone whether a leap of its clock is an error or a correction. So for
 * `goneAfterMs` it also keeps the time from before the leap, and does nothing irreversible unless
 * both times allow it. After a start with a disk it has no earlier time to compare with, so it
 * keeps all sessions from the disk.
 *
 * The doubt ends earlier if the clock leaps back, or if a peer with a steady clock agrees with it.
 */
import type { Context } from "../context.js";
import type { Millis } from "../ids.js";

export class WallClock {
  /**
   * When the wall clock last leapt beyond the margin, in either direction. On the monotonic clock.
   */
  leaptAtMs: Millis = Number.NEGATIVE_INFINITY;
  readonly #context: Context;
  /** How far the wall clock was ahead of the monotonic one when it was last read. */
  #leadMs: Millis;
  #hasJumped = false;
  #leap: { readonly atMs: Millis; readonly formerLeadMs: Millis } | undefined;
  #start: { readonly atMs: Millis; readonly wallMs: Millis } | undefined;

  constructor(context: Context) {
    this.#context = context;
    this.#leadMs = context.wallMs() - context.elapsedMs();
  }

  /** Whether the wall clock has jumped since the last tick, as when a suspended machine resumes. */
  get hasJumped(): boolean {
    this.#observe();
    return this.#hasJumped;
  }

  /** Whether the wall clock has leapt beyond the margin, and that leap is still in doubt. */
  get hasLeapt(): boolean {
    this.#observe();
    return this.#leap !== undefined;
  }

  get isInDoubt(): boolean {
    return this.hasLeapt || this.#start !== undefined;
  }

  /** Sessions that were created before this time may not be dropped. 0 if there are none. */
  get keptBeforeMs(): Millis {
    return this.#start?.wallMs ?? 0;
  }

  /**
   * The time that the clock would show if it had not leapt. Undefined unless the leap is in doubt.
   */
  get formerMs(): Millis | undefined {
    this.#observe();
    return this.#leap && Math.floor(this.#context.elapsedMs() + this.#leap.formerLeadMs);
  }

  /** `timeMs`, or the former reading if that is earlier. */
  earliest(timeMs: Millis): Millis {
    return Math.min(timeMs, this.formerMs ?? timeMs);
  }

  /** `timeMs`, or the former reading if that is later. */
  latest(timeMs: Millis): Millis {
    return Math.max(timeMs, this.formerMs ?? timeMs);
  }

  startedWithDisk(): void {
    this.#start = { atMs: this.#context.elapsedMs(), wallMs: this.#context.wallMs() };
  }

  /** Records the time of a peer that trusts its own clock and has been running since `sinceMs`. */
  heardSteady(wallMs: Millis, sinceMs: Millis): void {
    const offMs = Math.abs(wallMs - this.#context.wallMs());
    if (!this.isInDoubt || offMs > this.#context.limits.clockMarginMs) return;
    this.#endDoubtsFrom((atMs) => sinceMs <= atMs);
  }

  ticked(): void {
    const { elapsedMs, limits } = this.#context;
    this.#hasJumped = false;
    this.#endDoubtsFrom((atMs) => elapsedMs() - atMs >= limits.goneAfterMs);
  }

  #endDoubtsFrom(isOver: (atMs: Millis) => boolean): void {
    if (this.#leap && isOver(this.#leap.atMs)) this.#leap = undefined;
    if (this.#start && isOver(this.#start.atMs)) this.#start = undefined;
  }

  #observe(): void {
    const { clockMarginMs, suspectFloorMs } = this.#context.limits;
    const atMs = this.#context.elapsedMs();
    const leadMs = this.#context.wallMs() - atMs;
    const jumpMs = Math.abs(leadMs - this.#leadMs);
    if (jumpMs > suspectFloorMs / 2) this.#hasJumped = true;
    if (jumpMs > clockMarginMs) {
      const formerLeadMs = this.#leap?.formerLeadMs ?? this.#leadMs;
      const isBack = Math.abs(leadMs - formerLeadMs) <= clockMarginMs;
      this.leaptAtMs = atMs;
      this.#leap = isBack ? undefined : { atMs, formerLeadMs };
    }
    this.#leadMs = leadMs;
  }
}
