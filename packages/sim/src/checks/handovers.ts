/**
 * Checks handovers when a node reports them. A node that has joined holds what all others held when
 * it began (P9). A node that has drained has left its changes with every linked node that stays
 * (P7).
 */
import {
  beyond,
  type EventBody,
  type MemberStatus,
  type Millis,
  type SessionId,
} from "@session-mesh/core";
import type { ClusterPort, Course, NodePort } from "../users/node-port.js";
import { meshMs } from "./lifetimes.js";

/** Sessions that are over sooner may be dropped by one node and not by another: clocks differ. */
const LIFE_MS_MIN: Millis = 4 * 3_600_000;

/** What each other run held when a join began for the first time. */
type Begun = ReadonlyMap<NodePort, ReadonlySet<SessionId>>;

/** Checks joins and drains. */
export class Handovers {
  readonly #simulator: Course;
  readonly #cluster: ClusterPort;
  readonly #joins = new Map<NodePort, Begun>();
  #count = 0;

  constructor(simulator: Course, cluster: ClusterPort) {
    this.#simulator = simulator;
    this.#cluster = cluster;
    cluster.onEvent((run, event) => this.#onEvent(run, event));
  }

  /** How many joins and drains were looked into. */
  get count(): number {
    return this.#count;
  }

  #onEvent(run: NodePort, event: EventBody): void {
    if (event.type === "join-started") {
      // One that broke off is gone on with: what it was given then is not asked for again.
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
    if (this.#cluster.isNameShared(run)) return;
    if (staying(run).length === 0) this.#fail("P7 drains", run, "is confirmed, and nobody stays");
    const peers = heirsOf(run, this.#cluster.runs());
    this.#count += 1;
    for (const session of run.replica.held()) {
      if (!this.#isLasting(run, session)) continue;
      for (const peer of peers) this.#checkLeft(run, peer, session);
    }
  }

  /** What others wrote may have come here a moment before it comes there. */
  #checkLeft(run: NodePort, peer: NodePort, session: SessionId): void {
    const { writer } = run.config;
    const revisions = run.replica.describe(session)?.revisions ?? [];
    const at = revisions.findIndex((each, i) => i % 2 === 0 && each === writer);
    if (at < 0) return;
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
 * Which of `runs` has confirmed the drain of `run`, asked in the moment in which it is confirmed.
 *
 * Told by their writers: a second process may have the name of one of them, and a connection to
 * `run`, and yet have confirmed nothing.
 */
export function heirsOf(run: NodePort, runs: readonly NodePort[]): NodePort[] {
  const writers = new Set(staying(run).map(({ writer }) => writer));
  return runs.filter(({ config }) => writers.has(config.writer));
}

/** Linked, alive and not draining, as `run` sees them itself. */
function staying(run: NodePort): MemberStatus[] {
  return run.replica.status().members.filter(({ state, isDraining, isLinked }) => {
    return state === "alive" && isLinked && !isDraining;
  });
}
