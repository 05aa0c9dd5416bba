/** What an exhaustive search has shown, and what it has not. */
import { amount, numberText, paragraph } from "../words.js";
import { depthOf, parseScope, type Scope } from "./scopes.js";
import type { Job, Result } from "./search.js";

export interface Searched {
  readonly job: Job;
  readonly result: Result;
  readonly hasPassed: boolean;
}

/** Both known races take this many operations. */
const RACE_DEPTH = 4;

const RACES =
  "Two known races are allowed. In both, a write is lost after a concurrent deletion of an object or list: either a change to what survived replaces an assigned value, or a field is missing after two requests create the object again.";

const NOT_SHOWN =
  "Not shown: longer histories, other operations, more nodes, crashes, wrong clocks, or which of two competing writes wins. `npm run sim` tries those at random.";

export function summaryOf(all: readonly Searched[]): string {
  const passed = all.filter(({ hasPassed }) => hasPassed);
  const total = (name: "histories" | "states" | "waived" | "excused"): number =>
    all.reduce((sum, { result }) => sum + result[name], 0);
  const histories = amount(total("histories"), "history", "histories");
  return [
    ...(passed.length > 0 ? [shownBy(passed)] : []),
    all.some(({ job }) => job.history)
      ? "Only the given history was tried."
      : `Depth: ${depthsText(all.map(({ result }) => result.depth))}. ${deeperThan(all)}`,
    `${RACES} ${racesIn(all, total("excused"))}`,
    ...(total("waived") > 0 ? [waivedText(total("waived"))] : []),
    NOT_SHOWN,
    `${passed.length < all.length ? "FAILED: " : ""}${passed.length} of ${amount(all.length, "scope")} passed, with ${histories} and ${amount(total("states"), "state")}.`,
  ]
    .map((text) => paragraph(text))
    .join("\n\n");
}

function shownBy(passed: readonly Searched[]): string {
  const hasLogouts = passed.some(({ job }) =>
    (parseScope(job.scope) as Scope).actions.includes("destroy"),
  );
  return `Shown in each scope that passed, for any order and repetition of deliveries: the copies end up equal, no value is invented, lost or back after its removal, ${hasLogouts ? "a logout is final, " : ""}and a restart changes nothing. The exceptions follow.`;
}

/** Such as "up to 3 operations in 7 scopes, 2 in 23". */
function depthsText(depths: readonly number[]): string {
  const parts = [...new Set(depths)]
    .sort((a, b) => b - a)
    .map((depth, at) => {
      const scopes = amount(depths.filter((each) => each === depth).length, "scope");
      return `${at === 0 ? amount(depth, "operation") : depth} in ${scopes}`;
    });
  return `up to ${new Intl.ListFormat("en-US").format(parts)}`;
}

function deeperThan(all: readonly Searched[]): string {
  const deep = all.map(({ job }) => depthOf(job.scope, true));
  const next = all.some(({ job }) => job.depth < depthOf(job.scope, true))
    ? `--deep tries ${depthsText(deep)}.`
    : "--deep adds nothing to that, and --depth N goes further.";
  return `${next} Each further operation takes 10 to 40 times as long.`;
}

function racesIn(all: readonly Searched[], count: number): string {
  if (count > 0) return `Histories that met one: ${numberText(count)}.`;
  return all.some(({ result }) => result.depth >= RACE_DEPTH)
    ? "No history met them."
    : `They take ${RACE_DEPTH} operations, so this search did not reach them.`;
}

function waivedText(count: number): string {
  return `Also allowed: in ${amount(count, "history", "histories")} with expiry, or with a write that arrives after a deletion is forgotten, the order of deliveries decides the value. The copies still end up equal.`;
}
