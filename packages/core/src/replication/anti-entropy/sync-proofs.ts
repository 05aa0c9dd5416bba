/**
 * Since when this node is in sync with each peer: what the audits on the current link have proved.
 *
 * A complete audit proves that each side has all that the other had when the audit began. The
 * bootstrap, the drain, reads and the collection of tombstones all ask here, and differ only in the
 * moment that they need. A new link starts without proof: the peer may have come back empty.
 */
import type { Context } from "../../context.js";
import type { Millis, NodeId } from "../../ids.js";
import type { Membership } from "../../members/membership.js";

/** Whose sessions have reached the other side. An audit may skip expired copies. */
export type Copies = "theirs" | "ours" | "ours-with-expired";

/**
 * Added to each mark, so that it is later than earlier events even if the clock has not advanced.
 */
const MARK_STEP_MS: Millis = 0.001;

export class SyncProofs {
  readonly #context: Context;
  readonly #membership: Membership;
  readonly #sinceMs = new Map<NodeId, Partial<Record<Copies, Millis>>>();
  /** Peers with any finished audit since they were last suspected, or this node was paused. */
  readonly #compared = new Set<NodeId>();
  #markMs: Millis = Number.NEGATIVE_INFINITY;

  constructor(context: Context, membership: Membership) {
    this.#context = context;
    this.#membership = membership;
  }

  /** The time to record for an audit that begins now. It is never before a mark. */
  get nowMs(): Millis {
    return Math.max(this.#context.elapsedMs(), this.#markMs);
  }

  /** Returns a time that is later than the start of every audit so far. */
  mark(): Millis {
    return (this.#markMs = this.nowMs + MARK_STEP_MS);
  }

  /** Whether an audit has proved that these copies, as they were at `sinceMs` or later, arrived. */
  isCompleteSince(peer: NodeId, sinceMs: Millis, copies: Copies): boolean {
    const provedMs = this.#sinceMs.get(peer)?.[copies];
    return provedMs !== undefined && provedMs >= sinceMs;
  }

  /** The peer has all that this node had before this time. */
  deliveredUntilMs(peer: NodeId): Millis {
    return this.#sinceMs.get(peer)?.ours ?? Number.NEGATIVE_INFINITY;
  }

  /** Whether this node has all that a peer has now, except for pushes that are on their way. */
  hasCompared(peer: NodeId): boolean {
    const { stalls, wallClock, roster } = this.#membership;
    // Peers stop waiting for a paused node, so their changes may have piled up.
    const wasPaused = stalls.stallMs > 0 || wallClock.hasJumped;
    return !wasPaused && this.#compared.has(peer) && roster.isTrusted(peer);
  }

  /** An audit has found all differences, except perhaps in sessions whose push was in flight. */
  compared(peer: NodeId): void {
    this.#compared.add(peer);
  }

  /**
   * Records a complete audit. Leave out `beganAtMs` if the peer began it: its frames may have waited
   * here during a stall, so only the opening of the link is known to be earlier.
   */
  proved(peer: NodeId, copies: readonly Copies[], beganAtMs?: Millis): void {
    const sinceMs = beganAtMs ?? this.#membership.links.linkedAtMs(peer);
    if (sinceMs === undefined) return;
    const proofs = this.#sinceMs.get(peer) ?? {};
    for (const each of copies) proofs[each] = Math.max(proofs[each] ?? sinceMs, sinceMs);
    this.#sinceMs.set(peer, proofs);
  }

  tick(): void {
    for (const peer of this.#compared) if (!this.hasCompared(peer)) this.#compared.delete(peer);
  }

  peerDown(peer: NodeId): void {
    this.#sinceMs.delete(peer);
    this.#compared.delete(peer);
  }
}
