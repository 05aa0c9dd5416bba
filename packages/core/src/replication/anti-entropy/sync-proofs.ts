/**
 * Records since when this node has been in sync with each peer, as proved by anti-entropy.
 *
 * A complete round proves that each side has all that the other had when the round began.
 * Bootstrap, drain, reads and tombstone collection all rely on this, each for a different start
 * time. A new link starts without proof, because the peer may have restarted empty.
 */
import type { Context } from "../../context.js";
import type { Millis, NodeId } from "../../ids.js";
import type { Membership } from "../../members/membership.js";

/**
 * What a round has proved: that this node has the peer's sessions, or that the peer has this
 * node's, with or without the expired ones.
 */
export type SyncDirection = "theirs" | "ours" | "ours-with-expired";

/** `mark` adds this to the time, so that it sorts after earlier events in the same millisecond. */
const SYNC_POINT_STEP_MS: Millis = 0.001;

export class SyncProofs {
  readonly #context: Context;
  readonly #membership: Membership;
  readonly #sinceMs = new Map<NodeId, Partial<Record<SyncDirection, Millis>>>();
  /** The peers with a finished round since they were last suspected, or this node last stalled. */
  readonly #peersInSync = new Set<NodeId>();
  #lastSyncPointMs: Millis = Number.NEGATIVE_INFINITY;

  constructor(context: Context, membership: Membership) {
    this.#context = context;
    this.#membership = membership;
  }

  /**
   * The start time to record for a new anti-entropy round. It is never before a result of `mark`.
   */
  get nowMs(): Millis {
    return Math.max(this.#context.elapsedMs(), this.#lastSyncPointMs);
  }

  /** Returns a time that is later than the start of every anti-entropy round so far. */
  mark(): Millis {
    return (this.#lastSyncPointMs = this.nowMs + SYNC_POINT_STEP_MS);
  }

  /** Whether a round that began at or after `sinceMs` has completed in the direction `copies`. */
  isCompleteSince(peer: NodeId, sinceMs: Millis, copies: SyncDirection): boolean {
    const provedMs = this.#sinceMs.get(peer)?.[copies];
    return provedMs !== undefined && provedMs >= sinceMs;
  }

  /** The time up to which the peer is known to have all of this node's data. */
  deliveredUntilMs(peer: NodeId): Millis {
    return this.#sinceMs.get(peer)?.ours ?? Number.NEGATIVE_INFINITY;
  }

  /** Whether this node has all that a peer has now, except for pushes that are on their way. */
  isInSyncWith(peer: NodeId): boolean {
    const { stalls, wallClock, roster } = this.#membership;
    // Peers stop waiting for a paused node, so their changes may have piled up.
    const wasPaused = stalls.stallMs > 0 || wallClock.hasJumped;
    return !wasPaused && this.#peersInSync.has(peer) && roster.isTrusted(peer);
  }

  /** Records a finished round, even one that skipped sessions whose push was in flight. */
  recordFinishedRound(peer: NodeId): void {
    this.#peersInSync.add(peer);
  }

  /**
   * Records a complete round. Omit `beganAtMs` if the peer started it: its frames may have been
   * delayed by a stall, so the time at which the link opened is used as a safe lower bound.
   */
  recordCompleteRound(peer: NodeId, copies: readonly SyncDirection[], beganAtMs?: Millis): void {
    const sinceMs = beganAtMs ?? this.#membership.links.linkedAtMs(peer);
    if (sinceMs === undefined) return;
    const proofs = this.#sinceMs.get(peer) ?? {};
    for (const each of copies) proofs[each] = Math.max(proofs[each] ?? sinceMs, sinceMs);
    this.#sinceMs.set(peer, proofs);
  }

  tick(): void {
    for (const peer of this.#peersInSync)
      if (!this.isInSyncWith(peer)) this.#peersInSync.delete(peer);
  }

  peerDown(peer: NodeId): void {
    this.#sinceMs.delete(peer);
    this.#peersInSync.delete(peer);
  }
}
