/**
 * An assignment removes the objects that its value lacks, as `cart = {}` removes each line. The
 * merge hides only older entries, and never a counter, so a part of such an object can remain:
 *
 *   A   cart.jam = { name, cents, qty: 0 }; counter("cart", "jam", "qty").increment()
 *   B   cart = {}
 *   merged   cart = { jam: { qty: 1 } }
 *
 * The reverse happens too. A later assignment that still has the line writes it again, except for its
 * counter, which B has cancelled. These functions keep such an object deleted (M18) or whole (M14).
 */
import type { Hlc, WriterId } from "../ids.js";
import { isWithin, PART } from "../session/document/assignments.js";
import type { Operation, Touched } from "../session/document/diff.js";
import type { Content } from "../session/document/values.js";
import { contentOfView, type View } from "../session/document/view.js";
import { covers, isGone, isRecord, replaces, viewOf, type Write } from "./writes.js";

/** Whether a write puts another value in the place of whatever was there. */
function assigns(write: Write): boolean {
  return replaces(write) && write.effect !== "delete";
}

/** At the save of an assignment: the objects of `now` that it removes, but whose counters it leaves. */
export function countedObjectsRemovedBy(
  writes: readonly Write[],
  touched: Touched,
  now: View | undefined,
): View[] {
  return writes
    .filter(assigns)
    .flatMap((write) => objectsMissingFrom(contentOf(touched, write), viewOf(now, write)))
    .filter(holdsCounter);
}

function contentOf(
  { contents }: Touched,
  { names: [attribute, ...names] }: Write,
): Content | undefined {
  return names.reduce(fieldOf, contents.get(attribute));
}

function fieldOf(content: Content | undefined, name: string): Content | undefined {
  return content?.kind === "object" ? content.fields.get(name) : undefined;
}

function objectsMissingFrom(content: Content | undefined, view: View | undefined): View[] {
  if (content?.kind !== "object" || view?.shown !== "object") return [];
  return [...view.fields].flatMap(([name, field]) => {
    if (field.shown !== "object") return [];
    const kept = content.fields.get(name);
    return kept ? objectsMissingFrom(kept, field) : [field];
  });
}

function holdsCounter({ shown, fields }: View): boolean {
  return shown === "counter" || fields.views.some(holdsCounter);
}

/** At the save of an assignment: restarts the counters of the removed objects that it writes again. */
export function restartsOfCounters(
  { writes, before }: { writes: readonly Write[]; before: View | undefined },
  touched: Touched,
  now: View | undefined,
): Operation[] {
  const restarts = (content?: Content, was?: View, is?: View): Operation[] => {
    if (content?.kind !== "object" || was?.shown !== "object" || was === is) return [];
    return [...was.fields].flatMap(([name, field]): Operation[] => {
      const kept = content.fields.get(name);
      if (field.shown !== "counter") return restarts(kept, field, is?.fields.get(name));
      const isNumber =
        kept?.kind === "counter" || (kept?.kind === "scalar" && typeof kept.value === "number");
      const value = field.counter?.value ?? 0;
      return isNumber && isGone(is) ? [{ kind: "start", key: field.key, value }] : [];
    });
  };
  return writes
    .filter(assigns)
    .flatMap((write) =>
      restarts(contentOf(touched, write), viewOf(before, write), viewOf(now, write)),
    );
}

/** At a later save: the removals of the objects that a request changes in place, as deletions. */
export function removalsAround(
  { writes, before }: { writes: readonly Write[]; before: View | undefined },
  theirs: readonly Write[],
  now: View | undefined,
): Write[] {
  return theirs.filter(assigns).flatMap((assignment) =>
    writes.flatMap((write): Write[] => {
      if (!isWithin(write.key, assignment.key)) return [];
      for (let length = assignment.names.length + 1; length < write.names.length; length++) {
        const place = { names: write.names.slice(0, length) as [string, ...string[]] };
        const object = viewOf(before, place);
        if (!object || !isRecord(object) || !isGone(viewOf(now, place))) continue;
        if (writes.some((own) => covers(own, object.key))) return [];
        return [{ ...assignment, ...place, key: object.key, effect: "delete" }];
      }
      return [];
    }),
  );
}

/** After saves have crossed: what remains of the objects that an assignment of either has removed. */
export function remainsOfRemovedObjects(
  mine: readonly Write[],
  theirs: readonly Write[],
  after: View | undefined,
): View[] {
  const contested = (writes: readonly Write[], others: readonly Write[]): Write[] =>
    writes.filter((it) => assigns(it) && others.some(({ names }) => names[0] === it.names[0]));
  const assignments = [...contested(mine, theirs), ...contested(theirs, mine)];
  return [...new Set(assignments.flatMap((write) => remainsIn(viewOf(after, write))))];
}

/** The objects beneath `view` that have lost their own entry, and show only through their fields. */
function remainsIn(view: View | undefined): View[] {
  if (view?.shown !== "object") return [];
  return view.fields.views.flatMap((field) =>
    isRecord(field) && !field.own ? [field] : remainsIn(field),
  );
}

/**
 * After saves have crossed: the counters that the peer's assignment has taken from inner objects
 * which this node has assigned later. Each is written as a plain number with its object's clock, so
 * whatever replaces or deletes that object hides the number too.
 */
export function refillsOfCounters(
  theirs: readonly Write[],
  [before, after]: readonly [View | undefined, View | undefined],
  writer: WriterId,
): Map<Hlc, Operation[]> {
  const byClock = new Map<Hlc, Operation[]>();
  const visit = (was: View, is: View | undefined, isInner: boolean): void => {
    if (was === is || is?.own?.kind !== "object" || is.written.writer !== writer) return;
    for (const [name, field] of was.fields) {
      if (field.shown === "object") visit(field, is.fields.get(name), true);
      if (!isInner || field.shown !== "counter" || is.fields.has(name)) continue;
      const operations = byClock.get(is.written.hlc) ?? [];
      operations.push({ kind: "set", key: field.key, content: contentOfView(field), role: PART });
      byClock.set(is.written.hlc, operations);
    }
  };
  for (const write of theirs.filter(assigns)) {
    const was = viewOf(before, write);
    if (was) visit(was, viewOf(after, write), false);
  }
  return byClock;
}
