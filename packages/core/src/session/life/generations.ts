/**
 * Sessions that can be deleted and created again under one id, such as the keys of a Redis client.
 *
 * Each creation begins a generation, named by its clock. A deletion ends every generation that began
 * before it, on any node. So a later creation survives it, and a later write to an ended generation
 * does not (M9).
 *
 *   node A   ├─ generation 10 ── DEL 30          ├─ generation 50 ────
 *   node B   ├─ generation 10 ───────── write 40 (dropped)
 *
 * A generation has its entries under `/@<clock>`, and its expiry in the field `g.<clock>`. Each node
 * drops both once it has ended, so the session does not grow. Generations that were live at the same
 * time show as one value.
 *
 * Entries without that prefix are the plain generation, which is all that version 0.5 writes. It
 * began at 0, or with the first stand-in after the last deletion.
 */
import { compareStamps, type Hlc, HLC_ZERO, isHlc, type Millis, type Stamp } from "../../ids.js";
import type { Envelope } from "../../messages.js";
import { EXACT_END, LIFE_START } from "./field-names.js";

type NamedFields = Envelope["named"];

/** `[start, end, time to live]`. An end of 0 is never; a time to live of 0 says that none was set. */
export const GENERATION = "g.";
/** The clock up to which generations have ended. */
export const ENDED = "ended";
/**
 * Until when a deleted session is kept as proof of the deletion. No deleted copy is live after
 * that.
 */
export const KEPT = "kept";

const KEY_PREFIX = "/@";

export interface Generation {
  readonly born: Hlc;
  /** What the keys of its entries begin with. */
  readonly prefix: string;
  readonly startMs: Millis;
  /** Infinite for never. */
  readonly endMs: Millis;
  readonly ttlMs: Millis | undefined;
  /** The commit that set its expiry, if one did. */
  readonly stamp: Stamp | undefined;
}

/** What an envelope says about generations. */
export interface Generations {
  readonly ended: Hlc | undefined;
  /** The generations that have not ended, newest first. A deleted session has none. */
  readonly all: readonly Generation[];
  /** The newest generation, and the earlier ones that had not expired when the next began. */
  readonly shown: readonly Generation[];
  /** The expiry that was set last (M10). Infinite for never, and 0 for a deleted session. */
  readonly endMs: Millis;
  readonly ttlMs: Millis | undefined;
  readonly keptUntilMs: Millis;
}

/** Every read checks expiry, so the fields are parsed only once. */
const parsed = new WeakMap<NamedFields, Generations>();

export function hasGenerations(fields: NamedFields): boolean {
  return fields.size > 0 && fields.has(KEPT);
}

/** Undefined for a session that has only ever been plain. */
export function generationsIn(fields: NamedFields): Generations | undefined {
  if (!hasGenerations(fields)) return undefined;
  let generations = parsed.get(fields);
  if (!generations) parsed.set(fields, (generations = parse(fields)));
  return generations;
}

export function isDeleted(fields: NamedFields): boolean {
  return generationsIn(fields)?.all.length === 0;
}

/** Whether a generation began or ended after this clock. */
export function hasGenerationAfter(fields: NamedFields, hlc: Hlc): boolean {
  const generations = generationsIn(fields);
  return Math.max(generations?.ended ?? 0, generations?.all[0]?.born ?? 0) > hlc;
}

function parse(fields: NamedFields): Generations {
  const ended = endedIn(fields);
  const plain = plainIn(fields, ended);
  const all = plain ? [plain] : [];
  for (const [name, { value, stamp }] of fields) {
    const born = clockAfter(GENERATION, name);
    if (born === undefined || born <= (ended ?? -1) || !isTimes(value)) continue;
    const [startMs, endMs, ttlMs] = value;
    all.push({
      born,
      prefix: prefixOf(born),
      startMs,
      endMs: endMs || Number.POSITIVE_INFINITY,
      ttlMs,
      stamp: ttlMs > 0 ? stamp : undefined,
    });
  }
  all.sort((a, b) => b.born - a.born || b.prefix.length - a.prefix.length);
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
  return { ended, all, shown, endMs, ttlMs: last?.ttlMs, keptUntilMs: numberIn(fields, KEPT) };
}

function plainIn(fields: NamedFields, ended: Hlc | undefined): Generation | undefined {
  let born = ended === undefined ? HLC_ZERO : undefined;
  for (const name of ended === undefined ? [] : fields.keys()) {
    const since = clockAfter(LIFE_START, name);
    // A life that starts at 0 only continues the one before it.
    const isLater = since !== undefined && since > (ended as Hlc) && numberIn(fields, name) > 0;
    if (isLater && since < (born ?? Number.POSITIVE_INFINITY)) born = since;
  }
  if (born === undefined) return undefined;
  const end = fields.get(EXACT_END);
  const stamp = end && end.stamp.hlc >= born ? end.stamp : undefined;
  const endMs = (stamp && numberIn(fields, EXACT_END)) || Number.POSITIVE_INFINITY;
  const startMs = numberIn(fields, LIFE_START + born);
  return { born, prefix: "", startMs, endMs, ttlMs: undefined, stamp };
}

/** Whether a field belongs to a generation that has ended by either of two envelopes. */
export function isEndedField(name: string, a: NamedFields, b: NamedFields): boolean {
  const born = clockAfter(GENERATION, name);
  return born !== undefined && born <= Math.max(endedIn(a) ?? -1, endedIn(b) ?? -1);
}

/** The clock up to which generations have ended, if any has. */
export function endedIn(fields: NamedFields): Hlc | undefined {
  const value = fields.size > 0 ? fields.get(ENDED)?.value : undefined;
  return isHlc(value) ? value : undefined;
}

/** Whether an entry can never be shown again. */
export function isEndedEntry(raw: unknown, ended: Hlc): boolean {
  if (!Array.isArray(raw) || typeof raw[0] !== "string") return false;
  const prefix = prefixIn(raw[0]);
  return (
    (prefix === "" ? Number(raw[1]) : Number.parseInt(prefix.slice(KEY_PREFIX.length), 36)) <= ended
  );
}

/** The part of a key that names its generation; empty for the plain one. */
export function prefixIn(key: string): string {
  if (!key.startsWith(KEY_PREFIX)) return "";
  const end = key.indexOf("/", 1);
  return end < 0 ? key : key.slice(0, end);
}

export function prefixOf(born: Hlc): string {
  return KEY_PREFIX + born.toString(36);
}

function clockAfter(prefix: string, name: string): Hlc | undefined {
  const clock = name.startsWith(prefix) ? Number(name.slice(prefix.length)) : undefined;
  return isHlc(clock) ? clock : undefined;
}

function numberIn(fields: NamedFields, name: string): number {
  const value = fields.get(name)?.value;
  return typeof value === "number" && Number.isFinite(value) ? value : 0;
}

function isTimes(value: unknown): value is [Millis, Millis, Millis] {
  return Array.isArray(value) && value.length >= 3 && value.every(Number.isFinite);
}
