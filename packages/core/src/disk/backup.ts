/** Copies a running node's sessions and logouts out as stored records, and merges such records. */
import type { Context, StoredRecord } from "../context.js";
import type { ReplicatedSessions } from "../replication/replicated-sessions.js";
import type { Pusher } from "../replication/pusher.js";
import { expiresAtMs } from "../session/life/expiry.js";
import { isDeleted } from "../session/life/generations.js";
import type { DiskQueue } from "./disk-queue.js";
import { decodeRecord, encodeRecord } from "./stored-records.js";

/**
 * What happened to a record of a backup. `merged`: a session, whether or not it was here. `logout`:
 * a tombstone or a deleted key. `ended`: a session that has expired, or was logged out or deleted.
 * `full`: there is no space for it.
 */
export type RestoreVerdict = "merged" | "logout" | "ended" | "full" | "damaged" | "newer";

export class Backups {
  readonly #context: Context;
  readonly #sessions: ReplicatedSessions;
  readonly #pusher: Pusher;
  readonly #diskQueue: DiskQueue;

  constructor(
    context: Context,
    sessions: ReplicatedSessions,
    pusher: Pusher,
    diskQueue: DiskQueue,
  ) {
    this.#context = context;
    this.#sessions = sessions;
    this.#pusher = pusher;
    this.#diskQueue = diskQueue;
  }

  /** The sessions and tombstones of one partition. */
  recordsOf(partition: number): StoredRecord[] {
    const { table } = this.#sessions;
    return table.syncEntriesOf(partition).flatMap(({ session }) => {
      const item = table.toItem(session);
      return item ? { session, bytes: encodeRecord(item, this.#context.config.digestKey) } : [];
    });
  }

  /** Merges a record like a peer's copy, and pushes the result like a local change. */
  restore({ session, bytes }: StoredRecord, hasSpace: () => boolean): RestoreVerdict {
    const { node, digestKey: key } = this.#context.config;
    const { table } = this.#sessions;
    const item = decodeRecord(bytes, { session, key });
    if (typeof item === "string") return item;
    const isDeletion = item.kind === "state" && isDeleted(item.envelope.named);
    if (item.kind === "state") {
      const isExpired = expiresAtMs(item.envelope) <= this.#sessions.nowMs();
      if (table.tombstone(session) || (isExpired && !table.has(session))) return "ended";
      if (!table.has(session) && !hasSpace()) return "full";
    }
    if (this.#sessions.merge(node, item, "audit") !== "ok") return "damaged";
    const merged = table.toItem(session);
    if (merged) this.#diskQueue.committed(session, this.#pusher.push(merged));
    if (item.kind === "tombstone" || isDeletion) return "logout";
    return merged?.kind === "state" && !isDeleted(merged.envelope.named) ? "merged" : "ended";
  }
}
