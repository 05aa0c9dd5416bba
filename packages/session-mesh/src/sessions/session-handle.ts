/** A session in the hands of code outside a request. */
import type { Millis, Staleness, Unshared, VersionVector } from "@session-mesh/core";
import { errorText } from "../messages/mesh-error.js";
import { inNumbers } from "../values/units.js";
import { counterAt, type CounterHandle } from "./counter-handle.js";
import { type AckResult, awaitAcks, type CommitOutcome, NO_ACKS, outcomeOf } from "./acks.js";
import {
  ACCESS,
  Baseline,
  type Copy,
  type SessionAccess,
  type SessionValue,
  snapshotOf,
} from "./baseline.js";
import { load, type Reading, reset, UNKNOWN } from "./read-session.js";
import {
  changesSince,
  commit,
  type CommitOptions,
  destroy,
  type DestroyOptions,
  touch,
  unsharedOf,
  write,
  type Written,
} from "./write-session.js";

/** The result of reading a session: the session, or the reason why there is none. */
export type OpenResult<Value extends object = SessionValue> =
  | { readonly status: "found"; readonly session: SessionHandle<Value> }
  /**
   * `absent`: no member holds the session. `unknown`: an unreachable member may hold it, so give
   * its user an empty session under the same id with {@link Sessions.createUnder} (P9).
   */
  | { readonly status: "absent" | "unknown" | "expired" }
  | {
      readonly status: "destroyed";
      /** When the session was regenerated under another id; 0 if it was not. */
      readonly regeneratedAtMs: Millis;
    };

/**
 * The result of `Sessions.load`. `staleness` is set if the session may lack a change that its user
 * has seen.
 */
export type LoadResult<Value extends object = SessionValue> = OpenResult<Value> & {
  readonly staleness?: Staleness;
};

/**
 * A private copy of a session. `Value` is the type of its attributes, and is not checked at run
 * time.
 */
export class SessionHandle<Value extends object = SessionValue> {
  /** The raw id, which leaves this process only in its user's cookie. */
  readonly id: string;
  readonly #baseline: Baseline;
  #value: SessionValue;

  /** Applications get handles from {@link Sessions}. */
  constructor({ baseline, value }: Copy) {
    this.id = baseline.id;
    this.#baseline = baseline;
    this.#value = value;
  }

  /** Whether the session is not stored yet. Its first commit creates it. */
  get isNew(): boolean {
    return this.#baseline.birth !== undefined;
  }

  /**
   * Whether the session was destroyed through this handle, or a commit or reload found it ended.
   */
  get isDestroyed(): boolean {
    return this.#baseline.isDestroyed;
  }

  static {
    Object.defineProperty(this.prototype, ACCESS, {
      get(this: SessionHandle): SessionAccess {
        return { baseline: this.#baseline, hasEnded: this.isDestroyed };
      },
    });
  }

  /** The session as plain data: change it in place, or assign another object. */
  get value(): Value {
    return this.#value as Value;
  }

  set value(value: Value) {
    this.#value = value as SessionValue;
  }

  /**
   * This time and the next three are as of the last read or commit. For a new session, they assume
   * a commit now.
   */
  get createdAtMs(): Millis {
    return this.#baseline.lifetimes.createdAtMs;
  }

  get expiresAtMs(): Millis {
    return this.#baseline.lifetimes.expiresAtMs;
  }

  get absoluteExpiresAtMs(): Millis {
    return this.#baseline.lifetimes.absoluteExpiresAtMs;
  }

  get idleMs(): Millis {
    return this.#baseline.lifetimes.idleMs;
  }

  /** How many commits each writer has made to the session, as of the last read or commit. */
  get revisions(): VersionVector {
    return this.#baseline.revisions;
  }

  /** The revisions that some member may lack. They go into the user's version cookies. */
  unshared(): Unshared {
    return unsharedOf(this.#baseline);
  }

  /** Waits until every unsuspected peer has this node's changes in the result of `unshared`. */
  share({ seq }: Unshared): Promise<AckResult> {
    return awaitAcks(this.#baseline.context, seq, { acks: "all" });
  }

  /** Whether a commit would write. Throws UnsupportedValueError for what a session cannot hold. */
  hasChanged(): boolean {
    return changesSince(this.#baseline, this.#value).operations.length > 0;
  }

  /** A counter at a path of property names: increments on several nodes add up (M8). */
  counter(...path: readonly string[]): CounterHandle {
    return counterAt(path, () => snapshotOf(this.#baseline, this.#value));
  }

  /**
   * Writes the changes since the read or the last commit, and waits for acknowledgements. It may be
   * called again. If the session holds an unsupported value, it writes nothing and rejects with an
   * UnsupportedValueError. If the mesh is closed, it rejects with a MeshError.
   */
  commit(options: CommitOptions = {}): Promise<CommitOutcome> {
    try {
      const checked = inMillis(options);
      const committed = commit(this.#baseline, this.#value, checked, "rebase");
      this.#value = committed.value;
      return outcomeOf(this.#baseline.context, committed.result, checked);
    } catch (error) {
      return Promise.reject(error);
    }
  }

  /**
   * A synchronous {@link SessionHandle.commit} for adapters. It leaves `value` alone: the changes
   * of other requests neither appear in it nor are undone by a later write.
   */
  write(options: CommitOptions = {}): Written {
    return write(this.#baseline, this.#value, options);
  }

  /** Restarts the idle time. Peers are told in the background. */
  touch(): void {
    touch(this.#baseline);
  }

  /**
   * Reads the session again and discards uncommitted changes. Resolves with false if it is not
   * found.
   */
  async reload(): Promise<boolean> {
    const value = reset(this.#baseline, await load(this.#baseline.context, this.id, {}));
    if (value) this.#value = value;
    return value !== undefined;
  }

  /** Ends the session for good on every node (M9), and waits for all unsuspected peers. */
  async destroy(options: DestroyOptions = {}): Promise<AckResult> {
    const baseline = this.#baseline;
    baseline.isDestroyed = true;
    return this.isNew ? NO_ACKS : destroy(baseline.context, baseline.name, options);
  }
}

export function withHandle<Value extends object>(reading: Reading): LoadResult<Value> {
  // The status "unknown" already tells the caller that the answer may be stale.
  if (reading.status === "unknown" && !reading.staleness?.missing.length) return UNKNOWN;
  if (reading.status !== "found") return reading;
  const { status, staleness } = reading;
  const session = new SessionHandle<Value>(reading);
  return staleness ? { status, session, staleness } : { status, session };
}

/** With text in `idleMs`, no peer could read the session. A deadline of text or NaN would never come. */
function inMillis(given: CommitOptions): CommitOptions {
  const isNumber = (value: unknown): boolean => !Number.isNaN(Number(value ?? 0));
  if (isNumber(given.idleMs) && isNumber(given.deadlineMs)) return given;
  const options = inNumbers(given);
  // NaN itself stands for the mesh's value.
  if (typeof given.idleMs !== "number" && !isNumber(options.idleMs))
    throw new RangeError(errorText("SM_SESSION_LIFETIME", { name: "idleMs" }));
  if (!isNumber(options.deadlineMs))
    throw new RangeError(
      errorText("SM_INVALID_OPTION", {
        option: "deadlineMs",
        problem: "must be a number of milliseconds",
      }),
    );
  return options;
}
