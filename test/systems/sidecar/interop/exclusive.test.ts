/** P15 through three sidecars: races of locks and tokens, while each sidecar is replaced too. */
import { afterAll, beforeAll, expect, test } from "vitest";
import { until } from "../../../kit/index.js";
import { connectTo, type RespConnection } from "../../../kit/sidecars/resp-connection.js";
import { type Sidecar, startPatientSidecars, untilPeers } from "../../../kit/sidecars/sidecars.js";
import { RawClient } from "../../../kit/sidecars/raw-client.js";

/** On a busy machine, a sidecar must not be taken for cut off. */
const CONFIG = { limits: { suspectFloorMs: 20_000 }, drain: { readinessDelayMs: 0 } };
const ROUNDS = 15;
const COUNT =
  "local n = (redis.call('get', KEYS[1]) or 0) + 1 redis.call('set', KEYS[1], n) return n";

let sidecars: Sidecar[] = [];
beforeAll(async () => {
  sidecars = await startPatientSidecars(2, { ...CONFIG, memcached: { listen: "127.0.0.1:0" } });
  sidecars.push(await another());
});
afterAll(() => Promise.all(sidecars.map(({ stop }) => stop())));

/** A further sidecar, which has no memcached port. */
async function another(): Promise<Sidecar> {
  const [added] = await startPatientSidecars(1, {
    ...CONFIG,
    seeds: sidecars.map(({ mesh }) => mesh),
  });
  await untilPeers((added as Sidecar).address, sidecars.length);
  return added as Sidecar;
}

function connectAll(): Promise<RespConnection[]> {
  return Promise.all(sidecars.map(({ address }) => connectTo(address)));
}

test.each([
  "SET lock:# owner NX PX 60000",
  "SETNX setnx# owner",
  "HSETNX hash# field owner",
  "GETDEL token#",
])("one machine wins %s", async (line) => {
  const clients = await connectAll();
  for (let round = 0; round < ROUNDS; round++) {
    await clients[round % 3]?.call("SET", `token${round}`, "secret");
    const command = line.replace("#", `${round}`).split(" ");
    const replies = await Promise.all(clients.map((client) => client.call(...command)));
    expect(replies.filter(Boolean)).toHaveLength(1);
  }
});

test("a forwarded command keeps its database, protocol, script and errors", async () => {
  const [client] = (await connectAll()) as [RespConnection];
  await client.call("SELECT", "2");
  const sha = (await client.call("SCRIPT", "LOAD", COUNT)) as string;
  for (let round = 0; round < ROUNDS; round++) {
    expect(await client.call("EVALSHA", sha, "1", `k${round}`)).toBe(1);
    expect(await client.call("GET", `k${round}`)).toBe("1");
    await expect(client.call("HSETNX", `k${round}`, "f", "v")).rejects.toThrow("WRONGTYPE");
    await expect(client.call("EVALSHA", "0".repeat(40), "1", `k${round}`)).rejects.toThrow(
      "NOSCRIPT",
    );
  }
});

test("one machine wins memcached's add and cas, even if the owner has no such port", async () => {
  const race = (request: string): Promise<string[]> =>
    Promise.all(
      sidecars.slice(0, 2).map(async ({ memcachedPort }) => {
        const client = await RawClient.open({ port: memcachedPort });
        client.send(`${request}\r\nmn\r\n`);
        return client.until("MN\r\n").finally(() => client.close());
      }),
    );
  const codes = async (request: string): Promise<string[]> =>
    (await race(request)).map((reply) => reply.split("\r")[0] as string).sort();
  for (let round = 0; round < ROUNDS; round++) {
    expect(await codes(`add a${round} 0 60 1\r\n1`)).toEqual(["NOT_STORED", "STORED"]);
    const cas = (await codes(`gets a${round}`))[0]?.split(" ")[4];
    expect(await codes(`cas a${round} 0 60 1 ${cas}\r\n2`)).toEqual(["EXISTS", "STORED"]);
    expect(await codes(`ms m${round} 1 ME\r\n1`)).toEqual(["HD", "NS"]);
  }
});

test("no number is given out twice, and no command fails, while every sidecar is replaced", async ({
  task,
}) => {
  const prefix = `count${task.result?.retryCount}:`;
  const numbers: number[][] = [[], [], [], [], [], []];
  const count = (sidecar: Sidecar): (() => Promise<void>) => {
    const done = new AbortController();
    const loops = numbers.map(async (seen, key) => {
      const client = await connectTo(sidecar.address);
      while (!done.signal.aborted) {
        seen.push((await client.call("EVAL", COUNT, "1", `${prefix}${key}`)) as number);
      }
      client.close();
    });
    const ended = Promise.all(loops);
    // A failure shows when the loops are stopped.
    ended.catch(() => {});
    return async () => {
      done.abort();
      await ended;
    };
  };
  const stops = sidecars.map(count);
  for (let replaced = 0; replaced < 3; replaced++) {
    await stops.shift()?.();
    await sidecars.shift()?.stop("SIGTERM");
    sidecars.push(await another());
    stops.push(count(sidecars.at(-1) as Sidecar));
    const before = numbers.flat().length;
    await until("all have counted", () => numbers.flat().length > before + 100);
  }
  for (const stop of stops) await stop();
  for (const seen of numbers) {
    expect(seen.toSorted((a, b) => a - b)).toEqual(seen.map((_, at) => at + 1));
  }
});
