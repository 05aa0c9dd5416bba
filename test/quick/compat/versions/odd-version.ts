/**
 * A made-up version that writes some sessions in a form which this one cannot read: what a newer version
 * may do, or one with a bug.
 */
import type { SessionId } from "@session-mesh/core";
import { CODES, type Dialect } from "@session-mesh/sim";
import { pack, unpack } from "msgpackr";

/** The kind of item in which this version passes on what it cannot read. */
const UNREADABLE = 4;
const TOMBSTONE = 0;

/** Where the items of a message stand. */
const PLACES = new Map([
  [CODES.push, 3],
  [CODES.sync, 2],
  [CODES.pulled, 2],
]) as ReadonlyMap<unknown, number>;

type Wire = unknown[];

/** Speaks so of these sessions. */
export function oddVersion(...sessions: SessionId[]): Dialect {
  const isOdd = (item: Wire): boolean =>
    sessions.includes(item[0] as SessionId) && item[1] !== TOMBSTONE;
  const made = (item: Wire): Wire => (isOdd(item) ? item.with(2, { envelope: item[2] }) : item);
  const read = (item: Wire): Wire => {
    if (!isOdd(item) || item[1] !== UNREADABLE) return item;
    const inner = unpack(item[3] as Uint8Array) as Wire;
    return inner.with(2, (inner[2] as { envelope: unknown }).envelope);
  };
  return {
    said: (frame) => [translated(frame, made)],
    heard: (frame) => translated(frame, read),
  };
}

function translated(frame: Uint8Array, translate: (item: Wire) => Wire): Uint8Array {
  const wire = unpack(frame) as Wire;
  const place = PLACES.get(wire[0]);
  const items = place === undefined ? undefined : (wire[place] as Wire | null);
  if (place === undefined || !items) return frame;
  const isOne = wire[0] === CODES.pulled;
  wire[place] = isOne ? translate(items) : items.map((item) => translate(item as Wire));
  return new Uint8Array(pack(wire));
}
