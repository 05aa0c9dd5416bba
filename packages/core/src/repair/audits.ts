/**
 * Repair: an audit finds and mends every difference between two nodes, whatever caused it (P8).
 *
 *   A ──audit(root)──────────▶ B
 *   A ◀─cells(…)────────────── B    a few cells name a few differences among any number of sessions
 *   A ──audit(root)──────────▶ B    if they do not: how much differs?
 *   A ◀─partitions(sums)────── B    empty if the roots are equal, which ends the round
 *   A ──list(…)──────────────▶ B    A's digests of the sessions or partitions that differ
 *   A ◀─sync(…), listed(want)─ B    the sessions that A lacks, and the ids of those that B lacks
 *   A ──sync(…)──────────────▶ B    each `sync` is answered with `synced`
 *
 * A node starts one round at a time, and answers the rounds of others at any time. A periodic round
 * skips sessions whose push is still in flight, and expired ones that the peer may have dropped. A
 * *thorough* round skips nothing.
 *
 * What audits prove also decides when an expired session may be dropped: {@link Retention}.
 */
import type { Context } from "../context.js";
import type { EventBody } from "../events.js";
import {
  type Bytes,
  type Millis,
  type NodeId,
  PARTITION_COUNT,
  partitionOf,
  type SessionId,
} from "../ids.js";
import type { Membership } from "../membership.js";
import {
  type AuditMessage,
  CELL_BYTES,
  CELLS_MAX,
  type CellsMessage,
  type DigestEntry,
  itemBytes,
  type ListedMessage,
  type ListMessage,
  type PartitionsMessage,
  type SyncMessage,
  type WholeItem,
} from "../messages.js";
import { type ReplicatedSessions, UNASKED } from "../replicated-sessions.js";
import type { AuditElement } from "../session/digests.js";
import type { Retention } from "./retention.js";

/** Enough to name two changed sessions nine times in ten. */
const CELLS_FIRST = 8;

/** A changed session is two pairs of 1.4 cells each. The rest is a margin for the estimate. */
const CELLS_PER_SESSION = 3.2;

const LIST_ENTRIES_MAX = 5_000;
const LIST_ENTRY_BYTES: Bytes = 34;

/** Unconfirmed `sync` messages to one peer. */
const CHUNKS_IN_FLIGHT_MAX = 4;

/** What an audit has shown. Joining, readiness and draining wait for these. */
export type AuditResult =
  /** Both nodes have the same data, by a round of either. */
  | { readonly kind: "equal"; readonly peer: NodeId }
  /** A round of this node ended. It is complete if it left no difference. */
  | {
      readonly kind: "finished";
      readonly peer: NodeId;
      readonly isComplete: boolean;
      readonly startedAtMs: Millis;
    };

type AuditEvent = Extract<EventBody, { type: "audit-finished" }>;

/** A round that this node started. */
interface Round {
  readonly number: number;
  readonly peer: NodeId;
  readonly isThorough: boolean;
  readonly startedAtMs: Millis;
  readonly sentBytesBefore: Bytes;
  progressAtMs: Millis;
  /** How many cells were requested last; 0 for the sums by partition. */
  cells: number;
  /** The partitions that differ, once the sums are known. */
  differing: readonly number[] | undefined;
  /** How the differences were found; `none` until they are. */
  rung: AuditEvent["rung"];
  unansweredLists: number;
  sent: number;
  received: number;
}

/** Sessions on their way to one peer. Only ids wait, so each session is sent in its latest state. */
interface Outbox {
  readonly queue: Set<SessionId>;
  readonly inFlight: Set<number>;
  /** Answers that follow the queued sessions. */
  readonly answers: ListedMessage[];
}

export class Audits {
  readonly #context: Context;
  readonly #membership: Membership;
  readonly #sessions: ReplicatedSessions;
  readonly #retention: Retention;
  readonly #results: AuditResult[] = [];
  /** Peers that wait for a round, and whether it must be thorough. */
  readonly #due = new Map<NodeId, boolean>();
  /** Peers that have not had their periodic round in this cycle. */
  #cycle: NodeId[] = [];
  /** No round starts while the node fetches sessions in bulk. */
  isPaused = false;
  #round: Round | undefined;
  #roundCount = 0;
  readonly #outboxes = new Map<NodeId, Outbox>();
  /** Peers that were compared with this node since they were last lost or suspected. */
  readonly #compared = new Set<NodeId>();
  #syncCount = 0;
  #sentBytes: Bytes = 0;

