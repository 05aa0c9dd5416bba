/** How long clients of two sidecars wait beside a huge command. */
import { once } from "node:events";
import { connect } from "node:net";
import { setTimeout as pause } from "node:timers/promises";
import { RespConnection } from "../kit/resp-connection.js";
import { encodeCommand } from "../kit/resp-frame.js";
import { BUILT, type Sidecar, startSidecars } from "../kit/sidecars.js";
import { AS_USED } from "./first-keys.bench.js";
import { atMost, type Result } from "./result.js";

const WAIT_MS_MAX = 50;
/** Larger than what apps bring. */
const KEYS = 100_000;
const TRANSACTION = 20_000;
const FIELDS = 2_048;
const HASH_FIELDS = 65_536;
const VALUE_BYTES = 8_000_000;

export async function sidecarWaits(program = BUILT, only = /./): Promise<Result[]> {
  const config = {
    ...AS_USED,
    keys: { localKeys: ["lock:*"] },
    memcached: { listen: "127.0.0.1:0" },
  };
  const sidecars = await startSidecars(2, config, program);
  const [{ address, memcachedPort }] = sidecars as [Sidecar];
  const clients = await Promise.all(sidecars.map((each) => RespConnection.open(each.address)));
  try {
    const results: Result[] = [];
    for (const [name, bytes] of [...manyFields(), ...manyKeys()]) {
      if (!only.test(name)) continue;
      const work = sendAndDiscard(name.includes("memcached") ? memcachedPort : address.port, bytes);
      const [here = 0, there = 0] = await Promise.all(
        clients.map((client) => longestWaitMs(client, work)),
      );
      results.push(
        row(`longest wait beside ${name}`, here, WAIT_MS_MAX),
        row(`longest wait beside ${name}, on the peer`, there, WAIT_MS_MAX),
      );
    }
    return results;
  } finally {
    for (const client of clients) client.close();
    for (const { stop } of sidecars) await stop();
  }
}

type Requests = Iterable<[name: string, bytes: Buffer]>;

function* manyFields(): Requests {
  const fields = namesOf(HASH_FIELDS);
  const fills = Array.from({ length: HASH_FIELDS / FIELDS }, (_, at) => [
    "HSET",
    "hash",
    ...withValues(fields.slice(at * FIELDS, (at + 1) * FIELDS)),
  ]);
  yield ["SET of 8 MB", encodeCommand(["SET", "large", "x".repeat(VALUE_BYTES)])];
  yield ["HSET of 2,048 fields", pipeline(fills.slice(0, 1))];
  yield ["HSETs up to 65,536 fields", pipeline(fills.slice(1))];
  yield ["HGETALL of 65,536 fields", encodeCommand(["HGETALL", "hash"])];
  yield ["HDEL of 2,048 fields", encodeCommand(["HDEL", "hash", ...fields.slice(0, FIELDS)])];
  yield ["RENAME of that hash", encodeCommand(["RENAME", "hash", "other"])];
  yield ["SET over that hash", encodeCommand(["SET", "other", "1"])];
}

function* manyKeys(): Requests {
  const keys = namesOf(KEYS);
  yield ["DEL of 100,000 absent keys", encodeCommand(["DEL", ...keys])];
  yield ["memcached get of 100,000 keys", Buffer.from(`get ${keys.join(" ")}\r\n`)];
  yield ["MSET of 100,000 keys", encodeCommand(["MSET", ...withValues(keys)])];
  yield ["MGET of 100,000 keys", encodeCommand(["MGET", ...keys])];
  yield ["KEYS of 100,000 keys", encodeCommand(["KEYS", "*"])];
  const sets = keys.map((key) => ["SET", key, "2"]);
  yield ["EXEC of 20,000 SETs", pipeline([["MULTI"], ...sets.slice(0, TRANSACTION), ["EXEC"]])];
  yield ["DEL of 100,000 keys", encodeCommand(["DEL", ...keys])];
  yield ["a pipeline of 100,000 SETs", pipeline(sets)];
  yield ["FLUSHALL of 100,000 keys", encodeCommand(["FLUSHALL"])];
}

function namesOf(count: number): string[] {
  return Array.from({ length: count }, (_, at) => `k:${at}`);
}

function withValues(names: readonly string[]): string[] {
  return names.flatMap((name) => [name, "1"]);
}

function pipeline(commands: readonly string[][]): Buffer {
  return Buffer.concat(commands.map((args) => encodeCommand(args)));
}

/** Parsing the replies would stall this process, and count as a wait. */
async function sendAndDiscard(port: number, bytes: Buffer): Promise<void> {
  const socket = connect(port, "127.0.0.1").end(bytes);
  socket.on("data", (chunk: Buffer) => {
    const isRefused = chunk.includes("-") || chunk.includes("ERROR");
    if (isRefused) socket.destroy(new Error(`refused: ${chunk.toString().slice(-200)}`));
  });
  await once(socket, "close");
  // The peer may still be merging.
  await pause(300);
}

/** Reads a local key, so that the wait is for this sidecar alone. */
async function longestWaitMs(client: RespConnection, work: Promise<void>): Promise<number> {
  const done = work.then(() => true);
  let longestMs = 0;
  while (!(await Promise.race([done, pause(1, false)]))) {
    const startMs = performance.now();
    await client.call("GET", "lock:0");
    longestMs = Math.max(longestMs, performance.now() - startMs);
  }
  return longestMs;
}

function row(name: string, ours: number, limitMs: number): Result {
  return atMost({ name, unit: "ms", ours, peer: { name: "limit", value: limitMs } });
}
