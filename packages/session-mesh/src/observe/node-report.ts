/** What a node says about itself: its figures, its problems, and what to do about each. */
import type { Bytes, Limits, Millis, Refusal, ReplicaStatus } from "@session-mesh/core";
import { REFUSAL_REMEDIES } from "../log-lines.js";
import type { Readiness } from "../readiness.js";
import { VERSION } from "./version.js";

/** A limit is reported above this share. */
const NEAR_SHARE = 0.8;

/** Headings of the monitoring guide. Causes come before their symptoms. */
const PROBLEM_IDS = [
  "node-failed",
  "node-refused",
  "storage-failing",
  "clock-off",
  "node-down",
  "limit-reached",
  "peer-behind",
  "unreadable-sessions",
  "limit-near",
  "node-not-ready",
] as const;

/** Something that needs an operator. */
export interface Problem {
  readonly id: (typeof PROBLEM_IDS)[number];
  /** The node that it is about. */
  readonly node: string;
  readonly text: string;
  readonly remedy: string;
}

/** The answer of `/status`. */
export interface NodeReport {
  readonly node: string;
  readonly cluster: string;
  readonly atMs: Millis;
  readonly version: string;
  readonly uptimeMs: Millis;
  readonly sessions: number;
  readonly sessionBytes: Bytes;
  /** The resident memory of the process. */
  readonly memoryBytes: Bytes;
  readonly isReady: boolean;
  readonly isDraining: boolean;
  /** How far its clock is ahead of the cluster's median. */
  readonly clockOffsetMs: Millis;
  readonly fingerprint: string;
  readonly limits: readonly { readonly name: string; readonly share: number }[];
  readonly problems: readonly Problem[];
  readonly members: ReplicaStatus["members"];
}

/** The part of a mesh that a report needs. */
export interface ReportedMesh {
  readonly limits: Limits;
  readonly isAlive: boolean;
  status(): ReplicaStatus;
  readiness(): Readiness;
}

interface Facts {
  readonly cluster: string;
  readonly uptimeMs: Millis;
  readonly diskError: string;
  readonly refusals: readonly Refusal[];
}

/** Describes a node as it is now. */
export function reportOf(mesh: ReportedMesh, facts: Facts): NodeReport {
  const status = mesh.status();
  const { node, sessions, isDraining } = status;
  const { ready, reasons } = mesh.readiness();
  const limits = nearLimits(status, mesh.limits);
  const problems = peerProblems(status, facts.refusals);
  const add = (id: Problem["id"], text: string, remedy: string): void => {
    problems.push({ id, node, text, remedy });
  };
  if (!mesh.isAlive)
    add("node-failed", `${node} stopped because of a bug.`, "Restart it, and report its log.");
  if (status.storage.isFailing) {
    add(
      "storage-failing",
      `${node} cannot write to its disk (${facts.diskError}).`,
      "Free space or repair the disk. The node retries by itself.",
    );
  }
  if (!status.isClockSafe) {
    const off = `${duration(Math.abs(status.clockOffsetMs))} ${status.clockOffsetMs < 0 ? "ahead" : "behind"}`;
    add("clock-off", `The clock of ${node} is ${off}.`, "Set it, for example with NTP.");
  }
  if (status.unreadableCount > 0) {
    add(
      "unreadable-sessions",
      `${node} cannot read ${status.unreadableCount} sessions.`,
      "Upgrade it.",
    );
  }
  for (const { name, share } of limits) {
    add(
      share < 1 ? "limit-near" : "limit-reached",
      `${node} is at ${Math.floor(share * 100)} % of ${name}.`,
      `Raise \`limits.${name}\`, or reduce the load.`,
    );
  }
  if (!ready && !isDraining && problems.length === 0) {
    add(
      "node-not-ready",
      `${node} is not ready: ${reasons.join("; ").replace(/\.$/, "")}.`,
      "Send it no traffic. If this lasts, read its log.",
    );
  }
  return {
    node,
    cluster: facts.cluster,
    atMs: Date.now(),
    version: VERSION,
    uptimeMs: facts.uptimeMs,
    sessions: sessions.hot + sessions.cold,
    sessionBytes: sessions.bytes,
    memoryBytes: process.memoryUsage.rss(),
    isReady: ready,
    isDraining,
    clockOffsetMs: 0 - status.clockOffsetMs,
    fingerprint: status.fingerprint,
    limits,
    problems: problems.sort(byCause),
    members: status.members,
  };
}

/** Sorts causes before their symptoms. */
export function byCause(a: Problem, b: Problem): number {
  return PROBLEM_IDS.indexOf(a.id) - PROBLEM_IDS.indexOf(b.id);
}

function peerProblems(status: ReplicaStatus, refusals: readonly Refusal[]): Problem[] {
  const self = status.node;
  const problems = refusals.map(({ address, code, detail, byPeer }): Problem => {
    const pair = [self, address || "a peer"];
    const text = `${(byPeer ? pair.reverse() : pair).join(" refuses ")}: ${detail}.`;
    return { id: "node-refused", node: self, text, remedy: REFUSAL_REMEDIES[code] };
  });
  for (const member of status.members) {
    const { node, state, address, isSelf } = member;
    if (isSelf || state === "left" || state === "gone") continue;
    if (state !== "alive" || !member.isLinked) {
      const age = duration(member.unlinkedForMs ?? member.stateForMs ?? 0);
      const remedy = `If ${node} has stopped, start it. If it runs, repair the network to ${address}.`;
      problems.push({
        id: "node-down",
        node,
        text: `${self} has not reached ${node} for ${age}.`,
        remedy,
      });
    } else if (member.isBehind) {
      const text = `${node} is ${duration(member.lagMs ?? 0)} behind ${self}.`;
      problems.push({ id: "peer-behind", node, text, remedy: "Check its load and its network." });
    }
  }
  return problems;
}

/** Caches and the change log are left out, because they are full on a healthy node. */
function nearLimits(status: ReplicaStatus, limits: Limits): NodeReport["limits"] {
  const used = {
    sessionsMax: status.sessions.hot + status.sessions.cold,
    sessionsBytesMax: status.sessions.bytes,
    tombstonesMax: status.sessions.tombstones,
    membersMax: status.members.length,
    ackWaitersMax: status.ackWaiterCount,
    pullsMax: status.pullCount,
    tokenWaitersMax: status.tokenWaiterCount,
  };
  return Object.entries(used)
    .map(([name, count]) => ({ name, share: count / limits[name as keyof typeof used] }))
    .filter(({ share }) => share > NEAR_SHARE);
}

/** A time span in the largest unit of which it has two. */
export function duration(ms: Millis): string {
  const units = Object.entries({ d: 86_400_000, h: 3_600_000, min: 60_000, s: 1_000 });
  const [unit, size] = units.find(([, each]) => Math.abs(ms) >= 2 * each) ?? ["ms", 1];
  return `${Math.round(ms / size)} ${unit}`;
}