  constructor(
    context: Context,
    membership: Membership,
    sessions: ReplicatedSessions,
    retention: Retention,
  ) {
    this.#context = context;
    this.#membership = membership;
    this.#sessions = sessions;
    this.#retention = retention;
  }

  /** Whether this node has all that every member has, except for pushes that are on their way. */
  get isCaughtUp(): boolean {
    if (this.#wasPaused) return false;
    const { roster } = this.#membership;
    const members = this.#membership.expected();
    return members?.every((node) => this.#compared.has(node) && roster.isTrusted(node)) ?? false;
  }

  /** Peers stop waiting for a paused node, so their changes may have piled up. */
  get #wasPaused(): boolean {
    return this.#membership.stallMs > 0;
  }

  // Which peer is next

  /** Audits `peer` as soon as no other round is running. */
  request(peer: NodeId, { thorough }: { thorough: boolean }): void {
    this.#due.set(peer, thorough || this.#due.get(peer) === true);
    this.startNext();
  }

  requestSome(count: number): void {
    for (const peer of this.#shuffledPeers().slice(0, count))
      this.request(peer, { thorough: false });
  }

  /** Audits every peer once before any peer twice. */
  requestNextInTurn(): void {
    this.#cycle = this.#cycle.filter((peer) => this.#membership.roster.isTrusted(peer));
    if (this.#cycle.length === 0) this.#cycle = this.#shuffledPeers();
    const peer = this.#cycle.shift();
    if (peer !== undefined) this.request(peer, { thorough: false });
  }

  startNext(): void {
    for (const [peer, isThorough] of this.#due) {
      if (this.#round || this.isPaused || this.#results.some(({ kind }) => kind === "finished"))
        return;
      this.#due.delete(peer);
      if (this.#membership.roster.isTrusted(peer)) this.#start(peer, isThorough);
    }
  }

  #shuffledPeers(): NodeId[] {
    return this.#context.random.auditOrder.shuffle(
      this.#membership.roster.trusted().map(({ fact }) => fact.node),
    );
  }

  // A round, in the order of its messages

  #start(peer: NodeId, isThorough: boolean): void {
    const nowMs = this.#context.elapsedMs();
    this.#roundCount += 1;
    const round: Round = {
      number: this.#roundCount,
      peer,
      isThorough,
      startedAtMs: nowMs,
      sentBytesBefore: this.#sentBytes,
      progressAtMs: nowMs,
      cells: 0,
      differing: undefined,
      rung: "none",
      unansweredLists: 0,
      sent: 0,
      received: 0,
    };
    this.#round = round;
    if (this.#membership.isComparable(peer)) this.#ask(round, CELLS_FIRST);
    else if (isThorough) this.#sendEverything(round);
    else this.#finish(round, "incomparable");
  }

  #ask(round: Round, cells: number): void {
    const sums = this.#sessions.table.currentSums();
    const { a, b } = sums.root();
    round.cells = cells;
    this.#membership.send(round.peer, {
      type: "audit",
      round: round.number,
      a,
      b,
      count: sums.count,
      cells,
    });
  }

  onAudit(peer: NodeId, { round, a, b, count, cells }: AuditMessage): void {
    const sums = this.#sessions.table.currentSums();
    const root = sums.root();
    if (root.a === a && root.b === b && count === sums.count) {
      this.#foundEqual(peer);
      this.#membership.send(peer, { type: "partitions", round, sums: [] });
    } else if (cells === 0) {
      this.#membership.send(peer, { type: "partitions", round, sums: sums.toArray() });
    } else {
      this.#membership.send(peer, { type: "cells", round, cells: sums.cells.first(cells) });
    }
  }

