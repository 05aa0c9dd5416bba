/**
 * The two ends of a deploy. A starting node becomes ready when it has the sessions ({@link Filling}).
 * A stopping node first hands its sessions over ({@link Drain}). Audits move them in both cases.
 */
import { JOIN_GRACE_MS } from "../config.js";
import type { Context, Ticket } from "../context.js";
import { assert } from "../errors.js";
import type { Millis, NodeId } from "../ids.js";
import type { Membership } from "../members/membership.js";
import type { Audits } from "./repair/audits.js";
import type { Copies } from "./repair/in-step.js";
import type { Retention } from "./repair/retention.js";
import type { ReplicatedSessions } from "./replicated-sessions.js";
import type { Follower } from "./follower.js";
import type { Pusher } from "./pusher.js";
import type { Member } from "../members/roster.js";

/** How much a starting node has of the cluster's sessions. */
export interface FillingStatus {
  readonly isFilled: boolean;
  /** From 0 to 1, for display. */
  readonly share: number;
  /** If filling makes no progress for this long, the node is ready anyway. */
  readonly graceLeftMs: Millis;
}

/** The first audit counts as this share of the progress. Audits with further peers are the rest. */
const JOIN_SHARE = 0.9;

/** For filling, any audit on the current link counts, whenever it began. */
const ANY_TIME: Millis = Number.NEGATIVE_INFINITY;

/**
 * Decides when a starting node has what the others have, so that a load balancer may use it and a
 * deploy may move on.
 *
 *   start ──▶ links ──▶ an audit with each filled peer ──▶ filled, for good
 *
 * Peers that are not filled are not waited for: nodes that start together have nothing to give.
 */
export class Filling {
  readonly #context: Context;
  readonly #membership: Membership;
  readonly #audits: Audits;
  readonly #follower: Follower;
  /** In `awakeMs`, so that a stall does not use up the grace. */
  #progressAtMs: Millis = 0;
  #filledAtMs: Millis | undefined;

  constructor(context: Context, membership: Membership, audits: Audits, follower: Follower) {
    this.#context = context;
    this.#membership = membership;
    this.#audits = audits;
    this.#follower = follower;
  }

  /** How long this node has been filled: at least 1 once it is, and 0 before. */
  get filledForMs(): Millis {
    if (this.#filledAtMs === undefined) return 0;
    return Math.max(1, Math.floor(this.#context.elapsedMs() - this.#filledAtMs));
  }

  get status(): FillingStatus {
    if (this.#filledAtMs !== undefined) return { isFilled: true, share: 1, graceLeftMs: 0 };
    return { isFilled: false, share: this.#share(), graceLeftMs: this.#graceLeftMs };
  }

  /** Missing sessions arrived, or an audit was complete. */
  progressed(): void {
    this.#progressAtMs = this.#membership.awakeMs;
  }

  review(): void {
    if (this.#filledAtMs !== undefined) return;
    if (this.#graceLeftMs > 0 && !this.#auditAll()) return;
    this.#filledAtMs = this.#context.elapsedMs();
    this.#follower.sendHeartbeats({ isFilled: true });
    this.#audits.filled();
  }

  /** Requests the audits that are due, and returns whether all are done. */
  #auditAll(): boolean {
    if (this.#membership.mayMeetMore) return false;
    const isDone = this.#filledPeers().map((peer) =>
      this.#audits.require(peer, ANY_TIME, "theirs"),
    );
    return isDone.every(Boolean);
  }

  get #graceLeftMs(): Millis {
    const idleMs = this.#membership.awakeMs - this.#progressAtMs;
    return Math.max(0, (this.#context.config.joinGraceMs ?? JOIN_GRACE_MS) - idleMs);
  }

  #filledPeers(): NodeId[] {
    const filled = this.#membership.roster.trusted().filter(({ isFilled }) => isFilled);
    return filled.map(({ fact }) => fact.node);
  }

  #share(): number {
    const peers = this.#filledPeers();
    const { inStep } = this.#audits;
    const audited = peers.filter((peer) => inStep.isCompleteSince(peer, ANY_TIME, "theirs")).length;
    if (audited === 0) return (this.#audits.joinShare ?? 0) * JOIN_SHARE;
    return JOIN_SHARE + (1 - JOIN_SHARE) * (audited / peers.length);
  }
}

/**
 * Decides when this node may stop (P7). Every trusted peer that stays must have merged all local
 * changes, and completed a thorough audit that began after the drain did.
 */
export class Drain {
  readonly #context: Context;
  readonly #membership: Membership;
  readonly #sessions: ReplicatedSessions;
  readonly #audits: Audits;
  readonly #retention: Retention;
  readonly #pusher: Pusher;
  readonly #tickets = new Set<Ticket>();
  /** Infinite until the drain begins. */
  #startedAtMs: Millis = Infinity;

  constructor(
    context: Context,
    membership: Membership,
    sessions: ReplicatedSessions,
    audits: Audits,
    retention: Retention,
    pusher: Pusher,
  ) {
    this.#context = context;
    this.#membership = membership;
    this.#sessions = sessions;
    this.#audits = audits;
    this.#retention = retention;
    this.#pusher = pusher;
  }

  start(ticket: Ticket, deadlineMs: Millis): void {
    if (this.#startedAtMs === Infinity) {
      this.#startedAtMs = this.#audits.inStep.mark();
      this.#membership.startDraining();
      this.#context.emit({ type: "drain-started" });
    }
    assert(this.#membership.roster.self.draining, "a node drains without telling its peers");
    this.#tickets.add(ticket);
    this.#context.schedule({ kind: "drain-deadline", ticket }, deadlineMs);
    this.review();
  }

  review(): void {
    if (this.#tickets.size === 0) return;
    const staying = this.#stayingMembers();
    for (const { fact } of staying) this.#audits.require(fact.node, this.#startedAtMs, this.#owed);
    if (!staying.every((member) => this.#hasEverything(member))) return;
    if (staying.length === 0 && this.#membership.roster.hasSuspects) return;
    for (const ticket of this.#tickets) this.#finish(ticket);
  }

  fireDeadline(ticket: Ticket): void {
    if (this.#tickets.has(ticket)) this.#finish(ticket);
  }

  /**
   * The copies to hand over. They include expired ones if a missing member may have used those
   * sessions.
   */
  get #owed(): Copies {
    return this.#retention.mayBeRevived ? "ours-with-expired" : "ours";
  }

  #stayingMembers(): Member[] {
    return this.#membership.roster.trusted().filter(({ fact }) => !fact.draining);
  }

  #hasEverything(member: Member): boolean {
    const { node } = member.fact;
    const isAudited = this.#audits.inStep.isCompleteSince(node, this.#startedAtMs, this.#owed);
    if (!isAudited || this.#membership.isLeaving(member)) return false;
    return (this.#pusher.streamTo(node)?.mergedSeq ?? -1) >= this.#pusher.log.headSeq;
  }

  #finish(ticket: Ticket): void {
    assert(this.#tickets.has(ticket), "a drain ends twice");
    this.#tickets.delete(ticket);
    const staying = this.#stayingMembers();
    const peers = staying.length;
    const complete = staying.filter((member) => this.#hasEverything(member)).length;
    const { counts, deleted } = this.#sessions.table;
    const soleHeldCount = complete > 0 ? 0 : counts.hot + counts.cold - deleted.count;
    const confirmed = peers > 0 && complete === peers;
    this.#context.settle(ticket, { kind: "drain", confirmed, peers, soleHeldCount });
    this.#context.emit({ type: "drain-finished", confirmed, peers, soleHeldCount });
  }
}
