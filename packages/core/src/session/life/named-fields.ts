/**
 * The extension fields of a session's metadata. Each field carries its merge rule (`join`), so a
 * version that does not know a field can still merge and replicate it.
 */
import { compareStamps, HLC_ZERO, type Stamp, type WriterId } from "../../ids.js";
import type { Envelope, NamedField, ShellFields } from "../../messages.js";
import { endedUpToIn, isEndedField } from "./generations.js";

/** The extension fields of a session's metadata, by name. */
export type NamedFields = Envelope["named"];

/** The empty map, shared by all sessions that have no extension fields. */
export const NO_FIELDS: NamedFields = new Map();

/** A placeholder stamp for `min` and `max` fields, which merge by value and not by time. */
export const NO_STAMP: Stamp = { hlc: HLC_ZERO, writer: 0 as WriterId };

/** A copy with some parts replaced. Spelled out, because a spread takes microseconds in V8. */
export function replaced(envelope: Envelope, parts: Partial<Envelope>): Envelope {
  return {
    createdAtMs: parts.createdAtMs ?? envelope.createdAtMs,
    absoluteExpiresAtMs: parts.absoluteExpiresAtMs ?? envelope.absoluteExpiresAtMs,
    idleMs: parts.idleMs ?? envelope.idleMs,
    idleStamp: parts.idleStamp ?? envelope.idleStamp,
    touchedAtMs: parts.touchedAtMs ?? envelope.touchedAtMs,
    revisions: parts.revisions ?? envelope.revisions,
    named: parts.named ?? envelope.named,
  };
}

/** The fields of both maps. For a name that is in both, `above` wins. */
export function overlay(
  below: NamedFields | undefined,
  above: NamedFields | undefined,
): NamedFields | undefined {
  return below && above ? new Map([...below, ...above]) : (below ?? above);
}

/**
 * The estimated bytes of one stored field without its name: merge rule, stamp and a short value.
 */
const FIELD_BYTES = 28;

/** The estimated stored size of a session's extension fields. */
export function sizeOfFields(fields: NamedFields): number {
  if (fields === NO_FIELDS) return 0;
  let size = 0;
  for (const [name, { value }] of fields) {
    size += FIELD_BYTES + name.length + (typeof value === "string" ? value.length : 0);
  }
  return size;
}

export function pick(fields: NamedFields, names: readonly string[]): NamedFields {
  const picked = new Map<string, NamedField>();
  for (const name of names) {
    const field = fields.get(name);
    if (field) picked.set(name, field);
  }
  return picked;
}

export function stampFields(fields: ShellFields, stamp: Stamp): NamedFields {
  const stamped = new Map<string, NamedField>();
  for (const [name, { join, value }] of fields) {
    stamped.set(name, { join, value, stamp: join === "last" ? stamp : NO_STAMP });
  }
  return stamped;
}

export function maxField(value: number | string): NamedField {
  return { join: "max", value, stamp: NO_STAMP };
}

export function withExtensionFields(envelope: Envelope, fields: NamedFields): Envelope {
  const named = joinFields(envelope.named, fields);
  return named === envelope.named ? envelope : replaced(envelope, { named });
}

/**
 * Merges two sets of extension fields, and drops those that describe a creation of a key which has
 * ended, as by a deletion. Returns `a` if `b` adds nothing.
 */
export function joinFields(a: NamedFields, b: NamedFields): NamedFields {
  if (a === b) return a;
  let joined: Map<string, NamedField> | undefined;
  for (const [name, field] of b) {
    const own = a.get(name);
    const hasNewData = own === undefined ? !isEndedField(name, a, b) : !winsOver(own, field);
    if (hasNewData) (joined ??= new Map(a)).set(name, field);
  }
  if (!joined || endedUpToIn(joined) === endedUpToIn(a)) return joined ?? a;
  for (const name of joined.keys()) if (isEndedField(name, a, b)) joined.delete(name);
  return joined;
}

/** Whether `a` wins when it is merged with `b`. */
function winsOver(a: NamedField, b: NamedField): boolean {
  if (a.join !== b.join) return a.join < b.join;
  const byStamp = compareStamps(a.stamp, b.stamp);
  if (a.join === "last" && byStamp !== 0) return byStamp > 0;
  const byValue = compareValues(a.value, b.value) * (a.join === "min" ? -1 : 1);
  return (byValue || byStamp) >= 0;
}

/** Numbers compare by value. Everything else, NaN included, compares by its canonical text. */
function compareValues(a: unknown, b: unknown): number {
  if (a === b) return 0;
  if (typeof a === "number" && typeof b === "number" && a < b) return -1;
  if (typeof a === "number" && typeof b === "number" && a > b) return 1;
  const [x, y] = [canonical(a), canonical(b)];
  return x < y ? -1 : x > y ? 1 : 0;
}

/** One text for each plain value, whatever the order of its keys. Part of the digest's format. */
export function canonical(value: unknown): string {
  if (value instanceof Uint8Array) return `b${value.join(",")}`;
  if (Array.isArray(value)) return `[${value.map(canonical).join(",")}]`;
  if (typeof value === "string") return JSON.stringify(value);
  if (typeof value !== "object" || value === null) return `${typeof value}${String(value)}`;
  const entries = Object.entries(value)
    .sort(([x], [y]) => (x < y ? -1 : 1))
    .map(([key, inner]) => `${JSON.stringify(key)}:${canonical(inner)}`);
  return `{${entries.join(",")}}`;
}
