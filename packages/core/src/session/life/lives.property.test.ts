/**
 * P4, P9: a provisional session hides the original's content until a copy proves that it was live.
 */
import fc from "fast-check";
import { expect, test } from "vitest";
import { type Hlc, hlcFromMillis, type WriterId } from "../../ids.js";
import type { Envelope } from "../../messages.js";
import {
  createEnvelope,
  fieldsOfTouch,
  joinEnvelopes,
  withChange,
  withFields,
  withTouch,
} from "./envelope.js";
import { EXACT_END } from "./field-names.js";
import {
  currentWriterIdIn,
  provisionalLifeFields,
  baseWriterIdOf,
  shownSince,
  deriveWriterId,
} from "./lives.js";

const START_MS = Date.UTC(2026, 0, 1);
const IDLE_MS = 1_000;
const stampAt = (ms: number) => ({ hlc: hlcFromMillis(START_MS + ms), writer: 7 as WriterId });

const ORIGINAL = createEnvelope({
  nowMs: START_MS,
  idleMs: IDLE_MS,
  absoluteMs: 1e9,
  stamp: stampAt(0),
});

/** The metadata of a provisional session. `known` is the node's expired copy, if it has one. */
function provisionalAt(atMs: number, known: Envelope | undefined): Envelope {
  const nowMs = START_MS + atMs;
  const stamp = stampAt(atMs);
  const fields = provisionalLifeFields({ since: stamp.hlc, nowMs, idleMs: IDLE_MS }, known);
  const own = known ?? createEnvelope({ nowMs, idleMs: IDLE_MS, absoluteMs: 1e9, stamp });
  return withChange(own, { idleMs: undefined, fields, nowMs, stamp }).envelope;
}

/** A session that is used at these moments. */
const touched = (envelope: Envelope, ...atMs: number[]): Envelope =>
  atMs.reduce((copy, ms) => withTouch(copy, START_MS + ms), envelope);

const hlcAt = (ms: number): Hlc => stampAt(ms).hlc;

test("a provisional session hides what was written before it began", () => {
  expect(shownSince(ORIGINAL)).toBeUndefined();
  expect(shownSince(provisionalAt(5_000, ORIGINAL))).toBe(hlcAt(5_000));
  expect(shownSince(provisionalAt(5_000, undefined))).toBe(hlcAt(5_000));
});

test("a copy used in the meantime merges a provisional session with the expired session, in either order", () => {
  const used = touched(ORIGINAL, 900, 1_800, 2_700, 3_600, 4_500);
  const other = provisionalAt(5_000, ORIGINAL);
  expect(shownSince(joinEnvelopes(other, used))).toBeUndefined();
  expect(shownSince(joinEnvelopes(used, other))).toBeUndefined();
  const touch = { touchedAtMs: used.touchedAtMs };
  expect(shownSince(withFields(other, touch))).toBeUndefined();
});

test("an unused copy keeps a provisional session separate from the expired session", () => {
  const idle = touched(ORIGINAL, 900);
  expect(shownSince(joinEnvelopes(provisionalAt(5_000, ORIGINAL), idle))).toBe(hlcAt(5_000));
});

test("two overlapping provisional sessions are one session, and a later one hides both", () => {
  const [first, second] = [provisionalAt(5_000, ORIGINAL), provisionalAt(5_500, ORIGINAL)];
  const both = joinEnvelopes(first, second);
  expect(shownSince(both)).toBe(hlcAt(5_000));
  expect(shownSince(provisionalAt(9_000, both))).toBe(hlcAt(9_000));
});

test("a provisional session that begins before a rounded end hides the earlier life unless it was used", () => {
  const used = touched(ORIGINAL, 140);
  const other = provisionalAt(1_145, used);
  expect(shownSince(other)).toBe(hlcAt(1_145));
  expect(shownSince(joinEnvelopes(used, other))).toBe(hlcAt(1_145));
  expect(shownSince(joinEnvelopes(touched(used, 900), other))).toBeUndefined();
});

test("a life in continuous use stays visible although a shorter one has ended", () => {
  const used = touched(ORIGINAL, 900, 1_800, 2_700, 3_600, 4_500, 5_400, 6_300, 7_200, 8_100);
  const second = provisionalAt(8_500, provisionalAt(2_000, ORIGINAL));
  expect(shownSince(second)).toBe(hlcAt(8_500));
  expect(shownSince(joinEnvelopes(used, second))).toBeUndefined();
});

test("a provisional session with a fast clock does not hide a life that was still in use", () => {
  const used = touched(ORIGINAL, 900, 1_800, 2_700, 3_600, 4_500);
  const since = hlcAt(60_000);
  const beginning = { since, nowMs: START_MS + 5_000, idleMs: IDLE_MS };
  const stamp = { hlc: since, writer: 7 as WriterId };
  const change = { idleMs: undefined, nowMs: beginning.nowMs, stamp };
  const fields = provisionalLifeFields(beginning, ORIGINAL);
  const { envelope } = withChange(ORIGINAL, { ...change, fields });
  expect(shownSince(envelope)).toBe(since);
  expect(shownSince(joinEnvelopes(envelope, used))).toBeUndefined();
});

