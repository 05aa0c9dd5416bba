/**
 * Detects conflicts between concurrent writes, for events and metrics.
 *
 * Two writes are concurrent if neither writer had seen the other's. Detection is best effort and
 * never affects the merge: what a writer had seen is known only while the document stays unpacked.
 */
import type { Law } from "../../events.js";
import type { Stamp } from "../../ids.js";
import { versionOf } from "../life/version-vector.js";
import type { Branch, ParsedEntry } from "./entry-tree.js";
import { ORDER_NAME } from "./key-order.js";
import type { Leaf } from "./values.js";
import { compareEntries, type Entry } from "./view.js";
import { isOfAssignment } from "./assignments.js";

/** A conflict between two concurrent writes, and the merge rule that resolved it. */
export interface Merge {
  readonly law: Law;
  /** The path of the conflict. It may hold user data: hash it before it leaves the process. */
  readonly key: string;
  readonly winner: Stamp;
  readonly loser: Stamp;
}

/**
 * Returns the conflict that `entry` caused, if any. Call once for each new attribute or element,
 * after merging it. `branch` is the branch at its key, or the removed element that contains it.
 * `existing` is the previous entry there.
 */
export function conflictOf(
  entries: ReadonlyMap<string, ParsedEntry>,
  entry: ParsedEntry,
  parent: Branch,
  branch: Branch | undefined,
  existing: ParsedEntry | undefined,
): Merge | undefined {
  if (!entry.context || entry.name === ORDER_NAME) return undefined;
  const sibling = parent.lastWritten;
  parent.lastWritten = entry;
  const isElement = branch?.isElement === true;
  if (existing && areConcurrent(entry, existing)) {
    const isAssigned = isOfAssignment(entry) || isOfAssignment(existing);
    const isWhole = isAssigned && entry.leaf.kind === existing.leaf.kind;
    const law = isWhole ? "M2" : ruleForSameKey(isElement, entry.leaf, existing.leaf);
    return report(law, entry, existing, entries.get(entry.key) === entry);
  }
  if (entry.leaf.kind === "cleared") {
    const child = branch?.lastWritten;
    const isConflict = child && child.leaf.kind !== "cleared" && areConcurrent(entry, child);
    return isConflict ? report("M4", entry, child) : undefined;
  }
  if (existing) return undefined;
  const deletion = concurrentDeletion(entries, parent, entry);
  if (deletion) return report("M4", entry, deletion);
  if (!sibling || sibling.leaf.kind === "cleared" || !areConcurrent(entry, sibling)) {
    return undefined;
  }
  if (isElement) return report("M5", entry, sibling);
  return parent.isElement ? report("M7", entry, sibling) : undefined;
}

/** Call once for each new entry of a counter, after it is merged. */
export function counterConflictOf(counter: Branch, entry: ParsedEntry): Merge | undefined {
  for (const cell of counter.cells?.values() ?? []) {
    if (areConcurrent(entry, cell)) return report("M8", entry, cell);
  }
  return undefined;
}

function report(
  law: Law,
  entry: ParsedEntry,
  other: Entry,
  wins = compareEntries(entry, other) > 0,
): Merge {
  const [winner, loser] = wins ? [entry, other] : [other, entry];
  return { law, key: entry.key, winner: stampOf(winner), loser: stampOf(loser) };
}

function areConcurrent(entry: Entry, other: Entry): boolean {
  if (entry.writer === other.writer || !entry.context || !other.context) return false;
  const seen = versionOf(entry.context.seen, other.writer);
  const seenByOther = versionOf(other.context.seen, entry.writer);
  return other.context.rev > seen && entry.context.rev > seenByOther;
}

function ruleForSameKey(isElement: boolean, a: Leaf, b: Leaf): Law {
  if (isElement) return a.kind === b.kind ? "M2" : "M6";
  if (a.kind === "cleared" || b.kind === "cleared") return a.kind === b.kind ? "M2" : "M3";
  if (a.kind !== b.kind) return "M12";
  if (a.kind === "object") return "M1";
  return a.kind === "list" ? "M5" : "M2";
}

function concurrentDeletion(
  entries: ReadonlyMap<string, ParsedEntry>,
  parent: Branch,
  entry: Entry,
): Entry | undefined {
  for (let branch = parent; branch.parent; branch = branch.parent) {
    const own = entries.get(branch.key);
    if (own?.leaf.kind === "cleared" && areConcurrent(entry, own)) return own;
  }
  return undefined;
}

function stampOf({ hlc, writer }: Entry): Stamp {
  return { hlc, writer };
}
