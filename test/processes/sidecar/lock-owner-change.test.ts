/** P15: the next holder of a lock sees what the last one wrote, whichever link stalls. */
import { until } from "@session-mesh/rig";
import { afterAll, beforeAll, describe, expect, onTestFinished, test, vi } from "vitest";
import { StallingListeners } from "./stalling-listeners.js";

/** With this many locks, each node decides some. */
const KEY_COUNT = 12;
const RELEASE = "if(redis.call('get',KEYS[1])==ARGV[1])then\treturn(redis.call('del',KEYS[1]))end";
const WRITE = "return(redis.call('set',KEYS[1],ARGV[1]))";

interface Way {
  readonly name: string;
  readonly take?: string;
  readonly write?: string;
  readonly release: readonly string[];
}

const WAYS: readonly Way[] = [
  { name: "DEL", release: ["DEL lock#"] },
  { name: "UNLINK of several keys", release: ["UNLINK other# lock#"] },
  { name: "a script", release: [`EVAL ${RELEASE} 1 lock# holder`] },
  { name: "a transaction", release: ["WATCH lock#", "MULTI", "DEL lock#", "EXEC"] },
  {
    name: "a transaction with its write",
    write: "MULTI",
    release: ["SET data# new", "DEL lock#", "EXEC"],
  },
  { name: "HDEL", take: "HSETNX lock# field holder", release: ["HDEL lock# field"] },
  { name: "SREM of a listed key", take: "SADD listed:# holder", release: ["SREM listed:# holder"] },
  {
    name: "DEL after a script's write",
    write: `EVAL ${WRITE} 1 data# new`,
    release: ["DEL lock#"],
  },
  { name: "EXPIRE 0", release: ["EXPIRE lock# 0"] },
  { name: "RENAME", release: ["RENAME lock# released#"] },
  { name: "a script with two keys", release: [`EVAL ${RELEASE} 2 lock# data# holder`] },
  {
    name: "a script in a transaction",
    write: "MULTI",
    release: ["SET data# new", `EVAL ${RELEASE} 1 lock# holder`, "EXEC"],
  },
  {
    name: "a transaction that watches the data",
    write: "WATCH data#",
    release: ["MULTI", "SET data# new", "DEL lock#", "EXEC"],
  },
  {
    name: "a transaction on two listed keys",
    take: "SADD listed:# holder",
    release: ["MULTI", "INCR listed:count#", "SREM listed:# holder", "EXEC"],
  },
  {
    name: "a script on two listed keys",
    take: "SADD listed:# holder",
    release: ["EVAL return(redis.call('del',KEYS[2])) 2 listed:all# listed:#"],
  },
];

/** Passes locks from a to b while a link stalls, and returns what b is told and reads. */
async function changeOwner(machines: StallingListeners, way: Way, link: string) {
  const { take = "SET lock# holder NX", write = "SET data# new", release } = way;
  const pairs = await Promise.all(
    Array.from({ length: KEY_COUNT }, async (_, n) => {
      const key = `:${WAYS.indexOf(way)}:${link}:${n}`;
      const [holder, next] = [await machines.client(0, key), await machines.client(1, key)];
      await holder("SET data# old", take);
      await expect.poll(() => next("GET data#"), { timeout: 20_000 }).toBe("old");
      return { holder, next };
    }),
  );
  const healed = machines.stallBriefly(link);
  const results = pairs.map(async ({ holder, next }) => {
    await holder(write, ...release);
    return { isWon: Boolean(await next(take)), data: await next("GET data#") };
  });
  return (await Promise.all([Promise.all(results), healed]))[0];
}

vi.setConfig({ testTimeout: 120_000 });

describe("while one link stalls", () => {
  const machines = new StallingListeners();
  beforeAll(() => machines.start(30_000));
  afterAll(() => machines.stop());

  test.each(WAYS)("a lock released by $name is free at once, and brings its data", async (way) => {
    for (const link of ["ab", "ac", "ba", "bc", "ca", "cb"]) {
      const results = await changeOwner(machines, way, link);
      expect(results, link).toEqual(results.map(() => ({ isWon: true, data: "new" })));
    }
  });

  /** For each key, a client of a and one of b. */
  function rivalsFor(name: string) {
    const keys = Array.from({ length: 4 * KEY_COUNT }, (_, n) => `:${name}:${n}`);
    return Promise.all(
      keys.map((key) => Promise.all([machines.client(0, key), machines.client(1, key)])),
    );
  }

  test("a client that polls for a lock sees what its holder wrote through a third node", async () => {
    // In turn, because one release that waits would hold back the others.
    for (const [holder, next] of await rivalsFor("polled")) {
      await holder("SET data# old", "SET lock# holder NX");
      await expect.poll(() => next("GET data#"), { timeout: 20_000 }).toBe("old");
      const healed = machines.stallBriefly("cb");
      const released = holder(`EVAL ${WRITE} 1 data# new`, "DEL lock#");
      await until("the lock is free", () => next("SET lock# next NX"));
      const [data] = await Promise.all([next("GET data#"), released, healed]);
      expect(data).toBe("new");
    }
  });

  test("a release is answered only when the lock's owner has it", async () => {
    const rivals = await rivalsFor("released");
    for (const [holder] of rivals) await holder("SET lock# holder NX");
    // A release first asks the owner. The link to the owner stalls just when that answer arrives.
    const healed = machines.stallBriefly("ba").then(() => machines.stallBriefly("ab"));
    const taken = rivals.map(async ([holder, next]) => {
      await holder("DEL lock#");
      return next("SET lock# next NX");
    });
    await healed;
    expect(await Promise.all(taken)).toEqual(rivals.map(() => "OK"));
  });

  test("of two transactions that watch one key, one runs", async () => {
    const rivals = await rivalsFor("watched");
    for (const send of rivals.flat()) await send("WATCH count#");
    const healed = machines.stallBriefly("ba");
    const winners = rivals.map(async (pair) => {
      const replies = await Promise.all(pair.map((send) => send("MULTI", "INCR count#", "EXEC")));
      return replies.filter(Array.isArray).length;
    });
    await healed;
    expect(await Promise.all(winners)).toEqual(rivals.map(() => 1));
  });

  test("DEL, SADD, SREM and INCR of other keys do not wait for it", async () => {
    const send = await machines.client(0, "");
    const keys = Array.from({ length: KEY_COUNT }, (_, n) => `plain${n}`);
    for (const key of keys) await send(`SET ${key} 1`, `SADD set${key} x`);
    machines.stall("ab");
    onTestFinished(() => machines.heal());
    for (const key of keys) {
      expect(await send(`INCR ${key}`, `SADD set${key} y`, `SREM set${key} x`, `DEL ${key}`)).toBe(
        1,
      );
    }
  });
});

test("the next holder and the release stop waiting when a link stays silent", async () => {
  const machines = new StallingListeners();
  await machines.start(600);
  onTestFinished(() => machines.stop());
  const keys = Array.from({ length: KEY_COUNT }, (_, n) => `lock${n}`);
  const [holder, third] = [await machines.client(0, ""), await machines.client(2, "")];
  await holder(...keys.map((key) => `SETNX ${key} holder`));
  machines.stall("ab");
  await holder("SET data new");
  expect(await third("GET data")).toBe("new");
  // Those that a decides stay open, since b does not hear its answers.
  const taken = keys.map(async (key) => (await machines.client(1, key))("SETNX other# next"));
  expect(await Promise.any(taken)).toBe(1);
  expect(await holder(`DEL ${keys.join(" ")}`)).toBe(KEY_COUNT);
  machines.heal();
  await Promise.allSettled(taken);
});
