/** Which responses a shutdown in development waits for. */
import cluster from "node:cluster";
import { createServer, type ServerResponse } from "node:http";
import { afterEach, expect, test, vi } from "vitest";
import {
  freePort,
  listenOnLoopback,
  startNode,
  untilLinked,
  whenOver,
} from "../../../../test/kit/index.js";
import type { Mesh } from "../node/mesh.js";
import { type DrainOnSignalOptions, drainOnSignal } from "./drain-on-signal.js";

interface Situation {
  readonly environment?: string;
  readonly isWatched?: boolean;
  readonly isWorker?: boolean;
  readonly isServerHidden?: boolean;
  readonly peer?: "linked" | "down" | "remote";
  readonly options?: DrainOnSignalOptions;
  readonly method?: string;
  readonly begin?: (response: ServerResponse, mesh: Mesh) => unknown;
}

afterEach(() => void vi.unstubAllEnvs());

const beginStream = (response: ServerResponse) =>
  response.setHeader("content-type", "text/event-stream").write(":\n\n");

/** Stops a node during a response that takes `responseMs`. Returns whether all of it arrived. */
async function isAnswered(situation: Situation, responseMs: number): Promise<boolean> {
  const { environment = "development", isWatched, isWorker, peer, options } = situation;
  const seed = `127.0.0.1:${await freePort()}`;
  const mesh = await startNode({ seeds: peer === "down" ? [seed] : [] });
  if (peer === "linked") await untilLinked(mesh, await startNode({ seeds: [mesh.address] }));
  if (peer === "remote") vi.spyOn(mesh, "hasRemotePeers", "get").mockReturnValue(true);
  const server = createServer((_, response) => {
    (situation.begin ?? beginStream)(response, mesh);
    const timer = setTimeout(() => response.end(), responseMs);
    response.on("close", () => clearTimeout(timer));
    process.emit("SIGUSR2");
  });
  const port = await listenOnLoopback(server);
  if (isWorker) {
    Object.assign(cluster, { isWorker });
    whenOver(() => void Object.assign(cluster, { isWorker: false }));
  }
  vi.stubEnv("NODE_ENV", environment);
  vi.stubEnv("WATCH_REPORT_DEPENDENCIES", isWatched ? "1" : undefined);
  const exited = new Promise((exit) => {
    const given = situation.isServerHidden ? undefined : server;
    whenOver(
      drainOnSignal(mesh, given, { signals: ["SIGUSR2"], readinessDelayMs: 0, exit, ...options }),
    );
  });
  const body = fetch(`http://127.0.0.1:${port}`, { method: situation.method ?? "GET" }).then(
    (response) => response.text(),
  );
  const [{ status }] = await Promise.allSettled([body, exited]);
  return status === "fulfilled";
}

test.each<[string, Situation]>([
  ["with NODE_ENV=development", {}],
  ["under node --watch", { environment: "", isWatched: true }],
  ["if its local seed is down", { peer: "down" }],
  ["on a server that the framework hides", { isServerHidden: true }],
  [
    "that began with writeHead",
    { begin: (it) => it.writeHead(200, { "Content-Type": "text/event-stream" }).write(":\n\n") },
  ],
])("a lone node ends an event stream %s", async (_, situation) => {
  expect(await isAnswered(situation, 15_000)).toBe(false);
});

test.each<[string, Situation]>([
  ["a slow request", { begin() {} }],
  ["a POST that streams its answer as events", { method: "POST" }],
  ["a download", { begin: (it) => it.setHeader("content-type", "text/csv").write("a,b\n") }],
])("a lone node in development finishes %s", async (_, situation) => {
  expect(await isAnswered(situation, 2_200)).toBe(true);
});

test.each<[string, Situation]>([
  ["without NODE_ENV", { environment: "" }],
  ["in production, even under node --watch", { environment: "production", isWatched: true }],
  ["if the app has set a deadline", { options: { deadlineMs: 25_000 } }],
  ["if it awaits a successor", { options: { awaitSuccessor: true } }],
  ["with a peer", { peer: "linked" }],
  ["with a seed on another machine", { peer: "remote" }],
  ["as a worker", { isWorker: true }],
])("a node waits for an event stream %s", async (_, situation) => {
  expect(await isAnswered(situation, 1_000)).toBe(true);
});

test("a response that is cut off can save its session before the node closes", async () => {
  const events: string[] = [];
  const begin = (response: ServerResponse, mesh: Mesh): void => {
    beginStream(response);
    const close = vi.spyOn(mesh, "close");
    response.on("close", () => events.push(close.mock.calls.length > 0 ? "too late" : "in time"));
  };
  await isAnswered({ begin }, 15_000);
  expect(events).toEqual(["in time"]);
});
