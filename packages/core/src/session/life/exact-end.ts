/** Reads the exact expiry time of a sidecar's key. Ordinary sessions only have a rounded one. */
import { compareStamps, type Hlc, HLC_ZERO, type Millis } from "../../ids.js";
import { END_IDLE, EXACT_END } from "./field-names.js";
import { generationsIn } from "./generations.js";
import type { NamedFields } from "./named-fields.js";

/**
 * The exact expiry time: infinite if there is none, and 0 if the key is deleted. If the stored time
 * was computed from an idle time other than `idleMs`, the result is shifted by the difference.
 */
export function exactExpiryIn(fields: NamedFields, idleMs: Millis): Millis {
  const generations = generationsIn(fields);
  if (generations) return generations.endMs;
  const end = fields.get(EXACT_END);
  if (typeof end?.value !== "number" || end.value === 0) return Infinity;
  const assumed = fields.get(END_IDLE);
  if (typeof assumed?.value !== "number") return end.value;
  const isOfEnd = compareStamps(assumed.stamp, end.stamp) === 0;
  return isOfEnd ? end.value + (idleMs - assumed.value) : end.value;
}

/** The clock that a write must exceed to replace the key's expiry time. */
export function expiryClockIn(fields: NamedFields): Hlc {
  const clocks =
    generationsIn(fields)?.all.map(({ createdHlc, stamp }) => stamp?.hlc ?? createdHlc) ?? [];
  return Math.max(fields.get(EXACT_END)?.stamp.hlc ?? HLC_ZERO, ...clocks) as Hlc;
}
