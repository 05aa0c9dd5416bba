/** Shows a session's value, and marks the parts that other nodes lack. */
import type { JsonValue } from "@session-mesh/core";
import { textOf } from "../../../sources/changes.js";

interface Properties {
  readonly value: JsonValue | undefined;
  /** The same field on the other nodes. */
  readonly others: readonly (JsonValue | undefined)[];
  /** The colour of the side that wrote the value, or each item of a list. */
  readonly tints: readonly (string | undefined)[];
}

/** Lists are marked item by item. */
export function Value({ value, others, tints }: Properties): preact.JSX.Element {
  if (value === undefined) return <span class="quiet">–</span>;
  const isOwn = (part: JsonValue): boolean => {
    const text = JSON.stringify(part);
    return others.some((other) => !partsOf(other).some((each) => JSON.stringify(each) === text));
  };
  const show = (part: JsonValue, index: number): preact.JSX.Element => {
    const tint = tints[index];
    if (tint) {
      return (
        <mark class="tinted" style={{ "--tint": tint }}>
          {textOf(part)}
        </mark>
      );
    }
    return isOwn(part) ? <mark>{textOf(part)}</mark> : <span>{textOf(part)}</span>;
  };
  if (Array.isArray(value)) {
    if (value.length === 0) return <span class="quiet">empty</span>;
    return (
      <ul class="items">
        {value.map((item, index) => (
          <li key={index}>{show(item, index)}</li>
        ))}
      </ul>
    );
  }
  return show(value, 0);
}

function partsOf(value: JsonValue | undefined): readonly JsonValue[] {
  if (value === undefined) return [];
  return Array.isArray(value) ? value : [value];
}
