/** Sets across machines, and hashes and sets that are too large for one commit. */
import { expect, test } from "vitest";
import { until } from "../../../../test/kit/index.js";
import { createRig } from "./model/rig.suite.js";

const namesOf = (count: number): string[] => Array.from({ length: count }, (_, n) => `m${n}`);

test("sets merge by member, and the later of SREM and SADD wins", async () => {
  const rig = await createRig(2, { mesh: { ackDeadlineMs: 10_000 } });
  const [a, b] = [rig.client(0), rig.client(1)];
  await a("SADD", "tag", "kept", "removed", "readded");
  await rig.cut();
  await a("SREM", "tag", "removed", "readded");
  await a("SADD", "tag", "from-a");
  const removedAtMs = Date.now();
  await until("the clock has moved", () => Date.now() > removedAtMs + 5);
  expect(await b("SADD", "tag", "from-b", "readded")).toBe(1);
  await rig.heal();
  for (const client of [a, b]) {
    await expect
      .poll(() => client("SMEMBERS", "tag"), { timeout: 20_000 })
      .toEqual(["from-a", "from-b", "kept", "readded"]);
  }
});

test("SSCAN returns each member once while the returned ones are removed", async () => {
  const client = (await createRig(1)).client();
  expect(await client("SADD", "tag", ...namesOf(4_500))).toBe(4_500);
  const pages: string[][] = [];
  let cursor = "0";
  do {
    const [next, page] = (await client("SSCAN", "tag", cursor, "COUNT", 2_000)) as [string, []];
    await client("SREM", "tag", ...page);
    pages.push(page);
    cursor = next;
  } while (cursor !== "0");
  expect(pages.map(({ length }) => length)).toEqual([2_000, 2_000, 500]);
  expect(pages.flat().sort()).toEqual(namesOf(4_500).sort());
  expect(await client("EXISTS", "tag")).toBe(0);
});

test("one HSET or HDEL takes thousands of fields, and the other machine has them all", async () => {
  const rig = await createRig(2, { mesh: { ackDeadlineMs: 20_000 } });
  const [a, b] = [rig.client(0), rig.client(1)];
  expect(await a("HSET", "h", ...namesOf(5_000).flatMap((name) => [name, name]))).toBe(5_000);
  expect(await b("HLEN", "h")).toBe(5_000);
  expect(await b("HDEL", "h", ...namesOf(4_999), "m0")).toBe(4_999);
  expect(await a("HGETALL", "h")).toEqual(["m4999", "m4999"]);
});

test("a write in parts that would not fit changes nothing", async () => {
  const client = (await createRig(1, { mesh: { limits: { sessionBytesMax: 50_000 } } })).client();
  const refusal = { text: expect.stringContaining("TOOLARGE") };
  const names = namesOf(6_000);
  expect(await client("HSET", "k", ...names.flatMap((name) => [name, ""]))).toMatchObject(refusal);
  expect(await client("SADD", "k", ...names)).toMatchObject(refusal);
  expect(await client("EXISTS", "k")).toBe(0);
  await client("SADD", "a", ...names.slice(0, 3_000));
  await client("SADD", "b", ...names.slice(3_000));
  expect(await client("SUNIONSTORE", "a", "a", "b")).toMatchObject(refusal);
  expect(await client("SCARD", "a")).toBe(3_000);
});
