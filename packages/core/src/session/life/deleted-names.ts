/**
 * Discards the deletion entries of attributes that were deleted long ago.
 *
 * A deletion is stored so that it wins over an earlier write that arrives late. When there are too
 * many, a commit raises the metadata field `forgot`, and every node drops the deletions up to that
 * clock.
 *
 * Example: A sets `x` at clock 10, and B deletes it at 20. A node that gets A's write first drops
 * it in favour of the deletion. A node that gets it after discarding the deletion shows `x`. Their
 * state vectors are equal, so two more rules make them converge, as in an observed-remove set
 * (Bieniusa et al. 2012, https://arxiv.org/abs/1210.3368):
 *
 * 1. The session's digest also covers which entries it keeps, so the difference is noticed.
 * 2. Merging a full copy removes the entries that its sender has seen and dropped, here `x`.
 */
import type { Limits } from "../../config.js";
import { type Hlc, hlcFromMillis, isHlc, type Millis } from "../../ids.js";
import type { Envelope, ShellFields } from "../../messages.js";
import { NO_FIELDS } from "./named-fields.js";

export const DELETIONS_DISCARDED = "forgot";

/**
 * Discarding deletions rebuilds the document, so it is done in batches: only when the oldest is
 * overdue by this fraction of `goneAfterMs`.
 */
const OVERDUE_SHARE = 1 / 4;

/** Statistics on a document's deleted attributes. */
export interface DeletedNames {
  readonly count: number;
  /** A lower bound on the clocks of the deletions. */
  readonly hlcMin: number;
}

/**
 * The clock up to which a session has discarded its deletion entries; undefined if it never has.
 */
export function deletionsDiscardedUpTo({ named }: Pick<Envelope, "named">): Hlc | undefined {
  const value = named === NO_FIELDS ? undefined : named.get(DELETIONS_DISCARDED)?.value;
  return isHlc(value) ? value : undefined;
}

/**
 * The metadata field that a commit must write to discard old deletions, or undefined if not due.
 */
export function fieldsToDiscardDeletions(
  { count, hlcMin }: DeletedNames,
  nowMs: Millis,
  { deletedNamesMax, goneAfterMs, clockMarginMs }: Limits,
): ShellFields | undefined {
  if (count <= deletedNamesMax) return undefined;
  const untilMs = nowMs - goneAfterMs - clockMarginMs;
  if (hlcMin >= hlcFromMillis(untilMs - goneAfterMs * OVERDUE_SHARE)) return undefined;
  return new Map([[DELETIONS_DISCARDED, { join: "max", value: hlcFromMillis(untilMs) }]]);
}
