/** How long clients of two sidecars wait: for the first new keys, and beside a huge command. */
import { once } from "node:events";
import { connect } from "node:net";
import { setTimeout as pause } from "node:timers/promises";
import { type Address, RespConnection } from "../interop/resp-connection.js";
import { encodeCommand } from "../interop/resp-frame.js";
import { BUILT, type Sidecar, startSidecars } from "../interop/sidecars.js";
import { atMost, type Result } from "./result.js";

const FIRST_KEYS = 1_000;
/** The bulk test of connect-redis counts its keys, which live for one second. */
const FIRST_KEYS_MS_MAX = 1_000;
/** The default of `redis.keysMax`. */
const HUGE_KEYS = 100_000;
const WAIT_MS_MAX = 50;

export async function sidecarWaits(): Promise<Result[]> {
  const sidecars = await startSidecars(2, { ackDeadlineMs: 100 }, BUILT);
  const [{ address }] = sidecars as [Sidecar];
  const client = await RespConnection.open(address);
  try {
    const startMs = performance.now();
    for (let at = 0; at < FIRST_KEYS; at++)
      await client.call("SET", `sess:${at}`, "{}", "EX", "1800");
    const firstMs = performance.now() - startMs;
    const results = [
      row("first 1,000 new keys of two sidecars, one by one", firstMs, FIRST_KEYS_MS_MAX),
    ];
    for (const [name, bytes] of hugeRequests()) {
      const waitMs = await longestWaitMs(client, sendAndDiscard(address, bytes));
      results.push(row(`longest GET beside ${name} of 100,000 keys`, waitMs, WAIT_MS_MAX));
    }
    return results;
  } finally {
    client.close();
    for (const { stop } of sidecars) await stop();
  }
}

function* hugeRequests(): Iterable<[name: string, bytes: Buffer]> {
  const keys = Array.from({ length: HUGE_KEYS }, (_, at) => `key:${at}`);
  yield ["MSET", encodeCommand(["MSET", ...keys.flatMap((key) => [key, "1"])])];
  const transaction = [["MULTI"], ...keys.map((key) => ["SET", key, "2"]), ["EXEC"]];
  yield ["EXEC", Buffer.concat(transaction.map((args) => encodeCommand(args)))];
  yield ["DEL", encodeCommand(["DEL", ...keys])];
}

/** Parsing the replies would stall this process, and count as a wait. */
async function sendAndDiscard({ port }: Address, bytes: Buffer): Promise<void> {
  const socket = connect(port, "127.0.0.1").end(bytes);
  socket.on("data", (chunk: Buffer) => {
    if (chunk.includes("-")) socket.destroy(new Error(`refused: ${chunk.toString().slice(-200)}`));
  });
  await once(socket, "close");
}

async function longestWaitMs(client: RespConnection, work: Promise<void>): Promise<number> {
  const done = work.then(() => true);
  let longestMs = 0;
  while (!(await Promise.race([done, pause(1, false)]))) {
    const startMs = performance.now();
    await client.call("GET", "sess:0");
    longestMs = Math.max(longestMs, performance.now() - startMs);
  }
  return longestMs;
}

function row(name: string, ours: number, limitMs: number): Result {
  return atMost({ name, unit: "ms", ours, peer: { name: "limit", value: limitMs } });
}
