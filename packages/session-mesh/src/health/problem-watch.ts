/** Keeps a node's list of problems current, and logs when each begins and ends. */
import type { DialFailure, EventBody, Millis } from "@session-mesh/core";
import type { Clock } from "../runtime/timers.js";
import type { Signalling } from "../webrtc/signalling.js";
import { type Absence, Absences } from "./absences.js";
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
import { findProblems, type NodeState, vanishedNodes } from "./problems.js";
import { Symptoms } from "./symptoms.js";

const REVIEW_MS: Millis = 1_000;

/** While one of these stands, stale reads and degraded writes are to be expected. */
const CAUSES: readonly ProblemId[] = ["node-down", "link-cut", "peer-behind", "storage-failing"];

/** What the watch needs of its node. */
export interface WatchedNode {
  readonly clock: Clock;
  readonly signalling: Signalling;
  readonly membersMax: number;
  readonly joinGraceMs: Millis;
  state(): Pick<NodeState, "health" | "limits" | "isAlive" | "isLeaving" | "obstacles" | "disk">;
  /** Stops waiting for a member that is down. */
  giveUp(node: string): void;
  log(line: string): void;
}

interface Standing {
  readonly found: Finding;
  readonly sinceMs: Millis;
  readonly elapsedSinceMs: Millis;
  readonly isLogged: boolean;
}

/** The problems of one node. */
export class ProblemWatch {
  readonly #node: WatchedNode;
  readonly #symptoms: Symptoms;
  readonly #absences: Absences;
  readonly #sources: (() => readonly Finding[])[] = [];
  /** Why each seed did not answer. */
  readonly #unreached = new Map<string, string>();
  #standing = new Map<string, Standing>();
  #startedAtMs: Millis | undefined;
  #isReviewing = false;
  #cancelReview: (() => void) | undefined;

  constructor(node: WatchedNode) {
    this.#node = node;
    this.#symptoms = new Symptoms(() => node.clock.elapsedMs());
    this.#absences = new Absences(node.signalling, node.membersMax, () => this.#giveUpExcused());
  }

  start(): void {
    this.#startedAtMs = this.#node.clock.elapsedMs();
    this.#reviewRepeatedly();
  }

  stop(): void {
    this.#cancelReview?.();
  }

  /** For the parts around a node, such as the sidecar: adds what `find` returns to each list. */
  addSource(find: () => readonly Finding[]): void {
    this.#sources.push(find);
  }

  hear(event: EventBody): void {
    if (event.type === "link-opened") this.#absences.tell(event.peer);
    const isNews =
      event.type === "cookie-secrets-differ" ||
      event.type === "clock-offset" ||
      // Its state lasts only until a successor takes its address, or the member is forgotten.
      (event.type === "member-changed" && (event.to === "down" || event.to === "left"));
    if (this.#symptoms.hear(event) || isNews) this.review();
  }

  dialFailed(address: string, { code, detail }: DialFailure): void {
    if (code === "unreachable") this.#unreached.set(address, detail.trim());
    else this.#unreached.delete(address);
  }

  /** The problems at this moment, causes first. */
  list(): Problem[] {
    const { node } = this.#node.state().health;
    this.review();
    return [...this.#standing.values()]
      .map(({ found, sinceMs }) => problemOf(found, node, sinceMs))
      .sort(byCause);
  }

  /** The nodes that are a problem although they no longer count as members. */
  vanished(): Absence[] {
    return vanishedNodes(this.#node.state().health, this.#absences.all);
  }

  /**
   * Accepts that a node will not return, and tells the peers. `name` is that of a node, or the
   * address of a seed.
   */
  forget(name: string): "forgotten" | "running" | "unknown" {
    const { members, seeds } = this.#node.state().health;
    const isMeant = ({ node, address }: { node: string | undefined; address: string }): boolean =>
      node === name || address === name || address.endsWith(`//${name}`);
    if (members.some((member) => isMeant(member) && member.state === "alive")) return "running";
    const meant =
      members.findLast(isMeant) ?? this.#absences.all.find(isMeant) ?? seeds.find(isMeant);
    if (!meant) return "unknown";
    const { address, node = address } = meant;
    const writer = "writer" in meant ? meant.writer : 0;
    this.#node.giveUp(node);
    this.#absences.excuse({ node, address, writer, sinceMs: this.#node.clock.wallMs() });
    for (const peer of members)
      if (peer.state === "alive" && !peer.isSelf) this.#absences.tell(peer.node);
    this.review();
    return "forgotten";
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
    return Array.from(this.#standing.values(), ({ found }) => found);
  }

  #reviewRepeatedly(): void {
    this.#cancelReview = this.#node.clock.after(REVIEW_MS, () => this.#reviewRepeatedly());
    this.review();
  }

  #find(): Finding[] {
    const { clock, joinGraceMs } = this.#node;
    const state = this.#node.state();
    const { members, seeds } = state.health;
    const nowMs = clock.wallMs();
    this.#absences.update(members, nowMs);
    // A node without a peer degrades every write, and says so in other ways.
    if (!members.some(({ isLinked }) => isLinked)) this.#symptoms.end("acks-settled");
    for (const address of this.#unreached.keys()) {
      if (!seeds.some((seed) => seed.address === address)) this.#unreached.delete(address);
    }
    const isJoining = clock.elapsedMs() - (this.#startedAtMs ?? 0) < joinGraceMs;
    const found = findProblems({
      ...state,
      absences: this.#absences.all,
      refusals: this.#symptoms.refusals(state.health.refusals),
      unreached: isJoining ? new Map() : this.#unreached,
      symptoms: this.#symptoms.current(),
      nearLimits: this.#findings.flatMap(({ id, subject }) => (id === "limit-near" ? subject : [])),
      nowMs,
    });
    return [...found, ...this.#sources.flatMap((find) => find())];
  }

  #replace(findings: readonly Finding[]): void {
    const { clock } = this.#node;
    const before = this.#standing;
    const begun: Finding[] = [];
    const logged = [...before.values()].filter(({ isLogged }) => isLogged);
    const loggedSubjects = new Set(logged.map(({ found }) => found.subject));
    this.#standing = new Map();
    for (const found of findings) {
      const key = `${found.id} ${found.subject}`;
      if (this.#standing.has(key)) continue;
      const { sinceMs = clock.wallMs(), elapsedSinceMs = clock.elapsedMs() } =
        before.get(key) ?? {};
      // The log names a problem that another has turned into, so it must tell its end too.
      const afterMs = LOG_AFTER_MS[found.id] ?? 0;
      const isSuccessor = Number.isFinite(afterMs) && loggedSubjects.has(found.subject);
      const isLogged = isSuccessor || clock.elapsedMs() - elapsedSinceMs >= afterMs;
      if (isLogged && !before.get(key)?.isLogged) begun.push(found);
      this.#standing.set(key, { found, sinceMs, elapsedSinceMs, isLogged });
    }
    for (const [key, { found, isLogged }] of before) {
      if (isLogged && !this.#standing.has(key)) this.#node.log(this.#endLine(found));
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
    const next = this.#findings.find((each) => each.subject === subject);
    return next ? `${subject}: ${id} has become ${next.id}.` : `${subject} is no longer expected.`;
  }

  #giveUpExcused(): void {
    const { members } = this.#node.state().health;
    for (const { node, writer, isExcused } of this.#absences.all) {
      const isMember = members.some((member) => member.node === node && member.writer === writer);
      if (isExcused && isMember) this.#node.giveUp(node);
    }
  }
}
