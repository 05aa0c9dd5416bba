/**
 * Checks that a healed cluster works without audits, which would hide lost pushes, confirmations
 * and cursors. A write reaches all nodes by push, is fully acknowledged, and is visible to waiting
 * requests. A session that no node holds is absent, and a logout applies everywhere. A broken link
 * returns, and so does a node that drains and restarts.
 */
import {
  type CommitResult,
  diff,
  type Millis,
  type Outcome,
  type ReadResult,
  type SessionId,
  type Ticket,
} from "@session-mesh/core";
import { neighbourly, sessionIdOf } from "../users/session-id.js";
import type { Cluster } from "../world/cluster.js";
import type { Network } from "../world/network.js";
import type { NodeRun } from "../world/node-run.js";
import type { Simulator } from "../world/simulator.js";
import { difference } from "./convergence.js";
import type { Excuses } from "./excuses.js";

/** By then, all frames that were sent with the old latency have arrived. */
const CALM_MS: Millis = 500;

/** On a slow link, an acknowledgement waits behind the chunks of a repair. */
const BYTES_PER_MS = 100_000;

/** The limit for an answer: a few round trips and disk writes. */
const ANSWER_MS_MAX: Millis = 300;

/** The limit for a burst of writes to reach all nodes, even through a tiny window. */
const BURST_MS_MAX: Millis = 1_000;

/** The limits for a broken link and for a deployed node to come back. */
const RELINK_MS_MAX: Millis = 2_000;
const DEPLOY_MS_MAX: Millis = 5_000;

/** The limit for giving up a removed machine, and for retrying a failed disk. */
const SILENCE_MS_MAX: Millis = 30_000;

const STEP_MS: Millis = 2;
const DOWN_MS: Millis = 50;

/** Sessions of one partition, which are transferred and compared together. */
const NEIGHBOURS: readonly SessionId[] = [..."abcdefgh"].map((name) => {
  return neighbourly(sessionIdOf(`after all ${name}`));
});

const DAY_MS: Millis = 86_400_000;

type CommittedResult = Extract<CommitResult, { status: "committed" }>;

/** Checks what a healed cluster does. */
export class Recovery {
  readonly #simulator: Simulator;
  readonly #network: Network;
  readonly #cluster: Cluster;
  readonly #excuses: Excuses;
  #watched: SessionId | undefined;
  #isCalm = false;
  #count = 0;

