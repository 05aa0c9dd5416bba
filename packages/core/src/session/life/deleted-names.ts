/**
 * A session forgets the names that were deleted long ago (M3).
 *
 * A deletion is kept so that it can beat an earlier write that arrives late. With many of them, a
 * commit raises the envelope's field `forgot`, and every node drops the deletions up to that clock.
 *
 * A late write then survives on a node that has dropped the deletion, and loses on one that has not.
 * Their vectors are equal, so two more rules make such a session converge, as in an observed-remove
 * set (Bieniusa et al. 2012, https://arxiv.org/abs/1210.3368):
 *
 * 1. Its digest covers which entries it keeps.
 * 2. A whole copy removes the entries that its vector covers and that it lacks.
 */
import type { Limits } from "../../config.js";
import { type Hlc, hlcFromMillis, isHlc, type Millis } from "../../ids.js";
import type { Envelope, ShellFields } from "../../messages.js";
import { NO_FIELDS } from "./named-fields.js";

export const FORGOT = "forgot";

/**
 * Forgetting rebuilds the document, so it waits until this share of the period can be forgotten.
 */
const STEP_SHARE = 1 / 4;

/** The deleted names of a document. */
export interface DeletedNames {
  readonly count: number;
  /** A lower bound on the clocks of the deletions. */
  readonly hlcMin: number;
}

/** The clock up to which a session has forgotten its deletions; undefined if it never has. */
export function forgottenUpTo({ named }: Pick<Envelope, "named">): Hlc | undefined {
  const value = named === NO_FIELDS ? undefined : named.get(FORGOT)?.value;
  return isHlc(value) ? value : undefined;
}

/** The field by which a commit forgets old deletions, if that is due. */
export function fieldsToForget(
  { count, hlcMin }: DeletedNames,
  nowMs: Millis,
  { deletedNamesMax, goneAfterMs, clockMarginMs }: Limits,
): ShellFields | undefined {
  if (count <= deletedNamesMax) return undefined;
  const untilMs = nowMs - goneAfterMs - clockMarginMs;
  if (hlcMin >= hlcFromMillis(untilMs - goneAfterMs * STEP_SHARE)) return undefined;
  return new Map([[FORGOT, { join: "max", value: hlcFromMillis(untilMs) }]]);
}
