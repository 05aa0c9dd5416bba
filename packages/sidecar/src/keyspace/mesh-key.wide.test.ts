/** Keys at `sessionEntriesMax`, and keys that a merge has made wider. */
import { expect, test } from "vitest";
import { createRig } from "./model/rig.suite.js";

const namesOf = (count: number, prefix = "m"): string[] =>
  Array.from({ length: count }, (_, n) => prefix + n);
const pairsOf = (count: number): string[] => namesOf(count).flatMap((name) => [name, "1"]);
const REFUSAL = { text: expect.stringMatching(/^TOOLARGE .*`sessionEntriesMax` of \d+/) };
const limitedTo = (sessionEntriesMax: number) => ({
  mesh: { ackDeadlineMs: 10_000, limits: { sessionEntriesMax, redialDelayMsMax: 100 } },
});

test("a full set takes no new member, until one is removed", async () => {
  const client = (await createRig(1, limitedTo(100))).client();
  expect(await client("SADD", "k", ...namesOf(100))).toBe(100);
  await client("SADD", "other", "x");
  expect(await client("SADD", "k", "m1", "x")).toMatchObject(REFUSAL);
  expect(await client("SMOVE", "other", "k", "x")).toMatchObject(REFUSAL);
  expect(await client("SUNIONSTORE", "other", "other", "k")).toMatchObject(REFUSAL);
  expect(await client("SMEMBERS", "other")).toEqual(["x"]);
  expect(await client("SADD", "k", "m1")).toBe(0);
  await client("SREM", "k", "m1");
  expect(await client("SADD", "k", "x")).toBe(1);
});

test("a full hash takes no new field by any command, but its fields can change", async () => {
  const client = (await createRig(1, limitedTo(100))).client();
  expect(await client("HSET", "k", ...pairsOf(100))).toBe(100);
  for (const command of ["HSET", "HSETNX", "HINCRBY", "HINCRBYFLOAT"])
    expect(await client(command, "k", "x", 1), command).toMatchObject(REFUSAL);
  expect(await client("HSET", "k", "m1", "longer")).toBe(0);
  expect(Number(await client("HINCRBY", "k", "m2", 1))).toBe(2);
  expect(await client("HLEN", "k")).toBe(100);
});

test("HINCRBY of a new field keeps to `sessionBytesMax`", async () => {
  const client = (await createRig(1, { mesh: { limits: { sessionBytesMax: 1_000 } } })).client();
  expect(await client("HINCRBY", "k", "x".repeat(2_000), 1)).toMatchObject({
    text: expect.stringMatching(/^TOOLARGE .*sessionBytesMax/),
  });
});

test("a write in parts that would add too many fields changes nothing", async () => {
  const client = (await createRig(1, limitedTo(3_000))).client();
  expect(await client("HSET", "k", ...pairsOf(3_001))).toMatchObject(REFUSAL);
  expect(await client("SADD", "k", ...namesOf(3_001))).toMatchObject(REFUSAL);
  expect(await client("EXISTS", "k")).toBe(0);
});

test("sets merge beyond the limit, and can then be read, shrunk and deleted", async () => {
  const rig = await createRig(2, limitedTo(100));
  const [a, b] = [rig.client(0), rig.client(1)];
  await a("SADD", "k", "first");
  await rig.cut();
  await a("SADD", "k", ...namesOf(99, "a"));
  await b("SADD", "k", ...namesOf(99, "b"));
  await rig.heal();
  for (const client of [a, b])
    await expect.poll(() => client("SCARD", "k"), { timeout: 20_000 }).toBe(199);
  expect(await a("SADD", "k", "x")).toMatchObject(REFUSAL);
  expect(await a("SREM", "k", "b1")).toBe(1);
  expect(await a("DEL", "k")).toBe(1);
  expect(await a("SADD", "k", "x")).toBe(1);
});

test("a union may have more members than one set can hold, up to a limit", async () => {
  const client = (await createRig(1, limitedTo(100))).client();
  for (const key of ["a", "b", "c"]) await client("SADD", key, ...namesOf(100, key));
  expect(await client("SUNION", "a", "b")).toHaveLength(200);
  expect(await client("SUNION", "a", "b", "c")).toMatchObject({
    text: expect.stringMatching(/^TOOLARGE The union .*sessionEntriesMax/),
  });
});

test.each([
  ["RENAME", "k", "target"],
  ["COPY", "k", "target", "REPLACE"],
])("%s of a set with too many members leaves its target as it was", async (...words) => {
  const rig = await createRig(2, limitedTo(100));
  const [a, b] = [rig.client(0), rig.client(1)];
  await a("SADD", "k", "first");
  await a("SADD", "target", "x");
  await rig.cut();
  await a("SADD", "k", ...namesOf(99, "a"));
  await b("SADD", "k", ...namesOf(99, "b"));
  await rig.heal();
  await expect.poll(() => a("SCARD", "k"), { timeout: 20_000 }).toBe(199);
  expect(await a(...words)).toMatchObject(REFUSAL);
  expect(await a("SMEMBERS", "target")).toEqual(["x"]);
  expect(await a("SCARD", "k")).toBe(199);
});
