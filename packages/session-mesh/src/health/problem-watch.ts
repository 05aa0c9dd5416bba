/** Keeps a node's list of problems current, and logs when each begins and ends. */
import type { DialFailure, EventBody, Millis, ReplicaHealth } from "@session-mesh/core";
import type { Clock } from "../runtime/timers.js";
import type { Signalling } from "../transports/signalling.js";
import {
  beginLine,
  byCause,
  endLine,
  type Finding,
  LOG_AFTER_MS,
  type Problem,
  type ProblemId,
  problemOf,
} from "../messages/finding.js";
import { ProcessMonitor } from "./process-monitor.js";
import { type Absence, absenceOf, Machines, retiredAddresses } from "./machines.js";
import type { NodeState } from "./node-state.js";
import { comparedLimits, PeerConditions } from "./peer-conditions.js";
import { awayNodes, missingNodes } from "./peer-problems.js";
import { findProblems, slownessOf } from "./problems.js";
import { Symptoms } from "./symptoms.js";
import { type SeedNames, vacantSeeds } from "./vacant-seeds.js";

const REVIEW_MS: Millis = 1_000;

/** While one of these problems lasts, stale reads and degraded writes are expected. */
const CAUSES: readonly ProblemId[] = [
  "node-down",
  "link-cut",
  "peer-behind",
  "storage-failing",
  "node-starved",
];

/** What the watch needs of its node. */
export interface WatchedNode {
  readonly clock: Clock;
  signalling(topic: string): Signalling;
  /** False in a test that moves the clock, where samples of the process would mean nothing. */
  readonly isSampled: boolean;
  readonly membersMax: number;
  readonly joinGraceMs: Millis;
  readonly seedNames: SeedNames;
  health(): ReplicaHealth;
  state(): Pick<
    NodeState,
    "health" | "place" | "limits" | "isAlive" | "isLeaving" | "obstacles" | "disk"
  >;
  /** Stops waiting for a member that is down, or for an answer at an address. */
  giveUp(name: string): void;
  log(line: string): void;
}

interface ActiveProblem {
  readonly found: Finding;
  readonly sinceMs: Millis;
  readonly elapsedSinceMs: Millis;
  readonly isLogged: boolean;
}

/** The problems of one node. */
export class ProblemWatch {
  /** @internal For the sidecar, which stores the list. */
  readonly machines: Machines;
  /** @internal The seeds that nobody configured, and that therefore raise no alarm. */
  remembered: readonly string[] = [];
  /** @internal Writes since the start that too few nodes confirmed in time. */
  degradedWrites = 0;
  readonly #node: WatchedNode;
  readonly #symptoms: Symptoms;
  readonly #processMonitor: ProcessMonitor;
  readonly #conditions: PeerConditions;
  readonly #sources: (() => readonly Finding[])[] = [];
  /** Why each seed or member did not answer. */
  readonly #unreached = new Map<string, string>();
  #active = new Map<string, ActiveProblem>();
  #startedAtMs: Millis | undefined;
  #isReviewing = false;
  #cancelReview: (() => void) | undefined;

  constructor(node: WatchedNode) {
    this.#node = node;
    this.#symptoms = new Symptoms(() => node.clock.elapsedMs());
    this.#processMonitor = new ProcessMonitor(node.clock, () => node.health().storage);
    this.#conditions = new PeerConditions(node.signalling("condition"));
    this.machines = new Machines({
      signalling: node.signalling,
      // Twice the members, because retired machines stay on the list of a full cluster.
      countMax: 2 * node.membersMax,
      nowMs: () => Math.round(node.clock.wallMs()),
      members: () => node.health().members,
    });
  }

