/** Compares what one copy shows with what the requests of its history wrote and removed. */
import { dominates } from "@session-mesh/core";
import { type Copy, IDLE_MS, isDestroyed } from "./engine.js";
import type { Scope } from "./scopes.js";
import type { Committed } from "./steps.js";
import { Violation } from "./violation.js";

/** The operations so far, beginning with the creation, and the time. */
export interface History {
  readonly scope: Scope;
  readonly operations: readonly Committed[];
  readonly nowMs: number;
}

/** Longer than the idle time, even if a touch is rounded up. */
const SURELY_IDLE_MS = 1.1 * IDLE_MS;

/** Calls `onExcused` for each assigned value that is lost to the remains of a deleted one. */
export function checkValue(history: History, copy: Copy, onExcused: () => void): void {
  const { scope, operations } = history;
  const { facts, text } = copy;
  for (const [at, fact] of facts.entries()) {
    if (facts.indexOf(fact) < at) throw new Violation("invented", `${text} has ${fact} twice.`);
    if (!operations.some(({ added }) => added.includes(fact)))
      throw new Violation("invented", `${text} has ${fact}.`);
  }
  if (scope.waitsMax > 0) return checkExpired(history, copy);

  const merged = operations.filter((operation) => includes(copy, operation));
  for (const operation of merged) {
    const unseen = merged.filter(
      (other) => other !== operation && !includes(operation.read, other),
    );
    for (const fact of operation.removed) {
      if (facts.includes(fact) && !unseen.some((other) => mayRestore(scope, other, fact)))
        throw new Violation("removed", `${text} has ${fact}.`);
    }
    for (const fact of operation.added) {
      if (facts.includes(fact) || unseen.some((other) => mayRemove(scope, other, operation, fact)))
        continue;
      const isExcused =
        scope.data.edits[operation.name]?.isAssignment &&
        unseen.some((other) => other.number > operation.number && editsRemains(history, other));
      if (!isExcused) throw new Violation("lost", `${text} lacks ${fact}.`);
      onExcused();
    }
  }
}

/**
 * Whether a request has read only what survived a concurrent deletion of an object or list. Its
 * change then starts that collection again (LIMITS.md, "Concurrent writes").
 */
function editsRemains({ scope, operations }: History, { read }: Committed): boolean {
  const seen = operations.filter((operation) => includes(read, operation));
  const recreates = (deletion: Committed, other: Committed): boolean =>
    includes(other.read, deletion) ||
    (scope.data.edits[other.name]?.isAssignment === true && !includes(deletion.read, other));
  return seen.some(
    (deletion) => deletion.name === "delete" && !seen.some((other) => recreates(deletion, other)),
  );
}

/** Where sessions expire, the writes within the idle time must show once the nodes agree. */
export function checkRecentWrites({ scope, operations, nowMs }: History, agreed: Copy): void {
  if (isDestroyed(agreed)) return;
  const facts = agreed.endMs > nowMs ? agreed.facts : [];
  for (const operation of operations) {
    if (operation.nowMs <= nowMs - IDLE_MS) continue;
    const others = operations.filter((other) => other !== operation);
    for (const fact of operation.added) {
      if (
        !facts.includes(fact) &&
        !others.some((other) => mayRemove(scope, other, operation, fact))
      )
        throw new Violation("lost", `After an exchange of copies, ${fact} is gone.`);
    }
  }
}

function checkExpired({ operations, nowMs }: History, { facts, text, endMs }: Copy): void {
  const afterPause = operations.findLastIndex(
    (operation, n) => n > 0 && operation.nowMs - operations[n - 1]!.nowMs > SURELY_IDLE_MS,
  );
  if (afterPause < 0 || endMs <= nowMs) return;
  const expired = operations.slice(0, afterPause).flatMap(({ added }) => added);
  const fact = facts.find((each) => expired.includes(each));
  if (fact) throw new Violation("expired", `${text} has ${fact}.`);
}

function includes({ revisions }: Copy, { item }: Committed): boolean {
  const commit = item.kind === "delta" ? item.commit : undefined;
  return commit !== undefined && dominates(revisions, [commit.author, commit.rev]);
}

/** A write to a group writes all that it has read of the group again (M15). */
function mayRestore({ groups }: Scope, { read, removed }: Committed, fact: string): boolean {
  return groups.length > 0 && read.facts.includes(fact) && !removed.includes(fact);
}

function mayRemove({ data }: Scope, other: Committed, writer: Committed, fact: string): boolean {
  if (other.name === "del" || other.removed.includes(fact)) return true;
  if (data.edits[other.name]?.supersedes?.test(fact.split("=")[0]!)) return true;
  // A concurrent deletion or start of a collection replaces an assigned value whole (M14).
  const isAssigned = data.edits[writer.name]?.isAssignment === true || writer.name === "create";
  const isWhole = other.name === "delete" || !other.read.text.includes(`"${fact.split(".")[0]}":`);
  return isAssigned && isWhole && fact.includes(".") && !includes(other.read, writer);
}
