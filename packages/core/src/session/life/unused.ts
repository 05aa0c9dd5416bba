/**
 * An *unused* session began empty, and its cookie has not come back. Crawlers and monitors leave such
 * sessions, and a full node may end them (P14).
 *
 * Its time of last use is exactly that of its creation. Every use rounds that time up, so it takes
 * the mark off, on a node of any version.
 */
import type { Millis } from "../../ids.js";
import type { Envelope, ShellFields } from "../../messages.js";
import { fieldsOfExactUse, type Lifetimes, roundUpUseTime } from "./expiry.js";
import { USER } from "./field-names.js";

/** A visitor has this long for the second request, even on a full node. */
export const RETURN_MS_MIN: Millis = 86_400_000;

export function isUnused(envelope: Envelope): boolean {
  const { createdAtMs, touchedAtMs, revisions, named } = envelope;
  if (touchedAtMs !== createdAtMs || !mayBeUnused(envelope)) return false;
  // With `together: "all"`, even an empty session records that it has no user.
  const hasOnlyUser = named.size === (named.has(USER) ? 1 : 0);
  return hasOnlyUser && revisions.length === 2 && revisions[1] === 1;
}

/** The part of `isUnused` that needs only the lifetimes. A shorter session would expire first. */
export function mayBeUnused({ touchedAtMs, idleMs }: Lifetimes): boolean {
  return idleMs > RETURN_MS_MIN && touchedAtMs < roundUpUseTime(touchedAtMs, idleMs);
}

/**
 * The metadata with which an unused session expires at `endMs`: a last use that long ago. It stops
 * counting at any real use, so a session that another node has served meanwhile lives on unchanged.
 */
export function fieldsToEndUnused(envelope: Envelope, endMs: Millis): ShellFields {
  return fieldsOfExactUse(envelope, Math.floor(endMs - envelope.idleMs));
}
