/** `session-mesh status`: a verdict, the members, and the other problems. */
import { errorMessage } from "@session-mesh/core";
import type { ClusterReport } from "../health/inspector.js";
import { verdictOf } from "../health/verdict.js";
import type { Problem } from "../messages/finding.js";
import { ask, localNodes, type Target } from "./node-client.js";
import { EXIT, type Outcome, table } from "./output.js";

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
  const verdict = verdictOf(cluster);
  const [worst, ...rest] = cluster.problems.map(problemLine);
  const headline = worst ?? verdict.headline;
  const guides = new Set(cluster.problems.map(({ id }) => `See docs/guides/MONITORING.md#${id}`));
  return {
    code: verdict.isWell ? EXIT.ok : EXIT.problem,
    json: { headline, ...cluster, members },
    lines: [
      headline,
      "",
      ...table(verdict.table),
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
