/**
 * Writes the records that {@link DiskQueue} has queued, and loads them at the next start (P10). Data
 * from the disk is trusted no more than data from a peer.
 *
 * A large disk is loaded in slices while the node serves. Until that ends, every input that names a
 * session calls `load` first, so nothing is decided or overwritten without the stored record.
 */
import type { Context, StoredRecord, Ticket } from "../context.js";
import { DiskScan } from "./disk-scan.js";
import { BASE64URL, type Millis, type SessionId } from "../ids.js";
import type { Membership } from "../members/membership.js";
import type { Item, MemberFact } from "../messages.js";
import type { ReplicatedSessions } from "../replication/replicated-sessions.js";
import type { DiskQueue } from "./disk-queue.js";
import {
  decodeMembers,
  decodeRecord,
  decodeReplaced,
  decodeUnreadable,
  encodeMembers,
  encodeRecord,
  encodeReplaced,
  encodeUnreadable,
  MEMBERS_RECORD,
  RECORD_MARKS,
  sessionOfReplaced,
  sessionOfUnreadable,
} from "./stored-records.js";
import { NEUTRAL } from "../members/upgrade.js";

/** How often a node that stops flushes again because its app is still writing. */
const STORE_ROUNDS_MAX = 8;

/** A slice takes about ten milliseconds. Requests are read in the pause after it. */
const LOAD_SLICE_COUNT = 400;
const LOAD_PAUSE_MS: Millis = 1;

/** What the stored records contained. */
export interface Restored {
  readonly sessions: number;
  readonly tombstones: number;
  /** Torn, altered, or of another cluster: skipped. */
  readonly damaged: number;
  /** Of a newer version: skipped, and left on the disk. */
  readonly newer: number;
}

const NOTHING_RESTORED: Restored = { sessions: 0, tombstones: 0, damaged: 0, newer: 0 };

/** A wait until everything up to this node's change `seq` is on disk. */
interface Wait {
  readonly ticket: Ticket;
  readonly round: number;
  readonly point: number;
  readonly seq: number;
}

export class Persister {
  readonly #context: Context;
  readonly #membership: Membership;
  readonly #sessions: ReplicatedSessions;
  readonly #diskQueue: DiskQueue;
  readonly #waits: Wait[] = [];
  #restored: Restored | undefined;
  #restoredMembers: readonly MemberFact[] = [];
  #scan: DiskScan | undefined;
  #hasRecords = false;
  /** Records of unreadable copies that this version can read. */
  #outdatedRecords: SessionId[] = [];

  constructor(
    context: Context,
    membership: Membership,
    sessions: ReplicatedSessions,
    diskQueue: DiskQueue,
  ) {
    this.#context = context;
    this.#membership = membership;
    this.#sessions = sessions;
    this.#diskQueue = diskQueue;
  }

  // Writing

  /** Changes have gathered for long enough, or a failed write may be tried again. */
  fire(): void {
    this.#diskQueue.timerFired();
    this.#writeBatch();
  }

  persisted(): void {
    if (this.#diskQueue.persisted()) this.#writeBatch();
    this.#settleWaits();
  }

  failed(reason: string): void {
    this.#diskQueue.failed(reason);
    this.#settleWaits();
  }

  /** Settles `ticket` when all changes so far and the local ones meanwhile are durable, or cannot be. */
  storeAll(ticket: Ticket, round = 1): void {
    const diskQueue = this.#diskQueue;
    diskQueue.urgeAll();
    if (!diskQueue.status.isFailing) this.#writeBatch();
    this.#waits.push({ ticket, round, point: diskQueue.point, seq: diskQueue.committedSeq });
    this.#settleWaits();
  }

  #writeBatch(): void {
    if (this.#diskQueue.isWriting) return;
    const puts: StoredRecord[] = [];
    const removals: SessionId[] = [];
    let bytes = 0;
    for (const name of this.#diskQueue.takeNames()) {
      const record = this.#recordOf(name);
      if (record) puts.push({ session: name, bytes: record });
      else removals.push(name);
      bytes += name.length + (record?.length ?? 0);
      if (bytes >= this.#context.limits.persistBatchBytesMax) break;
    }
    this.#diskQueue.write({ puts, removals }, bytes);
  }

  #settleWaits(): void {
    const diskQueue = this.#diskQueue;
    for (const wait of this.#waits.splice(0)) {
      const { ticket, round, point, seq } = wait;
      const isOutdated = diskQueue.committedSeq > seq;
      if (diskQueue.status.isFailing)
        this.#context.settle(ticket, { kind: "stored", isStored: false });
      else if (!diskQueue.isDurable(point)) this.#waits.push(wait);
      else if (isOutdated && round < STORE_ROUNDS_MAX) this.storeAll(ticket, round + 1);
      else this.#context.settle(ticket, { kind: "stored", isStored: !isOutdated });
    }
  }

  /** The current bytes of a record; undefined if it should be removed. */
  #recordOf(name: SessionId): Uint8Array | undefined {
    const key = this.#context.config.digestKey;
    if (name === MEMBERS_RECORD) {
      const members = this.#membership.roster.expected();
      const history = this.#sessions.history.facts;
      return encodeMembers({ members, upgrade: NEUTRAL, history }, key);
    }
    const session = sessionOfUnreadable(name);
    if (session !== undefined) {
      const copies = this.#sessions.unreadable.of(session);
      return copies.length > 0 ? encodeUnreadable(copies, key) : undefined;
    }
    const standIn = sessionOfReplaced(name);
    if (standIn !== undefined) {
      const copy = this.#sessions.replaced.of(standIn);
      return copy && encodeReplaced(copy, key);
    }
    const item = this.#sessions.table.toStoredItem(name);
    return item && encodeRecord(item, key);
  }

