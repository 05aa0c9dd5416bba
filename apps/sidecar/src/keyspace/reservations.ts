/** Keys of work that runs in slices. Other clients wait for them, so the work appears atomic. */
import type { KeyId } from "./key.js";

interface Reservation {
  readonly clientId: number;
  readonly ids: ReadonlySet<KeyId>;
  /** The missing keys about which the peers' answers were conclusive. */
  readonly settled: ReadonlySet<KeyId>;
  readonly released: Promise<void>;
}

export class Reservations {
  /** At most two for each connection: of a transaction, and of its running command. */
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

  /** Returns the function that releases the keys. */
  reserve(ids: ReadonlySet<KeyId>, clientId: number, settled: ReadonlySet<KeyId>): () => void {
    let resolve = (): void => {};
    const released = new Promise<void>((settle) => (resolve = settle));
    const reservation = { clientId, ids, settled, released };
    this.#all.push(reservation);
    return () => {
      this.#all.splice(this.#all.indexOf(reservation), 1);
      resolve();
    };
  }
}
