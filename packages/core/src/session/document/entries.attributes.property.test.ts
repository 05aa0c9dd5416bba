/** M1–M4 on random runs against the model: attributes at any depth. */
import { expect, test } from "vitest";
import { checkLaw } from "../model/mesh.suite.js";
import { Entries } from "./entries.js";

const runs = process.env["SESSION_MESH_FUZZ_RUNS"];

test("M1: concurrent writes of different keys all stay, at any depth", () => {
  const counts = checkLaw({ actions: ["set", "setObject"], runs });
  expect(counts.gaps).toBeGreaterThan(0);
  expect(counts.duplicates).toBeGreaterThan(0);
  expect(counts.overlaps).toBeGreaterThan(0);
});

test("M2: the later of two concurrent writes wins, by clock and then by writer", () => {
  const counts = checkLaw({ actions: ["set"], runs, replicas: 5 });
  expect(counts.merges).toBeGreaterThan(0);
});

test("M3: the later of a write and a concurrent deletion wins", () => {
  const counts = checkLaw({ actions: ["set", "delete", "delete"], runs });
  expect(counts.merges).toBeGreaterThan(0);
});

test("M4: deleting an object leaves what the deleter had not seen in it", () => {
  const counts = checkLaw({ actions: ["set", "setObject", "delete"], runs, replicas: 4 });
  expect(counts.merges).toBeGreaterThan(0);
});

test("canary: a merge in which the last arrival wins is caught", () => {
  const { add } = Entries.prototype;
  let recentWriters = 0;
  Entries.prototype.add = function addAsLast(stored, context) {
    const [key, hlc, ...payload] = stored.raw as [string, number, unknown];
    return add.call(
      this,
      { ...stored, raw: [key, hlc + ++recentWriters * 1000, ...payload] },
      context,
    );
  };
  try {
    expect(() => checkLaw({ actions: ["set"], runs })).toThrow(/Property failed/);
  } finally {
    Entries.prototype.add = add;
  }
});
