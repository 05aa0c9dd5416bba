/**
 * Workers of PM2 and node:cluster share a port, so no readiness check stands between them and their
 * users: a new worker gets requests, and the old one its signal, as soon as the new one listens.
 */
import cluster from "node:cluster";
import { readFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import type { Millis } from "@session-mesh/core";
import type { Mesh } from "../node/mesh.js";

/** How long a new worker waits for the sessions of the others. It then fetches each on demand. */
const JOIN_DEADLINE_MS: Millis = 10_000;

/** How long a lone worker waits for a successor of which it knows nothing. */
const SUCCESSOR_DEADLINE_MS: Millis = 5_000;

const POLL_MS: Millis = 25;

/** Keeps a new worker from listening before it has joined the others. */
export async function awaitSiblings(mesh: Mesh): Promise<void> {
  const endsAtMs = performance.now() + JOIN_DEADLINE_MS;
  while (!mesh.readiness().ready && performance.now() < endsAtMs) await sleep(POLL_MS);
}

/**
 * Keeps a worker that alone holds sessions running until `isThere` reports its successor. The wait
 * is needed because Next.js listens before it starts its node.
 */
export async function awaitSuccessor(
  mesh: Mesh,
  isThere: () => boolean,
  deadlineMs: Millis,
): Promise<void> {
  const { hot, cold } = mesh.health().sessions;
  if (!cluster.isWorker || hot + cold === 0) return;
  const expectsSuccessor = isReplacedByPm2() && !mesh.blocksSuccessor;
  const endsAtMs =
    performance.now() + Math.min(expectsSuccessor ? Infinity : SUCCESSOR_DEADLINE_MS, deadlineMs);
  while (mesh.isAlive && !isThere() && performance.now() < endsAtMs) await sleep(POLL_MS);
}

/** A worker of PM2 writes its pid over that of the one it replaces. */
function isReplacedByPm2(): boolean {
  try {
    return Number(readFileSync(process.env["pm_pid_path"] ?? "", "utf8")) !== process.pid;
  } catch {
    return false;
  }
}
