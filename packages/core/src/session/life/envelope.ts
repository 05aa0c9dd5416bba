/**
 * The envelope of a session: its lifetimes, its revisions and its named fields.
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
} from "../../ids.js";
import {
  type ChangedFields,
  type DeltaItem,
  type Envelope,
  hasNoFields,
  type ShellFields,
} from "../../messages.js";
import {
  EXACT_USE,
  firstExactUse,
  hasExactUse,
  lifetimeAt,
  touchQuantum,
  usedAtMs,
  withLaterUse,
} from "./expiry.js";
import { hasGenerations } from "./generations.js";
import { hasLives, joinLives, namesOfLife, withLatestLife } from "./lives.js";
import {
  joinFields,
  NO_FIELDS,
  overlay,
  pick,
  replaced,
  stampFields,
  withNamed,
} from "./named-fields.js";
import { EMPTY_VECTOR, joinVectors } from "./version-vector.js";

// Local changes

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
  /** The clock of `fields`, if they were decided before the commit. */
  readonly rank?: Hlc | undefined;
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
    named: NO_FIELDS,
  };
}

/** The envelope after a touch at `nowMs`. */
export function withTouch(envelope: Envelope, nowMs: Millis): Envelope {
  const lastMs = touchQuantum(nowMs, envelope.idleMs);
  if (lastMs <= usedAtMs(envelope) || hasGenerations(envelope.named)) return envelope;
  const touched = withLaterUse(envelope, lastMs) ?? replaced(envelope, { touchedAtMs: lastMs });
  return withLatestLife(touched);
}

/** What peers need to know of the latest touch. */
export function fieldsOfTouch({ touchedAtMs, named }: Envelope): ChangedFields {
  if (!hasExactUse(named) && !hasLives(named)) return { touchedAtMs };
  return { touchedAtMs, named: pick(named, [EXACT_USE, ...namesOfLife(named)]) };
}

/** The envelope with another idle time. */
export function withIdle(envelope: Envelope, idleMs: Millis, stamp: Stamp): Envelope {
  return idleMs === envelope.idleMs ? envelope : replaced(envelope, { idleMs, idleStamp: stamp });
}

/**
 * A peer's earlier touch may be yet to arrive, rounded up by the former idle time. It would outlast a
 * shorter one, so `touchedAtMs` anticipates it, and the exact use decides.
 */
function withUnseenTouches(envelope: Envelope, idleMs: Millis, nowMs: Millis): Envelope {
  if (idleMs >= envelope.idleMs || lifetimeAt(envelope, nowMs) !== "live") return envelope;
  const touchedAtMs = Math.max(envelope.touchedAtMs, touchQuantum(nowMs, envelope.idleMs));
  return replaced(envelope, { touchedAtMs });
}

/**
 * The envelope after its writer's commit number `rev`, and the changed fields to send to peers. The
 * caller updates the revisions.
 */
export function withChange(
  envelope: Envelope,
  { idleMs, fields, nowMs, stamp, rank }: EnvelopeChange,
  rev = 0,
): { envelope: Envelope; changed: DeltaItem["fields"] } {
  const idled =
    idleMs === undefined
      ? envelope
      : withIdle(withUnseenTouches(envelope, idleMs, nowMs), idleMs, stamp);
  const exactUse = idled === envelope ? undefined : firstExactUse(envelope, idled, nowMs, rev);
  const ranked = rank !== undefined && rank < stamp.hlc ? { ...stamp, hlc: rank } : stamp;
  const written = overlay(exactUse, fields && stampFields(fields, ranked));
  const untouched = withLatestLife(written ? withNamed(idled, written) : idled);
  const touched = withTouch(untouched, nowMs);
  if (touched === envelope && !written) return { envelope, changed: NOTHING_CHANGED };

  const isTouch = touched !== untouched || touched.touchedAtMs > envelope.touchedAtMs;
  const changed = isTouch ? fieldsOfTouch(touched) : {};
  if (idled !== envelope) {
    changed.idleMs = idled.idleMs;
    changed.idleStamp = idled.idleStamp;
  }
  const { named } = touched;
  const life = hasLives(named) ? pick(named, namesOfLife(named)) : undefined;
  const sent = overlay(overlay(written, changed.named), life);
  if (sent) changed.named = sent;
  return { envelope: touched, changed };
}

/** The highest clock in an envelope or in a change to one. The next commit must be above it. */
export function envelopeHlcMax({ idleStamp, named }: Partial<Envelope>): Hlc {
  let hlc = idleStamp?.hlc ?? HLC_ZERO;
  if (named === undefined || named === NO_FIELDS) return hlc;
  for (const { stamp } of named.values()) if (stamp.hlc > hlc) hlc = stamp.hlc;
  return hlc;
}

/** The envelope with `hlc` in place of stamps after `limit`. The session's end does not move. */
export function withoutStampsAfter(envelope: Envelope, limit: Hlc, hlc: Hlc): Envelope {
  const lowered = (stamp: Stamp): Stamp => (stamp.hlc > limit ? { ...stamp, hlc } : stamp);
  const fields = [...envelope.named].map(
    ([name, field]) => [name, { ...field, stamp: lowered(field.stamp) }] as const,
  );
  return replaced(envelope, {
    createdAtMs: Math.min(envelope.createdAtMs, hlcToMillis(hlc)),
    idleStamp: lowered(envelope.idleStamp),
    named: fields.length > 0 ? new Map(fields) : NO_FIELDS,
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
    named: fields.named ?? NO_FIELDS,
  };
}

/** The envelope after a peer's delta, revisions aside. */
export function withFields(envelope: Envelope, fields: DeltaItem["fields"]): Envelope {
  if (hasNoFields(fields)) return envelope;
  const changed = replaced(envelope, fields);
  if (!hasLives(envelope.named)) return joinEnvelopes(envelope, changed);
  const { touchedAtMs, named = NO_FIELDS } = fields;
  // A touch that names no life belongs to the first, because its author knows no other.
  const isOfFirst = touchedAtMs !== undefined && !hasLives(named);
  const theirs = isOfFirst ? named : joinFields(envelope.named, named);
  return joinEnvelopes(envelope, replaced(changed, { named: theirs }));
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
    named: joinLives(a, b, joinFields(a.named, b.named)),
  };
  const isSame =
    a.createdAtMs === joined.createdAtMs &&
    a.absoluteExpiresAtMs === joined.absoluteExpiresAtMs &&
    a.idleMs === joined.idleMs &&
    compareStamps(a.idleStamp, joined.idleStamp) === 0 &&
    a.touchedAtMs === joined.touchedAtMs &&
    a.revisions === joined.revisions &&
    a.named === joined.named;
  return isSame ? a : joined;
}
