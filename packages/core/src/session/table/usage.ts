/** How much memory the sessions of a table take, as its limits count it. */
import type { Bytes } from "../../ids.js";
import { type Category, proofIn, type Session, type Writable } from "./session.js";

/** A part of the sessions. */
export interface Share {
  readonly count: number;
  readonly bytes: Bytes;
}

export class Usage {
  /** The memory that all sessions would take when cold. */
  bytes: Bytes = 0;
  readonly #shares = { deleted: { count: 0, bytes: 0 }, cutoffs: { count: 0, bytes: 0 } };

  of(category: Category): Share {
    return this.#shares[category];
  }

  /** Counts a session that is new or has changed. */
  count(session: Session): void {
    this.#tally(session, -1);
    noteCounted(session);
    this.#tally(session, 1);
  }

  remove(session: Session): void {
    this.#tally(session, -1);
  }

  #tally({ countedBytes, countedAs }: Session, sign: 1 | -1): void {
    this.bytes += sign * countedBytes;
    if (!countedAs) return;
    this.#shares[countedAs].count += sign;
    this.#shares[countedAs].bytes += sign * countedBytes;
  }
}

/** Notes that a session is counted as it is now. That holds for one just read from its record. */
export function noteCounted(session: Session): void {
  const counted: Writable<"countedBytes" | "countedAs"> = session;
  counted.countedBytes = session.takenBytes;
  counted.countedAs = proofIn(session.named);
}
