/**
 * Checks both ends of a deploy. A node that has joined or is ready holds what the others held (P9),
 * and a node that has drained has left its changes with every linked node that stays (P7).
 */
import {
  beyond,
  type EventBody,
  type MemberStatus,
  type Millis,
  type NodeId,
  type SessionId,
} from "@session-mesh/core";
import type { Ledger } from "../model/ledger.js";
import type { ClusterPort, Timeline, NodePort } from "../users/node-port.js";
import type { Network } from "../world/network.js";
import type { Excuses } from "./excuses.js";
import { type Lifetimes, meshMs } from "./expiry.js";

/**
 * Sessions with a shorter life may be dropped by one node and not by another, because clocks
 * differ.
 */
const LIFE_MS_MIN: Millis = 4 * 3_600_000;

/** What each other run held when a node started, or when its join began for the first time. */
type Begun = ReadonlyMap<NodePort, ReadonlySet<SessionId>>;

export class TransferChecker {
  readonly #simulator: Timeline;
  readonly #cluster: ClusterPort;
  readonly #excuses: Excuses;
  readonly #joins = new Map<NodePort, Begun>();
  #count = 0;

  constructor(simulator: Timeline, cluster: ClusterPort, excuses: Excuses) {
    this.#excuses = excuses;
    this.#simulator = simulator;
    this.#cluster = cluster;
    cluster.onEvent((run, event) => this.#onEvent(run, event));
  }

  /** How many joins and drains were checked. */
  get count(): number {
    return this.#count;
  }

  #onEvent(run: NodePort, event: EventBody): void {
    if (event.type === "join-started") {
      // A join that broke off continues where it stopped, so its first start counts.
      if (!this.#joins.has(run)) this.#joins.set(run, this.#begun(run));
    } else if (event.type === "join-finished" && event.outcome === "complete") {
      const begun = this.#joins.get(run);
      this.#joins.delete(run);
      if (begun) this.#joined(run, begun);
    } else if (event.type === "drain-finished" && event.confirmed) this.#drained(run);
  }

  #begun(run: NodePort): Begun {
    const others = this.#cluster.runs().filter((other) => other !== run);
    return new Map(others.map((other) => [other, new Set(other.replica.held())]));
  }

  #joined(run: NodePort, begun: Begun): void {
    const others = this.#cluster.runs().filter((other) => other !== run);
    // A node that arrived meanwhile may have sent only what it held then.
    if (others.length === 0 || others.some((other) => !begun.has(other))) return;
    this.#count += 1;
    const [first, ...more] = [...begun.values()];
    for (const session of first ?? []) {
      if (!more.every((held) => held.has(session))) continue;
      if (!others.every((other) => this.#isLasting(other, session))) continue;
      if (run.replica.read(session).status !== "absent") continue;
      this.#fail("P9 joins", run, `has joined, and lacks ${session}, which all others hold`);
    }
  }

  #drained(run: NodePort): void {
    if (this.#excuses.use("one name: a drain is not checked", this.#cluster.isNameShared(run)))
      return;
    if (staying(run).length === 0) this.#fail("P7 drains", run, "is confirmed, and nobody stays");
    const peers = heirsOf(run, this.#cluster.runs());
    this.#count += 1;
    for (const session of run.replica.held()) {
      if (!this.#isLasting(run, session)) continue;
      for (const peer of peers) this.#checkLeft(run, peer, session);
    }
  }

  /** Checks only this node's own writes. Those of others may still be on their way to the peer. */
  #checkLeft(run: NodePort, peer: NodePort, session: SessionId): void {
    const { writer } = run.config;
    const revisions = run.replica.describe(session)?.revisions ?? [];
    const at = revisions.findIndex((each, i) => i % 2 === 0 && each === writer);
    if (at < 0) return;
    this.#simulator.checked("P7");
    const own = [writer, revisions[at + 1] as number] as const;
    const held = peer.replica.describe(session)?.revisions;
    const isThere = held
      ? beyond(own, held).length === 0
      : peer.replica.read(session).status === "destroyed";
    if (isThere) return;
    const detail = `is drained, and ${peer.machine} lacks ${own.join(":")} of ${session}`;
    this.#fail("P7 drains", run, detail);
  }

  #isLasting(run: NodePort, session: SessionId): boolean {
    const described = run.replica.describe(session);
    return described !== undefined && described.expiresAtMs - meshMs(run) > LIFE_MS_MIN;
  }

  #fail(checker: string, run: NodePort, detail: string): never {
    return this.#simulator.fail(checker, `on ${run.machine}: ${detail}`);
  }
}

/**
 * The `runs` that have confirmed the drain of `run`. Call it at the moment of the confirmation.
 *
 * They are identified by their writers, because a second process may have the same name and a
 * connection to `run` without having confirmed anything.
 */
export function heirsOf(run: NodePort, runs: readonly NodePort[]): NodePort[] {
  const writers = new Set(staying(run).map(({ writer }) => writer));
  return runs.filter(({ config }) => writers.has(config.writer));
}

/** The members that `run` sees as linked, alive and not draining. */
function staying(run: NodePort): MemberStatus[] {
  return run.replica.status().members.filter(({ state, isDraining, isLinked }) => {
    return state === "alive" && isLinked && !isDraining;
  });
}

