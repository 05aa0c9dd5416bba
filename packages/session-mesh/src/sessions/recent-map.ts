/**
 * A bounded cache with two generations. When the young one is full it replaces the old one, which
 * drops the entries that were not used meanwhile. A hit in the young one costs one look-up.
 */

/** A bounded cache that keeps the recently used entries. */
export class RecentMap<K, V> {
  readonly #generationMax: number;
  #young = new Map<K, V>();
  #old = new Map<K, V>();

  /** Holds at most `countMax` entries, and at least the last half as many that were asked for. */
  constructor(countMax: number) {
    this.#generationMax = Math.ceil(countMax / 2);
  }

  /** How many entries are held. */
  get size(): number {
    return this.#young.size + this.#old.size;
  }

  get(key: K): V | undefined {
    const young = this.#young.get(key);
    if (young !== undefined) return young;
    const old = this.#old.get(key);
    if (old !== undefined) {
      this.#old.delete(key);
      this.set(key, old);
    }
    return old;
  }

  set(key: K, value: V): void {
    if (this.#young.size >= this.#generationMax) {
      this.#old = this.#young;
      this.#young = new Map();
    }
    this.#young.set(key, value);
  }
}
