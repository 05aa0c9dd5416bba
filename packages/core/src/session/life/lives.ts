/**
 * Rules for a session id that is used again: after its session expired, or for a provisional
 * session while the original is unreachable. Each such use of the id is called a *life*.
 */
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
import { type NamedFields, maxField, NO_FIELDS, withExtensionFields } from "./named-fields.js";
import { versionOf } from "./version-vector.js";

// Reused ids
//
// PHP and Flask keep using an id after its session expired. The next session must show nothing of
// the previous one, and the previous one must not come back.
//
//   id   ├─ one session ── idle ┄┄┄ expired, dropped      ├─ the next ────
//
// Two sessions with one id that are live at the same time, as on both sides of a network partition,
// are merged. `expiredEverywhereMs` is the current time minus `clockMarginMs`: a session that had
// expired by then has expired on every node.

/**
 * Whether a delta certainly belongs to this session, and not to an earlier or later one with the
 * same id. If not, the node fetches a full copy, and compares the creation and expiry times.
 */
export function isDeltaOfSameSession(
  own: Envelope,
  commit: Commit | undefined,
  clockMarginMs: Millis,
  expiredEverywhereMs: Millis,
): boolean {
  const isAfterCreation = !commit || hlcToMillis(commit.hlc) >= own.createdAtMs - clockMarginMs;
  return isAfterCreation && lifetimeAt(own, expiredEverywhereMs) === "live";
}

/**
 * Which of two copies with one id had expired before the other was created. The caller replaces
 * that copy instead of merging it. Undefined if they should be merged.
 */
export function supersededCopy(
  own: Envelope,
  other: Envelope,
  expiredEverywhereMs: Millis,
): "own" | "other" | undefined {
  // Equal creation times mean the same session, even if a clock error put its expiry before that.
  if (own.createdAtMs === other.createdAtMs) return undefined;
  // Also require that the former copy has expired by now, because a fast clock can make the other
  // copy seem newer than it is.
  const expiredBefore = (former: Envelope, latter: Envelope): boolean =>
    expiresAtMs(former) <= latter.createdAtMs && lifetimeAt(former, expiredEverywhereMs) !== "live";
  if (expiredBefore(own, other)) return "own";
  return expiredBefore(other, own) ? "other" : undefined;
}

// Provisional sessions
//
// A user whose session may still be live on an unreachable node gets an empty, provisional session
// with the same id.
//
//   here       ├─ life 0 ── expired ┄┄┄ ├─ provisional ───────┐
//   elsewhere  ├─ life 0 ─────────── touched ── touched ──────┴─ one session
//
// All lives share one document. The provisional session shows only what was written since it began,
// until a copy arrives which proves that the original had not expired. Extension fields record when
// each life expires. A session without those fields has only one life.

/**
 * The prefix of the fields that hold when each life (each use of the id) expires. The suffix is the
 * clock of the life's first commit, or 0 for the original session.
 */
const LIFE_END = "life.";
const FIRST_LIFE = `${LIFE_END}0`;

/**
 * The prefix of the fields that record who began a life (a new use of the id):
 * `life-by.<clock>.<writer>`. `<writer>` is the process's new writer id, or 0 if it kept its usual
 * one. Several nodes can begin a life at the same clock.
 */
const LIFE_AUTHOR = "life-by.";

/** The start of a new life of a session id, such as a provisional session. */
export interface LifeStart {
  /** The clock of the first commit under the reused id. */
  readonly since: Hlc;
  /** The cluster's time. The clock of a commit can be far ahead of it. */
  readonly nowMs: Millis;
  readonly idleMs: Millis;
  /** The writer id that the process uses in this session from now on, if it needs a new one. */
  readonly newAuthor?: WriterId | undefined;
}

