/**
 * The envelope of a session: its lifetimes, its revisions, and named fields that core passes on.
 *
 * Each part has its own join, so copies merge to the same envelope in any order. No function here
 * changes its arguments, and each returns the envelope it was given when there is nothing to add.
 */
import {
  compareStamps,
  type Hlc,
  HLC_ZERO,
  hlcToMillis,
  type Millis,
  type Stamp,
  type WriterId,
} from "../ids.js";
import {
  type ChangedFields,
  type Commit,
  type DeltaItem,
  type Envelope,
  hasNoFields,
  type ShellFields,
  type UnknownField,
  type VersionVector,
} from "../messages.js";
import { EXACT_END, LIFE_START } from "./field-names.js";
import { endedIn, generationsIn, hasGenerations, isEndedField } from "./generations.js";

type Fields = Envelope["unknown"];

/** The named fields of most sessions. */
export const NO_FIELDS: Fields = new Map();

/** The stamp of fields whose join ignores when they were written. */
export const NO_STAMP: Stamp = { hlc: HLC_ZERO, writer: 0 as WriterId };

// Version vectors
//
// Immutable arrays `[writer, count, writer, count, …]`, sorted by writer, as on the wire.

/** The vector without writers. */
export const EMPTY_VECTOR: VersionVector = [];

/** The count of `writer`. */
export function versionOf(vector: VersionVector, writer: WriterId): number {
  for (let i = 0; i < vector.length; i += 2) {
    if (vector[i] === writer) return vector[i + 1] as number;
  }
  return 0;
}

/** A copy in which `writer` counts at least `count`, or `vector` itself if it already does. */
export function withVersion(vector: VersionVector, writer: WriterId, count: number): VersionVector {
  let at = 0;
  while (at < vector.length && (vector[at] as number) < writer) at += 2;
  const isListed = at < vector.length && vector[at] === writer;
  if ((isListed ? (vector[at + 1] as number) : 0) >= count) return vector;
  if (vector.length === (isListed ? 2 : 0)) return [writer, count];
  const raised = vector.slice();
  if (isListed) raised[at + 1] = count;
  else raised.splice(at, 0, writer, count);
  return raised;
}

/** The larger count of each writer, or `a` itself if `b` adds nothing. */
export function joinVectors(a: VersionVector, b: VersionVector): VersionVector {
  if (a === b) return a;
  let joined = a;
  for (let i = 0; i < b.length; i += 2) {
    joined = withVersion(joined, b[i] as WriterId, b[i + 1] as number);
  }
  return joined;
}

/** Whether `a` counts at least as much as `b` for every writer. */
export function dominates(a: VersionVector, b: VersionVector): boolean {
  for (let i = 0; i < b.length; i += 2) {
    if (versionOf(a, b[i] as WriterId) < (b[i + 1] as number)) return false;
  }
  return true;
}

/** The entries of `a` that are ahead of `b`. */
export function beyond(a: VersionVector, b: VersionVector): VersionVector {
  const ahead: number[] = [];
  for (let i = 0; i < a.length; i += 2) {
    const writer = a[i] as WriterId;
    const count = a[i + 1] as number;
    if (versionOf(b, writer) < count) ahead.push(writer, count);
  }
  return ahead;
}

// Expiry (P4)

/** A later touch from another node can revive an idle-expired session, but not one that is over. */
export type Lifetime = "live" | "idle-expired" | "over";

/** The parts of an envelope that decide when a session expires. */
export type Lifetimes = Pick<Envelope, "absoluteExpiresAtMs" | "idleMs" | "touchedAtMs"> &
  Partial<Pick<Envelope, "idleStamp" | "unknown">>;

/** When the session was last used, rounded up to a quantum of its idle time. */
export function usedAtMs(envelope: Lifetimes): Millis {
  const generations = envelope.unknown && generationsIn(envelope.unknown);
  if (!generations) return exactUseOf(envelope)?.usedAtMs ?? envelope.touchedAtMs;
  // Generations state their end, which a late write to an ended one must not move.
  const endMs = Math.max(generations.endMs, generations.keptUntilMs);
  return Math.min(endMs, envelope.absoluteExpiresAtMs) - envelope.idleMs;
}

/** Whether `usedAtMs` can differ from `touchedAtMs`. */
export function hasOwnUse(fields: Fields): boolean {
  return hasExactUse(fields) || hasGenerations(fields);
}

