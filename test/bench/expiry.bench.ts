/** How long requests wait while many sessions expire at once, with and without `onExpire`. */
import { monitorEventLoopDelay } from "node:perf_hooks";
import { setTimeout as sleep } from "node:timers/promises";
import { createTestCluster } from "session-mesh/testing";
import { informative, type Result } from "./result.js";
import { sampleSession } from "./workload.js";

/** All sessions are created within this time. The clock skips the rest of it. */
const LIFE_MS = 15 * 60_000;
const SESSIONS_A_TURN = 1_000;
/** These only shorten the wait for the sweep. */
const LIMITS = { clockMarginMs: 1_000, collectIntervalMs: 1_000 };

const FIGURES = [
  ["p99Ms", "event loop delay, p99"],
  ["longestMs", "event loop delay, longest"],
  ["cpuMs", "processor time"],
] as const;

export async function expiryBench(sessions: number): Promise<Result[]> {
  const without = await expireAtOnce(sessions, false);
  const listening = await expireAtOnce(sessions, true);
  return FIGURES.map(([figure, name]) =>
    informative({
      name: `${sessions} expiries: ${name}`,
      unit: "ms",
      ours: listening[figure],
      peer: { name: "without a listener", value: without[figure] },
    }),
  );
}

async function expireAtOnce(sessions: number, hasListener: boolean) {
  const cluster = await createTestCluster({ nodes: 1, mesh: { limits: LIMITS } });
  const { clock } = cluster;
  const mesh = cluster.nodes[0]!;
  try {
    let calls = 0;
    if (hasListener) mesh.sessions.onExpire(() => (calls += 1));
    const endMs = clock.now() + LIFE_MS;
    for (let count = 0; count < sessions; count++) {
      const handle = mesh.sessions.create({ absoluteMs: Math.ceil(endMs - clock.now()) });
      Object.assign(handle.value, sampleSession());
      await handle.commit({ acks: 0 });
      if (count % SESSIONS_A_TURN === 0) await sleep(1);
    }
    await clock.advance(Math.floor(endMs - clock.now()));
    const delay = monitorEventLoopDelay({ resolution: 1 });
    delay.enable();
    const before = process.cpuUsage();
    while (mesh.records.heldCount > 0) await sleep(100);
    delay.disable();
    const { user, system } = process.cpuUsage(before);
    if (hasListener && calls !== sessions) throw new Error(`${calls} calls for ${sessions} ends`);
    return {
      p99Ms: delay.percentile(99) / 1e6,
      longestMs: delay.max / 1e6,
      cpuMs: (user + system) / 1e3,
    };
  } finally {
    await cluster.close();
  }
}
