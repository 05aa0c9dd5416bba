/**
 * A version vector, writer → count, as one flat sorted array `[writer, count, writer, count, …]`:
 * a third of a Map's memory, which a million cold sessions would pay for, and ready for the wire.
 */
import type { WriterId, Millis } from "../ids.js";
import type {
  VersionVector,
  ChangedFields,
  DeltaItem,
  Envelope,
  ShellFields,
  UnknownField,
} from "../session-state.js";
import { compareStamps, type Hlc, HLC_ZERO, type Stamp, hlcToMillis } from "../hlc.js";

/** The vector in which nobody wrote. */
export const EMPTY_VECTOR: VersionVector = [];

/** The count of `writer`. */
export function versionOf(vector: VersionVector, writer: WriterId): number {
  for (let i = 0; i < vector.length; i += 2) {
    if (vector[i] === writer) return vector[i + 1] as number;
  }
  return 0;
}

/** A copy in which `writer` counts at least `count`; the same vector where it already does. */
export function withVersion(vector: VersionVector, writer: WriterId, count: number): VersionVector {
  let at = 0;
  while (at < vector.length && (vector[at] as number) < writer) at += 2;
  const isHere = vector[at] === writer;
  if ((isHere ? (vector[at + 1] as number) : 0) >= count) return vector;
  const raised = vector.slice();
  if (isHere) raised[at + 1] = count;
  else raised.splice(at, 0, writer, count);
  return raised;
}

/** The larger count of each writer; the same array as `a` where `b` adds nothing. */
export function joinVectors(a: VersionVector, b: VersionVector): VersionVector {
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

/** What `a` counts for that `b` counts less of, as `a` has it. */
export function beyond(a: VersionVector, b: VersionVector): VersionVector {
  const rest: number[] = [];
  for (let i = 0; i < a.length; i += 2) {
    const [writer, count] = [a[i] as WriterId, a[i + 1] as number];
    if (versionOf(b, writer) < count) rest.push(writer, count);
  }
  return rest;
}

/**
 * What surrounds a session's document: a small lattice of lifetimes and revisions, each field with
 * its own join, so that any two copies merge to the same envelope in any order.
 */

const NO_UNKNOWN: ReadonlyMap<string, UnknownField> = new Map();

/** A touch moves in steps of the idle time over this, so that not every request is a write. */
const QUANTA_PER_IDLE = 20;

/** How a session begins. */
export interface EnvelopeBirth {
  readonly nowMs: Millis;
  readonly idleMs: Millis;
  readonly absoluteMs: Millis;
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
    unknown: NO_UNKNOWN,
  };
}

/** The envelope of a session that a peer created; undefined where the fields are not all there. */
export function envelopeOfBirth(fields: DeltaItem["fields"]): Envelope | undefined {
  const { createdAtMs, absoluteExpiresAtMs, idleMs, idleStamp, touchedAtMs } = fields;
  const isWhole =
    createdAtMs !== undefined &&
    absoluteExpiresAtMs !== undefined &&
    idleMs !== undefined &&
    idleStamp !== undefined &&
    touchedAtMs !== undefined;
  if (!isWhole) return undefined;
  const { unknown = NO_UNKNOWN } = fields;
  return {
    createdAtMs,
    absoluteExpiresAtMs,
    idleMs,
    idleStamp,
    touchedAtMs,
    revisions: EMPTY_VECTOR,
    unknown,
  };
}

/** The end of the quantum that `nowMs` lies in. */
export function touchQuantum(nowMs: Millis, idleMs: Millis): Millis {
  const quantumMs = Math.max(1, Math.floor(idleMs / QUANTA_PER_IDLE));
  return Math.ceil(nowMs / quantumMs) * quantumMs;
}

/** Marks a commit of `writer` as its `rev`-th. */
export function withRevision(envelope: Envelope, writer: WriterId, rev: number): Envelope {
  return replaced(envelope, { revisions: withVersion(envelope.revisions, writer, rev) });
}

/**
 * The envelope with these fields in place of its own. One by one: V8 takes microseconds to put a
 * property over one that was spread.
 */