  onCells(peer: NodeId, message: CellsMessage): void {
    const round = this.#answered(peer, message.round);
    if (!round) return;
    const sessions = this.#sessions.table.currentSums().cells.differing(message.cells);
    if (sessions && sessions.size > 0) this.#listSessions(round, [...sessions]);
    else if (sessions || !round.differing) this.#ask(round, 0);
    else if (round.cells < CELLS_MAX) this.#ask(round, Math.min(CELLS_MAX, round.cells * 2));
    else this.#listPartitions(round, round.differing);
  }

  onPartitions(peer: NodeId, message: PartitionsMessage): void {
    const round = this.#answered(peer, message.round);
    if (!round) return;
    if (message.sums.length === 0) {
      this.#foundEqual(peer);
      return this.#finish(round, "equal");
    }
    const sums = this.#sessions.table.currentSums();
    const differing = sums.differing(message.sums);
    this.#retention.compared(peer, differing);
    // A peer that answers a request for cells with sums again is too old to have cells.
    const cells = round.differing ? 0 : cellsFor(differing.length, sums.count);
    round.differing = differing;
    if (cells > 0) this.#ask(round, cells);
    else this.#listPartitions(round, differing);
  }

  #listSessions(round: Round, sessions: readonly SessionId[]): void {
    const { table, unreadable } = this.#sessions;
    const entries: DigestEntry[] = [];
    const lacking: SessionId[] = [];
    for (const session of sessions) {
      const element = table.elementOf(session);
      if (element) entries.push(this.#entryOf(element, round));
      else if (!round.isThorough && unreadable.has(session)) entries.push(skipEntry(session));
      else lacking.push(session);
    }
    const differing = [...new Set(sessions.map(partitionOf))].sort((a, b) => a - b);
    this.#retention.compared(round.peer, differing);
    this.#retention.comparedSessions(round.peer, sessions);
    this.#sendLists(round, "cells", [{ partitions: [], entries, differing, lacking }]);
  }

  #listPartitions(round: Round, differing: readonly number[]): void {
    const { table, unreadable } = this.#sessions;
    // Unless they are marked, every periodic round would bring unreadable sessions again.
    const skipped = round.isThorough
      ? []
      : unreadable.sessions().filter((id) => !table.elementOf(id));
    const lists: ListContent[] = [];
    let partitions: number[] = [];
    let entries: DigestEntry[] = [];
    for (const partition of differing) {
      partitions.push(partition);
      for (const element of table.elementsOf(partition))
        entries.push(this.#entryOf(element, round));
      for (const id of skipped) if (partitionOf(id) === partition) entries.push(skipEntry(id));
      if (entries.length < LIST_ENTRIES_MAX && partition !== differing.at(-1)) continue;
      lists.push({ partitions, entries, differing, lacking: [] });
      [partitions, entries] = [[], []];
    }
    this.#sendLists(round, "lists", lists);
  }

  #entryOf(element: AuditElement, { isThorough }: Round): DigestEntry {
    const { session, digest } = element;
    if (!isThorough && this.#isInFlight(element)) return skipEntry(session);
    return { session, a: digest.a, b: digest.b };
  }

