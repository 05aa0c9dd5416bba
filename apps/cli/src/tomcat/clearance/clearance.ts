/** Decides whether a server may be taken out. Every command that takes one out asks this. */
import type { Millis } from "session-mesh";
import { type Application, isOnlyMonitored, type Traffic } from "session-mesh/internal";

/** One Tomcat, or one host of a roll. An absent field means that nothing is known. */
export interface Server extends Traffic, Pick<Application, "checker" | "balancer"> {
  readonly name: string;
  /**
   * - `serving`: it passes health checks.
   * - `unready`: it starts or stops, or its sidecar is not ready.
   * - `unreachable`: its sidecar does not answer.
   * - `down`: the application does not run there.
   */
  readonly state: "serving" | "unready" | "unreachable" | "down";
  /** It is out for a deploy of any application, and is expected back. */
  readonly isDeploying?: boolean | undefined;
  readonly checks?: "regular" | "stopped" | undefined;
  /** Its sidecar has no peer, although the site has other sidecars. */
  readonly isIsolated?: boolean | undefined;
  /** A servlet has failed there that works on the server that is to be taken out. */
  readonly lacksServlet?: boolean | undefined;
}

/** A server that is about to be taken out, and the rest of its site. */
export interface Situation {
  readonly here: Server;
  readonly others: readonly Server[];
  /** The names of the others that the same command will take out afterwards. */
  readonly later?: readonly string[];
  /** A machine that is not among the others may take the users. */
  readonly hasUnlisted?: boolean;
  /** Users stay and wait in this Tomcat, so only a release that fails would harm them. */
  readonly holdsRequests?: boolean;
  /** The command can do that too, if it is in doubt whether the users would move. */
  readonly canWorkInPlace?: boolean;
}

/** Why `server` cannot be taken out. `causes` names the servers that are to blame. */
export interface Obstacle {
  readonly kind:
    | "deploying"
    | "last"
    | "servlet"
    | "partition"
    | "maintenance"
    | "drained"
    | "idle"
    | "slow";
  readonly server: string;
  readonly causes: readonly string[];
}

/** How long the caller has waited, and what its user has allowed. */
export interface Patience {
  readonly waitedMs: Millis;
  /** How long another deploy may take. */
  readonly deployMs?: Millis;
  /** Only warn, unless no other server serves at all. */
  readonly isForced?: boolean;
}

/** What to do now. Only `go` has no obstacles. */
export interface Clearance {
  readonly action: "go" | "wait" | "warn" | "stop";
  readonly obstacles: readonly Obstacle[];
}

/** A link or a health check may be about to return. */
const RETURN_MS: Millis = 10_000;

/** A balancer takes a server back after several checks, and tells the others at their next one. */
const RISE_MS: Millis = 30_000;

/** A server that has had no user for so long, while another had many, may be drained. */
const IDLE_MS: Millis = 300_000;

/** A pure function. After `wait`, ask again with the servers' new states. */
export function clearanceOf(situation: Situation, patience: Patience): Clearance {
  const { waitedMs, deployMs = 0, isForced = false } = patience;
  const obstacles = obstaclesIn(situation);
  if (obstacles.length === 0) return { action: "go", obstacles };
  const waitsMs: Record<Obstacle["kind"], Millis> = {
    deploying: deployMs,
    last: 0,
    servlet: 0,
    partition: RETURN_MS,
    maintenance: RETURN_MS,
    drained: RISE_MS,
    idle: 0,
    slow: 0,
  };
  if (obstacles.some(({ kind }) => waitedMs < waitsMs[kind])) return { action: "wait", obstacles };
  const isFinal = obstacles.some(({ kind }) => kind === "last" || kind === "deploying");
  return { action: isForced && !isFinal ? "warn" : "stop", obstacles };
}

/** Whether the users have no server while this one is out, whatever its own state is. */
export function isLastServer({ here, others }: Situation): boolean {
  return whyNoSubstitute(here, others, { here, others }) !== undefined;
}

/** Whether a deploy must keep the users here, because they cannot move, or may not. */
export function keepsUsers(situation: Situation): boolean {
  return (
    isLastServer(situation) || doubtOf(situation.here, situation.others, situation) !== undefined
  );
}

