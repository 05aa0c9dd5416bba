/**
 * What users are promised for their next request (P9, P3): a live session is theirs under the id
 * that they bring, on whichever node they land; if the node cannot tell whether it exists, what
 * they put into the session that stands in for it is kept, and shows nothing of what had expired.
 *
 * Judged by what really is, not by what the answering node knows.
 */
import {
  beyond,
  type MemberState,
  type Millis,
  type NodeId,
  type ReadResult,
  type SessionId,
} from "@session-mesh/core";
import type { ClusterPort, Course, NodePort } from "../users/node-port.js";
import { mayAgeMislead } from "./given-up.js";
import { type Lifetimes, ROUNDING_MS } from "./lifetimes.js";
import type { SessionRecord, Write } from "./session-record.js";
import type { FilledValue } from "./value-checker.js";

/** A request whose session its node did not find. */
export interface Missed {
  /** When the other nodes were asked. */
  readonly askedAtMs: Millis;
  /** The node knew that no member holds it, and so its user is given another id. */
  readonly isAbsent: boolean;
}

/** A node times its waits with its own clock, which runs at most this fast. */
const CLOCK_RATE_MAX = 1.01;

/** What a node thinks of a member. */
interface Opinion {
  readonly state: MemberState;
  /** Since when it has counted as a member without a break. */
  readonly knownSinceMs: Millis;
  /** Undefined while it is alive. */
  readonly doubtedAtMs: Millis | undefined;
}

type Found = Extract<ReadResult, { status: "found" }>;

/** Checks what users meet. */
export class Visitors {
  readonly #simulator: Course;
  readonly #cluster: ClusterPort;
  readonly #lifetimes: Lifetimes;
  /** Since when each node has been linked to each other one without a break. */
  readonly #linkedSinceMs = new Map<NodePort, Map<NodeId, Millis>>();
  /** What each node thinks of each other one, now and at its last verdict on each session. */
  readonly #opinions = new Map<NodePort, Map<NodeId, Opinion>>();
  readonly #opinionsAtVerdict = new Map<NodePort, Map<SessionId, ReadonlyMap<NodeId, Opinion>>>();
  /** When each node last asked for each session; undefined where not all have answered. */
  readonly #answeredAtMs = new Map<NodePort, Map<SessionId, Millis | undefined>>();
  readonly #startedAtMs = new Map<NodePort, Millis>();

  constructor(simulator: Course, parts: { cluster: ClusterPort; lifetimes: Lifetimes }) {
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
        if (event.outcome !== "unknown")
          mapOf(this.#opinionsAtVerdict, run).set(session, new Map(this.#opinions.get(run)));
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
    if (record.isDestroyTried || record.times.isCollected) return;
    // A request that joins a running pull shares its "unknown", but never its "absent".
    const pulledAtMs = missed.isAbsent
      ? undefined
      : this.#answeredAtMs.get(run)?.get(record.session);
    const askedAtMs = Math.min(missed.askedAtMs, pulledAtMs ?? Infinity);
    const written = record.writes.filter((write) => write.acknowledgedAtMs <= askedAtMs);
    const holder = this.#cluster
      .runs()
      .find((each) => this.#holdsAlive(each, run, record, written));
    if (!holder) return;
    const detail = `${record.session} lives on ${holder.machine}`;
    if (missed.isAbsent) {
      if (mayAgeMislead(record, run, this.#cluster)) return;
      const opinion = this.#opinionsAtVerdict.get(run)?.get(record.session)?.get(holder.node);
      if (!opinion && this.#isNews(run, holder, missed.askedAtMs)) return;
      if (this.#isGivenUp(run, opinion)) return;
      this.#fail("no user with a live session is given another id", run, detail);
    }
    if (!this.#hasAnswered(run, holder, record.session)) return;
    this.#lose(run, `${detail}, which has answered, and was not found`);
  }

  /** A request was shown a session. */
  found(run: NodePort, record: SessionRecord, { value, revisions }: Found): void {
    if (!this.#lifetimes.areMarksSound) return;
    const { marks = {}, log = [] } = value as FilledValue;
    for (const { began, ended } of record.standIns) {
      if (beyond(began, revisions).length > 0) continue;
      const old = ended.find(({ trace }) => {
        if (trace.kind === "mark") return Object.hasOwn(marks, trace.name);
        return trace.kind === "push" && log.includes(trace.value);
      });
      if (!old) continue;
      this.#lose(run, `${record.session} shows ${JSON.stringify(old.trace)}, which had expired`);
    }
  }

  #changed(run: NodePort, change: { member: NodeId; to: MemberState; reason: string }): void {
    const { member, to, reason } = change;
    const { nowMs } = this.#simulator;
    const opinions = mapOf(this.#opinions, run);
    const before = opinions.get(member);
    const knownSinceMs = !before || before.state === "gone" ? nowMs : before.knownSinceMs;
    let doubtedAtMs = to === "alive" ? undefined : (before?.doubtedAtMs ?? nowMs);
    if (to === "gone" && reason === "heard from a peer") {
      // A restarted node takes over the verdict of a peer that has waited for longer.
      const all = this.#cluster.runs().map((each) => this.#opinions.get(each)?.get(member));
      doubtedAtMs = Math.min(nowMs, ...all.map((opinion) => opinion?.doubtedAtMs ?? nowMs));
    }
    opinions.set(member, { state: to, knownSinceMs, doubtedAtMs });
  }

  /** Whether a node holds a session that lives by its own time and by that of another one. */
  #holdsAlive(
    holder: NodePort,
    run: NodePort,
    record: SessionRecord,
    written: readonly Write[],
  ): boolean {
    if (holder === run || this.#cluster.isNameShared(holder)) return false;
    const held = written.filter(({ holders }) => holders.has(holder));
    const mayBeOver = (each: NodePort): boolean => this.#lifetimes.mayBeOver(each, record, held);
    return held.length > 0 && !holder.isPaused && !mayBeOver(holder) && !mayBeOver(run);
  }

  /** Whether `run` rightly does not count a member as missing: it left, or was silent for long. */
  #isGivenUp(run: NodePort, opinion: Opinion | undefined): boolean {
    if (opinion && opinion.state !== "gone") return opinion.state === "left";
    const doubtedAtMs = opinion?.doubtedAtMs ?? this.#startedAtMs.get(run) ?? 0;
    const waitedMs = (this.#simulator.nowMs - doubtedAtMs) * CLOCK_RATE_MAX;
    return waitedMs >= run.config.limits.goneAfterMs;
  }

  /** Whether `run` was told of members, and none of its peers counted `other` when it asked. */
  #isNews(run: NodePort, other: NodePort, askedAtMs: Millis): boolean {
    const linked = this.#cluster.runs().filter((each) => isLinked(run, each));
    const knew = (each: NodePort): boolean => {
      const opinion = this.#opinions.get(each)?.get(other.node);
      return opinion !== undefined && opinion.state !== "gone" && opinion.knownSinceMs <= askedAtMs;
    };
    return this.#linkedSinceMs.has(run) && !linked.some(knew);
  }

  /** Whether a node has answered that was asked for a session last: none was silent. */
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
