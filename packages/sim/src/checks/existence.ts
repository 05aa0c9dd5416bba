/**
 * Checks the verdicts on sessions that a node does not hold (P9). A user keeps the id of a live
 * session on every node, and a provisional session keeps its writes and shows nothing that had
 * expired.
 */
import {
  beyond,
  type EventBody,
  type MemberState,
  type Millis,
  type NodeId,
  type ReadResult,
  type ReplicaStatus,
  type SessionId,
} from "@session-mesh/core";
import type { WorkloadValue } from "../model/expected-values.js";
import type { Ledger, SessionRecord, Write } from "../model/ledger.js";
import type { ClusterPort, Timeline, NodePort } from "../users/node-port.js";
import type { Network } from "../world/network.js";
import { type Lifetimes, meshMs, ROUNDING_MS } from "./expiry.js";

/** A request whose session its node did not find. */
export interface Missed {
  /** When the other nodes were asked. */
  readonly askedAtMs: Millis;
  /** The node knew that no member holds it, and so its user is given another id. */
  readonly isAbsent: boolean;
}

/** A node times its waits with its own clock, which runs at most this fast. */
const CLOCK_RATE_MAX = 1.01;

/** A node's view of a member. */
interface Opinion {
  readonly state: MemberState;
  /** Since when it has counted as a member without a break. */
  readonly knownSinceMs: Millis;
  /** Undefined while it is alive. */
  readonly suspectedAtMs: Millis | undefined;
}

/** When a pull ended with a verdict, and what its node thought of the members then. */
interface Verdict {
  readonly atMs: Millis;
  readonly opinions: ReadonlyMap<NodeId, Opinion>;
}

type Found = Extract<ReadResult, { status: "found" }>;

interface ExistenceParts {
  readonly cluster: ClusterPort;
  readonly network: Network | undefined;
  readonly ledger: Ledger;
  readonly lifetimes: Lifetimes;
}

/** A cut that has lasted this long has made a dial time out. */
const NOTICED_MS: Millis = 4_000;

/** Checks what happens to a request whose session its node does not hold. */
export class ExistenceChecker {
  readonly #simulator: Timeline;
  readonly #cluster: ClusterPort;
  readonly #lifetimes: Lifetimes;
  readonly #network: Network | undefined;
  readonly #ledger: Ledger;
  /** Since when each node has been linked to each other one without a break. */
  readonly #linkedSinceMs = new Map<NodePort, Map<NodeId, Millis>>();
  /** What each node thinks of each other one, now and at its last verdict on each session. */
  readonly #opinions = new Map<NodePort, Map<NodeId, Opinion>>();
  readonly #verdicts = new Map<NodePort, Map<SessionId, Verdict>>();
  /** When each node last asked for each session; undefined if not all have answered. */
  readonly #answeredAtMs = new Map<NodePort, Map<SessionId, Millis | undefined>>();
  readonly #startedAtMs = new Map<NodePort, Millis>();

