/**
 * The standing problems of a node. The command, `/readyz`, the log, the metric, the alerts and the
 * page only present this list, so they cannot disagree.
 */
import type { Limits, Millis, Refusal, ReplicaHealth } from "@session-mesh/core";
import { REFUSAL_REMEDIES } from "../messages/log-lines.js";
import type { Absence } from "./absences.js";
import { duration, type Finding, finding } from "../messages/finding.js";
import type { Symptom } from "./symptoms.js";

/** A limit is reported above this share, and until it has fallen below the second. */
const NEAR_SHARE = 0.8;
const RELIEVED_SHARE = 0.75;

/** How many addresses the problem of a node that is alone names. */
const ADDRESSES_SHOWN_MAX = 3;

/** Everything from which a node's problems follow. */
export interface NodeState {
  readonly health: ReplicaHealth;
  readonly limits: Limits;
  readonly isAlive: boolean;
  readonly isLeaving: boolean;
  /** Why the node is not ready. Empty when it is. */
  readonly obstacles: readonly string[];
  readonly disk: { readonly place: string; readonly reason: string } | undefined;
  readonly absences: readonly Absence[];
  readonly refusals: readonly Refusal[];
  /** Why each address did not answer. Empty during `joinGraceMs`. */
  readonly unreached: ReadonlyMap<string, string>;
  readonly symptoms: readonly Symptom[];
  /** The limits that were reported as near a moment ago. */
  readonly nearLimits: readonly string[];
  readonly nowMs: Millis;
}

/** Finds what needs an operator now. */
export function findProblems(state: NodeState): Finding[] {
  const { health, obstacles, isLeaving } = state;
  const { node } = health;
  const refusals = refusalProblems(state);
  const isExplained = (each: Finding): boolean =>
    each.id !== "peer-behind" && refusals.some((refusal) => refusal.subject === each.subject);
  const found = [
    ...ownProblems(state),
    ...refusals,
    ...[...linkProblems(state), ...seedProblems(state)].filter((each) => !isExplained(each)),
    ...cookieSecretProblems(health),
    ...limitProblems(state),
    ...state.symptoms.map((symptom) => symptomProblem(node, symptom)),
  ];
  if (found.length > 0 || obstacles.length === 0 || isLeaving) return found;
  const reasons = obstacles.join("; ").replace(/\.$/, "");
  return [finding({ id: "node-not-ready", node }, "SM_NOT_READY", { node, reasons })];
}

function ownProblems({ health, isAlive, disk }: NodeState): Finding[] {
  const { node, clockOffsetMs, unreadableCount: count } = health;
  const found: Finding[] = [];
  if (!isAlive) found.push(finding({ id: "node-failed", node }, "SM_NODE_FAILED", {}));
  if (disk) {
    const end = `Can write to the storage in ${disk.place} again.`;
    found.push(finding({ id: "storage-failing", node, end }, "SM_STORAGE_FAILING", disk));
  }
  if (!health.isClockSafe) {
    const off = `${duration(Math.abs(clockOffsetMs))} ${clockOffsetMs < 0 ? "ahead" : "behind"}`;
    const end = "The clock agrees with the other nodes' clocks again.";
    found.push(finding({ id: "clock-off", node, end }, "SM_CLOCK_OFF", { node, off }));
  }
  if (health.stampsAheadMs > 0) {
    const values = { node, ahead: duration(health.stampsAheadMs) };
    const end = "No write is stamped in the future any more.";
    found.push(finding({ id: "future-stamps", node, end }, "SM_FUTURE_STAMPS", values));
  }
  if (count > 0) {
    found.push(finding({ id: "unreadable-sessions", node }, "SM_UNREADABLE_SESSIONS", { count }));
  }
  return found;
}

/** The node that has no peer is the one at fault, since the others agree with each other. */
function refusalProblems({ health, refusals, absences }: NodeState): Finding[] {
  const hasPeer = health.members.some(({ isLinked }) => isLinked);
  return refusals.map(({ address, code, detail, byPeer }) => {
    const name =
      health.members.findLast((member) => !member.isSelf && member.address === address)?.node ??
      health.seeds.find((seed) => seed.address === address)?.node ??
      absences.find((absence) => absence.address === address)?.node;
    const subject = name ?? address;
    const peer = name === undefined ? address || "a peer" : `${name} at ${address}`;
    return finding(
      { id: "node-refused", node: hasPeer ? subject || "a peer" : health.node, subject },
      byPeer ? "SM_REFUSED_BY_PEER" : "SM_PEER_REFUSED",
      { peer, code, detail, remedy: REFUSAL_REMEDIES[code] },
    );
  });
}

function linkProblems({ health, absences, nowMs }: NodeState): Finding[] {
  const found: Finding[] = [];
  const down = (peer: string, address: string, forMs: Millis): Finding =>
    finding({ id: "node-down", node: peer, end: `${peer} is back.` }, "SM_NODE_DOWN", {
      node: health.node,
      peer,
      address,
      age: duration(forMs),
    });
  for (const member of health.members) {
    const { node: peer, state, address } = member;
    if (member.isSelf || state === "left" || state === "gone") continue;
    const forMs = member.unlinkedForMs ?? member.stateForMs ?? 0;
    if (state !== "alive") {
      found.push(down(peer, address, forMs));
    } else if (!member.isLinked) {
      const values = { node: health.node, peer, address, age: duration(forMs) };
      const end = `${peer} is connected again.`;
      found.push(finding({ id: "link-cut", node: peer, end }, "SM_LINK_CUT", values));
    } else if (member.isBehind) {
      const values = { node: health.node, peer, lag: duration(member.lagMs ?? 0) };
      const end = `${peer} accepts changes again.`;
      found.push(finding({ id: "peer-behind", node: peer, end }, "SM_NODE_BEHIND", values));
    }
  }
  for (const { node, address, sinceMs } of vanishedNodes(health, absences)) {
    found.push(down(node, address, nowMs - sinceMs));
  }
  return found;
}

