/** The first few IBLT cells identify exactly the differences between two nearly equal sets. */
import { expect, test } from "vitest";
import { createPrng, type Prng } from "../../context.js";
import { type SessionId, sessionIdFrom, wordsOfSessionId } from "../../ids.js";
import { CELL_BYTES } from "../../messages.js";
import { CodedCells } from "./digests.js";

const lanes = (random: Prng): { a: number; b: number } => ({ a: random.uint53() % 2 ** 32, b: 0 });

function sessionOf(random: Prng): SessionId {
  return sessionIdFrom([30, 30, 30, 30, 12].map((bits) => random.range(0, 2 ** bits)));
}

/** Two sets of `shared` sessions, of which the second has changed some, lost some and gained some. */
function sets(seed: number, { shared, changed }: { shared: number; changed: number }) {
  const random = createPrng(seed);
  const [ours, theirs] = [new CodedCells(), new CodedCells()];
  const differing = new Set<SessionId>();
  for (let i = 0; i < shared; i++) {
    const [session, digest] = [sessionOf(random), lanes(random)];
    ours.change(session, undefined, digest);
    const kind = i < changed ? i % 3 : -1;
    if (kind >= 0) differing.add(session);
    if (kind !== 0) theirs.change(session, undefined, digest);
    if (kind === 1) theirs.change(session, digest, lanes(random));
    if (kind === 2) ours.change(session, digest, undefined);
  }
  return { ours, theirs, differing };
}

test("a session id survives conversion to words and back", () => {
  const random = createPrng(1);
  const words = new Uint32Array(6);
  for (let i = 0; i < 1_000; i++) {
    const session = sessionOf(random);
    wordsOfSessionId(session, words);
    expect(sessionIdFrom([...words])).toBe(session);
  }
});

test("P8: coded cells decode to exactly the difference of two sets", () => {
  for (const [changed, cells] of [
    [0, 1],
    [1, 8],
    [3, 16],
    [30, 100],
    [300, 700],
  ] as const) {
    let told = 0;
    for (let seed = 1; seed <= 20; seed++) {
      const { ours, theirs, differing } = sets(seed, { shared: 2_000, changed });
      const found = ours.differing(theirs.first(cells));
      if (found === undefined) continue;
      told += 1;
      expect(found).toEqual(differing);
      expect(theirs.differing(ours.first(cells))).toEqual(differing);
    }
    expect(told, `${changed} changes in ${cells} cells`).toBeGreaterThanOrEqual(18);
  }
});

test("decoding reports when there are too few cells", () => {
  const { ours, theirs } = sets(1, { shared: 500, changed: 100 });
  expect(ours.differing(theirs.first(50))).toBeUndefined();
});

test("P12: decoding random cells terminates without a result", () => {
  const random = createPrng(7);
  const { ours } = sets(2, { shared: 100, changed: 0 });
  for (let i = 0; i < 50; i++) {
    const bytes = Uint8Array.from({ length: CELL_BYTES * 40 }, () => random.range(0, 256));
    expect(ours.differing(bytes)).toBeUndefined();
  }
});

test("about 1.4 cells are needed for each pair that only one side has", () => {
  const { ours, theirs, differing } = sets(3, { shared: 3_000, changed: 900 });
  const pairs = (differing.size * 4) / 3;
  let cells = pairs;
  while (!ours.differing(theirs.first(cells))) cells += 10;
  expect(cells / pairs).toBeLessThan(1.6);
});
