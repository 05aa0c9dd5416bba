/**
 * Decides which of two reports about a member is newer, as in SWIM (Das, Gupta & Motivala 2002,
 * section 4.2). The higher incarnation wins, and within one incarnation the more severe state.
 *
 * Example: "suspect, 3" overrides "alive, 3". The member refutes it by announcing "alive, 4".
 */
import type { MemberState } from "../events.js";
import type { MemberInfo } from "../messages.js";

const SEVERITY: Readonly<Record<MemberState, number>> = {
  alive: 0,
  suspect: 1,
  down: 2,
  gone: 3,
  left: 4,
};

export function supersedes(info: MemberInfo, known: MemberInfo): boolean {
  if (info.incarnation !== known.incarnation) return info.incarnation > known.incarnation;
  return SEVERITY[info.state] > SEVERITY[known.state];
}

/** Whether a member may hold sessions, now or when it returns: it has not left and is not gone. */
export const isExpected = ({ state }: MemberInfo): boolean => state !== "left" && state !== "gone";

/** Whether a member is known only from a disk. It has incarnation 0, so any live report wins. */
export const isKnownOnlyFromDisk = ({ incarnation }: MemberInfo): boolean => incarnation === 0;

export function isSameMemberInfo(a: MemberInfo, b: MemberInfo): boolean {
  if (a.incarnation !== b.incarnation || a.state !== b.state) return false;
  return a.draining === b.draining && a.writer === b.writer && a.address === b.address;
}
