/**
 * Whose revisions may still be spreading (P5). A session names every process that ever wrote to it,
 * so without this record each write and each rollout would name them all in version cookies.
 */
import type { Context } from "../../context.js";
import type { Millis, SessionId, WriterId } from "../../ids.js";
import type { StateItem, VersionVector } from "../../messages.js";
import { versionOf } from "../life/version-vector.js";

/** Beyond this many authors, all count as spreading until the members have everything again. */
const AUTHORS_MAX = 4_096;

/**
 * How many pairs of session and author are remembered: a minute of 2,000 written sessions a second,
 * in about 4 MB. Beyond it, a spreading author counts as spreading in every session.
 */
export const PAIRS_MAX = 131_072;

export class Arrivals {
  /** Until it is filled, a node takes its peers' word for what their members have. */
  isJoining = true;
  readonly #context: Pick<Context, "elapsedMs">;
  /** When the last new revision of each author came to this node, in any session. */
  readonly #atMs = new Map<WriterId, Millis>();
  #overflowedAtMs: Millis | undefined;
  /** The same by {@link pairKeyOf} session and author, oldest first. */
  readonly #pairsAtMs = new Map<number, Millis>();
  #pairsOverflowedAtMs: Millis | undefined;

  constructor(context: Pick<Context, "elapsedMs">) {
    this.#context = context;
  }

  isSpreading(author: WriterId): boolean {
    return this.#overflowedAtMs !== undefined || this.#atMs.has(author);
  }

  /** False if all members have had the author's revisions of this session. */
  isSpreadingIn(session: SessionId, author: WriterId): boolean {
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
    // A whole number needs no allocation.
    this.#pairsAtMs.set(key, Math.floor(nowMs));
  }

  /** Adds the authors of the revisions that a copy has beyond `held`. */
  addCopy({ session, envelope: { revisions }, spreading }: StateItem, held: VersionVector): void {
    for (let i = 0; i < revisions.length; i += 2) {
      const author = revisions[i] as WriterId;
      if (this.isJoining && spreading?.includes(author) === false) continue;
      if ((revisions[i + 1] as number) > versionOf(held, author)) this.add(session, author);
    }
  }

  /** A copy for a peer, which says whose revisions are still spreading unless all are. */
  annotate(copy: StateItem): StateItem {
    const { kind, session, envelope, hlcMax, update } = copy;
    const spreading = (envelope.revisions as readonly WriterId[]).filter(
      (author, i) => i % 2 === 0 && this.isSpreading(author) && this.isSpreadingIn(session, author),
    );
    if (2 * spreading.length === envelope.revisions.length) return copy;
    return { kind, session, envelope, hlcMax, update, spreading };
  }

  /** All members have what came before this time. Later members get it from them. */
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

/** FNV-1a. Two pairs with one key both count as spreading, which costs a cookie and nothing else. */
function pairKeyOf(session: SessionId, author: WriterId): number {
  let hash = author ^ (author / 2 ** 32);
  for (let i = 0; i < session.length; i += 1)
    hash = Math.imul(hash ^ session.charCodeAt(i), 0x01000193);
  return hash;
}