/** The nodes that no longer count as members, but did not leave, and that the seeds still name. */
export function vanishedNodes(health: ReplicaHealth, absences: readonly Absence[]): Absence[] {
  return absences.filter(
    ({ node, address, isExcused }) =>
      !isExcused &&
      health.members.every((member) => member.node !== node || member.state === "gone") &&
      health.seeds.some((seed) => seed.address === address || seed.node === node),
  );
}

/**
 * Seeds at which no node was ever known. While this node has peers, a seed whose machine answers
 * that no node runs there is only a spare entry of the list.
 */
function seedProblems({ health, unreached, absences, isLeaving }: NodeState): Finding[] {
  const known = new Set([...health.members, ...absences].map(({ address }) => address));
  const seeds = health.seeds.filter(
    ({ address, node }) => node === undefined && unreached.has(address) && !known.has(address),
  );
  if (seeds.length === 0 || isLeaving) return [];
  const failureAt = (address: string): string => `${address}: ${unreached.get(address)}`;
  if (health.members.length === 1 && absences.length === 0) {
    const shown = seeds.slice(0, ADDRESSES_SHOWN_MAX).map(({ address }) => failureAt(address));
    const about = { id: "seed-unreachable", node: health.node, end: "No longer alone." } as const;
    return [finding(about, "SM_NO_SEED_REACHED", { failures: shown.join("; ") })];
  }
  return seeds
    .filter(({ isEmpty }) => !isEmpty)
    .map(({ address }) =>
      finding({ id: "seed-unreachable", node: address }, "SM_SEED_SILENT", {
        failure: failureAt(address),
        address,
      }),
    );
}

/** A node that differs from several peers, and agrees with none, is the one at fault. */
function cookieSecretProblems({ node, members }: ReplicaHealth): Finding[] {
  const peers = members.filter(({ isLinked }) => isLinked);
  const differing = peers.filter(({ hasOtherCookieSecrets }) => hasOtherCookieSecrets);
  const isAtFault = peers.length > 1 && differing.length === peers.length;
  return differing.map(({ node: peer }) =>
    finding(
      { id: "cookie-secrets-differ", node: isAtFault ? node : peer, subject: peer },
      "SM_COOKIE_SECRETS_DIFFER",
      { peer },
    ),
  );
}

function limitProblems({ health, limits, nearLimits }: NodeState): Finding[] {
  const { node } = health;
  return limitShares(health, limits)
    .filter(({ name, share }) => share > (nearLimits.includes(name) ? RELIEVED_SHARE : NEAR_SHARE))
    .map(({ name, share }) =>
      finding(
        { id: share < 1 ? "limit-near" : "limit-reached", node, subject: name },
        "SM_LIMIT_NEAR",
        { node, percent: Math.floor(share * 100), name },
      ),
    );
}

/** Caches, tombstones and the change log are left out, because they are full on a healthy node. */
function limitShares(health: ReplicaHealth, limits: Limits): { name: string; share: number }[] {
  const used = {
    membersMax: health.members.length,
    ackWaitersMax: health.ackWaiterCount,
    pullsMax: health.pullCount,
    tokenWaitersMax: health.tokenWaiterCount,
  };
  return [
    ...Object.entries(health.fill).map(([name, share]) => ({ name, share })),
    ...Object.entries(used).map(([name, count]) => ({
      name,
      share: count / limits[name as keyof typeof used],
    })),
  ];
}

/** The limits that are more than 80 % full. */
export function fullLimits(health: ReplicaHealth, limits: Limits): ReturnType<typeof limitShares> {
  return limitShares(health, limits).filter(({ share }) => share > NEAR_SHARE);
}

function symptomProblem(node: string, { event, count }: Symptom): Finding {
  switch (event.type) {
    case "stale-served":
      return finding({ id: "stale-reads", node }, "SM_STALE_READS", { node, count });
    case "acks-settled":
      return finding({ id: "acks-degraded", node }, "SM_ACKS_DEGRADED", { node, count });
    case "limit-refused": {
      const about = { id: "limit-reached", node, subject: event.limit } as const;
      return finding(about, "SM_LIMIT_REACHED", { count, name: event.limit });
    }
    case "node-name-taken": {
      const { member: name, address } = event;
      return finding({ id: "node-name-taken", node: name }, "SM_NODE_NAME_TAKEN", {
        name,
        address,
      });
    }
    case "update-refused":
      return finding({ id: "unreadable-sessions", node }, "SM_UNREADABLE_SESSION", {
        peer: event.peer,
        reason: event.reason,
      });
    case "frame-rejected": {
      const { peer, reason } = event;
      return peer === undefined
        ? finding({ id: "frames-rejected", node }, "SM_INVALID_DATA", { node, reason })
        : finding({ id: "frames-rejected", node: peer }, "SM_INVALID_MESSAGE", { peer, reason });
    }
  }
}
