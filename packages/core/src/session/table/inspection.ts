/** Checks a table's running totals against its sessions. */
import { type Bytes, type Millis, PARTITION_COUNT, type SessionId } from "../../ids.js";
import { hexOf, PartitionSums } from "./digests.js";
import { SessionDocument } from "../document/document.js";
import type { SessionTable } from "./table.js";
import { categoryOf } from "./usage.js";

/** One session or tombstone in an inspection. */
export interface InspectedCopy {
  /** Equal for equal copies. */
  readonly digest: string;
  /** The size of its document on the wire, or 0 for a tombstone. */
  readonly bytes: Bytes;
  /**
   * When the session expires. Like the digest, this ignores a renewal that is not committed yet.
   */
  readonly expiresAtMs: Millis | undefined;
}

/** The result of an inspection. */
export interface Inspection {
  readonly copies: ReadonlyMap<SessionId, InspectedCopy>;
  /** One line for each running total that differs from its recomputed value. */
  readonly faults: readonly string[];
}

/** Recomputes all running totals. For simulations and tests: it encodes every session. */
export function inspectTable(table: SessionTable): Inspection {
  const sums = table.currentSums();
  const fresh = new PartitionSums();
  const copies = new Map<SessionId, InspectedCopy>();
  const faults: string[] = [];
  for (let partition = 0; partition < PARTITION_COUNT; partition++) {
    for (const { session: id, digest, expiresAtMs } of table.syncEntriesOf(partition)) {
      const item = table.toItem(id);
      const state = item?.kind === "state" ? item : undefined;
      const vector = state && SessionDocument.hydrate(state.update).digestInput(state.envelope);
      const expected = vector ? table.digester.ofSession(id, vector, state.envelope) : digest;
      fresh.change(id, undefined, expected);
      copies.set(id, { digest: hexOf(digest), bytes: state?.update.length ?? 0, expiresAtMs });
      if (hexOf(expected) !== hexOf(digest)) faults.push(`the digest of ${id}`);
    }
  }
  const differing = fresh.differing(sums.toArray());
  if (differing.length > 0) faults.push(`the sums of partitions ${differing.join()}`);
  if (fresh.cells.differing(sums.cells.first(1))?.size !== 0) faults.push("the coded cells");
  if (fresh.count !== sums.count) faults.push(`the count, ${sums.count} for ${fresh.count}`);
  let counted = 0;
  for (const session of table.sessions()) counted += session.countedBytes;
  const { bytes } = table.counts;
  if (counted !== bytes) faults.push(`the bytes, ${bytes} for ${counted}`);
  const categories = Array.from(table.sessions(), categoryOf);
  for (const kind of ["deleted", "cutoffs", "estimated"] as const) {
    const { count } = table[kind];
    const found = categories.filter((each) => each === kind).length;
    if (found !== count) faults.push(`the count of ${kind}, ${count} for ${found}`);
  }
  return { copies, faults };
}
