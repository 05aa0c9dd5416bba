/**
 * Tells app servers which sessions have changed or ended, so that they can call their listeners
 * without asking for each session that they hold. It keeps nothing for a single server.
 */
import { randomUUID } from "node:crypto";
import type { SessionId } from "session-mesh";

/** A caller that is further behind is told to check all its sessions. */
const CHANGES_MAX = 20_000;

export interface ChangesSince {
  /** The cursor to pass to the next call. */
  readonly cursor: string;
  /** Oldest first. Undefined if the changes since the caller's cursor are not known. */
  readonly versions: readonly string[] | undefined;
}

export class RecentChanges {
  readonly #versionOf: (session: SessionId) => string;
  /** The sessions that changed since the last call. Undefined while no server asks. */
  #changed: Set<SessionId> | undefined;
  #versions: string[] = [];
  /** A random id that changes whenever tracking restarts, which invalidates older cursors. */
  #series = "";
  /** How many changes the series has had. */
  #count = 0;

  constructor(versionOf: (session: SessionId) => string) {
    this.#versionOf = versionOf;
  }

  note(session: SessionId): void {
    if (!this.#changed || this.#changed.add(session).size <= CHANGES_MAX) return;
    this.#changed = undefined;
    this.#versions = [];
  }

  since(cursor: string): ChangesSince {
    if (!this.#changed) this.#series = randomUUID();
    const changed = this.#changed ?? [];
    this.#changed = new Set();
    for (const session of changed) {
      this.#versions.push(this.#versionOf(session));
      this.#count += 1;
    }
    this.#versions.splice(0, this.#versions.length - CHANGES_MAX);
    const [series, count] = cursor.split(":");
    const from = this.#versions.length - (this.#count - Number(count));
    const isKnown = series === this.#series && from >= 0 && from <= this.#versions.length;
    return {
      cursor: `${this.#series}:${this.#count}`,
      versions: isKnown ? this.#versions.slice(from) : undefined,
    };
  }
}
