/**
 * What must not happen on a node of a cluster that is whole, equal and without users: whatever goes on
 * then would go on for ever.
 */
import type { EventBody, NodeId } from "@session-mesh/core";

/**
 * Says what a node does that it should not; undefined where it may. Of machines that were taken away
 * without a word the others learn in their own time, so only what befalls `living` members counts.
 */
export function unrestOf(event: EventBody, living: ReadonlySet<NodeId>): string | undefined {
  switch (event.type) {
    case "session-integrated":
      return `took in ${event.session} by ${event.path}`;
    case "audit-finished":
      return event.outcome !== "equal" && living.has(event.peer)
        ? `ends an audit of ${event.peer} as ${event.outcome}`
        : undefined;
    case "member-changed":
      return living.has(event.member)
        ? `holds ${event.member} for ${event.to}: ${event.reason}`
        : undefined;
    case "link-opened":
    case "link-closed":
      return living.has(event.peer) ? `tells ${JSON.stringify(event)}` : undefined;
    case "frame-rejected":
    case "peer-refused":
    case "gap-found":
    case "update-refused":
    case "catch-up-started":
    case "join-started":
    case "limit-refused":
      return `tells ${JSON.stringify(event)}`;
    default:
      return undefined;
  }
}
