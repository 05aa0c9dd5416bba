/**
 * Tracks which writers have recent revisions that may not have reached every node. A session's
 * version vector lists every process that ever wrote to it. Version cookies need only these
 * writers.
 */
import type { Context } from "../../context.js";
import type { Millis, SessionId, WriterId } from "../../ids.js";
import type { StateItem, VersionVector } from "../../messages.js";
import { versionOf } from "../life/version-vector.js";

/** The most writers tracked. After an overflow, all writers count as not fully replicated. */
const AUTHORS_MAX = 4_096;

/**
 * The most (session, writer) pairs tracked: a minute of 2,000 written sessions a second, in about 4
 * MB. After an overflow, tracking is only by writer.
 */
export const PAIRS_MAX = 131_072;

export class RecentWriters {
  /** True during bootstrap, when this node relies on its peers to say what is fully replicated. */
  isBootstrapping = true;
  readonly #context: Pick<Context, "elapsedMs">;
  /** When the last new revision of each author came to this node, in any session. */
  readonly #atMs = new Map<WriterId, Millis>();
  #overflowedAtMs: Millis | undefined;
  /** Like `#atMs`, but for each session and writer ({@link pairKeyOf}). Oldest first. */
  readonly #pairsAtMs = new Map<number, Millis>();
  #pairsOverflowedAtMs: Millis | undefined;

  constructor(context: Pick<Context, "elapsedMs">) {
    this.#context = context;
  }

  mayBeUnshared(author: WriterId): boolean {
    return this.#overflowedAtMs !== undefined || this.#atMs.has(author);
  }

  /** Whether some member may still lack this writer's revisions of this session. */
  mayBeUnsharedIn(session: SessionId, author: WriterId): boolean {
    return (
      this.#pairsOverflowedAtMs !== undefined || this.#pairsAtMs.has(pairKeyOf(session, author))
    );
  }

  get authors(): WriterId[] {
    return [...this.#atMs.keys()];
  }

  add(session: SessionId, author: WriterId): void {
    const nowMs = this.#context.elapsedMs();
    if (this.#atMs.size < AUTHORS_MAX || this.#atMs.has(author)) this.#atMs.set(author, nowMs);
    else this.#overflowedAtMs = nowMs;
    if (this.#pairsAtMs.size >= PAIRS_MAX) {
      this.#pairsOverflowedAtMs = nowMs;
      return;
    }
    const key = pairKeyOf(session, author);
    this.#pairsAtMs.delete(key);
    // Round down, because V8 stores small integers without allocating.
    this.#pairsAtMs.set(key, Math.floor(nowMs));
  }

  /** Records the writers for which a peer's copy is ahead of the local revisions, `held`. */
  addCopy(
    { session, envelope: { revisions }, unsharedWriters }: StateItem,
    held: VersionVector,
  ): void {
    for (let i = 0; i < revisions.length; i += 2) {
      const author = revisions[i] as WriterId;
      if (this.isBootstrapping && unsharedWriters?.includes(author) === false) continue;
      if ((revisions[i + 1] as number) > versionOf(held, author)) this.add(session, author);
    }
  }

  /**
   * Adds to an outgoing copy the writers that are not fully replicated. No list means all of them.
   */
  annotate(copy: StateItem): StateItem {
    const { kind, session, envelope, hlcMax, update } = copy;
    const unsharedWriters = (envelope.revisions as readonly WriterId[]).filter(
      (author, i) =>
        i % 2 === 0 && this.mayBeUnshared(author) && this.mayBeUnsharedIn(session, author),
    );
    if (2 * unsharedWriters.length === envelope.revisions.length) return copy;
    return { kind, session, envelope, hlcMax, update, unsharedWriters };
  }

  /** Forgets the writes that arrived before `beforeMs`. Call it once all members have them. */
  settle(beforeMs: Millis): void {
    for (const [author, atMs] of this.#atMs) if (atMs < beforeMs) this.#atMs.delete(author);
    if ((this.#overflowedAtMs ?? Infinity) < beforeMs) this.#overflowedAtMs = undefined;
    for (const [key, atMs] of this.#pairsAtMs) {
      if (atMs >= beforeMs) break;
      this.#pairsAtMs.delete(key);
    }
    if ((this.#pairsOverflowedAtMs ?? Infinity) < beforeMs) this.#pairsOverflowedAtMs = undefined;
  }
}

/** An FNV-1a hash of session and writer. A collision only causes a needless version cookie. */
function pairKeyOf(session: SessionId, author: WriterId): number {
  let hash = author ^ (author / 2 ** 32);
  for (let i = 0; i < session.length; i += 1)
    hash = Math.imul(hash ^ session.charCodeAt(i), 0x01000193);
  return hash;
}
