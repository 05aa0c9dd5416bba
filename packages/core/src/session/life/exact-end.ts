/** Reads the exact end that a sidecar's key has beside its rounded last use. */
import { compareStamps, type Hlc, HLC_ZERO, type Millis } from "../../ids.js";
import { END_IDLE, EXACT_END } from "./field-names.js";
import { generationsIn } from "./generations.js";
import type { NamedFields } from "./named-fields.js";

/** When a session with this idle time ends. Infinite for never, and 0 if it is deleted. */
export function exactEndIn(fields: NamedFields, idleMs: Millis): Millis {
  const generations = generationsIn(fields);
  if (generations) return generations.endMs;
  const end = fields.get(EXACT_END);
  if (typeof end?.value !== "number" || end.value === 0) return Infinity;
  const assumed = fields.get(END_IDLE);
  if (typeof assumed?.value !== "number") return end.value;
  const isOfEnd = compareStamps(assumed.stamp, end.stamp) === 0;
  return isOfEnd ? end.value + (idleMs - assumed.value) : end.value;
}

/** The clock that a write must exceed to replace that end. */
export function endClockIn(fields: NamedFields): Hlc {
  const clocks = generationsIn(fields)?.all.map(({ born, stamp }) => stamp?.hlc ?? born) ?? [];
  return Math.max(fields.get(EXACT_END)?.stamp.hlc ?? HLC_ZERO, ...clocks) as Hlc;
}
