/** The processor time of a node that has a peer and no traffic, beside Redis. */
import { setTimeout as pause } from "node:timers/promises";
import { Lines, setRequest } from "./lines.js";
import { startNodes } from "./nodes.js";
import type { RedisServer } from "../kit/sidecars/redis.js";
import { informative, type Result } from "./result.js";
import { AS_INIT, AUTH, DEFAULTS, startPair } from "./set-ups.js";
import { cpuMicrosOf, flatOut } from "./workload.js";

const SESSION_BYTES = 4_000;
const SECRET = "a secret of thirty-two characters or more";

/** By then, the sessions are at rest, and V8 has collected the garbage of the start. */
const SETTLING_SHARE = 2 / 3;

export async function idleBench(
  sessions: number,
  durationMs: number,
  redis: RedisServer,
): Promise<Result[]> {
  const [pair, nodes] = [await startPair({ ...AS_INIT, ...DEFAULTS }), await startNodes(2, SECRET)];
  const lines = await Lines.open(pair.port, 8, AUTH);
  try {
    const textOf = (at: number): string => String(at).padEnd(SESSION_BYTES);
    await lines.send(sessions, (at) => setRequest(`sess:${at}`, textOf(at)));
    await flatOut(8, sessions, (at) => {
      const session = nodes.mesh.sessions.create();
      session.value["text"] = textOf(at);
      return session.commit();
    });
    await pause(SETTLING_SHARE * durationMs);
    // The library's other node is this process.
    const groups = [nodes.pids.slice(1), pair.pids, [redis.pid]];
    const [before, startMs] = [groups.map(cpuMicrosOf), performance.now()];
    await pause(durationMs);
    const [library, sidecar, value] = groups.map((pids, at) => {
      const usedMs = (cpuMicrosOf(pids) - before[at]!) / pids.length / 1_000;
      return (100 * usedMs) / (performance.now() - startMs);
    }) as [number, number, number];
    const beside = { unit: "% of a core", peer: { name: "Redis", value } };
    return [
      informative({ name: "an idle node of the library", ours: library, ...beside }),
      informative({ name: "an idle sidecar", ours: sidecar, ...beside }),
    ];
  } finally {
    lines.close();
    await Promise.all([pair.stop(), nodes.stop()]);
  }
}