/** When the session expires unless it is touched again. */
export function expiresAtMs(envelope: Lifetimes): Millis {
  return Math.min(usedAtMs(envelope) + envelope.idleMs, envelope.absoluteExpiresAtMs);
}

/** The state of the session at `nowMs`. */
export function lifetimeAt(envelope: Lifetimes, nowMs: Millis): Lifetime {
  if (nowMs >= envelope.absoluteExpiresAtMs) return "over";
  return nowMs >= usedAtMs(envelope) + envelope.idleMs ? "idle-expired" : "live";
}

/** When a tombstone can go: any copy that arrives later has expired by its own envelope. */
export function tombstoneForgottenAtMs(absoluteExpiresAtMs: Millis, clockMarginMs: Millis): Millis {
  return absoluteExpiresAtMs + 2 * clockMarginMs;
}

// Local changes

/** Touches are rounded up to this fraction of the idle time, so most requests write nothing. */
const QUANTA_PER_IDLE = 20;

const NOTHING_CHANGED: DeltaItem["fields"] = {};

/** The lifetimes of a new session. */
export interface EnvelopeBirth {
  readonly nowMs: Millis;
  readonly idleMs: Millis;
  readonly absoluteMs: Millis;
  readonly stamp: Stamp;
}

/** What a commit does to the envelope. */
export interface EnvelopeChange {
  readonly idleMs: Millis | undefined;
  readonly fields?: ShellFields | undefined;
  /** Every commit is also a touch. */
  readonly nowMs: Millis;
  readonly stamp: Stamp;
}

/** The envelope of a session created now. */
export function createEnvelope(birth: EnvelopeBirth): Envelope {
  return {
    createdAtMs: birth.nowMs,
    absoluteExpiresAtMs: birth.nowMs + birth.absoluteMs,
    idleMs: birth.idleMs,
    idleStamp: birth.stamp,
    touchedAtMs: touchQuantum(birth.nowMs, birth.idleMs),
    revisions: EMPTY_VECTOR,
    unknown: NO_FIELDS,
  };
}

/** A copy with some parts replaced. Spelled out, because a spread takes microseconds in V8. */
export function replaced(envelope: Envelope, parts: Partial<Envelope>): Envelope {
  return {
    createdAtMs: parts.createdAtMs ?? envelope.createdAtMs,
    absoluteExpiresAtMs: parts.absoluteExpiresAtMs ?? envelope.absoluteExpiresAtMs,
    idleMs: parts.idleMs ?? envelope.idleMs,
    idleStamp: parts.idleStamp ?? envelope.idleStamp,
    touchedAtMs: parts.touchedAtMs ?? envelope.touchedAtMs,
    revisions: parts.revisions ?? envelope.revisions,
    unknown: parts.unknown ?? envelope.unknown,
  };
}

/** The end of the quantum that contains `nowMs`. */
export function touchQuantum(nowMs: Millis, idleMs: Millis): Millis {
  const quantumMs = Math.max(1, Math.floor(idleMs / QUANTA_PER_IDLE));
  return Math.ceil(nowMs / quantumMs) * quantumMs;
}

/** The envelope after a touch at `nowMs`. */
export function withTouch(envelope: Envelope, nowMs: Millis): Envelope {
  const lastMs = touchQuantum(nowMs, envelope.idleMs);
  if (lastMs <= usedAtMs(envelope) || hasGenerations(envelope.unknown)) return envelope;
  const touched = withLaterUse(envelope, lastMs) ?? replaced(envelope, { touchedAtMs: lastMs });
  return withLatestLife(touched);
}

/** What peers need to know of the latest touch. */
export function fieldsOfTouch({ touchedAtMs, unknown }: Envelope): ChangedFields {
  if (!hasExactUse(unknown) && !hasLives(unknown)) return { touchedAtMs };
  return { touchedAtMs, unknown: pick(unknown, [EXACT_USE, ...namesOfLife(unknown)]) };
}

/** The envelope with another idle time. */
export function withIdle(envelope: Envelope, idleMs: Millis, stamp: Stamp): Envelope {
  return idleMs === envelope.idleMs ? envelope : replaced(envelope, { idleMs, idleStamp: stamp });
}

