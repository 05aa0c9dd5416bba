/** Tombstones join by maximum, take little memory, and are found by their end and their age. */
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { createPrng } from "../../context.js";
import { PARTITION_COUNT, partitionOf, type SessionId, sessionIdFrom } from "../../ids.js";
import { sessionId } from "../model/table.suite.js";
import { type DatedTombstone, TOMBSTONE_BYTES, Tombstones } from "./tombstones.js";

const S = sessionId(1);
const NOW_MS = 1_800_000_000_001;
const time = fc.oneof(fc.nat(3), fc.constantFrom(NOW_MS, NOW_MS + 0.5, 2 ** 44 + 1, 2 ** 50));
const tombstone = fc.record({
  absoluteExpiresAtMs: time,
  regeneratedAtMs: time,
  destroyedAtMs: time,
});

const at = (destroyedAtMs: number, absoluteExpiresAtMs = NOW_MS): DatedTombstone => ({
  absoluteExpiresAtMs,
  regeneratedAtMs: 0,
  destroyedAtMs,
});

function randomIds(count: number): SessionId[] {
  const random = createPrng(1);
  const words = (): number[] => [30, 30, 30, 30, 12].map((bits) => random.range(0, 2 ** bits));
  return Array.from({ length: count }, () => sessionIdFrom(words()));
}

const inOnePartition = (id: SessionId) => `AA${id.slice(2)}` as SessionId;

const before = (tombstones: Tombstones, horizonMs: number): SessionId[] =>
  Array.from({ length: PARTITION_COUNT }, (_, each) => tombstones.before(each, horizonMs)).flat();

test("M9, M13: tombstones merge to the same result in any order and with repetitions", () => {
  const property = fc.property(fc.array(tombstone, { minLength: 1, maxLength: 8 }), (news) => {
    const [forward, backward] = [new Tombstones(), new Tombstones()];
    for (const each of news) forward.add(S, each);
    for (const each of [...news, ...news].reverse()) backward.add(S, each);
    const joined = {
      absoluteExpiresAtMs: Math.max(...news.map((each) => each.absoluteExpiresAtMs)),
      regeneratedAtMs: Math.max(...news.map((each) => each.regeneratedAtMs)),
      destroyedAtMs: Math.max(...news.map((each) => each.destroyedAtMs)),
    };
    expect(forward.get(S)).toEqual(joined);
    expect(backward.get(S)).toEqual(joined);
    for (const each of news) expect(forward.add(S, each)).toBe(false);
    expect(forward.count).toBe(1);
  });
  fc.assert(property, { numRuns: 200 });
});

test("holds what a map holds while it grows and shrinks, with ids that differ in one character", () => {
  const random = createPrng(2);
  const ids = [...S].flatMap((_, i) =>
    [..."AB_z9"].map((char) => [...S].with(i, char).join("") as SessionId),
  );
  const [tombstones, model] = [new Tombstones(), new Map<SessionId, DatedTombstone>()];
  for (let step = 0; step < 20_000; step++) {
    const id = random.pick(ids);
    if (random.chance(step % 4_000 < 2_000 ? 0.9 : 0.1)) {
      tombstones.add(id, at(step));
      model.set(id, at(step));
    } else {
      tombstones.remove(id);
      model.delete(id);
    }
    if (step % 500 !== 0) continue;
    const visited = new Map<SessionId, DatedTombstone>();
    for (let each = 0; each < PARTITION_COUNT; each++) {
      tombstones.visit(each, (session, found) => visited.set(session, found));
    }
    expect(visited).toEqual(model);
    expect(ids.map((each) => tombstones.get(each))).toEqual(ids.map((each) => model.get(each)));
  }
});

test("takes no more memory than its budget counts, and finds the oldest from a sample", () => {
  const tombstones = new Tombstones();
  const ids = randomIds(100_000);
  ids.forEach((id, i) => tombstones.add(id, at(i)));
  expect(tombstones.bytes / ids.length).toBeLessThan(TOMBSTONE_BYTES);
  const horizonMs = tombstones.horizonFor(10_000);
  expect(Math.abs(horizonMs - 10_000)).toBeLessThan(1_500);
  expect(before(tombstones, horizonMs).sort()).toEqual(ids.slice(0, horizonMs).sort());
});

test("gives memory back when tombstones are removed", () => {
  const tombstones = new Tombstones();
  const ids = randomIds(200).map(inOnePartition);
  for (const id of ids) tombstones.add(id, at(0.5));
  for (const id of [...ids, S]) tombstones.remove(id);
  expect([tombstones.count, tombstones.pinnedCount, tombstones.horizonFor(1)]).toEqual([0, 0, 0]);
  expect(tombstones.bytes).toBeLessThan(10 * TOMBSTONE_BYTES);
});

test("P3: a tombstone can go twice the margin after its end, and not before", () => {
  const tombstones = new Tombstones();
  tombstones.add(S, at(9_999, 1_000));
  tombstones.add(sessionId(2), at(0, 2_000));
  const collectable = (nowMs: number): SessionId[] =>
    [S, sessionId(2)].flatMap((id) => tombstones.collectable(partitionOf(id), nowMs, 60));
  expect(collectable(1_119)).toEqual([]);
  expect(collectable(1_120)).toEqual([S]);
  expect(collectable(2_120)).toEqual([S, sessionId(2)]);
});

test("P11: a tombstone that numbers a key of version 0.5 lies before no horizon", () => {
  const tombstones = new Tombstones();
  tombstones.add(S, at(1, 120_000));
  tombstones.add(sessionId(2), at(2, 119_999));
  expect(tombstones.pinnedCount).toBe(1);
  expect(before(tombstones, tombstones.horizonFor(1))).toEqual([sessionId(2)]);
  tombstones.remove(S);
  expect(tombstones.pinnedCount).toBe(0);
});

test("P3: a tombstone that is due takes no other of its partition with it", () => {
  const tombstones = new Tombstones();
  const all = [at(1, 1_000), at(2, 1_000.5), at(2, 2_000), at(1, 120_000)];
  const ids = randomIds(all.length).map(inOnePartition);
  ids.forEach((id, i) => tombstones.add(id, all[i]!));
  expect(tombstones.collectable(partitionOf(ids[0]!), 1_000, 0)).toEqual([ids[0]]);
  expect(before(tombstones, 2)).toEqual([ids[0]]);
  tombstones.remove(ids[0]!);
  expect(before(tombstones, 3).sort()).toEqual([ids[1], ids[2]].sort());
});

test.each([
  { kind: "a logout", given: at(5), isCompact: true },
  { kind: "a regeneration", given: { ...at(5), regeneratedAtMs: 5 }, isCompact: true },
  { kind: "a fraction of a millisecond", given: at(5.5), isCompact: false },
])("M13: keeps $kind exactly, and without extra memory: $isCompact", ({ given, isCompact }) => {
  const tombstones = new Tombstones();
  tombstones.add(S, given);
  expect([tombstones.get(S), tombstones.bytes < 4 * TOMBSTONE_BYTES]).toEqual([given, isCompact]);
});