/** The metadata that starts a provisional session. `expired` is the expired local copy, if any. */
export function provisionalLifeFields(
  { since, nowMs, idleMs, newAuthor }: LifeStart,
  expired: Envelope | undefined,
): NamedFields {
  const fields = new Map<string, NamedField>();
  const endedAtMs = expired ? idleEndMs(expired) : 0;
  if (!expired || !hasReusedId(expired.named)) fields.set(FIRST_LIFE, maxField(endedAtMs));
  // Start after the old session's expiry, or the two would merge. That expiry is rounded up, so it
  // can still be in the future when the host already treats the session as ended.
  const fromMs = Math.max(nowMs, expired ? endedAtMs + 1 : 0);
  fields.set(LIFE_END + since, maxField(nowMs + idleMs));
  fields.set(`${LIFE_AUTHOR}${since}.${newAuthor ?? 0}`, maxField(0));
  return fields.set(LIFE_START + since, maxField(fromMs));
}

/** The metadata that gives a process a new writer id in a session, without hiding any content. */
export function continuedLifeFields(beginning: LifeStart, envelope: Envelope): NamedFields {
  return new Map(provisionalLifeFields(beginning, envelope)).set(
    LIFE_START + beginning.since,
    maxField(0),
  );
}

/**
 * The clock from which entries are visible, or undefined if all are. The entries of an earlier
 * session with the same id are hidden, unless that session was still live when the later one began.
 *
 * Example: the original expires here at 10:00, and a provisional session begins at 10:05. Only its
 * own writes are visible. Then a peer's copy shows that the original was renewed until 10:20. The
 * two overlap, so the entries of both become visible.
 */
export function shownSince({ named }: Pick<Envelope, "named">): Hlc | undefined {
  if (!hasReusedId(named)) return undefined;
  const [latest, ...earlier] = livesIn(named);
  let since = latest?.since ?? HLC_ZERO;
  // Check all earlier uses of the id: even if one expired too early, an older one may overlap.
  for (const life of earlier) {
    const start = named.get(LIFE_START + since)?.value;
    const startMs = typeof start === "number" ? start : hlcToMillis(since);
    if (life.endsAtMs >= startMs) since = life.since;
  }
  return since === HLC_ZERO ? undefined : since;
}

/**
 * Derives a new writer id for a reused session id: `own` plus `life`, the clock at which the reuse
 * began, wrapping around.
 */
export function deriveWriterId(life: Hlc, own: WriterId): WriterId {
  const headroom = Number.MAX_SAFE_INTEGER - own;
  return (life <= headroom ? own + life : life - headroom) as WriterId;
}

/**
 * The writer id under which process `own` commits to this session: its latest derived id, if it has
 * used one. A process needs a derived id when it recreates a session that it had dropped. Otherwise
 * it would number its commits from 1 again, and peers with the old commits would ignore them.
 */
export function currentWriterIdIn(
  { named, revisions }: Pick<Envelope, "named" | "revisions">,
  own: WriterId,
): WriterId {
  if (!hasReusedId(named)) return own;
  const authors = livesIn(named).map(({ since }) => deriveWriterId(since, own));
  return authors.find((author) => versionOf(revisions, author) > 0) ?? own;
}

/** Maps a derived writer id back to its process's own id, among those that `isProcess` accepts. */
export function baseWriterIdOf(
  { named }: Pick<Envelope, "named">,
  author: WriterId,
  isProcess: (writer: WriterId) => boolean,
): WriterId {
  if (!hasReusedId(named) || isProcess(author)) return author;
  const processes = livesIn(named).map(({ since }) => {
    const writer = author - since;
    return (writer < 0 ? writer + Number.MAX_SAFE_INTEGER : writer) as WriterId;
  });
  return processes.find(isProcess) ?? author;
}

/**
 * The writer id for counter increments. Counters keep a running total per writer, so a provisional
 * session needs an id of its own to count from 0.
 */
export function counterWriterIn(
  life: Hlc | undefined,
  { author, own }: { author: WriterId; own: WriterId },
): WriterId {
  const isOfLife = life === undefined || author === deriveWriterId(life, own);
  return isOfLife ? author : deriveWriterId(life, author);
}

