/**
 * The warning flags that this node sends in each hello and heartbeat: reasons why peers should not
 * rely on its clock or its copies of sessions. Other components detect the conditions.
 */
import type { Context } from "../context.js";
import type { Millis } from "../ids.js";
import { WARNING_FLAGS } from "../messages.js";
import type { WallClock } from "./wall-clock.js";

export class OwnWarnings {
  readonly #context: Context;
  readonly #wallClock: WallClock;
  #isUpToDate = false;
  #evictedAtMs: Millis = Number.NEGATIVE_INFINITY;

  constructor(context: Context, wallClock: WallClock) {
    this.#context = context;
    this.#wallClock = wallClock;
  }

  /** Whether this node has the changes from before its start and from during its last stall. */
  get isUpToDate(): boolean {
    return this.#isUpToDate;
  }

  setUpToDate(isUpToDate: boolean): void {
    this.#isUpToDate = isUpToDate;
  }

  /** Records that this node evicted a session to free space while a member was unreachable. */
  noteEviction(): void {
    this.#evictedAtMs = this.#context.elapsedMs();
  }

  /** The warning flags ({@link WARNING_FLAGS}) that this node reports to its peers. */
  get flags(): number {
    const { isUnconfirmed, hasUnconfirmedJump } = this.#wallClock;
    const ofClock =
      (isUnconfirmed ? WARNING_FLAGS.clock : 0) | (hasUnconfirmedJump ? WARNING_FLAGS.leap : 0);
    const { elapsedMs, limits } = this.#context;
    const hasDropped = elapsedMs() - this.#evictedAtMs < limits.goneAfterMs;
    return (
      ofClock |
      (this.#isUpToDate ? 0 : WARNING_FLAGS.missed) |
      (hasDropped ? WARNING_FLAGS.dropped : 0)
    );
  }
}
