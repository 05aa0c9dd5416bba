/**
 * Tracks whether this node's wall clock can be trusted. A jump by more than `clockMarginMs` makes
 * it *unconfirmed*.
 *
 * Example: the clock jumps a day ahead, so most sessions look expired. The node cannot tell whether
 * that is an error or a correction. For `goneAfterMs` it therefore also tracks the time without the
 * jump, and does nothing irreversible, such as dropping a session, unless both times allow it. The
 * clock is also unconfirmed after a start with a disk. There is no earlier time to compare with
 * then, so the node keeps all stored sessions for that period.
 *
 * The clock is trusted again sooner if it jumps back, or if a peer with a steady clock agrees.
 */
import type { Context } from "../context.js";
import type { Millis } from "../ids.js";

export class WallClock {
  /** When the wall clock last jumped by more than `clockMarginMs`, in monotonic time. */
  largeJumpAtMs: Millis = Number.NEGATIVE_INFINITY;
  readonly #context: Context;
  /** How far the wall clock was ahead of the monotonic one when it was last read. */
  #leadMs: Millis;
  #hasJumped = false;
  #largeJump: { readonly atMs: Millis; readonly formerLeadMs: Millis } | undefined;
  #unconfirmedStart: { readonly atMs: Millis; readonly wallMs: Millis } | undefined;

  constructor(context: Context) {
    this.#context = context;
    this.#leadMs = context.wallMs() - context.elapsedMs();
  }

  /** Whether the wall clock has jumped since the last tick, as when a suspended machine resumes. */
  get hasJumped(): boolean {
    this.#detectJump();
    return this.#hasJumped;
  }

  /**
   * Whether the wall clock has jumped by more than `clockMarginMs`, and is not trusted again yet.
   */
  get hasUnconfirmedJump(): boolean {
    this.#detectJump();
    return this.#largeJump !== undefined;
  }

  /** Whether the clock is unconfirmed, after a large jump or a start with a disk. */
  get isUnconfirmed(): boolean {
    return this.hasUnconfirmedJump || this.#unconfirmedStart !== undefined;
  }

  /**
   * The node's start time while its clock is unconfirmed after a start with a disk, and otherwise
   * 0. The expiry sweep keeps the sessions that were created before this time.
   */
  get keptBeforeMs(): Millis {
    return this.#unconfirmedStart?.wallMs ?? 0;
  }

  /** The time that the clock would show without its jump. Undefined unless `hasUnconfirmedJump`. */
  get timeWithoutJumpMs(): Millis | undefined {
    this.#detectJump();
    return this.#largeJump && Math.floor(this.#context.elapsedMs() + this.#largeJump.formerLeadMs);
  }

  /** The earlier of `timeMs` and the time without an unconfirmed clock jump. */
  earliest(timeMs: Millis): Millis {
    return Math.min(timeMs, this.timeWithoutJumpMs ?? timeMs);
  }

  /** The later of `timeMs` and the time without an unconfirmed clock jump. */
  latest(timeMs: Millis): Millis {
    return Math.max(timeMs, this.timeWithoutJumpMs ?? timeMs);
  }

  startedWithDisk(): void {
    this.#unconfirmedStart = { atMs: this.#context.elapsedMs(), wallMs: this.#context.wallMs() };
  }

  /**
   * Trusts the local clock again if it agrees with a peer that trusts its own. The peer must have
   * been running (since `sinceMs`) before the local jump or start.
   */
  confirmWithPeer(wallMs: Millis, sinceMs: Millis): void {
    const offMs = Math.abs(wallMs - this.#context.wallMs());
    if (!this.isUnconfirmed || offMs > this.#context.limits.clockMarginMs) return;
    this.#confirmIf((atMs) => sinceMs <= atMs);
  }

  afterTick(): void {
    const { elapsedMs, limits } = this.#context;
    this.#hasJumped = false;
    this.#confirmIf((atMs) => elapsedMs() - atMs >= limits.goneAfterMs);
  }

  #confirmIf(isOver: (atMs: Millis) => boolean): void {
    if (this.#largeJump && isOver(this.#largeJump.atMs)) this.#largeJump = undefined;
    if (this.#unconfirmedStart && isOver(this.#unconfirmedStart.atMs))
      this.#unconfirmedStart = undefined;
  }

  #detectJump(): void {
    const { clockMarginMs, suspectFloorMs } = this.#context.limits;
    const atMs = this.#context.elapsedMs();
    const leadMs = this.#context.wallMs() - atMs;
    const jumpMs = Math.abs(leadMs - this.#leadMs);
    if (jumpMs > suspectFloorMs / 2) this.#hasJumped = true;
    if (jumpMs > clockMarginMs) {
      const formerLeadMs = this.#largeJump?.formerLeadMs ?? this.#leadMs;
      const isBack = Math.abs(leadMs - formerLeadMs) <= clockMarginMs;
      this.largeJumpAtMs = atMs;
      this.#largeJump = isBack ? undefined : { atMs, formerLeadMs };
    }
    this.#leadMs = leadMs;
  }
}
