/**
 * The two ends of a deploy. A starting node fetches the sessions ({@link BulkJoin}) and becomes
 * ready ({@link Filling}). A stopping node first hands its sessions over ({@link Drain}).
 */
import { JOIN_GRACE_MS } from "./config.js";
import type { Context, Ticket } from "./context.js";
import {
  type Bytes,
  type Millis,
  type NodeId,
  PARTITION_COUNT,
  partitionOf,
  type SessionId,
} from "./ids.js";
import type { Membership } from "./membership.js";
import {
  type AuditMessage,
  itemBytes,
  type RangedMessage,
  type RangeMessage,
  type WholeItem,
} from "./messages.js";
import type { Audits } from "./repair/audits.js";
import type { ReplicatedSessions } from "./replicated-sessions.js";
import type { Follower, Pusher } from "./replication.js";
import type { Member } from "./roster.js";

/** A node with at most this many sessions at its first link is filled in bulk. */
const NEARLY_EMPTY_COUNT = 1_000;

/** Unanswered requests to one donor. Until its first answer, the limit is 1. */
const IN_FLIGHT_MAX = 4;

/** While other donors are idle, a donor gets only this share of `rangeDeadlineMs`. */
const STRAGGLER_SHARE = 1 / 4;

/** No join delays audits for longer than this. */
const JOIN_MS_MAX: Millis = 5 * 60_000;

const PROGRESS_EVENTS = 16;

interface Donor {
  inFlightMax: number;
  /** Unanswered requests, oldest first. */
  readonly asked: Map<number, { readonly range: Range; askedAtMs: Millis }>;
  heardAtMs: Millis;
  /** Its audit of this node, which waits for the join. */
  audit: { readonly message: AuditMessage; readonly atMs: Millis } | undefined;
}

interface Attempt {
  readonly startedAtMs: Millis;
  readonly donors: Map<NodeId, Donor>;
  /** Peers that gave nothing, or not in time. They are not asked again in this attempt. */
  readonly dismissed: Set<NodeId>;
  hasAdvanced: boolean;
  sessions: number;
  bytes: Bytes;
  reportedStep: number;
}

/**
 * Fills a nearly empty node from several donors at once, while it already serves requests (P9).
 *
 *   A ──range(partitions, after)──▶ B, C, D …   each donor gets other partitions
 *   A ◀─ranged(last, items)──────── each        one chunk; A asks again from `last` on
 *
 * If a donor fails or is slow, another takes over its range. Audits wait for the join, and then
 * bring whatever is still missing.
 */
export class BulkJoin {
  readonly #context: Context;
  readonly #membership: Membership;
  readonly #sessions: ReplicatedSessions;
  readonly #audits: Audits;
  readonly #ranges = new JoinRanges();
  #attempt: Attempt | undefined;
  /** An attempt broke off, so the next one starts even if the node is no longer nearly empty. */
  #isHalfDone = false;
  #isOver = false;
  #requestCount = 0;

  constructor(
    context: Context,
    membership: Membership,
    sessions: ReplicatedSessions,
    audits: Audits,
  ) {
    this.#context = context;
    this.#membership = membership;
    this.#sessions = sessions;
    this.#audits = audits;
  }

  /** How much has arrived, from 0 to 1; undefined unless a join is running. */
  get share(): number | undefined {
    return this.#attempt && this.#ranges.doneCount / PARTITION_COUNT;
  }

