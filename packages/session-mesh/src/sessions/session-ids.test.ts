/** Ids that record their creation time and their creator. */
import { expect, test } from "vitest";
import { RawIds, rawIdKeys } from "./session-ids.js";

const ID_KEY = new Uint8Array(32).fill(7);
const ids = new RawIds(rawIdKeys(ID_KEY, ["an old secret of the cluster"]));
const BORN_MS = Date.UTC(2026, 5, 1);

test("every node of the cluster can read an id's creation time, to the second", () => {
  const id = ids.create(BORN_MS + 999);
  expect(id).toMatch(/^[\w-]{48}$/);
  const rotated = new RawIds(rawIdKeys(ID_KEY, ["a new secret", "an old secret of the cluster"]));
  expect(rotated.bornAtMs(id)).toBe(BORN_MS);
});

test("generated ids are unique", () => {
  expect(new Set(Array.from({ length: 100 }, () => ids.create(BORN_MS))).size).toBe(100);
});

test("an id is not recognized when it is altered, invented or made with another secret", () => {
  const id = ids.create(BORN_MS);
  const later = Buffer.from(id, "base64url");
  later.writeUInt32BE(later.readUInt32BE(24) + 1, 24);
  const foreign = new RawIds(rawIdKeys(ID_KEY, ["another secret"])).create(BORN_MS);
  for (const other of [later.toString("base64url"), foreign, "", "x".repeat(48), "é".repeat(48)]) {
    expect(ids.bornAtMs(other)).toBeUndefined();
  }
});
