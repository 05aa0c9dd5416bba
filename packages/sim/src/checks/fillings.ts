/**
 * That a node is ready when it holds what the others held (P9): a deploy goes on to the next node then,
 * and what that one alone held would be lost.
 *
 * Expected of what was acknowledged before the node started, where all other nodes were ready by then and
 * linked with one another, and while nothing befell the network since. A node that reaches no peer is
 * ready alone, and one whose seed has just started itself hears of no others yet.
 */
import type { Millis } from "@session-mesh/core";
import type { ClusterPort, Course, NodePort } from "../users/node-port.js";
import type { Network } from "../world/network.js";
import type { Ledger } from "./ledger.js";
import type { Lifetimes } from "./lifetimes.js";

/** How often a node that has just started is looked at. */
const LOOK_MS: Millis = 100;

interface Start {
  readonly atMs: Millis;
  readonly troubles: number;
  /** The other nodes, if all were ready then and had found one another. */
  readonly ready: readonly NodePort[];
}

/** Checks nodes that become ready. */
export class Fillings {
  readonly #simulator: Course;
  readonly #cluster: ClusterPort;
  readonly #network: Network;
  readonly #ledger: Ledger;
  readonly #lifetimes: Lifetimes;
  readonly #ready = new Set<NodePort>();
  #count = 0;

  constructor(
    simulator: Course,
    parts: { cluster: ClusterPort; network: Network; ledger: Ledger; lifetimes: Lifetimes },
  ) {
    this.#simulator = simulator;
    this.#cluster = parts.cluster;
    this.#network = parts.network;
    this.#ledger = parts.ledger;
    this.#lifetimes = parts.lifetimes;
    parts.cluster.onEvent((run, { type }) => {
      if (type !== "started") return;
      const others = this.#cluster.runs().filter((each) => each !== run);
      const isSettled = others.every((each) => {
        return this.#ready.has(each) && others.every((other) => hasMet(other, each));
      });
      const isReachable = canFind(run, others) && !this.#network.paths.isAnyCut;
      const ready = isSettled && isReachable ? others : [];
      this.#look(run, { atMs: simulator.nowMs, troubles: this.#troubles, ready });
    });
  }

  /** How many nodes were looked into when they became ready. */
  get count(): number {
    return this.#count;
  }

  /** Everything that may keep nodes from one another. */
  get #troubles(): number {
    const { cuts, resets, failedDials, overfullLinks, brokenFrames } = this.#network.counts;
    return cuts + resets + failedDials + overfullLinks + brokenFrames;
  }

  #look(run: NodePort, start: Start): void {
    this.#simulator.after(LOOK_MS, () => {
      if (!run.isAlive) return;
      if (run.isPaused || !run.replica.status().filling.isFilled) return this.#look(run, start);
      this.#ready.add(run);
      const isCalm = this.#troubles === start.troubles && !this.#network.paths.isAnyCut;
      if (isCalm) for (const peer of start.ready) this.#check(run, peer, start.atMs);
    });
  }

  #check(run: NodePort, peer: NodePort, startedAtMs: Millis): void {
    const isShared = [run, peer].some((each) => this.#cluster.isNameShared(each));
    if (!peer.isAlive || peer.isPaused || isShared) return;
    this.#count += 1;
    for (const record of this.#ledger.records()) {
      if (record.isDestroyTried || record.times.isCollected) continue;
      const owed = record.writes.filter(({ holders, acknowledgedAtMs }) => {
        return holders.has(peer) && acknowledgedAtMs < startedAtMs;
      });
      const isOver = [run, peer].some((each) => this.#lifetimes.mayBeOver(each, record, owed));
      if (owed.length === 0 || isOver) continue;
      if (run.replica.read(record.session).status !== "absent") continue;
      const detail = `is ready, and lacks ${record.session}, which ${peer.machine} holds`;
      this.#simulator.fail("P9 readiness", `on ${run.machine}: ${detail}`);
    }
  }
}

/** A node without seeds waits only for members that knew its address. Others may dial it much later. */
function canFind({ config }: NodePort, others: readonly NodePort[]): boolean {
  if (config.seeds?.length !== 0) return true;
  return others.some(({ replica }) =>
    replica.status().members.some(({ address }) => address === config.address),
  );
}

function hasMet(run: NodePort, peer: NodePort): boolean {
  if (run === peer) return true;
  const { members } = run.replica.status();
  return members.some(({ node, isLinked }) => node === peer.node && isLinked);
}