  peerUp(peer: NodeId): void {
    this.#release(peer);
    if (!this.#attempt) {
      if (this.#sessions.table.size > NEARLY_EMPTY_COUNT && !this.#isHalfDone) this.#isOver = true;
      if (this.#isOver || this.#membership.roster.self.draining || !this.#canDonate(peer)) return;
      this.#begin();
    }
    this.#review();
  }

  peerDown(peer: NodeId): void {
    this.#release(peer);
    this.#review();
  }

  /** After a complete audit there is nothing to fetch in bulk, unless both nodes were empty. */
  audited(): void {
    if (!this.#attempt && this.#sessions.table.size > 0) this.#isOver = true;
  }

  /** Returns true if `peer` is a donor, whose audit is answered after the join. */
  deferAudit(peer: NodeId, message: AuditMessage): boolean {
    const donor = this.#attempt?.donors.get(peer);
    if (donor) donor.audit = { message, atMs: this.#context.elapsedMs() };
    return donor !== undefined;
  }

  /** The donor's side. It keeps no state, so any other donor can continue. */
  onRange(peer: NodeId, range: RangeMessage): void {
    // The little that a joining node has would be taken for the whole range.
    const isGiven = this.#attempt === undefined;
    const items: WholeItem[] = [];
    let bytes = 0;
    let last: SessionId | undefined;
    for (const session of isGiven ? this.#sessionsIn(range) : []) {
      if (bytes >= this.#context.limits.rangeChunkBytesMax) {
        last = items.at(-1)?.session;
        break;
      }
      const item = this.#sessions.table.toItem(session);
      if (!item) continue;
      items.push(item);
      bytes += itemBytes(item);
    }
    this.#sessions.send(peer, { type: "ranged", request: range.request, isGiven, last, items });
  }

  *#sessionsIn({ fromInclusive, toExclusive, after }: Range): Iterable<SessionId> {
    for (let partition = fromInclusive; partition < toExclusive; partition++) {
      const sessions = this.#sessions.table.elementsOf(partition).map(({ session }) => session);
      const isPartial = partition === fromInclusive && after !== undefined;
      yield* (isPartial ? sessions.filter((session) => session > after) : sessions).sort();
    }
  }

  expects(peer: NodeId, request: number): boolean {
    return this.#attempt?.donors.get(peer)?.asked.has(request) ?? false;
  }

  /** Accounts for a chunk that has been merged, and asks for the next. */
  onRanged(peer: NodeId, { request, isGiven, last, items }: RangedMessage): void {
    const attempt = this.#attempt;
    const donor = attempt?.donors.get(peer);
    const range = donor?.asked.get(request)?.range;
    if (!attempt || !donor || !range) return;
    donor.asked.delete(request);
    donor.heardAtMs = this.#context.elapsedMs();
    donor.inFlightMax = IN_FLIGHT_MAX;
    for (const item of items) attempt.bytes += itemBytes(item);
    attempt.sessions += items.length;
    // With empty chunks that are not the last, a donor could delay the join for ever.
    const isAnswer = isGiven && (items.length > 0 || last === undefined);
    if (!isAnswer) this.#ranges.giveBack(range);
    if (isAnswer && this.#ranges.advance(range, last)) attempt.hasAdvanced = true;
    else attempt.dismissed.add(peer);
    this.#reportProgress(attempt);
    if (!attempt.dismissed.has(peer)) this.#ask(peer, donor);
    this.#review();
  }

  /** Dismisses slow donors. */
  tick(): void {
    const nowMs = this.#context.elapsedMs();
    const isStalled = this.#membership.stallMs > 0;
    const attempt = this.#attempt;
    if (!attempt) return;
    if (nowMs - attempt.startedAtMs > JOIN_MS_MAX) return this.#finish(attempt, "incomplete");
    const { rangeDeadlineMs } = this.#context.limits;
    const isAnyIdle = [...attempt.donors.values()].some(({ asked }) => asked.size === 0);
    for (const [peer, donor] of attempt.donors) {
      const [oldest] = donor.asked.values();
      if (!oldest) continue;
      if (isStalled) {
        donor.heardAtMs = nowMs;
        oldest.askedAtMs = nowMs;
      }
      const isSilent = nowMs - donor.heardAtMs > rangeDeadlineMs;
      const isStraggler = isAnyIdle && nowMs - oldest.askedAtMs > rangeDeadlineMs * STRAGGLER_SHARE;
      if (isSilent || isStraggler) attempt.dismissed.add(peer);
    }
    this.#review();
  }

  #canDonate(peer: NodeId): boolean {
    const { roster } = this.#membership;
    const isStaying = roster.isTrusted(peer) && roster.get(peer)?.fact.draining === false;
    return isStaying && this.#membership.isComparable(peer) && !this.#attempt?.dismissed.has(peer);
  }

  #begin(): void {
    this.#audits.isPaused = true;
    this.#attempt = {
      startedAtMs: this.#context.elapsedMs(),
      donors: new Map(),
      dismissed: new Set(),
      hasAdvanced: false,
      sessions: 0,
      bytes: 0,
      reportedStep: this.#step,
    };
    const donors = this.#membership.roster.linked().filter((peer) => this.#canDonate(peer));
    this.#context.emit({ type: "join-started", donors: donors.length });
  }

  /** Updates the set of donors, and gives each of them work. */
  #review(): void {
    const attempt = this.#attempt;
    if (!attempt) return;
    if (this.#ranges.isDone) return this.#finish(attempt, "complete");
    const { roster } = this.#membership;
    const { donors } = attempt;
    for (const [peer, donor] of donors) {
      if (this.#canDonate(peer)) continue;
      this.#release(peer);
      this.#audit(peer, donor);
    }
    for (const peer of roster.linked()) {
      if (donors.has(peer) || !this.#canDonate(peer)) continue;
      const heardAtMs = this.#context.elapsedMs();
      donors.set(peer, { inFlightMax: 1, asked: new Map(), heardAtMs, audit: undefined });
    }
    if (donors.size === 0 || roster.self.draining) return this.#finish(attempt, "incomplete");
    for (const [peer, donor] of donors) this.#ask(peer, donor);
  }

  #ask(peer: NodeId, donor: Donor): void {
    const nowMs = this.#context.elapsedMs();
    while (donor.asked.size < donor.inFlightMax) {
      const range = this.#ranges.take();
      if (!range) return;
      if (donor.asked.size === 0) donor.heardAtMs = nowMs;
      this.#requestCount += 1;
      donor.asked.set(this.#requestCount, { range, askedAtMs: nowMs });
      this.#membership.send(peer, { type: "range", request: this.#requestCount, ...range });
    }
  }

  /** Frees a donor's ranges for others. */
  #release(peer: NodeId): void {
    const donor = this.#attempt?.donors.get(peer);
    this.#attempt?.donors.delete(peer);
    for (const { range } of donor?.asked.values() ?? []) this.#ranges.giveBack(range);
  }

  /** Answers the donor's deferred audit if it still waits. Otherwise starts one. */
  #audit(peer: NodeId, { audit }: Donor): void {
    if (audit && this.#context.elapsedMs() - audit.atMs < this.#context.limits.auditDeadlineMs) {
      this.#audits.onAudit(peer, audit.message);
    } else {
      this.#audits.request(peer, { thorough: true });
    }
  }

  get #step(): number {
    return Math.floor((this.#ranges.doneCount * PROGRESS_EVENTS) / PARTITION_COUNT);
  }

  #reportProgress(attempt: Attempt): void {
    if (this.#step === attempt.reportedStep) return;
    attempt.reportedStep = this.#step;
    this.#context.emit({
      type: "join-progress",
      partitionsDone: this.#ranges.doneCount,
      partitionsTotal: PARTITION_COUNT,
      sessions: attempt.sessions,
      bytes: attempt.bytes,
      donors: attempt.donors.size,
    });
  }

