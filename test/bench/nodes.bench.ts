/** How the processor time of a write grows with the number of nodes, each in a process of its own. */
import { setTimeout as pause } from "node:timers/promises";
import { startNodes } from "./nodes.js";
import { informative, type Result } from "./result.js";
import { cpuMicrosOf, flatOut, sampleSession, SETTLE_MS } from "./workload.js";

/** The cluster shrinks, so that its nodes warm up only once. */
const NODE_COUNTS = [20, 10, 5, 2] as const;
const SESSIONS = 100;
const WRITES_A_SECOND = 100;
const SECRET = "a secret of thirty-two characters or more";

/** Each figure stands beside that of two nodes. */
export async function nodesBench(writes: number): Promise<Result[]> {
  const nodes = await startNodes(NODE_COUNTS[0], SECRET);
  try {
    const sessions = Array.from({ length: SESSIONS }, () => nodes.mesh.sessions.create());
    for (const session of sessions) session.value = sampleSession();
    let count = 0;
    const write = (acks?: "all"): Promise<unknown> => {
      const session = sessions[++count % SESSIONS]!;
      session.value["views"] = count;
      return session.commit({ acks });
    };
    await flatOut(1, 4 * writes, () => write("all"));
    const micros: number[] = [];
    for (const size of NODE_COUNTS) {
      await nodes.shrinkTo(size);
      await pause(SETTLE_MS);
      const [before, startMs] = [cpuMicrosOf(nodes.pids), performance.now()];
      await flatOut(1, writes, async (at) => {
        await write();
        await pause(
          Math.max(0, startMs + (1_000 * (at + 1)) / WRITES_A_SECOND - performance.now()),
        );
      });
      micros.push((cpuMicrosOf(nodes.pids) - before) / writes);
    }
    const peer = { name: "2 nodes", value: micros.at(-1)! };
    return NODE_COUNTS.map((size, at) =>
      informative({ name: `a write on ${size} nodes`, unit: "µs", ours: micros[at]!, peer }),
    ).toReversed();
  } finally {
    await nodes.stop();
  }
}
