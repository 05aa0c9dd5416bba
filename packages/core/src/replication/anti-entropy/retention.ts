/** Decides from the results of anti-entropy when an expired session may be dropped. */
import type { Context } from "../../context.js";
import {
  type Millis,
  type NodeId,
  PARTITION_COUNT,
  partitionOf,
  type SessionId,
} from "../../ids.js";
import type { Membership } from "../../members/membership.js";
import { WARNING_FLAGS } from "../../messages.js";
import type { ReplicatedSessions } from "../replicated-sessions.js";
import type { SyncEntry } from "../../session/table/digests.js";
import { lifetimeAt } from "../../session/life/expiry.js";
import type { ExpiryQueue } from "../../session/table/expiry-queue.js";
import { Sweeper } from "../../session/table/sweeper.js";
import type { SessionSummary } from "../../session/table/table.js";

/** How many entries of `#expiryConfirmations` one sweep checks, to remove dropped sessions. */
const CLEANUP_CHECKS_MAX = 10_000;

export interface Moment {
  /**
   * The time on the slowest clock of a live member. The median could be wrong, and dropping a
   * session is final.
   */
  readonly earliestMs: Millis;
  /** The same moment on the monotonic clock, for comparison with a session's `changedAtMs`. */
  readonly elapsedMs: Millis;
}

const NEVER: Moment = { earliestMs: 0, elapsedMs: Number.NEGATIVE_INFINITY };

/**
 * Decides when an idle-expired session may be dropped. Another member may have renewed it without
 * this node knowing. So it stays until anti-entropy has shown, after the expiry, that every member
 * has the same copy or none.
 */
export class Retention {
  readonly #context: Context;
  readonly #membership: Membership;
  readonly #sessions: ReplicatedSessions;
  readonly #sweeper: Sweeper;
  /**
   * When this node last compared its sessions with each member. For the hash partitions that
   * differed then, `earlier` has the last time at which they were equal.
   */
  readonly #comparisons = new Map<NodeId, { moment: Moment; earlier: Map<number, Moment> }>();
  /** The last IBLT comparison with each member, and the sessions that differed in it. */
  readonly #sessionComparisons = new Map<NodeId, { moment: Moment; differing: Set<SessionId> }>();
  /**
   * For each member and partition, a moment at which the member had no live copy of any session
   * that had expired here.
   */
  readonly #noLiveCopiesAt = new Map<NodeId, Moment[]>();
  /** For each expired session, when each member was seen with the same copy or with none. */
  readonly #expiryConfirmations = new Map<SessionId, Map<NodeId, Moment>>();
  #cleanupCursor = this.#expiryConfirmations.keys();

  constructor(context: Context, membership: Membership, sessions: ReplicatedSessions) {
    this.#context = context;
    this.#membership = membership;
    this.#sessions = sessions;
    this.#sweeper = new Sweeper(sessions.table, context.limits);
  }

  /** Records that all hash partitions except `differing` are equal on `peer` now. */
  recordComparison(peer: NodeId, differing: readonly number[]): void {
    const earlier = new Map<number, Moment>();
    for (const partition of differing) {
      // Ignore partition numbers that are out of range, since they may come from the peer.
      if (partition < PARTITION_COUNT) earlier.set(partition, this.#lastEqualAt(peer, partition));
    }
    this.#comparisons.set(peer, { moment: this.#whenSent(), earlier });
  }

  /**
   * Records that all sessions except `differing` are equal on `peer` now. With only the results per
   * partition, two expired sessions in one partition could keep each other from being dropped.
   */
  recordSessionComparison(peer: NodeId, differing: readonly SessionId[]): void {
    this.#sessionComparisons.set(peer, { moment: this.#whenSent(), differing: new Set(differing) });
  }

  /**
   * When the frame being handled was sent: now, minus any time it waited while this process
   * stalled.
   */
  #whenSent(): Moment {
    const { earliestMs, elapsedMs } = this.now();
    const { frameAgeMs } = this.#membership.stalls;
    return { earliestMs: earliestMs - frameAgeMs, elapsedMs: elapsedMs - frameAgeMs };
  }

  /** When the session's partition was last equal on `peer`; 0 for never. */
  comparedAtMs(peer: NodeId, session: SessionId): Millis {
    return this.#lastEqualAt(peer, partitionOf(session)).earliestMs;
  }

  /**
   * Records that at `moment`, `peer` had no live copy of any session in these hash partitions that
   * had expired here.
   */
  cleared(peer: NodeId, partitions: readonly number[], moment: Moment): void {
    const moments =
      this.#noLiveCopiesAt.get(peer) ?? Array.from({ length: PARTITION_COUNT }, () => NEVER);
    for (const partition of partitions) moments[partition] = moment;
    this.#noLiveCopiesAt.set(peer, moments);
  }

  /**
   * Records that `peer` had the same copy of a session at `moment`, or none, if the session had
   * expired by then. Returns whether it had.
   */
  confirmIfExpired(peer: NodeId, { session, expiresAtMs }: SyncEntry, moment: Moment): boolean {
    if (expiresAtMs > this.expiredByMs(moment)) return false;
    const moments = this.#expiryConfirmations.get(session) ?? new Map<NodeId, Moment>();
    this.#expiryConfirmations.set(session, moments.set(peer, moment));
    return true;
  }

