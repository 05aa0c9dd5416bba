/**
 * Membership: dials members, greets them, and suspects them when they fall silent.
 *
 *   A ──hello(sums)──────▶ B      both ways on every new link
 *   A ──members(facts)───▶ B      first what B's sums show it to lack, later each change
 *   A ──probe(C)─────────▶ B      A lost C: does B reach it?
 *   A ◀─probe-result(C)─── B
 *
 * A suspect is no longer waited for. After `suspicionMs` it is down, and after `goneAfterMs` it is
 * gone. A wrong verdict only costs repair, so suspicion is quick and giving up is slow.
 *
 * After a cut, TCP may wait for seconds before it sends again. So a member is dialled beside a link
 * that is stuck, and the new link replaces it if it has brought no byte in the meantime.
 *
 * "Does this node know every member?" has five answers, and the tests show a situation in which each
 * differs from the others. `isAnyoneMissing` and `isAlone` are computed from them.
 *
 *   expected           members that may hold sessions  pulls, cookies, collection
 *   silentLeaverAgeMs  leavers that may be back        pulls
 *   mayHavePeers       any sign of a peer              missed changes, wrong clocks
 *   mayMeetMore        a link is about to open         readiness, waits, deciders
 *   callersLeftMs      how long requests wait for one  pulls, missed changes
 */
import { CALLERS_MS, type Limits, type ReplicaConfig, setNewest } from "../config.js";
import type { Context } from "../context.js";
import { assert } from "../errors.js";
import type { RefusalCode } from "../events.js";
import type { Bytes, LinkId, Millis, NodeId, WriterId } from "../ids.js";
import {
  DOUBTS,
  type HeartbeatMessage,
  type HelloMessage,
  type MemberFact,
  type Message,
  type ProbeMessage,
  type ProbeResultMessage,
  NO_UPGRADE,
  PROTOCOL_MAX,
  PROTOCOL_MIN,
  type RefuseMessage,
} from "../messages.js";
import { Dialer, type SeedStatus } from "./dialer.js";
import { Dissemination } from "./dissemination.js";
import { isExpected, isRemembered, supersedes } from "./facts.js";
import { type Member, Roster } from "./roster.js";
import { DIGEST_VERSION } from "../session/table/digests.js";
import type { DiskQueue } from "../disk/disk-queue.js";
import { WallClock } from "./wall-clock.js";

export const TICK_MS: Millis = 250;

/** How many peers are asked whether they reach a suspect. */
const PROBES_MAX = 3;

/** How long a member without a link counts as alive because others say so. */
const HEARSAY_MS: Millis = 10_000;

const REFUSALS_MAX = 32;

const ROUND_TRIPS_KEPT = 3;

/** Why a dial failed: no answer, or a refusal in the transport's handshake. */
export type DialFailure =
  | {
      readonly code: "unreachable";
      readonly detail: string;
      /** The machine or DNS answered that no node is there. */
      readonly isNobodyThere?: boolean;
    }
  | Omit<Refusal, "address">;

/** A node that refuses this one, or is refused by it. */
export interface Refusal {
  readonly address: string;
  readonly code: RefusalCode;
  /** One line for operators, with the remedy. */
  readonly detail: string;
  /** The peer refused this node, and not the reverse. */
  readonly byPeer: boolean;
}

/** Why a node stays apart from the cluster that its files name. */
export type Apartness = "undecided" | "original-runs";

/** A peer whose hello was accepted. */
export interface Greeted {
  readonly peer: NodeId;
  readonly writer: WriterId;
  /** The process that was linked under this name before. */
  readonly formerWriter: WriterId | undefined;
}

/** What the other machines contribute to this node's hello. */
type Greeting = Pick<HelloMessage, "hlc"> & { readonly filledForMs: Millis };

interface Link {
  readonly id: LinkId;
  /** The address that this node dialled; undefined if it accepted the link. */
  readonly dialled: string | undefined;
  readonly silence: SilenceMeter;
  readonly openedAtMs: Millis;
  /** The latest round trips. The shortest counts, since a busy peer prolongs the others. */
  readonly roundTripsMs: Millis[];
  /** The `filledForMs` that this node sent in its hello. */
  readonly filledForMs: Millis;
  /** At an unlisted address, this node's hello waits: a stranger would take it for a member's. */
  withheld: Greeting | undefined;
  /** The hello of the other end, accepted or not. */
  hello: HelloMessage | undefined;
  /** Set once the hello is accepted. */
  peer: NodeId | undefined;
  /** The transport's count of received bytes, and the `awakeMs` at which it was first seen. */
  received: { readonly bytes: Bytes; readonly awakeMs: Millis } | undefined;
  /** Since when the link has been silent for too long. */
  silentSinceMs: Millis | undefined;
  /** The peer missed the deadline of a question, and has sent nothing since. */
  isOverdue: boolean;
  /** True once either side has rejected the link. */
  isRefused: boolean;
}

