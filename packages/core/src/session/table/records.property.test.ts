/** `RecordMap` behaves like a Map through writes, removals and compaction, in bounded memory. */
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { createPrng } from "../../context.js";
import { PARTITION_COUNT, partitionOf, type SessionId } from "../../ids.js";
import { sessionId } from "../model/table.suite.js";
import { RecordMap, sessionOf } from "./records.js";

/** A record of this length, with bytes that depend on `salt`. */
function recordOf(length: number, salt: number): Uint8Array {
  return Uint8Array.from({ length }, (_, i) => (i * 31 + salt) & 0xff);
}

/** Whether the session's record starts with `expected`. A plain loop is faster for long records. */
function isIn(map: RecordMap, session: SessionId, expected: Uint8Array): boolean {
  const record = map.get(session);
  if (!record) return false;
  const from = record.fromInclusive;
  return expected.every((byte, i) => record.bytes[from + i] === byte);
}

const step = fc.record({
  which: fc.nat(40),
  // Whether to use ids of one hash partition, so that they compete for slots.
  isCrowded: fc.boolean(),
  length: fc.oneof(
    { weight: 5, arbitrary: fc.nat(600) },
    { weight: 1, arbitrary: fc.constantFrom(40_000, 300_000) },
  ),
  isRemoval: fc.boolean(),
});

test("the record map agrees with a Map after any sets and removals", () => {
  const property = fc.property(fc.array(step, { maxLength: 50, size: "max" }), (steps) => {
    const [map, model] = [new RecordMap(), new Map<SessionId, Uint8Array>()];
    steps.forEach(({ which, isCrowded, length, isRemoval }, salt) => {
      const session = sessionId(isCrowded ? 64 * which : which);
      if (isRemoval) {
        map.remove(session);
        model.delete(session);
      } else {
        map.set(session, recordOf(length, salt));
        model.set(session, recordOf(length, salt));
      }
    });
    expect(map.count).toBe(model.size);
    for (const [session, record] of model) {
      expect(map.has(session)).toBe(true);
      expect(isIn(map, session, record)).toBe(true);
    }
    const listed: SessionId[] = [];
    for (let partition = 0; partition < PARTITION_COUNT; partition++) {
      const sessions = map.sessionsOf(partition);
      expect(sessions.every((session) => partitionOf(session) === partition)).toBe(true);
      expect(map.countOf(partition)).toBe(sessions.length);
      map.visit(partition, (record) => listed.push(sessionOf(record)));
    }
    expect(listed.sort()).toEqual([...model.keys()].sort());
  });
  fc.assert(property, { numRuns: 50 });
});

test("records that are rewritten again and again take little more memory than they are long", () => {
  const [map, prng] = [new RecordMap(), createPrng(5)];
  const lengths = new Map<SessionId, number>();
  for (let i = 0; i < 30_000; i++) {
    const session = sessionId(prng.range(0, 4_000));
    const length = prng.range(1, 800);
    map.set(session, recordOf(length, length));
    lengths.set(session, length);
    if (i % 7 === 0) {
      const gone = sessionId(prng.range(0, 4_000));
      map.remove(gone);
      lengths.delete(gone);
    }
  }
  let live = 0;
  for (const [session, length] of lengths) {
    live += length;
    expect(isIn(map, session, recordOf(length, length))).toBe(true);
  }
  expect(map.count).toBe(lengths.size);
  expect(map.totalBytes).toBeLessThan(live * 1.7 + 1_000_000);
  for (const session of lengths.keys()) map.remove(session);
  expect(map.count).toBe(0);
  expect(map.totalBytes, "memory of nothing").toBeLessThan(600_000);
});

test("a table of few sessions takes few bytes", () => {
  const map = new RecordMap();
  for (let i = 0; i < 3; i++) map.set(sessionId(i), recordOf(400, i));
  expect(map.totalBytes).toBeLessThanOrEqual(4_096);
});

test("visits exactly the records that are due, through growth, rewrites and removals", () => {
  const [map, prng] = [new RecordMap(), createPrng(9)];
  const dues = new Map<SessionId, number>();
  for (let step = 0; step < 3_000; step++) {
    const session = `AA${String(prng.range(0, 300)).padStart(20, "0")}` as SessionId;
    if (prng.chance(0.3)) {
      map.remove(session);
      dues.delete(session);
    } else {
      dues.set(session, prng.range(1, 100) * 1_000);
      map.set(session, new Uint8Array(prng.range(0, 40)), dues.get(session));
    }
    const atMs = prng.range(0, 20) * 1_000;
    const visited: SessionId[] = [];
    map.visitExpired(0, atMs, (record) => visited.push(sessionOf(record)));
    const due = [...dues].filter(([, dueAtMs]) => dueAtMs <= atMs).map(([id]) => id);
    expect(visited.sort()).toEqual(due.sort());
  }
});

test("the order of a large map is no order of a small one, where it would fill a single cluster", () => {
  const ids = Array.from(
    { length: 2_000 },
    (_, i) => `AA${String(i).padStart(20, "0")}` as SessionId,
  );
  const [large, small] = [new RecordMap(), new RecordMap()];
  for (const id of ids) large.set(id, recordOf(8, 0));
  const sample = large.sessionsOf(0).filter((_, i) => i % 20 === 0);
  for (const id of sample) small.set(id, recordOf(8, 0));
  const firstHalf = new Set(sample.slice(0, 50));
  const sharedCount = small
    .sessionsOf(0)
    .slice(0, 50)
    .filter((id) => firstHalf.has(id)).length;
  expect(sharedCount).toBeLessThan(40);
});
