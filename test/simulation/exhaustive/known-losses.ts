/**
 * The two races after a deletion in which a write is lost although no merge rule says so. Both are
 * under "Races in lists and deleted objects" in docs/internals/CONVERGENCE.md.
 * The search counts them.
 */
import type { Scope } from "./scopes.js";
import { type Committed, includes } from "./steps.js";

/** Whether the concurrent request `other` may remove a fact of `writer` in one of these races. */
export function isKnownLoss(
  scope: Scope,
  operations: readonly Committed[],
  writer: Committed,
  other: Committed,
  fact: string,
): boolean {
  if (other.number < writer.number) return false;
  if (isAssignment(scope, writer) && editsRemains(scope, operations, other)) return true;
  return clearsLateChange(operations, other, fact);
}

/**
 * Whether a request has read only what survived a concurrent deletion of an object or list. Its
 * change then starts that collection again, which replaces an assigned value.
 */
function editsRemains(
  scope: Scope,
  operations: readonly Committed[],
  { read }: Committed,
): boolean {
  const seen = operations.filter((operation) => includes(read, operation));
  const recreates = (deletion: Committed, other: Committed): boolean =>
    includes(other.read, deletion) ||
    (isAssignment(scope, other) && !includes(deletion.read, other));
  return seen.some(
    (deletion) => deletion.name === "delete" && !seen.some((other) => recreates(deletion, other)),
  );
}

/**
 * Whether a request creates a deleted object again while its node hides a late change to the field
 * of `fact`. Its commit then deletes that field, even if another request has just set it.
 */
function clearsLateChange(
  operations: readonly Committed[],
  request: Committed,
  fact: string,
): boolean {
  if (request.read.text.includes(`"${fact.split(".")[0]}":`)) return false;
  const isInField = (each: string): boolean => each.split("=")[0] === fact.split("=")[0];
  const held = operations.filter((each) => each !== request && includes(request.copy, each));
  return held.some(
    (deletion) =>
      deletion.name === "delete" &&
      deletion.removed.some(isInField) &&
      held.some(
        (change) =>
          change.added.some(isInField) &&
          !includes(change.read, deletion) &&
          !includes(deletion.read, change),
      ),
  );
}

function isAssignment({ data }: Scope, { name }: Committed): boolean {
  return data.edits[name]?.isAssignment === true;
}
