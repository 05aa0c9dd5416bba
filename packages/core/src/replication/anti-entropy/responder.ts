/** Answers the anti-entropy rounds that peers start. It keeps no state between two messages. */
import type { Context } from "../../context.js";
import { type NodeId, PARTITION_COUNT, type SessionId } from "../../ids.js";
import type { Membership } from "../../members/membership.js";
import type { AuditMessage, CompareMessage, DigestEntry, ListMessage } from "../../messages.js";
import type { ReplicatedSessions } from "../replicated-sessions.js";
import type { SyncEntry } from "../../session/table/digests.js";
import {
  areCellsShorter,
  cellsForSessions,
  isInFlight,
  isSkipEntry,
  liveCells,
} from "./differences.js";
import { type Outboxes, type Search, sliceSizeOf } from "./outbox.js";
import type { Moment, Retention } from "./retention.js";
import type { RepairParts } from "./round.js";

const NO_CELLS = new Uint8Array(0);

export class Responder {
  readonly #context: Context;
  readonly #membership: Membership;
  readonly #sessions: ReplicatedSessions;
  readonly #retention: Retention;
  readonly #outboxes: Outboxes;

  constructor({ context, membership, sessions, retention, outboxes }: RepairParts) {
    this.#context = context;
    this.#membership = membership;
    this.#sessions = sessions;
    this.#retention = retention;
    this.#outboxes = outboxes;
  }

  /** Answers a peer's overall checksum. Returns whether both nodes have the same data. */
  onAudit(peer: NodeId, { round, a, b, count, cells }: AuditMessage): boolean {
    const { table } = this.#sessions;
    const sums = table.currentSums();
    const root = sums.root();
    const isEqual = root.a === a && root.b === b && count === sums.count;
    if (isEqual) {
      this.#membership.links.send(peer, { type: "partitions", round, sums: [] });
    } else if (cells === 0) {
      const sizes = sums.partitions().map((partition) => table.sizeOf(partition));
      this.#membership.links.send(peer, { type: "partitions", round, sums: sums.toArray(), sizes });
    } else {
      this.#membership.links.send(peer, { type: "cells", round, cells: sums.cells.first(cells) });
    }
    return isEqual;
  }

  onCompare(peer: NodeId, message: CompareMessage): void {
    const { table } = this.#sessions;
    const { round, slice, partitions, expiredByMs } = message;
    const { a, b, count: ownCount } = table.liveSum(partitions, expiredByMs);
    const isEqual = a === message.a && b === message.b && ownCount === message.count;
    if (isEqual) this.#retention.cleared(peer, partitions, this.#retention.momentOf(expiredByMs));
    // A session that only one side has needs half as many IBLT cells as a changed one.
    const count = Math.max(message.cells, cellsForSessions(Math.abs(ownCount - message.count) / 2));
    const cells =
      !isEqual && areCellsShorter(count, message.count)
        ? liveCells(table, partitions, { count, expiredByMs }).first(count)
        : NO_CELLS;
    this.#membership.links.send(peer, { type: "compared", round, slice, isEqual, cells });
  }

  onList(peer: NodeId, list: ListMessage): void {
    this.#retention.recordComparison(peer, list.differing);
    this.#outboxes.search(peer, list.round, this.#search(peer, list, this.#retention.now()));
  }

  /**
   * Compares a peer's list with the local sessions, and yields those to send. The `listed` reply
   * follows them, so the peer has them all when its round ends.
   */
  *#search(peer: NodeId, list: ListMessage, listedAt: Moment): Search {
    const { table, unreadable } = this.#sessions;
    const theirs = new Map(list.entries.map((entry) => [entry.session, entry]));
    const wanted: SessionId[] = [];
    let toSend: SessionId[] = [];
    const compare = (local: SyncEntry): void => {
      const entry = theirs.get(local.session);
      theirs.delete(local.session);
      if (!this.#mustSend(peer, local, entry, list, listedAt)) return;
      toSend.push(local.session);
      if (entry) wanted.push(local.session);
    };
    let comparedCount = 0;
    for (const partition of new Set(list.partitions)) {
      if (partition >= PARTITION_COUNT) continue;
      if (comparedCount >= sliceSizeOf(this.#context)) {
        yield toSend.sort();
        [toSend, comparedCount] = [[], 0];
      }
      comparedCount += table.sizeOf(partition);
      for (const local of table.syncEntriesOf(partition)) compare(local);
    }
    for (const session of new Set([...theirs.keys(), ...list.lacking])) {
      const local = table.syncEntryOf(session);
      if (local) compare(local);
    }
    const lacking = [...theirs.values()]
      .filter((entry) => !isSkipEntry(entry) && (list.isThorough || !unreadable.has(entry.session)))
      .map(({ session }) => session);
    // Send the sessions sorted by id, so that the peer writes its disk pages sequentially.
    yield toSend.sort();
    return { type: "listed", round: list.round, wanted, lacking };
  }

  #mustSend(
    peer: NodeId,
    local: SyncEntry,
    entry: DigestEntry | undefined,
    { isThorough, expiredByMs = 0 }: ListMessage,
    listedAt: Moment,
  ): boolean {
    const { digest } = local;
    if (entry && entry.a === digest.a && entry.b === digest.b) {
      this.#retention.confirmIfExpired(peer, local, listedAt);
      return false;
    }
    if (!entry && local.expiresAtMs <= expiredByMs) {
      this.#retention.confirmIfExpired(peer, local, listedAt);
      return false;
    }
    if (isThorough) return true;
    if ((entry && isSkipEntry(entry)) || isInFlight(this.#context, local)) return false;
    return entry !== undefined || !this.#retention.confirmIfExpired(peer, local, listedAt);
  }
}
