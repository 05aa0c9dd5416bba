/** Says what keeps a server from being taken out, and what to do about it. */
import type { Obstacle } from "./clearance.js";

/** Continues "Stopped, because" or "Warning:". The caller adds the flag that overrides it. */
export function textOf({ kind, server, causes }: Obstacle): string {
  const names = causes.join(" ");
  switch (kind) {
    case "last":
    case "deploying":
      return `only ${server} serves.`;
    case "servlet":
      return `a servlet that works on ${server} has failed on ${names}, which would get its users. Repair that host first. If this command repairs it, begin there. A command for the whole site follows the order of hosts.`;
    case "partition":
      return `the sidecar has no peer on: ${names}. Users who move to another host can be logged out. Run session-mesh status there, and reconnect the sidecars.`;
    case "maintenance":
      return `the load balancer checks only ${server}, so a restart there leaves the site without a server. The health checks have stopped on: ${names}. Start its proxy, or end its maintenance first. If it has just ended, wait for a few health checks, and try again.`;
    case "idle":
      return `${server} has many users, and ${names} has had none for five minutes. If the load balancer has drained ${names}, a restart of ${server} leaves the site without a server. End that drain, and try again when a user has been there. If the users are only sticky, you can go on.`;
    case "slow":
      return `the load balancer checks ${server} too rarely to notice a stop in the time that Tomcat has for it, so requests would fail. Check more often, or raise TimeoutStopSec of Tomcat's unit, and remove any ExecStop that calls shutdown.sh. If the balancer needs fewer than three failed checks, set noticeMs. See docs/guides/PROXIES.md#slow-health-checks.`;
    case "drained":
      return `HAProxy reports that it uses only one of ${server} ${names}, so a restart of that one leaves the site without a server. End the drain or the maintenance first. HAProxy shows a backup like a drained server, so you can go on if one of them is a backup, or if you take out only the drained one.`;
  }
}
