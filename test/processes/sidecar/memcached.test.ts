/** The memcached port: how its items merge, its bounds, and its place in the daemon. */
import { describe, expect, onTestFinished, test, vi } from "vitest";
import type {
  MemcachedServer,
  MemcachedSettings,
} from "../../../packages/sidecar/src/protocols/memcached/server.js";
import { packet } from "../../kit/sidecars/generators/memcached-commands.js";
import { type TestListener, openLinkedListeners } from "../../kit/sidecars/redis-listener.js";
import { closedLater, CuttableNetwork, scratchDirectory, whenOver } from "../../kit/index.js";
import { SidecarProcess } from "../../kit/sidecars/sidecars.js";
import { sharedSetup } from "../../kit/runner/shared-setup.js";
import { exchange, openMemcached } from "../../kit/sidecars/memcached-listener.js";
import { ask, placeOf, RawClient } from "../../kit/sidecars/raw-client.js";

const WAIT = { timeout: 20_000 };
let network: CuttableNetwork;
let listeners: [TestListener, TestListener];
let a: MemcachedServer;
let b: MemcachedServer;

vi.setConfig({ testTimeout: 40_000 });

sharedSetup({
  start: async () => {
    network = new CuttableNetwork();
    listeners = await openLinkedListeners(network);
    a = await openMemcached(listeners[0]);
    b = await openMemcached(listeners[1]);
  },
  stop: async () => {
    await Promise.all([a.close(0), b.close(0)]);
    for (const listener of listeners) await listener.close();
  },
});

/** Sends lines, and returns the lines of the replies joined by `|`. */
async function say(server: MemcachedServer, ...lines: string[]): Promise<string> {
  return (await exchange(server, `${lines.join("\r\n")}\r\n`)).trimEnd().replaceAll("\r\n", "|");
}

async function bounded(
  settings: Partial<MemcachedSettings>,
): Promise<[MemcachedServer, RawClient]> {
  const server = await openMemcached(listeners[0], settings);
  whenOver(() => server.close(0));
  return [server, closedLater(await RawClient.open({ port: server.port }))];
}

describe("items", () => {
  test.each(["shared", "lock:shared"])("each port flushes only its own key %s", async (key) => {
    const redis = { port: listeners[0].port };
    await say(a, `ms ${key} 1`, "m");
    await ask(redis, "FLUSHALL");
    await ask(redis, "SET", key, "r");
    expect(await say(a, `mg ${key} v`, "stats items", "flush_all", `mg ${key}`)).toBe(
      "VA 1|m|STAT items:1:number 1|END|OK|EN",
    );
    expect(await say(b, `mg ${key}`)).toBe("EN");
    expect(await ask(redis, "GET", key)).toBe("$1\r\nr\r\n");
  });

  test("a lock excludes the clients of all nodes", async () => {
    const lock = ["add memc.sess.key.lock.1 0 0 1", "1"];
    expect(await say(a, ...lock, ...lock)).toBe("STORED|NOT_STORED");
    expect(await say(b, ...lock)).toBe("NOT_STORED");
  });

  test("an expiry above 30 days is a Unix time", async () => {
    const probe = ["add probe 0 2678400 0", ""];
    expect(await say(a, ...probe, ...probe, "mg probe")).toBe("STORED|STORED|EN");
    await say(a, `ms dated 0 T${Math.floor(Date.now() / 1_000) + 595}`, "");
    expect(await say(b, "mg dated t")).toMatch(/^HD t5\d\d$/);
  });

  test.each(["number", "lock:number"])(
    "%s gets a new CAS value when it returns to its old value",
    async (key) => {
      const cas = (await say(a, `ms ${key} 1 c`, "5")).slice("HD c".length);
      expect(await say(a, `incr ${key} 1`, `decr ${key} 1`, `md ${key} C${cas}`)).toBe("6|5|EX");
    },
  );

  test("a counter wraps at 64 bits and keeps its flags", async () => {
    await say(a, "ms wide 20 F9", String(2n ** 64n - 1n), "incr wide 3");
    expect(await say(b, "mg wide f v")).toBe("VA 1 f9|2");
  });

  test("meta flags choose the CAS value, create on append, and empty an item", async () => {
    expect(await say(a, "ms late 1 MA N60 E42 c s", "x")).toBe("HD c42 s1");
    expect(await say(b, "md late x C42 E43", "mg late s c")).toBe("HD|HD s0 c43");
  });
});

