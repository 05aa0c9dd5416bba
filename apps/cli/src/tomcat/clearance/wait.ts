/** Waits until a server may be taken out, for as long as waiting can help. */
import { setTimeout as sleep } from "node:timers/promises";
import type { Millis } from "session-mesh";
import {
  type Clearance,
  clearanceOf,
  type Obstacle,
  type Patience,
  type Situation,
} from "./clearance.js";

/** How a command learns of the servers, and what it waits for. */
export interface Wait extends Omit<Patience, "waitedMs"> {
  /** Undefined if nothing is known of the other servers. */
  look(): Promise<Situation | undefined>;
  /** It waits only while one of these obstacles stands. By default, any will do. */
  readonly isAwaited?: (obstacle: Obstacle) => boolean;
  /** Gets the first of them before each pause. */
  readonly onWait?: (obstacle: Obstacle) => void;
  /** Ends the wait with `stop`, and without obstacles. */
  readonly signal?: AbortSignal | undefined;
}

/** The pause between two looks, and the clock of the deadlines. */
export interface Pace {
  pause(): Promise<void>;
  nowMs(): Millis;
}

const SIDECAR_POLL_MS: Millis = 500;
const HOSTS_POLL_MS: Millis = 1_000;

/** For asking this machine's sidecar. */
export const SIDECAR_PACE: Pace = {
  pause: () => sleep(SIDECAR_POLL_MS),
  nowMs: () => performance.now(),
};

/** For asking the hosts. Only the pauses count, because one host that hangs would use up the time. */
function paceOfHosts(): Pace {
  let pausedMs = 0;
  return {
    async pause() {
      await sleep(HOSTS_POLL_MS);
      pausedMs += HOSTS_POLL_MS;
    },
    nowMs: () => pausedMs,
  };
}

/** The result's action is never `wait`. */
export async function awaitClearance(
  { look, isAwaited = () => true, onWait, signal, ...patience }: Wait,
  pace: Pace = paceOfHosts(),
): Promise<Clearance> {
  const beganAtMs = pace.nowMs();
  for (let deployEndMs = beganAtMs; !signal?.aborted; await pace.pause()) {
    const situation = await look();
    if (!situation) return { action: "go", obstacles: [] };
    const { obstacles } = clearanceOf(situation, { waitedMs: 0 });
    const awaited = obstacles.find(isAwaited);
    if (!awaited) return clearanceOf(situation, { ...patience, waitedMs: Infinity });
    // The balancer's time to take a Tomcat back begins when that Tomcat's deploy has ended.
    const isDeploying = awaited.kind === "deploying";
    if (isDeploying) deployEndMs = pace.nowMs();
    const waitedMs = pace.nowMs() - (isDeploying ? beganAtMs : deployEndMs);
    const clearance = clearanceOf(situation, { ...patience, waitedMs });
    if (clearance.action !== "wait") return clearance;
    onWait?.(awaited);
  }
  return { action: "stop", obstacles: [] };
}