/** The envelope after its writer's commit number `rev`, revisions aside, and what to send peers. */
export function withChange(
  envelope: Envelope,
  { idleMs, fields, nowMs, stamp }: EnvelopeChange,
  rev = 0,
): { envelope: Envelope; changed: DeltaItem["fields"] } {
  const idled = idleMs === undefined ? envelope : withIdle(envelope, idleMs, stamp);
  const exactUse = idled === envelope ? undefined : firstExactUse(envelope, idled, nowMs, rev);
  const written = overlay(exactUse, fields && stampFields(fields, stamp));
  const untouched = withLatestLife(written ? withNamed(idled, written) : idled);
  const touched = withTouch(untouched, nowMs);
  if (touched === envelope && !written) return { envelope, changed: NOTHING_CHANGED };

  const changed = touched === untouched ? {} : fieldsOfTouch(touched);
  if (idled !== envelope) {
    changed.idleMs = idled.idleMs;
    changed.idleStamp = idled.idleStamp;
  }
  const { unknown } = touched;
  const life = hasLives(unknown) ? pick(unknown, namesOfLife(unknown)) : undefined;
  const named = overlay(overlay(written, changed.unknown), life);
  if (named) changed.unknown = named;
  return { envelope: touched, changed };
}

/** The fields of both maps. For a name that is in both, `above` wins. */
export function overlay(below: Fields | undefined, above: Fields | undefined): Fields | undefined {
  return below && above ? new Map([...below, ...above]) : (below ?? above);
}

/** The join, the stamp and a short value of a named field in a record. */
const FIELD_BYTES = 28;

/** About what the named fields take in a record. */
export function sizeOfFields(fields: Fields): number {
  if (fields === NO_FIELDS) return 0;
  let size = 0;
  for (const [name, { value }] of fields) {
    size += FIELD_BYTES + name.length + (typeof value === "string" ? value.length : 0);
  }
  return size;
}

function pick(fields: Fields, names: readonly string[]): Fields {
  const picked = new Map<string, UnknownField>();
  for (const name of names) {
    const field = fields.get(name);
    if (field) picked.set(name, field);
  }
  return picked;
}

function stampFields(fields: ShellFields, stamp: Stamp): Fields {
  const stamped = new Map<string, UnknownField>();
  for (const [name, { join, value }] of fields) {
    stamped.set(name, { join, value, stamp: join === "last" ? stamp : NO_STAMP });
  }
  return stamped;
}

function maxField(value: number | string): UnknownField {
  return { join: "max", value, stamp: NO_STAMP };
}

/** The highest clock in an envelope or in a change to one. The next commit must be above it. */
export function envelopeHlcMax({ idleStamp, unknown }: Partial<Envelope>): Hlc {
  let hlc = idleStamp?.hlc ?? HLC_ZERO;
  if (unknown === undefined || unknown === NO_FIELDS) return hlc;
  for (const { stamp } of unknown.values()) if (stamp.hlc > hlc) hlc = stamp.hlc;
  return hlc;
}

/** The envelope with `hlc` in place of stamps after `limit`. The session's end does not move. */
export function withoutStampsAfter(envelope: Envelope, limit: Hlc, hlc: Hlc): Envelope {
  const lowered = (stamp: Stamp): Stamp => (stamp.hlc > limit ? { ...stamp, hlc } : stamp);
  const fields = [...envelope.unknown].map(
    ([name, field]) => [name, { ...field, stamp: lowered(field.stamp) }] as const,
  );
  return replaced(envelope, {
    createdAtMs: Math.min(envelope.createdAtMs, hlcToMillis(hlc)),
    idleStamp: lowered(envelope.idleStamp),
    unknown: fields.length > 0 ? new Map(fields) : NO_FIELDS,
  });
}

// Merging (M10)

/** The envelope of a session that a peer created, or undefined if the delta is not its first. */
export function envelopeOfBirth(fields: DeltaItem["fields"]): Envelope | undefined {
  const { createdAtMs, absoluteExpiresAtMs, idleMs, idleStamp, touchedAtMs } = fields;
  const isComplete =
    createdAtMs !== undefined &&
    absoluteExpiresAtMs !== undefined &&
    idleMs !== undefined &&
    idleStamp !== undefined &&
    touchedAtMs !== undefined;
  if (!isComplete) return undefined;
  return {
    createdAtMs,
    absoluteExpiresAtMs,
    idleMs,
    idleStamp,
    touchedAtMs,
    revisions: EMPTY_VECTOR,
    unknown: fields.unknown ?? NO_FIELDS,
  };
}

