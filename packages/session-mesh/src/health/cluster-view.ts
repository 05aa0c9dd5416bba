/** The cluster as an operator sees it: each node's condition, and the problems of all nodes. */
import type { MemberStatus, Millis } from "@session-mesh/core";
import { byCause, duration, finding, type Problem, problemOf } from "../messages/finding.js";
import type { Absence } from "./machines.js";
import type { NodeReport } from "./node-report.js";
import { RESTART_MS } from "./peer-problems.js";

/** What a member answers when a peer asks how it is. */
export type Vitals = Omit<NodeReport, "members" | "vanished"> & {
  readonly lags: readonly [string, Millis][];
};

type Member = MemberStatus & {
  /** Undefined if it did not answer. */
  readonly report: Vitals | undefined;
  readonly isMachine?: boolean;
};

/** What the nodes have said. */
export interface Evidence {
  readonly node: string;
  readonly problems: readonly Problem[];
  readonly members: readonly Member[];
  readonly vanished?: readonly Absence[] | undefined;
}

/** The answer of `/cluster`. All is well exactly if it has no problem. */
export interface ClusterReport extends Evidence {
  /** `condition` is a few words for people, and maybe a duration. */
  readonly members: readonly (Member & { readonly condition: string })[];
  readonly vanished: readonly (Absence & { readonly condition: string })[];
}

/** The problems that are shown instead of "up" as a node's condition, the gravest first. */
const CONDITIONS: Readonly<Partial<Record<Problem["id"], string>>> = {
  "node-starved": "starved",
  "out-of-files": "out of files",
  "storage-failing": "disk fails",
  "limit-reached": "at a limit",
};

/** Adds the problems that only the whole cluster shows: restarting machines and silent members. */
export function judgeCluster(evidence: Evidence, nowMs: Millis): ClusterReport {
  const { node: self, vanished = [] } = evidence;
  const members = evidence.members.filter(({ node }) => !vanished.some((it) => it.node === node));
  const restarting = (node: string, sinceMs: Millis): Problem =>
    problemOf(
      finding({ id: "node-restarting", node }, "SM_NODE_RESTARTING", { node }),
      self,
      sinceMs,
    );
  const unknown = ({ node }: Member): Problem =>
    problemOf(finding({ id: "node-unknown", node }, "SM_NODE_UNKNOWN", { node }), self, nowMs);
  const isExplained = (name: string): boolean =>
    evidence.problems.some(({ id, node }) => node === name && id !== "limits-differ");
  const problems = [
    ...evidence.problems,
    ...vanished
      .filter(({ node, isExcused }) => isExcused && !isExplained(node))
      .map(({ node, sinceMs }) => restarting(node, sinceMs)),
    ...members.flatMap((member) => {
      if (member.state === "gone") return [];
      if (member.isDraining) return member.isMachine ? restarting(member.node, nowMs) : [];
      return member.report || isExplained(member.node) ? [] : unknown(member);
    }),
  ];
  return {
    node: self,
    problems: problems.sort(byCause),
    members: members.map((member) => ({ ...member, condition: conditionOf(member, problems) })),
    vanished: vanished.map((each) => ({ ...each, condition: conditionOfAbsent(each, nowMs) })),
  };
}

function conditionOf(member: Member, problems: readonly Problem[]): string {
  const { node, state, report } = member;
  const own = Object.entries(CONDITIONS).find(([id]) =>
    report?.problems.some((problem) => problem.id === id),
  );
  if (own) return own[1];
  if (state !== "alive") {
    // A node cannot tell a cut from a crash.
    const words = state === "suspect" || state === "down" ? "out of reach" : state;
    return `${words} ${duration(member.unlinkedForMs ?? member.stateForMs ?? 0)}`;
  }
  if (!member.isSelf && !member.isLinked) return "no link";
  if (member.isDraining) return "draining";
  if (problems.some((each) => each.id === "peer-behind" && each.node === node)) return "slow";
  if (!report) return "unknown";
  return report.isReady ? "up" : "not ready";
}

function conditionOfAbsent({ isExcused, sinceMs }: Absence, nowMs: Millis): string {
  const forMs = Math.max(0, nowMs - sinceMs);
  const word = isExcused ? (forMs < RESTART_MS ? "restarting" : "stopped") : "missing";
  return `${word} ${duration(forMs)}`;
}
