/**
 * The roster: what this node knows about each member, and how that knowledge spreads.
 *
 * Facts are ordered as in SWIM (Das, Gupta & Motivala 2002, section 4.2). A higher incarnation
 * wins, and within one incarnation the graver state, so only a member itself can refute a doubt.
 */
import { setNewest } from "../config.js";
import type { Context } from "../context.js";
import { assert } from "../errors.js";
import type { MemberState } from "../events.js";
import type { LinkId, Millis, NodeId, WriterId } from "../ids.js";
import { DOUBTS, type MemberFact, type Message } from "../messages.js";
import type { DiskQueue } from "../disk/disk-queue.js";
import { MEMBERS_RECORD } from "../disk/stored-records.js";

/** A member other than this node. Times are on the monotonic clock. */
export interface Member {
  fact: MemberFact;
  /** When it entered its current state. */
  sinceMs: Millis;
  link: LinkId | undefined;
  /** How far its wall clock is ahead of this node's monotonic clock. */
  wallLeadMs: Millis | undefined;
  clockHeardAtMs: Millis;
  readonly clockReadings: ClockReadings;
  adminUrl: string | undefined;
  /** When a peer last answered a probe with yes. */
  reachedByOthersAtMs: Millis;
  probedAtMs: Millis;
  /** When it last said hello. */
  greetedAtMs: Millis;
  /** The member has fetched the sessions that existed when it started. */
  isFilled: boolean;
  /** The member was filled before this node. If neither is filled, the lower name is the elder. */
  isElder: boolean;
  /** It said in its hello that it has storage. */
  hasDisk: boolean;
  /** The {@link DOUBTS} that the member last reported. */
  doubts: number;
}

const GRAVITY: Readonly<Record<MemberState, number>> = {
  alive: 0,
  suspect: 1,
  down: 2,
  gone: 3,
  left: 4,
};

/**
 * How far a report from another node may raise a member's incarnation. Without a bound, a report
 * could use the largest safe integer, and the member could never refute it.
 */
const LEAP_MAX = 2 ** 20;

/**
 * The highest incarnation that a hello may claim. Higher ones must remain for refuting, and peers
 * reject a roster that holds a number above 2^53 - 1.
 */
const HELLO_INCARNATION_MAX = 2 ** 52;

export function supersedes(fact: MemberFact, known: MemberFact): boolean {
  if (fact.incarnation !== known.incarnation) return fact.incarnation > known.incarnation;
  return GRAVITY[fact.state] > GRAVITY[known.state];
}

/** Whether a member may hold sessions, now or when it returns. */
export const isExpected = ({ state }: MemberFact): boolean => state !== "left" && state !== "gone";

/** A member that is known only from a disk has incarnation 0, so any live fact supersedes it. */
export const isRemembered = ({ incarnation }: MemberFact): boolean => incarnation === 0;

const isTrusted = ({ fact, link }: Member): boolean => fact.state === "alive" && link !== undefined;
const isUnlinked = ({ fact, link }: Member): boolean =>
  fact.state === "alive" && link === undefined;

export class Roster {
  /** What this node says about itself. */
  self: MemberFact;
  /**
   * The best list of members that a peer has sent. It is `complete` if that peer was filled and
   * knew the cluster before, and `partial` if it may have been alone itself.
   */
  listing: "none" | "partial" | "complete" = "none";
  /** Whether this node has had links to all live members at once, after a peer listed them. */
  hasJoined = false;
  /** When a peer last knew another process under this node's name. */
  nameSharedAtMs: Millis = Number.NEGATIVE_INFINITY;
  /** The clocks of trusted members. */
  readonly clocks: PeerClocks;
  readonly untold: UntoldFacts = new UntoldFacts();
  readonly #context: Context;
  readonly #diskQueue: DiskQueue;
  readonly #members = new Map<NodeId, Member>();
  readonly #byAddress = new Map<string, Set<Member>>();
  readonly #sums = new RosterSums();
  readonly #namesakes = new Namesakes();
  /** Cached, because every request asks for it. */
  #expectedNodes: readonly NodeId[] | undefined;
  /** The member that `hasJoined` last waited for. Caching it avoids a search for each new link. */
  #awaited: Member | undefined;
  #hasNews = false;
  /** When each node was last reported alive without counting as a member here. */
  readonly #disbelieved = new Map<NodeId, Millis>();

  constructor(context: Context, diskQueue: DiskQueue) {
    this.#context = context;
    this.#diskQueue = diskQueue;
    const { node, writer, address } = context.config;
    this.clocks = new PeerClocks(node);
    this.self = { node, writer, address, incarnation: 1, state: "alive", draining: false };
    this.#sums.replace(undefined, this.self);
  }