export function replaced(envelope: Envelope, fields: Partial<Envelope>): Envelope {
  return {
    createdAtMs: fields.createdAtMs ?? envelope.createdAtMs,
    absoluteExpiresAtMs: fields.absoluteExpiresAtMs ?? envelope.absoluteExpiresAtMs,
    idleMs: fields.idleMs ?? envelope.idleMs,
    idleStamp: fields.idleStamp ?? envelope.idleStamp,
    touchedAtMs: fields.touchedAtMs ?? envelope.touchedAtMs,
    revisions: fields.revisions ?? envelope.revisions,
    unknown: fields.unknown ?? envelope.unknown,
  };
}

/** A touch at `nowMs`; the same envelope where no quantum moved. */
export function withTouch(envelope: Envelope, nowMs: Millis): Envelope {
  const lastMs = touchQuantum(nowMs, envelope.idleMs);
  if (lastMs <= usedAtMs(envelope)) return envelope;
  const exact = withLaterUse(envelope, lastMs);
  const touched = exact
    ? replaced(envelope, { unknown: joinUnknown(envelope.unknown, exact) })
    : replaced(envelope, { touchedAtMs: lastMs });
  return withLatestLife(touched);
}

/** The envelope, whose latest life lasts as long as the session does. */
function withLatestLife(envelope: Envelope): Envelope {
  if (!hasLives(envelope.unknown)) return envelope;
  const unknown = joinUnknown(envelope.unknown, latestLife(envelope));
  return unknown === envelope.unknown ? envelope : replaced(envelope, { unknown });
}

/**
 * The envelope after a use at `atMs` or before, by a node that did not know that the idle time had become
 * shorter: it cannot have said exactly when.
 */
export function withVagueUse(envelope: Envelope, atMs: Millis): Envelope {
  const lastMs = Math.min(touchQuantum(atMs, envelope.idleMs), envelope.touchedAtMs);
  const exact = lastMs > usedAtMs(envelope) ? withLaterUse(envelope, lastMs) : undefined;
  return exact ? replaced(envelope, { unknown: joinUnknown(envelope.unknown, exact) }) : envelope;
}

/** The fields to send for a touch. */
export function fieldsOfTouch(envelope: Envelope): ChangedFields {
  const { touchedAtMs, unknown } = envelope;
  if (unknown.size === 0) return { touchedAtMs };
  const lives = hasLives(unknown) ? toldLife(envelope) : NO_UNKNOWN;
  const told = new Map([...exactField(envelope), ...lives]);
  return told.size > 0 ? { touchedAtMs, unknown: told } : { touchedAtMs };
}

/** Another idle time; the same envelope where it is already so. */
export function withIdle(envelope: Envelope, idleMs: Millis, stamp: Stamp): Envelope {
  return idleMs === envelope.idleMs ? envelope : replaced(envelope, { idleMs, idleStamp: stamp });
}

const NOTHING_CHANGED: DeltaItem["fields"] = {};

/** What a commit does to the envelope. */
export interface EnvelopeChange {
  readonly idleMs: Millis | undefined;
  readonly fields?: ShellFields | undefined;
  /** Every commit is a touch. */
  readonly nowMs: Millis;
  readonly stamp: Stamp;
  /** The commit's number among those of its writer. */
  readonly rev?: number;
}

