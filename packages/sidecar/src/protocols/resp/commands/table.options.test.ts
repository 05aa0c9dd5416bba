/** The conditions and expiry options of commands, by example. The replies are those of Redis. */
import { expect, test } from "vitest";
import { createRig } from "../../../keyspace/model/rig.suite.js";

/** Unix times in seconds, so that no reply depends on how long a test takes. */
const SOON = Math.floor(Date.now() / 1_000) + 3_600;
const LATE = SOON + 3_600;

test.each([
  ["SET XX does not create a missing key", ["SET k v XX", "GET k"], [null, null]],
  ["SET XX replaces an existing key", ["SET k v", "SET k w XX", "GET k"], ["OK", "OK", "w"]],
  ["SET NX keeps an existing key", ["SET k v NX", "SET k w NX", "GET k"], ["OK", null, "v"]],
  ["SET GET returns the old value", ["SET k v", "SET k w GET", "GET k"], ["OK", "v", "w"]],
  ["GETDEL removes the key", ["SET k v", "GETDEL k", "GET k"], ["OK", "v", null]],
  [
    "MSETNX writes nothing if one key exists",
    ["SET k v", "MSETNX j w k w", "GET j"],
    ["OK", 0, null],
  ],
  [
    "HSET keeps the expiry",
    ["HSET k f v", `EXPIREAT k ${SOON}`, "HSET k g w", "EXPIRETIME k"],
    [1, 1, 1, SOON],
  ],
])("%s", async (_, commands, expected) => {
  expect(await repliesTo(commands)).toEqual(expected);
});

test.each([
  ["SET removes the expiry", SOON, "SET k 2", -1],
  ["SET KEEPTTL keeps the expiry", SOON, "SET k 2 KEEPTTL", SOON],
  ["INCR keeps the expiry", SOON, "INCR k", SOON],
  ["APPEND keeps the expiry", SOON, "APPEND k x", SOON],
  ["PERSIST removes the expiry", SOON, "PERSIST k", -1],
  ["GETEX PERSIST removes the expiry", SOON, "GETEX k PERSIST", -1],
  ["GETEX EXAT moves the expiry", SOON, `GETEX k EXAT ${LATE}`, LATE],
  ["EXPIREAT in the past deletes the key", SOON, "EXPIREAT k 1", -2],
  ["EXPIREAT NX keeps an existing expiry", SOON, `EXPIREAT k ${LATE} NX`, SOON],
  ["EXPIREAT NX sets a first expiry", -1, `EXPIREAT k ${LATE} NX`, LATE],
  ["EXPIREAT XX sets no first expiry", -1, `EXPIREAT k ${LATE} XX`, -1],
  ["EXPIREAT GT extends the expiry", SOON, `EXPIREAT k ${LATE} GT`, LATE],
  ["EXPIREAT GT does not shorten the expiry", LATE, `EXPIREAT k ${SOON} GT`, LATE],
  ["EXPIREAT GT sets no first expiry", -1, `EXPIREAT k ${SOON} GT`, -1],
  ["EXPIREAT LT shortens the expiry", LATE, `EXPIREAT k ${SOON} LT`, SOON],
  ["EXPIREAT LT does not extend the expiry", SOON, `EXPIREAT k ${LATE} LT`, SOON],
])("%s", async (_, before, command, after) => {
  const create = before === -1 ? "SET k 1" : `SET k 1 EXAT ${before}`;
  expect((await repliesTo([create, command, "EXPIRETIME k"])).at(-1)).toBe(after);
});

async function repliesTo(commands: readonly string[]): Promise<unknown[]> {
  const client = (await createRig(1)).client();
  const replies: unknown[] = [];
  for (const command of commands) replies.push(await client(...command.split(" ")));
  return replies;
}
