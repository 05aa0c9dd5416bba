/**
 * Reads that are answered from what was said before, or after peers were asked: they say what one
 * Redis would, whatever happens to the key, on this node or on another.
 */
import { expect, test } from "vitest";
import { type TestListener, openLinkedListeners } from "../../kit/sidecars/redis-listener.js";
import { sharedSetup } from "../../kit/runner/shared-setup.js";
import { frame, RawClient } from "../../kit/sidecars/raw-client.js";

let listeners: [TestListener, TestListener];
let here: RawClient;
let there: RawClient;

sharedSetup({
  start: async () => {
    listeners = await openLinkedListeners();
    here = await RawClient.open(listeners[0]);
    there = await RawClient.open(listeners[1]);
  },
  stop: async () => {
    here.close();
    there.close();
    for (const listener of listeners) await listener.close();
  },
});

let askedCount = 0;

/** The reply to a command. */
async function ask(client: RawClient, args: readonly string[]): Promise<string> {
  const from = client.received.length;
  const end = `end ${++askedCount}\r\n`;
  client.send(frame(...args) + frame("PING", end.trimEnd()));
  const reply = (await client.until(end)).slice(from);
  return reply.slice(0, reply.lastIndexOf("$"));
}

/** Asks often enough that a reply which is kept is given again. */
async function askOften(client: RawClient, ...args: string[]): Promise<string> {
  const replies = new Set<string>();
  for (let time = 0; time < 3; time++) replies.add(await ask(client, args));
  return [...replies].join(" then ");
}

test.each([
  ["here", () => here],
  ["elsewhere", () => there],
])("a value written %s is returned by later reads", async (_where, writer) => {
  const key = `string ${_where}`;
  expect(await askOften(here, "GET", key)).toBe("$-1\r\n");
  for (const value of ["one", "two"]) {
    await ask(writer(), ["SET", key, value]);
    expect(await askOften(here, "GET", key)).toBe(`$3\r\n${value}\r\n`);
  }
  await ask(writer(), ["DEL", key]);
  expect(await askOften(here, "GET", key)).toBe("$-1\r\n");
  await ask(writer(), ["HSET", key, "f", "1"]);
  expect(await askOften(here, "HGETALL", key)).toBe("*2\r\n$1\r\nf\r\n$1\r\n1\r\n");
  await ask(writer(), ["HINCRBY", key, "f", "4"]);
  expect(await askOften(here, "HGET", key, "f")).toBe("$1\r\n5\r\n");
  await ask(writer(), ["HDEL", key, "f"]);
  expect(await askOften(here, "HGETALL", key)).toBe("*0\r\n");
});

test("a kept reply does not overtake that of a write which waits for its peer", async () => {
  await ask(here, ["SET", "kept", "1"]);
  await askOften(here, "GET", "kept");
  const from = here.received.length;
  here.send(frame("SET", "awaited", "1") + frame("GET", "kept") + frame("PING", "after kept"));
  expect((await here.until("after kept\r\n")).slice(from)).toContain("+OK\r\n$1\r\n1\r\n");
});

// A transaction that watches one key runs at its owner. With several, it runs on this node.
test.each(["watched", "watched other"])("WATCH %s notices another node's write", async (keys) => {
  await ask(here, ["SET", "watched", "1"]);
  await ask(here, ["WATCH", ...keys.split(" ")]);
  await ask(there, ["SET", "watched", "2"]);
  const from = here.received.length;
  here.send(frame("MULTI") + frame("EXEC") + frame("PING", `after ${keys}`));
  expect((await here.until(`after ${keys}\r\n`)).slice(from)).toContain("+OK\r\n*-1\r\n");
});

test("a key is no longer readable after it ends", async () => {
  const ttlMs = 2_000;
  await ask(here, ["SET", "short", "x", "PX", `${ttlMs}`]);
  const writtenAtMs = performance.now();
  expect(await askOften(here, "GET", "short")).toBe("$1\r\nx\r\n");
  while (performance.now() <= writtenAtMs + ttlMs) await ask(here, ["GET", "short"]);
  expect(await askOften(here, "GET", "short")).toBe("$-1\r\n");
});

test("a reply matches the client's database and protocol", async () => {
  await ask(here, ["HSET", "mine", "f", "1"]);
  expect(await askOften(here, "HGETALL", "mine")).toBe("*2\r\n$1\r\nf\r\n$1\r\n1\r\n");
  const other = await RawClient.open(listeners[0]);
  await ask(other, ["HELLO", "3"]);
  expect(await askOften(other, "HGETALL", "mine")).toBe("%1\r\n$1\r\nf\r\n$1\r\n1\r\n");
  await ask(other, ["SELECT", "1"]);
  expect(await askOften(other, "HGETALL", "mine")).toBe("%0\r\n");
  other.close();
});

test("a pipeline of missing keys queries peers concurrently and replies in order", async () => {
  const { keyspace } = listeners[0];
  const before = keyspace.counts.missAskedCount;
  const keys = Array.from({ length: 40 }, (_, index) => `missing ${index}`);
  const commands = keys.flatMap((key, index) => [
    ["GET", key],
    ["SET", key, `${index}`],
    ["GET", key],
  ]);
  const client = await RawClient.open(listeners[0]);
  client.send(commands.map((args) => frame(...args)).join(""));
  const replies = keys.map((_, index) => {
    const value = `${index}`;
    return `$-1\r\n+OK\r\n$${value.length}\r\n${value}\r\n`;
  });
  await client.until("\r\n");
  expect(keyspace.counts.missAskedCount - before).toBeGreaterThan(20);
  expect(await client.until(replies.at(-1) ?? "")).toBe(replies.join(""));
  client.close();
});
