/** Locks the keys of long commands that yield to the event loop, so that they appear atomic. */
import type { Steps } from "../runtime/slices.js";
import type { KeyId } from "./key.js";

/**
 * Work is `open` if it contains a script, which can ask for further keys while it holds some. Only
 * one client has open work at a time, so two never wait for each other.
 */
export type Scope = "fixed" | "open";

interface Reservation {
  readonly clientId: number;
  readonly scope: Scope;
  readonly ids: Set<KeyId>;
  /** The missing keys about which the peers' answers were conclusive. */
  readonly settled: Set<KeyId>;
  readonly released: Promise<void>;
}

export class Reservations {
  /** At most three for each connection: of a transaction, its script, and the running command. */
  readonly #all: Reservation[] = [];

  of(id: KeyId): Reservation | undefined {
    for (const reservation of this.#all) if (reservation.ids.has(id)) return reservation;
    return undefined;
  }

  /** Resolves when the first key that another client has reserved is released, if there is one. */
  released(ids: Iterable<KeyId>, clientId: number | undefined): Promise<void> | undefined {
    for (const reservation of this.#all) {
      if (reservation.clientId === clientId) continue;
      for (const id of ids) if (reservation.ids.has(id)) return reservation.released;
    }
    return undefined;
  }

  /** Waits until the client can reserve these keys. */
  *untilFree(ids: ReadonlySet<KeyId>, clientId: number, scope: Scope): Steps<void> {
    for (;;) {
      const open = scope === "open" ? this.#open : undefined;
      const isTaken = open !== undefined && open.clientId !== clientId;
      const released = isTaken ? open.released : this.released(ids, clientId);
      if (!released) return;
      yield released;
    }
  }

  /** Adds free keys to the open reservation. */
  extend(ids: Iterable<KeyId>, settled: Iterable<KeyId>): void {
    const open = this.#open;
    for (const id of ids) open?.ids.add(id);
    for (const id of settled) open?.settled.add(id);
  }

  get #open(): Reservation | undefined {
    return this.#all.find(({ scope }) => scope === "open");
  }

  /** Returns the function that releases the keys. */
  reserve(wanted: Omit<Reservation, "released">): () => void {
    let resolve = (): void => {};
    const released = new Promise<void>((settle) => (resolve = settle));
    const reservation = { ...wanted, released };
    this.#all.push(reservation);
    return () => {
      this.#all.splice(this.#all.indexOf(reservation), 1);
      resolve();
    };
  }
}
