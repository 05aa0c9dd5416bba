/** Several sessions under one id: one after the other, or as a stand-in beside the original. */
import {
  type Hlc,
  HLC_ZERO,
  hlcToMillis,
  type Millis,
  type Stamp,
  type WriterId,
} from "../../ids.js";
import type { Commit, Envelope, NamedField } from "../../messages.js";
import { expiresAtMs, lifetimeAt, usedAtMs } from "./expiry.js";
import { EXACT_END, LIFE_START } from "./field-names.js";
import { type NamedFields, maxField, NO_FIELDS, withNamed } from "./named-fields.js";
import { versionOf } from "./version-vector.js";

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

/**
 * Tells which of two copies had expired before the other was created. The later copy replaces it.
 */
export function outlived(
  own: Envelope,
  other: Envelope,
  deadMs: Millis,
): "own" | "other" | undefined {
  // These are one session, even if a clock that went back has dated its end before its creation.
  if (own.createdAtMs === other.createdAtMs) return undefined;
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

/**
 * The field that says when a life ends. Its name ends with the clock of the life's first commit, or
 * with 0 for the first life.
 */
const LIFE_END = "life.";
const FIRST_LIFE = `${LIFE_END}0`;

/**
 * The field that names a life's author. Its name ends with the life's clock and the new writer id
 * that the process took, or 0 if it kept its own. Several nodes can begin a life with the same
 * clock.
 */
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

/** The fields that begin a stand-in. `expired` is the expired local copy, if there is one. */
export function beginningOf(
  { since, nowMs, idleMs, newAuthor }: Beginning,
  expired: Envelope | undefined,
): NamedFields {
  const fields = new Map<string, NamedField>();
  const endedAtMs = expired ? idleEndMs(expired) : 0;
  if (!expired || !hasLives(expired.named)) fields.set(FIRST_LIFE, maxField(endedAtMs));
  // The envelope's end is rounded up, so it can still be ahead when the shell sees the session end.
  const fromMs = Math.max(nowMs, expired ? endedAtMs + 1 : 0);
  fields.set(LIFE_END + since, maxField(nowMs + idleMs));
  fields.set(`${LIFE_AUTHOR}${since}.${newAuthor ?? 0}`, maxField(0));
  return fields.set(LIFE_START + since, maxField(fromMs));
}

/** The fields of a life that continues the one before it. It only gives its process a new writer id. */
export function continuationOf(beginning: Beginning, envelope: Envelope): NamedFields {
  return new Map(beginningOf(beginning, envelope)).set(LIFE_START + beginning.since, maxField(0));
}

/** The clock from which entries are visible, or undefined if all of them are. */
export function shownSince({ named }: Pick<Envelope, "named">): Hlc | undefined {
  if (!hasLives(named)) return undefined;
  const [latest, ...earlier] = livesIn(named);
  let since = latest?.since ?? HLC_ZERO;
  // No early exit: a life that ended too soon can lie between two that overlap.
  for (const life of earlier) {
    const start = named.get(LIFE_START + since)?.value;
    const startMs = typeof start === "number" ? start : hlcToMillis(since);
    if (life.endsAtMs >= startMs) since = life.since;
  }
  return since === HLC_ZERO ? undefined : since;
}

/** The writer id that a process uses in one life only. */
export function writerIn(life: Hlc, own: WriterId): WriterId {
  const headroom = Number.MAX_SAFE_INTEGER - own;
  return (life <= headroom ? own + life : life - headroom) as WriterId;
}

/**
 * The writer id under which a process commits. After dropping a session, the process no longer
 * knows its earlier revisions. Under the same id it would reuse their numbers, and peers that still
 * have them would ignore the new commits.
 */
export function authorIn(
  { named, revisions }: Pick<Envelope, "named" | "revisions">,
  own: WriterId,
): WriterId {
  if (!hasLives(named)) return own;
  const authors = livesIn(named).map(({ since }) => writerIn(since, own));
  return authors.find((author) => versionOf(revisions, author) > 0) ?? own;
}

/** The inverse of `authorIn`, among the processes that `isProcess` recognizes. */
export function processOf(
  { named }: Pick<Envelope, "named">,
  author: WriterId,
  isProcess: (writer: WriterId) => boolean,
): WriterId {
  if (!hasLives(named) || isProcess(author)) return author;
  const processes = livesIn(named).map(({ since }) => {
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

/**
 * Whether the stamp's writer may use this counter id: its own, or one of a life begun by that
 * clock.
 */
export function isCounterWriter(counter: WriterId, { writer, hlc }: Stamp): boolean {
  return counter === writer || lifeOf(counter, writer) <= hlc;
}

/** The inverse of `writerIn`. */
function lifeOf(counter: WriterId, writer: WriterId): number {
  return counter > writer ? counter - writer : Number.MAX_SAFE_INTEGER - writer + counter;
}

/**
 * Whether the totals that `writer` keeps under the id `counter` began in a life from `since` on. A
 * node with a slow clock can still add to the totals of a hidden life, which include old
 * increments.
 */
export function isCountedSince(
  since: Hlc,
  fields: NamedFields,
  counter: WriterId,
  writer: WriterId,
): boolean {
  if (counter !== writer) return lifeOf(counter, writer) >= since;
  return livesIn(fields).some((life) => {
    const isStandIn = life.since >= since && fields.get(LIFE_START + life.since)?.value !== 0;
    return isStandIn && mayHaveBegun(fields, life.since, writer);
  });
}

function mayHaveBegun(fields: NamedFields, life: Hlc, writer: WriterId): boolean {
  const prefix = `${LIFE_AUTHOR}${life}.`;
  if (fields.has(prefix + writer)) return true;
  // Version 0.5 does not name the author, so it may be any writer.
  return ![...fields.keys()].some((name) => name.startsWith(prefix));
}

/** Whether a life began after this clock. */
export function hasLifeAfter({ named }: Pick<Envelope, "named">, hlc: Hlc): boolean {
  return hasLives(named) && livesIn(named).some(({ since }) => since > hlc);
}

export function hasLives(fields: NamedFields): boolean {
  return fields !== NO_FIELDS && fields.has(FIRST_LIFE);
}

/** The lives of a session, latest first. */
function livesIn(fields: NamedFields): { since: Hlc; endsAtMs: Millis }[] {
  const lives = [];
  for (const [name, { value }] of fields) {
    const since = name.startsWith(LIFE_END) ? Number(name.slice(LIFE_END.length)) : Number.NaN;
    if (!Number.isSafeInteger(since) || typeof value !== "number") continue;
    lives.push({ since: since as Hlc, endsAtMs: value });
  }
  return lives.sort((a, b) => b.since - a.since);
}

function nameOfLatestLife(fields: NamedFields): string {
  return LIFE_END + (livesIn(fields)[0]?.since ?? 0);
}

/** The fields that tell a peer which life a change belongs to. */
export function namesOfLife(fields: NamedFields): string[] {
  return hasLives(fields) ? [FIRST_LIFE, nameOfLatestLife(fields)] : [];
}

/** Extends the latest life to the end of the session. */
export function withLatestLife(envelope: Envelope): Envelope {
  if (!hasLives(envelope.named)) return envelope;
  const end = maxField(idleEndMs(envelope));
  return withNamed(envelope, new Map([[nameOfLatestLife(envelope.named), end]]));
}

/** If only one of two copies knows of several lives, the other one extends the first life. */
export function joinLives(a: Envelope, b: Envelope, joined: NamedFields): NamedFields {
  if (hasLives(a.named) === hasLives(b.named)) return joined;
  const endsAtMs = idleEndMs(hasLives(a.named) ? b : a);
  if ((joined.get(FIRST_LIFE)?.value as number) >= endsAtMs) return joined;
  return new Map(joined).set(FIRST_LIFE, maxField(endsAtMs));
}

function idleEndMs(envelope: Envelope): Millis {
  const endMs = usedAtMs(envelope) + envelope.idleMs;
  const exactMs = envelope.named.get(EXACT_END)?.value;
  return typeof exactMs === "number" && exactMs > 0 ? Math.min(endMs, exactMs) : endMs;
}
