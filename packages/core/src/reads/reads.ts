/**
 * Reads that need other nodes.
 *
 *   A ──pull(session)──▶ every linked peer
 *   A ◀─pulled(item)──── each
 *
 * {@link Pulls} asks for a session that is missing here, and decides whether it exists (P9).
 * {@link Freshness} waits for revisions that a user has seen on another node, and {@link Sharing}
 * says which revisions a user must carry to the next node (P5).
 */
import { setNewest } from "../config.js";
import type { Context, FreshnessOutcome, PullOutcome, Ticket } from "../context.js";
import { deadlineMs, isFixed } from "../members/deadlines.js";
import { assert } from "../errors.js";
import type { Millis, NodeId, SessionId, WriterId } from "../ids.js";
import { type Membership, silentForMsMax } from "../members/membership.js";
import type { PulledMessage, VersionVector } from "../messages.js";
import type { PullBatches } from "./pull-batches.js";
import type { Retention } from "../replication/repair/retention.js";
import type { ReplicatedSessions } from "../replication/replicated-sessions.js";
import type { Pusher } from "../replication/pusher.js";
import type { Audits } from "../replication/repair/audits.js";
import type { Arrivals } from "../session/arrivals.js";
import { isExpected, isRemembered } from "../members/facts.js";
import { type Lifetime, lifetimeAt } from "../session/expiry.js";
import { authorIn, processOf } from "../session/lives.js";
import type { Session } from "../session/session.js";
import { beyond, dominates } from "../session/version-vector.js";

/** `unknown`: a member that could not be asked may hold the session. */
export type Existence = "found" | "absent" | "unknown";

/** What is known of a session and of the members that may hold it. */
export interface Evidence {
  /** The local copy, after all answers were merged. */
  readonly copy: Lifetime | "destroyed" | undefined;
  /** Members that did not answer; undefined until a peer has listed all members. */
  readonly missing: readonly NodeId[] | undefined;
  /** When the session's id was made, if the id says so. */
  readonly bornAtMs: Millis | undefined;
  /** When the first member left that may have restarted behind a partition, if there is one. */
  readonly leftAtMs: Millis | undefined;
  /** When this node and a member last had the same sessions; 0 for never. */
  readonly comparedAtMs: (member: NodeId) => Millis;
  /** The possible error of these times. */
  readonly marginMs: Millis;
}

/**
 * Decides whether a session exists. Express, `MeshStore`, the sidecar and Tomcat all use this rule.
 */
export function existenceOf(evidence: Evidence): Existence {
  const { copy, missing, bornAtMs, leftAtMs, comparedAtMs, marginMs } = evidence;
  if (copy === "live") return "found";
  if (copy === "destroyed" || copy === "over") return "absent";
  if (!missing) return "unknown";
  // A member that left has handed its sessions over. But it may be back behind a cut, and may have
  // created this session since.
  const isNewer = bornAtMs !== undefined && bornAtMs + marginMs > (leftAtMs ?? Infinity);
  if (isNewer && copy === undefined) return "unknown";
  if (missing.length === 0) return "absent";
  // A missing member may have a touch that revives an expired copy.
  if (copy === "idle-expired" || bornAtMs === undefined) return "unknown";
  const isOlder = missing.every((member) => comparedAtMs(member) > bornAtMs + marginMs);
  return isOlder ? "absent" : "unknown";
}

export interface PullOptions {
  /** Wait for all peers, so that every earlier write is here afterwards. */
  readonly thorough?: boolean | undefined;
  /** This node is behind: wait for every peer that is answering, and not only for the first copy. */
  readonly isBehind?: boolean | undefined;
  /** When the session's id was made. This can prove that no missing member holds it. */
  readonly bornAtMs?: Millis | undefined;
}

/** How a pull ended. */
export interface PullEnd {
  readonly outcome: PullOutcome;
  readonly answered: ReadonlySet<NodeId>;
}

/** A request that waits for a pull. It is called once, within the input that ends the pull. */
type PullWaiter = (end: PullEnd) => void;

/** How the pull of a search ended. {@link Freshness} must be told. */
export interface SearchEnd {
  readonly session: SessionId;
  readonly request: number;
  /** Every peer answered, fell silent or lost its link before the deadline. */
  readonly isComplete: boolean;
  /** Every expected member answered. */
  readonly isCertain: boolean;
}

/** What an answer has settled. */
interface Answered {
  /** The session, if a push was waiting for it. */
  readonly filledGap?: SessionId;
  readonly searchEnd?: SearchEnd | undefined;
}

