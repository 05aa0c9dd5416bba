/** Session metadata converges, whatever the order and number of merges. */
import fc from "fast-check";
import { describe, expect, test } from "vitest";
import type { Hlc, WriterId } from "../../ids.js";
import type { Envelope, Join, NamedField } from "../../messages.js";
import { createEnvelope, joinEnvelopes, withIdle, withTouch } from "./envelope.js";
import { roundUpUseTime } from "./expiry.js";
import { ENDED_UP_TO_FIELD, endedUpToIn, GENERATION_FIELD_PREFIX } from "./generations.js";
import { maxField, withExtensionFields } from "./named-fields.js";

const small = fc.nat({ max: 5 });
const stamp = fc.record({
  hlc: small.map((value) => value as Hlc),
  writer: fc.integer({ min: 1, max: 3 }).map((value) => value as WriterId),
});
const revisions = fc
  .uniqueArray(fc.tuple(fc.integer({ min: 1, max: 4 }), fc.integer({ min: 1, max: 4 })), {
    selector: ([writer]) => writer,
  })
  .map((pairs) => pairs.sort(([a], [b]) => a - b).flat());
const field: fc.Arbitrary<NamedField> = fc.record({
  join: fc.constantFrom<Join>("max", "min", "or", "last"),
  value: fc.oneof(
    small,
    fc.boolean(),
    fc.constantFrom("a", "b"),
    fc.array(small, { maxLength: 2 }),
  ),
  stamp,
});
const named = fc
  .array(fc.tuple(fc.constantFrom("x", "y"), field), { maxLength: 2 })
  .map((entries): ReadonlyMap<string, NamedField> => new Map(entries));
const envelope: fc.Arbitrary<Envelope> = fc.record({
  createdAtMs: small,
  absoluteExpiresAtMs: small,
  idleMs: small,
  idleStamp: stamp,
  touchedAtMs: small,
  revisions,
  named,
});

describe("joining copies", () => {
  test("M11: is commutative, associative and idempotent", () => {
    fc.assert(
      fc.property(envelope, envelope, envelope, (a, b, c) => {
        const ab = joinEnvelopes(a, b);
        expect(joinEnvelopes(b, a)).toEqual(ab);
        expect(joinEnvelopes(joinEnvelopes(a, b), c)).toEqual(
          joinEnvelopes(a, joinEnvelopes(b, c)),
        );
        expect(joinEnvelopes(ab, b)).toBe(ab);
        expect(joinEnvelopes(ab, a)).toBe(ab);
      }),
      { numRuns: 2_000 },
    );
  });

  test("M9, M11: drops the fields of ended generations, in whatever order copies arrive", () => {
    const ended = small.map((hlc): [string, NamedField] => [ENDED_UP_TO_FIELD, maxField(hlc)]);
    const generation = fc.tuple(
      small.map((born) => GENERATION_FIELD_PREFIX + born),
      field,
    );
    const copy = fc
      .tuple(envelope, fc.array(fc.oneof(ended, generation), { maxLength: 4 }))
      .map(([start, fields]) =>
        fields.reduce((all, each) => withExtensionFields(all, new Map([each])), start),
      );
    fc.assert(
      fc.property(copy, copy, copy, (a, b, c) => {
        const all = joinEnvelopes(joinEnvelopes(a, b), c);
        expect(joinEnvelopes(joinEnvelopes(c, b), a)).toEqual(all);
        for (let born = 0; born <= (endedUpToIn(all.named) ?? -1); born++) {
          expect(all.named.has(GENERATION_FIELD_PREFIX + born)).toBe(false);
        }
      }),
      { numRuns: 500 },
    );
  });

  test("P4: the first epoch's end depends on the order, and one more exchange settles it", () => {
    const at = (hlc: number) => ({ hlc: hlc as Hlc, writer: 1 as WriterId });
    const long = createEnvelope({ nowMs: 0, idleMs: 1_000, absoluteMs: 9_000, stamp: at(1) });
    const short = withIdle(long, 100, at(2));
    const provisional = withExtensionFields(long, new Map([["life.0", maxField(0)]]));
    const one = joinEnvelopes(joinEnvelopes(long, short), provisional);
    const other = joinEnvelopes(joinEnvelopes(long, provisional), short);
    expect([one, other].map((each) => each.named.get("life.0")?.value)).toEqual([100, 1_000]);
    expect([joinEnvelopes(one, other), joinEnvelopes(other, one)]).toEqual([other, other]);
  });

  test("M10: keeps the later of two touches, and both a touch and a new idle time", () => {
    fc.assert(
      fc.property(envelope, small, small, fc.nat({ max: 99 }), (start, t1, t2, idleMs) => {
        const later = { hlc: 10 as Hlc, writer: 1 as WriterId };
        const touched = withTouch(start, t1 * 1_000);
        const changed = withIdle(withTouch(start, t2 * 1_000), idleMs, later);
        const joined = joinEnvelopes(touched, changed);
        expect(joined.touchedAtMs).toBe(Math.max(touched.touchedAtMs, changed.touchedAtMs));
        expect(joined.idleMs).toBe(idleMs);
      }),
    );
  });

  test("lifetimes are the minimum, revisions the maximum of each writer", () => {
    fc.assert(
      fc.property(envelope, envelope, (a, b) => {
        const joined = joinEnvelopes(a, b);
        expect(joined.createdAtMs).toBe(Math.min(a.createdAtMs, b.createdAtMs));
        expect(joined.absoluteExpiresAtMs).toBe(
          Math.min(a.absoluteExpiresAtMs, b.absoluteExpiresAtMs),
        );
        const counts = new Map<number, number>();
        for (const vector of [a.revisions, b.revisions]) {
          for (let i = 0; i < vector.length; i += 2) {
            const [writer, count] = [vector[i] as number, vector[i + 1] as number];
            counts.set(writer, Math.max(count, counts.get(writer) ?? 0));
          }
        }
        expect(joined.revisions).toEqual([...counts].sort(([x], [y]) => x - y).flat());
      }),
    );
  });
});

describe("changing one copy", () => {
  const born = createEnvelope({
    nowMs: 1_000_003,
    idleMs: 60_000,
    absoluteMs: 3_600_000,
    stamp: { hlc: 1 as Hlc, writer: 1 as WriterId },
  });

  test("P4: a touch is rounded up to the next quantum, and is no write within one", () => {
    expect(roundUpUseTime(1, 60_000)).toBe(3_000);
    expect(roundUpUseTime(3_000, 60_000)).toBe(3_000);
    expect(born.touchedAtMs).toBe(1_002_000);
    expect(withTouch(born, 1_001_999)).toBe(born);
    expect(withTouch(born, 1_002_001).touchedAtMs).toBe(1_005_000);
    expect(withTouch(born, 0)).toBe(born);
  });

  test("a very short idle time does not divide by zero", () => {
    expect(roundUpUseTime(5, 0)).toBe(5);
    expect(roundUpUseTime(5.5, 7)).toBe(6);
  });

  test("setting the same idle time changes nothing", () => {
    expect(withIdle(born, 60_000, { hlc: 9 as Hlc, writer: 2 as WriterId })).toBe(born);
  });
});