  #sendLists(round: Round, rung: Round["rung"], lists: readonly ListContent[]): void {
    const { peer, number, isThorough } = round;
    for (const list of lists)
      this.#membership.send(peer, { type: "list", round: number, isThorough, ...list });
    round.rung = rung;
    round.unansweredLists = lists.length;
    this.#finishIfRepaired(peer);
  }

  onList(peer: NodeId, list: ListMessage): void {
    const { table, unreadable } = this.#sessions;
    this.#retention.compared(peer, list.differing);
    const theirs = new Map(list.entries.map((entry) => [entry.session, entry]));
    const toSend: SessionId[] = [];
    const wanted: SessionId[] = [];
    const compare = (local: AuditElement): void => {
      const entry = theirs.get(local.session);
      theirs.delete(local.session);
      if (!this.#mustSend(peer, local, entry, list.isThorough)) return;
      toSend.push(local.session);
      if (entry) wanted.push(local.session);
    };
    for (const partition of new Set(list.partitions)) {
      for (const local of table.elementsOf(partition)) compare(local);
    }
    for (const session of new Set([...theirs.keys(), ...list.lacking])) {
      const local = table.elementOf(session);
      if (local) compare(local);
    }
    const lacking = [...theirs.values()]
      .filter((entry) => !isSkipEntry(entry) && (list.isThorough || !unreadable.has(entry.session)))
      .map(({ session }) => session);
    this.offer(peer, toSend);
    this.#answer(peer, { type: "listed", round: list.round, wanted, lacking });
  }

  /** A starting node is ready once its audit is answered, so it must get the sessions first (P9). */
  #answer(peer: NodeId, listed: ListedMessage): void {
    const member = this.#membership.roster.get(peer);
    const isStarting = member?.isFilled === false && !member.fact.draining;
    const outbox = isStarting ? this.#outboxes.get(peer) : undefined;
    const mustWait = outbox && outbox.queue.size > 0 && outbox.answers.length < PARTITION_COUNT;
    if (mustWait) outbox.answers.push(listed);
    else this.#membership.send(peer, listed);
  }

  #mustSend(
    peer: NodeId,
    local: AuditElement,
    entry: DigestEntry | undefined,
    isThorough: boolean,
  ): boolean {
    const { session, digest } = local;
    if (entry && entry.a === digest.a && entry.b === digest.b) {
      this.#retention.settleIfExpired(peer, session);
      return false;
    }
    if (isThorough) return true;
    if ((entry && isSkipEntry(entry)) || this.#isInFlight(local)) return false;
    return entry !== undefined || !this.#retention.settleIfExpired(peer, session);
  }

  #isInFlight({ changedAtMs }: AuditElement): boolean {
    return this.#context.elapsedMs() - changedAtMs < this.#context.limits.auditGraceMs;
  }

  onListed(peer: NodeId, message: ListedMessage): void {
    const round = this.#answered(peer, message.round);
    if (!round) return;
    round.unansweredLists -= 1;
    const isNeeded = (session: SessionId): boolean =>
      round.isThorough || !this.#retention.settleIfExpired(peer, session);
    const needed = [...message.wanted, ...message.lacking.filter(isNeeded)];
    round.sent += needed.length;
    this.offer(peer, needed);
    this.#finishIfRepaired(peer);
  }

  /** Digests of another version all look different, so nothing is compared. */
  #sendEverything(round: Round): void {
    const all: SessionId[] = [];
    for (let partition = 0; partition < PARTITION_COUNT; partition++) {
      for (const { session } of this.#sessions.table.elementsOf(partition)) all.push(session);
    }
    round.rung = "everything";
    round.sent = all.length;
    this.offer(round.peer, all);
    this.#finishIfRepaired(round.peer);
  }

  // Whole sessions

  /** Sends sessions that the peer lacks, within a round or outside of one. */
  offer(peer: NodeId, sessions: readonly SessionId[]): void {
    if (sessions.length === 0) return;
    const outbox = this.#outboxes.get(peer) ?? {
      queue: new Set(),
      inFlight: new Set(),
      answers: [],
    };
    for (const session of sessions) outbox.queue.add(session);
    this.#outboxes.set(peer, outbox);
    this.#sendChunks(peer, outbox);
  }

  /** Confirms a chunk that has been merged. */
  onSync(peer: NodeId, { request, items }: SyncMessage): void {
    this.#progressed(peer, items.length);
    this.#membership.send(peer, { type: "synced", request });
  }

  onSynced(peer: NodeId, request: number): void {
    this.#progressed(peer, 0);
    const outbox = this.#outboxes.get(peer);
    if (outbox?.inFlight.delete(request)) this.#sendChunks(peer, outbox);
  }

  #sendChunks(peer: NodeId, { queue, inFlight, answers }: Outbox): void {
    while (queue.size > 0 && inFlight.size < CHUNKS_IN_FLIGHT_MAX) {
      const items: WholeItem[] = [];
      let bytes = 0;
      for (const session of queue) {
        if (bytes >= this.#context.limits.syncChunkBytesMax) break;
        queue.delete(session);
        const item = this.#sessions.wholeItem(session);
        if (!item) continue;
        items.push(item);
        bytes += itemBytes(item);
      }
      if (items.length === 0) break;
      this.#sentBytes += bytes;
      this.#syncCount += 1;
      inFlight.add(this.#syncCount);
      this.#sessions.send(peer, { type: "sync", request: this.#syncCount, items });
    }
    if (queue.size > 0) return;
    for (const answer of answers.splice(0)) this.#membership.send(peer, answer);
    if (inFlight.size > 0) return;
    this.#outboxes.delete(peer);
    this.#finishIfRepaired(peer);
  }

  // The end of a round

  /** The oldest result that has not been acted on. No round starts until the last one's is taken. */
  takeResult(): AuditResult | undefined {
    return this.#results.shift();
  }

  tick(): void {
    for (const peer of this.#compared) {
      if (this.#wasPaused || !this.#membership.roster.isTrusted(peer)) this.#compared.delete(peer);
    }
    if (!this.#round) return;
    const idleMs = this.#context.elapsedMs() - this.#round.progressAtMs;
    if (idleMs > this.#context.limits.auditDeadlineMs) this.#finish(this.#round, "abandoned");
  }

  peerDown(peer: NodeId): void {
    this.#compared.delete(peer);
    this.#outboxes.delete(peer);
    if (this.#round?.peer === peer) this.#finish(this.#round, "abandoned");
  }

  /** The running round, if this answer belongs to it. */
  #answered(peer: NodeId, number: number): Round | undefined {
    const round = this.#round;
    if (round?.peer !== peer || round.number !== number) return undefined;
    round.progressAtMs = this.#context.elapsedMs();
    return round;
  }

  /** Sessions that move before the differences are known do not belong to the round. */
  #progressed(peer: NodeId, received: number): void {
    const round = this.#round;
    if (round?.peer !== peer || round.rung === "none") return;
    round.received += received;
    round.progressAtMs = this.#context.elapsedMs();
  }

  #foundEqual(peer: NodeId): void {
    this.#retention.compared(peer, []);
    this.#compared.add(peer);
    this.#results.push({ kind: "equal", peer });
  }

  #finishIfRepaired(peer: NodeId): void {
    const round = this.#round;
    if (round?.peer !== peer || round.rung === "none" || round.unansweredLists > 0) return;
    if (!this.#outboxes.has(peer)) this.#finish(round, "repaired");
  }

  #finish(round: Round, outcome: AuditEvent["outcome"]): void {
    const { peer, rung, sent, received, startedAtMs } = round;
    this.#round = undefined;
    if (rung === "everything" && outcome === "repaired") {
      this.#membership.send(peer, { type: "sync", request: UNASKED, items: [] });
    } else if (outcome === "repaired") {
      this.#compared.add(peer);
    }
    const bytes = this.#sentBytes - round.sentBytesBefore;
    const tookMs = this.#context.elapsedMs() - startedAtMs;
    this.#context.emit({
      type: "audit-finished",
      peer,
      outcome,
      rung,
      sent,
      received,
      bytes,
      tookMs,
    });
    const isComplete = outcome === "equal" || (outcome === "repaired" && round.isThorough);
    this.#results.push({ kind: "finished", peer, isComplete, startedAtMs });
  }
}

type ListContent = Omit<ListMessage, "type" | "round" | "isThorough">;

/** Tells the peer to leave a session out of this round. */
function skipEntry(session: SessionId): DigestEntry {
  return { session, a: 0, b: 0 };
}

function isSkipEntry({ a, b }: DigestEntry): boolean {
  return a === 0 && b === 0;
}

/** How many cells will name the differences in so many partitions; 0 if lists are shorter. */
function cellsFor(partitionCount: number, sessionCount: number): number {
  // How many random sessions it takes to hit that many partitions: the coupon collector's sum.
  let differences = 0;
  for (let hit = 0; hit < partitionCount; hit++)
    differences += PARTITION_COUNT / (PARTITION_COUNT - hit);
  const cells = Math.min(CELLS_MAX, Math.ceil(differences * CELLS_PER_SESSION) + 8);
  const listBytes = (sessionCount * partitionCount * LIST_ENTRY_BYTES) / PARTITION_COUNT;
  return cells * CELL_BYTES < listBytes ? cells : 0;
}