interface Pull {
  readonly request: number;
  readonly session: SessionId;
  readonly options: PullOptions;
  readonly startedAtMs: Millis;
  readonly waitingFor: Set<NodeId>;
  readonly answered: Set<NodeId>;
  waiters: readonly PullWaiter[];
  /** Requests that came while the pull was running. An answer may be too old for them. */
  readonly lateWaiters: PullWaiter[];
  /**
   * The pull belongs to a search of {@link Freshness}. It has no waiters, and its end is returned.
   */
  isSearch: boolean;
}

/** From this many running pulls on, they are batched until the end of the turn. */
const BATCHED_FROM_COUNT = 8;

const UNKNOWN: PullOutcome = { kind: "pull", status: "unknown", isCertain: false };
const NO_PEERS: ReadonlySet<NodeId> = new Set();

/**
 * Asks peers for single sessions. The first live copy ends a wait; later ones are merged too.
 *
 * A slow peer is not a missing peer. At its deadline a pull goes on, up to `slowPeerMsMax`, while a
 * peer that owes its answer is still sending, or is the likely holder of a session that is missing.
 * If only silent peers owe an answer, the deadline comes at once, and they count as missing.
 */
export class Pulls {
  readonly #context: Context;
  readonly #membership: Membership;
  readonly #sessions: ReplicatedSessions;
  readonly #retention: Retention;
  readonly #batches: PullBatches;
  readonly #pulls = new Map<number, Pull>();
  /** The pulls that later requests can share. */
  readonly #bySession = new Map<SessionId, Pull>();
  /** Fetches for gaps in pushes. The peer's window bounds them, and they end with its link. */
  readonly #gaps = new Map<number, { readonly peer: NodeId; readonly session: SessionId }>();
  #requestCount = 0;

  constructor(
    context: Context,
    membership: Membership,
    sessions: ReplicatedSessions,
    retention: Retention,
    batches: PullBatches,
  ) {
    this.#context = context;
    this.#membership = membership;
    this.#sessions = sessions;
    this.#retention = retention;
    this.#batches = batches;
  }

  get count(): number {
    return this.#pulls.size;
  }

  pull(session: SessionId, options: PullOptions, waiter: PullWaiter): void {
    const running = options.thorough ? undefined : this.#bySession.get(session);
    if (running && (running.options.isBehind || !options.isBehind)) {
      running.lateWaiters.push(waiter);
    } else {
      this.#pullFor([waiter], session, options);
    }
  }

  /** Whether a session exists, as far as this node can tell without asking. */
  existence(session: SessionId): Existence {
    return this.#judge(session, NO_PEERS).status;
  }

