/** Whether a cluster is well, in the words that `session-mesh status` and the live page both show. */
import { counted, size } from "../messages/amounts.js";
import { duration, type Problem } from "../messages/finding.js";
import type { ClusterReport } from "./cluster-view.js";

const HEADINGS = ["NODE", "STATE", "VERSION", "UPTIME", "SESSIONS", "MEMORY", "CLOCK", "LAG"];

/** The answer of `/verdict`. */
export interface Verdict {
  /** The node whose view this is. */
  readonly node: string;
  readonly isWell: boolean;
  /** The worst problem without its remedy, or what is known if there is none. */
  readonly headline: string;
  /** The worst first. */
  readonly problems: readonly Problem[];
  /** The headings, then a row for each node. A row may lack its last cells. */
  readonly table: readonly (readonly string[])[];
}

/** Puts one node's view of the cluster into words. */
export function verdictOf({ node, problems, vanished, ...cluster }: ClusterReport): Verdict {
  const members = [...cluster.members].sort((a, b) => a.node.localeCompare(b.node));
  return {
    node,
    isWell: problems.length === 0,
    headline: problems[0]?.text ?? calmHeadline(members),
    problems,
    table: [
      HEADINGS,
      ...members.map(rowOf),
      ...vanished.map(({ node, condition }) => [node, condition]),
    ],
  };
}

function calmHeadline(members: ClusterReport["members"]): string {
  const alive = members.filter(({ state }) => state === "alive");
  const notes = members.flatMap(({ node, state, isDraining }) => {
    if (state === "gone") return `${node} no longer counts as a member.`;
    return isDraining ? `${node} is draining.` : [];
  });
  const verdict =
    alive.length === 1
      ? "1 node runs alone, so its sessions have no second copy."
      : `No problem found: ${counted(alive.length, "node")} run and are connected.`;
  return [verdict, ...notes].join(" ");
}

function rowOf(member: ClusterReport["members"][number]): string[] {
  const { node, condition, report, lagMs = 0 } = member;
  const aheadMs = report ? -report.clockOffsetMs : member.clockOffsetMs;
  const memory = report?.memoryBytes ? size(report.memoryBytes) : "-";
  const figures = report
    ? [report.version, duration(report.uptimeMs), String(report.sessions), memory]
    : ["-", "-", "-", "-"];
  // Peers stop measuring the lag of a node that they do not reach.
  const lag = report || (lagMs > 0 && member.state !== "gone") ? duration(lagMs) : "-";
  return [node, condition, ...figures, aheadMs === undefined ? "-" : clockOf(aheadMs), lag];
}

function clockOf(aheadMs: number): string {
  return aheadMs === 0
    ? "0 ms"
    : `${duration(Math.abs(aheadMs))} ${aheadMs > 0 ? "ahead" : "behind"}`;
}