/** The envelope after a commit but for its revision, and the fields to send for it. */
export function withChange(
  envelope: Envelope,
  { idleMs, fields, nowMs, stamp, rev = 0 }: EnvelopeChange,
): { envelope: Envelope; changed: DeltaItem["fields"] } {
  const idled = idleMs === undefined ? envelope : withIdle(envelope, idleMs, stamp);
  const written = withExactUse(fields && stampFields(fields, stamp), idled, {
    envelope,
    nowMs,
    rev,
  });
  const noted = withLatestLife(
    written ? replaced(idled, { unknown: joinUnknown(idled.unknown, written) }) : idled,
  );
  const touched = withTouch(noted, nowMs);
  if (touched === envelope && !written) return { envelope, changed: NOTHING_CHANGED };
  const changed: ChangedFields = {};
  if (idled !== envelope) {
    changed.idleMs = idled.idleMs;
    changed.idleStamp = idled.idleStamp;
  }
  if (written) changed.unknown = written;
  if (touched !== noted) {
    const { touchedAtMs, unknown } = fieldsOfTouch(touched);
    if (touchedAtMs !== undefined) changed.touchedAtMs = touchedAtMs;
    if (unknown) changed.unknown = new Map([...(written ?? []), ...unknown]);
  }
  if (hasLives(touched.unknown)) {
    changed.unknown = new Map([...(changed.unknown ?? []), ...toldLife(touched)]);
  }
  return { envelope: touched, changed };
}

/** The fields to write, with the exact last use where the idle time became so short that it counts. */
function withExactUse(
  written: Envelope["unknown"] | undefined,
  idled: Envelope,
  { envelope, nowMs, rev }: { envelope: Envelope; nowMs: Millis; rev: number },
): Envelope["unknown"] | undefined {
  if (idled === envelope) return written;
  const knownMs = hasExactUse(envelope.unknown) ? usedAtMs(envelope) : nowMs;
  const lastMs = touchQuantum(Math.max(nowMs, knownMs), idled.idleMs);
  if (lastMs >= envelope.touchedAtMs) return written;
  const { touchedAtMs } = envelope;
  const exact = exactUse(idled.idleStamp, { touchedAtMs, usedAtMs: lastMs, rev });
  return written ? new Map([...exact, ...written]) : exact;
}

function stampFields(fields: ShellFields, stamp: Stamp): Envelope["unknown"] {
  const stamped = new Map<string, UnknownField>();
  for (const [name, { join, value }] of fields) {
    stamped.set(name, { join, value, stamp: join === "last" ? stamp : NO_STAMP });
  }
  return stamped;
}

/** The envelope that a change of some of its fields makes of one; the same where it adds nothing. */
export function withFields(envelope: Envelope, fields: DeltaItem["fields"]): Envelope {
  // Most commits change none.
  for (const _ in fields) {
    if (!hasLives(envelope.unknown)) return joinEnvelopes(envelope, replaced(envelope, fields));
    const { touchedAtMs, unknown = NO_UNKNOWN } = fields;
    // A touch that names no life is of the first: its author knows of no other.
    const isOfFirst = touchedAtMs !== undefined && !hasLives(unknown);
    const changed = replaced(envelope, fields);
    const known = isOfFirst ? unknown : joinUnknown(envelope.unknown, unknown);
    return joinEnvelopes(envelope, replaced(changed, { unknown: known }));
  }
  return envelope;
}

/** Joins two copies. Commutative, associative, idempotent; `a` itself where `b` adds nothing. */
export function joinEnvelopes(a: Envelope, b: Envelope): Envelope {
  const idle = compareStamps(a.idleStamp, b.idleStamp) || a.idleMs - b.idleMs;
  const later = idle >= 0 ? a : b;
  const joined: Envelope = {
    createdAtMs: Math.min(a.createdAtMs, b.createdAtMs),
    absoluteExpiresAtMs: Math.min(a.absoluteExpiresAtMs, b.absoluteExpiresAtMs),
    idleMs: later.idleMs,
    idleStamp: later.idleStamp,
    touchedAtMs: Math.max(a.touchedAtMs, b.touchedAtMs),
    revisions: joinVectors(a.revisions, b.revisions),
    unknown: joinLives(a, b, joinUnknown(a.unknown, b.unknown)),
  };
  return isSame(a, joined) ? a : joined;
}

function isSame(a: Envelope, b: Envelope): boolean {
  return (
    a.createdAtMs === b.createdAtMs &&
    a.absoluteExpiresAtMs === b.absoluteExpiresAtMs &&
    a.idleMs === b.idleMs &&
    compareStamps(a.idleStamp, b.idleStamp) === 0 &&
    a.touchedAtMs === b.touchedAtMs &&
    a.revisions === b.revisions &&
    a.unknown === b.unknown
  );
}