  // Loading

  restore(records: Iterable<StoredRecord>): Restored {
    const counts = { ...(this.#restored ?? NOTHING_RESTORED) };
    this.#diskQueue.whileRestoring(() => {
      for (const record of records) {
        this.#hasRecords = true;
        const kind = this.#restoreRecord(record);
        if (kind === "other") continue;
        counts[kind] += 1;
        this.#restored = counts;
        if (kind === "damaged") this.#sessions.history.distrust();
      }
    });
    return counts;
  }

  /** Loads only what belongs to no single session. The rest follows after the start. */
  restoreGradually(): void {
    const scan = new DiskScan(this.#context, RECORD_MARKS);
    this.#scan = scan;
    this.restore(scan.readOne(MEMBERS_RECORD));
    for (const mark of RECORD_MARKS) this.restore(scan.readRest(mark, LOAD_SLICE_COUNT));
  }

  get isLoading(): boolean {
    return this.#scan !== undefined;
  }

  /** Loads one session ahead of its turn. */
  load(session: SessionId): void {
    if (!this.#scan || this.#holds(session)) return;
    const counts = this.#restored;
    this.#loadRecords(this.#scan.readOne(session));
    // The scan meets a record that could not be read again, and counts it then.
    if (!this.#holds(session)) this.#restored = counts;
  }

  /** Loads one partition ahead of its turn, or all of them. */
  loadPartition(partition: number | undefined): void {
    const scan = this.#scan;
    if (!scan) return;
    // The first character of an id stands for four partitions.
    for (const first of partition === undefined
      ? scan.unread
      : [BASE64URL.charAt(partition >> 2)]) {
      this.#loadRecords([...scan.readRest(first, LOAD_SLICE_COUNT)]);
    }
  }

  loadSlice(): void {
    const scan = this.#scan;
    if (!scan) return;
    const [first] = scan.unread;
    if (first !== undefined) {
      this.#loadRecords(scan.readNext(first, LOAD_SLICE_COUNT));
      return this.#context.schedule({ kind: "load" }, LOAD_PAUSE_MS);
    }
    this.#scan = undefined;
    const counts = this.#restored ?? NOTHING_RESTORED;
    if (scan.hasFailed) this.#restored = { ...counts, damaged: counts.damaged + 1 };
    this.#endRestore();
  }

  /** What this node holds already is as new as its record, or newer. */
  #loadRecords(records: readonly StoredRecord[]): void {
    const unread = records.filter(
      ({ session }) => session !== MEMBERS_RECORD && !this.#holds(session),
    );
    if (this.#scan?.hasFailed) this.#sessions.history.distrust();
    if (unread.length === 0) return;
    this.restore(unread);
    this.#context.loaded?.(unread.map(({ session }) => session));
  }

  #holds(session: SessionId): boolean {
    const { table } = this.#sessions;
    return table.has(session) || table.tombstone(session) !== undefined;
  }

  /** The node starts. */
  finishRestore(): void {
    if (this.#scan) this.#context.schedule({ kind: "load" }, LOAD_PAUSE_MS);
    else this.#endRestore();
    if (this.#hasRecords) this.#membership.clock.startedWithDisk();
    this.#diskQueue.changed(MEMBERS_RECORD);
    this.#diskQueue.urge(MEMBERS_RECORD);
    this.#membership.roster.remember(this.#restoredMembers);
    for (const name of this.#outdatedRecords) this.#diskQueue.changed(name);
    this.#restoredMembers = [];
    this.#outdatedRecords = [];
  }

  #endRestore(): void {
    if (!this.#restored) return;
    this.#context.emit({ type: "restored", ...this.#restored });
    // The record of the cluster may have come after the damaged one.
    if (this.#restored.damaged > 0) this.#sessions.history.distrust();
  }

  #restoreRecord({ session: name, bytes }: StoredRecord): keyof Restored | "other" {
    const key = this.#context.config.digestKey;
    if (name === MEMBERS_RECORD) {
      const cluster = decodeMembers(bytes, key);
      if (typeof cluster === "string") return cluster;
      if (!this.#context.config.isStorageCopy) this.#restoredMembers = cluster.members;
      if (cluster.history) this.#sessions.history.restore(cluster.history);
      return "other";
    }
    const session = sessionOfUnreadable(name);
    if (session !== undefined) {
      const copies = decodeUnreadable(bytes, { session, key });
      return typeof copies === "string" ? copies : this.#restoreCopies(name, copies);
    }
    const standIn = sessionOfReplaced(name);
    if (standIn !== undefined) {
      const copy = decodeReplaced(bytes, { session: standIn, key });
      if (typeof copy === "string") return copy;
      this.#sessions.replaced.keep(copy);
      return "other";
    }
    const item = decodeRecord(bytes, { session: name, key });
    if (typeof item === "string") return item;
    if (item.kind === "tombstone") {
      this.#sessions.table.destroy(name, item);
      return "tombstones";
    }
    const { verdict } = this.#sessions.table.mergeState(item);
    if (verdict === "gap" || verdict === "rejected") return "damaged";
    this.#sessions.sawClock(item.hlcMax);
    return "sessions";
  }

  #restoreCopies(name: SessionId, copies: readonly Item[]): keyof Restored {
    for (const copy of copies) {
      if (copy.kind === "state") this.#sessions.table.mergeState(copy);
      else if (copy.kind === "tombstone") this.#sessions.table.destroy(copy.session, copy);
      else if (copy.kind === "unreadable") this.#sessions.unreadable.keep(undefined, copy);
    }
    if (copies.some(({ kind }) => kind === "unreadable")) return "newer";
    this.#outdatedRecords.push(name);
    return "sessions";
  }
}
