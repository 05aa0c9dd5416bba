/**
 * Tracks which nodes must hold each acknowledged change. A change on k other nodes survives k
 * crashes (P1), and nodes that leave or join transfer everything (P7, P9).
 */
import type { Copy } from "./cluster.js";

/** How long what was written last may be under way to a node that was found to be filled. */
const UNDER_WAY_MS = 1_000;

/** Something that a response told its user: a write, a logout, or that the session lives. */
export class Fact {
  readonly atMs = Date.now();
  /** The copies that are known to have it. */
  readonly #sure: Set<Copy>;
  /** Those of them whose session had expired there: they show it again once they are told of its use. */
  readonly #hiddenAt = new Set<Copy>();
  /** Among these, `acks` have it. */
  readonly #others: Set<Copy>;
  #acks: number;

  constructor(told: { by: Copy; acks: number; others: readonly Copy[] }) {
    this.#sure = new Set([told.by]);
    this.#others = new Set(told.others);
    this.#acks = told.acks;
    this.#settleOthers();
  }

  /** Whether so many crashed that P1 promises nothing any more. */
  get mayBeLost(): boolean {
    const goneCount = [...this.#others].filter(({ isGone }) => isGone).length;
    return goneCount >= this.#acks && [...this.#sure].every(({ isGone }) => isGone);
  }

  isSureAt(copy: Copy): boolean {
    return !copy.isGone && this.#sure.has(copy) && !this.#hiddenAt.has(copy);
  }

  hideAt(copy: Copy): void {
    this.#hiddenAt.add(copy);
  }

  spread(copies: readonly Copy[]): void {
    for (const copy of copies) {
      this.#sure.add(copy);
      this.#hiddenAt.delete(copy);
    }
  }

  /** A node that may have had it has replicated it to all remaining nodes. */
  handedOver(from: Copy, staying: readonly Copy[]): void {
    if (this.#sure.has(from)) this.spread(staying);
    if (!this.#others.delete(from)) return;
    // Perhaps it was the one that had acknowledged it, and not everybody could be told.
    const isTold = [...this.#others].every((other) => staying.includes(other));
    if (!isTold) this.#acks = Math.max(0, this.#acks - 1);
    this.#settleOthers();
  }

  #settleOthers(): void {
    if (this.#acks < this.#others.size) return;
    this.spread([...this.#others]);
    this.#others.clear();
    this.#acks = 0;
  }
}

/** All that may still be asked about. */
export class Facts {
  readonly #all = new Set<Fact>();

  add(told: { by: Copy; acks: number; others: readonly Copy[] }): Fact {
    const fact = new Fact(told);
    this.#all.add(fact);
    return fact;
  }

  forget(facts: Iterable<Fact>): void {
    for (const fact of facts) this.#all.delete(fact);
  }

  /** A node that started holds what those that were ready held, but for what was written a moment ago. */
  filled(copy: Copy, ready: readonly Copy[]): void {
    const beforeMs = Date.now() - UNDER_WAY_MS;
    for (const fact of this.#all) {
      if (fact.atMs < beforeMs && ready.some((peer) => fact.isSureAt(peer))) fact.spread([copy]);
    }
  }

  /** All these copies are equal, but for what was written a moment ago. */
  areEqual(copies: readonly Copy[]): void {
    const beforeMs = Date.now() - UNDER_WAY_MS;
    for (const fact of this.#all) {
      if (fact.atMs < beforeMs && !fact.mayBeLost) fact.spread(copies);
    }
  }

  handedOver(from: Copy, staying: readonly Copy[]): void {
    for (const fact of this.#all) fact.handedOver(from, staying);
  }
}