  /** The latest expiry time that had passed at `moment` on every clock within `clockMarginMs`. */
  expiredByMs({ earliestMs }: Moment): Millis {
    return Math.max(0, earliestMs - this.#context.limits.clockMarginMs);
  }

  /**
   * The current moment, but with the peer's time (derived from its `expiredByMs`) if that is
   * earlier.
   */
  momentOf(expiredByMs: Millis): Moment {
    const { earliestMs, elapsedMs } = this.now();
    const theirsMs = expiredByMs + this.#context.limits.clockMarginMs;
    return { earliestMs: Math.min(earliestMs, theirsMs), elapsedMs };
  }

  /** Whether some node is unreachable, and so may have renewed a session that has expired here. */
  get mayBeRenewedElsewhere(): boolean {
    if (this.#sessions.history.vanished.count > 0) return true;
    const { roster } = this.#membership;
    return !this.#membership.view.everyExpected((member) => roster.isTrusted(member));
  }

  /** Whether every node that may still serve a session is answering. */
  get areAllMembersReachable(): boolean {
    const { view, links } = this.#membership;
    return !this.#mayLeftMemberServe && view.everyExpected((member) => links.isResponsive(member));
  }

  /** Discards the comparisons with a peer whose process has ended. */
  forget(peer: NodeId): void {
    this.#comparisons.delete(peer);
    this.#sessionComparisons.delete(peer);
    this.#noLiveCopiesAt.delete(peer);
    for (const moments of this.#expiryConfirmations.values()) moments.delete(peer);
  }

  /** Runs one step of the expiry sweep. Returns whether more steps are due. */
  collect(expiries: ExpiryQueue | undefined): boolean {
    if (expiries?.isEmpty === false) return true;
    const { unreadable, replaced } = this.#sessions;
    const members =
      expiries && this.#mayLeftMemberServe ? undefined : this.#membership.view.expected();
    const isSettled = (summary: SessionSummary): boolean =>
      members?.every((member) => this.#cannotRevive(member, summary)) ?? false;
    const { keptBeforeMs } = this.#membership.wallClock;
    // Keep expired tombstones while a peer distrusts its clock. That peer keeps its own, so
    // anti-entropy would only bring them back.
    const peers = this.#membership.roster.trusted();
    const keepsTombstones = peers.some(
      ({ warningFlags }) => (warningFlags & WARNING_FLAGS.clock) !== 0,
    );
    const hasMore = this.#sweeper.collect(this.now().earliestMs, isSettled, {
      keptBeforeMs,
      keepsTombstones,
      isRetained: (session) => this.#isKeptForFormerMember(session),
      expiries,
    });
    if (hasMore) return true;
    unreadable.collect();
    replaced.collect();
    this.#forgetDropped();
    return false;
  }

  /**
   * Whether a member that shut down with a disk may have restarted behind a network partition.
   * Expiries are not reported to the app meanwhile: that member may be renewing the sessions, and a
   * report cannot be taken back.
   */
  get #mayLeftMemberServe(): boolean {
    const ageMs = this.#membership.view.silentLeftMemberAgeMs ?? Infinity;
    if (ageMs >= this.#context.limits.goneAfterMs) return false;
    return this.#sessions.history.vanished.list().some(({ hasLeft }) => hasLeft);
  }

  #forgetDropped(): void {
    const { table } = this.#sessions;
    for (let i = 0; i < CLEANUP_CHECKS_MAX; i++) {
      const { value: session, done } = this.#cleanupCursor.next();
      if (done === true) {
        this.#cleanupCursor = this.#expiryConfirmations.keys();
        return;
      }
      if (!table.has(session)) this.#expiryConfirmations.delete(session);
    }
  }

  #isKeptForFormerMember(id: SessionId): boolean {
    const { table, history } = this.#sessions;
    const session = history.vanished.count > 0 ? table.get(id) : undefined;
    return session !== undefined && history.vanished.mayLack(session);
  }

  #cannotRevive(member: NodeId, summary: SessionSummary): boolean {
    const { session, changedAtMs } = summary;
    const exact = this.#sessionComparisons.get(member);
    const moments = [
      exact && !exact.differing.has(session) ? exact.moment : NEVER,
      this.#lastEqualAt(member, partitionOf(session)),
      this.#noLiveCopiesAt.get(member)?.[partitionOf(session)] ?? NEVER,
      this.#expiryConfirmations.get(session)?.get(member) ?? NEVER,
    ];
    return moments.some(({ earliestMs, elapsedMs }) => {
      // A comparison from before the last change says nothing about this copy.
      if (elapsedMs <= changedAtMs) return false;
      return lifetimeAt(summary, earliestMs - this.#context.limits.clockMarginMs) !== "live";
    });
  }

  #lastEqualAt(member: NodeId, partition: number): Moment {
    const comparison = this.#comparisons.get(member);
    return comparison?.earlier.get(partition) ?? comparison?.moment ?? NEVER;
  }

  now(): Moment {
    const membership = this.#membership;
    const earliestMs = membership.wallClock.earliest(
      this.#context.wallMs() - membership.clusterClock.aheadMs(),
    );
    return { earliestMs, elapsedMs: this.#context.elapsedMs() };
  }
}
