/** Questions about the other members. */
import type { ReplicaStatus } from "@session-mesh/core";

type MemberStatus = ReplicaStatus["members"][number];

/** Whether a member can be asked now. */
export function isLinkedPeer({ isSelf, isLinked }: MemberStatus): boolean {
  return !isSelf && isLinked;
}

/** Whether a member is another node that will keep running, whether or not it is reachable. */
export function isStaying({ isSelf, state, isDraining }: MemberStatus): boolean {
  return !isSelf && !isDraining && state !== "left" && state !== "gone";
}
