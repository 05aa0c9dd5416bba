/** Which side of a partition wrote each part of a value. */
import type { JsonValue } from "@session-mesh/core";
import { type Change, isEqual } from "../../../sources/changes.js";
import type { Fields } from "../../../sources/moment.js";

/** The changes of one side since the copies were last equal. */
export interface SideWrites {
  readonly nodes: readonly string[];
  readonly writers: string;
  readonly colour: string;
  /** The fields that all sides began with. */
  readonly before: Fields;
  readonly changes: readonly Change[];
}

/** A field of one node's copy. */
interface Cell {
  readonly node: string;
  readonly key: string;
  readonly value: JsonValue | undefined;
}

/** A colour for the value, or for each item of a list. A write colours only one of equal items. */
export function tintsOf(
  sides: readonly SideWrites[],
  { node, key, value }: Cell,
): (string | undefined)[] {
  const parts = Array.isArray(value) ? value : [value];
  const before = sides[0]?.before[key];
  const old = Array.isArray(before) && Array.isArray(value) ? [...before] : [];
  const pending = sides.map(({ nodes, colour, changes }) => ({
    isOwn: nodes.includes(node),
    colour,
    values: changes.flatMap((change) => (change.key === key ? [change.value] : [])),
  }));
  // A copy with the writes of all sides looks the same on every node.
  const isMerged = parts.length >= old.length + pending.flatMap(({ values }) => values).length;
  if (!isMerged) pending.sort((a, b) => Number(b.isOwn) - Number(a.isOwn));
  return parts.map((part, at) => {
    if (take(old, part)) return undefined;
    // The items of one side stay together, so the longest match tells whose item this is.
    const [side] = pending
      .filter(({ values }) => values.some((each) => isEqual(each, part)))
      .toSorted((a, b) => matchCount(b.values, parts, at) - matchCount(a.values, parts, at));
    return side && take(side.values, part) ? side.colour : undefined;
  });
}

type Parts = (JsonValue | undefined)[];

/** Removes a part. Returns whether it was there. */
function take(parts: Parts, part: JsonValue | undefined): boolean {
  const index = parts.findIndex((each) => isEqual(each, part));
  if (index >= 0) parts.splice(index, 1);
  return index >= 0;
}

function matchCount(values: Readonly<Parts>, parts: Readonly<Parts>, from: number): number {
  const count = values.findIndex((each, index) => !isEqual(each, parts[from + index]));
  return count < 0 ? values.length : count;
}