function obstaclesIn(situation: Situation): Obstacle[] {
  const { here, others, later = [], holdsRequests, canWorkInPlace } = situation;
  if (others.length === 0) return [];
  const all = [here, ...others];
  const obstacles: Obstacle[] = [];
  const add = (kind: Obstacle["kind"], causes: readonly Server[]): void =>
    void obstacles.push({ kind, server: here.name, causes: namesOf(causes) });

  for (const server of all.filter((each) => each === here || later.includes(each.name))) {
    // A server that does not serve has no users to lose.
    if (server.state !== "serving") continue;
    const rest = all.filter((each) => each !== server);
    const obstacle = whyNoSubstitute(server, rest, situation);
    // The command may repair a server before it reaches a later one, but it does not steer the balancer.
    const isBalancers = obstacle?.kind === "maintenance" || obstacle?.kind === "drained";
    if (obstacle && (server === here || isBalancers)) obstacles.push(obstacle);
    const doubt =
      !obstacle && !holdsRequests && !canWorkInPlace && doubtOf(server, rest, situation);
    if (doubt) obstacles.push(doubt);
  }
  if (holdsRequests) return obstacles;
  const substitutes = others.filter((each) => canServe(each) && !isLeftOut(each, here));
  if (substitutes.length > 0 && substitutes.every((each) => each.lacksServlet))
    add("servlet", substitutes);
  const isolated = all.filter((each) => each.isIsolated);
  if (isolated.length > 0) add("partition", isolated);
  return obstacles;
}

function whyNoSubstitute(
  server: Server,
  rest: readonly Server[],
  { holdsRequests, hasUnlisted }: Situation,
): Obstacle | undefined {
  const obstacle = (kind: Obstacle["kind"], causes: readonly Server[]): Obstacle => ({
    kind,
    server: server.name,
    causes: namesOf(causes),
  });
  if (holdsRequests && rest.some(({ state }) => state !== "down")) return undefined;
  const able = rest.filter(canServe);
  const used = able.filter((each) => !isLeftOut(each, server));
  if (used.length > 0 && !isAlone(server, rest)) return undefined;
  const deploying = rest.filter((each) => each.isDeploying);
  if (deploying.length > 0) return obstacle("deploying", deploying);
  if (able.length === 0) return obstacle("last", rest);
  if (used.length > 0) return obstacle("drained", used);
  if (hasUnlisted && !isAlone(server, rest)) return undefined;
  return obstacle(
    able.some((each) => each.checks === "stopped" || isOnlyMonitored(each, server))
      ? "maintenance"
      : "drained",
    able,
  );
}

/** Why the balancer may not move the users, although another server is ready for them. */
function doubtOf(
  server: Server,
  rest: readonly Server[],
  { hasUnlisted }: Situation,
): Obstacle | undefined {
  if (server.isNoticeShort) return { kind: "slow", server: server.name, causes: [server.name] };
  // HAProxy's state shows a drain, and also that an idle server is in use, or is a backup.
  if (!server.hasManyUsers || server.checker === "haproxy" || hasUnlisted) return undefined;
  const used = rest.filter((each) => canServe(each) && !isLeftOut(each, server));
  if (used.length === 0 || used.some(({ idleMs = 0 }) => idleMs < IDLE_MS)) return undefined;
  return { kind: "idle", server: server.name, causes: namesOf(used) };
}

/** One Tomcat can mistake a lost health check for a reload of HAProxy, but all see a real one. */
function isAlone({ balancer }: Server, rest: readonly Server[]): boolean {
  if (balancer !== "backed") return balancer === "alone";
  return rest.some((each) => each.state === "serving" && each.balancer === "alone");
}

const canServe = ({ state, isDeploying }: Server): boolean => state === "serving" && !isDeploying;

/** Checks that have stopped everywhere came from a script, and say nothing about a balancer. */
function isLeftOut(other: Server, beside: Server): boolean {
  if (other.checks === "stopped" && beside.checks === "regular") return true;
  if (isOnlyMonitored(other, beside)) return true;
  return other.balancer === "unused" && beside.balancer !== "unused";
}

const namesOf = (servers: readonly Server[]): string[] => [
  ...new Set(servers.map(({ name }) => name)),
];