/** The envelope after a peer's delta, revisions aside. */
export function withFields(envelope: Envelope, fields: DeltaItem["fields"]): Envelope {
  if (hasNoFields(fields)) return envelope;
  const changed = replaced(envelope, fields);
  if (!hasLives(envelope.unknown)) return joinEnvelopes(envelope, changed);
  const { touchedAtMs, unknown = NO_FIELDS } = fields;
  // A touch that names no life belongs to the first, because its author knows no other.
  const isOfFirst = touchedAtMs !== undefined && !hasLives(unknown);
  const theirs = isOfFirst ? unknown : joinFields(envelope.unknown, unknown);
  return joinEnvelopes(envelope, replaced(changed, { unknown: theirs }));
}

/** Joins two copies. Commutative, associative and idempotent. */
export function joinEnvelopes(a: Envelope, b: Envelope): Envelope {
  const idleOrder = compareStamps(a.idleStamp, b.idleStamp) || a.idleMs - b.idleMs;
  const later = idleOrder >= 0 ? a : b;
  const joined: Envelope = {
    createdAtMs: Math.min(a.createdAtMs, b.createdAtMs),
    absoluteExpiresAtMs: Math.min(a.absoluteExpiresAtMs, b.absoluteExpiresAtMs),
    idleMs: later.idleMs,
    idleStamp: later.idleStamp,
    touchedAtMs: Math.max(a.touchedAtMs, b.touchedAtMs),
    revisions: joinVectors(a.revisions, b.revisions),
    unknown: joinLives(a, b, joinFields(a.unknown, b.unknown)),
  };
  const isSame =
    a.createdAtMs === joined.createdAtMs &&
    a.absoluteExpiresAtMs === joined.absoluteExpiresAtMs &&
    a.idleMs === joined.idleMs &&
    compareStamps(a.idleStamp, joined.idleStamp) === 0 &&
    a.touchedAtMs === joined.touchedAtMs &&
    a.revisions === joined.revisions &&
    a.unknown === joined.unknown;
  return isSame ? a : joined;
}

function withNamed(envelope: Envelope, fields: Fields): Envelope {
  const unknown = joinFields(envelope.unknown, fields);
  return unknown === envelope.unknown ? envelope : replaced(envelope, { unknown });
}

function joinFields(a: Fields, b: Fields): Fields {
  if (a === b) return a;
  let joined: Map<string, UnknownField> | undefined;
  for (const [name, field] of b) {
    const own = a.get(name);
    const isNews = own === undefined ? !isEndedField(name, a, b) : !prevails(own, field);
    if (isNews) (joined ??= copyOf(a)).set(name, field);
  }
  if (!joined || endedIn(joined) === endedIn(a)) return joined ?? a;
  for (const name of joined.keys()) if (isEndedField(name, a, b)) joined.delete(name);
  return joined;
}

/** Faster than `new Map(fields)`, which goes through the iterator protocol. */
function copyOf(fields: Fields): Map<string, UnknownField> {
  const copy = new Map<string, UnknownField>();
  for (const [name, field] of fields) copy.set(name, field);
  return copy;
}

