/** Decides from given facts whether a node is ready for traffic. It uses no clock and no socket. */
import type { Refusal, ReplicaHealth, ReplicaStatus } from "@session-mesh/core";
import { LOG_LINES } from "../messages/log-lines.js";
import type { Problem } from "../messages/finding.js";

/** Whether a node is ready for traffic, and if not, why. */
export interface Readiness {
  readonly ready: boolean;
  /** Why the node is not ready and what to do. Absent when it is ready. */
  readonly message?: string;
  /** Why the node is not ready, one line each. */
  readonly reasons: readonly string[];
  /**
   * The text of each problem, except the lack of readiness itself. A node with warnings may be
   * ready.
   */
  readonly warnings: readonly string[];
  /** The problems that need an operator, with causes before symptoms. Absent if there are none. */
  readonly problems?: readonly Problem[];
  /** How much of the other nodes' sessions this node has fetched since its start, from 0 to 1. */
  readonly filled: number;
}

/** Readiness without the problems, which depend on it. */
export type ReadinessVerdict = Omit<Readiness, "warnings" | "problems">;

/** What readiness depends on beside the replica's status. */
export interface ReadinessFacts {
  readonly isAlive: boolean;
  readonly isLeaving: boolean;
  /** Addresses of others to join. */
  readonly seeds: readonly string[];
  readonly requirePeers: boolean;
  /** It has been ready with its cluster's sessions, so a seed's refusal does not stop it. */
  readonly hasResumed?: boolean;
  /** Others dial this node by IPv6, and it listens only on IPv4. */
  readonly lacksIpv6?: boolean;
}

type ReadinessStatus = Pick<
  ReplicaStatus,
  | ("hasJoined" | "refusals" | "isClockSafe" | "clockOffsetMs" | "isDraining" | "members")
  | "filling"
> &
  Partial<Pick<ReplicaStatus, "stampsAheadMs" | "isolationReason">>;

interface Obstacle {
  readonly reason: string;
  readonly remedy: string;
}

const CHECK_SEEDS = "If other nodes are running, check `seeds` and the firewall.";

const REMEDIES = {
  proof: "Set the same `secret` on all nodes.",
  cluster: "Set the same `cluster` on all nodes, or remove the address from `seeds`.",
  "id-key": "Set the same `idKey` on all nodes.",
  protocol: "Run adjacent versions.",
  clock: "Set the clocks, for example with NTP.",
  "members-full": "Raise `limits.membersMax`, or remove nodes.",
  "node-id": "Give each node its own `node` name.",
};

/** A newer peer may refuse with a code that this version does not know. */
function remedyFor({ code }: Refusal): string {
  return Object.entries(REMEDIES).find(([known]) => known === code)?.[1] ?? "Read the seed's log.";
}

/** Decides on readiness. Once a node is bootstrapped, losing peers does not make it unready. */
export function judgeReadiness(status: ReadinessStatus, facts: ReadinessFacts): ReadinessVerdict {
  const obstacles: Obstacle[] = [];
  if (!facts.isAlive) {
    obstacles.push({
      reason: "the mesh met a bug of its own and stopped",
      remedy: "Restart the process and report the stack trace in its log.",
    });
  }
  if (facts.isLeaving || status.isDraining) {
    obstacles.push({ reason: "the node is leaving", remedy: "Restart it once it has drained." });
  }
  if (!status.isClockSafe) {
    const offMs = Math.round(Math.abs(status.clockOffsetMs));
    obstacles.push({
      reason: `the clock is ${offMs} ms off the other nodes'`,
      remedy: REMEDIES.clock,
    });
  }
  if (status.stampsAheadMs) {
    obstacles.push({
      reason: `writes here are stamped ${status.stampsAheadMs} ms ahead of the clock`,
      remedy: LOG_LINES.SM_FUTURE_STAMPS.remedy,
    });
  }
  if (status.isolationReason === "original-runs") {
    obstacles.push({
      reason: "this machine is a copy of one that is running",
      remedy: LOG_LINES.SM_MACHINE_COPIED.remedy,
    });
  }
  obstacles.push(...joinObstacles(status, facts));
  const ready = obstacles.length === 0;
  const message = obstacles
    .map(({ reason, remedy }) => `Not ready: ${reason}. ${remedy}`)
    .join(" ");
  return {
    ready,
    ...(!ready && { message }),
    reasons: obstacles.map(({ reason }) => reason),
    filled: status.filling.share,
  };
}

/** Decides whether a node on the storage of an earlier run has resumed its cluster's service. */
export class Resumption {
  hasResumed = false;
  #wasRefused = false;
  #knowsOthers: boolean;

  /** The members on a copied storage are not in the status. */
  constructor(isStorageCopy: boolean) {
    this.#knowsOthers = isStorageCopy;
  }

  /**
   * A node that was refused first, and has never met another, holds none of the cluster's sessions.
   * It is ready only because its seed is away.
   */
  note(status: ReplicaHealth, seeds: readonly string[], isReady: boolean): void {
    const { members, history, refusals } = status;
    this.#knowsOthers ||= history.vanishedCount > 0 || members.some(({ isSelf }) => !isSelf);
    this.#wasRefused ||= barringRefusals(refusals, seeds).length > 0;
    this.hasResumed ||= isReady && (this.#knowsOthers || !this.#wasRefused);
  }
}

/** A node without seeds may be the seed of the cluster whose version it refuses. */
function barringRefusals(refusals: readonly Refusal[], seeds: readonly string[]): Refusal[] {
  return refusals.filter(({ address, code }) => seeds.includes(address) || code === "protocol");
}

function describeRefusal({ address, code, detail, byPeer }: Refusal): string {
  const what = byPeer ? "refuses this node" : "was refused by this node";
  return `${address === "" ? "a peer" : address} ${what} (${code}): ${detail}`;
}

function joinObstacles(
  { hasJoined, refusals, members, filling }: ReadinessStatus,
  { seeds, requirePeers, hasResumed, lacksIpv6 }: ReadinessFacts,
): Obstacle[] {
  const refused = barringRefusals(refusals, seeds);
  if (!hasJoined && !hasResumed && refused.length > 0) {
    return refused.map((refusal) => ({
      reason: (seeds.includes(refusal.address) ? "seed " : "") + describeRefusal(refusal),
      remedy: remedyFor(refusal),
    }));
  }
  if (lacksIpv6 && !hasJoined && seeds.length > 0) {
    const reason = "other nodes dial this one by IPv6, but it listens only on IPv4";
    return [{ reason, remedy: 'Set `listen.host` to its IPv6 address, or to "::".' }];
  }
  const isLinked = members.some((member) => member.isLinked);
  if (requirePeers && !isLinked && !hasJoined) {
    return [{ reason: "no seed was reached yet, and `requirePeers` is set", remedy: CHECK_SEEDS }];
  }
  if (filling.isFilled) return [];
  const graceS = Math.ceil(filling.graceLeftMs / 1_000);
  if (!isLinked) {
    return [
      {
        reason: `no other node was reached yet; ready alone in ${graceS} s at the latest`,
        remedy: CHECK_SEEDS,
      },
    ];
  }
  const percent = Math.floor(filling.share * 100);
  const isCutOff = members.some((each) => each.state === "alive" && !each.isSelf && !each.isLinked);
  return [
    {
      reason:
        `${percent} % of the sessions that the other nodes hold are here; ` +
        `ready without the rest if none arrives for ${graceS} s`,
      remedy: isCutOff
        ? "A running node has no link to this one: `session-mesh status` says why."
        : "Wait for the transfer to finish.",
    },
  ];
}
