/**
 * systemd starts a crashed sidecar again within seconds, so one that keeps crashing looks well most
 * of the time. A file has the times of the starts since the last orderly stop.
 */
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import type { Mesh, Millis } from "session-mesh";
import { type Finding, finding } from "session-mesh/internal";

/** A sidecar keeps crashing if this many runs in a row were each shorter than the time below. */
const CRASHES_MIN = 3;
const SHORT_RUN_MS: Millis = 600_000;

/** Notes this start beside `peersFile`, and reports a series of crashes as a problem of the node. */
export function watchCrashes(mesh: Mesh, peersFile: string): void {
  const file = `${peersFile.replace(/\.json$/, "")}.starts`;
  const earlier = onDisk(() => readFileSync(file, "utf8").match(/\d+/g)) ?? [];
  const starts = [...earlier.slice(-CRASHES_MIN).map(Number), Date.now()];
  onDisk(() => writeFileSync(file, `${starts.join("\n")}\n`));
  mesh.watch(({ type }) => {
    if (type === "drain-started") onDisk(() => rmSync(file));
  });
  const startedAtMs = performance.now();
  mesh.problems.addSource(() => crashProblems(mesh.node, starts, performance.now() - startedAtMs));
}

/** The problem ends once this run has lasted twice as long as the longest of those before. */
function crashProblems(node: string, starts: readonly Millis[], uptimeMs: Millis): Finding[] {
  const runsMs = starts.slice(1).map((atMs, index) => atMs - (starts[index] ?? 0));
  const longestMs = Math.max(...runsMs);
  if (runsMs.length < CRASHES_MIN || longestMs > SHORT_RUN_MS || uptimeMs > 2 * longestMs)
    return [];
  const about = { id: "node-crashing", node, end: "Has stopped crashing." } as const;
  return [finding(about, "SM_NODE_CRASHING", { node, seconds: Math.ceil(longestMs / 1_000) })];
}

/** The list of machines lies in the same folder, and reports a disk that fails. */
function onDisk<Result>(action: () => Result): Result | undefined {
  try {
    return action();
  } catch {
    return undefined;
  }
}