  // Questions

  get(node: NodeId): Member | undefined {
    return this.#members.get(node);
  }

  members(): Iterable<Member> {
    return this.#members.values();
  }

  isLinked(node: NodeId): boolean {
    return this.get(node)?.link !== undefined;
  }

  /** Linked and not suspected. */
  isTrusted(node: NodeId): boolean {
    const member = this.get(node);
    return member !== undefined && isTrusted(member);
  }

  trusted(): Member[] {
    return this.#where(isTrusted);
  }

  /** Members with a link, suspected or not. */
  linked(): NodeId[] {
    return this.#where(({ link }) => link !== undefined).map(({ fact }) => fact.node);
  }

  /** Members without a link that others say are alive. */
  unlinked(): NodeId[] {
    return this.#where(isUnlinked).map(({ fact }) => fact.node);
  }

  expected(): MemberFact[] {
    return Array.from(this.members(), ({ fact }) => fact).filter(isExpected);
  }

  /** Expected members, and unreachable processes whose names other processes have taken. */
  expectedNodes(): readonly NodeId[] {
    this.#expectedNodes ??= this.expected().map(({ node }) => node);
    const sinceMs = this.#context.elapsedMs() - this.#context.limits.goneAfterMs;
    const displaced = this.#namesakes.displaced(sinceMs);
    return displaced.length === 0 ? this.#expectedNodes : [...this.#expectedNodes, ...displaced];
  }

