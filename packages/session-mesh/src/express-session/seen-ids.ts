/**
 * How many ids are remembered, at about 150 bytes each. The least recently seen is forgotten first.
 */
const IDS_MAX = 100_000;

/** The ids that this process has seen. The mesh itself knows only their hashes. */
export class SeenIds {
  readonly #ids = new Set<string>();

  /** Remembers an id as the latest seen. */
  add(sid: string): void {
    this.#ids.delete(sid);
    this.#ids.add(sid);
    if (this.#ids.size <= IDS_MAX) return;
    for (const oldest of this.#ids) {
      this.#ids.delete(oldest);
      return;
    }
  }

  /** Forgets an id. */
  delete(sid: string): void {
    this.#ids.delete(sid);
  }

  /** All ids, with the most recently seen last. */
  all(): string[] {
    return [...this.#ids];
  }
}