export class Membership {
  readonly roster: Roster;
  readonly clock: WallClock;
  /** This node is up to date after its start and its last stall (`MissedChanges`). */
  canVouch = false;
  /** Set while this node may be a clone, and greets no other (`Inquiry`). */
  apartness: Apartness | undefined;
  /** When this node last dropped a session for space while a member was missing (capacity.ts). */
  droppedAtMs: Millis = Number.NEGATIVE_INFINITY;
  readonly #context: Context;
  readonly #dissemination: Dissemination;
  readonly #dialer: Dialer;
  readonly #links = new Map<LinkId, Link>();
  /** The process that was last linked under each name. */
  readonly #linkedWriters = new Map<NodeId, WriterId>();
  readonly #refusals = new Map<string, Refusal>();
  readonly #startedAtMs: Millis;
  #tickedAtMs: Millis;
  /** The sum of all stalls before the last tick. */
  #stalledForMs: Millis = 0;
  #lastStall = { endedAtMs: Number.NEGATIVE_INFINITY, lengthMs: 0 };
  /** Until when links are expected back that closed during a stall, or that this node closed. */
  #relinkedByMs: Millis = Number.NEGATIVE_INFINITY;
  #hasSeeds: boolean;
  /** The seeds come from a DNS answer that is older than this node, so better ones may follow. */
  #maySeedsBeOutdated = false;
  #wasClockSafe = true;
  #roundTripMsMax: Millis | undefined;

  constructor(context: Context, diskQueue: DiskQueue) {
    this.#context = context;
    this.roster = new Roster(context, diskQueue);
    this.clock = new WallClock(context);
    this.#dissemination = new Dissemination(context, this.roster);
    this.#dialer = new Dialer(context);
    this.#startedAtMs = context.elapsedMs();
    this.#tickedAtMs = this.#startedAtMs;
    this.#hasSeeds = context.config.seeds.length > 0;
  }

  /** Sends to a peer if it has a link. */
  send(peer: NodeId, message: Message): void {
    const link = this.roster.get(peer)?.link;
    if (link !== undefined) this.#context.send(link, message);
  }

  peerOf(link: LinkId): NodeId | undefined {
    return this.#links.get(link)?.peer;
  }

  /** Whether a linked peer computes digests as this node does. */
  isComparable(peer: NodeId): boolean {
    return this.#linkTo(peer)?.hello?.digestVersion === DIGEST_VERSION;
  }

  /** Whether a member is linked, unsuspected, and heard by this node itself. */
  isAnswering(peer: NodeId): boolean {
    return this.roster.isTrusted(peer) && this.silentSinceMs(peer) === undefined;
  }

  /** Whether a member is answering, and has missed no deadline since its last frame. */
  isPrompt(peer: NodeId): boolean {
    return this.isAnswering(peer) && this.#linkTo(peer)?.isOverdue === false;
  }

  /** Whether a peer is linked, and does not share this node's zone. */
  isApart(peer: NodeId): boolean {
    const hello = this.#linkTo(peer)?.hello;
    return hello !== undefined && (!hello.zone || hello.zone !== this.#context.config.zone);
  }

  /** When the link to a peer opened; undefined without one. */
  linkedAtMs(peer: NodeId): Millis | undefined {
    return this.#linkTo(peer)?.openedAtMs;
  }

  /** How long ago a peer's last frame arrived; infinite without a link. */
  silenceMs(peer: NodeId): Millis {
    const heardAtMs = this.#linkTo(peer)?.silence.heardAtMs ?? Number.NEGATIVE_INFINITY;
    return this.#context.elapsedMs() - heardAtMs;
  }

  /** A peer has answered a question after this long. */
  noteRoundTrip(peer: NodeId, tookMs: Millis): void {
    const roundTripsMs = this.#linkTo(peer)?.roundTripsMs;
    if (roundTripsMs && roundTripsMs.push(tookMs) > ROUND_TRIPS_KEPT) roundTripsMs.shift();
    this.#roundTripMsMax = undefined;
  }

  /** The round trip to the farthest peer; 0 while none is known. */
  get roundTripMsMax(): Millis {
    this.#roundTripMsMax ??= [...this.#links.values()]
      .filter(({ roundTripsMs }) => roundTripsMs.length > 0)
      .reduce((max, { roundTripsMs }) => Math.max(max, Math.min(...roundTripsMs)), 0);
    return this.#roundTripMsMax;
  }

  #linkTo(peer: NodeId): Link | undefined {
    const link = this.roster.get(peer)?.link;
    return link === undefined ? undefined : this.#links.get(link);
  }

