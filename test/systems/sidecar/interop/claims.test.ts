/** P15: ways to claim something have one winner through three sidecars, as on the real servers. */
import { describe, expect, test } from "vitest";
import { startRedis } from "../../../kit/sidecars/redis.js";
import { freePort, Program, stoppedLater, tempFolder, until } from "../../../kit/index.js";
import { connectTo } from "../../../kit/sidecars/resp-connection.js";
import { sharedSetup } from "../../../kit/runner/shared-setup.js";
import { SidecarProcess, startPatientSidecars } from "../../../kit/sidecars/sidecars.js";
import { RawClient } from "../../../kit/sidecars/raw-client.js";
import { missing } from "../../../kit/processes/debian.js";

const ROUNDS = 12;
const CONFIG = {
  limits: { suspectFloorMs: 20_000 },
  memcached: { listen: "127.0.0.1:0" },
  keys: { exclusive: ["listed:*"], localKeys: ["local:*"] },
};

interface Servers {
  readonly ports: readonly { readonly redis: number; readonly memcached: number }[];
  stop(): Promise<unknown>;
}

async function sidecars(): Promise<Servers> {
  const all = await startPatientSidecars(3, CONFIG);
  return {
    ports: all.map(({ address, memcachedPort }) => ({
      redis: address.port,
      memcached: memcachedPort,
    })),
    stop: () => Promise.all(all.map(({ stop }) => stop())),
  };
}

async function realServers(): Promise<Servers> {
  const redis = await startRedis();
  const port = await freePort();
  const memcached = new Program("memcached", ["-l", "127.0.0.1", "-p", `${port}`, "-u", "nobody"]);
  await until("memcached listens", () => say(port, "version").then(Boolean, () => false));
  const ports = { redis: Number(new URL(redis?.url ?? "").port), memcached: port };
  return {
    ports: [ports, ports, ports],
    stop: () => Promise.all([redis?.stop(), memcached.stop()]),
  };
}

type Send = (lines: string) => Promise<unknown>;

/** A client that pipelines lines with `; ` between them, and returns the last reply. */
async function connect(port: number): Promise<Send> {
  const connection = await connectTo({ port });
  return (text) => connection.say(...text.split("; "));
}

/** The first line of memcached's reply. */
async function say(port: number, request: string): Promise<string> {
  const client = await RawClient.open({ port });
  client.send(`${request}\r\nmn\r\n`);
  const reply = await client.until("MN\r\n").finally(() => client.close());
  return reply.split("\r")[0] as string;
}

const CLAIMS: readonly (readonly [before: string, each: string, claim: string, win: unknown])[] = [
  ["PING", "PING", "MULTI; SETNX # 1; EXPIRE # 60; EXEC", [1, 1]],
  ["SET # secret", "PING", "MULTI; GET #; DEL #; EXEC", ["secret", 1]],
  ["SET # secret", "PING", "MULTI; GETEX #; PEXPIRE # 0; EXEC", ["secret", 1]],
  ["HSET # f v", "PING", "MULTI; HGET # f; HDEL # f; EXEC", ["v", 1]],
  ["SET # 1 EX 60", "WATCH #; GET #", "MULTI; INCR #; EXEC", [2]],
  ["PING", "WATCH #; GET #", "MULTI; SET # mine; SET other# 1; EXEC", ["OK", "OK"]],
  ["SET # 1; DEL #", "WATCH #", "MULTI; EVAL return(redis.call('incr',KEYS[1])) 1 #; EXEC", [1]],
  ["SET listed:# 1", "PING", "DEL listed:#", 1],
  ["MSET listed:# 1 listed:second# 1", "PING", "DEL absent# listed:#", 1],
  ["SADD listed:# a b", "PING", "SREM listed:# a", 1],
  ["SADD listed:# a", "PING", "SPOP listed:#", "a"],
  ["PING", "PING", "SADD listed:# a", 1],
  ["PING", "PING", "HINCRBY listed:# lock 1", 1],
  ["PING", "PING", "GETSET listed:# mine", null],
  ["PING", "PING", "MSETNX listed:# 1 other# 1", 1],
  ["PING", "PING", "MULTI; INCR listed:#; EXPIRE listed:# 60; EXEC", [1, 1]],
  ["PING", "PING", "EVAL return(redis.call('incr',KEYS[2])) 2 other# listed:#", 1],
];

const lacking = missing("redis-server", "memcached");

