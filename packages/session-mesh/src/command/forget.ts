/** `session-mesh forget` and `leave`: take another machine, or this one, off the cluster's list. */
import { type Millis, withoutSecrets } from "@session-mesh/core";
import type { NodeReport } from "../health/node-report.js";
import { drain } from "./drain.js";
import { ask, type Target } from "./node-client.js";
import { CommandError, EXIT, type Outcome, unreachableError, usageError } from "./output.js";

/** The node that is asked tells the others. */
export async function forget(target: Target, name: string): Promise<Outcome> {
  const path = `/forget?${new URLSearchParams({ name })}`;
  const json = await ask<object>(target, path, { method: "POST" });
  const line = `Forgot ${withoutSecrets(name)}: the cluster no longer expects it. If it returns, it joins as usual.`;
  return { code: EXIT.ok, json, lines: [line] };
}

/** A machine leaves only when its peers have all of its sessions. */
export async function leave(find: () => Promise<Target>, deadlineMs: Millis): Promise<Outcome> {
  const target = await find().catch((error: unknown) => {
    const isAway = error instanceof CommandError && error.exitCode === EXIT.unreachable;
    if (!isAway || error.id === "SM_CLI_SERVICE_USER") throw error;
    throw unreachableError("SM_CLI_LEAVE_NO_NODE", {});
  });
  const { node, isMachine, members } = await ask<NodeReport>(target, "/status");
  if (!isMachine) throw usageError("SM_CLI_LEAVE_NO_MACHINE", { node });
  if (!members.some(({ isLinked, isDraining }) => isLinked && !isDraining)) {
    const line = `${node} has not left: it reaches no node that could take its sessions and hear of it.`;
    return { code: EXIT.problem, json: { node, hasLeft: false }, lines: [line] };
  }
  const drained = await drain(target, deadlineMs);
  if (drained.code !== EXIT.ok) {
    const line = `${node} has not left. Run leave again, or restart the sidecar to stay.`;
    const json = { ...drained.json, hasLeft: false };
    return { code: drained.code, json, lines: [line, ...drained.lines] };
  }
  await ask(target, "/leave", { method: "POST" });
  const lines = [
    `${node} has left the cluster, and its peers have all of its sessions.`,
    "Its sidecar stops, and does not start again before `session-mesh join`.",
    "Its storage and the cluster's keys are still on this machine.",
  ];
  return { code: EXIT.ok, json: { node, hasLeft: true }, lines };
}