function joinUnknown(
  a: Envelope["unknown"],
  b: Envelope["unknown"],
): ReadonlyMap<string, UnknownField> {
  let joined: Map<string, UnknownField> | undefined;
  for (const [name, field] of b) {
    const mine = a.get(name);
    const winner = mine === undefined ? field : joinField(mine, field);
    if (winner !== mine) (joined ??= new Map(a)).set(name, winner);
  }
  return joined ?? a;
}

/** A text for each plain value, for digests and for joins that must not depend on the order of arrival. */
export function canonical(value: unknown): string {
  if (value instanceof Uint8Array) return `b${value.join(",")}`;
  if (Array.isArray(value)) return `[${value.map(canonical).join(",")}]`;
  if (typeof value === "string") return JSON.stringify(value);
  if (typeof value !== "object" || value === null) return `${typeof value}${String(value)}`;
  const entries = Object.entries(value).sort(([x], [y]) => (x < y ? -1 : 1));
  return `{${entries.map(([key, inner]) => `${JSON.stringify(key)}:${canonical(inner)}`).join(",")}}`;
}

function joinField(a: UnknownField, b: UnknownField): UnknownField {
  if (a.join !== b.join) return a.join < b.join ? a : b;
  const byStamp = compareStamps(a.stamp, b.stamp);
  const byValue = compareValues(a.value, b.value) * (a.join === "min" ? -1 : 1);
  const order = a.join === "last" ? byStamp || byValue : byValue || byStamp;
  return order >= 0 ? a : b;
}

function compareValues(a: unknown, b: unknown): number {
  // What is not a number is not ordered among them, but its text is.
  if (typeof a === "number" && typeof b === "number" && a < b) return -1;
  if (typeof a === "number" && typeof b === "number" && a > b) return 1;
  const [x, y] = [canonical(a), canonical(b)];
  return x < y ? -1 : x > y ? 1 : 0;
}

/** The highest clock in an envelope, or in a change of one: a commit must go above it. */
export function envelopeHlcMax({ idleStamp, unknown }: Partial<Envelope>): Hlc {
  let hlc = idleStamp?.hlc ?? HLC_ZERO;
  for (const { stamp } of unknown?.values() ?? []) if (stamp.hlc > hlc) hlc = stamp.hlc;
  return hlc;
}

/**
 * When a session is dead, by one formula for every replica (P4).
 */

/** How a session stands at a moment. Idle expiry is a verdict, not an end: a touch may revive. */
export type Lifetime = "live" | "idle-expired" | "over";

/** What of an envelope decides when a session is over. */
export type Lifetimes = Pick<Envelope, "absoluteExpiresAtMs" | "idleMs"> & Uses;

/** When the session expires if nobody touches it again. */
export function expiresAtMs(envelope: Lifetimes): Millis {
  return Math.min(usedAtMs(envelope) + envelope.idleMs, envelope.absoluteExpiresAtMs);
}

/** The verdict at `nowMs`. */
export function lifetimeAt(envelope: Lifetimes, nowMs: Millis): Lifetime {
  if (nowMs >= envelope.absoluteExpiresAtMs) return "over";
  return nowMs >= usedAtMs(envelope) + envelope.idleMs ? "idle-expired" : "live";
}

/** When a tombstone may be forgotten: any copy that comes back later is dead by its own envelope. */
export function tombstoneForgottenAtMs(absoluteExpiresAtMs: Millis, clockMarginMs: Millis): Millis {
  return absoluteExpiresAtMs + 2 * clockMarginMs;
}

/**
 * When a session was last used, also where it was given a shorter lifetime since.
 *
 * A touch is rounded up to the next twentieth of the idle time, so `touchedAtMs` of a session of 30 days
 * can be a day and a half ahead. Told to end 2 s from now, it would live on for that long. `touchedAtMs`
 * only ever grows, so the exact moment stands in a field of its own, for as long as that idle time
 * holds and nobody touched the session later than it was touched before:
 *
 *   "<clock of the idle time>/<touchedAtMs when it was set>/<last use>/<revision that set it>"
 *
 * Each number has a fixed width, so that the latest text is the greatest. Versions that know nothing
 * of it keep it.
 */