  /** Whether a member that was not about to leave is suspected, or has just lost its link. */
  get hasSuspects(): boolean {
    return this.#where(({ fact }) => !fact.draining).some((member) => {
      const wasLinked = Number.isFinite(member.greetedAtMs);
      return member.fact.state === "suspect" || (wasLinked && isUnlinked(member));
    });
  }

  hasWriter(writer: WriterId): boolean {
    for (const { fact } of this.#members.values()) if (fact.writer === writer) return true;
    return false;
  }

  hasAddress(address: string): boolean {
    return this.#byAddress.has(address);
  }

  /** The process that may still run at an address. */
  processAt(address: string): WriterId | undefined {
    const facts = Array.from(this.#byAddress.get(address) ?? [], ({ fact }) => fact);
    return (facts.findLast(isExpected) ?? facts.findLast(({ state }) => state === "gone"))?.writer;
  }

  /**
   * The addresses to dial. A member that left for a deploy may know no other node on its return. A
   * gone member that peers report alive may have given up on this node too (P8).
   */
  wantedAddresses(): Map<string, NodeId> {
    const wanted = new Map<string, NodeId>();
    for (const { fact } of this.members()) {
      const mayReturn = fact.state === "left" || this.#disbelieved.has(fact.node);
      const isWanted = isExpected(fact) || (mayReturn && !this.#isAddressTaken(fact));
      const isOther = fact.address !== "" && fact.address !== this.self.address;
      if (isWanted && isOther) wanted.set(fact.address, fact.node);
    }
    return wanted;
  }

  /** All facts that peers may be told. `gone` is each node's own verdict. */
  facts(): MemberFact[] {
    const others = this.#where(({ fact }) => fact.state !== "gone");
    return [this.self, ...others.map(({ fact }) => fact)];
  }

  /** Sums over these facts, for a hello. */
  sums(): readonly number[] {
    return this.#sums.inParts(partsFor(this.#members.size + 1)) ?? [];
  }

  /** The facts that a peer with these sums may lack. */
  factsUnlike(sums: readonly number[]): MemberFact[] {
    return this.#sums.unlike(sums, () => this.facts());
  }

  /** Whether a fact changed since the last call. In a large cluster, most hearsay is repetition. */
  takeHasNews(): boolean {
    const hadNews = this.#hasNews;
    this.#hasNews = false;
    return hadNews;
  }

  #where(matches: (member: Member) => boolean): Member[] {
    return [...this.#members.values()].filter(matches);
  }

  // Changes

  /** A member said hello. Returns undefined at `membersMax`. */
  meet(fact: MemberFact): Member | undefined {
    const { node, writer, address } = fact;
    const incarnation = Math.min(fact.incarnation, HELLO_INCARNATION_MAX);
    const alive: MemberFact = { ...fact, incarnation, state: "alive" };
    const member = this.get(node) ?? this.#add(alive, "said hello");
    if (member) {
      member.greetedAtMs = this.#context.elapsedMs();
      if (this.#namesakes.greeted(node, writer)) {
        this.#context.emit({ type: "node-name-taken", member: node, address });
      }
      // A new process will raise its incarnation above the old one's, so assume that it has.
      // Otherwise nodes without a link to it would go on believing that the member has left.
      const known = member.fact;
      const mustOutbid = writer !== known.writer && incarnation <= known.incarnation;
      const latest = mustOutbid ? { ...alive, incarnation: known.incarnation + 1 } : alive;
      if (supersedes(latest, known)) this.#set(member, latest, "said hello");
    }
    this.#takeAddress(alive, { isProven: true });
    return member;
  }

  /** Adds the members of the last run as down, so that they are dialled and waited for (P9). */
  remember(facts: readonly MemberFact[]): void {
    for (const fact of facts) {
      if (fact.node === this.self.node || this.get(fact.node) || this.#isAddressTaken(fact))
        continue;
      this.#add({ ...fact, incarnation: 0, state: "down", draining: false }, "remembered");
    }
  }

  /** Adds a member that left before this node met it. */
  addLeaver(fact: MemberFact): void {
    if (fact.incarnation <= LEAP_MAX) this.#add(fact, "heard from a peer");
  }

  /** Hearsay about another node. */
  hear(fact: MemberFact): void {
    this.#believe(fact);
    const state = this.get(fact.node)?.fact.state ?? "gone";
    const isPredecessor = fact.address !== "" && fact.address === this.self.address;
    if (fact.state !== "alive" || state !== "gone" || isPredecessor) return;
    const { elapsedMs, limits } = this.#context;
    setNewest(this.#disbelieved, fact.node, elapsedMs(), limits.membersMax);
  }

  #believe(fact: MemberFact): void {
    const member = this.get(fact.node);
    // If `gone` were passed on, it would reach every node except the one that could refute it.
    if (fact.state === "gone" && !(member && isRemembered(fact))) return;
    if (fact.incarnation > (member?.fact.incarnation ?? 0) + LEAP_MAX) return;
    const wouldAppear = !(member && isExpected(member.fact)) && fact.state !== "left";
    if (wouldAppear && this.#isAddressTaken(fact)) return;
    if (!member) {
      if (wouldAppear) this.#add(fact, "heard from a peer");
      return;
    }
    const known = member.fact;
    let latest = supersedes(fact, known) ? fact : known;
    // A process never stops draining.
    const isDraining = fact.writer === known.writer && (fact.draining || known.draining);
    if (isDraining && !latest.draining) latest = { ...latest, draining: true };
    if (latest !== known) this.#set(member, latest, "heard from a peer");
  }

  /** Refutes wrong hearsay about this node with a higher incarnation. */
  hearOfSelf(fact: MemberFact, accuser: NodeId): void {
    if (fact.incarnation < this.self.incarnation || isSame(fact, this.self)) return;
    if (fact.incarnation > this.self.incarnation + LEAP_MAX) return;
    if (fact.writer !== this.self.writer) this.nameSharedAtMs = this.#context.elapsedMs();
    this.#setSelf({ incarnation: fact.incarnation + 1 });
    this.untold.put(this.self);
    this.#context.emit({ type: "refuted", incarnation: this.self.incarnation, accuser });
  }

  listed(isComplete: boolean): void {
    if (this.listing !== "complete") this.listing = isComplete ? "complete" : "partial";
    this.#updateJoined();
  }

  heardClock(member: Member, wallMs: Millis): void {
    member.clockHeardAtMs = this.#context.elapsedMs();
    member.wallLeadMs = member.clockReadings.add(wallMs, member.clockHeardAtMs);
    this.#updateClock(member);
  }

  heardDoubts(member: Member, doubts: number): void {
    member.doubts = doubts;
    this.clocks.setLeapt(member.fact.node, (doubts & DOUBTS.leap) !== 0);
  }

  link(member: Member, link: LinkId | undefined): void {
    member.link = link;
    this.#updateClock(member);
    if (link !== undefined) this.#updateJoined();
  }

  setWriter(writer: WriterId): void {
    this.#setSelf({ incarnation: this.self.incarnation + 1, writer });
  }

  startDraining(): void {
    this.#setSelf({ incarnation: this.self.incarnation + 1, draining: true });
  }

  /** Records this node's own observation. */
  setState(member: Member, state: MemberState, reason: string): void {
    if (member.fact.state !== state) this.#set(member, { ...member.fact, state }, reason);
  }

  /**
   * Marks a member as gone if a later process has said hello from its address. Returns whether it
   * did.
   */
  giveUpOutlived(member: Member): boolean {
    const isOutlived = this.#othersAt(member.fact).some(
      (other) => other.greetedAtMs > member.greetedAtMs,
    );
    if (!isOutlived || !isExpected(member.fact)) return false;
    this.setState(member, "gone", "another process has taken its address");
    return true;
  }

  forget(node: NodeId): void {
    const member = this.get(node);
    if (!member) return;
    this.#members.delete(node);
    this.#reindex(member, member.fact, undefined);
    this.clocks.put(node, undefined, false);
    this.clocks.setLeapt(node, false);
    this.#namesakes.forget(node);
  }

  #add(fact: MemberFact, reason: string): Member | undefined {
    if (this.#members.size >= this.#context.limits.membersMax) {
      const [spare] = this.#where((each) => !isExpected(each.fact) || isRemembered(each.fact));
      if (!spare) return undefined;
      this.forget(spare.fact.node);
    }
    const never = Number.NEGATIVE_INFINITY;
    const member: Member = {
      fact,
      sinceMs: this.#context.elapsedMs(),
      link: undefined,
      wallLeadMs: undefined,
      clockHeardAtMs: never,
      clockReadings: new ClockReadings(this.#context.limits.heartbeatIntervalMs),
      adminUrl: undefined,
      reachedByOthersAtMs: never,
      probedAtMs: never,
      greetedAtMs: never,
      isFilled: false,
      isElder: false,
      hasDisk: false,
      doubts: 0,
    };
    assert(fact.node !== this.self.node, "this node is no member of its own roster");
    assert(!this.#members.has(fact.node), "a member is added twice", fact.node);
    this.#members.set(fact.node, member);
    this.#reindex(member, undefined, fact);
    this.#takeAddress(fact, { isProven: false });
    this.#announce(undefined, fact, reason);
    return member;
  }

  #set(member: Member, fact: MemberFact, reason: string): void {
    const before = member.fact;
    assert(fact.node === before.node, "a member changes its name", before.node);
    assert(fact.incarnation >= before.incarnation, "an incarnation goes back", fact.node);
    const nowMs = this.#context.elapsedMs();
    member.fact = fact;
    if (before.state !== fact.state) member.sinceMs = nowMs;
    this.#namesakes.replaced(before, fact, nowMs);
    this.#reindex(member, before, fact);
    this.#updateClock(member);
    this.#announce(before, fact, reason);
  }

  #setSelf(change: Partial<MemberFact>): void {
    const before = this.self;
    this.self = { ...before, ...change };
    assert(this.self.incarnation >= before.incarnation, "this node's incarnation goes back");
    assert(this.self.draining || !before.draining, "a process stops draining");
    this.#sums.replace(before, this.self);
  }

  #announce(before: MemberFact | undefined, fact: MemberFact, reason: string): void {
    const { node, incarnation, state, draining } = fact;
    this.untold.put(fact);
    if (before?.state === state && before.draining === draining) return;
    this.#context.emit({
      type: "member-changed",
      member: node,
      incarnation,
      from: before?.state,
      to: state,
      draining,
      reason,
    });
  }

  /** Updates everything that is derived from a member's fact. */
  #reindex(member: Member, before: MemberFact | undefined, after: MemberFact | undefined): void {
    const byAddress = this.#byAddress;
    if (before) byAddress.get(before.address)?.delete(member);
    if (before && byAddress.get(before.address)?.size === 0) byAddress.delete(before.address);
    if (after)
      byAddress.set(after.address, (byAddress.get(after.address) ?? new Set()).add(member));
    this.#sums.replace(before, after);
    if (after && isExpected(after)) this.#disbelieved.delete(after.node);
    this.#expectedNodes = undefined;
    this.#hasNews = true;
    this.#diskQueue.changed(MEMBERS_RECORD);
  }

  #updateClock(member: Member): void {
    const leadMs = isTrusted(member) ? member.wallLeadMs : undefined;
    this.clocks.put(member.fact.node, leadMs, member.isElder);
  }

  #updateJoined(): void {
    if (this.hasJoined || this.listing === "none") return;
    if (this.#awaited && isUnlinked(this.#awaited)) return;
    [this.#awaited] = this.#where(isUnlinked);
    this.hasJoined = this.#awaited === undefined;
  }

  /**
   * An address belongs to one process at a time, so earlier members there will not return. A hello
   * proves that. Hearsay only displaces members that are unreachable anyway.
   */
  #takeAddress(fact: MemberFact, { isProven }: { isProven: boolean }): void {
    if (fact.state !== "alive") return;
    for (const other of this.#othersAt(fact)) {
      if (other.link !== undefined || !isExpected(other.fact)) continue;
      if (other.fact.state === "alive" && !isProven) continue;
      this.setState(other, "gone", `${fact.node} has taken its address`);
    }
  }

  #isAddressTaken(fact: MemberFact): boolean {
    const isOwn = fact.address !== "" && fact.address === this.self.address;
    return isOwn || this.#othersAt(fact).some(({ link }) => link !== undefined);
  }

  #othersAt({ node, address }: MemberFact): Member[] {
    if (address === "") return [];
    return [...(this.#byAddress.get(address) ?? [])].filter(({ fact }) => fact.node !== node);
  }
}

