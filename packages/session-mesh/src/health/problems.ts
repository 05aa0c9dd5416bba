/**
 * The standing problems of a node. The command, `/readyz`, the log, the metric, the alerts and the
 * page only present this list, so they cannot disagree.
 */
import type { Limits, ReplicaHealth } from "@session-mesh/core";
import { REFUSAL_REMEDIES } from "../messages/log-lines.js";
import { size } from "../messages/amounts.js";
import { duration, type Finding, finding } from "../messages/finding.js";
import type { NodeState } from "./node-state.js";
import type { Condition } from "./peer-conditions.js";
import { awayNodes, linkProblems, seedProblems } from "./peer-problems.js";
import type { Symptom } from "./symptoms.js";

/** A limit is reported above this share, and until it has fallen below the second. */
const NEAR_SHARE = 0.8;
const RELIEVED_SHARE = 0.75;

/** The memory of a cutoff, with its entries in the index of users. */
const CUTOFF_BYTES = 650;

/** Cutoffs are reported when they would take this share of a limit of sessions. */
const CUTOFFS_SHARE = 0.5;

/** Finds what needs an operator now. */
export function findProblems(state: NodeState): Finding[] {
  const { health, obstacles, isLeaving, ailments } = state;
  const { node } = health;
  const refusals = refusalProblems(state);
  const isExplained = (each: Finding): boolean =>
    each.id !== "peer-behind" && refusals.some((refusal) => refusal.subject === each.subject);
  // A node that cannot run or dial loses its links, through no fault of its peers.
  const isOutOfResources = ailments.starvedShare !== undefined || ailments.filesCode !== undefined;
  // A clone has no links on purpose.
  const isClone = health.isolationReason === "original-runs";
  const withPeers =
    isOutOfResources || isClone ? [] : [...linkProblems(state), ...seedProblems(state)];
  const found = [
    ...ownProblems(state),
    ...ailmentProblems(state),
    ...refusals,
    ...withPeers.filter((each) => !isExplained(each)),
    ...cookieSecretProblems(health),
    ...limitProblems(state),
    ...cutoffProblems(state),
    ...state.symptoms.map((symptom) => symptomProblem(state, symptom)),
  ];
  const differing = differingLimits(state);
  if (found.length > 0 || obstacles.length === 0 || isLeaving) return [...found, ...differing];
  const reasons = obstacles.join("; ").replace(/\.$/, "");
  return [finding({ id: "node-not-ready", node }, "SM_NOT_READY", { node, reasons }), ...differing];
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

/** Why this node is slow, if it is. A disk that only delays acknowledgements counts too. */
export function slownessOf(
  state: Pick<NodeState, "ailments" | "symptoms" | "limits">,
): Condition["slowness"] {
  const { starvedShare, diskHangMs, lastWriteMs } = state.ailments;
  if (starvedShare !== undefined) return "starved";
  const isDegraded = state.symptoms.some(({ event }) => event.type === "acks-settled");
  const isLate = isDegraded && lastWriteMs > state.limits.ackDeadlineMs;
  return diskHangMs !== undefined || isLate ? "disk" : undefined;
}

function ailmentProblems({ health: { node }, ailments, condition, place }: NodeState): Finding[] {
  const { starvedShare = 0, diskHangMs, lastWriteMs, filesCode: code } = ailments;
  const found: Finding[] = [];
  if (condition.slowness === "starved") {
    const about = { id: "node-starved", node, end: "Has enough processor time again." } as const;
    found.push(
      finding(about, "SM_NODE_STARVED", { node, percent: Math.round(starvedShare * 100) }),
    );
  }
  if (condition.slowness === "disk") {
    const end = `The storage in ${place} keeps up again.`;
    const values = { node, place, wait: duration(diskHangMs ?? lastWriteMs) };
    found.push(finding({ id: "storage-failing", node, end }, "SM_STORAGE_HANGS", values));
  }
  if (code !== undefined) {
    const about = { id: "out-of-files", node, end: "Can open files again." } as const;
    found.push(finding(about, "SM_OUT_OF_FILES", { node, code }));
  }
  return found;
}

/** Its restart would leave the site without a ready node. */
const SERVES_ALONE =
  "Repair or stop the outdated machine first: a node that is refused at its start does not serve.";

/**
 * A node without a peer is the one at fault, since the others agree with each other, unless it was
 * serving before its seed refused it.
 */
function refusalProblems(state: NodeState): Finding[] {
  const { health, refusals, machines, obstacles } = state;
  const hasPeer = health.members.some(({ isLinked }) => isLinked);
  return refusals.map(({ address, code, detail, byPeer }) => {
    const name =
      health.members.findLast((member) => !member.isSelf && member.address === address)?.node ??
      health.seeds.find((seed) => seed.address === address)?.node ??
      machines.findLast((machine) => machine.address === address)?.node ??
      awayMachineAt(state, address);
    const subject = name ?? address;
    const peer = name === undefined ? address || "a peer" : `${name} at ${address}`;
    const servesAlone =
      !hasPeer && obstacles.length === 0 && health.seeds.some((seed) => seed.address === address);
    const node = hasPeer || servesAlone ? subject || "a peer" : health.node;
    const remedy = servesAlone
      ? `${REFUSAL_REMEDIES[code]} ${SERVES_ALONE}`
      : REFUSAL_REMEDIES[code];
    return finding(
      { id: "node-refused", node, subject },
      byPeer ? "SM_REFUSED_BY_PEER" : "SM_PEER_REFUSED",
      { peer, code, detail, remedy },
    );
  });
}

/** A machine that was given up is not dialled, so a refusal knows only the host that it calls from. */
function awayMachineAt(state: NodeState, host: string): string | undefined {
  const [machine, other] = awayNodes(state).filter(
    ({ isMachine, address }) => isMachine && address.replace(/[[\]]/g, "").includes(`//${host}:`),
  );
  return other ? undefined : machine?.node;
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

/** No limit bounds the cutoffs, so this is the only sign before they exhaust the memory. */
function cutoffProblems({ health, limits }: NodeState): Finding[] {
  const { node, cutoffCount: count = 0 } = health;
  const bytes = count * CUTOFF_BYTES;
  const share = Math.max(count / limits.sessionsMax, bytes / limits.sessionsBytesMax);
  if (share <= CUTOFFS_SHARE) return [];
  const about = { id: "limit-near", node, subject: "cutoffs" } as const;
  return [finding(about, "SM_MANY_CUTOFFS", { node, count, size: size(bytes) })];
}

/**
 * Finds limits that differ too much between nodes: one node would be full before the other warns.
 * Small differences are normal, since defaults follow a machine's memory.
 */
function differingLimits({ health, condition, conditions }: NodeState): Finding[] {
  const all = [[health.node, condition] as const, ...conditions];
  return Object.keys(condition.limits).flatMap((name) => {
    const values = all
      .map(([node, { limits }]) => ({ node, value: limits[name as keyof Limits] ?? Number.NaN }))
      .filter(({ value }) => !Number.isNaN(value))
      .sort((a, b) => a.value - b.value || a.node.localeCompare(b.node));
    const [low, high] = [values[0], values.at(-1)];
    if (!low || !high || low.value >= NEAR_SHARE * high.value) return [];
    return finding({ id: "limits-differ", node: low.node, subject: name }, "SM_LIMITS_DIFFER", {
      name,
      low: `${amountOf(name, low.value)} on ${low.node}`,
      high: `${amountOf(name, high.value)} on ${high.node}`,
    });
  });
}

function amountOf(limit: string, value: number): string {
  if (limit.endsWith("Ms")) return duration(value);
  return limit.includes("Bytes") ? size(value) : String(value);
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

/** The peers that explain degraded writes. Empty if this node is slow itself, or cannot tell. */
function slowPeers({ health, limits, condition, conditions }: NodeState): string[] {
  if (condition.slowness) return [];
  const peers = health.members.filter(({ isLinked }) => isLinked);
  const admitting = peers.filter(({ node }) => conditions.get(node)?.slowness);
  const lagging = peers.filter(({ lagMs = 0 }) => lagMs > limits.ackDeadlineMs);
  const likely = peers.length === 1 ? peers : lagging.length < peers.length ? lagging : [];
  return (admitting.length > 0 ? admitting : likely).map(({ node }) => node);
}

function symptomProblem(state: NodeState, { event, count }: Symptom): Finding {
  const { node } = state.health;
  switch (event.type) {
    case "stale-served":
      return finding({ id: "stale-reads", node }, "SM_STALE_READS", { node, count });
    case "acks-settled": {
      const [peer] = slowPeers(state);
      const about = { id: "acks-degraded", node: peer ?? node, subject: node } as const;
      return peer === undefined
        ? finding(about, "SM_ACKS_DEGRADED", { node, count })
        : finding(about, "SM_ACKS_LATE", { node, peer, count });
    }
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