const NAME = "used";
const DIGITS = 16;
const NO_FIELDS: Envelope["unknown"] = new Map();

/** What of an envelope tells the last use. */
export type Uses = Pick<Envelope, "touchedAtMs"> & Partial<Pick<Envelope, "idleStamp" | "unknown">>;

interface Exact {
  readonly touchedAtMs: Millis;
  readonly usedAtMs: Millis;
  /** Which commit of its author set the idle time. */
  readonly rev: number;
}

/** Whether an envelope says more than `touchedAtMs` does. */
export function hasExactUse(unknown: Envelope["unknown"]): boolean {
  return unknown.has(NAME);
}

/** When the session was last used, rounded up to the next twentieth of its idle time. */
export function usedAtMs(envelope: Uses): Millis {
  return exactOf(envelope)?.usedAtMs ?? envelope.touchedAtMs;
}

/** The field that says it exactly, as of an idle time that was set at `stamp`. */
function exactUse(
  stamp: Stamp,
  { touchedAtMs, usedAtMs: lastMs, rev }: Exact,
): Envelope["unknown"] {
  const value = [stamp.hlc, touchedAtMs, lastMs, rev]
    .map((part) => String(part).padStart(DIGITS, "0"))
    .join("/");
  return new Map([[NAME, { join: "max", value, stamp: NO_STAMP }]]);
}

/** The field as it stands, to be told along with a touch; none where there is none. */
function exactField({ unknown }: Pick<Envelope, "unknown">): Envelope["unknown"] {
  const field = unknown.get(NAME);
  return field ? new Map([[NAME, field]]) : NO_FIELDS;
}

/** The exact use with a later moment; undefined where `touchedAtMs` says it. */
function withLaterUse(envelope: Envelope, lastMs: Millis): Envelope["unknown"] | undefined {
  const exact = exactOf(envelope);
  if (!exact || lastMs > envelope.touchedAtMs) return undefined;
  return exactUse(envelope.idleStamp, { ...exact, usedAtMs: lastMs });
}

/** Whether who had seen these revisions knew the idle time that the exact use is of. */
export function knewIdle(envelope: Envelope, seen: VersionVector): boolean {
  return versionOf(seen, envelope.idleStamp.writer) >= (exactOf(envelope)?.rev ?? 0);
}

function exactOf({ unknown, idleStamp, touchedAtMs }: Uses): Exact | undefined {
  const value = unknown && unknown.size > 0 ? unknown.get(NAME)?.value : undefined;
  if (typeof value !== "string") return undefined;
  const [idleHlc = NaN, before = NaN, lastMs = NaN, rev = 0] = value.split("/").map(Number);
  const isOfNow = idleHlc === idleStamp?.hlc && touchedAtMs <= before && Number.isFinite(lastMs);
  return isOfNow ? { touchedAtMs: before, usedAtMs: lastMs, rev } : undefined;
}

/**
 * Sessions that have the same name, one after the other: clients of other languages go on with a name
 * whose session has expired. Nothing of the one before may show in the next, nor may it come back.
 *
 *   name   ├─ one ──── idle ┄┄┄ dead, dropped      ├─ the next ────
 *
 * - Changes to a session that this node has dropped, or which began anew since, are sent to nobody.
 * - A change that came to a dead copy, or is older than the copy's session, may be of another one: a
 *   whole copy is fetched, and its times tell.
 * - Of two copies the one that had ended when the other began gives way to it.
 *
 * Two that live at once, begun on both sides of a cut, are one session.
 */

/** Whether a change is of the session that is held, and of none before or after it. */
export function isSurelyOf(
  held: Envelope,
  { commit }: DeltaItem,
  { clockMarginMs, deadMs }: { readonly clockMarginMs: Millis; readonly deadMs: Millis },
): boolean {
  // The clocks of all commits are above that of the birth.
  const isSince = !commit || hlcToMillis(commit.hlc) >= held.createdAtMs - clockMarginMs;
  return isSince && lifetimeAt(held, deadMs) === "live";
}

