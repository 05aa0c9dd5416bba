/** `session-mesh drain`: takes a node out, and says when it may stop. */
import type { DrainOutcome, Millis } from "@session-mesh/core";
import { duration } from "../messages/finding.js";
import type { NodeReport } from "../health/node-report.js";
import { ask, type Target } from "./node-client.js";
import { counted, EXIT, type Outcome, printable } from "./output.js";

const PROGRESS_MS: Millis = 1_000;
const ANSWER_MARGIN_MS: Millis = 5_000;

/** Progress goes to standard error. */
export async function drain(target: Target, deadlineMs: Millis): Promise<Outcome> {
  const before = await ask<NodeReport>(target, "/status");
  const { node } = before;
  // Only a restart undoes a drain, so the last node must stay in service.
  if (takers(before).length === 0 && before.sessions > 0) {
    const line = `Do not stop ${node}: it reaches no node that could take its sessions. Start one first.`;
    return {
      code: EXIT.problem,
      json: { node, mayStop: false, isDraining: before.isDraining },
      lines: [line],
    };
  }
  showProgress(before);
  const timer = setInterval(
    () => void ask<NodeReport>(target, "/status").then(showProgress, () => {}),
    PROGRESS_MS,
  );
  const { confirmed, peers, soleHeldCount } = await ask<DrainOutcome>(
    target,
    `/drain?deadlineMs=${deadlineMs}`,
    { method: "POST", timeout: deadlineMs + ANSWER_MARGIN_MS },
  ).finally(() => clearInterval(timer));
  const mayStop = confirmed || (peers === 0 && soleHeldCount === 0);
  const line = mayStop
    ? `${node} may stop now: ${counted(peers, "peer")} confirmed all of its sessions.`
    : `Do not stop ${node} yet: not all peers confirmed, and ${counted(soleHeldCount, "session")} ` +
      "may have no other copy. Run status, then drain again.";
  return {
    code: mayStop ? EXIT.ok : EXIT.unconfirmed,
    json: { node, mayStop, isDraining: true, peers, soleHeldCount },
    lines: [line],
  };
}

function takers({ members }: NodeReport): NodeReport["members"] {
  return members.filter(
    ({ isLinked, isDraining, state }) => isLinked && !isDraining && state === "alive",
  );
}

function showProgress(report: NodeReport): void {
  const peers = takers(report).map(({ node, lagMs = 0 }) => `${node} (lag ${duration(lagMs)})`);
  const line = `Comparing ${counted(report.sessions, "session")} with ${peers.join(", ") || "no peer"}`;
  process.stderr.write(`${printable(line)}\n`);
}
