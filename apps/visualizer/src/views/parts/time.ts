/** Formats times and durations. */
import type { Millis } from "@session-mesh/core";

/** Times of a live cluster are dates; those of a simulation begin at 0. */
const A_DATE_MS = Date.UTC(2000, 0, 1);

/** `12.3 s`, or a clock's time where the source's times are dates. */
export function secondsOf(atMs: Millis): string {
  if (atMs > A_DATE_MS) return new Date(atMs).toLocaleTimeString([], { hourCycle: "h23" });
  return `${(atMs / 1000).toFixed(1)} s`;
}

/** A rounded duration, such as `25 hours` or `12 minutes`. */
export function spanText(spanMs: Millis): string {
  const minutes = Math.max(0, Math.round(spanMs / 60_000));
  return minutes > 120 ? `${Math.round(minutes / 60)} hours` : `${minutes} minutes`;
}

/** Formats a time to the millisecond, for stepping through a run. */
export function exactSecondsOf(atMs: Millis): string {
  return atMs > A_DATE_MS ? clockText(atMs) : `${(atMs / 1000).toFixed(3)} s`;
}

/** `12:30:05.123`, what a node's clock shows. */
export function clockText(atMs: Millis): string {
  return new Date(atMs).toISOString().slice(11, 23);
}

/** A short duration, such as `90 s` or `3 h`. */
export function durationText(ms: Millis): string {
  const units = [
    ["d", 86_400_000],
    ["h", 3_600_000],
    ["min", 60_000],
    ["s", 1_000],
  ] as const;
  const [unit, unitMs] = units.find(([, each]) => ms >= 2 * each) ?? ["ms", 1];
  return `${Math.floor(ms / unitMs)} ${unit}`;
}
