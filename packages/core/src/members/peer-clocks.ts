/** The wall clocks of the peers, and the cluster's time that follows from them. */
import { assert } from "../errors.js";
import type { Millis, NodeId } from "../ids.js";

/**
 * Estimates how far a peer's wall clock is ahead of this node's monotonic clock.
 *
 * A heartbeat that is delayed by 5 s makes the peer's clock seem 5 s slow, which could revive
 * expired sessions. So the estimate is the higher of the last two heartbeats' readings.
 */
export class ClockReadings {
  /** Readings that arrive within this time were queued together, and count as one heartbeat. */
  readonly #sameHeartbeatMs: Millis;
  #beatAtMs: Millis = Number.NEGATIVE_INFINITY;
  #wallMs: Millis = Number.NEGATIVE_INFINITY;
  #leadMs: Millis = Number.NEGATIVE_INFINITY;
  #formerLeadMs: Millis = Number.NEGATIVE_INFINITY;

  constructor(heartbeatIntervalMs: Millis) {
    this.#sameHeartbeatMs = heartbeatIntervalMs / 2;
  }

  /** Adds the time that the peer reported. Returns the new estimate. */
  add(wallMs: Millis, nowMs: Millis): Millis {
    if (nowMs - this.#beatAtMs >= this.#sameHeartbeatMs) {
      this.#beatAtMs = nowMs;
      this.#formerLeadMs = this.#leadMs;
    }
    this.#leadMs = wallMs - nowMs;
    // A link delivers in order, so if the reported time goes down, the peer's clock was set back.
    if (wallMs < this.#wallMs) this.#formerLeadMs = this.#leadMs;
    this.#wallMs = wallMs;
    return Math.max(this.#leadMs, this.#formerLeadMs);
  }
}

/**
 * The cluster's time: the median of the clocks of this node and its linked, unsuspected peers.
 *
 * With an even number of clocks there are two middle ones. Their mean could be wrong for every
 * node: 10:00 and 12:00 would give 11:00. So one node breaks the tie, and the middle clock nearer
 * to its own is used. With two nodes, the one that bootstrapped first breaks the tie. With more,
 * the one with the lowest name does. A node whose clock has jumped breaks the tie only if all
 * clocks have jumped.
 *
 * Each clock is stored as its lead over the monotonic clock, so setting the local wall clock does
 * not change the peers' readings. Network delay is ignored, since it is far below `clockMarginMs`.
 */
export class PeerClocks {
  readonly #self: NodeId;
  readonly #leadMs = new Map<NodeId, Millis>();
  readonly #sortedMs: Millis[] = [];
  readonly #bootstrappedEarlier = new Set<NodeId>();
  readonly #jumped = new Set<NodeId>();
  /** The peer that breaks the tie between two middle clocks; undefined if this node does. */
  #tieBreaker: NodeId | undefined;

  constructor(self: NodeId) {
    this.#self = self;
  }

  /**
   * Records how far a peer's clock is ahead of the local monotonic one. Undefined removes the peer.
   */
  put(peer: NodeId, leadMs: Millis | undefined, bootstrappedFirst: boolean): void {
    const isOther = this.#leadMs.has(peer) !== (leadMs !== undefined);
    this.#updateSortedLeads(peer, leadMs);
    assert(this.#sortedMs.length === this.#leadMs.size, "the sorted clocks differ from the peers'");
    if (isOther || this.#bootstrappedEarlier.has(peer) !== bootstrappedFirst) {
      if (bootstrappedFirst) this.#bootstrappedEarlier.add(peer);
      else this.#bootstrappedEarlier.delete(peer);
      this.#tieBreaker = this.#findTieBreaker();
    }
  }

  get hasAnyUnconfirmedJump(): boolean {
    return this.#jumped.size > 0;
  }

  /** Records whether a node's clock has recently jumped by more than `clockMarginMs`. */
  setUnconfirmedJump(node: NodeId, hasUnconfirmedJump: boolean): void {
    if (this.#jumped.has(node) === hasUnconfirmedJump) return;
    if (hasUnconfirmedJump) this.#jumped.add(node);
    else this.#jumped.delete(node);
    this.#tieBreaker = this.#findTieBreaker();
  }

  #findTieBreaker(): NodeId | undefined {
    const all = [this.#self, ...this.#leadMs.keys()];
    const steady = all.filter((node) => !this.#jumped.has(node));
    const nodes = steady.length > 0 ? steady : all;
    const tieBreaker =
      all.length === 2 && nodes.length === 2
        ? nodes.find((node) => this.#bootstrappedEarlier.has(node))
        : nodes.reduce((lowest, node) => (node < lowest ? node : lowest));
    return tieBreaker === this.#self ? undefined : tieBreaker;
  }

  #updateSortedLeads(peer: NodeId, leadMs: Millis | undefined): void {
    const beforeMs = this.#leadMs.get(peer);
    if (beforeMs === leadMs) return;
    if (beforeMs !== undefined) this.#sortedMs.splice(this.#countBelow(beforeMs), 1);
    if (leadMs === undefined) {
      this.#leadMs.delete(peer);
      return;
    }
    this.#leadMs.set(peer, leadMs);
    this.#sortedMs.splice(this.#countBelow(leadMs), 0, leadMs);
  }

  /** How far the median of all clocks is ahead of this node's. */
  offsetMs(ownLeadMs: Millis): Millis {
    const count = this.#sortedMs.length;
    const lowMs = this.#leadAt(count >> 1, ownLeadMs) - ownLeadMs;
    const highMs = this.#leadAt((count + 1) >> 1, ownLeadMs) - ownLeadMs;
    if (lowMs === highMs) return Math.round(lowMs) + 0;
    const tieBreakerLeadMs = this.#tieBreaker && this.#leadMs.get(this.#tieBreaker);
    return Math.round((tieBreakerLeadMs ?? ownLeadMs) - ownLeadMs <= lowMs ? lowMs : highMs) + 0;
  }

  /** How far this node's clock is ahead of the slowest one, or 0. */
  aheadMs(ownLeadMs: Millis): Millis {
    return Math.max(0, ownLeadMs - (this.#sortedMs[0] ?? ownLeadMs));
  }

  /** The value at `index` in the sorted list of all clocks, including this node's. */
  #leadAt(index: number, ownLeadMs: Millis): Millis {
    const sorted = this.#sortedMs;
    const belowMs = index > 0 ? (sorted[index - 1] as Millis) : ownLeadMs;
    const aboveMs = index < sorted.length ? (sorted[index] as Millis) : Infinity;
    return Math.min(Math.max(belowMs, ownLeadMs), aboveMs);
  }

  #countBelow(leadMs: Millis): number {
    let from = 0;
    let to = this.#sortedMs.length;
    while (from < to) {
      const middle = (from + to) >> 1;
      if ((this.#sortedMs[middle] as Millis) < leadMs) from = middle + 1;
      else to = middle;
    }
    return from;
  }
}
