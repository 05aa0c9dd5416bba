/**
 * Hundreds of sessions whose users never return. They are created, changed and destroyed in waves
 * on one node, so a cut or a restart leaves a difference that takes many slices to repair, and they
 * expire together. Convergence and the bound on traffic judge what becomes of them.
 */
import { diff, type Millis, type Prng, type Replica, type SessionId } from "@session-mesh/core";
import type { Cluster } from "../world/cluster.js";
import type { Simulator } from "../world/simulator.js";

export interface BulkSessionsOptions {
  /** How many sessions a wave creates. It changes or destroys a share of the earlier ones. */
  readonly perWave: number;
  readonly waves: number;
}

interface Lifetimes {
  readonly idleMs: Millis;
  readonly absoluteMs: Millis;
}

const BASE64URL = [..."ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_"];
const CHANGED_SHARE = 0.2;
const DESTROYED_SHARE = 0.05;

/** Spreads the waves over the next `durationMs`. */
export function writeBulkSessions(
  simulator: Simulator,
  cluster: Cluster,
  options: BulkSessionsOptions & Lifetimes & { readonly durationMs: Millis },
): void {
  const random = simulator.fork();
  const sessions: SessionId[] = [];
  const wave = (replica: Replica): void => {
    for (const session of sessions) {
      if (replica.read(session).status !== "found") continue;
      if (random.chance(DESTROYED_SHARE)) replica.destroy(session);
      else if (random.chance(CHANGED_SHARE)) write(replica, session, random.uint32(), options);
    }
    for (let i = 0; i < options.perWave; i++) {
      const session = drawId(random);
      sessions.push(session);
      write(replica, session, i, options);
    }
  };
  for (let i = 0; i < options.waves; i++) {
    simulator.after(random.range(0, options.durationMs), () => {
      const runs = cluster.runs().filter((run) => run.isServing);
      if (runs.length > 0) random.pick(runs).input(wave);
    });
  }
}

function write(replica: Replica, session: SessionId, n: number, lifetimes: Lifetimes): void {
  const read = replica.read(session);
  const { value, base } = read.status === "found" ? read : replica.blank();
  const operations = diff(base, Object.assign(value, { n }), { bytesMax: 1_000 });
  const birth = { idleMs: lifetimes.idleMs, absoluteMs: lifetimes.absoluteMs };
  replica.commit(session, { operations, ...(read.status !== "found" && { birth }) });
}

/**
 * Uses only 16 partitions, so that each has enough sessions for cells to be shorter than its list.
 */
function drawId(random: Prng): SessionId {
  const first = random.pick(BASE64URL.slice(0, 4));
  return `${first}${Array.from({ length: 21 }, () => random.pick(BASE64URL)).join("")}` as SessionId;
}
