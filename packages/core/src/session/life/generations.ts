/**
 * Sessions that can be deleted and created again under one id, such as the keys of a Redis client.
 *
 * Each creation begins a generation, named by its clock. A deletion ends every generation that
 * began before it, on any node. So a later creation survives it, and a later write to an ended
 * generation does not.
 *
 *   node A   ├─ generation 10 ── DEL 30          ├─ generation 50 ────
 *   node B   ├─ generation 10 ───────── write 40 (dropped)
 *
 * A generation has its entries under `/@<clock>`, and its expiry in the field `g.<clock>`. Each
 * node drops both once it has ended, so the session does not grow. Generations that were live at
 * the same time are merged into one visible value.
 *
 * Entries without that prefix form the *plain* generation, the only one of some stored keys.
 * It began at clock 0, or with the first provisional session after the last deletion.
 */
import { compareStamps, type Hlc, HLC_ZERO, isHlc, type Millis, type Stamp } from "../../ids.js";
import type { Envelope } from "../../messages.js";
import { EXACT_END, LIFE_START } from "./field-names.js";

type NamedFields = Envelope["named"];

/**
 * The prefix of the metadata field for each creation (generation) of a key. Its value is `[start,
 * end, time to live]`. An end of 0 means never, and a time to live of 0 means that none was set.
 */
export const GENERATION_FIELD_PREFIX = "g.";
/** The field with the clock up to which a key's creations have ended, as by a deletion. */
export const ENDED_UP_TO_FIELD = "ended";
/**
 * The field with the time until which a deletion is remembered. By then, older copies have expired.
 */
export const KEPT_UNTIL_FIELD = "kept";

const KEY_PREFIX = "/@";

export interface Generation {
  readonly createdHlc: Hlc;
  /** The prefix of this generation's entries, such as `/@1a2b`. Empty for the plain generation. */
  readonly prefix: string;
  readonly startMs: Millis;
  /** When the generation expires. Infinite for never. */
  readonly endMs: Millis;
  readonly ttlMs: Millis | undefined;
  /** The stamp of the commit that set this generation's expiry, if one did. */
  readonly stamp: Stamp | undefined;
}

/** A key's generations (one for each time it was created), parsed from its metadata. */
export interface Generations {
  readonly ended: Hlc | undefined;
  /** The creations of the key that have not ended, newest first. A deleted key has none. */
  readonly all: readonly Generation[];
  /**
   * The creations whose content is visible: the newest, and those still live when the next began.
   */
  readonly shown: readonly Generation[];
  /** The key's expiry, as it was last set. Infinite for never, and 0 for a deleted key. */
  readonly endMs: Millis;
  readonly ttlMs: Millis | undefined;
  readonly keptUntilMs: Millis;
}

/** Every read checks expiry, so the fields are parsed only once. */
const parsed = new WeakMap<NamedFields, Generations>();

export function hasGenerations(fields: NamedFields): boolean {
  return fields.size > 0 && fields.has(KEPT_UNTIL_FIELD);
}

/** Parses a key's creations (generations) from its metadata. Undefined for an ordinary session. */
export function generationsIn(fields: NamedFields): Generations | undefined {
  if (!hasGenerations(fields)) return undefined;
  let generations = parsed.get(fields);
  if (!generations) parsed.set(fields, (generations = parse(fields)));
  return generations;
}

export function isDeleted(fields: NamedFields): boolean {
  return generationsIn(fields)?.all.length === 0;
}

/** Whether the key was created or deleted after this clock. */
export function hasGenerationAfter(fields: NamedFields, hlc: Hlc): boolean {
  const generations = generationsIn(fields);
  return Math.max(generations?.ended ?? 0, generations?.all[0]?.createdHlc ?? 0) > hlc;
}