/** Whether the join of `a` and `b` is `a`. */
function prevails(a: UnknownField, b: UnknownField): boolean {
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

// The exact last use
//
// With an idle time of 30 days, `touchedAtMs` can be a day and a half ahead, and it never shrinks.
// If the idle time is then cut to 2 s, the session would outlive it by that much. So a named field
// carries the last use, until the idle time changes again or a touch passes `touchedAtMs`:
//
//   "<clock of the idle time>/<touchedAtMs at that time>/<last use>/<revision that set it>"
//
// The numbers have a fixed width, so the latest text is the greatest. Older versions pass it on.

const EXACT_USE = "used";
const EXACT_USE_DIGITS = 16;

interface ExactUse {
  readonly idleHlc: number;
  readonly touchedAtMs: Millis;
  readonly usedAtMs: Millis;
  readonly rev: number;
}

/** Every read of a session checks its expiry, so each field is parsed only once. */
const parsedUses = new WeakMap<UnknownField, ExactUse>();

/** Whether the idle time was ever cut so short that the envelope carries an exact last use. */
export function hasExactUse(fields: Fields): boolean {
  return fields !== NO_FIELDS && fields.has(EXACT_USE);
}

/** Whether a writer that had seen these revisions knew of the shorter idle time. */
export function knewIdle(envelope: Envelope, seen: VersionVector): boolean {
  return versionOf(seen, envelope.idleStamp.writer) >= (exactUseOf(envelope)?.rev ?? 0);
}

/** Counts a use at or before `atMs` by a node that did not know of the shorter idle time. */
export function withVagueUse(envelope: Envelope, atMs: Millis): Envelope {
  const lastMs = Math.min(touchQuantum(atMs, envelope.idleMs), envelope.touchedAtMs);
  return lastMs > usedAtMs(envelope) ? (withLaterUse(envelope, lastMs) ?? envelope) : envelope;
}

/** The field to write with a new idle time, if `touchedAtMs` is too far ahead for it. */
function firstExactUse(
  before: Envelope,
  { idleMs, idleStamp, touchedAtMs }: Envelope,
  nowMs: Millis,
  rev: number,
): Fields | undefined {
  const knownMs = hasExactUse(before.unknown) ? usedAtMs(before) : nowMs;
  const lastMs = touchQuantum(Math.max(nowMs, knownMs), idleMs);
  if (lastMs >= touchedAtMs) return undefined;
  return formatUse({ idleHlc: idleStamp.hlc, touchedAtMs, usedAtMs: lastMs, rev });
}

/** Moves the exact use forward. Undefined if `touchedAtMs` has to move instead. */
function withLaterUse(envelope: Envelope, lastMs: Millis): Envelope | undefined {
  const use = exactUseOf(envelope);
  if (!use || lastMs > envelope.touchedAtMs) return undefined;
  const later = formatUse({ ...use, usedAtMs: lastMs });
  return replaced(envelope, { unknown: joinFields(envelope.unknown, later) });
}

function formatUse(use: ExactUse): Fields {
  const text = [use.idleHlc, use.touchedAtMs, use.usedAtMs, use.rev]
    .map((part) => String(part).padStart(EXACT_USE_DIGITS, "0"))
    .join("/");
  return new Map([[EXACT_USE, maxField(text)]]);
}

/** The exact use, if the envelope has one that still applies. */
function exactUseOf(envelope: Lifetimes): ExactUse | undefined {
  const field = envelope.unknown === NO_FIELDS ? undefined : envelope.unknown?.get(EXACT_USE);
  if (typeof field?.value !== "string") return undefined;
  let use = parsedUses.get(field);
  if (!use) {
    const numbers = field.value.split("/").map(Number);
    const [idleHlc = NaN, touchedAtMs = NaN, lastMs = NaN, rev = 0] = numbers;
    use = { idleHlc, touchedAtMs, usedAtMs: lastMs, rev };
    parsedUses.set(field, use);
  }
  const applies =
    use.idleHlc === envelope.idleStamp?.hlc && envelope.touchedAtMs <= use.touchedAtMs;
  return applies && Number.isFinite(use.usedAtMs) ? use : undefined;
}

// Reused ids
//
// PHP and Flask keep using an id after its session expired. The next session must show nothing of
// the previous one, and the previous one must not come back.
//
//   id   ├─ one session ── idle ┄┄┄ expired, dropped      ├─ the next ────
//
// Two sessions that are live at once, begun on both sides of a network cut, are one session.
// `deadMs` is the time by which expiry is certain on every clock within the margin.

/**
 * Whether a delta belongs to this session, and not to an earlier or later one with the same id. If
 * that is in doubt, the node fetches a whole copy, whose times decide.
 */
export function isSurelyOf(
  own: Envelope,
  commit: Commit | undefined,
  clockMarginMs: Millis,
  deadMs: Millis,
): boolean {
  const isSinceBirth = !commit || hlcToMillis(commit.hlc) >= own.createdAtMs - clockMarginMs;
  return isSinceBirth && lifetimeAt(own, deadMs) === "live";
}

/** Which of two copies had ended before the other began, and so gives way to it. */
export function outlived(
  own: Envelope,
  other: Envelope,
  deadMs: Millis,
): "own" | "other" | undefined {
  // A wrong clock can date a session too late. Then both copies are still live, and they merge.
  const isOutlived = (former: Envelope, latter: Envelope): boolean =>
    expiresAtMs(former) <= latter.createdAtMs && lifetimeAt(former, deadMs) !== "live";
  if (isOutlived(own, other)) return "own";
  return isOutlived(other, own) ? "other" : undefined;
}

// Stand-ins (P9)
//
// A stand-in takes the place of a session that may still be live on an unreachable node.
//
//   here       ├─ life 0 ── expired ┄┄┄ ├─ stand-in ──────────┐
//   elsewhere  ├─ life 0 ─────────── touched ── touched ──────┴─ one session
//
// All lives share one document. The stand-in shows only what was written since it began, until a
// copy arrives that was touched in between. Named fields that join by maximum say when each life
// ends, so older versions pass them on. An envelope without them has one life.

/** When a life ends. The clock of its first commit completes the name, or 0 for the first life. */
const LIFE_END = "life.";
const FIRST_LIFE = `${LIFE_END}0`;

/** The writer id that a process took to begin a life, or 0 if it kept its own. */
const LIFE_AUTHOR = "life-by.";

/** The start of a stand-in. */
export interface Beginning {
  /** The clock of its first commit. */
  readonly since: Hlc;
  /** The cluster's time. The clock of a commit can be far ahead of it. */
  readonly nowMs: Millis;
  readonly idleMs: Millis;
  /** The writer id that its process takes for this life, if it needs a new one. */
  readonly newAuthor?: WriterId | undefined;
}

/** The fields that begin a stand-in, over an expired copy or over nothing. */
export function beginningOf(
  { since, nowMs, idleMs, newAuthor }: Beginning,
  expired: Envelope | undefined,
): Fields {
  const fields = new Map<string, UnknownField>();
  const endedAtMs = expired ? idleEndMs(expired) : 0;
  if (!expired || !hasLives(expired.unknown)) fields.set(FIRST_LIFE, maxField(endedAtMs));
  // The envelope's end is rounded up, so it can still be ahead when the shell sees the session end.
  const fromMs = Math.max(nowMs, expired ? endedAtMs + 1 : 0);
  fields.set(LIFE_END + since, maxField(nowMs + idleMs));
  fields.set(LIFE_AUTHOR + since, maxField(newAuthor ?? 0));
  return fields.set(LIFE_START + since, maxField(fromMs));
}

/** The fields of a life that continues the one before it. It only gives its process a new writer id. */
export function continuationOf(beginning: Beginning, envelope: Envelope): Fields {
  return copyOf(beginningOf(beginning, envelope)).set(LIFE_START + beginning.since, maxField(0));
}

/** The clock from which entries are visible, or undefined if all of them are. */
export function shownSince({ unknown }: Pick<Envelope, "unknown">): Hlc | undefined {
  if (!hasLives(unknown)) return undefined;
  const [latest, ...earlier] = livesIn(unknown);
  let since = latest?.since ?? HLC_ZERO;
  // No early exit: a life that ended too soon can lie between two that overlap.
  for (const life of earlier) {
    const start = unknown.get(LIFE_START + since)?.value;
    const startMs = typeof start === "number" ? start : hlcToMillis(since);
    if (life.endsAtMs >= startMs) since = life.since;
  }
  return since === HLC_ZERO ? undefined : since;
}

/** The writer id that a process uses in one life only. */
export function writerIn(life: Hlc, own: WriterId): WriterId {
  const room = Number.MAX_SAFE_INTEGER - own;
  return (life <= room ? own + life : life - room) as WriterId;
}

/**
 * The writer id under which a process commits. After dropping a session, the process no longer
 * knows its earlier revisions. Under the same id it would reuse their numbers, and peers that still
 * have them would ignore the new commits.
 */
export function authorIn(
  { unknown, revisions }: Pick<Envelope, "unknown" | "revisions">,
  own: WriterId,
): WriterId {
  if (!hasLives(unknown)) return own;
  const authors = livesIn(unknown).map(({ since }) => writerIn(since, own));
  return authors.find((author) => versionOf(revisions, author) > 0) ?? own;
}

/** The inverse of `authorIn`, among the processes that `isProcess` recognizes. */
export function processOf(
  { unknown }: Pick<Envelope, "unknown">,
  author: WriterId,
  isProcess: (writer: WriterId) => boolean,
): WriterId {
  if (!hasLives(unknown) || isProcess(author)) return author;
  const processes = livesIn(unknown).map(({ since }) => {
    const writer = author - since;
    return (writer < 0 ? writer + Number.MAX_SAFE_INTEGER : writer) as WriterId;
  });
  return processes.find(isProcess) ?? author;
}

/** The writer id for increments. A counter keeps a total per writer, and a stand-in starts at 0. */
export function counterWriterIn(
  life: Hlc | undefined,
  { author, own }: { author: WriterId; own: WriterId },
): WriterId {
  const isOfLife = life === undefined || author === writerIn(life, own);
  return isOfLife ? author : writerIn(life, author);
}

/** Whether the stamp's writer could count under this id, in a life that had begun by its clock. */
export function isCounterWriter(counter: WriterId, { writer, hlc }: Stamp): boolean {
  return counter === writer || lifeOf(counter, writer) <= hlc;
}

/** The inverse of `writerIn`. */
function lifeOf(counter: WriterId, writer: WriterId): number {
  return counter > writer ? counter - writer : Number.MAX_SAFE_INTEGER - writer + counter;
}

/**
 * Whether the totals that `writer` keeps under the id `counter` began in a life from `since` on. A
 * node with a slow clock can still add to those of a hidden life, which include its old increments.
 */
export function isCountedSince(
  since: Hlc,
  fields: Fields,
  counter: WriterId,
  writer: WriterId,
): boolean {
  if (counter !== writer) return lifeOf(counter, writer) >= since;
  return livesIn(fields).some((life) => {
    const isStandIn = life.since >= since && fields.get(LIFE_START + life.since)?.value !== 0;
    // Version 0.5 does not name the author, so it may be any writer.
    return isStandIn && (fields.get(LIFE_AUTHOR + life.since)?.value ?? writer) === writer;
  });
}

/** Whether a life began after this clock. */
export function hasLifeAfter({ unknown }: Pick<Envelope, "unknown">, hlc: Hlc): boolean {
  return hasLives(unknown) && livesIn(unknown).some(({ since }) => since > hlc);
}

export function hasLives(fields: Fields): boolean {
  return fields !== NO_FIELDS && fields.has(FIRST_LIFE);
}

/** The lives of a session, latest first. */
function livesIn(fields: Fields): { since: Hlc; endsAtMs: Millis }[] {
  const lives = [];
  for (const [name, { value }] of fields) {
    const since = name.startsWith(LIFE_END) ? Number(name.slice(LIFE_END.length)) : Number.NaN;
    if (!Number.isSafeInteger(since) || typeof value !== "number") continue;
    lives.push({ since: since as Hlc, endsAtMs: value });
  }
  return lives.sort((a, b) => b.since - a.since);
}

function nameOfLatestLife(fields: Fields): string {
  return LIFE_END + (livesIn(fields)[0]?.since ?? 0);
}

/** The fields that tell a peer which life a change belongs to. */
function namesOfLife(fields: Fields): string[] {
  return hasLives(fields) ? [FIRST_LIFE, nameOfLatestLife(fields)] : [];
}

/** Extends the latest life to the end of the session. */
function withLatestLife(envelope: Envelope): Envelope {
  if (!hasLives(envelope.unknown)) return envelope;
  const end = maxField(idleEndMs(envelope));
  return withNamed(envelope, new Map([[nameOfLatestLife(envelope.unknown), end]]));
}

/** If only one of two copies knows of several lives, the other one extends the first life. */
function joinLives(a: Envelope, b: Envelope, joined: Fields): Fields {
  if (hasLives(a.unknown) === hasLives(b.unknown)) return joined;
  const endsAtMs = idleEndMs(hasLives(a.unknown) ? b : a);
  if ((joined.get(FIRST_LIFE)?.value as number) >= endsAtMs) return joined;
  return copyOf(joined).set(FIRST_LIFE, maxField(endsAtMs));
}

function idleEndMs(envelope: Envelope): Millis {
  const endMs = usedAtMs(envelope) + envelope.idleMs;
  const exactMs = envelope.unknown.get(EXACT_END)?.value;
  return typeof exactMs === "number" && exactMs > 0 ? Math.min(endMs, exactMs) : endMs;
}
