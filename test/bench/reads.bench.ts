/** Reading a session that was not used for ten seconds, and is therefore packed. */
import { setTimeout as pause } from "node:timers/promises";
import { Child } from "./children.js";
import type { RedisServer } from "../kit/sidecars/redis.js";
import { informative, type Result } from "./result.js";
import { cpuMicrosOf } from "./workload.js";

const UNUSED_MS = 10_000;
/** The first round is not counted. */
const ROUNDS = 10;

/** Beside another checkout, or beside connect-redis and its server. */
export async function readsBench(
  sessions: number,
  checkout: string,
  other: string | RedisServer,
): Promise<Result[]> {
  const isCheckout = typeof other === "string";
  const places = [checkout, isCheckout ? other : other.url];
  const nodes = places.map((place) => new Child("reads-node", [String(sessions), place]));
  try {
    await Promise.all(nodes.map((node) => node.said()));
    await pause(UNUSED_MS);
    const pids = [[nodes[0]!.pid], [nodes[1]!.pid, ...(isCheckout ? [] : [other.pid])]];
    const reads = Math.floor(sessions / ROUNDS);
    let before: number[] = [];
    for (let round = 0; round < ROUNDS; round++) {
      if (round === 1) before = pids.map(cpuMicrosOf);
      for (const node of nodes) await node.ask(reads);
    }
    const [ours = Number.NaN, value = Number.NaN] = pids.map(
      (each, at) => (cpuMicrosOf(each) - before[at]!) / (ROUNDS - 1) / reads,
    );
    const peer = { name: isCheckout ? other : "connect-redis", value };
    return [informative({ name: `reading one of ${sessions} sessions`, unit: "µs", ours, peer })];
  } finally {
    for (const node of nodes) await node.stop();
  }
}
