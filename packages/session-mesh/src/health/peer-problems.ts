/** The problems that a node has with other nodes: those that are away, cut off or slow. */
import type { MemberStatus, Millis } from "@session-mesh/core";
import { duration, type Finding, finding } from "../messages/finding.js";
import type { Machine } from "./machines.js";
import type { NodeState } from "./node-state.js";
import { SLOWNESS } from "./peer-conditions.js";

/** A machine that stopped in order has this long to return before it raises an alarm. */
export const RESTART_MS: Millis = 300_000;

/** A member that has been alive for this long is back, whatever the list says. */
const ENROL_MS: Millis = 5_000;

/** A member that is heard of again has this long to link: by default, a node dials every 5 s. */
const CONNECT_MS: Millis = 6_000;

/** How many addresses the problem of a node that is alone names. */
const ADDRESSES_SHOWN_MAX = 3;

/** Node's words for a name that cannot be looked up. */
const LOOKUP_FAILURE = /getaddrinfo (\w+) (\S+)/;

/** The name and the code, if a dial failed because of DNS. */
export function lookupFailure(detail = ""): { host: string; code: string } | undefined {
  const [, code, host] = LOOKUP_FAILURE.exec(detail) ?? [];
  return code && host ? { host, code } : undefined;
}

/**
 * The nodes that are away although the member list does not show it. These are machines that are
 * not retired, and other nodes that a seed names and that did not shut down cleanly.
 */
export function awayNodes(state: Pick<NodeState, "health" | "machines" | "remembered">): Machine[] {
  const { members, seeds } = state.health;
  const byName = new Map<string, MemberStatus>(members.map((member) => [member.node, member]));
  return state.machines.filter(({ node, address, isMachine, state: listed }) => {
    const member = byName.get(node);
    if (listed === "retired" || member?.isSelf) return false;
    if (listed === "stopped")
      return isMachine && !(member?.state === "alive" && (member.stateForMs ?? 0) > ENROL_MS);
    if (member && member.state !== "gone" && member.state !== "left") return false;
    const naming = seeds.filter((seed) => seed.address === address || seed.node === node);
    const isWanted = ({ address: seed }: { address: string }): boolean =>
      !state.remembered.includes(seed) || !hasGeneratedName(node);
    return isMachine || naming.some(isWanted);
  });
}

/** The nodes that `linkProblems` reports as out of reach. Each may be serving its own copies. */
export function missingNodes(
  state: Pick<NodeState, "health" | "machines" | "remembered" | "nowMs">,
): string[] {
  const away = awayNodes(state);
  const lost = otherMembers(state, away).filter((each) => each.state !== "alive" || !each.isLinked);
  const overdue = away.filter((machine) => !isRestarting(machine, state.nowMs));
  return [...lost, ...overdue].map(({ node }) => node);
}

function otherMembers(
  { health }: Pick<NodeState, "health">,
  away: readonly Machine[],
): MemberStatus[] {
  return health.members.filter(
    ({ node, isSelf, state }) =>
      !isSelf && state !== "left" && state !== "gone" && !away.some((each) => each.node === node),
  );
}

function isRestarting({ state, seenAtMs }: Machine, nowMs: Millis): boolean {
  return state !== "running" && nowMs - seenAtMs < RESTART_MS;
}

/** Members and machines that this node does not reach, or that do not keep up. */
export function linkProblems(state: NodeState): Finding[] {
  const { nowMs } = state;
  const away = awayNodes(state);
  const members = otherMembers(state, away);
  const overdue = away.filter((machine) => !isRestarting(machine, nowMs));
  const ofAway = overdue.map(({ node: peer, address, state: listed, seenAtMs }) => {
    const forMs = nowMs - seenAtMs;
    if (listed === "running") return downProblem(state, peer, address, forMs);
    return finding(aboutDown(peer), "SM_NODE_STAYS_AWAY", { peer, age: duration(forMs) });
  });
  return [...members.flatMap((member) => memberProblem(state, member) ?? []), ...ofAway];
}