  #finish(attempt: Attempt, outcome: "complete" | "incomplete"): void {
    const donors = [...attempt.donors];
    for (const [peer] of donors) this.#release(peer);
    this.#attempt = undefined;
    this.#audits.isPaused = false;
    if (outcome === "complete") this.#isOver = true;
    else if (attempt.hasAdvanced) this.#isHalfDone = true;
    const { sessions, bytes, startedAtMs } = attempt;
    const durationMs = this.#context.elapsedMs() - startedAtMs;
    this.#context.emit({ type: "join-finished", outcome, sessions, bytes, durationMs });
    for (const [peer, donor] of donors) this.#audit(peer, donor);
    this.#audits.startNext();
  }
}

/** Consecutive partitions. In the first, only the sessions after `after` are missing. */
interface Range {
  fromInclusive: number;
  toExclusive: number;
  after: SessionId | undefined;
}

/** The partitions that are still missing, as ranges that any donor can continue. */
class JoinRanges {
  /** Ranges that no donor is working on. The last one goes next. */
  readonly #waiting: Range[] = [
    { fromInclusive: 0, toExclusive: PARTITION_COUNT, after: undefined },
  ];
  readonly #taken = new Set<Range>();

  get doneCount(): number {
    const ranges = [...this.#waiting, ...this.#taken];
    return ranges.reduce((left, range) => left - widthOf(range), PARTITION_COUNT);
  }

  get isDone(): boolean {
    return this.#waiting.length === 0 && this.#taken.size === 0;
  }

  /** A waiting range, or else half of the widest range in work. */
  take(): Range | undefined {
    const range = this.#waiting.pop() ?? this.#split();
    if (range) this.#taken.add(range);
    return range;
  }

  giveBack(range: Range): void {
    if (this.#taken.delete(range)) this.#waiting.push(range);
  }

  /** A chunk arrived, up to `last` or the end of the range. Returns false if it went backwards. */
  advance(range: Range, last: SessionId | undefined): boolean {
    if (!this.#taken.delete(range)) return false;
    if (last === undefined) return true;
    const partition = partitionOf(last);
    const isFirst = partition === range.fromInclusive;
    const isFarther = isFirst
      ? range.after === undefined || last > range.after
      : partition > range.fromInclusive;
    if (!isFarther) {
      this.#waiting.push(range);
      return false;
    }
    // The rest may have been given to another donor since.
    if (partition >= range.toExclusive) return true;
    range.fromInclusive = partition;
    range.after = last;
    this.#waiting.push(range);
    return true;
  }

  #split(): Range | undefined {
    let widest: Range | undefined;
    for (const range of this.#taken) {
      if (!widest || widthOf(range) > widthOf(widest)) widest = range;
    }
    if (!widest || widthOf(widest) < 2) return undefined;
    const { fromInclusive, toExclusive } = widest;
    const middle = (fromInclusive + toExclusive + 1) >> 1;
    widest.toExclusive = middle;
    return { fromInclusive: middle, toExclusive, after: undefined };
  }
}

function widthOf({ fromInclusive, toExclusive }: Range): number {
  return toExclusive - fromInclusive;
}

/** How much a starting node has of the cluster's sessions. */
export interface FillingStatus {
  readonly isFilled: boolean;
  /** From 0 to 1, for display. */
  readonly share: number;
  /** If filling makes no progress for this long, the node is ready anyway. */
  readonly graceLeftMs: Millis;
}

/** The join counts as this share of the way. Audits with each peer are the rest. */
const JOIN_SHARE = 0.9;

/**
 * Decides when a starting node has what the others have, so that a load balancer may use it and a
 * deploy may move on.
 *
 *   start ──▶ links ──▶ bulk join ──▶ an audit with each filled peer ──▶ filled, for good
 *
 * Peers that are not filled are not waited for: nodes that start together have nothing to give.
 */
export class Filling {
  readonly #context: Context;
  readonly #membership: Membership;
  readonly #audits: Audits;
  readonly #follower: Follower;
  readonly #join: BulkJoin;
  readonly #requested = new Set<NodeId>();
  readonly #audited = new Set<NodeId>();
  #progressAtMs: Millis;
  #filledAtMs: Millis | undefined;

  constructor(
    context: Context,
    membership: Membership,
    audits: Audits,
    follower: Follower,
    join: BulkJoin,
  ) {
    this.#context = context;
    this.#membership = membership;
    this.#audits = audits;
    this.#follower = follower;
    this.#join = join;
    this.#progressAtMs = context.elapsedMs();
  }

  /** At least 1 once the node is filled; 0 before. */
  get filledForMs(): Millis {
    if (this.#filledAtMs === undefined) return 0;
    return Math.max(1, Math.floor(this.#context.elapsedMs() - this.#filledAtMs));
  }

  get status(): FillingStatus {
    if (this.#filledAtMs !== undefined) return { isFilled: true, share: 1, graceLeftMs: 0 };
    return { isFilled: false, share: this.#share(), graceLeftMs: this.#graceLeftMs };
  }

  /** Missing sessions arrived. */
  progressed(): void {
    this.#progressAtMs = this.#context.elapsedMs();
  }

  audited(peer: NodeId, isComplete: boolean): void {
    if (this.#filledAtMs !== undefined) return;
    this.#requested.delete(peer);
    if (isComplete) {
      this.#audited.add(peer);
      this.progressed();
    }
    this.review();
  }

  peerDown(peer: NodeId): void {
    this.#audited.delete(peer);
    this.#requested.delete(peer);
  }

  review(): void {
    if (this.#filledAtMs !== undefined) return;
    if (this.#graceLeftMs > 0 && !this.#auditAll()) return;
    this.#filledAtMs = this.#context.elapsedMs();
    this.#follower.sendHeartbeats({ isFilled: true });
  }

  /** Requests the audits that are due, and returns whether all are done. */
  #auditAll(): boolean {
    if (this.#membership.mayMeetMore || this.#join.share !== undefined) return false;
    const peers = this.#filledPeers();
    for (const peer of peers) {
      if (this.#audited.has(peer) || this.#requested.has(peer)) continue;
      this.#requested.add(peer);
      this.#audits.request(peer, { thorough: true });
    }
    return peers.every((peer) => this.#audited.has(peer));
  }

  get #graceLeftMs(): Millis {
    const idleMs = this.#context.elapsedMs() - this.#progressAtMs;
    return Math.max(0, (this.#context.config.joinGraceMs ?? JOIN_GRACE_MS) - idleMs);
  }

  #filledPeers(): NodeId[] {
    const filled = this.#membership.roster.trusted().filter(({ isFilled }) => isFilled);
    return filled.map(({ fact }) => fact.node);
  }

  #share(): number {
    const { share } = this.#join;
    if (share !== undefined) return share * JOIN_SHARE;
    const peers = this.#filledPeers();
    if (peers.length === 0) return 0;
    const audited = peers.filter((peer) => this.#audited.has(peer)).length;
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
  readonly #pusher: Pusher;
  readonly #requested = new Set<NodeId>();
  readonly #audited = new Set<NodeId>();
  readonly #tickets = new Set<Ticket>();
  #startedAtMs: Millis | undefined;

  constructor(
    context: Context,
    membership: Membership,
    sessions: ReplicatedSessions,
    audits: Audits,
    pusher: Pusher,
  ) {
    this.#context = context;
    this.#membership = membership;
    this.#sessions = sessions;
    this.#audits = audits;
    this.#pusher = pusher;
  }

  start(ticket: Ticket, deadlineMs: Millis): void {
    if (this.#startedAtMs === undefined) {
      this.#startedAtMs = this.#context.elapsedMs();
      this.#membership.startDraining();
      this.#context.emit({ type: "drain-started" });
    }
    this.#tickets.add(ticket);
    this.#context.schedule({ kind: "drain-deadline", ticket }, deadlineMs);
    this.review();
  }

  audited(peer: NodeId, round: { isComplete: boolean; startedAtMs: Millis }): void {
    if (this.#startedAtMs === undefined) return;
    if (round.isComplete && round.startedAtMs >= this.#startedAtMs) this.#audited.add(peer);
    else this.#requested.delete(peer);
    this.review();
  }

  /** The peer may come back empty. */
  peerDown(peer: NodeId): void {
    this.#audited.delete(peer);
    this.#requested.delete(peer);
    this.review();
  }

  review(): void {
    if (this.#tickets.size === 0) return;
    const staying = this.#stayingMembers();
    const peers = staying.map(({ fact }) => fact.node);
    // A request is dropped if its peer is suspected when its turn comes.
    for (const peer of this.#requested) if (!peers.includes(peer)) this.#requested.delete(peer);
    for (const peer of peers) {
      if (this.#requested.has(peer)) continue;
      this.#requested.add(peer);
      this.#audits.request(peer, { thorough: true });
    }
    if (!staying.every((member) => this.#hasEverything(member))) return;
    if (staying.length === 0 && this.#membership.roster.hasSuspects) return;
    for (const ticket of this.#tickets) this.#finish(ticket);
  }

  fireDeadline(ticket: Ticket): void {
    if (this.#tickets.has(ticket)) this.#finish(ticket);
  }

  #stayingMembers(): Member[] {
    return this.#membership.roster.trusted().filter(({ fact }) => !fact.draining);
  }

  #hasEverything(member: Member): boolean {
    const { node } = member.fact;
    if (!this.#audited.has(node) || this.#membership.isLeaving(member)) return false;
    return (this.#pusher.streamTo(node)?.mergedSeq ?? -1) >= this.#pusher.log.headSeq;
  }

  #finish(ticket: Ticket): void {
    this.#tickets.delete(ticket);
    const staying = this.#stayingMembers();
    const peers = staying.length;
    const complete = staying.filter((member) => this.#hasEverything(member)).length;
    const { hot, cold } = this.#sessions.table.counts;
    const soleHeldCount = complete > 0 ? 0 : hot + cold;
    const confirmed = peers > 0 && complete === peers;
    this.#context.settle(ticket, { kind: "drain", confirmed, peers, soleHeldCount });
    this.#context.emit({ type: "drain-finished", confirmed, peers, soleHeldCount });
  }
}