describe("bounds", () => {
  test("a refused value runs no command and keeps the old value", async () => {
    const [server] = await bounded({ valueBytesMax: 8 });
    const tooLarge = "SERVER_ERROR object too large for cache";
    await say(server, "ms k 1", "x");
    expect(await say(server, "replace k 0 0 9", "flush_all")).toBe(tooLarge);
    expect(await say(server, "append k 0 0 8", "12345678")).toBe(tooLarge);
    expect(await say(server, "set k x 0 4", "md k")).toMatch(/^CLIENT_ERROR[^|]*$/);
    expect(await exchange(server, packet(0x0e, { key: "k", value: "123456789" }))).toMatch(
      /Too large/,
    );
    expect(await say(server, "mg k v")).toBe("VA 1|x");
  });

  test.each([
    ["text", "set k 0 0 9\r\n123456789\r\n"],
    ["meta", "ms k 9 MS\r\n123456789\r\n"],
    ["binary", packet(0x01, { key: "k", value: "123456789" })],
  ])("an oversized %s set removes the old value on all nodes", async (_, request) => {
    const [server] = await bounded({ valueBytesMax: 8 });
    await say(server, "ms k 1", "x");
    expect(await exchange(server, request)).toMatch(/too large/i);
    await expect.poll(() => say(b, "mg k v"), WAIT).toBe("EN");
  });

  test.each([
    ["frame", "an HTTP request", {}, "POST / HTTP/1.1\r\n\r\nmn\r\n"],
    ["frame", "an endless line", {}, "x".repeat(1_100_000)],
    ["frameDeadlineMs", "half a command", { frameDeadlineMs: 100 }, "ms k 5\r\n"],
    ["clientsBytesMax", "a large buffer", { clientsBytesMax: 100 }, "x".repeat(200)],
    ["clientsMax", "one client too many", { clientsMax: 0 }, "mn\r\n"],
  ] as const)("%s closes the connection of %s", async (bound, _name, settings, bytes) => {
    const [server, client] = await bounded(settings);
    client.send(bytes);
    expect(await client.untilClosed()).not.toContain("MN");
    expect(server.counts.closedByBound[bound]).toBe(1);
  });

  test("a long reply is produced only as fast as the client reads it", async () => {
    const [server, client] = await bounded({ replyBacklogBytesMax: 1_024 });
    await say(a, "ms big 100000", "x".repeat(100_000));
    client.socket.pause().end(`get${" big".repeat(300)}\r\n`);
    await vi.waitUntil(() => server.clientsBytes() > 100_000, WAIT);
    expect(server.clientsBytes()).toBeLessThan(300_000);
    client.socket.resume();
    expect((await client.untilClosed()).match(/VALUE/g)).toHaveLength(300);
  });

  test("a drain answers the commands that it has received", async () => {
    const [server, client] = await bounded({ repliesWaitingMax: 1 });
    client.send("ms drained 1\r\nx\r\n".repeat(200));
    while (server.counts.commandCount === 0) await new Promise(setImmediate);
    expect(server.counts.commandCount).toBeLessThan(200);
    await server.close(WAIT.timeout);
    expect(await client.untilClosed()).toBe("HD\r\n".repeat(200));
  });
});

test("after a partition, counters add up, flags stay with their value, and a delete wins", async () => {
  await say(a, ...["up", "down", "value", "gone"].flatMap((key) => [`ms ${key} 1 F1`, "5"]));
  network.cut(["memory://a"]);
  const first = say(a, "incr up 1", "decr down 4", "md gone", "ms value 1 F2", "a");
  await expect.poll(() => say(a, "mg value f"), WAIT).toBe("HD f2");
  const second = say(b, "incr up 2", "decr down 4", "ms gone 1", "b", "ms value 1 F1", "b");
  await expect.poll(() => say(b, "mg value v"), WAIT).toBe("VA 1|b");
  network.heal();
  expect(await Promise.all([first, second])).toEqual(["6|1|HD|HD", "7|1|HD|HD"]);
  for (const server of [a, b]) {
    await expect
      .poll(() => say(server, "mg up v f", "mg down v", "mg gone", "mg value v f"), WAIT)
      .toMatch(/^VA 1 f1\|8\|VA 1\|0\|EN\|VA 1 (f1\|b|f2\|a)$/);
  }
  await expect
    .poll(
      async () => new Set([await say(a, "gets up value"), await say(b, "gets up value")]).size,
      WAIT,
    )
    .toBe(1);
  expect(await say(a, "incr down 1", "mg down v")).toBe("1|VA 1|1");
});

test("the daemon measures the port, and closes it on SIGTERM", async () => {
  const scratch = scratchDirectory();
  const config = {
    redis: { listen: "127.0.0.1:0" },
    memcached: { listen: `${scratch.path}/m.sock` },
    admin: { port: 0 },
  };
  const serving = new SidecarProcess({ config, directory: scratch.path });
  onTestFinished(() => serving.stop("SIGKILL").then(() => scratch.remove()));
  const { memcached, admin } = await serving.places();
  const client = await RawClient.open(placeOf(memcached?.[0]));
  client.send("version\r\n");
  await client.until("\r\n");
  const metrics = await (await fetch(new URL("/metrics", admin))).text();
  expect(metrics).toMatch(/^session_mesh_memcached_commands_total\S* 1$/m);
  expect(await serving.stop("SIGTERM")).toBe(0);
  expect(await client.untilClosed()).toBe("VERSION 1.6.27\r\n");
});