for (const [name, start, skipped] of [
  ["three sidecars", sidecars, ""],
  ["Redis and memcached", realServers, lacking],
] as const) {
  describe.skipIf(skipped !== "")(`${name}${skipped}`, () => {
    let servers: Servers;
    sharedSetup({
      start: async () => void (servers = await start()),
      stop: () => servers.stop(),
    });
    const connectAll = () =>
      Promise.all(servers.ports.map(({ redis }) => connect(redis))) as Promise<[Send, Send, Send]>;

    test.each(CLAIMS)("after %s and %s, one client wins %s", async (before, each, claim, win) => {
      const clients = await connectAll();
      for (let round = 0; round < ROUNDS; round++) {
        const named = (lines: string) =>
          lines.replaceAll("#", `${before}${claim}${round}`.replace(/\W/g, ""));
        await clients[round % 3]?.(named(before));
        for (const send of clients) await send(named(each));
        const replies = await Promise.all(clients.map((send) => send(named(claim))));
        expect(
          replies.filter((reply) => JSON.stringify(reply) === JSON.stringify(win)),
        ).toHaveLength(1);
      }
    });

    test("increments under WATCH are all counted", async () => {
      const clients = await connectAll();
      const increment = async (send: Send): Promise<void> => {
        for (let done = 0; done < ROUNDS;) {
          const next = Number(await send("WATCH sum; GET sum")) + 1;
          if (await send(`MULTI; SET sum ${next}; EXEC`)) done++;
        }
      };
      await Promise.all(clients.map(increment));
      expect(await clients[0]("GET sum")).toBe(`${3 * ROUNDS}`);
    });

    test("no writer gets in beside a reader of a listed counter", async () => {
      const [reader, writer] = await connectAll();
      const swap =
        "if(redis.call('get',KEYS[1])=='0')then\treturn(redis.call('set',KEYS[1],'x'))end";
      for (let round = 0; round < 2 * ROUNDS; round++) {
        const key = `listed:file${round}`;
        await writer(`SET ${key} 0`);
        const both = [reader(`INCRBY ${key} 1`).catch(() => null), writer(`EVAL ${swap} 1 ${key}`)];
        expect((await Promise.all(both)).filter(Boolean)).toHaveLength(1);
      }
    });

    test("commands with several keys, and transactions that stay here, give their replies", async () => {
      const [send, other] = await connectAll();
      for (let round = 0; round < ROUNDS; round++) {
        const [a, b, own] = [`listed:a${round}`, `listed:b${round}`, `local:${round}`];
        await send(`SELECT 0; MSET ${a} 1 ${b} 2 plain 3; MSET ${a} 1 ${own} 4`);
        expect(await other(`MGET ${b} plain ${a}`)).toEqual(["2", "3", "1"]);
        expect(await send(`WATCH ${a}; MULTI; INCR ${own}; EXEC`)).toEqual([5]);
        expect(await send(`DEL ${a} plain ${b} ${a} ${own}`)).toBe(4);
        await send(`WATCH ${a}; MULTI; SELECT 1; SET plain ${round}; EXEC`);
        expect(await send("GET plain")).toBe(`${round}`);
        await expect(send(`EVALSHA ${"0".repeat(40)} 3 ${a}`)).rejects.toThrow("Number of keys");
      }
    });

    test("one client wins md and ma with a CAS value, and any command on a listed item", async () => {
      const ports = servers.ports.map(({ memcached }) => memcached);
      const race = async (request: string) =>
        (await Promise.all(ports.map((port) => say(port, request)))).toSorted();
      for (let round = 0; round < ROUNDS; round++) {
        const store = async (key: string) =>
          (await say(ports[round % 3] as number, `ms ${key} 1 c\r\n1`)).split(" c")[1];
        const [token, listed] = [`token${round}`, `listed:${round}`];
        expect(await race(`md ${token} C${await store(token)}`)).toEqual(["HD", "NF", "NF"]);
        expect(await race(`ma ${token} C${await store(token)}`)).toEqual(["EX", "EX", "HD"]);
        await store(listed);
        expect(await race(`incr ${listed} 1`)).toEqual(["2", "3", "4"]);
        expect(new Set(await race(`gat 60 ${listed}`))).toEqual(new Set([`VALUE ${listed} 0 1`]));
        expect(await race(`delete ${listed}`)).toEqual(["DELETED", "NOT_FOUND", "NOT_FOUND"]);
      }
    });
  });
}

test("a script and a transaction with several keys are each logged once, without their keys", async () => {
  const config = { listen: { port: 0 }, redis: { listen: "127.0.0.1:0" } };
  const sidecar = stoppedLater(new SidecarProcess({ config, directory: tempFolder() }));
  const send = await connect(Number((await sidecar.places()).redis[0]?.split(":").at(-1)));
  await send("EVAL return(1) 1 secret; MULTI; SET secret 1; GET secret; EXEC");
  await send("EVAL return(1) 2 secret b; EVAL return(2) 2 secret b");
  await send("MULTI; GET secret; GET b; EXEC; MULTI; GET secret; GET c; EXEC; NOSUCH; PING");
  await until("the last command is logged", () => sidecar.output.includes("NOSUCH"));
  const lines = sidecar.output.split("\n").filter((line) => line.includes("not exclusive"));
  expect(lines).toEqual([
    expect.stringContaining("a script with several keys"),
    expect.stringContaining("a transaction with several keys"),
  ]);
  expect(lines.join()).not.toContain("secret");
});
