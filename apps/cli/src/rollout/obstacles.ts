/** Waits until a host of the site may be taken out, and words what stands in the way. */
import { setTimeout as sleep } from "node:timers/promises";
import {
  type Clearance,
  clearanceOf,
  type Obstacle,
  type Situation,
} from "../tomcat/clearance/clearance.js";

const POLL_MS = 1_000;

/** Asks `look` again for as long as waiting can help. It does not wait for `isAccepted` obstacles. */
export async function awaitTurn(
  look: () => Promise<Situation>,
  isForced = false,
  isAccepted: (obstacle: Obstacle) => boolean = () => false,
): Promise<Clearance> {
  for (let waitedMs = 0; ; waitedMs += POLL_MS) {
    const situation = await look();
    const clearance = clearanceOf(situation, { waitedMs, isForced });
    if (clearance.action !== "wait") return clearance;
    if (clearance.obstacles.every(isAccepted))
      return clearanceOf(situation, { waitedMs: Infinity, isForced });
    await sleep(POLL_MS);
  }
}

/** Continues "Stopped, because" or "Warning:". */
export function textOf({ kind, server, causes }: Obstacle): string {
  const names = causes.join(" ");
  switch (kind) {
    case "last":
    case "deploying":
      return `only ${server} serves.`;
    case "servlet":
      return `a servlet that works on ${server} has failed on ${names}, which would get its users. Repair that host first, or list it first in hosts if the command repairs it.`;
    case "partition":
      return `the sidecar has no peer on: ${names}. Users who move to another host can be logged out. Run session-mesh status there, and reconnect the sidecars.`;
    case "maintenance":
      return `the load balancer checks only ${server}, so a restart there leaves the site without a server. The health checks have stopped on: ${names}. End that maintenance first. If it has just ended, wait for a few health checks, and try again.`;
    case "drained":
      return `HAProxy reports that it uses only one of ${server} ${names}, so a restart of that one leaves the site without a server. End the drain or the maintenance first. HAProxy shows a backup like a drained server, so you can go on if one of them is a backup.`;
  }
}
