/** P4: a session expires by its latest idle time, even if an earlier one was much longer. */
import { expect, test } from "vitest";
import { hlcFromMillis, type WriterId } from "../../ids.js";
import type { Envelope } from "../../messages.js";
import { createEnvelope, joinEnvelopes, withChange, withTouch } from "./envelope.js";
import {
  EXACT_USE,
  expiresAtMs,
  hasSeparateLastUse,
  hasSeenIdleChange,
  withEstimatedUse,
} from "./expiry.js";
import { ENDED_UP_TO_FIELD, KEPT_UNTIL_FIELD } from "./generations.js";
import { maxField } from "./named-fields.js";

const START_MS = Date.UTC(2026, 0, 1) + 1;
const DAY_MS = 86_400_000;
const stampAt = (ms: number) => ({ hlc: hlcFromMillis(START_MS + ms), writer: 7 as WriterId });
const LONG = createEnvelope({
  nowMs: START_MS,
  idleMs: 30 * DAY_MS,
  absoluteMs: 300 * DAY_MS,
  stamp: stampAt(0),
});
const shortened = (envelope: Envelope, atMs: number, idleMs: number): Envelope =>
  withChange(envelope, { idleMs, nowMs: START_MS + atMs, stamp: stampAt(atMs) }).envelope;
const endsInMs = (envelope: Envelope): number => expiresAtMs(envelope) - START_MS;

test("a 30-day session shortened to 2 s expires after 2 s, at most a twentieth late", () => {
  const ending = shortened(LONG, 1_000, 2_000);
  expect(endsInMs(ending)).toBeGreaterThanOrEqual(3_000);
  expect(endsInMs(ending)).toBeLessThanOrEqual(3_100);
  expect(endsInMs(joinEnvelopes(LONG, ending))).toBe(endsInMs(ending));
});

test("a session stays alive while it is used, and follows the next lifetime it is given", () => {
  const used = withTouch(shortened(LONG, 1, 2_000), START_MS + 1_500);
  expect(endsInMs(used)).toBeGreaterThanOrEqual(3_500);
  expect(endsInMs(used)).toBeLessThanOrEqual(3_600);
  const longer = shortened(used, 2_000, 60_000);
  expect(endsInMs(longer)).toBeGreaterThanOrEqual(62_000);
  expect(endsInMs(longer)).toBeLessThanOrEqual(65_000);
});

test("a commit of a node that did not know of the shorter lifetime counts as a use", () => {
  const ending = shortened(LONG, 1, 2_000);
  const merged = withEstimatedUse(joinEnvelopes(ending, LONG), START_MS + 1_000);
  expect(endsInMs(merged)).toBeGreaterThanOrEqual(3_000);
  expect(endsInMs(merged)).toBeLessThanOrEqual(3_100);
  expect(withEstimatedUse(merged, START_MS + 500)).toBe(merged);
});

test("copies agree on the expiry when joined in any order", () => {
  const copies = [shortened(LONG, 1, 2_000), shortened(LONG, 5, 60_000), shortened(LONG, 9, 1_000)];
  const [a, b, c] = copies as [Envelope, Envelope, Envelope];
  const ends = [joinEnvelopes(joinEnvelopes(a, b), c), joinEnvelopes(b, joinEnvelopes(c, a))];
  expect(ends.map(endsInMs)).toEqual([endsInMs(c), endsInMs(c)]);
});

test("only a shorter lifetime needs an exact last use", () => {
  const envelopes = [LONG, shortened(LONG, 1, 60 * DAY_MS), shortened(LONG, 1, 2_000)];
  expect(envelopes.map(({ named }) => hasSeparateLastUse(named))).toEqual([false, false, true]);
});

test.each([
  ["a later lifetime", { idleStamp: stampAt(5) }],
  ["a later touch", { touchedAtMs: LONG.touchedAtMs + 1 }],
  ["a malformed one", { named: new Map([[EXACT_USE, maxField("x")]]) }],
])("the exact last use does not count after %s", (_name, change) => {
  const envelope = { ...shortened(LONG, 1, 2_000), ...change };
  expect(expiresAtMs(envelope)).toBe(envelope.touchedAtMs + 2_000);
});

test("P11: a use after the rounded one is visible to versions that know no exact use", () => {
  const used = withTouch(shortened(LONG, 1, 2_000), LONG.touchedAtMs + 1);
  expect(used.touchedAtMs).toBeGreaterThan(LONG.touchedAtMs);
});

test("a writer knew of the shorter lifetime if it had seen the revision that set it", () => {
  const { envelope } = withChange(LONG, { idleMs: 2_000, nowMs: START_MS, stamp: stampAt(1) }, 3);
  expect([2, 3].map((rev) => hasSeenIdleChange(envelope, [7, rev]))).toEqual([false, true]);
});

test("P3: a deleted key is kept for as long as it says, whatever its idle time", () => {
  const named = new Map([
    [ENDED_UP_TO_FIELD, maxField(stampAt(1).hlc)],
    [KEPT_UNTIL_FIELD, maxField(START_MS + 5)],
  ]);
  expect(endsInMs({ ...LONG, named })).toBe(5);
});
