/** Compares what one copy shows with what the requests of its history wrote and removed. */
import { IN_ELEMENT } from "./data.js";
import { type Copy, IDLE_MS, isDestroyed } from "./engine.js";
import { isKnownLoss } from "./known-losses.js";
import type { Scope } from "./scopes.js";
import { type Committed, includes } from "./steps.js";
import { Violation } from "./violation.js";

/** The operations so far, beginning with the creation, and the time. */
export interface History {
  readonly scope: Scope;
  readonly operations: readonly Committed[];
  readonly nowMs: number;
}

/** Longer than the idle time, even if a touch is rounded up. */
const SURELY_IDLE_MS = 1.1 * IDLE_MS;

/** Calls `onExcused` for each value that is lost in a race which the manual admits. */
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
      if (facts.includes(fact)) continue;
      const owner = ownerOf(history, operation, fact);
      const removes = (other: Committed): boolean =>
        mayRemove(scope, other, operation, fact) || mayRemove(scope, other, owner, fact);
      if (unseen.some(removes)) continue;
      if (!unseen.some((other) => isKnownLoss(scope, operations, owner, other, fact)))
        throw new Violation("lost", `${text} lacks ${fact}.`);
      onExcused();
    }
  }
}

/** The write whose fate a fact shares. An edit of an assigned list's element ends with that list. */
function ownerOf({ scope, operations }: History, writer: Committed, fact: string): Committed {
  const isAssignment = (other: Committed): boolean =>
    scope.data.edits[other.name]?.isAssignment === true && includes(writer.read, other);
  return (IN_ELEMENT.test(fact) && operations.findLast(isAssignment)) || writer;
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
