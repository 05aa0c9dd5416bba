/** `session-mesh status`: a verdict, the members, and the other problems. */
import { errorMessage } from "@session-mesh/core";
import type { ClusterReport } from "../health/inspector.js";
import { duration, type Problem } from "../messages/finding.js";
import { ask, localNodes, type Target } from "./node-client.js";
import { counted, EXIT, type Outcome, size, table } from "./output.js";

const HEADINGS = ["NODE", "STATE", "VERSION", "UPTIME", "SESSIONS", "MEMORY", "CLOCK", "LAG"];

/** Asks the first local node, and names local nodes that are frozen or outside its cluster. */
export async function localStatus(): Promise<Outcome> {
  const { nodes, frozen } = await localNodes();
  const first = nodes.reduce((a, b) => (b.report.members.length > a.report.members.length ? b : a));
  const known = new Set<string>(first.report.members.map(({ node }) => node));
  const others = nodes.map(({ report }) => report.node).filter((node) => !known.has(node));
  const outcome = await status(first.target);
  const notes = frozen.map((pid) => errorMessage("SM_CLI_NODE_FROZEN", { pid }));
  if (others.length > 0) {
    notes.push(`On this machine but not in this cluster: ${others.join(", ")}. Ask with --node.`);
  }
  return { ...outcome, lines: [...outcome.lines, ...notes] };
}

/** The cluster as one node sees it. */
export async function status(target: Target): Promise<Outcome> {
  const cluster = await ask<ClusterReport>(target, "/cluster");
  const members = [...cluster.members].sort((a, b) => a.node.localeCompare(b.node));
  const vanished = cluster.vanished ?? [];
  const [worst, ...rest] = cluster.problems.map(problemLine);
  const headline = worst ?? calmHeadline(members);
  const guides = new Set(cluster.problems.map(({ id }) => `See docs/guides/MONITORING.md#${id}`));
  return {
    code: worst === undefined ? EXIT.ok : EXIT.problem,
    json: { headline, ...cluster, members },
    lines: [
      headline,
      "",
      ...table([
        HEADINGS,
        ...members.filter(({ node }) => !vanished.some((each) => each.node === node)).map(rowOf),
        ...vanished.map(({ node, sinceMs }) => [node, `missing ${duration(Date.now() - sinceMs)}`]),
      ]),
      "",
      ...rest,
      ...guides,
      `As seen by ${cluster.node}.`,
    ],
  };
}

/** A problem and its remedy. Nodes of version 0.5 do not say since when it stands. */
export function problemLine({ text, remedy, sinceMs }: Problem): string {
  const since = sinceMs ? ` (since ${new Date(sinceMs).toISOString().slice(0, 19)}Z)` : "";
  return `${text} ${remedy}${since}`;
}

function calmHeadline(members: ClusterReport["members"]): string {
  const alive = members.filter(({ state }) => state === "alive");
  const notes = members.flatMap(({ node, state, isDraining, report }) => {
    if (state === "gone") return `${node} no longer counts as a member.`;
    if (isDraining) return `${node} is draining.`;
    return report ? [] : `${node} gave no details: it is busy, or runs an older version.`;
  });
  const verdict =
    alive.length === 1
      ? "1 node runs alone, so its sessions have no second copy."
      : `No problem found: ${counted(alive.length, "node")} run and are connected.`;
  return [verdict, ...notes].join(" ");
}

function rowOf(member: ClusterReport["members"][number]): string[] {
  const { node, report, lagMs = 0 } = member;
  const aheadMs = report ? -report.clockOffsetMs : member.clockOffsetMs;
  const figures = report
    ? [report.version, duration(report.uptimeMs), String(report.sessions), size(report.memoryBytes)]
    : ["-", "-", "-", "-"];
  const lag = member.state === "gone" ? "-" : duration(lagMs);
  return [node, stateOf(member), ...figures, aheadMs === undefined ? "-" : clockOf(aheadMs), lag];
}

function clockOf(aheadMs: number): string {
  return aheadMs === 0
    ? "0 ms"
    : `${duration(Math.abs(aheadMs))} ${aheadMs > 0 ? "ahead" : "behind"}`;
}

function stateOf(member: ClusterReport["members"][number]): string {
  const { state, report } = member;
  if (state !== "alive")
    return `${state} ${duration(member.unlinkedForMs ?? member.stateForMs ?? 0)}`;
  if (!member.isSelf && !member.isLinked) return "no link";
  if (member.isDraining) return "draining";
  if (report?.problems.some(({ id }) => id === "storage-failing")) return "disk fails";
  return report?.isReady === false ? "not ready" : "up";
}
