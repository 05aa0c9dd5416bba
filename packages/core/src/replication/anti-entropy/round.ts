/**
 * One anti-entropy round that this node has started. It finds and repairs every difference with one
 * peer. The *root* is a checksum of all sessions, and *cells* are those of an invertible Bloom
 * lookup table (IBLT).
 *
 *   A ──audit(root)──────────▶ B
 *   A ◀─cells(…)────────────── B    a few cells name a few differences among any number of sessions
 *   A ──audit(root)──────────▶ B    if they do not: which partitions differ?
 *   A ◀─partitions(sums)────── B    empty if the roots are equal, which ends the round
 *
 * Then for each *slice*, which is one differing partition or a few small ones:
 *
 *   A ──compare(sum)─────────▶ B    without expired sessions, which each node drops in its own time
 *   A ◀─compared(cells)─────── B    no cells if it is equal, or if most of it differs
 *   A ──list(…)──────────────▶ B    A's digests of the sessions that the cells name, or of the slice
 *   A ◀─sync(…), listed(want)─ B    the sessions that A lacks, and the ids of those that B lacks
 *   A ──sync(…)──────────────▶ B    each `sync` is answered with `synced`
 *
 * An empty node sends empty lists, so a bootstrap is such a round too.
 *
 * A periodic round skips sessions whose push is still in flight. A *thorough* one does not.
 */
import type { Context } from "../../context.js";
import type { EventBody } from "../../events.js";
import {
  type Bytes,
  type Millis,
  type NodeId,
  PARTITION_COUNT,
  partitionOf,
  type SessionId,
} from "../../ids.js";
import type { Membership } from "../../members/membership.js";
import {
  CELL_BYTES,
  CELLS_MAX,
  type CellsMessage,
  type ComparedMessage,
  type DigestEntry,
  type ListedMessage,
  type ListMessage,
  type PartitionsMessage,
  type WholeItem,
} from "../../messages.js";
import type { ReplicatedSessions } from "../replicated-sessions.js";
import type { SyncEntry } from "../../session/table/digests.js";
import {
  areCellsShorter,
  INITIAL_CELL_COUNT,
  cellsForPartitions,
  cellsForSessions,
  isInFlight,
  liveCells,
  skipEntry,
} from "./differences.js";
import { type Outboxes, sliceSizeOf } from "./outbox.js";
import type { Moment, Retention } from "./retention.js";

/**
 * How many batches of hash partitions (slices) are in progress at once. Several hide the round-trip
 * time, but their answers may all have to be handled in one event-loop iteration.
 */
const OPEN_SLICES_MAX = 6;

const ALL_PARTITIONS = Array.from({ length: PARTITION_COUNT }, (_, partition) => partition);

export type AuditEvent = Extract<EventBody, { type: "audit-finished" }>;

/** The components that both sides of an anti-entropy round use. */
export interface RepairParts {
  readonly context: Context;
  readonly membership: Membership;
  readonly sessions: ReplicatedSessions;
  readonly retention: Retention;
  readonly outboxes: Outboxes;
}

interface Slice {
  readonly partitions: readonly number[];
  readonly openedAt: Moment;
  /** A copy that had expired by this time counts as missing. */
  readonly expiredByMs: Millis;
  /** The sessions that were left out of this slice's `list` message because they had expired. */
  readonly unlisted: Set<SessionId>;
}

export class Round {
  readonly peer: NodeId;
  readonly isThorough: boolean;
  /** If the round completes, each node has everything that either node had at this time. */
  readonly syncPointMs: Millis;
  progressAtMs: Millis;
  /** The hash partitions that differ, and whose repair has not begun. */
  readonly waiting: Set<number> = new Set();
  /** Whether the two nodes' overall checksums were equal. */
  isEqual = false;
  /** Whether the round skipped expired copies, which may then still differ. */
  hasSkippedExpired = false;
  readonly #parts: RepairParts;
  readonly #startedAtMs: Millis;
  #number = 0;
  /**
   * How many IBLT cells the last `audit` message requested; 0 if it asked for the partition sums.
   */
  #requestedCellCount = 0;
  /**
   * The differing partitions and the peer's partition sizes. Set once the peer's sums have arrived.
   */
  #sums: { differing: readonly number[]; sizes: readonly number[] | undefined } | undefined;
  /** When the unanswered `audit` message was sent. */
  #askedAtMs: Millis | undefined;
  /** The batches of partitions that await a `compared` reply, keyed by their first partition. */
  readonly #awaitingCompared = new Map<number, Slice>();
  /** The batches of partitions that await a `listed` reply. Those replies arrive in order. */
  readonly #awaitingListed: Slice[] = [];
  /**
   * How many IBLT cells to request for the next batch, based on the differences in the last one.
   */
  #sliceCells = INITIAL_CELL_COUNT;
  /** How the differences were found. Events report it in the field `rung`. */
  #method: AuditEvent["rung"] = "none";
  #sent = 0;
  #received = 0;
  readonly #sentBytesBefore: Bytes;

