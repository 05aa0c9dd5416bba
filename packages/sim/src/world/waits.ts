/** The tickets of one run, with their callbacks and deadlines. */
import type { Millis, Outcome, Ticket } from "@session-mesh/core";

/** A pending ticket. */
export interface Wait {
  readonly settled: (outcome: Outcome) => void;
  /** On the node's monotonic clock. */
  readonly untilMs: Millis;
}

/** The pending waits, by ticket. */
export class Waits {
  readonly #waits = new Map<Ticket, Wait>();
  #tickets = 0;

  /** The earliest deadline; infinite if nothing is waiting. */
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

  /** Removes and returns the wait for this ticket, if there is one. */
  end(ticket: Ticket): Wait | undefined {
    const wait = this.#waits.get(ticket);
    this.#waits.delete(ticket);
    return wait;
  }
}
