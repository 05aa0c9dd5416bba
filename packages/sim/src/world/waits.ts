/**
 * The tickets of one run: who waits for what comes of each, and until when at most.
 */
import type { Millis, Outcome, Ticket } from "@session-mesh/core";

/** Somebody waits. */
export interface Wait {
  readonly settled: (outcome: Outcome) => void;
  /** On the node's monotonic clock. */
  readonly untilMs: Millis;
}

/** Who waits. */
export class Waits {
  readonly #waits = new Map<Ticket, Wait>();
  #tickets = 0;

  /** When the first of them must have ended; infinite where nobody waits. */
  get untilMs(): Millis {
    let untilMs = Number.POSITIVE_INFINITY;
    for (const wait of this.#waits.values()) untilMs = Math.min(untilMs, wait.untilMs);
    return untilMs;
  }

  add(wait: Wait): Ticket {
    this.#tickets += 1;
    const ticket = this.#tickets as Ticket;
    this.#waits.set(ticket, wait);
    return ticket;
  }

  /** Who waited for this ticket, if anybody still does. */
  end(ticket: Ticket): Wait | undefined {
    const wait = this.#waits.get(ticket);
    this.#waits.delete(ticket);
    return wait;
  }
}