  constructor(simulator: Timeline, parts: ExistenceParts) {
    this.#network = parts.network;
    this.#ledger = parts.ledger;
    this.#simulator = simulator;
    this.#cluster = parts.cluster;
    this.#lifetimes = parts.lifetimes;
    parts.cluster.onEvent((run, event) => {
      const { nowMs } = simulator;
      if (event.type === "started") this.#startedAtMs.set(run, nowMs);
      else if (event.type === "pull-finished") {
        const { session, tookMs } = event;
        const askedAtMs = isInTime(run, tookMs) ? nowMs - tookMs : undefined;
        mapOf(this.#answeredAtMs, run).set(session, askedAtMs);
        // News may arrive between the verdict and the request that acts on it.
        if (event.outcome === "unknown") return;
        const opinions = new Map(this.#opinions.get(run));
        mapOf(this.#verdicts, run).set(session, { atMs: nowMs, opinions });
      } else if (event.type === "limit-refused" && event.limit === "pullsMax") {
        // No peer was asked, so an earlier answer does not count for this request.
        this.#answeredAtMs.delete(run);
      } else if (event.type === "link-opened")
        mapOf(this.#linkedSinceMs, run).set(event.peer, nowMs);
      else if (event.type === "member-changed") this.#changed(run, event);
    });
  }

  /** A request did not find its session. */
  missed(run: NodePort, record: SessionRecord, missed: Missed): void {
    // A request that joins a running pull shares its "unknown", but never its "absent".
    const pulledAtMs = missed.isAbsent
      ? undefined
      : this.#answeredAtMs.get(run)?.get(record.session);
    const askedAtMs = Math.min(missed.askedAtMs, pulledAtMs ?? Infinity);
    const written = record.writes.filter((write) => write.acknowledgedAtMs <= askedAtMs);
    const holder = this.#cluster
      .runs()
      .find((each) => this.#holdsAlive(each, run, record, written));
    if (!holder || this.#ledger.mayBeLoggedOut(record)) return;
    this.#simulator.checked("P9");
    const detail = `${record.session} lives on ${holder.machine}`;
    if (missed.isAbsent) {
      if (
        !this.#isBackBehindCut(run, holder, record) &&
        this.#isExcused(run, holder, record, missed)
      )
        return;
      this.#fail("no user with a live session is given another id", run, detail);
    }
    if (!this.#hasAnswered(run, holder, record.session)) return;
    const excuse = "unknown: the holder had fallen silent, and was not waited for";
    const member = run.replica.status().members.find(({ node }) => node === holder.node);
    if (this.#ledger.excuses.use(excuse, member?.isAnswering === false)) return;
    this.#lose(run, `${detail}, which has answered, and was not found`);
  }

  #isExcused(
    run: NodePort,
    holder: NodePort,
    record: SessionRecord,
    { askedAtMs }: Missed,
  ): boolean {
    const { excuses } = this.#ledger;
    const verdict = this.#verdicts.get(run)?.get(record.session);
    // A node without peers starts no pull, so its current opinions apply.
    const opinions =
      verdict && verdict.atMs >= askedAtMs ? verdict.opinions : this.#opinions.get(run);
    const opinion = opinions?.get(holder.node);
    const isUnknownToPeers = !opinion && this.#isUnknownToPeers(run, holder, askedAtMs);
    return (
      excuses.use("absent: no reachable peer had heard of the holder", isUnknownToPeers) ||
      excuses.use("absent: the holder had left", opinion?.state === "left") ||
      excuses.use("absent: the holder was silent for goneAfterMs", this.#isGivenUp(run, opinion)) ||
      excuses.use(
        "absent: the id is old enough to prove it, and a holder was given up",
        mayAgeMislead(record, run, this.#cluster),
      )
    );
  }

  /**
   * Whether a member that left is back behind a cut and may have made this id. It then still
   * counts.
   */
  #isBackBehindCut(run: NodePort, holder: NodePort, { session, bornAtMs }: SessionRecord): boolean {
    if (bornAtMs === undefined || run.replica.describe(session)) return false;
    if ((this.#network?.cutForMs(run.machine, holder.machine) ?? 0) < NOTICED_MS) return false;
    const there = run.replica
      .status()
      .members.filter(({ address }) => address === holder.config.address);
    return there.some(({ state, stateForMs = 0 }) => {
      return state === "left" && stateForMs >= NOTICED_MS && bornAtMs > meshMs(run) - stateForMs;
    });
  }

  /** A request was shown a session. */
  found(run: NodePort, record: SessionRecord, { value, revisions }: Found): void {
    const { marks = {}, log = [] } = value as WorkloadValue;
    for (const { began, ended } of record.provisionals) {
      if (beyond(began, revisions).length > 0) continue;
      const old = ended.find(({ trace }) => {
        if (trace.kind === "mark") return Object.hasOwn(marks, trace.name);
        return trace.kind === "push" && log.includes(trace.value);
      });
      if (!old) continue;
      const excuse = "provisional: it shows an expired write, and a clock was beyond the margin";
      if (this.#ledger.excuses.use(excuse, !this.#lifetimes.areMarksSound)) return;
      this.#lose(run, `${record.session} shows ${JSON.stringify(old.trace)}, which had expired`);
    }
  }

  #changed(run: NodePort, change: { member: NodeId; to: MemberState; reason: string }): void {
    const { member, to, reason } = change;
    const { nowMs } = this.#simulator;
    const opinions = mapOf(this.#opinions, run);
    const before = opinions.get(member);
    const knownSinceMs = !before || before.state === "gone" ? nowMs : before.knownSinceMs;
    let suspectedAtMs = to === "alive" ? undefined : (before?.suspectedAtMs ?? nowMs);
    if (to === "gone" && reason === "heard from a peer") {
      // A restarted node takes over the verdict of a peer that has waited for longer.
      const all = this.#cluster.runs().map((each) => this.#opinions.get(each)?.get(member));
      suspectedAtMs = Math.min(nowMs, ...all.map((opinion) => opinion?.suspectedAtMs ?? nowMs));
    }
    opinions.set(member, { state: to, knownSinceMs, suspectedAtMs });
  }

  /** Whether a node holds a session that is live by its own clock and by that of another node. */
  #holdsAlive(
    holder: NodePort,
    run: NodePort,
    record: SessionRecord,
    written: readonly Write[],
  ): boolean {
    if (holder === run || holder.isPaused) return false;
    const held = written.filter(({ holders }) => holders.has(holder));
    const mayBeOver = (each: NodePort): boolean => this.#lifetimes.mayBeOver(each, record, held);
    if (held.length === 0 || mayBeOver(holder) || mayBeOver(run)) return false;
    return !hasNamesake(holder, this.#cluster, this.#ledger);
  }

  /** Whether `run` rightly does not count a member as missing, because it was silent for long. */
  #isGivenUp(run: NodePort, opinion: Opinion | undefined): boolean {
    if (opinion && opinion.state !== "gone") return false;
    const suspectedAtMs = opinion?.suspectedAtMs ?? this.#startedAtMs.get(run) ?? 0;
    const waitedMs = (this.#simulator.nowMs - suspectedAtMs) * CLOCK_RATE_MAX;
    return waitedMs >= run.config.limits.goneAfterMs;
  }

  /** Whether `run` had a list of members, and none of its peers knew `other` when it asked. */
  #isUnknownToPeers(run: NodePort, other: NodePort, askedAtMs: Millis): boolean {
    const linked = this.#cluster.runs().filter((each) => isLinked(run, each));
    const knew = (each: NodePort): boolean => {
      const opinion = this.#opinions.get(each)?.get(other.node);
      return opinion !== undefined && opinion.state !== "gone" && opinion.knownSinceMs <= askedAtMs;
    };
    return this.#linkedSinceMs.has(run) && !linked.some(knew);
  }

  /** Whether the holder answered the last pull of this session. */
  #hasAnswered(run: NodePort, holder: NodePort, session: SessionId): boolean {
    const askedAtMs = this.#answeredAtMs.get(run)?.get(session) ?? Number.NEGATIVE_INFINITY;
    const linkedSinceMs = this.#linkedSinceMs.get(run)?.get(holder.node) ?? Infinity;
    return isLinked(run, holder) && linkedSinceMs < askedAtMs;
  }

  #lose(run: NodePort, detail: string): never {
    return this.#fail(
      "a returning visitor gets a session that keeps what is put into it",
      run,
      detail,
    );
  }

  #fail(checker: string, run: NodePort, detail: string): never {
    return this.#simulator.fail(checker, `on ${run.machine}: ${detail}`);
  }
}

function mapOf<K, V>(maps: Map<NodePort, Map<K, V>>, run: NodePort): Map<K, V> {
  const known = maps.get(run) ?? new Map<K, V>();
  maps.set(run, known);
  return known;
}

/** Whether asking ended with the last answer, and not by its deadline. */
function isInTime(run: NodePort, tookMs: Millis): boolean {
  return tookMs < run.config.limits.pullDeadlineMs - ROUNDING_MS;
}

function isLinked(run: NodePort, other: NodePort): boolean {
  const { members } = run.replica.status();
  return members.some((member) => member.isLinked && member.node === other.node);
}

/** The name of the node at each address. */
type Places = ReadonlyMap<string, NodeId>;

interface Memory {
  readonly members: Places;
  readonly sinceMs: Millis;
}

/**
 * The members that a node must remember when it restarts on its disk: those it knew when the disk
 * was last up to date, unless they have since left or been given up (P9). Nothing is required of a
 * disk that was tampered with.
 */
export class RememberedMembers {
  readonly #cluster: ClusterPort;
  readonly #ledger: Ledger;
  /** The members that each disk names, by address. */
  readonly #stored = new Map<object, Map<string, NodeId>>();
  /** The last run on each disk, and its address. */
  readonly #owners = new Map<object, { readonly run: NodePort; readonly address: string }>();
  readonly #begun = new Map<NodePort, Memory>();

  constructor(cluster: ClusterPort, ledger: Ledger) {
    this.#cluster = cluster;
    this.#ledger = ledger;
    cluster.onEvent((run, event) => this.#onEvent(run, event));
    cluster.onRestore((run) => {
      const stored: Places = (run.disk && this.#stored.get(run.disk)) ?? new Map();
      this.#begun.set(run, { members: new Map(stored), sinceMs: run.elapsedMs() });
    });
  }

  /**
   * Disks of members that `run` should remember but does not. A member known to have moved is not
   * forgotten, even if another process has taken its name there.
   */
  forgotten(run: NodePort, { members }: ReplicaStatus): ReadonlySet<object> {
    const begun = this.#begun.get(run);
    if (!begun) return new Set();
    const { members: remembered, sinceMs } = begun;
    const isOver = run.elapsedMs() - sinceMs >= run.config.limits.goneAfterMs;
    if (isOver || !run.disk || this.#ledger.wasLost(run.disk)) return new Set();
    const known = new Set(members.map(({ address }) => address));
    const names = new Set(members.map(({ node }) => node));
    const owners = [...this.#owners].filter(([, owner]) => {
      const isNameShared = [run, owner.run].some((each) => this.#cluster.isNameShared(each));
      const name = remembered.get(owner.address);
      const isKnown = name === undefined || names.has(name) || known.has(owner.address);
      if (isKnown) return false;
      const excuse = "one name: a member of the last run is not remembered";
      return !this.#ledger.excuses.use(excuse, isNameShared);
    });
    return new Set(owners.map(([disk]) => disk));
  }

  #onEvent(run: NodePort, event: EventBody): void {
    const { disk } = run;
    if (!disk || (event.type !== "persisted" && event.type !== "member-changed")) return;
    const { members, storage } = run.replica.status();
    if (event.type === "persisted" && storage.waiting === 0) {
      const expected = members.filter(({ state }) => state !== "left" && state !== "gone");
      const others = expected.filter(({ isSelf }) => !isSelf);
      this.#stored.set(disk, new Map(others.map(({ address, node }) => [address, node])));
      const address = members.find(({ isSelf }) => isSelf)?.address ?? "";
      this.#owners.set(disk, { run, address });
    } else if (event.type === "member-changed" && (event.to === "left" || event.to === "gone")) {
      const address = members.find(({ node }) => node === event.member)?.address;
      if (address !== undefined) this.#stored.get(disk)?.delete(address);
    }
  }
}

/** Whether a holder is excused from answering, because another process has had its name. */
export function hasNamesake(holder: NodePort, cluster: ClusterPort, { excuses }: Ledger): boolean {
  const isShared = cluster.isNameShared(holder);
  return excuses.use("one name: the other process may have answered for a holder", isShared);
}

/** The running nodes that `run` no longer counts among the members, or never did. */
export function givenUpBy(run: NodePort, cluster: ClusterPort): NodePort[] {
  const { members } = run.replica.status();
  return cluster.runs().filter(({ node }) => {
    const known = members.find((member) => member.node === node);
    return !known || known.state === "left" || known.state === "gone";
  });
}

/**
 * Whether an id's age may wrongly prove a live session absent. A session that began as provisional
 * is younger than its id. Also, an unreachable member may have got the session later from a member
 * that was given up.
 */
export function mayAgeMislead(
  { bornAtMs, provisionals }: SessionRecord,
  run: NodePort,
  cluster: ClusterPort,
): boolean {
  if (bornAtMs === undefined) return false;
  // The age is judged by the node's own clock, or by the slowest one that it knows.
  const isOld = run.wallMs() > bornAtMs + run.config.limits.clockMarginMs;
  return isOld && (provisionals.length > 0 || givenUpBy(run, cluster).length > 0);
}
