/**
 * Fits a request's operations to what other requests have written since its read. The diff cannot
 * do that, because it knows only what was read.
 */
import type { Hlc } from "../../ids.js";
import { clearsOf, type Operation } from "./diff.js";
import type { Entries } from "./entries.js";
import { fieldKey, parseKey } from "./keys.js";
import type { Content } from "./values.js";
import { equalsView, type View } from "./view.js";
import {
  hasLaterCopy,
  isNote,
  isOfAssignment,
  isWithin,
  namesInNote,
  SEEN_STEP,
} from "./wholes.js";

/** What a node knows at the moment of a commit. */
export interface Present {
  /** What the session shows, and would still show after an empty commit. */
  shown(): View | undefined;
  /** False beside a node that ignores notes, since it would show another value. */
  mayWriteNotes(): boolean;
  /** The clock up to which this commit makes the session forget its deletions. */
  readonly forgetsUpTo?: Hlc | undefined;
}

type SetOperation = Extract<Operation, { kind: "set" }>;

export function fitOperations(
  operations: readonly Operation[],
  entries: Entries,
  present: Present,
): readonly Operation[] {
  const fitted = sweepsFor(operations, entries, present);
  for (const operation of operations) {
    if (!("role" in operation) || !isNote(operation.role)) fitted.push(operation);
    else if (operation.kind === "set") {
      if (isStarted(operation, operations, entries, present)) continue;
      fitted.push(present.mayWriteNotes() ? operation : { ...operation, role: undefined });
    } else if (operation.key.endsWith(SEEN_STEP)) {
      // An object that is deleted twice keeps out the fields that either request saw.
      const earlier = entries.seenByDeletion(operation.key.slice(0, -SEEN_STEP.length));
      const names = namesInNote(earlier + (present.mayWriteNotes() ? operation.role : ""));
      fitted.push({ ...operation, role: [...names].join("") });
    } else fitted.push(operation);
  }
  return fitted.concat(keptCopies(fitted, entries, present));
}

/**
 * An element of the earlier of two equal lists shows only while it holds a later value (M5). A
 * deletion in it may take the last one, so the element is written again in its place, without its note.
 */
function keptCopies(
  operations: readonly Operation[],
  entries: Entries,
  present: Present,
): Operation[] {
  const copies = new Set<string>();
  for (const { kind, key } of operations) {
    if ((kind !== "clear" && kind !== "floor") || !key.includes("~@")) continue;
    const keys = parseKey(key)?.keys ?? [];
    for (let i = 1; i < keys.length - 1; i++) {
      const element = entries.get(keys[i] as string);
      const list = entries.get(keys[i - 1] as string);
      if (element && hasLaterCopy(element, list)) copies.add(element.key);
    }
  }
  if (copies.size === 0) return [];
  // The commit moves or removes these itself.
  for (const { kind, key } of operations)
    if (kind === "move" || kind === "clear") copies.delete(key);
  const shown = present.shown();
  return [...copies].flatMap((key): Operation[] => {
    const leaf = entries.get(key)?.leaf;
    if (leaf?.kind !== "slot" || !viewAt(shown, key)) return [];
    return [{ kind: "move", key, position: leaf.position, content: leaf.content }];
  });
}

/** Whether the session already shows the list that `start` begins (M5). */
function isStarted(
  start: SetOperation,
  operations: readonly Operation[],
  entries: Entries,
  present: Present,
): boolean {
  const marker = entries.get(start.key);
  if (marker?.leaf.kind !== "list") return false;
  const list = viewAt(present.shown(), start.key);
  if (list?.shown !== "list" || !list.own) return false;
  if (operations.some(({ kind, key }) => kind === "clear" && isWithin(key, start.key)))
    return false;
  if (marker.role === start.role) return true;
  // A start replaces an assigned list, and may replace the assigned object around it.
  return !isOfAssignment(marker) && equalsView(list, start.content);
}

function viewAt(root: View | undefined, key: string): View | undefined {
  const { steps = [], keys = [] } = parseKey(key) ?? {};
  return steps.reduce((view, step, i) => {
    if (view?.shown === "list") return view.items.find((item) => item.key === keys[i]);
    const isField = view?.shown === "object" && step.kind === "field";
    return isField ? view.fields.get(step.name) : undefined;
  }, root);
}

/** Late changes to a deleted object would show once it exists again, or its note is forgotten. */
function sweepsFor(
  operations: readonly Operation[],
  entries: Entries,
  { forgetsUpTo }: Present,
): Operation[] {
  if (forgetsUpTo === undefined && !operations.some(writesObject)) return [];
  const { lateChanges } = entries;
  if (!lateChanges?.size) return [];
  const written = new Set(
    operations.filter(writesObject).flatMap(({ key, content }) => objectKeysIn(key, content)),
  );
  const isForgotten = (key: string): boolean =>
    (entries.get(key + SEEN_STEP)?.hlc ?? 0) <= (forgetsUpTo ?? -1);
  return [...lateChanges].flatMap(([key, views]) =>
    written.has(key) || isForgotten(key) ? clearsOf(views, entries.hiddenKeys) : [],
  );
}

function writesObject(operation: Operation): operation is SetOperation {
  return operation.kind === "set" && operation.content.kind === "object";
}

function objectKeysIn(key: string, content: Content): string[] {
  if (content.kind !== "object") return [];
  const fields = [...content.fields];
  return [key, ...fields.flatMap(([name, field]) => objectKeysIn(fieldKey(key, name), field))];
}
