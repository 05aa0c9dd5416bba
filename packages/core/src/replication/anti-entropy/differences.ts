/**
 * Calculations that both sides of an anti-entropy round must make in the same way.
 *
 * A round finds differing sessions with an invertible Bloom lookup table (IBLT). Its size, in
 * *cells*, depends on the number of differences and not on the number of sessions.
 */
import type { Context } from "../../context.js";
import { type Bytes, type Millis, PARTITION_COUNT, type SessionId } from "../../ids.js";
import { CELL_BYTES, CELLS_MAX, type DigestEntry } from "../../messages.js";
import { type SyncEntry, CodedCells } from "../../session/table/digests.js";
import type { SessionTable } from "../../session/table/table.js";

/** The IBLT cells to request first. They identify two changed sessions nine times in ten. */
export const INITIAL_CELL_COUNT = 8;

/** IBLT cells per changed session: about 1.4 for each node's version of it, plus a margin. */
const CELLS_PER_SESSION = 3.2;

const LIST_ENTRY_BYTES: Bytes = 34;

/** How many IBLT cells are needed to identify `count` differing sessions. */
export function cellsForSessions(count: number): number {
  return Math.ceil(count * CELLS_PER_SESSION) + INITIAL_CELL_COUNT;
}

/** How many IBLT cells are needed if the sums of `count` hash partitions differ. */
export function cellsForPartitions(count: number): number {
  // How many random sessions it takes to hit that many partitions: the coupon collector's sum.
  let differences = 0;
  for (let hit = 0; hit < count; hit++) differences += PARTITION_COUNT / (PARTITION_COUNT - hit);
  return Math.min(CELLS_MAX, cellsForSessions(differences));
}

/** Whether this many IBLT cells fit a message, and take less space than listing the sessions. */
export function areCellsShorter(cells: number, sessionCount: number): boolean {
  return cells <= CELLS_MAX && cells * CELL_BYTES < sessionCount * LIST_ENTRY_BYTES;
}

/**
 * The first `count` IBLT cells of these hash partitions, without sessions expired by `expiredByMs`.
 */
export function liveCells(
  table: SessionTable,
  partitions: readonly number[],
  { count, expiredByMs }: { count: number; expiredByMs: Millis },
): CodedCells {
  const cells = new CodedCells(count);
  for (const partition of partitions) {
    for (const { session, digest, expiresAtMs } of table.syncEntriesOf(partition)) {
      if (expiresAtMs > expiredByMs) cells.change(session, undefined, digest);
    }
  }
  return cells;
}

/** Whether the push of a session's last change may still be on its way. */
export function isInFlight(context: Context, { changedAtMs }: SyncEntry): boolean {
  return context.elapsedMs() - changedAtMs < context.limits.auditGraceMs;
}

/** A list entry with a zero digest, which tells the peer to skip the session in this round. */
export function skipEntry(session: SessionId): DigestEntry {
  return { session, a: 0, b: 0 };
}

export function isSkipEntry({ a, b }: DigestEntry): boolean {
  return a === 0 && b === 0;
}