/**
 * Whether an entry with this stamp may update the counter totals that are kept under the writer id
 * `counter`. That must be the writer's own id, or one that `deriveWriterId` made from it with a
 * clock no later than the stamp's.
 */
export function isCounterWriter(counter: WriterId, { writer, hlc }: Stamp): boolean {
  return counter === writer || lifeOf(counter, writer) <= hlc;
}

/** The inverse of `deriveWriterId`: the clock with which `counter` was derived from `writer`. */
function lifeOf(counter: WriterId, writer: WriterId): number {
  return counter > writer ? counter - writer : Number.MAX_SAFE_INTEGER - writer + counter;
}

/**
 * Whether the counter totals that `writer` keeps under the id `counter` belong to a use of the
 * session id that began at or after `since`. The entry's clock cannot tell: a node with a slow
 * clock can still add to the expired session's totals, which include increments that must stay
 * hidden.
 */
export function isCountedSince(
  since: Hlc,
  fields: NamedFields,
  counter: WriterId,
  writer: WriterId,
): boolean {
  if (counter !== writer) return lifeOf(counter, writer) >= since;
  return livesIn(fields).some((life) => {
    const isProvisional = life.since >= since && fields.get(LIFE_START + life.since)?.value !== 0;
    return isProvisional && mayHaveBegun(fields, life.since, writer);
  });
}

function mayHaveBegun(fields: NamedFields, life: Hlc, writer: WriterId): boolean {
  const prefix = `${LIFE_AUTHOR}${life}.`;
  if (fields.has(prefix + writer)) return true;
  // Some stored sessions do not record which writer reused the id, so any writer may have.
  return ![...fields.keys()].some((name) => name.startsWith(prefix));
}

/** Whether the session's id was reused after this clock, as for a provisional session. */
export function hasLifeAfter({ named }: Pick<Envelope, "named">, hlc: Hlc): boolean {
  return hasReusedId(named) && livesIn(named).some(({ since }) => since > hlc);
}

/** Whether the metadata tracks several uses (lives) of the id, as for a provisional session. */
export function hasReusedId(fields: NamedFields): boolean {
  return fields !== NO_FIELDS && fields.has(FIRST_LIFE);
}

/** Each use (life) of the session's id, with its first clock and its expiry. Latest first. */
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

/**
 * The names of the metadata fields that tell a peer which use of a reused id a change belongs to.
 */
export function lifeFieldNames(fields: NamedFields): string[] {
  return hasReusedId(fields) ? [FIRST_LIFE, nameOfLatestLife(fields)] : [];
}

/**
 * For a reused id, raises the recorded expiry of its latest use to the session's current expiry.
 */
export function withLatestLife(envelope: Envelope): Envelope {
  if (!hasReusedId(envelope.named)) return envelope;
  const end = maxField(idleEndMs(envelope));
  return withExtensionFields(envelope, new Map([[nameOfLatestLife(envelope.named), end]]));
}

/**
 * Completes the merge of two copies of which only one knows that the id was reused. The other is a
 * copy of the original session, so its expiry extends the one that is recorded for the id's first
 * use.
 */
export function joinLives(a: Envelope, b: Envelope, joined: NamedFields): NamedFields {
  if (hasReusedId(a.named) === hasReusedId(b.named)) return joined;
  const endsAtMs = idleEndMs(hasReusedId(a.named) ? b : a);
  if ((joined.get(FIRST_LIFE)?.value as number) >= endsAtMs) return joined;
  return new Map(joined).set(FIRST_LIFE, maxField(endsAtMs));
}

function idleEndMs(envelope: Envelope): Millis {
  const endMs = usedAtMs(envelope) + envelope.idleMs;
  const exactMs = envelope.named.get(EXACT_END)?.value;
  return typeof exactMs === "number" && exactMs > 0 ? Math.min(endMs, exactMs) : endMs;
}