  #pullFor(waiters: readonly PullWaiter[], session: SessionId, options: PullOptions): void {
    // After its start or a stall, a node also waits for the members that are about to dial it.
    const waitMs = Math.max(this.#deadlineMs, this.#membership.callersLeftMs);
    const pull = this.#start(session, options, waitMs);
    if (!pull) {
      for (const waiter of waiters) waiter({ outcome: UNKNOWN, answered: NO_PEERS });
      return;
    }
    pull.waiters = waiters;
    if (!options.thorough) this.#bySession.set(session, pull);
    if (this.#hasAllAnswers(pull)) this.#finish(pull.request);
  }

  /** Asks every linked peer. Returns the request number, or the end if there is nothing to wait for. */
  search(session: SessionId): number | SearchEnd {
    const pull = this.#start(session, { thorough: true }, this.#deadlineMs);
    if (!pull) return { session, request: 0, isComplete: true, isCertain: false };
    pull.isSearch = true;
    return (pull.waitingFor.size === 0 ? this.#finish(pull.request) : undefined) ?? pull.request;
  }

  /**
   * Repeats the question to peers that have answered. Returns their count, or undefined if the pull
   * is over.
   */
  askAgain(request: number): number | undefined {
    const pull = this.#pulls.get(request);
    if (!pull) return undefined;
    const peers = this.#membership.roster.linked().filter((peer) => !pull.waitingFor.has(peer));
    for (const peer of peers) {
      pull.answered.delete(peer);
      this.#ask(peer, pull);
    }
    return peers.length;
  }

  /** Asks a peer for a whole session, because its push built on changes that are missing here. */
  fetch(peer: NodeId, session: SessionId): void {
    this.#requestCount += 1;
    this.#gaps.set(this.#requestCount, { peer, session });
    this.#send(peer, this.#requestCount, session);
  }

  /**
   * Whether an answer may be merged. Any late answer may, but an awaited one must be about the
   * session that was asked for.
   */
  accepts(peer: NodeId, request: number, session: SessionId): boolean {
    const gap = this.#gaps.get(request);
    if (gap?.peer === peer) return gap.session === session;
    const pull = this.#pulls.get(request);
    return !pull?.waitingFor.has(peer) || pull.session === session;
  }

  /** The session that a running pull asks for. */
  sessionOf(request: number): SessionId | undefined {
    return this.#pulls.get(request)?.session;
  }

  /** Accounts for an answer that has been merged. */
  onPulled(peer: NodeId, { request, item }: PulledMessage): Answered {
    const gap = this.#gaps.get(request);
    if (gap?.peer === peer) {
      this.#gaps.delete(request);
      return { filledGap: gap.session };
    }
    const pull = this.#pulls.get(request);
    if (!pull?.waitingFor.delete(peer)) return {};
    pull.answered.add(peer);
    const isOver = this.#hasAllAnswers(pull) || this.#isDecided(pull, item !== undefined);
    if (isOver) return { searchEnd: this.#finish(request) };
    this.#skipSilent(pull);
    return {};
  }

  #skipSilent(pull: Pull): void {
    if (pull.waitingFor.size === 0 || this.#expectsAnswer(pull)) return;
    if (this.#membership.callersLeftMs > 0) return;
    this.#context.schedule({ kind: "pull-deadline", request: pull.request }, 0);
  }

  #expectsAnswer({ waitingFor }: Pull): boolean {
    for (const peer of waitingFor) if (this.#membership.isAnswering(peer)) return true;
    return false;
  }

  /** Whether the pull can end without waiting for the remaining answers. */
  #isDecided({ session, answered, waitingFor, options }: Pull, hasCopy: boolean): boolean {
    if (options.thorough) return false;
    if (!options.isBehind) {
      return hasCopy && this.#judge(session, answered, options.bornAtMs).status !== "unknown";
    }
    if (this.#sessions.table.tombstone(session)) return true;
    if ([...waitingFor].some((peer) => this.#membership.isPrompt(peer))) return false;
    return this.#judge(session, answered).status === "found";
  }

  peerUp(peer: NodeId): void {
    this.#dropGaps(peer);
    for (const pull of this.#pulls.values()) this.#ask(peer, pull);
  }

  peerDown(peer: NodeId): SearchEnd[] {
    this.#dropGaps(peer);
    const ends: SearchEnd[] = [];
    for (const pull of this.#pulls.values()) {
      if (!pull.waitingFor.delete(peer)) continue;
      // A peer that drains may have handed the session to one that has answered before.
      const hasDrained = this.#membership.roster.get(peer)?.fact.draining === true;
      if (hasDrained && !pull.isSearch) this.askAgain(pull.request);
      if (!this.#hasAllAnswers(pull)) continue;
      const end = this.#finish(pull.request);
      if (end) ends.push(end);
    }
    return ends;
  }

  /** `peersAhead` may have changes that this node missed. */
  fireDeadline(request: number, peersAhead: readonly NodeId[]): SearchEnd | undefined {
    const pull = this.#pulls.get(request);
    if (!pull) return undefined;
    const leftMs =
      pull.startedAtMs + this.#context.limits.slowPeerMsMax - this.#context.elapsedMs();
    if (leftMs >= 1 && this.#isWorthWaiting(pull, peersAhead)) {
      this.#context.schedule(
        { kind: "pull-deadline", request },
        Math.min(leftMs, this.#deadlineMs),
      );
      return undefined;
    }
    for (const peer of pull.waitingFor) this.#membership.markOverdue(peer);
    return this.#finish(request);
  }

  #isWorthWaiting({ session, waitingFor, isSearch }: Pull, peersAhead: readonly NodeId[]): boolean {
    if (isSearch || isFixed(this.#context, "pullDeadlineMs")) return false;
    const isSending = (peer: NodeId): boolean =>
      this.#membership.silenceMs(peer) < this.#deadlineMs;
    if ([...waitingFor].some(isSending) || this.#membership.callersLeftMs > 0) return true;
    const mayBeHeld = this.#awaitsFirstLink || peersAhead.some((peer) => waitingFor.has(peer));
    if (!mayBeHeld) return false;
    return this.existence(session) !== "found" && !this.#sessions.table.tombstone(session);
  }

  get #awaitsFirstLink(): boolean {
    const membership = this.#membership;
    const isNew = membership.awakeMs < this.#context.limits.slowPeerMsMax;
    return isNew && membership.roster.listing === "none" && membership.mayMeetMore;
  }

  /** Ends a pull with the answers that it has. */
  #finish(request: number): SearchEnd | undefined {
    const pull = this.#pulls.get(request);
    if (!pull) return undefined;
    const { session, answered, waitingFor, lateWaiters, options } = pull;
    this.#pulls.delete(request);
    if (this.#bySession.get(session) === pull) this.#bySession.delete(session);
    const outcome = this.#judge(session, answered, options.bornAtMs);
    const { status, isCertain } = outcome;
    assert(
      !pull.isSearch || pull.waiters.length + lateWaiters.length === 0,
      "a search has waiters",
    );
    if (pull.isSearch)
      return { session, request, isComplete: !this.#expectsAnswer(pull), isCertain };
    const tookMs = this.#context.elapsedMs() - pull.startedAtMs;
    const asked = answered.size + waitingFor.size;
    this.#context.emit({ type: "pull-finished", session, outcome: status, asked, tookMs });
    const waiters = [...pull.waiters, ...lateWaiters];
    let told = status === "absent" ? pull.waiters.length : waiters.length;
    const speaksForAll = status === "absent" || (options.thorough === true && isCertain);
    if (speaksForAll && this.#mayBeHandedOver(pull)) told = 0;
    for (const waiter of waiters.slice(0, told)) waiter({ outcome, answered });
    if (told < waiters.length) this.#pullFor(waiters.slice(told), session, options);
    return undefined;
  }

  /** A member that left during a pull may have handed the session to a peer that had answered. */
  #mayBeHandedOver({ startedAtMs, answered }: Pull): boolean {
    for (const { fact, sinceMs } of this.#membership.roster.members()) {
      if (fact.state === "left" && sinceMs > startedAtMs && !answered.has(fact.node)) return true;
    }
    return false;
  }

  /** Collects the evidence and applies the rule. */
  #judge(session: SessionId, answered: ReadonlySet<NodeId>, bornAtMs?: Millis): PullOutcome {
    const { clockMarginMs, auditDeadlineMs } = this.#context.limits;
    const { table, unreadable } = this.#sessions;
    const missing = this.#membership.expected()?.filter((member) => !answered.has(member));
    const local = table.get(session);
    const nowMs = this.#sessions.nowMs();
    const copy = local ? lifetimeAt(local, nowMs) : table.tombstone(session) && "destroyed";
    const ageMs = bornAtMs === undefined ? undefined : this.#membership.silentLeaverAgeMs;
    const status = existenceOf({
      copy,
      missing,
      bornAtMs,
      leftAtMs: ageMs === undefined ? undefined : nowMs - ageMs,
      comparedAtMs: (member) => this.#retention.comparedAtMs(member, session),
      // The sums that were compared may have been on their way for a while.
      marginMs: clockMarginMs + auditDeadlineMs,
    });
    if (status === "absent" && copy !== "destroyed" && unreadable.has(session)) return UNKNOWN;
    return { kind: "pull", status, isCertain: missing?.length === 0 };
  }

  /** Returns undefined at `pullsMax`. */
  #start(session: SessionId, options: PullOptions, waitMs: Millis): Pull | undefined {
    if (this.count >= this.#context.limits.pullsMax) {
      this.#context.emit({ type: "limit-refused", limit: "pullsMax", value: this.count });
      return undefined;
    }
    this.#requestCount += 1;
    const request = this.#requestCount;
    const pull: Pull = {
      request,
      session,
      options,
      startedAtMs: this.#context.elapsedMs(),
      waitingFor: new Set(),
      answered: new Set(),
      waiters: [],
      lateWaiters: [],
      isSearch: false,
    };
    this.#pulls.set(request, pull);
    for (const peer of this.#membership.roster.linked()) this.#ask(peer, pull);
    this.#context.schedule({ kind: "pull-deadline", request }, waitMs);
    this.#skipSilent(pull);
    return pull;
  }

  #ask(peer: NodeId, { request, session, waitingFor }: Pull): void {
    waitingFor.add(peer);
    this.#send(peer, request, session);
  }

  #send(peer: NodeId, request: number, session: SessionId): void {
    const mayGather = this.#pulls.size + this.#gaps.size >= BATCHED_FROM_COUNT;
    this.#batches.ask(peer, { type: "pull", request, session }, { mayGather });
  }

  get #deadlineMs(): Millis {
    return deadlineMs(this.#context, this.#membership, "pullDeadlineMs");
  }

  #hasAllAnswers({ waitingFor }: Pull): boolean {
    const membership = this.#membership;
    if (waitingFor.size > 0 || membership.callersLeftMs > 0) return false;
    return !this.#awaitsFirstLink || isFixed(this.#context, "pullDeadlineMs");
  }

  #dropGaps(peer: NodeId): void {
    this.#batches.drop(peer);
    for (const [request, gap] of this.#gaps) if (gap.peer === peer) this.#gaps.delete(request);
  }
}

/** What a user has seen. */
export interface WantedRevisions {
  readonly revisions: VersionVector;
  /** How long to wait at most. Default: `tokenDeadlineMs`. */
  readonly deadlineMs?: Millis | undefined;
}

interface Waiter {
  readonly ticket: Ticket;
  readonly session: SessionId;
  readonly wanted: VersionVector;
  /** Revisions that the user has seen, and that were known to be lost before this wait. */
  readonly lost: VersionVector;
  readonly startedAtMs: Millis;
  readonly done: (outcome: FreshnessOutcome) => void;
  search: Search | undefined;
}

/** Repeated pulls for some revisions, shared by all waiters that want no more than these. */
interface Search {
  readonly number: number;
  readonly session: SessionId;
  readonly wanted: VersionVector;
  readonly waiters: Set<Waiter>;
  isAnswered: boolean;
  /** The latest pull. */
  request: number;
  retryDelayMs: Millis;
}

/** A round trip between neighbouring data centres. Nearer peers answer before the first retry. */
const FIRST_RETRY_MS: Millis = 10;

/**
 * Waits until this node has the revisions that a user has seen elsewhere. A peer may get them at
 * any moment, so peers are asked again after pauses that double. A wait also ends when all linked
 * peers lack them and no other member is likely to reconnect.
 */
export class Freshness {
  readonly #context: Context;
  readonly #membership: Membership;
  readonly #sessions: ReplicatedSessions;
  readonly #pulls: Pulls;
  readonly #unreached: UnreachedRevisions;
  readonly #searches = new Map<SessionId, Search[]>();
  readonly #waiters = new Map<Ticket, Waiter>();
  #searchCount = 0;

  constructor(
    context: Context,
    membership: Membership,
    sessions: ReplicatedSessions,
    pulls: Pulls,
  ) {
    this.#context = context;
    this.#membership = membership;
    this.#sessions = sessions;
    this.#pulls = pulls;
    this.#unreached = new UnreachedRevisions(context.limits.unreachedRevisionsMax);
  }

  get waiterCount(): number {
    return this.#waiters.size;
  }

  /** `ticket` names the wait in its timer. */
  wait(
    ticket: Ticket,
    session: SessionId,
    { revisions, deadlineMs: waitMs }: WantedRevisions,
    done: Waiter["done"],
  ): void {
    const { lost, wanted } = this.#unreached.split(session, this.#missing(session, revisions));
    const startedAtMs = this.#context.elapsedMs();
    const waiter: Waiter = { ticket, session, wanted, lost, startedAtMs, done, search: undefined };
    const { tokenWaitersMax } = this.#context.limits;
    if (wanted.length === 0) {
      done({ kind: "freshness", status: "fresh", missing: wanted, lost });
    } else if (this.waiterCount >= tokenWaitersMax) {
      this.#context.emit({
        type: "limit-refused",
        limit: "tokenWaitersMax",
        value: this.waiterCount,
      });
      this.#end(waiter, wanted);
    } else {
      assert(!this.#waiters.has(ticket), "a request waits twice");
      this.#waiters.set(ticket, waiter);
      const delayMs = waitMs ?? deadlineMs(this.#context, this.#membership, "tokenDeadlineMs");
      this.#context.schedule({ kind: "freshness-deadline", ticket }, delayMs);
      this.#search(waiter);
    }
  }

  /** An item of this session was merged, whichever message brought it. */
  arrived(session: SessionId): void {
    if (this.#searches.size === 0) return;
    for (const { waiters } of this.#searches.get(session) ?? []) {
      for (const waiter of waiters) {
        const missing = this.#missing(session, waiter.wanted);
        if (missing.length === 0) this.#end(waiter, missing);
      }
    }
  }

  searchEnded(end: SearchEnd): void {
    const search = this.#searches.get(end.session)?.find(({ request }) => request === end.request);
    if (search) this.#answered(search, end);
  }

  fireDeadline(ticket: Ticket): void {
    const waiter = this.#waiters.get(ticket);
    if (!waiter) return;
    const missing = this.#missing(waiter.session, waiter.wanted);
    this.#unreached.add(waiter.session, missing, { isLost: false });
    this.#end(waiter, missing);
  }

  fireRetry(number: number): void {
    const search = [...this.#searches.values()].flat().find((each) => each.number === number);
    if (!search) return;
    const askedCount = this.#pulls.askAgain(search.request);
    if (askedCount === undefined) this.#pull(search);
    if (askedCount !== 0) search.retryDelayMs *= 2;
    this.#context.schedule({ kind: "freshness-retry", ask: number }, search.retryDelayMs);
  }

  peerUp(): void {
    this.#unreached.peerUp();
    for (const search of [...this.#searches.values()].flat())
      if (search.isAnswered) this.#pull(search);
  }

  #missing(session: SessionId, wanted: VersionVector): VersionVector {
    const { table } = this.#sessions;
    if (table.tombstone(session)) return [];
    return beyond(wanted, table.get(session)?.revisions ?? []);
  }

  #search(waiter: Waiter): void {
    const { session, wanted } = waiter;
    const searches = this.#searches.get(session) ?? [];
    waiter.search = searches.find((each) => !each.isAnswered && dominates(each.wanted, wanted));
    if (waiter.search) {
      waiter.search.waiters.add(waiter);
      return;
    }
    this.#searchCount += 1;
    waiter.search = {
      number: this.#searchCount,
      session,
      wanted,
      waiters: new Set([waiter]),
      isAnswered: false,
      request: 0,
      retryDelayMs: FIRST_RETRY_MS,
    };
    this.#searches.set(session, [...searches, waiter.search]);
    this.#context.schedule({ kind: "freshness-retry", ask: this.#searchCount }, FIRST_RETRY_MS);
    this.#pull(waiter.search);
  }

  #pull(search: Search): void {
    search.isAnswered = false;
    const started = this.#pulls.search(search.session);
    search.request = typeof started === "number" ? started : started.request;
    if (typeof started !== "number") this.#answered(search, started);
  }

  #answered(search: Search, { isCertain, isComplete }: SearchEnd): void {
    const { session } = search;
    search.isAnswered = true;
    const { mayMeetMore } = this.#membership;
    for (const waiter of search.waiters) {
      const missing = this.#missing(session, waiter.wanted);
      const mayArrive =
        !isComplete || (mayMeetMore && !this.#unreached.wasWaitedFor(session, missing));
      if (!isCertain && mayArrive) continue;
      this.#unreached.add(session, missing, { isLost: isCertain });
      this.#end(waiter, missing);
    }
  }

  #end(waiter: Waiter, missing: VersionVector): void {
    const { search, session, ticket } = waiter;
    assert(search?.waiters.has(waiter) !== false, "a wait ends twice");
    search?.waiters.delete(waiter);
    if (search?.waiters.size === 0) {
      const others = (this.#searches.get(session) ?? []).filter((each) => each !== search);
      if (others.length === 0) this.#searches.delete(session);
      else this.#searches.set(session, others);
    }
    this.#waiters.delete(ticket);
    const outcome = missing.length === 0 ? "fresh" : "stale";
    const lost = [...waiter.lost, ...this.#unreached.split(session, missing).lost];
    this.#context.emit({
      type: "token-waited",
      session,
      outcome,
      missingCount: missing.length / 2,
      lostCount: lost.length / 2,
      waitedMs: this.#context.elapsedMs() - waiter.startedAtMs,
    });
    waiter.done({ kind: "freshness", status: outcome, missing, lost });
  }
}

interface Unreached {
  /** The highest revision that was waited for in vain. */
  readonly rev: number;
  /**
   * No member has the revisions up to this one, apart from members that left or are gone; 0 for
   * none.
   */
  readonly lostRev: number;
  /** How many links had come up when it was last waited for. */
  readonly linkCount: number;
}

/**
 * Revisions that were waited for in vain. A write that died with its writer then costs one wait,
 * and not one for each request of its user.
 */
export class UnreachedRevisions {
  readonly #max: number;
  readonly #byWriter = new Map<string, Unreached>();
  #linkCount = 0;

  constructor(max: number) {
    this.#max = max;
  }

  /** Notes that `missing` was waited for in vain. */
  add(session: SessionId, missing: VersionVector, { isLost }: { isLost: boolean }): void {
    for (let i = 0; i < missing.length; i += 2) {
      const key = keyOf(session, missing[i] as WriterId);
      const knownLostRev = this.#byWriter.get(key)?.lostRev ?? 0;
      const rev = missing[i + 1] as number;
      // A later revision can still exist although an earlier one is lost.
      const lostRev = isLost ? Math.max(rev, knownLostRev) : knownLostRev;
      setNewest(this.#byWriter, key, { rev, lostRev, linkCount: this.#linkCount }, this.#max);
    }
  }

  /** Separates lost revisions from those that are worth waiting for. */
  split(
    session: SessionId,
    missing: VersionVector,
  ): { lost: VersionVector; wanted: VersionVector } {
    const lost: number[] = [];
    const wanted: number[] = [];
    for (let i = 0; i < missing.length; i += 2) {
      const [writer, rev] = [missing[i] as WriterId, missing[i + 1] as number];
      const known = this.#byWriter.get(keyOf(session, writer));
      (known && rev <= known.lostRev ? lost : wanted).push(writer, rev);
    }
    return { lost, wanted };
  }

  /** Whether all of `missing` was waited for in vain since the last link came up. */
  wasWaitedFor(session: SessionId, missing: VersionVector): boolean {
    for (let i = 0; i < missing.length; i += 2) {
      const known = this.#byWriter.get(keyOf(session, missing[i] as WriterId));
      if (known?.linkCount !== this.#linkCount || known.rev < (missing[i + 1] as number)) {
        return false;
      }
    }
    return true;
  }

  /** A new peer may have what was missing. */
  peerUp(): void {
    this.#linkCount += 1;
  }
}

function keyOf(session: SessionId, writer: WriterId): string {
  return `${session} ${writer}`;
}

/** The revisions of a session that some member may lack, and that version cookies must carry. */
export interface Unshared {
  readonly revisions: VersionVector;
  /** The id under which this node writes to the session. */
  readonly writer: WriterId;
  /**
   * The number of this node's last change to the session. Its revision counts as shared once all
   * members have acknowledged it.
   */
  readonly seq: number;
  /** Whether a member that may lack a revision is suspected or unreachable. */
  readonly isCut: boolean;
}

/** After this many periodic audits, a member is assumed to have all earlier changes. */
const AUDITS_TO_SETTLE = 6;

/**
 * Decides which revisions go into a user's version cookie.
 *
 * A member has what it wrote itself and what it has acknowledged. This node cannot see what other
 * writers pushed to it, so their revisions count as shared once the member has been linked for
 * several audits since they arrived here.
 *
 * Once all members have had the revisions of an ended process, they stay shared, whoever joins.
 */
export class Sharing {
  readonly #context: Context;
  readonly #membership: Membership;
  readonly #pusher: Pusher;
  readonly #links = new Map<NodeId, { readonly upAtMs: Millis; downAtMs: Millis | undefined }>();
  /** When each process ended. Its last writes may have reached only some members. */
  readonly #endedWriters = new Map<WriterId, Millis>();
  readonly #startedAtMs: Millis;
  /** Includes the time for which a link can be dead without being closed. */
  readonly #settlingMs: Millis;
  readonly #audits: Audits;
  readonly #arrivals: Arrivals;
  #filledAtMs: Millis | undefined;
  /** All members have had what this node held before this time. */
  #settledMs: Millis = Number.NEGATIVE_INFINITY;

  constructor(
    context: Context,
    membership: Membership,
    pusher: Pusher,
    audits: Audits,
    arrivals: Arrivals,
  ) {
    this.#audits = audits;
    this.#arrivals = arrivals;
    this.#context = context;
    this.#membership = membership;
    this.#pusher = pusher;
    this.#startedAtMs = context.elapsedMs();
    const { limits } = context;
    this.#settlingMs = AUDITS_TO_SETTLE * limits.auditIntervalMs + silentForMsMax(limits);
  }

  unshared(session: Session | undefined, revisions: VersionVector): Unshared {
    const own = this.#context.config.writer;
    if (!session) return { revisions: [], writer: own, seq: 0, isCut: false };
    const writer = authorIn(session, own);
    const seq = session.pushedSeq;
    const members = this.#membership.expected();
    const unshared: number[] = [];
    let isCut = !members;
    for (let i = 0; i < revisions.length; i += 2) {
      const author = revisions[i] as WriterId;
      if (author !== writer && !this.#arrivals.isSpreading(author) && this.#hasEnded(author))
        continue;
      const lacking = members && this.#membersLacking(session, author, members);
      if (lacking?.length === 0) continue;
      unshared.push(author, revisions[i + 1] as number);
      isCut ||= !lacking?.every((member) => this.#membership.roster.isTrusted(member));
    }
    return { revisions: unshared, writer, seq, isCut };
  }

  tick(isFilled: boolean): void {
    if (!isFilled) return;
    this.#arrivals.isJoining = false;
    this.#filledAtMs ??= this.#context.elapsedMs() + 1;
    const members = this.#membership.expected();
    if (!members) return;
    const settledMs = Math.min(
      this.#context.elapsedMs(),
      ...members.map((member) => this.#deliveredUntilMs(member)),
    );
    this.#settledMs = Math.max(this.#settledMs, settledMs);
    // The time of an audit can be a mark, which is a fraction ahead of the clock.
    this.#arrivals.settle(Math.floor(settledMs));
    // In quick rollouts, no node lives long enough for the periodic audits to settle what it got.
    if (this.#settledMs >= this.#filledAtMs || this.#context.elapsedMs() < this.#filledAtMs) return;
    if (!this.#arrivals.authors.some((author) => this.#hasEnded(author))) return;
    for (const { fact } of this.#membership.roster.trusted()) {
      this.#audits.require(fact.node, this.#filledAtMs, "ours");
    }
  }

  #deliveredUntilMs(member: NodeId): Millis {
    const provedMs = this.#audits.inStep.deliveredUntilMs(member);
    const longAgoMs = Math.floor(this.#context.elapsedMs() - this.#settlingMs);
    return this.#hasAudited(member, longAgoMs) ? Math.max(provedMs, longAgoMs) : provedMs;
  }

  #hasEnded(author: WriterId): boolean {
    for (const { fact } of this.#membership.roster.members()) {
      if (fact.writer === author && isExpected(fact)) return false;
    }
    return author !== this.#context.config.writer;
  }

  peerUp(peer: NodeId): void {
    this.#links.set(peer, { upAtMs: this.#context.elapsedMs(), downAtMs: undefined });
  }

  peerDown(peer: NodeId): void {
    const link = this.#links.get(peer);
    if (link) link.downAtMs = this.#context.elapsedMs();
  }

  processEnded(peer: NodeId, writer: WriterId): void {
    this.#links.delete(peer);
    this.#endedWriters.set(writer, this.#context.elapsedMs());
    for (const [ended, atMs] of this.#endedWriters) {
      if (!this.#isStillSpreading(atMs)) this.#endedWriters.delete(ended);
    }
  }

  #membersLacking(session: Session, author: WriterId, members: readonly NodeId[]): NodeId[] {
    const { roster } = this.#membership;
    const own = this.#context.config.writer;
    const writer = processOf(session, author, (each) => {
      return each === own || this.#membership.knowsProcess(each) || this.#endedWriters.has(each);
    });
    if (writer === own) {
      return members.filter((member) => {
        const isAcked = this.#pusher.hasAcked(member, session.pushedSeq);
        return !isAcked && !this.#hasAudited(member, session.changedAtMs);
      });
    }
    // A writer that this process never met may have ended just before this one started, or may
    // have run under the same name since.
    const endedAtMs =
      this.#endedWriters.get(writer) ?? Math.max(this.#startedAtMs, roster.nameSharedAtMs);
    if (!this.#membership.knowsProcess(writer) && !this.#isStillSpreading(endedAtMs)) return [];
    return members.filter((member) => {
      const fact = roster.get(member)?.fact;
      // A remembered member returns as a new process, which may lack the writes of the old one.
      const isAuthor = fact?.writer === writer && !isRemembered(fact);
      return !isAuthor && !this.#hasAudited(member, session.heardAtMs);
    });
  }

  /** Whether a member that was away when a process ended may still be expected back. */
  #isStillSpreading(endedAtMs: Millis): boolean {
    return (
      this.#context.elapsedMs() - endedAtMs <= this.#context.limits.goneAfterMs + this.#settlingMs
    );
  }

  #hasAudited(member: NodeId, sinceMs: Millis): boolean {
    const link = this.#links.get(member);
    if (!link) return false;
    const untilMs = link.downAtMs ?? this.#context.elapsedMs();
    return untilMs - Math.max(link.upAtMs, sinceMs) >= this.#settlingMs;
  }
}
