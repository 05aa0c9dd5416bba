/** Reads one session directly from each simulated node, without network traffic. */
import type { JsonValue, Millis, SessionId } from "@session-mesh/core";
import type { Cluster, NodeRun } from "@session-mesh/sim";
import { fingerhashOf } from "../model/view-model.js";
import type { CopyLook } from "../sources/source.js";

/** The session on every node. A node that is down is unreachable. */
export function lookAt(cluster: Cluster, session: SessionId): CopyLook[] {
  return cluster.names.map((node) => {
    const run = cluster.runOn(node);
    if (!run) return { node, status: "unreachable" };
    // Facts use the time since the start. Expiry uses the true wall time.
    const beganAtMs = run.wallMs() - run.elapsedMs() - cluster.clockOf(node).offsetMs;
    return lookOn(run, session, beganAtMs);
  });
}

function lookOn(run: NodeRun, session: SessionId, beganAtMs: Millis): CopyLook {
  const [read, described] = run.input((replica) => [
    replica.read(session),
    replica.describe(session),
  ]);
  const node = run.machine;
  if (read.status !== "found") return { node, status: read.status };
  const { expiresAtMs, revisions } = read;
  return {
    node,
    status: "found",
    value: read.value as JsonValue,
    expiresAtMs: Math.round(expiresAtMs - beganAtMs),
    revisions: [...revisions],
    ...(described && { fingerprint: fingerhashOf(described.digest) }),
  };
}
