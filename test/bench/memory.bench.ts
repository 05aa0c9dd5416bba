/**
 * The memory that a session takes: of the process that received a hundred thousand of them from a
 * peer, and of the one that made them, beside Redis' for the same JSON.
 *
 * Each is a process of its own, measured before and after, each time after a full collection: what is
 * in use (heap and buffers), and what the system gave (resident), which has garbage's room in it too.
 */
import { setTimeout as pause } from "node:timers/promises";
import { freePort, memoryOf } from "@session-mesh/rig";
import { RedisStore } from "connect-redis";
import type { SessionData } from "express-session";
import { createClient } from "redis";
import type { RedisServer } from "../kit/sidecars/redis.js";
import { Child } from "./children.js";
import { atMost, informative, type Result } from "./result.js";
import { AS_INIT, startPair } from "./set-ups.js";
import { sampleSession } from "./workload.js";

const SESSIONS = 100_000;
const AT_ONCE = 500;
const IDLE_MS = 20_000;
const TARGET_BYTES = 600;
const ORIGIN_TARGET_BYTES = 1_000;

/** Bytes for each session, as a node measured them. */
export interface MemoryReport {
  /** Heap and buffers in use. */
  readonly usedBytes: number;
  readonly residentBytes: number;
  /** What the node itself counts against `sessionsBytesMax`. */
  readonly countedBytes: number;
}

/** All figures of this file; without a Redis server, beside the target. */
export async function memoryBench(redis: RedisServer | undefined): Promise<Result[]> {
  const [{ receiver, origin }, idle] = await Promise.all([measureNodes(), measureIdleSidecar()]);
  const redisAlone = { name: "Redis", value: residentOf(redis?.pid) };
  const peerBytes = redis ? await measureRedis(redis) : undefined;
  const figure = (name: string, ours: number, limit = TARGET_BYTES): Result => {
    const target = atMost({
      name: `memory per session, ${name}`,
      unit: "B",
      ours,
      peer: { name: "limit", value: limit },
    });
    if (peerBytes === undefined) return target;
    return { ...target, peer: peerBytes, peerName: "redis used_memory", ratio: ours / peerBytes };
  };
  return [
    figure("received by a peer", receiver.usedBytes),
    figure("received by a peer, resident", receiver.residentBytes),
    figure("received by a peer, as counted", receiver.countedBytes),
    figure("made here", origin.usedBytes, ORIGIN_TARGET_BYTES),
    figure("made here, resident, once idle", origin.residentBytes, ORIGIN_TARGET_BYTES),
    informative({ name: "an empty sidecar, resident", unit: "MB", ours: idle, peer: redisAlone }),
  ];
}

/** In megabytes. */
function residentOf(pid: number | undefined): number {
  return pid === undefined ? Number.NaN : memoryOf(pid, "VmRSS") / 1e6;
}

/** One of two sidecars with storage, after its usual warm-up. */
async function measureIdleSidecar(): Promise<number> {
  const pair = await startPair({ ...AS_INIT, warmUpMs: undefined });
  await pause(IDLE_MS);
  const megabytes = residentOf(pair.pids[0]);
  await pair.stop();
  return megabytes;
}

async function measureNodes(): Promise<{ receiver: MemoryReport; origin: MemoryReport }> {
  const start = async (port: number, ...seed: string[]): Promise<Child> => {
    const args = [String(port), String(SESSIONS), ...seed];
    const node = new Child("memory-node", args, ["--expose-gc"]);
    await node.said();
    return node;
  };
  const port = await freePort();
  const nodes = [await start(port), await start(await freePort(), `127.0.0.1:${port}`)];
  const [receiver, origin] = await Promise.all(nodes.map((node) => node.said<MemoryReport>()));
  for (const node of nodes.toReversed()) await node.stop();
  return { receiver: receiver!, origin: origin! };
}

/** What Redis takes for each of as many sessions, as connect-redis stores them. */
async function measureRedis(redis: RedisServer): Promise<number> {
  const client = createClient({ url: redis.url });
  await client.connect();
  const store = new RedisStore({ client });
  const used = async (): Promise<number> =>
    Number(/used_memory:(\d+)/.exec(await client.info("memory"))?.[1]);
  const before = await used();
  const cookie = { originalMaxAge: 86_400_000, path: "/" };
  const session = { ...sampleSession(), cookie } as unknown as SessionData;
  for (let index = 0; index < SESSIONS; index += AT_ONCE) {
    const writes = Array.from({ length: AT_ONCE }, (_, i) =>
      store.set(`memory-${String(index + i).padStart(25, "0")}`, session),
    );
    await Promise.all(writes);
  }
  const bytes = ((await used()) - before) / SESSIONS;
  await client.flushAll();
  client.destroy();
  return bytes;
}
