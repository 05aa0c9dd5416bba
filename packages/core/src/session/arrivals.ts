/**
 * Whose revisions may still be spreading (P5). A session names every process that ever wrote to it,
 * so without this record each rollout would add to its user's version cookies.
 */
import type { Context } from "../context.js";
import type { Millis, WriterId } from "../ids.js";
import type { StateItem, VersionVector } from "../messages.js";
import { versionOf } from "./version-vector.js";

/** Beyond this many authors, all count as spreading until the members have everything again. */
const AUTHORS_MAX = 4_096;

export class Arrivals {
  /** Until it is filled, a node takes its peers' word for what their members have. */
  isJoining = true;
  readonly #context: Pick<Context, "elapsedMs">;
  /** When the last new revision of each author came to this node, in any session. */
  readonly #atMs = new Map<WriterId, Millis>();
  #overflowedAtMs: Millis | undefined;

  constructor(context: Pick<Context, "elapsedMs">) {
    this.#context = context;
  }

  isSpreading(author: WriterId): boolean {
    return this.#overflowedAtMs !== undefined || this.#atMs.has(author);
  }

  get authors(): WriterId[] {
    return [...this.#atMs.keys()];
  }

  add(author: WriterId): void {
    const nowMs = this.#context.elapsedMs();
    if (this.#atMs.size < AUTHORS_MAX || this.#atMs.has(author)) this.#atMs.set(author, nowMs);
    else this.#overflowedAtMs = nowMs;
  }

  /** Adds the authors of the revisions that a copy has beyond `held`. */
  addCopy({ envelope: { revisions }, spreading }: StateItem, held: VersionVector): void {
    for (let i = 0; i < revisions.length; i += 2) {
      const author = revisions[i] as WriterId;
      if (this.isJoining && spreading?.includes(author) === false) continue;
      if ((revisions[i + 1] as number) > versionOf(held, author)) this.add(author);
    }
  }

  /** A copy for a peer, which says whose revisions are still spreading unless all are. */
  annotate(copy: StateItem): StateItem {
    const { kind, session, envelope, hlcMax, update } = copy;
    const spreading = envelope.revisions.filter(
      (author, i) => i % 2 === 0 && this.isSpreading(author as WriterId),
    ) as WriterId[];
    if (2 * spreading.length === envelope.revisions.length) return copy;
    return { kind, session, envelope, hlcMax, update, spreading };
  }

  /** All members have what came before this time. Later members get it from them. */
  settle(beforeMs: Millis): void {
    for (const [author, atMs] of this.#atMs) if (atMs < beforeMs) this.#atMs.delete(author);
    if ((this.#overflowedAtMs ?? Infinity) < beforeMs) this.#overflowedAtMs = undefined;
  }
}
