/** How long a new visitor waits on a node that crawlers have filled, while it ends their sessions. */
import { monitorEventLoopDelay } from "node:perf_hooks";
import { setImmediate as nextIteration } from "node:timers/promises";
import { createTestCluster } from "session-mesh/testing";
import { atMost, type Result } from "./result.js";

const DAY_MS = 86_400_000;
const SESSIONS_PER_ITERATION = 500;
const VISITORS = 20_000;
const AIM = { name: "the aim", value: 50 };

export async function fullBench(sessionsMax: number): Promise<Result[]> {
  const cluster = await createTestCluster({ nodes: 1, mesh: { limits: { sessionsMax } } });
  const { sessions } = cluster.nodes[0]!;
  const birth = { isNew: true, isFirstVisit: true, idleMs: 365 * DAY_MS };
  const visit = (): string => {
    const session = sessions.createUnder(sessions.createId(), birth);
    session.value["flash"] = {};
    return session.write({ acks: 0 }).status;
  };
  /** On a busy machine, the processor time says more than the wait. */
  const measure = async (name: string, expected: string): Promise<Result[]> => {
    const delay = monitorEventLoopDelay({ resolution: 1 });
    let [longestMs, longestCpuMs] = [0, 0];
    delay.enable();
    for (let count = 0; count < VISITORS; count++) {
      const [startMs, before] = [performance.now(), process.cpuUsage()];
      if (visit() !== expected) throw new Error(`${name}: visitor ${count} was not ${expected}`);
      const { user, system } = process.cpuUsage(before);
      longestMs = Math.max(longestMs, performance.now() - startMs);
      longestCpuMs = Math.max(longestCpuMs, (user + system) / 1e3);
      await nextIteration();
    }
    delay.disable();
    const figures = {
      "longest save": longestMs,
      "its processor time": longestCpuMs,
      "event loop delay, longest": delay.max / 1e6,
    };
    return Object.entries(figures).map(([figure, ours]) =>
      atMost({ name: `${name}: ${figure}`, unit: "ms", ours, peer: AIM }),
    );
  };
  try {
    for (let count = 0; count < sessionsMax; count++) {
      visit();
      if (count % SESSIONS_PER_ITERATION === 0) await nextIteration();
    }
    const refusing = await measure("none a day old", "full");
    await cluster.clock.advance(2 * DAY_MS);
    return [...refusing, ...(await measure("all unused", "committed"))];
  } finally {
    await cluster.close();
  }
}
