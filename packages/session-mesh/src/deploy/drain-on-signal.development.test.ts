/** Which shutdowns get the short deadline of development. */
import cluster from "node:cluster";
import { afterEach, expect, test, vi } from "vitest";
import { freePort, startNode, untilLinked, whenOver } from "../../../../test/kit/index.js";
import { type DrainOnSignalOptions, drainOnSignal } from "./drain-on-signal.js";

interface Situation {
  readonly environment?: string;
  readonly isWatched?: boolean;
  readonly isWorker?: boolean;
  readonly peer?: "linked" | "down" | "remote";
  readonly options?: DrainOnSignalOptions;
}

afterEach(() => void vi.unstubAllEnvs());

/** Stops a node, and returns the time that its server got for running requests. */
async function timeForRequestsMs(situation: Situation): Promise<number> {
  const { environment = "development", isWatched, isWorker, peer, options } = situation;
  const seed = `127.0.0.1:${await freePort()}`;
  const mesh = await startNode({ seeds: peer === "down" ? [seed] : [] });
  if (peer === "linked") await untilLinked(mesh, await startNode({ seeds: [mesh.address] }));
  if (peer === "remote") vi.spyOn(mesh, "hasRemotePeers", "get").mockReturnValue(true);
  if (isWorker) {
    Object.assign(cluster, { isWorker });
    whenOver(() => void Object.assign(cluster, { isWorker: false }));
  }
  vi.stubEnv("NODE_ENV", environment);
  vi.stubEnv("WATCH_REPORT_DEPENDENCIES", isWatched ? "1" : undefined);
  let givenMs = NaN;
  const server = { announce() {}, close: async (ms: number) => void (givenMs = ms) };
  await new Promise((exit) => {
    whenOver(
      drainOnSignal(mesh, server, { signals: ["SIGUSR2"], readinessDelayMs: 0, exit, ...options }),
    );
    process.emit("SIGUSR2");
  });
  return givenMs;
}

test.each<[string, Situation]>([
  ["with NODE_ENV=development", {}],
  ["under node --watch", { environment: "", isWatched: true }],
  ["whose local seed is down", { peer: "down" }],
])("a lone node %s gives requests little time", async (_, situation) => {
  expect(await timeForRequestsMs(situation)).toBeLessThan(1_500);
});

test.each<[string, Situation]>([
  ["without NODE_ENV", { environment: "" }],
  ["in production, even under node --watch", { environment: "production", isWatched: true }],
  ["if the app has set it", { options: { deadlineMs: 25_000 } }],
  ["if it awaits a successor", { options: { awaitSuccessor: true } }],
  ["with a peer", { peer: "linked" }],
  ["with a seed on another machine", { peer: "remote" }],
  ["as a worker", { isWorker: true }],
])("a node keeps the full deadline %s", async (_, situation) => {
  expect(await timeForRequestsMs(situation)).toBeGreaterThan(2_000);
});