/** Of two copies, which one is of a session that is over; what had expired by `deadMs` is dead. */
export function outlived(
  own: Envelope,
  other: Envelope,
  deadMs: Millis,
): "own" | "other" | undefined {
  const isOutlived = (former: Envelope, latter: Envelope): boolean =>
    // Whose clock is wrong may say that his began later than it did: then both live, and are merged.
    expiresAtMs(former) <= latter.createdAtMs && lifetimeAt(former, deadMs) !== "live";
  if (isOutlived(own, other)) return "own";
  return isOutlived(other, own) ? "other" : undefined;
}

/**
 * Sessions that stand in for one that may live where nobody can be asked (P9).
 *
 *   here       ├─ life 0 ── expired ┄┄┄ ├─ stand-in ──────────┐
 *   elsewhere  ├─ life 0 ─────────── touched ── touched ──────┴─ one session
 *
 * Both have one document. As long as nobody is known to have used the session in between, the stand-in
 * shows only what was written since it began: what had expired stays out of sight. A copy that was
 * touched in between joins the lives, and then all of it shows.
 *
 * An envelope says when each life ended, as fields that join by their maximum, so that versions which
 * know nothing of this keep them. An envelope without such fields has one life.
 */

/** Names a life's field; the clock of its first commit follows, 0 for the session's own beginning. */
const PREFIX = "life.";
const FIRST = `${PREFIX}0`;

/** Names the moment at which a life began: an earlier one that lasted until then is the same session. */
const BEGINNING = "life-from.";

/**
 * The field in which a shell may say when a session ends, 0 for never. Touches are rounded up, by days
 * where the idle time was long: they do not tell whether such a session was used lately.
 */
export const EXACT_END = "x";

/** Of fields whose join does not ask when they were written. */
export const NO_STAMP: Stamp = { hlc: HLC_ZERO, writer: 0 as WriterId };

type Fields = Envelope["unknown"];
type Times = Pick<Envelope, "unknown" | "touchedAtMs" | "idleMs" | "idleStamp">;

interface Life {
  readonly since: Hlc;
  readonly endsAtMs: Millis;
}

/** Whether the session has had more than one life. */
function hasLives(fields: Fields | undefined): boolean {
  return fields !== undefined && fields.size > 0 && fields.has(FIRST);
}

/** The clock from which on the session's entries show; undefined where all of them do. */
export function shownSince({ unknown }: Pick<Envelope, "unknown">): Hlc | undefined {
  if (!hasLives(unknown)) return undefined;
  const [latest, ...earlier] = livesIn(unknown);
  let since = latest?.since ?? HLC_ZERO;
  // One that had ended before may lie between two that overlap.
  for (const life of earlier) {
    if (life.endsAtMs >= joinsFromMs(unknown, since)) since = life.since;
  }
  return since === HLC_ZERO ? undefined : since;
}

/** A stand-in that begins. */
export interface Beginning {
  /** The clock of its first commit. */
  readonly since: Hlc;
  /** The cluster's time; a clock of a commit may be far ahead of it. */
  readonly nowMs: Millis;
  readonly idleMs: Millis;
}

/** The fields that begin a stand-in; `known` is the expired copy. */
export function beginningOf({ since, nowMs, idleMs }: Beginning, known: Times | undefined): Fields {
  const isFirst = !known || !hasLives(known.unknown);
  const earlier = isFirst ? withFirstLife(NO_FIELDS, known ? idleEndMs(known) : 0) : NO_FIELDS;
  // An envelope's end is rounded up: what ended for the shell may seem to last longer.
  const fromMs = Math.max(nowMs, known ? idleEndMs(known) + 1 : 0);
  return new Map([
    ...earlier,
    [PREFIX + since, endingAt(nowMs + idleMs)],
    [BEGINNING + since, endingAt(fromMs)],
  ]);
}