test("a shell's exact end overrides a touch that was rounded far ahead", () => {
  const endingAt = (copy: Envelope, atMs: number, endMs: number): Envelope => {
    const fields = new Map([[EXACT_END, { join: "last", value: START_MS + endMs } as const]]);
    const change = { idleMs: undefined, fields, nowMs: START_MS + atMs, stamp: stampAt(atMs) };
    return withChange(copy, change).envelope;
  };
  const ahead = endingAt(touched(ORIGINAL, 60_000), 100, 1_100);
  const other = provisionalAt(1_200, ahead);
  expect(shownSince(joinEnvelopes(ahead, other))).toBe(hlcAt(1_200));
  expect(shownSince(joinEnvelopes(endingAt(ahead, 900, 1_900), other))).toBeUndefined();
});

test("a provisional session stays alive while it is used", () => {
  const used = touched(provisionalAt(5_000, ORIGINAL), 5_900, 6_800);
  expect(shownSince(joinEnvelopes(used, provisionalAt(7_000, ORIGINAL)))).toBe(hlcAt(5_000));
});

test("copies with provisional sessions join to the same result in any order", () => {
  const moments = fc.array(fc.nat(8_000), { maxLength: 3 });
  const copy = fc
    .tuple(fc.option(fc.nat(8_000), { nil: undefined }), moments, fc.boolean())
    .map(([beganMs, uses, isKnown]) => {
      const known = isKnown ? ORIGINAL : undefined;
      const begun = beganMs === undefined ? ORIGINAL : provisionalAt(beganMs, known);
      return touched(begun, ...uses.sort((a, b) => a - b));
    });
  const property = fc.property(copy, copy, copy, (a, b, c) => {
    const plain = ({ named, ...rest }: Envelope) => ({ ...rest, lives: [...named].sort() });
    const left = joinEnvelopes(joinEnvelopes(a, b), c);
    const right = joinEnvelopes(c, joinEnvelopes(b, a));
    expect(plain(left)).toEqual(plain(right));
    expect(joinEnvelopes(left, b)).toBe(left);
  });
  fc.assert(property, { numRuns: 2_000 });
});

test("a peer learns the new end of a provisional session whose idle time grows without a touch", () => {
  const before = provisionalAt(5_000, ORIGINAL);
  const nowMs = START_MS + 5_000;
  const change = { idleMs: 2 * IDLE_MS, fields: undefined, nowMs, stamp: stampAt(5_001) };
  const { envelope, changed } = withChange(before, change);
  expect(changed.touchedAtMs).toBeUndefined();
  expect(envelope.named).not.toEqual(before.named);
  expect(withFields(before, changed).named).toEqual(envelope.named);
});

test("a peer that receives every delta has the same envelope", () => {
  const change = fc.record({
    // At least 1 ms, because a writer never uses one clock for two commits.
    afterMs: fc.integer({ min: 1, max: 400 }),
    idleMs: fc.option(fc.constantFrom(500, 2_000), { nil: undefined }),
    isField: fc.boolean(),
    isTouch: fc.boolean(),
  });
  const property = fc.property(fc.array(change, { maxLength: 6 }), (changes) => {
    let own = provisionalAt(5_000, ORIGINAL);
    let heard = own;
    let atMs = 5_000;
    for (const { afterMs, idleMs, isField, isTouch } of changes) {
      atMs += afterMs;
      const nowMs = START_MS + atMs;
      if (isTouch) {
        own = withTouch(own, nowMs);
        heard = withFields(heard, fieldsOfTouch(own));
      } else {
        const fields = isField
          ? new Map([["most", { join: "max", value: atMs } as const]])
          : undefined;
        const made = withChange(own, { idleMs, fields, nowMs, stamp: stampAt(atMs) });
        own = made.envelope;
        heard = withFields(heard, made.changed);
      }
      const plain = ({ named, ...rest }: Envelope) => ({ ...rest, named: [...named].sort() });
      expect(plain(heard)).toEqual(plain(own));
      expect(shownSince(heard)).toBe(hlcAt(5_000));
    }
  });
  fc.assert(property, { numRuns: 1_000 });
});

test("the writer id of a blank provisional session leads back to its process", () => {
  const writer = fc.integer({ min: 1, max: Number.MAX_SAFE_INTEGER - 1 }) as fc.Arbitrary<WriterId>;
  const property = fc.property(writer, writer, fc.nat(8_000), (process, other, beganMs) => {
    fc.pre(process !== other);
    const began = provisionalAt(beganMs, undefined);
    const author = deriveWriterId(hlcAt(beganMs), process);
    const own = { ...began, revisions: [author, 1] };
    expect(currentWriterIdIn(own, process)).toBe(author);
    expect(currentWriterIdIn(own, other)).toBe(other);
    expect(baseWriterIdOf(own, author, (each) => each === process)).toBe(process);
    expect(baseWriterIdOf(own, other, (each) => each === other)).toBe(other);
  });
  fc.assert(property);
});