/** How often a starting node is polled. */
const LOOK_MS: Millis = 20;

/** After `joinGraceMs` without progress a node is ready anyway. Its clock may run fast. */
const GRACE_MS_MIN: Millis = 9_800;

interface Start {
  readonly atMs: Millis;
  readonly troubles: number;
  /** The other nodes, if all were ready then and had found one another. */
  readonly ready: readonly NodePort[];
  /** The nodes that were ready then, whatever the network did. */
  readonly serving: readonly NodePort[];
  /** The sessions that each of those nodes held. */
  readonly held: Begun;
  /** The nodes that it was linked to and trusted, up to the last check before it became ready. */
  linked: readonly NodePort[];
  /** The nodes that it has lost or suspected. */
  readonly suspected: Set<NodeId>;
}

/**
 * Checks that a node is ready only when it holds what was acknowledged before it started (P9). It
 * must have this from every ready peer that it was linked to, and on a calm network from all of them.
 */
export class ReadinessChecker {
  readonly #simulator: Timeline;
  readonly #cluster: ClusterPort;
  readonly #network: Network;
  readonly #ledger: Ledger;
  readonly #lifetimes: Lifetimes;
  readonly #ready = new Set<NodePort>();
  readonly #starts = new Map<NodePort, Start>();
  #count = 0;

  constructor(
    simulator: Timeline,
    parts: { cluster: ClusterPort; network: Network; ledger: Ledger; lifetimes: Lifetimes },
  ) {
    this.#simulator = simulator;
    this.#cluster = parts.cluster;
    this.#network = parts.network;
    this.#ledger = parts.ledger;
    this.#lifetimes = parts.lifetimes;
    parts.cluster.onEvent((run, event) => {
      const suspected = this.#starts.get(run)?.suspected;
      if (event.type === "link-closed") suspected?.add(event.peer);
      if (event.type === "member-changed" && event.to !== "alive") suspected?.add(event.member);
      if (event.type !== "started") return;
      const others = this.#cluster.runs().filter((each) => each !== run);
      const isSettled = others.every((each) => {
        return this.#ready.has(each) && others.every((other) => hasMet(other, each));
      });
      const isReachable = canFind(run, others) && !this.#network.paths.isAnyCut;
      const ready = isSettled && isReachable ? others : [];
      const serving = others.filter((each) => this.#ready.has(each));
      const start = {
        atMs: simulator.nowMs,
        troubles: this.#troubles,
        ready,
        serving,
        held: new Map(serving.map((each) => [each, new Set(each.replica.held())])),
        linked: [],
        suspected: new Set<NodeId>(),
      };
      this.#starts.set(run, start);
      this.#look(run, start);
    });
  }

  /** How many nodes were checked when they became ready. */
  get count(): number {
    return this.#count;
  }

  /** Counts everything that can keep nodes apart. */
  get #troubles(): number {
    const { cuts, resets, failedDials, overfullLinks, brokenFrames } = this.#network.counts;
    return cuts + resets + failedDials + overfullLinks + brokenFrames;
  }

  #look(run: NodePort, start: Start): void {
    this.#simulator.after(LOOK_MS, () => {
      if (!run.isAlive) return;
      if (!run.replica.status().filling.isFilled) {
        start.linked = start.serving.filter((peer) => hasMet(run, peer));
        return this.#look(run, start);
      }
      if (run.isPaused) return this.#look(run, start);
      this.#ready.add(run);
      const isCalm = this.#troubles === start.troubles && !this.#network.paths.isAnyCut;
      const isInTime = this.#simulator.nowMs - start.atMs < GRACE_MS_MIN;
      const linked = start.linked.filter(({ node }) => isInTime && !start.suspected.has(node));
      const peers = new Set([...linked, ...(isCalm ? start.ready : [])]);
      const isAlone = start.serving.length > 0 && peers.size === 0;
      if (this.#ledger.excuses.use("readiness: no ready peer could be reached", isAlone)) return;
      if (peers.size > 0) this.#count += 1;
      for (const peer of peers) this.#check(run, peer, start);
    });
  }

  #check(run: NodePort, peer: NodePort, start: Start): void {
    const isShared = [run, peer].some((each) => this.#cluster.isNameShared(each));
    if (!peer.isAlive || peer.isPaused) return;
    if (this.#ledger.excuses.use("one name: readiness is not checked", isShared)) return;
    for (const record of this.#ledger.records()) {
      const owed = record.writes.filter(({ holders, acknowledgedAtMs }) => {
        return holders.has(peer) && acknowledgedAtMs < start.atMs;
      });
      if (owed.length === 0 || run.replica.read(record.session).status !== "absent") continue;
      const isOver = [run, peer].some((each) => this.#lifetimes.mayBeOver(each, record, owed));
      if (isOver || this.#ledger.mayBeLoggedOut(record)) continue;
      const isLater = start.held.get(peer)?.has(record.session) === false;
      const excuse = "readiness: the peer inherited the session after the start";
      if (this.#ledger.excuses.use(excuse, isLater)) continue;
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