  constructor(
    simulator: Simulator,
    parts: { network: Network; cluster: Cluster; excuses: Excuses },
  ) {
    this.#excuses = parts.excuses;
    this.#simulator = simulator;
    this.#network = parts.network;
    this.#cluster = parts.cluster;
    this.#cluster.onEvent((run, event) => {
      if (event.type !== "session-integrated" || event.session !== this.#watched) return;
      if (event.path !== "push") this.#fail(run, `a write came by ${event.path}, not by a push`);
    });
    this.#cluster.onEnd((run, drained) => {
      const isNeedless = this.#isCalm && drained?.confirmed !== true;
      if (isNeedless) this.#fail(run, `has an unconfirmed drain: ${JSON.stringify(drained)}`);
    });
  }

  /** Runs all checks on the healed cluster. */
  check(): void {
    this.#calm();
    const runs = this.#cluster.runs();
    const [first, last] = [runs[0], runs.at(-1)];
    if (!first || !last || first === last) return;
    const session = sessionIdOf("after all");
    this.#watched = session;
    for (const run of runs) this.#write(run, session);
    // A node that waits for a write also requests it.
    this.#watched = undefined;
    this.#await(first, last, session);
    this.#await(last, first, session);
    for (const run of runs) this.#miss(run);
    this.#relink(first, last, session);
    this.#deploy(last, session);
    this.#destroy(first, session);
  }

  /** Makes the network and the disks fast. */
  #calm(): void {
    const fast = { latencyMs: 1, jitterMs: 0, bytesPerMs: BYTES_PER_MS };
    this.#network.options = { ...this.#network.options, ...fast };
    for (const name of this.#cluster.names) {
      const disk = this.#cluster.diskOf(name);
      if (disk) disk.options = { latencyMs: 1, jitterMs: 0, failureRate: 0 };
    }
    this.#simulator.runFor(CALM_MS);
    for (const run of this.#cluster.runs()) {
      // A disk that failed is tried again after a while.
      const isMet = (): boolean =>
        !this.#countsOnDeadNode(run) && run.replica.status().storage.waiting === 0;
      const what = "has stored all, and given up who is not there";
      this.#until(run, SILENCE_MS_MAX, { what, isMet, stepMs: 100 });
    }
    this.#isCalm = true;
  }

  /** One node writes, and all nodes get it at once. */
  #write(run: NodeRun, session: SessionId): void {
    const { seq } = this.#commit(run, session);
    this.#acknowledged(run, seq);
    this.#everywhere(session, (result) => result.status === "found" && run.node in result.value);
  }

  /** One node writes, and another one waits for that revision before it has arrived. */
  #await(run: NodeRun, reader: NodeRun, session: SessionId): void {
    const { rev } = this.#commit(run, session);
    const revisions = [run.config.writer, rev];
    const outcome = this.#ask(reader, (ticket) => {
      reader.input((replica) => replica.awaitRevisions(ticket, session, { revisions }));
    });
    if (outcome?.kind === "freshness" && outcome.status === "fresh") return;
    this.#fail(reader, `waited for a write: ${JSON.stringify(outcome)}`);
  }

  #commit(run: NodeRun, session: SessionId): CommittedResult {
    const { value, base } = run.input((replica) => {
      const result = replica.read(session);
      return result.status === "found" ? result : replica.blank();
    });
    const written = { ...value, [run.node]: (this.#count += 1) };
    const operations = diff(base, written, { bytesMax: 10_000 });
    const birth = { idleMs: DAY_MS, absoluteMs: DAY_MS };
    return this.#committed(run, () => {
      return run.input((replica) => replica.commit(session, { operations, birth, isVital: true }));
    });
  }

  /** A session that no node holds must be reported as absent. */
  #miss(run: NodeRun): void {
    const { knowsMembers, members } = run.replica.status();
    const isAnyoneMissed = members.some(({ state }) => state === "down" || state === "suspect");
    if (!knowsMembers || isAnyoneMissed) return;
    const excuse = "one name: the process that lost it is missing, so no session is absent";
    if (this.#excuses.use(excuse, this.#cluster.hasSharedNames)) return;
    // `pullsMax` may be 1, and the pull of an earlier wait may still be running.
    const isMet = (): boolean => run.replica.status().pullCount === 0;
    this.#until(run, ANSWER_MS_MAX, { what: "has asked for all it lacked", isMet });
    const outcome = this.#ask(run, (ticket) => {
      run.input((replica) => replica.pull(ticket, sessionIdOf("nobody's")));
    });
    if (outcome?.kind === "pull" && outcome.status === "absent") return;
    this.#fail(run, `asked for what nobody holds: ${JSON.stringify(outcome)}`);
  }

  /** Breaks a link. Writes from during and just after the break must reach both ends. */
  #relink(run: NodeRun, other: NodeRun, session: SessionId): void {
    this.#network.reset(run.machine, other.machine);
    // So many changes of so few sessions that these go whole …
    this.#writeBurst(run, { commits: 24, sessions: 3 });
    this.#simulator.runFor(DOWN_MS);
    const isBack = (): boolean => this.#areLinked();
    this.#until(run, RELINK_MS_MAX, { what: "is linked again", isMet: isBack });
    // … and change on their way.
    this.#writeBurst(run, { commits: 12, sessions: 3 });
    const isMet = (): boolean => this.#areEqual();
    this.#until(run, BURST_MS_MAX, { what: "has replicated its writes", isMet, stepMs: 10 });
    this.#write(other, session);
    this.#write(run, session);
  }

  #writeBurst(run: NodeRun, { commits, sessions }: { commits: number; sessions: number }): void {
    for (let i = 0; i < commits; i++) this.#commit(run, NEIGHBOURS[i % sessions] as SessionId);
  }

  /** A node is replaced by a new process. */
  #deploy({ machine }: NodeRun, session: SessionId): void {
    let isBack = false;
    const [first] = this.#cluster.runs();
    if (!first) return;
    this.#writeBurst(first, { commits: NEIGHBOURS.length, sessions: NEIGHBOURS.length });
    this.#cluster.deploy(machine, { downMs: DOWN_MS, done: () => (isBack = true) });
    // Acknowledgements come in order, so the earlier changes must arrive first.
    const isMet = (): boolean => isBack && this.#areLinked() && this.#areEqual();
    this.#until(first, DEPLOY_MS_MAX, {
      what: `is linked to the new ${machine}, which has caught up`,
      isMet,
      stepMs: 10,
    });
    for (const run of this.#cluster.runs()) this.#write(run, session);
  }

  /** Fingerprints are not compared, because each node drops expired sessions at its own time. */
  #areEqual(): boolean {
    const comparison = { areFingerprintsCompared: false };
    return difference(this.#cluster.runs(), NEIGHBOURS, comparison) === undefined;
  }

  #areLinked(): boolean {
    const runs = this.#cluster.runs();
    return runs.every((run) => {
      const { members } = run.replica.status();
      const linked = members.filter(({ state, isLinked }) => state === "alive" && isLinked);
      return runs.every((other) => other === run || linked.some(({ node }) => node === other.node));
    });
  }

  /** Whether it lists a stopped node as alive or suspect. */
  #countsOnDeadNode(run: NodeRun): boolean {
    const living = this.#cluster.runs().map(({ node }) => node);
    const { members } = run.replica.status();
    return members.some(({ node, state }) => {
      return (state === "alive" || state === "suspect") && !living.includes(node);
    });
  }

  #until(
    run: NodeRun,
    maxMs: Millis,
    { what, isMet, stepMs = STEP_MS }: { what: string; isMet: () => boolean; stepMs?: Millis },
  ): void {
    for (const untilMs = this.#simulator.nowMs + maxMs; !isMet();) {
      if (this.#simulator.nowMs > untilMs)
        this.#fail(run, `expected within ${maxMs} ms: it ${what}`);
      this.#simulator.runFor(stepMs);
    }
  }

  #destroy(run: NodeRun, session: SessionId): void {
    const { seq } = this.#committed(run, () => run.input((replica) => replica.destroy(session)));
    this.#acknowledged(run, seq);
    this.#everywhere(session, ({ status }) => status === "destroyed");
    for (const each of this.#cluster.runs()) this.#beginAgain(each, session);
  }

  /** A request that comes late creates nothing where there was a logout. */
  #beginAgain(run: NodeRun, session: SessionId): void {
    const birth = { idleMs: DAY_MS, absoluteMs: DAY_MS };
    const change = { operations: [], birth, isVital: true };
    const { status } = run.input((replica) => replica.commit(session, change));
    if (status !== "gone") this.#fail(run, `a session began anew after its logout: ${status}`);
  }

  #committed(run: NodeRun, commit: () => CommitResult): CommittedResult {
    const result = commit();
    if (result.status !== "committed") return this.#fail(run, `a write is ${result.status}`);
    return result;
  }

  /** Returns the outcome of a wait. */
  #ask(run: NodeRun, ask: (ticket: Ticket) => void): Outcome | undefined {
    const asked: { outcome: Outcome | undefined } = { outcome: undefined };
    ask(run.ticket((outcome) => (asked.outcome = outcome), ANSWER_MS_MAX));
    const isMet = (): boolean => asked.outcome !== undefined;
    this.#until(run, ANSWER_MS_MAX, { what: "answers", isMet });
    return asked.outcome;
  }

  /** Checks that all peers confirm a change, both with `acks: "all"` and with their number. */
  #acknowledged(run: NodeRun, seq: number): void {
    const others = this.#cluster.runs().length - 1;
    const acks = seq % 2 === 0 ? others : ("all" as const);
    const outcome = this.#ask(run, (ticket) => {
      const wanted = { seq, acks, deadlineMs: ANSWER_MS_MAX };
      run.input((replica) => replica.awaitAcks(ticket, wanted));
    });
    if (outcome?.kind === "acks" && !outcome.degraded && outcome.acks === others) return;
    this.#fail(run, `${others} are to acknowledge a write: ${JSON.stringify(outcome)}`);
  }

  #everywhere(session: SessionId, isMet: (result: ReadResult) => boolean): void {
    for (const run of this.#cluster.runs()) {
      const result = run.input((replica) => replica.read(session));
      if (!isMet(result)) this.#fail(run, `a write is not there: ${result.status}`);
    }
  }

  #fail(run: NodeRun, detail: string): never {
    return this.#simulator.fail("P8 recovery", `on ${run.machine}, after the heal: ${detail}`);
  }
}
