/** How long a huge command takes on two sidecars, and how long other clients wait meanwhile. */
import { once } from "node:events";
import { connect } from "node:net";
import { setTimeout as pause } from "node:timers/promises";
import { RespConnection } from "../kit/resp-connection.js";
import { encodeCommand } from "../kit/resp-frame.js";
import { sidecarOf } from "./builds.js";
import { atMost, type Result } from "./result.js";
import { AS_INIT, AUTH, PASSWORD, startPair } from "./set-ups.js";

const SECONDS_MAX = 10;
const WAIT_MS_MAX = 50;
const FIELDS = 2_048;
const HASH_FIELDS = 65_536;
const VALUE_BYTES = 8_000_000;

export async function bulkBench(keys: number, checkout: string): Promise<Result[]> {
  const pair = await startPair(
    { ...AS_INIT, keys: { localKeys: ["lock:*"] } },
    { program: sidecarOf(checkout) },
  );
  const ports = [pair.port, pair.peerPort];
  const clients = await Promise.all(ports.map((port) => RespConnection.open({ port })));
  try {
    for (const client of clients) await client.call("AUTH", PASSWORD);
    const results: Result[] = [];
    for (const [name, bytes] of [...manyKeys(keys), ...manyFields()]) {
      const work = secondsOf(pair.port, bytes);
      // The peer may still be merging.
      const merged = work.then(() => pause(300));
      const waitsMs = await Promise.all(clients.map((client) => longestWaitMs(client, merged)));
      results.push(
        row(name, await work, "s", SECONDS_MAX),
        row(`${name}: longest wait of another client`, Math.max(...waitsMs), "ms", WAIT_MS_MAX),
      );
    }
    return results;
  } finally {
    for (const client of clients) client.close();
    await pair.stop();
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

function* manyKeys(count: number): Requests {
  const keys = namesOf(count);
  yield [`MSET of ${count} keys`, encodeCommand(["MSET", ...withValues(keys)])];
  yield ["MGET of them", encodeCommand(["MGET", ...keys])];
  yield ["KEYS *", encodeCommand(["KEYS", "*"])];
  yield ["DEL of them", encodeCommand(["DEL", ...keys])];
  yield ["a pipeline of as many SETs", pipeline(keys.map((key) => ["SET", `other:${key}`, "2"]))];
  yield ["FLUSHALL of them", encodeCommand(["FLUSHALL"])];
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
async function secondsOf(port: number, bytes: Buffer): Promise<number> {
  const socket = connect(port, "127.0.0.1");
  // Before the password, a command may have only a few arguments.
  socket.write(AUTH.text);
  await once(socket, "data");
  const startMs = performance.now();
  socket.end(bytes);
  socket.on("data", (chunk: Buffer) => {
    if (chunk.includes("-")) socket.destroy(new Error(`refused: ${chunk.toString().slice(-200)}`));
  });
  await once(socket, "close");
  return (performance.now() - startMs) / 1_000;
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

function row(name: string, ours: number, unit: string, aim: number): Result {
  return atMost({ name, unit, ours, peer: { name: "aim", value: aim } });
}