  constructor(
    parts: RepairParts,
    peer: NodeId,
    options: { thorough: boolean; syncPointMs: Millis },
  ) {
    this.#parts = parts;
    this.peer = peer;
    this.isThorough = options.thorough;
    this.syncPointMs = options.syncPointMs;
    this.#startedAtMs = this.progressAtMs = parts.context.elapsedMs();
    this.#sentBytesBefore = parts.outboxes.sentBytes;
  }

  /** Whether the partitions that differ are known. */
  get knowsDifferences(): boolean {
    return this.#askedAtMs === undefined;
  }

  /** Whether all differences that the round found are repaired. */
  get isDone(): boolean {
    if (!this.knowsDifferences || this.waiting.size > 0 || this.#slices.length > 0) return false;
    return this.#method === "none" || this.#parts.outboxes.isEmpty(this.peer);
  }

  get #slices(): Slice[] {
    return [...this.#awaitingCompared.values(), ...this.#awaitingListed];
  }

  /**
   * The hash partitions under repair, counting only those whose repair began at or after `sinceMs`.
   */
  openPartitions(sinceMs: Millis = Number.NEGATIVE_INFINITY): number[] {
    const slices = this.#slices.filter(({ openedAt }) => openedAt.elapsedMs >= sinceMs);
    return slices.flatMap(({ partitions }) => partitions);
  }

  report(): Omit<AuditEvent, "outcome"> {
    return {
      type: "audit-finished",
      peer: this.peer,
      rung: this.#method,
      sent: this.#sent,
      received: this.#received,
      bytes: this.#parts.outboxes.sentBytes - this.#sentBytesBefore,
      tookMs: this.#parts.context.elapsedMs() - this.#startedAtMs,
    };
  }

  // Which partitions differ

  /** Starts or restarts the round by sending the peer a checksum of all sessions. */
  begin(number: number): void {
    this.#number = number;
    this.#sums = undefined;
    if (this.#parts.membership.links.isComparable(this.peer))
      return this.#requestComparison(INITIAL_CELL_COUNT);
    // The peer computes digests differently, so send everything without comparing.
    this.#method = "everything";
    for (const partition of ALL_PARTITIONS) this.waiting.add(partition);
  }

  #requestComparison(cells: number): void {
    const sums = this.#parts.sessions.table.currentSums();
    const { a, b } = sums.root();
    this.#requestedCellCount = cells;
    this.#askedAtMs = this.#parts.context.elapsedMs();
    const round = this.#number;
    this.#parts.membership.links.send(this.peer, {
      type: "audit",
      round,
      a,
      b,
      count: sums.count,
      cells,
    });
  }

  #acceptAnswer(message: CellsMessage | PartitionsMessage): boolean {
    if (this.#askedAtMs === undefined || !this.#isAnswer(message)) return false;
    const { context, membership } = this.#parts;
    membership.links.noteRoundTrip(this.peer, context.elapsedMs() - this.#askedAtMs);
    return true;
  }

  onCells(message: CellsMessage): void {
    if (!this.#acceptAnswer(message)) return;
    const sessions = this.#parts.sessions.table.currentSums().cells.differing(message.cells);
    if (sessions && sessions.size > 0) this.#repairSessions([...sessions]);
    else if (sessions || !this.#sums) this.#requestComparison(0);
    else if (this.#requestedCellCount < CELLS_MAX)
      this.#requestComparison(Math.min(CELLS_MAX, this.#requestedCellCount * 2));
    else this.#repairPartitions(this.#sums.differing);
  }

  onPartitions(message: PartitionsMessage): void {
    if (!this.#acceptAnswer(message)) return;
    if (message.sums.length === 0) {
      this.isEqual = true;
      return this.#repairPartitions([]);
    }
    const sums = this.#parts.sessions.table.currentSums();
    const differing = sums.differing(message.sums);
    this.#parts.retention.recordComparison(this.peer, differing);
    // A second `partitions` reply means that the cells have named no session, as when a push came
    // in between. Asking for cells again could go on for as long as the nodes write.
    const isFirstReply = this.#sums === undefined;
    this.#sums = { differing, sizes: message.sizes };
    const cells = cellsForPartitions(differing.length);
    const listedCount = (sums.count * differing.length) / PARTITION_COUNT;
    const mayFitCells = this.#missingCount(differing) < CELLS_MAX;
    if (isFirstReply && mayFitCells && areCellsShorter(cells, listedCount))
      this.#requestComparison(cells);
    else this.#repairPartitions(differing);
  }

  /** A lower bound on the number of sessions that only one of the two nodes has. */
  #missingCount(partitions: readonly number[]): number {
    const { table } = this.#parts.sessions;
    const sizes = this.#sums?.sizes;
    if (!sizes) return 0;
    return partitions.reduce((sum, at) => sum + Math.abs((sizes[at] ?? 0) - table.sizeOf(at)), 0);
  }

  #repairPartitions(partitions: readonly number[]): void {
    this.#askedAtMs = undefined;
    for (const partition of partitions) this.waiting.add(partition);
  }

  /**
   * Repairs the sessions that the table's IBLT identified. If one has expired here, its whole hash
   * partition is compared instead, which leaves expired sessions out.
   */
  #repairSessions(sessions: readonly SessionId[]): void {
    const { retention } = this.#parts;
    const differing = partitionsOf(sessions);
    retention.recordComparison(this.peer, differing);
    retention.recordSessionComparison(this.peer, sessions);
    const slice = this.#sliceOf([]);
    const expired = sessions.filter((session) => this.#isExpired(session, slice));
    this.#repairPartitions(partitionsOf(expired));
    const others = sessions.filter((session) => !this.waiting.has(partitionOf(session)));
    if (others.length > 0) this.#listSessions(slice, others, differing);
  }

  #isExpired(session: SessionId, { expiredByMs }: Slice): boolean {
    const expiresAtMs = this.#parts.sessions.table.syncEntryOf(session)?.expiresAtMs;
    return expiresAtMs !== undefined && expiresAtMs <= expiredByMs;
  }

  // Slices

  /** Starts repairing the next batch of hash partitions, if there is capacity, and returns them. */
  openSlice(): readonly number[] {
    const { outboxes, sessions } = this.#parts;
    const hasSpace = this.#slices.length < OPEN_SLICES_MAX && outboxes.hasSpace(this.peer);
    if (this.waiting.size === 0 || !hasSpace) return [];
    const slice = this.#sliceOf(this.#takePartitions());
    const { partitions } = slice;
    const isEmpty = partitions.every((partition) => sessions.table.sizeOf(partition) === 0);
    if (this.#method === "everything") this.#sendSessions(this.#elementsOf(slice).map(idOf));
    else if (isEmpty) this.#listPartitions(slice);
    else this.#compare(slice, this.#sliceCells);
    return partitions;
  }

  #takePartitions(): number[] {
    const { context, sessions } = this.#parts;
    const sizeMax = sliceSizeOf(context);
    const partitions: number[] = [];
    let size = 0;
    for (const partition of this.waiting) {
      const theirs = this.#sums?.sizes?.[partition] ?? 0;
      size += Math.max(theirs, sessions.table.sizeOf(partition));
      if (size > sizeMax && partitions.length > 0) break;
      this.waiting.delete(partition);
      partitions.push(partition);
    }
    return partitions;
  }

  #sliceOf(partitions: readonly number[]): Slice {
    const { membership, retention, sessions } = this.#parts;
    const openedAt = retention.now();
    // A node that is shutting down sends its expired sessions too. An unreachable member may have
    // renewed one, and this node may hold the only copy of some of its writes.
    const mayHoldLastCopy = membership.roster.self.draining && retention.mayBeRenewedElsewhere;
    // Also send expired sessions while they are kept for a former member that may return, so that
    // their writes survive a rolling restart.
    const sendsExpired =
      mayHoldLastCopy || (this.isThorough && sessions.history.vanished.count > 0);
    if (!sendsExpired) this.hasSkippedExpired = true;
    const expiredByMs = sendsExpired ? 0 : retention.expiredByMs(openedAt);
    return { partitions, openedAt, expiredByMs, unlisted: new Set() };
  }

  #compare(slice: Slice, cells: number): void {
    const { partitions, expiredByMs } = slice;
    const number = partitions[0] as number;
    this.#awaitingCompared.set(number, slice);
    this.#parts.membership.links.send(this.peer, {
      type: "compare",
      round: this.#number,
      slice: number,
      partitions,
      expiredByMs,
      ...this.#parts.sessions.table.liveSum(partitions, expiredByMs),
      cells,
    });
  }

  onCompared(message: ComparedMessage): void {
    const slice = this.#awaitingCompared.get(message.slice);
    if (!slice || !this.#isAnswer(message)) return;
    this.#awaitingCompared.delete(message.slice);
    if (message.isEqual) return this.#recordNoLiveCopies(slice, []);
    const count = message.cells.length / CELL_BYTES;
    if (count === 0) return this.#listPartitions(slice);
    const { partitions, expiredByMs } = slice;
    const cells = liveCells(this.#parts.sessions.table, partitions, { count, expiredByMs });
    const sessions = cells.differing(message.cells);
    if (!sessions) return this.#compare(slice, count * 4);
    this.#sliceCells = cellsForSessions(sessions.size * 1.25);
    this.#recordNoLiveCopies(slice, [...sessions]);
    if (sessions.size > 0) this.#listSessions(slice, [...sessions], ALL_PARTITIONS);
  }

  /**
   * Records the partitions in which the peer has no live copy of a session that has expired here.
   */
  #recordNoLiveCopies(slice: Slice, differing: readonly SessionId[]): void {
    const revived = partitionsOf(differing.filter((session) => this.#isExpired(session, slice)));
    const partitions = slice.partitions.filter((partition) => !revived.includes(partition));
    if (slice.expiredByMs > 0) this.#parts.retention.cleared(this.peer, partitions, slice.openedAt);
  }

  // Lists

  #listSessions(slice: Slice, sessions: readonly SessionId[], differing: readonly number[]): void {
    const { table, unreadable } = this.#parts.sessions;
    const entries: DigestEntry[] = [];
    const lacking: SessionId[] = [];
    for (const session of sessions) {
      const element = table.syncEntryOf(session);
      if (element) entries.push(this.#entryOf(element));
      else if (!this.isThorough && unreadable.has(session)) entries.push(skipEntry(session));
      else lacking.push(session);
    }
    if (this.#method === "none") this.#method = "cells";
    this.#sendList(slice, { partitions: [], entries, differing, lacking });
  }

  #listPartitions(slice: Slice): void {
    const { table, unreadable } = this.#parts.sessions;
    const { partitions, expiredByMs, unlisted } = slice;
    const entries: DigestEntry[] = [];
    for (const element of this.#elementsOf(slice)) {
      if (element.expiresAtMs <= expiredByMs) unlisted.add(element.session);
      else entries.push(this.#entryOf(element));
    }
    // Unreadable sessions are listed as skipped, or every periodic round would fetch them again.
    for (const id of this.isThorough ? [] : unreadable.sessions()) {
      if (partitions.includes(partitionOf(id)) && !table.syncEntryOf(id))
        entries.push(skipEntry(id));
    }
    this.#method = "lists";
    // Report all partitions as differing, because the compared sums may be outdated by now.
    this.#sendList(slice, { partitions, entries, differing: ALL_PARTITIONS, lacking: [] });
  }

  #elementsOf({ partitions }: Slice): SyncEntry[] {
    return partitions.flatMap((partition) => this.#parts.sessions.table.syncEntriesOf(partition));
  }

  #entryOf(element: SyncEntry): DigestEntry {
    const { session, digest } = element;
    if (!this.isThorough && isInFlight(this.#parts.context, element)) return skipEntry(session);
    return { session, a: digest.a, b: digest.b };
  }

  #sendList(
    slice: Slice,
    content: Pick<ListMessage, "partitions" | "entries" | "differing" | "lacking">,
  ): void {
    this.#awaitingListed.push(slice);
    this.#parts.membership.links.send(this.peer, {
      type: "list",
      round: this.#number,
      isThorough: this.isThorough,
      expiredByMs: slice.expiredByMs,
      ...content,
    });
  }

  onListed(message: ListedMessage): void {
    const slice = this.#isAnswer(message) ? this.#awaitingListed.shift() : undefined;
    if (!slice) return;
    const { retention, sessions } = this.#parts;
    const isNeeded = (session: SessionId): boolean => {
      const element = sessions.table.syncEntryOf(session);
      if (!element || element.expiresAtMs > slice.expiredByMs) return true;
      return !retention.confirmIfExpired(this.peer, element, slice.openedAt);
    };
    this.#sendSessions([...message.wanted, ...message.lacking.filter(isNeeded)]);
  }

  // Whole sessions

  #sendSessions(sessions: readonly SessionId[]): void {
    this.#sent += sessions.length;
    this.#parts.outboxes.offer(this.peer, sessions);
  }

  /**
   * Counts merged sessions as progress, except those that arrive before the differences are known.
   */
  onSync(items: readonly WholeItem[]): void {
    if (!this.knowsDifferences) return;
    this.#received += items.length;
    this.progressAtMs = this.#parts.context.elapsedMs();
    // If the peer sent a session that we did not list because it had expired here, send our copy
    // back. It may have writes that the peer lacks.
    for (const { unlisted } of this.#awaitingListed) {
      if (unlisted.size > 0)
        this.#sendSessions(items.map(idOf).filter((id) => unlisted.delete(id)));
    }
  }

  /** Whether a message belongs to this round, which has then made progress. */
  #isAnswer({ round }: { round: number }): boolean {
    if (round === this.#number) this.progressAtMs = this.#parts.context.elapsedMs();
    return round === this.#number;
  }
}

function idOf({ session }: { readonly session: SessionId }): SessionId {
  return session;
}

function partitionsOf(sessions: readonly SessionId[]): number[] {
  return [...new Set(sessions.map(partitionOf))].sort((a, b) => a - b);
}
