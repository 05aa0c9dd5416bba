/** Ids that record their creation time and their creator. */
import { createHmac } from "node:crypto";
import { expect, test, vi } from "vitest";
import { rawIdHasher, RawIds, rawIdKeys } from "./session-ids.js";

const ID_KEY = new Uint8Array(32).fill(7);
const ids = new RawIds(rawIdKeys(ID_KEY, ["an old secret of the cluster"]));
const BORN_MS = Date.UTC(2026, 5, 1);

test("every node of the cluster can read an id's creation time, to the second", () => {
  const id = ids.create(BORN_MS + 999);
  expect(id).toMatch(/^[\w-]{48}$/);
  const rotated = new RawIds(rawIdKeys(ID_KEY, ["a new secret", "an old secret of the cluster"]));
  expect(rotated.bornAtMs(id)).toBe(BORN_MS);
});

// The last three times begin the periods that base64url writes with "--". One is on 21 May 2027.
test.each([
  [0x6b00_0000, 0],
  [0x6b00_3ef8, 4],
  [0x6b0f_be00, 256],
  [0x6bef_8000, 16_384],
])("ids of second %i do not look like SQL, and are dated %i s later", (seconds, skipped) => {
  const made = Array.from({ length: 1_000 }, () => ids.create(seconds * 1_000));
  expect(made.filter((id) => /--|\b0x[\da-f]{3}/i.test(id))).toEqual([]);
  expect(ids.bornAtMs(made[0]!)).toBe((seconds + skipped) * 1_000);
});

test("generated ids are unique", () => {
  // Leftovers in memory must not pass for randomness.
  vi.spyOn(Buffer, "allocUnsafe").mockImplementation((size) => Buffer.alloc(size));
  expect(new Set(Array.from({ length: 300 }, () => ids.create(BORN_MS))).size).toBe(300);
});

test("an id is not recognized when it is altered, invented or made with another secret", () => {
  const id = ids.create(BORN_MS);
  const later = Buffer.from(id, "base64url");
  later.writeUInt32BE(later.readUInt32BE(24) + 1, 24);
  const foreign = new RawIds(rawIdKeys(ID_KEY, ["another secret"])).create(BORN_MS);
  for (const other of [later.toString("base64url"), foreign, "", "x".repeat(48), "é".repeat(48)]) {
    expect([ids.bornAtMs(other), ids.isOwn(other)]).toEqual([undefined, false]);
  }
  expect([ids.isOwn(id), ids.isOwn(`x${id}`)]).toEqual([true, false]);
});

test.each(["an id", "another"])("P12: the name of %j is its keyed hash", (id) => {
  const hash = createHmac("sha256", ID_KEY).update(id).digest("base64url");
  expect(rawIdHasher(ID_KEY)(id)).toBe(hash.slice(0, 22));
});
