/**
 * Until a starting node has a link, the other nodes take it for gone. They would call a session that
 * it creates absent, and it cannot ask them for theirs. So the app gets its node only afterwards.
 */
import { setTimeout as sleep } from "node:timers/promises";
import type { Millis } from "@session-mesh/core";
import type { Mesh } from "./mesh.js";

/** Running nodes dial a stopped member at least once a second. */
const FIRST_LINK_DEADLINE_MS: Millis = 3_000;

const POLL_MS: Millis = 10;

/** Waits until the node has a link, or is ready because no other node is left to wait for. */
export async function awaitFirstLink(mesh: Mesh): Promise<void> {
  const endsAtMs = performance.now() + FIRST_LINK_DEADLINE_MS;
  const isAwaited = (): boolean =>
    mesh.isAlive && !mesh.sessions.hasPeers && !mesh.readiness().ready;
  while (isAwaited() && performance.now() < endsAtMs) await sleep(POLL_MS);
}