/** A writer that stands for a process in one life alone. */
export function writerIn(life: Hlc, own: WriterId): WriterId {
  const room = Number.MAX_SAFE_INTEGER - own;
  return (life <= room ? own + life : life - room) as WriterId;
}

/**
 * Under which writer an author counts in a life: a counter holds the sum of all that a writer has ever
 * added, and a stand-in counts from nothing.
 */
export function counterWriterIn(
  life: Hlc | undefined,
  { author, own }: { author: WriterId; own: WriterId },
): WriterId {
  const isOfLife = life === undefined || author === writerIn(life, own);
  return isOfLife ? author : writerIn(life, author);
}

/**
 * Under which writer a process commits to a session. One that collected the session and begins it anew
 * does not know what it had written before, while others may: its new commits would take the numbers of
 * the old ones, and be lost where those are known. So they count under another writer.
 */
export function authorIn(
  { unknown, revisions }: Pick<Envelope, "unknown" | "revisions">,
  own: WriterId,
): WriterId {
  if (!hasLives(unknown)) return own;
  const authors = livesIn(unknown).map(({ since }) => writerIn(since, own));
  return authors.find((author) => versionOf(revisions, author) > 0) ?? own;
}

/** The process that commits under `author`; `isProcess` tells those that are known. */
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

/** Whether that may be what a process counts under, in some life that had begun by this clock. */
export function isCounterWriter(counter: WriterId, { writer, hlc }: Stamp): boolean {
  if (counter === writer) return true;
  const life = counter > writer ? counter - writer : Number.MAX_SAFE_INTEGER - writer + counter;
  return life <= hlc;
}

/** How long the latest life lasts by now, of a session with several. */
function latestLife(envelope: Times): Fields {
  const [latest] = livesIn(envelope.unknown);
  return new Map([[PREFIX + (latest?.since ?? 0), endingAt(idleEndMs(envelope))]]);
}

/** What to tell with a touch of a session with several lives: which one it is of. */
function toldLife({ unknown }: Pick<Envelope, "unknown">): Fields {
  const [latest] = livesIn(unknown);
  const names = [FIRST, PREFIX + (latest?.since ?? 0)];
  return new Map(
    names.flatMap((name) => {
      const field = unknown.get(name);
      return field ? [[name, field] as const] : [];
    }),
  );
}

/** The joined fields of two copies; where only one knows of several lives, the other is of the first. */
function joinLives(a: Times, b: Times, joined: Fields): Fields {
  if (hasLives(a.unknown) === hasLives(b.unknown)) return joined;
  return withFirstLife(joined, idleEndMs(hasLives(a.unknown) ? b : a));
}

/** Until when an earlier life has to last for the one that began at `since` to go on with it. */
function joinsFromMs(fields: Fields, since: Hlc): Millis {
  const fromMs = fields.get(BEGINNING + since)?.value;
  return typeof fromMs === "number" ? fromMs : hlcToMillis(since);
}

function withFirstLife(fields: Fields, endsAtMs: Millis): Fields {
  const known = fields.get(FIRST);
  if (known && (known.value as number) >= endsAtMs) return fields;
  return new Map(fields).set(FIRST, endingAt(endsAtMs));
}

function livesIn(fields: Fields): Life[] {
  const lives: Life[] = [];
  for (const [name, { value }] of fields) {
    const since = name.startsWith(PREFIX) ? Number(name.slice(PREFIX.length)) : Number.NaN;
    if (!Number.isSafeInteger(since) || typeof value !== "number") continue;
    lives.push({ since: since as Hlc, endsAtMs: value });
  }
  return lives.sort((a, b) => b.since - a.since);
}

function idleEndMs(envelope: Times): Millis {
  const endMs = usedAtMs(envelope) + envelope.idleMs;
  const exactMs = envelope.unknown.get(EXACT_END)?.value;
  return typeof exactMs === "number" && exactMs > 0 ? Math.min(endMs, exactMs) : endMs;
}

function endingAt(endsAtMs: Millis): UnknownField {
  return { join: "max", value: endsAtMs, stamp: NO_STAMP };
}