function memberProblem(state: NodeState, member: MemberStatus): Finding | undefined {
  const { node } = state.health;
  const { node: peer, address } = member;
  const forMs = member.unlinkedForMs ?? member.stateForMs ?? 0;
  const slowness = state.conditions.get(peer)?.slowness;
  if (slowness) {
    const about = { id: "peer-behind", node: peer, end: `${peer} keeps up again.` } as const;
    return finding(about, "SM_NODE_SLOW", { peer, reason: SLOWNESS[slowness] });
  }
  if (member.state !== "alive") return downProblem(state, peer, address, forMs);
  if (!member.isLinked) {
    const about = { id: "link-cut", node: peer, end: `${peer} is connected again.` } as const;
    const lookup = lookupFailure(state.unreached.get(address));
    if (lookup) return finding(about, "SM_NAME_UNRESOLVED", { node, peer, ...lookup });
    // The time in which the peer may not have run says nothing about a firewall.
    const { stateForMs: aliveForMs = 0 } = member;
    if (aliveForMs < CONNECT_MS)
      return finding(aboutDown(peer), "SM_NODE_CONNECTING", { node, peer });
    const values = { node, peer, age: duration(Math.min(forMs, aliveForMs)) };
    const isWebRtc = [address, state.health.members[0]?.address].every(isWebRtcAddress);
    return isWebRtc
      ? finding(about, "SM_WEBRTC_BLOCKED", values)
      : finding(about, "SM_LINK_CUT", { ...values, address });
  }
  if (!member.isBehind) return undefined;
  const about = { id: "peer-behind", node: peer, end: `${peer} accepts changes again.` } as const;
  return finding(about, "SM_NODE_BEHIND", { node, peer, lag: duration(member.lagMs ?? 0) });
}

const isWebRtcAddress = (address = ""): boolean => address.startsWith("webrtc:");

const aboutDown = (peer: string) =>
  ({ id: "node-down", node: peer, end: `${peer} is back.` }) as const;

function downProblem(state: NodeState, peer: string, address: string, forMs: Millis): Finding {
  const { node } = state.health;
  const about = aboutDown(peer);
  const lookup = lookupFailure(state.unreached.get(address));
  return lookup
    ? finding(about, "SM_NAME_UNRESOLVED", { node, peer, ...lookup })
    : finding(about, "SM_NODE_DOWN", { node, peer, address, age: duration(forMs) });
}

/** The seeds that did not answer, and at which this process has never known a node. */
export function unknownSeeds({
  health,
  machines,
  unreached,
}: Pick<NodeState, "health" | "machines" | "unreached">): NodeState["health"]["seeds"] {
  const others = machines.filter(({ node }) => node !== health.node);
  const known = new Set([...health.members, ...others].map(({ address }) => address));
  return health.seeds.filter(
    ({ address, node }) => node === undefined && unreached.has(address) && !known.has(address),
  );
}

/**
 * Seeds at which no node was ever known. While this node has peers, a seed whose machine answers
 * that no node runs there is only a spare entry of the list.
 */
export function seedProblems(state: NodeState): Finding[] {
  const { health, unreached, remembered } = state;
  const others = state.machines.filter(({ node }) => node !== health.node);
  const seeds = unknownSeeds(state);
  if (seeds.length === 0 || state.isLeaving || state.isJoining) return [];
  const failureAt = (address: string): string => `${address}: ${unreached.get(address)}`;
  const unresolved = (about: { node: string; end?: string }, peer: string): Finding | undefined => {
    const lookup = lookupFailure(unreached.get(peer));
    const values = lookup && { node: health.node, peer, ...lookup };
    return values && finding({ id: "seed-unreachable", ...about }, "SM_NAME_UNRESOLVED", values);
  };
  if (health.members.length === 1 && others.length === 0) {
    const shown = seeds.slice(0, ADDRESSES_SHOWN_MAX).map(({ address }) => failureAt(address));
    const about = { id: "seed-unreachable", node: health.node, end: "No longer alone." } as const;
    const ofDns = seeds.map(({ address }) => unresolved(about, address)).find(Boolean);
    return [ofDns ?? finding(about, "SM_NO_SEED_REACHED", { failures: shown.join("; ") })];
  }
  return seeds
    .filter(({ address, isEmpty }) => !isEmpty && !remembered.includes(address))
    .map(
      ({ address }) =>
        unresolved({ node: address }, address) ??
        finding({ id: "seed-unreachable", node: address }, "SM_SEED_SILENT", {
          failure: failureAt(address),
          address,
        }),
    );
}

/** Whether the node was given no name, and so has another one after each start. */
function hasGeneratedName(node: string): boolean {
  return /-[\da-f]{8}$/.test(node);
}