function parse(fields: NamedFields): Generations {
  const ended = endedUpToIn(fields);
  const plain = plainGenerationIn(fields, ended);
  const all = plain ? [plain] : [];
  for (const [name, { value, stamp }] of fields) {
    const createdHlc = parseClockSuffix(GENERATION_FIELD_PREFIX, name);
    if (createdHlc === undefined || createdHlc <= (ended ?? -1) || !isGenerationValue(value))
      continue;
    const [startMs, endMs, ttlMs] = value;
    all.push({
      createdHlc,
      prefix: prefixOf(createdHlc),
      startMs,
      endMs: endMs || Number.POSITIVE_INFINITY,
      ttlMs,
      stamp: ttlMs > 0 ? stamp : undefined,
    });
  }
  all.sort((a, b) => b.createdHlc - a.createdHlc || b.prefix.length - a.prefix.length);
  const shown: Generation[] = [];
  let startMs = Number.NEGATIVE_INFINITY;
  let last: Generation | undefined;
  for (const each of all) {
    if (each.endMs <= startMs) continue;
    shown.push(each);
    startMs = each.startMs;
    if (each.stamp && (!last?.stamp || compareStamps(each.stamp, last.stamp) > 0)) last = each;
  }
  const endMs = all.length === 0 ? 0 : (last?.endMs ?? Number.POSITIVE_INFINITY);
  return {
    ended,
    all,
    shown,
    endMs,
    ttlMs: last?.ttlMs,
    keptUntilMs: numberIn(fields, KEPT_UNTIL_FIELD),
  };
}

function plainGenerationIn(fields: NamedFields, ended: Hlc | undefined): Generation | undefined {
  let createdHlc = ended === undefined ? HLC_ZERO : undefined;
  for (const name of ended === undefined ? [] : fields.keys()) {
    const since = parseClockSuffix(LIFE_START, name);
    // Ignore a reuse of the id with a start time of 0: it only changed a writer id, and did not
    // create the key.
    const isLater = since !== undefined && since > (ended as Hlc) && numberIn(fields, name) > 0;
    if (isLater && since < (createdHlc ?? Number.POSITIVE_INFINITY)) createdHlc = since;
  }
  if (createdHlc === undefined) return undefined;
  const end = fields.get(EXACT_END);
  const stamp = end && end.stamp.hlc >= createdHlc ? end.stamp : undefined;
  const endMs = (stamp && numberIn(fields, EXACT_END)) || Number.POSITIVE_INFINITY;
  const startMs = numberIn(fields, LIFE_START + createdHlc);
  return { createdHlc, prefix: "", startMs, endMs, ttlMs: undefined, stamp };
}

/** Whether the field `name` belongs to a creation of the key that has ended in `a` or `b`. */
export function isEndedField(name: string, a: NamedFields, b: NamedFields): boolean {
  const createdHlc = parseClockSuffix(GENERATION_FIELD_PREFIX, name);
  return (
    createdHlc !== undefined && createdHlc <= Math.max(endedUpToIn(a) ?? -1, endedUpToIn(b) ?? -1)
  );
}

/** The clock up to which all creations of a key have ended, as by a deletion. Undefined if none. */
export function endedUpToIn(fields: NamedFields): Hlc | undefined {
  const value = fields.size > 0 ? fields.get(ENDED_UP_TO_FIELD)?.value : undefined;
  return isHlc(value) ? value : undefined;
}

/** Whether an entry belongs to a creation of the key at or before `ended`, and can be dropped. */
export function isEndedEntry(raw: unknown, ended: Hlc): boolean {
  if (!Array.isArray(raw) || typeof raw[0] !== "string") return false;
  const prefix = generationPrefixIn(raw[0]);
  return (
    (prefix === "" ? Number(raw[1]) : Number.parseInt(prefix.slice(KEY_PREFIX.length), 36)) <= ended
  );
}

/**
 * The prefix that ties an entry's key to one creation of a sidecar's key, such as `/@1a2b`. Empty
 * if there is none.
 */
export function generationPrefixIn(key: string): string {
  if (!key.startsWith(KEY_PREFIX)) return "";
  const end = key.indexOf("/", 1);
  return end < 0 ? key : key.slice(0, end);
}

export function prefixOf(createdHlc: Hlc): string {
  return KEY_PREFIX + createdHlc.toString(36);
}

function parseClockSuffix(prefix: string, name: string): Hlc | undefined {
  const clock = name.startsWith(prefix) ? Number(name.slice(prefix.length)) : undefined;
  return isHlc(clock) ? clock : undefined;
}

function numberIn(fields: NamedFields, name: string): number {
  const value = fields.get(name)?.value;
  return typeof value === "number" && Number.isFinite(value) ? value : 0;
}

function isGenerationValue(value: unknown): value is [Millis, Millis, Millis] {
  return Array.isArray(value) && value.length >= 3 && value.every(Number.isFinite);
}