/** How often the whole roster goes to one random peer, in case it missed a change. */
const FULL_EXCHANGE_TICKS = 120;

/** A peer that has just said hello. */
interface Newcomer {
  readonly node: NodeId;
  /** What was known of the former process with its name. */
  readonly outdated: readonly MemberFact[];
  /** The sums from its hello; undefined if its version has none. */
  readonly sums: readonly number[] | undefined;
}

/** Sends changed facts to the peers that do not have them. */
export class Dissemination {
  readonly #context: Context;
  readonly #roster: Roster;
  #ticks = 0;

  constructor(context: Context, roster: Roster) {
    this.#context = context;
    this.#roster = roster;
  }

  tick(): void {
    this.#spread(this.#roster.untold.take());
    this.#ticks += 1;
    if (this.#ticks % FULL_EXCHANGE_TICKS !== 0) return;
    const trusted = this.#roster.trusted();
    const link = trusted.length === 0 ? undefined : this.#context.random.gossip.pick(trusted).link;
    if (link !== undefined)
      this.#context.send(link, { type: "members", members: this.#roster.facts() });
  }

  /**
   * Sends a newcomer the facts that it lacks, and announces it to all peers before it gets any
   * session. Its copies may lack a write that is on its way here. The writer then knows of the
   * newcomer by the time this node acknowledges, and gives its user a version cookie (P5).
   */
  greet(link: LinkId, { node, outdated, sums }: Newcomer): void {
    const lacking = sums ? this.#roster.factsUnlike(sums) : this.#roster.facts();
    // Sent even if empty: the first such message tells a node that its roster is complete.
    this.#context.send(link, { type: "members", members: [...outdated, ...lacking] });
    this.#roster.untold.heardAll(link);
    this.#spread(this.#roster.untold.take(node));
  }

  #spread(news: News): void {
    if (news.facts.length === 0) return;
    const lackingAll: LinkId[] = [];
    for (const { link } of this.#roster.members()) {
      if (link === undefined) continue;
      const members = news.for(link);
      if (members === news.facts) lackingAll.push(link);
      else if (members.length > 0) this.#context.send(link, { type: "members", members });
    }
    const message: Message = { type: "members", members: news.facts };
    for (const link of lackingAll) this.#context.send(link, message);
  }
}

