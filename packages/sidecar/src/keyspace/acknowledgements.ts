/**
 * Lets the reply to a write wait until the peers have it. Redis clients carry no version cookie, so
 * this is what makes a read on another machine see the write.
 *
 * All writes of one iteration of the event loop share one wait: they are sent together, and
 * acknowledgements are cumulative.
 */
import type { AckResult } from "session-mesh";
import type { SessionRecords } from "session-mesh/internal";

export class Acknowledgements {
  readonly #records: SessionRecords;
  readonly #acks: number | "all";
  #waiting: { seq: number; readonly outcome: Promise<AckResult> } | undefined;

  constructor(records: SessionRecords, acks: number | "all") {
    this.#records = records;
    this.#acks = acks;
  }

  /**
   * Waits for the acknowledgements of change `seq`. Returns synchronously if there is nothing to
   * wait for.
   */
  of(seq: number): AckResult | Promise<AckResult> {
    if (this.#waiting) {
      this.#waiting.seq = Math.max(this.#waiting.seq, seq);
      return this.#waiting.outcome;
    }
    const settled = this.#records.settledAcks({ seq, acks: this.#acks });
    // A late peer is not waited for, but `awaitAcks` sends it the change before the reply leaves.
    if (settled && (!settled.degraded || this.#records.isAlone)) return settled;
    const waiting = { seq, outcome: atEndOfIteration().then(() => this.#ask()) };
    this.#waiting = waiting;
    return waiting.outcome;
  }

  #ask(): AckResult | Promise<AckResult> {
    const seq = this.#waiting?.seq ?? 0;
    this.#waiting = undefined;
    return this.#records.awaitAcks({ seq, acks: this.#acks });
  }
}

/** Counts the writes that too few peers have confirmed, and applies `keys.onDegraded` to them. */
export class DegradedWrites {
  count = 0;
  readonly #onDegraded: "ok" | "fail";

  constructor(onDegraded: "ok" | "fail") {
    this.#onDegraded = onDegraded;
  }

  /** The error to reply with, if any. */
  refusalOf({ degraded }: AckResult): string | undefined {
    if (!degraded) return undefined;
    this.count += 1;
    if (this.#onDegraded === "ok") return undefined;
    return "NOREPLICAS Not enough peers confirmed the write in time; it may stand all the same.";
  }
}

function atEndOfIteration(): Promise<void> {
  return new Promise((resolve) => setImmediate(resolve));
}
