/**
 * P14: a session that merging has made too large for one frame is sent as several valid updates.
 */
import fc from "fast-check";
import { expect, test } from "vitest";
import type { Hlc, WriterId } from "../../ids.js";
import { diff } from "./diff.js";
import { SessionDocument } from "./document.js";
import { readSnapshot } from "./view.js";

const BYTES_MAX = 2_000;
/** A part's allowance for writer ids, clocks and lengths, in addition to its largest entry. */
const OVERHEAD_BYTES = 400;

/** What several writers put into one session, each with some of it written over. */
const WRITES = fc.array(
  fc.tuple(
    fc.integer({ min: 1, max: 4 }),
    fc.integer({ min: 0, max: 30 }),
    fc.string({ maxLength: 900 }),
  ),
  { minLength: 1, maxLength: 60 },
);

function documentOf(writes: readonly (readonly [number, number, string])[]): SessionDocument {
  const document = SessionDocument.create();
  writes.forEach(([writer, key, text], i) => {
    const { base, value } = readSnapshot(document.root);
    const next = { ...(value as object), [`k${key}`]: text };
    const stamp = { hlc: (1_000 + i) as Hlc, writer: writer as WriterId };
    document.commit(diff(base, next, { bytesMax: 1e6 }), stamp, i + 1);
  });
  return document;
}

test("the parts of a document fit the limit and add up to the same document", () => {
  const property = fc.property(WRITES, (writes) => {
    const document = documentOf(writes);
    const parts = document.encodeParts(BYTES_MAX);
    const copy = SessionDocument.create();
    for (const { update } of parts) {
      expect(update.length).toBeLessThan(BYTES_MAX + OVERHEAD_BYTES);
      expect(copy.apply(update, 2).verdict).toBe("applied");
    }
    expect(copy.read().value).toEqual(document.read().value);
    expect(copy.stateVector).toEqual(document.stateVector);
    const whole = parts.flatMap((part) => part.whole);
    expect(whole).toEqual(document.stateVector.filter((_, i) => i % 2 === 0));
  });
  fc.assert(property, { numRuns: 300 });
});