interface Untold {
  readonly fact: MemberFact;
  /** One bit for each link whose peer knows the fact, 32 to a number. */
  readonly knownBy: number[];
}

/** Changed facts that have not been sent yet, and the peers that already know them. */
class UntoldFacts {
  readonly #untold = new Map<NodeId, Untold>();
  /** The bit of each link. Reset whenever all facts have been sent. */
  #bits = new Map<LinkId, number>();

  put(fact: MemberFact): void {
    this.#untold.set(fact.node, { fact, knownBy: [] });
  }

  /** Records that the peer on `link` knows these facts, because it sent them. */
  heard(link: LinkId, facts: readonly MemberFact[]): void {
    if (this.#untold.size === 0) return;
    const bit = this.#bitOf(link);
    for (const fact of facts) {
      const untold = this.#untold.get(fact.node);
      if (untold && isSame(untold.fact, fact)) mark(untold, bit);
    }
  }

  /** The peer on `link` knows all facts. */
  heardAll(link: LinkId): void {
    if (this.#untold.size === 0) return;
    const bit = this.#bitOf(link);
    for (const untold of this.#untold.values()) mark(untold, bit);
  }

  /** Removes and returns all facts, or the one about `node`. */
  take(node?: NodeId): News {
    const isAll = node === undefined;
    const taken = isAll ? [...this.#untold.values()] : [this.#untold.get(node)];
    const news = new News(
      // `gone` is this node's own verdict, and is never sent.
      taken.filter((each) => each !== undefined && each.fact.state !== "gone") as Untold[],
      this.#bits,
    );
    if (isAll) this.#untold.clear();
    else this.#untold.delete(node);
    if (this.#untold.size === 0) this.#bits = new Map();
    return news;
  }

  #bitOf(link: LinkId): number {
    const bit = this.#bits.get(link) ?? this.#bits.size;
    this.#bits.set(link, bit);
    return bit;
  }
}

class News {
  readonly facts: readonly MemberFact[];
  readonly #untold: readonly Untold[];
  readonly #bits: ReadonlyMap<LinkId, number>;

  constructor(untold: readonly Untold[], bits: ReadonlyMap<LinkId, number>) {
    this.#untold = untold;
    this.#bits = bits;
    this.facts = untold.map(({ fact }) => fact);
  }

  /** The facts that the peer on `link` may lack. Returns `facts` itself if it may lack all. */
  for(link: LinkId): readonly MemberFact[] {
    const bit = this.#bits.get(link);
    if (bit === undefined) return this.facts;
    const [word, mask] = [bit >>> 5, 1 << (bit & 31)];
    const unknown = this.#untold.filter(({ knownBy }) => ((knownBy[word] ?? 0) & mask) === 0);
    return unknown.length === this.facts.length ? this.facts : unknown.map(({ fact }) => fact);
  }
}

function mark({ knownBy }: Untold, bit: number): void {
  const word = bit >>> 5;
  while (knownBy.length <= word) knownBy.push(0);
  knownBy[word] = (knownBy[word] as number) | (1 << (bit & 31));
}

function isSame(a: MemberFact, b: MemberFact): boolean {
  if (a.incarnation !== b.incarnation || a.state !== b.state) return false;
  return a.draining === b.draining && a.writer === b.writer && a.address === b.address;
}

/** The most parts that a roster is divided into. Their number is always a power of two. */
export const PARTS_MAX = 128;

/**
 * A roster is divided so that each part has about this many members, up to {@link PARTS_MAX} parts.
 */
const MEMBERS_PER_PART = 8;

/**
 * Sums of hashes over the facts, by part of the roster, so that two nodes can compare rosters in
 * their hellos. The hash is part of the protocol. A part looks equal by mistake once in 2^32 times,
 * which the next full exchange repairs.
 */
export class RosterSums {
  readonly #sums = new Uint32Array(PARTS_MAX);

  replace(before: MemberFact | undefined, after: MemberFact | undefined): void {
    if (before && before.state !== "gone") this.#add(before, -1);
    if (after && after.state !== "gone") this.#add(after, 1);
  }

  /** The sums for this number of parts, or undefined if it does not divide `PARTS_MAX`. */
  inParts(parts: number): readonly number[] | undefined {
    if (parts < 1 || PARTS_MAX % parts !== 0) return undefined;
    const folded = new Uint32Array(parts);
    for (let i = 0; i < PARTS_MAX; i++) {
      const part = i % parts;
      folded[part] = (folded[part] as number) + (this.#sums[i] as number);
    }
    return [...folded];
  }

  /** The facts in the parts where a peer's sums differ; all if it divides the roster differently. */
  unlike(sums: readonly number[], facts: () => MemberFact[]): MemberFact[] {
    const own = this.inParts(sums.length);
    if (!own) return facts();
    if (own.every((sum, part) => sum === sums[part])) return [];
    const isUnlike = (part: number): boolean => own[part] !== sums[part];
    return facts().filter((fact) => isUnlike(partOf(fact) % sums.length));
  }

  #add(fact: MemberFact, sign: 1 | -1): void {
    const { part, hash } = hashOf(fact);
    this.#sums[part] = (this.#sums[part] as number) + sign * hash;
  }
}

/** The number of parts for a roster of this size. */
export function partsFor(members: number): number {
  let parts = 1;
  while (parts < PARTS_MAX && parts * MEMBERS_PER_PART < members) parts *= 2;
  return parts;
}

/** A fact's part among {@link PARTS_MAX}. It depends only on the node's name. */
export const partOf = ({ node }: MemberFact): number => scramble(hashText(0, node)) % PARTS_MAX;

function hashOf(fact: MemberFact): { part: number; hash: number } {
  const { node, incarnation, state, draining, writer, address } = fact;
  const name = hashText(0, node);
  let hash = hashText(hashNumber(name, incarnation), state);
  hash = hashNumber(hashWord(hash, Number(draining)), writer);
  hash = hashText(hash, address);
  return { part: scramble(name) % PARTS_MAX, hash: scramble(hash) };
}

function hashText(from: number, text: string): number {
  let hash = from;
  for (let i = 0; i < text.length; i++) hash = hashWord(hash, text.charCodeAt(i));
  return hashWord(hash, text.length);
}

/** An integer from 0 to 2^53, in two words. */
function hashNumber(hash: number, value: number): number {
  return hashWord(hashWord(hash, value | 0), Math.floor(value / 0x1_0000_0000) | 0);
}

function hashWord(hash: number, word: number): number {
  const mixed = Math.imul(hash ^ word, 0xcc9e2d51);
  return Math.imul(mixed ^ (mixed >>> 15), 0x1b873593);
}

function scramble(hash: number): number {
  const mixed = Math.imul(hash ^ (hash >>> 16), 0x85ebca6b);
  return (mixed ^ (mixed >>> 13)) >>> 0;
}

/** How many earlier processes of a name are remembered. */
const FORMER_MAX = 8;

/** How many processes that lost their name are remembered. The oldest are dropped. */
const DISPLACED_MAX = 256;

interface Greeted {
  writer: WriterId;
  former: readonly WriterId[];
}

/**
 * Notices two live processes with one name: a process that was replaced says hello again.
 *
 * A replaced process at another address may be running beyond a partition, with sessions of its
 * own. It counts as a missing member for `goneAfterMs`.
 */
export class Namesakes {
  readonly #greeted = new Map<NodeId, Greeted>();
  /** When each displaced process lost its name. */
  readonly #displaced = new Map<WriterId, Millis>();

  /** Process `writer` said hello as `node`. Returns whether it had been replaced before. */
  greeted(node: NodeId, writer: WriterId): boolean {
    const known = this.#greeted.get(node);
    if (!known) this.#greeted.set(node, { writer, former: [] });
    if (!known || known.writer === writer) return false;
    const isBack = known.former.includes(writer);
    known.former = [known.writer, ...known.former].slice(0, FORMER_MAX);
    known.writer = writer;
    return isBack;
  }

  /** A member's fact changed, perhaps to another process. */
  replaced(before: MemberFact, after: MemberFact, nowMs: Millis): void {
    this.#displaced.delete(after.writer);
    // If the new process has the same address, the old process has ended.
    const isOver = !isExpected(before) || before.address === after.address;
    if (isOver || before.writer === after.writer) return;
    setNewest(this.#displaced, before.writer, nowMs, DISPLACED_MAX);
  }

  /** Processes that lost their name after `sinceMs`, under names that no member has. */
  displaced(sinceMs: Millis): NodeId[] {
    if (this.#displaced.size === 0) return [];
    for (const [writer, atMs] of this.#displaced) {
      if (atMs < sinceMs) this.#displaced.delete(writer);
    }
    return [...this.#displaced.keys()].map((writer) => `process ${writer}` as NodeId);
  }

  forget(node: NodeId): void {
    this.#greeted.delete(node);
  }
}

/**
 * Estimates how far a peer's clock leads this node's monotonic clock.
 *
 * A heartbeat that a partition held back makes the clock seem slow by its delay, and expired sessions
 * would return. So the estimate is the higher of the latest reading and that of the beat before.
 */
export class ClockReadings {
  /** Readings that arrive within this time are a backlog, and count as one beat. */
  readonly #beatMs: Millis;
  #beatAtMs: Millis = Number.NEGATIVE_INFINITY;
  #wallMs: Millis = Number.NEGATIVE_INFINITY;
  #leadMs: Millis = Number.NEGATIVE_INFINITY;
  #formerLeadMs: Millis = Number.NEGATIVE_INFINITY;

  constructor(heartbeatIntervalMs: Millis) {
    this.#beatMs = heartbeatIntervalMs / 2;
  }

  /** The peer has told its time. Returns the new estimate. */
  add(wallMs: Millis, nowMs: Millis): Millis {
    if (nowMs - this.#beatAtMs >= this.#beatMs) {
      this.#beatAtMs = nowMs;
      this.#formerLeadMs = this.#leadMs;
    }
    this.#leadMs = wallMs - nowMs;
    // A link delivers in order, so an earlier time than the last one means that the clock was set
    // back.
    if (wallMs < this.#wallMs) this.#formerLeadMs = this.#leadMs;
    this.#wallMs = wallMs;
    return Math.max(this.#leadMs, this.#formerLeadMs);
  }
}

/**
 * The cluster's time: the median of the clocks of this node and its trusted peers (P4).
 *
 * With an even number of clocks there are two middle ones, and their mean could be wrong for every
 * node. So the middle clock on the side of one *guide* is used. The guide is the elder of two
 * nodes, or the node with the lowest name among more. A node whose clock has leapt is the guide
 * only if all clocks have leapt.
 *
 * Each clock is stored as its lead over the monotonic clock, so setting the local wall clock does
 * not move the median. Network delay is ignored, since it is far below the margin.
 */
export class PeerClocks {
  readonly #self: NodeId;
  readonly #leadMs = new Map<NodeId, Millis>();
  readonly #sortedMs: Millis[] = [];
  readonly #elders = new Set<NodeId>();
  readonly #leapt = new Set<NodeId>();
  /** The peer that is the guide; undefined if this node is. */
  #guide: NodeId | undefined;

  constructor(self: NodeId) {
    this.#self = self;
  }

  /** Records how far a peer's clock leads. Undefined removes the peer. */
  put(peer: NodeId, leadMs: Millis | undefined, isElder: boolean): void {
    const isOther = this.#leadMs.has(peer) !== (leadMs !== undefined);
    this.#place(peer, leadMs);
    assert(this.#sortedMs.length === this.#leadMs.size, "the sorted clocks differ from the peers'");
    if (isOther || this.#elders.has(peer) !== isElder) {
      if (isElder) this.#elders.add(peer);
      else this.#elders.delete(peer);
      this.#guide = this.#findGuide();
    }
  }

  get hasAnyLeapt(): boolean {
    return this.#leapt.size > 0;
  }

  /** Records whether the clock of a peer or of this node has leapt. */
  setLeapt(node: NodeId, hasLeapt: boolean): void {
    if (this.#leapt.has(node) === hasLeapt) return;
    if (hasLeapt) this.#leapt.add(node);
    else this.#leapt.delete(node);
    this.#guide = this.#findGuide();
  }

  #findGuide(): NodeId | undefined {
    const all = [this.#self, ...this.#leadMs.keys()];
    const steady = all.filter((node) => !this.#leapt.has(node));
    const nodes = steady.length > 0 ? steady : all;
    const guide =
      all.length === 2 && nodes.length === 2
        ? nodes.find((node) => this.#elders.has(node))
        : nodes.reduce((lowest, node) => (node < lowest ? node : lowest));
    return guide === this.#self ? undefined : guide;
  }

  #place(peer: NodeId, leadMs: Millis | undefined): void {
    const beforeMs = this.#leadMs.get(peer);
    if (beforeMs === leadMs) return;
    if (beforeMs !== undefined) this.#sortedMs.splice(this.#countBelow(beforeMs), 1);
    if (leadMs === undefined) {
      this.#leadMs.delete(peer);
      return;
    }
    this.#leadMs.set(peer, leadMs);
    this.#sortedMs.splice(this.#countBelow(leadMs), 0, leadMs);
  }

  /** How far the median of all clocks is ahead of this node's. */
  offsetMs(ownLeadMs: Millis): Millis {
    const count = this.#sortedMs.length;
    const lowMs = this.#leadAt(count >> 1, ownLeadMs) - ownLeadMs;
    const highMs = this.#leadAt((count + 1) >> 1, ownLeadMs) - ownLeadMs;
    if (lowMs === highMs) return Math.round(lowMs) + 0;
    const guideLeadMs = this.#guide && this.#leadMs.get(this.#guide);
    return Math.round((guideLeadMs ?? ownLeadMs) - ownLeadMs <= lowMs ? lowMs : highMs) + 0;
  }

  /** How far this node's clock is ahead of the slowest one, or 0. */
  aheadMs(ownLeadMs: Millis): Millis {
    return Math.max(0, ownLeadMs - (this.#sortedMs[0] ?? ownLeadMs));
  }

  /** The clock at `index` among all, with this node's clock in its place. */
  #leadAt(index: number, ownLeadMs: Millis): Millis {
    const sorted = this.#sortedMs;
    const belowMs = index > 0 ? (sorted[index - 1] as Millis) : ownLeadMs;
    const aboveMs = index < sorted.length ? (sorted[index] as Millis) : Infinity;
    return Math.min(Math.max(belowMs, ownLeadMs), aboveMs);
  }

  #countBelow(leadMs: Millis): number {
    let from = 0;
    let to = this.#sortedMs.length;
    while (from < to) {
      const middle = (from + to) >> 1;
      if ((this.#sortedMs[middle] as Millis) < leadMs) from = middle + 1;
      else to = middle;
    }
    return from;
  }
}