  start(): void {
    this.#startedAtMs = this.#node.clock.elapsedMs();
    if (this.#node.isSampled) this.#processMonitor.start();
    this.#reviewRepeatedly();
  }

  stop(): void {
    this.#processMonitor.stop();
    this.#cancelReview?.();
  }

  /** For the parts around a node, such as the sidecar: adds what `find` returns to each list. */
  addSource(find: () => readonly Finding[]): void {
    this.#sources.push(find);
  }

  hear(event: EventBody): void {
    if (event.type === "persisted") this.#processMonitor.onPersisted(event.tookMs);
    if (event.type === "acks-settled" && event.degraded) this.degradedWrites += 1;
    if (event.type === "link-opened") {
      this.machines.linkOpened(event.peer);
      this.#conditions.linkOpened(event.peer);
    }
    const needsReview =
      event.type === "cookie-secrets-differ" ||
      event.type === "clock-offset" ||
      // Review at once, because the state lasts only until a successor takes the member's address,
      // or the member is forgotten.
      (event.type === "member-changed" && (event.to === "down" || event.to === "left"));
    if (this.#symptoms.hear(event) || needsReview) this.review();
  }

  dialFailed(address: string, { code, detail }: DialFailure): void {
    if (code === "unreachable") this.#unreached.set(address, detail.trim());
    else this.#unreached.delete(address);
  }

  /** The problems at this moment, causes first. */
  list(): Problem[] {
    const { node } = this.#node.state().health;
    this.review();
    return [...this.#active.values()]
      .map(({ found, sinceMs }) => problemOf(found, node, sinceMs))
      .sort(byCause);
  }

  /** The nodes that belong to the cluster although they no longer count as members. */
  vanished(): Absence[] {
    const { machines, remembered } = this;
    const health = this.#node.health();
    return awayNodes({ health, machines: machines.all, remembered }).map(absenceOf);
  }

  /** @internal The seeds at which a machine may be missing. A machine has its stored list instead. */
  vacantSeeds(): string[] {
    const { machines, remembered } = this;
    if (machines.isKept) return [];
    const state = { health: this.#node.health(), machines: machines.all, remembered };
    return vacantSeeds({ ...state, unreached: this.#unreached }, this.#node.seedNames);
  }

  /** @internal The nodes and seeds that `status` reports as out of reach, for however long. */
  missing(): string[] {
    const { machines, remembered } = this;
    const [health, nowMs] = [this.#node.health(), this.#node.clock.wallMs()];
    const nodes = missingNodes({ health, machines: machines.all, remembered, nowMs });
    // A node that has just started reports no silent seed yet, but one may be serving.
    const isAlone = [...health.members, ...machines.all].every(({ node }) => node === health.node);
    if (!isAlone && !this.#findings.some(({ id }) => id === "seed-unreachable")) return nodes;
    const silent = health.seeds.filter(({ node, isEmpty }) => node === undefined && !isEmpty);
    return [...nodes, ...silent.map(({ address }) => address)];
  }

  /**
   * Accepts that a node will not return, and tells the peers. `name` is that of a node, or the
   * address of a seed.
   */
  forget(name: string): "forgotten" | "running" | "unknown" {
    const { members, seeds } = this.#node.state().health;
    const matches = ({ node, address }: { node: string | undefined; address: string }): boolean =>
      node === name || address === name || address.endsWith(`//${name}`);
    if (members.some((member) => matches(member) && member.state === "alive")) return "running";
    const meant =
      members.findLast(matches) ?? this.machines.all.findLast(matches) ?? seeds.find(matches);
    if (!meant) return "unknown";
    const { address, node = address } = meant;
    const writer = "writer" in meant ? meant.writer : 0;
    this.#node.giveUp(node);
    this.machines.retire({ node, address, writer });
    this.review();
    return "forgotten";
  }

  /** @internal No node is expected at this address any more, unless it is a configured seed. */
  giveUpRemembered(address: string): void {
    if (this.remembered.includes(address)) this.#node.giveUp(address);
  }

  /** Finds the problems anew, and logs the difference. */
  review(): void {
    // A `log` function may ask for the node's readiness.
    if (this.#startedAtMs === undefined || this.#isReviewing) return;
    this.#isReviewing = true;
    try {
      const found = this.#find();
      const hasCause = (all: readonly Finding[]) => all.some(({ id }) => CAUSES.includes(id));
      const isRecovered = hasCause(this.#findings) && !hasCause(found);
      if (isRecovered) this.#symptoms.end("stale-served", "acks-settled");
      this.#replace(isRecovered ? this.#find() : found);
    } finally {
      this.#isReviewing = false;
    }
  }

  get #findings(): Finding[] {
    return Array.from(this.#active.values(), ({ found }) => found);
  }

  #reviewRepeatedly(): void {
    this.#cancelReview = this.#node.clock.after(REVIEW_MS, () => this.#reviewRepeatedly());
    if (this.#node.isSampled) this.#processMonitor.probeFiles();
    this.machines.correctOwnEntry();
    this.#giveUpExcused();
    this.review();
  }

  #find(): Finding[] {
    const { clock, joinGraceMs } = this.#node;
    const state = this.#node.state();
    const { members, seeds } = state.health;
    const nowMs = clock.wallMs();
    this.machines.update(members);
    // A node without a peer degrades every write, and says so in other ways.
    if (!members.some(({ isLinked }) => isLinked)) this.#symptoms.end("acks-settled");
    const dialled = [...seeds, ...members.filter(({ isLinked }) => !isLinked)];
    for (const address of this.#unreached.keys()) {
      if (!dialled.some((each) => each.address === address)) this.#unreached.delete(address);
    }
    const own = {
      ...state,
      ailments: this.#processMonitor.current,
      symptoms: this.#symptoms.current(),
    };
    const limits = comparedLimits(state.limits, this.machines.isKept);
    const condition = { slowness: slownessOf(own), limits };
    this.#conditions.update(condition, members);
    const found = findProblems({
      ...own,
      isJoining: clock.elapsedMs() - (this.#startedAtMs ?? 0) < joinGraceMs,
      condition,
      conditions: this.#conditions.ofPeers,
      machines: this.machines.all,
      remembered: this.remembered,
      refusals: this.#symptoms.refusals(state.health.refusals),
      unreached: this.#unreached,
      nearLimits: this.#findings.flatMap(({ id, subject }) => (id === "limit-near" ? subject : [])),
      nowMs,
    });
    return [...found, ...this.#sources.flatMap((find) => find())];
  }

  #replace(findings: readonly Finding[]): void {
    const { clock } = this.#node;
    const before = this.#active;
    const begun: Finding[] = [];
    const logged = [...before.values()].filter(({ isLogged }) => isLogged);
    const loggedSubjects = new Set(logged.map(({ found }) => found.subject));
    this.#active = new Map();
    for (const found of findings) {
      const key = `${found.id} ${found.subject}`;
      if (this.#active.has(key)) continue;
      const { sinceMs = clock.wallMs(), elapsedSinceMs = clock.elapsedMs() } =
        before.get(key) ?? {};
      // The end line of a logged problem names its successor, so the successor must be logged too.
      const afterMs = LOG_AFTER_MS[found.id] ?? 0;
      const isSuccessor = Number.isFinite(afterMs) && loggedSubjects.has(found.subject);
      const isLogged = isSuccessor || clock.elapsedMs() - elapsedSinceMs >= afterMs;
      if (isLogged && !before.get(key)?.isLogged) begun.push(found);
      this.#active.set(key, { found, sinceMs, elapsedSinceMs, isLogged });
    }
    for (const [key, { found, isLogged }] of before) {
      if (isLogged && !this.#active.has(key)) this.#node.log(this.#endLine(found));
    }
    for (const found of begun) this.#node.log(beginLine(found));
  }

  /** A problem with a peer also ends when the peer gets a worse one, or is no longer expected. */
  #endLine(found: Finding): string {
    const { id, subject } = found;
    if (id !== "node-down" && id !== "link-cut" && id !== "peer-behind") return endLine(found);
    const { members } = this.#node.state().health;
    const address = found.values["address"];
    const [successor] = members.filter(
      (member) => member.isLinked && (member.node === subject || member.address === address),
    );
    if (successor?.node === subject && successor.state === "alive") return endLine(found);
    if (successor && successor.node !== subject) return `${subject} is back as ${successor.node}.`;
    if (this.machines.get(subject)?.state === "stopped") return `${subject} has stopped in order.`;
    const next = this.#findings.find((each) => each.subject === subject);
    return next ? `${subject}: ${id} has become ${next.id}.` : `${subject} is no longer expected.`;
  }

  /** The protocol need not wait for a process that a peer saw leave, or that was forgotten. */
  #giveUpExcused(): void {
    for (const { node, writer, state } of this.#node.health().members) {
      const listed = this.machines.get(node);
      const isExcused = listed?.writer === writer && listed.state !== "running";
      if (isExcused && (state === "suspect" || state === "down")) this.#node.giveUp(node);
    }
    // After a restart, a retired machine may be only a seed here, and no member.
    for (const address of retiredAddresses(this.machines.all)) this.#node.giveUp(address);
  }
}