  /** Whether a member drains, or others say that a new process has replaced the linked one. */
  isLeaving({ fact, link }: Member): boolean {
    return (
      fact.draining || (link !== undefined && fact.writer !== this.#linkedWriters.get(fact.node))
    );
  }

  /** Whether a process may still write: the roster lists it, or it had the last link to its name. */
  knowsProcess(writer: WriterId): boolean {
    if (this.roster.hasWriter(writer)) return true;
    for (const linked of this.#linkedWriters.values()) if (linked === writer) return true;
    return false;
  }

  /** The members that may hold sessions; undefined while there may be unknown ones. */
  expected(): readonly NodeId[] | undefined {
    const { config, limits } = this.#context;
    // A member from before this node's start counts as gone after `goneAfterMs`, like any other.
    if (this.uptimeMs < limits.goneAfterMs) {
      const isAlone = config.isAddressNew === true && !this.#hasSeeds;
      const isListed = this.roster.listing !== "none" && this.callersLeftMs === 0;
      if (!(isAlone || isListed) || this.#dialer.hasSilentSeed(this.roster)) return undefined;
    }
    return this.roster.expectedNodes();
  }

  /** Whether all members that may hold sessions are known, and each of them passes `test`. */
  everyExpected(test: (member: NodeId) => boolean): boolean {
    return this.expected()?.every(test) ?? false;
  }

  /** Whether a member that may hold a session cannot be asked now. */
  get isAnyoneMissing(): boolean {
    if (this.silentLeaverAgeMs !== undefined) return true;
    return !this.everyExpected((member) => this.isPrompt(member));
  }

  /** Whether it is certain that no other node holds a session. */
  get isAlone(): boolean {
    return this.expected()?.length === 0 && !this.isAnyoneMissing;
  }

  /** Whether this node has a sign of another one: a member, or a seed that may yet answer. */
  get mayHavePeers(): boolean {
    if (this.roster.expectedNodes().length > 0) return true;
    return this.uptimeMs < this.#context.limits.goneAfterMs && this.#dialer.maySeedAnswer;
  }

  /**
   * Considers the members that left and whose addresses are silent, since they may have restarted
   * behind a partition. Returns how long ago the first of them left, or undefined if there is none.
   */
  get silentLeaverAgeMs(): Millis | undefined {
    let leftAtMs = Number.POSITIVE_INFINITY;
    for (const { fact, sinceMs } of this.roster.members()) {
      if (fact.state !== "left" || !this.#dialer.isSilent(fact.address)) continue;
      if (!this.roster.isAddressTaken(fact)) leftAtMs = Math.min(leftAtMs, sinceMs);
    }
    return Number.isFinite(leftAtMs) ? this.#context.elapsedMs() - leftAtMs : undefined;
  }

  /**
   * How long this node still waits for members to dial it, or for a seed to answer. It waits after
   * a start, and after a stall in which all peers closed their links.
   */
  get callersLeftMs(): Millis {
    const relinkMs = this.#relinkedByMs - this.#context.elapsedMs();
    if (relinkMs > 0 && this.roster.linked().length === 0) return relinkMs;
    const { listing } = this.roster;
    const isDialling = this.#hasSeeds && listing === "none";
    const hasNoCallers = this.#context.config.isAddressNew === true && !isDialling;
    if (listing === "complete" || hasNoCallers) return 0;
    return Math.max(0, CALLERS_MS - this.awakeMs);
  }

  /** Whether this node may soon link to more members. */
  get mayMeetMore(): boolean {
    if (this.callersLeftMs > 0 || this.roster.unlinked().length > 0) return true;
    // A suspect may answer the next dial: its link may have been reset, or it may be unreachable
    // only for a peer.
    for (const { fact, isFilled, greetedAtMs } of this.roster.members()) {
      if (fact.state !== "suspect" || fact.address === this.#context.config.address) continue;
      const mayBeFilled = isFilled || greetedAtMs === Number.NEGATIVE_INFINITY;
      if (mayBeFilled && !this.#dialer.isEmpty(fact.address)) return true;
    }
    for (const link of this.#links.values())
      if (link.peer === undefined && !link.isRefused) return true;
    return this.roster.linked().length > 0
      ? this.roster.listing === "none"
      : this.#dialer.maySeedAnswer || this.#maySeedsBeOutdated;
  }

  /** The cluster's time (P4). Not cached: any clock may be set at any time. */
  nowMs(): Millis {
    return this.#context.wallMs() + this.clockOffsetMs();
  }

  /** How far the cluster's median clock is ahead of this node's. */
  clockOffsetMs(): Millis {
    this.roster.clocks.setLeapt(this.#context.config.node, this.clock.hasLeapt);
    return this.roster.clocks.offsetMs(this.#context.wallMs() - this.#context.elapsedMs());
  }

  /** After a leap, the peers' clocks must be heard again: they may have leapt too. */
  get isClockSafe(): boolean {
    if (Math.abs(this.clockOffsetMs()) <= this.#context.limits.clockMarginMs) return true;
    return this.roster
      .trusted()
      .some(({ clockHeardAtMs }) => clockHeardAtMs <= this.clock.leaptAtMs);
  }

  /** How far this node's clock is ahead of the cluster's slowest. */
  clockAheadMs(): Millis {
    return this.roster.clocks.aheadMs(this.#context.wallMs() - this.#context.elapsedMs());
  }

  /** The {@link DOUBTS} that this node reports to its peers. */
  get doubts(): number {
    const { isInDoubt, hasLeapt } = this.clock;
    const ofClock = (isInDoubt ? DOUBTS.clock : 0) | (hasLeapt ? DOUBTS.leap : 0);
    const { elapsedMs, limits } = this.#context;
    const hasDropped = elapsedMs() - this.droppedAtMs < limits.goneAfterMs;
    return ofClock | (this.canVouch ? 0 : DOUBTS.missed) | (hasDropped ? DOUBTS.dropped : 0);
  }

  /** For how long this process has stalled since the last tick; 0 if the next one is not late. */
  get stallMs(): Millis {
    const lateMs = this.#context.elapsedMs() - this.#tickedAtMs - TICK_MS;
    return lateMs > TICK_MS ? lateMs : 0;
  }

  /** Ends a tick. Until then, every machine sees the same `stallMs`. */
  ticked(): void {
    const { stallMs } = this;
    if (stallMs > 0) this.#lastStall = { endedAtMs: this.#context.elapsedMs(), lengthMs: stallMs };
    this.#stalledForMs += stallMs;
    this.clock.ticked();
    this.#tickedAtMs = this.#context.elapsedMs();
  }

  /** How long a frame that is read now may have waited for this process; 0 without a stall. */
  get frameAgeMs(): Millis {
    const { endedAtMs, lengthMs } = this.#lastStall;
    return this.stallMs + (this.#context.elapsedMs() - endedAtMs < TICK_MS ? lengthMs : 0);
  }

  /**
   * The uptime without stalls. Waits for other nodes use it, since no link opens during a stall.
   */
  get awakeMs(): Millis {
    return this.uptimeMs - this.#stalledForMs - this.stallMs;
  }

  get uptimeMs(): Millis {
    return this.#context.elapsedMs() - this.#startedAtMs;
  }

  // Links

  setSeeds(seeds: readonly string[], mayBeOutdated: boolean): void {
    this.#maySeedsBeOutdated = mayBeOutdated;
    this.#hasSeeds = seeds.length > 0;
    for (const removed of this.#dialer.setSeeds(seeds)) this.#refusals.delete(removed);
  }

  seeds(): SeedStatus[] {
    return this.#dialer.seeds();
  }

  /** A dial has reached a node, which was not greeted. */
  redial(address: string, when: "soon" | "rarely"): void {
    this.#dialer.opened(address);
    this.#dialer.ended(address);
    if (when === "soon") this.#dialer.lost(address);
    else this.#dialer.refused(address);
  }

  /** Makes requests and readiness wait for links that are about to open. */
  expectLinks(): void {
    this.#relinkedByMs = this.#context.elapsedMs() + CALLERS_MS;
  }

  /** This node has a new writer id, which peers learn only from a hello. */
  meetAllAgain(): void {
    this.roster.setWriter(this.#context.config.writer);
    for (const link of this.#links.keys()) this.#context.closeLink(link, "a new writer id");
    this.expectLinks();
  }

  dialFailed(address: string, failure: DialFailure): void {
    this.#dialer.ended(address);
    if (failure.code === "unreachable") {
      this.#dialer.failed(address, failure.isNobodyThere === true ? "empty" : "silent");
      this.#refusals.delete(address);
    } else {
      this.#dialer.failed(address);
      if (this.#dialer.isUnlisted(address)) this.#dialer.answeredByStranger(address, this.roster);
      else this.#addRefusal({ address, ...failure });
    }
  }

  linkOpened(id: LinkId, dialled: string | undefined, greeting: Greeting): void {
    if (dialled !== undefined) {
      this.#dialer.opened(dialled);
      const dial = this.#dialer.ended(dialled);
      // The other end gets no hello, so it keeps its link too.
      if (dial && this.#hasWorkedSince(dial.node, dial.begunAtMs)) {
        return this.#context.closeLink(id, "a second link between the same two nodes");
      }
    }
    const isUnlisted = dialled !== undefined && this.#dialer.isUnlisted(dialled);
    const { heartbeatIntervalMs: intervalMs, suspectFloorMs: floorMs } = this.#context.limits;
    this.#links.set(id, {
      id,
      dialled,
      silence: new SilenceMeter(this.#context.elapsedMs(), { intervalMs, floorMs }),
      openedAtMs: this.#context.elapsedMs(),
      roundTripsMs: [],
      filledForMs: greeting.filledForMs,
      withheld: isUnlisted ? greeting : undefined,
      hello: undefined,
      peer: undefined,
      received: undefined,
      silentSinceMs: undefined,
      isOverdue: false,
      isRefused: false,
    });
    if (!isUnlisted) this.#greet(id, greeting);
  }

  #greet(id: LinkId, { hlc, filledForMs }: Greeting): void {
    const { config } = this.#context;
    this.#context.send(id, {
      type: "hello",
      protocolMin: PROTOCOL_MIN,
      protocolMax: PROTOCOL_MAX,
      digestVersion: DIGEST_VERSION,
      cluster: config.cluster,
      member: this.roster.self,
      wallMs: this.#context.wallMs(),
      hlc,
      memberSums: this.roster.sums(),
      adminUrl: config.adminUrl,
      filledForMs,
      idKeyHashes: config.idKeyHashes,
      readsRanges: true,
      readsNotes: true,
      isDiskless: (config.durability ?? "none") === "none" || undefined,
      upgrade: NO_UPGRADE,
      zone: config.zone,
      doubts: this.doubts,
    });
  }

  #hasWorkedSince(peer: NodeId, sinceMs: Millis): boolean {
    const link = this.#linkTo(peer);
    return link !== undefined && (link.silence.heardAtMs > sinceMs || !this.#isStuck(link));
  }

  /**
   * Whether a heartbeat is overdue, and not even a part of a frame has arrived. A transport that
   * counts no bytes cannot tell that from a slow transfer, so its links are never stuck.
   */
  #isStuck(link: Link): boolean {
    this.#countReceived(link);
    const forMs = link.received ? this.awakeMs - link.received.awakeMs : 0;
    // The peer sends at its next tick, and this node counts at its own next tick.
    return forMs > this.#context.limits.heartbeatIntervalMs + 2 * TICK_MS;
  }

  #countReceived(link: Link): void {
    const bytes = this.#context.receivedBytes?.(link.id);
    if (bytes === undefined || bytes === link.received?.bytes) return;
    link.received = { bytes, awakeMs: this.awakeMs };
  }

  /** Returns the peer if the hello is accepted. */
  onHello(id: LinkId, hello: HelloMessage): Greeted | undefined {
    const link = this.#links.get(id);
    if (!link || link.peer !== undefined) return undefined;
    if (!this.#greetIfSought(link, hello.member)) return undefined;
    link.hello = hello;
    const { roster } = this;
    const { node, writer, address } = hello.member;
    const former = roster.get(node)?.fact;
    const member = this.#admit(link, hello);
    if (!member) return undefined;
    link.peer = node;
    this.#refusals.delete(address);
    if (link.dialled !== undefined) {
      this.#dialer.answered(link.dialled, node);
      this.#refusals.delete(link.dialled);
    }
    member.isFilled = hello.filledForMs !== 0;
    member.adminUrl = hello.adminUrl;
    member.hasDisk = hello.isDiskless !== true;
    member.ignoresNotes = hello.readsNotes !== true;
    roster.heardClock(member, hello.wallMs);
    this.#hearDoubts(member, link, hello);

    const isSameProcess = former?.writer === writer;
    const older = member.link === undefined ? undefined : this.#links.get(member.link);
    const isSecond = older && isSameProcess && !this.#isStuck(older);
    if (isSecond && keepsOlderLink(older, link, roster.self.node < node)) {
      this.#context.closeLink(id, "a second link between the same two nodes");
      return undefined;
    }
    // Both ends compare the same two hellos, so they agree on which node is the elder.
    const leadMs = (hello.filledForMs ?? -1) - link.filledForMs;
    member.isElder = leadMs === 0 ? node < roster.self.node : leadMs > 0;
    roster.link(member, id);
    if (older)
      this.#context.closeLink(older.id, "replaced by another link between the same two nodes");
    this.#context.emit({ type: "link-opened", peer: node, address });
    roster.setState(member, "alive", "said hello");
    // A new process under an old name gets the old process's fact, so that it can supersede it.
    const outdated = former && !isSameProcess ? [former] : [];
    this.#dissemination.greet(id, { node, outdated, sums: hello.memberSums });
    const formerWriter = this.#linkedWriters.get(node);
    this.#linkedWriters.set(node, writer);
    return { peer: node, writer, formerWriter };
  }

  /** Sends a withheld hello. If a stranger has answered, it closes the link and returns false. */
  #greetIfSought(link: Link, { node, writer }: MemberFact): boolean {
    if (!link.withheld || link.dialled === undefined) return true;
    if (this.roster.get(node)?.fact.writer !== writer) {
      this.#dialer.answeredByStranger(link.dialled, this.roster);
      this.#context.closeLink(link.id, "another process has this address now");
      return false;
    }
    this.#greet(link.id, link.withheld);
    link.withheld = undefined;
    return true;
  }

  /** Returns the member that said hello, or closes the link. */
  #admit(link: Link, hello: HelloMessage): Member | undefined {
    const { config } = this.#context;
    if (hello.member.node === config.node && hello.member.writer === config.writer) {
      if (link.dialled !== undefined) this.#dialer.answeredBySelf(link.dialled);
      this.#context.closeLink(link.id, "this is the node itself");
      return undefined;
    }
    const refusal = incompatibility(hello, config, this.clock.latest(this.#context.wallMs()));
    const member = refusal ? undefined : this.roster.meet(hello.member);
    const detail = "the cluster has as many members as `membersMax` allows";
    if (!member) this.refuse(link.id, refusal ?? { code: "members-full", detail });
    return member;
  }

  /** Returns the member if this was its link. */
  linkClosed(id: LinkId, reason: string): Member | undefined {
    const link = this.#links.get(id);
    if (!link) return undefined;
    this.#links.delete(id);
    this.#roundTripMsMax = undefined;
    if (link.dialled !== undefined) this.#dialer.failed(link.dialled);
    const member = this.#memberAt(link);
    if (member?.link !== id) return undefined;
    this.roster.link(member, undefined);
    if (this.frameAgeMs > this.#context.limits.suspectFloorMs) {
      const awakeAtMs = this.stallMs > 0 ? this.#context.elapsedMs() : this.#lastStall.endedAtMs;
      this.#relinkedByMs = awakeAtMs + CALLERS_MS;
    }
    this.#context.emit({ type: "link-closed", peer: member.fact.node, reason });
    if (!link.isRefused) this.#dialer.lost(member.fact.address);
    return member;
  }

  #memberAt(link: Link | undefined): Member | undefined {
    return link?.peer === undefined ? undefined : this.roster.get(link.peer);
  }

  // Refusals

  refusals(): Refusal[] {
    return [...this.#refusals.values()];
  }

  refuse(id: LinkId, { code, detail }: Pick<Refusal, "code" | "detail">): void {
    this.#markRefused(id, { code, detail, byPeer: false });
    this.#context.send(id, { type: "refuse", code, detail });
    this.#context.closeLink(id, `refused: ${detail}`);
  }

  onRefuse(id: LinkId, { code, detail }: RefuseMessage): void {
    this.#markRefused(id, { code, detail, byPeer: true });
    this.#context.closeLink(id, `refused by the peer: ${detail}`);
  }

  #markRefused(id: LinkId, refusal: Omit<Refusal, "address">): void {
    const link = this.#links.get(id);
    const addresses = [link?.dialled, this.#memberAt(link)?.fact.address].filter(
      (address) => address !== undefined,
    );
    this.#addRefusal({ address: addresses[0] ?? link?.hello?.member.address ?? "", ...refusal });
    if (link) link.isRefused = true;
    for (const address of addresses) this.#dialer.refused(address);
  }

  #addRefusal(refusal: Refusal): void {
    setNewest(this.#refusals, refusal.address, refusal, REFUSALS_MAX);
    this.#context.emit({ type: "peer-refused", ...refusal });
  }

  // News about members

  /** Returns whether the roster has changed since the last such message. */
  onMembers(from: NodeId, facts: readonly MemberFact[]): boolean {
    const { roster } = this;
    const { self } = roster;
    const sender = roster.get(from);
    const link = this.#linkTo(from);
    // The first of these messages answers this node's hello.
    if (link?.roundTripsMs.length === 0) {
      this.noteRoundTrip(from, this.#context.elapsedMs() - link.openedAtMs);
    }
    // A sender that knows only itself and this process was alone, so its list may lack members.
    const isOfThirdParty = ({ node, writer }: MemberFact): boolean =>
      node !== from && (node !== self.node || writer !== self.writer);
    const isComplete = sender?.isFilled === true && facts.some(isOfThirdParty);
    for (const fact of facts) {
      if (fact.node === self.node) roster.hearOfSelf(fact, from);
      else this.#hearOf(fact, from);
    }
    if (sender?.link !== undefined) roster.untold.heard(sender.link, facts);
    roster.listed(isComplete);
    return roster.takeHasNews();
  }

  #hearOf(fact: MemberFact, from: NodeId): void {
    const known = this.roster.get(fact.node)?.fact;
    const isGivenUp = known
      ? known.state === "gone"
      : this.uptimeMs >= this.#context.limits.goneAfterMs;
    const isDoubt = fact.state === "suspect" || fact.state === "down";
    if (isGivenUp && isRemembered(fact) && fact.state !== "gone") {
      // The sender has the member only from its disk, and this node knows that it will not return.
      this.send(from, { type: "members", members: [{ ...fact, state: "gone" }] });
    } else if (isDoubt && known && this.roster.isTrusted(fact.node) && supersedes(fact, known)) {
      // This node reaches the suspected member, so it passes the suspicion on for it to refute.
      this.send(fact.node, { type: "members", members: [fact] });
    } else if (!known && fact.state === "left" && this.#isCachedByDns(fact.address)) {
      // Otherwise its address would pass for a silent member's, and reads for uncertain.
      this.roster.addLeaver(fact);
    } else {
      this.roster.hear(fact);
    }
  }

  #isCachedByDns(address: string): boolean {
    const isListed = this.#context.config.areMembersListed === true && this.#dialer.isSeed(address);
    return isListed && !this.roster.hasAddress(address);
  }

  onHeartbeat(from: NodeId, heartbeat: HeartbeatMessage): void {
    const { wallMs, isFilled } = heartbeat;
    const member = this.roster.get(from);
    const link = this.#linkTo(from);
    if (!member || !link) return;
    // A heartbeat that waited during a stall would set the cluster's time back by its length (P4).
    if (this.frameAgeMs === 0) this.roster.heardClock(member, wallMs);
    if (isFilled === true) member.isFilled = true;
    this.#hearDoubts(member, link, heartbeat);
  }

  #hearDoubts(
    member: Member,
    link: Link,
    { wallMs, doubts = 0 }: HelloMessage | HeartbeatMessage,
  ): void {
    this.roster.heardDoubts(member, doubts);
    const runsSinceMs = link.openedAtMs - (link.hello?.filledForMs ?? 0);
    if (doubts === 0) this.clock.heardSteady(wallMs, runsSinceMs);
  }

  onLeave(from: NodeId): void {
    const member = this.roster.get(from);
    if (member) this.roster.setState(member, "left", "it said so");
  }

  /**
   * An operator says that a node will not return. `name` is that of a member, or the address of a
   * seed or of a member that left. Has no effect while the node answers.
   */
  giveUp(name: string): void {
    this.#dialer.giveUp(name);
    const member = this.roster.get(name as NodeId);
    if (!member || member.link !== undefined || !isExpected(member.fact)) return;
    if (member.fact.state !== "alive") this.roster.setState(member, "gone", "an operator said so");
  }

  startDraining(): void {
    this.roster.startDraining();
    const message: Message = { type: "members", members: [this.roster.self] };
    for (const peer of this.roster.linked()) this.send(peer, message);
  }

  leave(): void {
    for (const link of this.#links.keys()) this.#context.send(link, { type: "leave" });
  }

  // Suspicion

  /** Any frame is a sign of life. Returns whether it revived a member. */
  heard(id: LinkId): boolean {
    const link = this.#links.get(id);
    if (!link) return false;
    link.silence.hear(this.#context.elapsedMs());
    link.silentSinceMs = undefined;
    link.isOverdue = false;
    const member = this.#memberAt(link);
    if (member?.link !== id) return false;
    const isRevived = member.fact.state === "suspect" || member.fact.state === "down";
    if (isRevived) this.roster.setState(member, "alive", "heard again");
    return isRevived;
  }

  /** A dead link stays open for seconds. A missed deadline shows it sooner. */
  markOverdue(peer: NodeId): void {
    const link = this.#linkTo(peer);
    if (link) link.isOverdue = true;
  }

  suspectLost(member: Member, reason: string): void {
    if (this.roster.giveUpOutlived(member)) return;
    if (member.fact.state === "alive") this.#suspect(member, reason);
  }

  /**
   * Suspects the peers of silent links, and returns whether there were any. A link that stays
   * silent is closed even if others reach its peer, because a path can be cut in one direction.
   */
  suspectSilent(): boolean {
    const nowMs = this.#context.elapsedMs();
    const { stallMs } = this;
    let hasSuspected = false;
    for (const link of this.#links.values()) {
      this.#countReceived(link);
      if (stallMs > 0) link.silence.forgive(stallMs, nowMs);
      if (!link.silence.isSilent(nowMs)) continue;
      const member = this.#memberAt(link);
      const isNewlySilent = link.silentSinceMs === undefined;
      link.silentSinceMs ??= nowMs;
      const isOver = nowMs - link.silentSinceMs >= this.#context.limits.suspicionMs;
      if (member?.link !== link.id || isOver) {
        this.#context.closeLink(link.id, "silent");
      } else if (isNewlySilent && member.fact.state === "alive") {
        this.#suspect(member, "silent");
        hasSuspected = true;
      }
    }
    return hasSuspected;
  }

  /** Since when a peer's link has been silent for too long, even if others still hear the peer. */
  silentSinceMs(peer: NodeId): Millis | undefined {
    return this.#linkTo(peer)?.silentSinceMs;
  }

  /** Ages members, spreads news and dials. Returns the members that are now forgotten. */
  tick(): { peer: NodeId; writer: WriterId | undefined }[] {
    const { goneAfterMs, suspicionMs } = this.#context.limits;
    const nowMs = this.#context.elapsedMs();
    const forgotten = [];
    for (const member of this.roster.members()) {
      const { node } = member.fact;
      this.#assertLink(member);
      if (isExpected(member.fact)) {
        this.#age(member, nowMs);
      } else if (nowMs - member.sinceMs >= goneAfterMs) {
        this.roster.forget(node);
        forgotten.push({ peer: node, writer: this.#linkedWriters.get(node) });
        this.#linkedWriters.delete(node);
      } else if (member.fact.state === "left" && nowMs - member.sinceMs >= suspicionMs) {
        // Its close may have been lost, and reads would wait for its answers.
        if (member.link !== undefined) this.#context.closeLink(member.link, "its node has left");
      }
    }
    this.#dissemination.tick();
    this.#dialer.tick(this.roster, (node) => {
      const link = this.#linkTo(node);
      return link !== undefined && !this.#isStuck(link);
    });
    const offsetMs = this.clockOffsetMs();
    const safe = this.isClockSafe;
    if (safe !== this.#wasClockSafe) this.#context.emit({ type: "clock-offset", offsetMs, safe });
    this.#wasClockSafe = safe;
    return forgotten;
  }

  #assertLink({ fact, link: id }: Member): void {
    if (id === undefined) return;
    const link = this.#links.get(id);
    assert(link !== undefined, "a member's link is closed", fact.node);
    assert(link.peer === fact.node, "a member's link leads to another node", fact.node);
    assert(link.hello !== undefined, "a member has not said hello on its link", fact.node);
  }

  #age(member: Member, nowMs: Millis): void {
    const { suspicionMs, goneAfterMs } = this.#context.limits;
    const { state } = member.fact;
    const reachedAtMs = Math.max(member.sinceMs, member.reachedByOthersAtMs);
    if (state === "alive" && member.link === undefined) {
      if (member.probedAtMs <= reachedAtMs) {
        if (nowMs - reachedAtMs >= HEARSAY_MS) this.#probe(member);
      } else if (nowMs - member.probedAtMs >= suspicionMs) {
        this.#suspect(member, "no peer reaches it");
      }
    } else if (state === "suspect" && nowMs - reachedAtMs >= suspicionMs) {
      this.roster.setState(member, "down", "not reached in time");
      if (member.link !== undefined) this.#context.closeLink(member.link, "its node is down");
    } else if (state === "down" && nowMs - member.sinceMs >= goneAfterMs) {
      this.roster.setState(member, "gone", "down for too long");
    }
  }

  #suspect(member: Member, reason: string): void {
    assert(member.fact.state === "alive", "only a live member can become a suspect", reason);
    this.roster.setState(member, "suspect", reason);
    this.#probe(member);
  }

  #probe(member: Member): void {
    member.probedAtMs = this.#context.elapsedMs();
    const helpers = this.#context.random.probes.shuffle(this.roster.trusted()).slice(0, PROBES_MAX);
    for (const { fact } of helpers) this.send(fact.node, { type: "probe", node: member.fact.node });
  }

  /** A node that may be a clone asks before its hello. */
  onProbe(link: LinkId, { node }: ProbeMessage): void {
    this.#context.send(link, {
      type: "probe-result",
      node,
      isReached: this.roster.isTrusted(node),
    });
  }

  onProbeResult({ node, isReached }: ProbeResultMessage): void {
    const member = this.roster.get(node);
    if (member && isReached) member.reachedByOthersAtMs = this.#context.elapsedMs();
  }
}

/**
 * If two nodes have two links, both keep the link dialled by the node with the lower name. If one
 * node dialled both links, they keep the newer.
 */
function keepsOlderLink(older: Link, newer: Link, isLowerName: boolean): boolean {
  const isOlderOurs = older.dialled !== undefined;
  return isOlderOurs !== (newer.dialled !== undefined) && isOlderOurs === isLowerName;
}

/** Why a hello is refused, if it is. Digest versions may differ. */
function incompatibility(
  hello: HelloMessage,
  config: ReplicaConfig,
  wallMs: Millis,
): { code: RefusalCode; detail: string } | undefined {
  if (hello.member.node === config.node) {
    return {
      code: "node-id",
      detail: `node id ${config.node} is taken; give each node its own \`node\``,
    };
  }
  if (hello.cluster !== config.cluster) {
    const detail = `cluster "${hello.cluster}" is not "${config.cluster}"; set \`cluster\` alike`;
    return { code: "cluster", detail };
  }
  if (hello.protocolMin > PROTOCOL_MAX || hello.protocolMax < PROTOCOL_MIN) {
    const theirs = `${hello.protocolMin} to ${hello.protocolMax}`;
    const detail = `protocol ${theirs} has none in common with ${PROTOCOL_MIN} to ${PROTOCOL_MAX}; upgrade one version at a time`;
    return { code: "protocol", detail };
  }
  if (!hello.upgrade) {
    const detail = "version 0.5 and earlier would misread this one's sessions; upgrade that node";
    return { code: "protocol", detail };
  }
  const keys = [config.idKeyHashes, hello.idKeyHashes];
  if (keys[0] && keys[1] && keys[0].exact !== keys[1].exact) {
    const isAlmost = keys[0].plain === keys[1].plain;
    const how = isAlmost ? " in blanks, quotes or letter case only" : "";
    return { code: "id-key", detail: `its \`idKey\` differs from ours${how}` };
  }
  const aheadMs = hello.wallMs - wallMs;
  if (aheadMs > config.limits.clockAheadMsMax) {
    const aheadS = Math.round(aheadMs / 1_000);
    const detail = `its clock is ${aheadS} s ahead of ours; synchronize the clocks of both machines`;
    return { code: "clock", detail };
  }
  return undefined;
}

const GAIN_MEAN = 1 / 8;
const GAIN_DEVIATION = 1 / 4;
const DEVIATIONS = 4;

/** The allowed silence is at most this many times the floor, however irregular a peer is. */
const FLOORS_MAX = 4;

/** For how long at most a link may be dead before it is closed. */
export function silentForMsMax({ suspectFloorMs, suspicionMs }: Limits): Millis {
  return FLOORS_MAX * suspectFloorMs + suspicionMs;
}

/**
 * Decides when a link has been silent for too long. Like TCP's retransmission timer (RFC 6298), it
 * allows the mean gap plus four mean deviations, plus a floor. Phi accrual would need a logarithm,
 * whose last digits differ between engines and would break replay.
 */
export class SilenceMeter {
  readonly #floorMs: Millis;
  readonly #intervalMs: Millis;
  #meanMs: Millis;
  #deviationMs: Millis = 0;
  #heardAtMs: Millis;

  /**
   * `intervalMs` is the expected gap between frames. A further `floorMs` of silence is always
   * allowed.
   */
  constructor(nowMs: Millis, bounds: { floorMs: Millis; intervalMs: Millis }) {
    this.#floorMs = bounds.floorMs;
    this.#intervalMs = bounds.intervalMs;
    this.#meanMs = bounds.intervalMs;
    this.#heardAtMs = nowMs;
  }

  get heardAtMs(): Millis {
    return this.#heardAtMs;
  }

  /** A frame arrived. */
  hear(nowMs: Millis): void {
    const gapMs = nowMs - this.#heardAtMs;
    this.#heardAtMs = nowMs;
    // Bursts say nothing about how long a healthy peer may be silent.
    if (gapMs < this.#intervalMs / 2) return;
    const error = gapMs - this.#meanMs;
    this.#meanMs += GAIN_MEAN * error;
    this.#deviationMs += GAIN_DEVIATION * (Math.abs(error) - this.#deviationMs);
  }

  /** Discounts a stall of this node, during which the peer's frames could not be read. */
  forgive(stallMs: Millis, nowMs: Millis): void {
    this.#heardAtMs = Math.min(nowMs, this.#heardAtMs + stallMs);
  }

  /** Whether the peer has been silent for too long. */
  isSilent(nowMs: Millis): boolean {
    const boundMs = this.#meanMs + DEVIATIONS * this.#deviationMs + this.#floorMs;
    return nowMs - this.#heardAtMs > Math.min(boundMs, this.#floorMs * FLOORS_MAX);
  }
}
