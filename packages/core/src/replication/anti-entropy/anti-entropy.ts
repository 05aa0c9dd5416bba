/**
 * Decides when to run a round of anti-entropy (an *audit*), and with which peer: after a
 * reconnection, periodically, and when this node starts empty or with an old disk.
 *
 * A node runs one {@link Round} at a time, and answers the rounds of others at any time. During its
 * bootstrap (a *join*), it differs in two ways, so that it receives each session only once:
 *
 * - It runs rounds with several bootstrapped peers, its *donors*, at once. Each hash partition is
 *   fetched by the first round that has capacity. The other rounds compare again at the end.
 * - It answers no rounds. Bootstrapped nodes always answer, so no two nodes wait for each other.
 */
import type { Context } from "../../context.js";
import { assert } from "../../errors.js";
import { type Millis, type NodeId, PARTITION_COUNT } from "../../ids.js";
import type { Membership } from "../../members/membership.js";
import type {
  AuditMessage,
  CellsMessage,
  ComparedMessage,
  ListedMessage,
  PartitionsMessage,
  SyncMessage,
} from "../../messages.js";
import { NO_REPLY_REQUEST } from "../replicated-sessions.js";
import type { Responder } from "./responder.js";
import { type SyncDirection, SyncProofs } from "./sync-proofs.js";
import { BootstrapReport } from "./bootstrap-report.js";
import { type AuditEvent, Round, type RepairParts } from "./round.js";

/** How many peers a bootstrap fetches from at once. More would only queue up at the node. */
const DONORS_MAX = 4;

/** A finished anti-entropy round, started by either side. {@link SyncProofs} is already updated. */
export interface RoundResult {
  readonly peer: NodeId;
  /** This node has received all that the peer had. */
  readonly hasReceivedAll: boolean;
}

export class AntiEntropy {
  /** True while the node is loading sessions from its disk. No anti-entropy round starts then. */
  isLoading = false;
  readonly syncProofs: SyncProofs;
  readonly #parts: RepairParts;
  readonly #context: Context;
  readonly #membership: Membership;
  readonly #responder: Responder;
  readonly #results: RoundResult[] = [];
  /**
   * The peers that are queued for a round, and whether it must include sessions that just changed.
   */
  readonly #due = new Map<NodeId, boolean>();
  /** Peers that have not had their periodic round in this cycle. */
  #cycle: NodeId[] = [];
  readonly #rounds = new Map<NodeId, Round>();
  #roundCount = 0;
  /**
   * The running bootstrap rounds, which divide the hash partitions among themselves. The value is
   * true if the round left some partitions to another, and so must compare again at the end.
   */
  readonly #donorRounds = new Map<Round, boolean>();
  /** Each peer's latest `audit` message, held back until this node has loaded and bootstrapped. */
  readonly #deferred = new Map<NodeId, { readonly message: AuditMessage; readonly atMs: Millis }>();
  #isBootstrapped = false;
  #bootstrapReport: BootstrapReport | undefined;
  /**
   * Whether to report bootstrap progress. It is `due` only if a peer was already bootstrapped when
   * it linked, so nodes that start together report nothing.
   */
  #bootstrapReportState: "none" | "due" | "complete" = "none";

  constructor(parts: RepairParts, responder: Responder) {
    this.#parts = parts;
    this.#context = parts.context;
    this.#membership = parts.membership;
    this.#responder = responder;
    this.syncProofs = new SyncProofs(parts.context, parts.membership);
  }

  /** Whether this node is still fetching sessions, from its disk or from bootstrapped peers. */
  get isFetchingSessions(): boolean {
    return this.isLoading || this.#donorCount > 0;
  }

  /** The progress of the bootstrap, from 0 to 1; undefined unless one is running. */
  get bootstrapProgress(): number | undefined {
    return this.#bootstrapReport && this.#bootstrapReport.doneCount / PARTITION_COUNT;
  }

  get #donorCount(): number {
    if (this.#isBootstrapped) return 0;
    const peers = new Set([...this.#rounds.keys(), ...this.#due.keys()]);
    return [...peers].filter((peer) => this.#isDonor(peer)).length;
  }

  #isDonor(peer: NodeId): boolean {
    const { roster } = this.#membership;
    const canDonate = roster.isTrusted(peer) && roster.get(peer)?.isBootstrapped === true;
    return !this.#isBootstrapped && canDonate && this.#membership.links.isComparable(peer);
  }

  /** Call when the bootstrap has ended. */
  onBootstrapped(): void {
    this.#isBootstrapped = true;
    this.startNext();
  }

  // Which peer is next

  /**
   * Requests a round with a new peer. One round repairs both nodes, so only the node with the lower
   * name starts it, unless this one is bootstrapping or their digest versions differ.
   */
  peerUp(peer: NodeId): void {
    const isFirst = this.#context.config.node < peer || !this.#membership.links.isComparable(peer);
    if (this.#isDonor(peer) && this.#bootstrapReportState === "none")
      this.#bootstrapReportState = "due";
    if (isFirst || this.#isDonor(peer)) this.request(peer, { thorough: true });
  }

  /** Queues a round with `peer`. It is dropped if the peer is suspected when it would start. */
  request(peer: NodeId, { thorough }: { thorough: boolean }): void {
    this.#due.set(peer, thorough || this.#due.get(peer) === true);
    this.startNext();
  }

  /**
   * Returns whether a round since `sinceMs` has synchronized with `peer` in the direction `copies`.
   * If not, requests one, unless it is already running. Rounds can fail, so call this until it is
   * true.
   */
  require(peer: NodeId, sinceMs: Millis, copies: SyncDirection): boolean {
    if (this.syncProofs.isCompleteSince(peer, sinceMs, copies)) return true;
    // A peer with another digest version cannot be compared with, so our round would only send. Its
    // sessions arrive through the round that it starts itself.
    if (copies === "theirs" && !this.#membership.links.isComparable(peer)) return false;
    const running = this.#rounds.get(peer);
    const willProve = running?.isThorough === true && running.syncPointMs >= sinceMs;
    if (!willProve) this.request(peer, { thorough: true });
    return false;
  }

  requestWithRandomPeers(count: number): void {
    for (const peer of this.#shuffledPeers().slice(0, count))
      this.request(peer, { thorough: false });
  }

  /** Queues the next periodic round. Every peer gets one before any peer gets a second. */
  requestPeriodicRound(): void {
    this.#cycle = this.#cycle.filter((peer) => this.#membership.roster.isTrusted(peer));
    if (this.#cycle.length === 0) this.#cycle = this.#shuffledPeers();
    const peer = this.#cycle.shift();
    if (peer !== undefined) this.request(peer, { thorough: false });
  }

  /** Starts queued rounds, but only after the previous results were collected with `takeResult`. */
  startNext(): void {
    const isResultDue = (): boolean => this.#results.length > 0;
    if (this.isLoading || isResultDue()) return;
    this.#updateBootstrap();
    const hasDonors = this.#donorCount > 0;
    for (const [peer, thorough] of this.#due) {
      if (this.#rounds.size >= (hasDonors ? DONORS_MAX : 1) || isResultDue()) return;
      if (this.#rounds.has(peer) || (hasDonors && !this.#isDonor(peer))) continue;
      this.#due.delete(peer);
      if (this.#membership.roster.isTrusted(peer)) this.#start(peer, thorough || hasDonors);
    }
  }

  #shuffledPeers(): NodeId[] {
    return this.#context.random.auditOrder.shuffle(
      this.#membership.roster.trusted().map(({ info }) => info.node),
    );
  }

  #start(peer: NodeId, thorough: boolean): void {
    const round = new Round(this.#parts, peer, { thorough, syncPointMs: this.syncProofs.nowMs });
    if (!thorough && !this.#membership.links.isComparable(peer))
      return this.#closeRound(round, "incomparable");
    assert(!this.#rounds.has(peer), "a peer gets two rounds at once", peer);
    this.#rounds.set(peer, round);
    assert(this.#rounds.size <= DONORS_MAX, "too many rounds run at once", this.#rounds.size);
    if (this.#isDonor(peer)) this.#donorRounds.set(round, false);
    round.begin(++this.#roundCount);
    this.#advance(round);
  }

  // Messages

  onAudit(peer: NodeId, message: AuditMessage): void {
    if (this.isFetchingSessions)
      this.#deferred.set(peer, { message, atMs: this.#context.elapsedMs() });
    else if (this.#responder.onAudit(peer, message)) this.#recordInSync(peer);
  }

  onAnswer(
    peer: NodeId,
    message: CellsMessage | PartitionsMessage | ComparedMessage | ListedMessage,
  ): void {
    const round = this.#rounds.get(peer);
    if (!round) return;
    const hadCompared = round.knowsDifferences;
    if (message.type === "cells") round.onCells(message);
    else if (message.type === "partitions") round.onPartitions(message);
    else if (message.type === "compared") round.onCompared(message);
    else round.onListed(message);
    if (round.isEqual) this.#recordInSync(peer);
    if (!hadCompared) this.#skipPartitions(round, this.#partitionsInOtherRounds(round));
    this.#advance(round);
  }

  /** Acknowledges a `sync` message whose sessions have been merged. */
  onSync(peer: NodeId, { request, items }: SyncMessage): void {
    this.#bootstrapReport?.received(items);
    this.#rounds.get(peer)?.onSync(items);
    this.#membership.links.send(peer, { type: "synced", request });
  }

  /** Call when a peer whose digests cannot be compared with ours has sent all of its sessions. */
  onSentAll(peer: NodeId): void {
    this.syncProofs.recordCompleteRound(peer, ["theirs"]);
    this.#results.push({ peer, hasReceivedAll: true });
  }

  onSynced(peer: NodeId, request: number): void {
    this.#parts.outboxes.onSynced(peer, request);
    this.#rounds.get(peer)?.onSync([]);
    this.sent(peer);
  }

  /** Continues the round with `peer`. Call it when queued sessions were sent or confirmed. */
  sent(peer: NodeId): void {
    const round = this.#rounds.get(peer);
    if (round) this.#advance(round);
  }

  // A round's progress

  #advance(round: Round): void {
    for (let taken = round.openSlice(); taken.length > 0; taken = round.openSlice()) {
      if (!this.#donorRounds.has(round)) continue;
      for (const other of this.#donorRounds.keys()) this.#skipPartitions(other, taken);
    }
    this.#reportProgress();
    if (!round.isDone) return;
    if (this.#donorRounds.get(round) !== true) return this.#finish(round);
    // Wait for the partitions that other rounds are fetching, up to `rangeDeadlineMs`. Then compare
    // again, so that this peer supplies whatever is still missing.
    round.progressAtMs = this.#context.elapsedMs();
    if (this.#partitionsInOtherRounds(round).length > 0) return;
    this.#donorRounds.delete(round);
    round.begin(++this.#roundCount);
  }

  #partitionsInOtherRounds(round: Round): number[] {
    const sinceMs = this.#context.elapsedMs() - this.#context.limits.rangeDeadlineMs;
    const others = [...this.#donorRounds.keys()].filter((other) => other !== round);
    return others.flatMap((other) => other.openPartitions(sinceMs));
  }

  #skipPartitions(round: Round, partitions: readonly number[]): void {
    if (!this.#donorRounds.has(round)) return;
    for (const partition of partitions) {
      if (round.waiting.delete(partition)) this.#donorRounds.set(round, true);
    }
  }

  tick(): void {
    this.syncProofs.tick();
    const nowMs = this.#context.elapsedMs();
    for (const round of this.#rounds.values()) {
      const isSilent = nowMs - round.progressAtMs > this.#context.limits.auditDeadlineMs;
      if (isSilent) this.#closeRound(round, "abandoned");
      else this.#advance(round);
    }
    this.startNext();
  }

  peerDown(peer: NodeId): void {
    this.syncProofs.peerDown(peer);
    this.#deferred.delete(peer);
    this.#parts.outboxes.peerDown(peer);
    const round = this.#rounds.get(peer);
    if (round) this.#closeRound(round, "abandoned");
  }

  // Finishing a round

  /** Removes and returns the oldest result of a finished round. */
  takeResult(): RoundResult | undefined {
    return this.#results.shift();
  }

  #recordInSync(peer: NodeId): void {
    this.#parts.retention.recordComparison(peer, []);
    this.syncProofs.recordFinishedRound(peer);
    this.syncProofs.recordCompleteRound(peer, ["theirs", "ours", "ours-with-expired"]);
    this.#results.push({ peer, hasReceivedAll: true });
    if (this.#bootstrapReport && this.#isDonor(peer)) this.#bootstrapReport.isComplete = true;
  }

  #finish(round: Round): void {
    const { rung: method } = round.report();
    if (method === "everything") {
      this.#membership.links.send(round.peer, {
        type: "sync",
        request: NO_REPLY_REQUEST,
        items: [],
      });
    } else {
      this.syncProofs.recordFinishedRound(round.peer);
    }
    this.#closeRound(round, method === "none" ? "equal" : "repaired");
    // Resume the bootstrap rounds that were waiting for this one, without waiting for a tick.
    for (const other of this.#donorRounds.keys()) this.#advance(other);
  }

  #closeRound(round: Round, outcome: AuditEvent["outcome"]): void {
    const { peer } = round;
    this.#rounds.delete(peer);
    this.#donorRounds.delete(round);
    this.#context.emit({ ...round.report(), outcome });
    const isComplete = outcome === "equal" || (outcome === "repaired" && round.isThorough);
    const hasReceivedAll = isComplete && this.#membership.links.isComparable(peer);
    if (isComplete) {
      const copies: SyncDirection[] = hasReceivedAll ? ["theirs", "ours"] : ["ours"];
      if (round.isEqual || !round.hasSkippedExpired) copies.push("ours-with-expired");
      this.syncProofs.recordCompleteRound(peer, copies, round.syncPointMs);
      if (this.#bootstrapReport && this.#isDonor(peer)) this.#bootstrapReport.isComplete = true;
    }
    this.#results.push({ peer, hasReceivedAll });
  }

  // Bootstrap

  #updateBootstrap(): void {
    const donors = this.#donorCount;
    if (donors > 0) {
      if (this.#bootstrapReportState === "due")
        this.#bootstrapReport ??= new BootstrapReport(this.#context, donors);
      return;
    }
    if (this.#bootstrapReport?.isComplete) {
      this.#bootstrapReport.advance(PARTITION_COUNT, 0);
      this.#bootstrapReportState = "complete";
    }
    this.#bootstrapReport?.finish();
    this.#bootstrapReport = undefined;
    const sinceMs = this.#context.elapsedMs() - this.#context.limits.auditDeadlineMs;
    for (const [peer, { message, atMs }] of this.#deferred) {
      // Answer a held-back `audit` if it is recent. Otherwise the peer has abandoned that round, so
      // queue a new one.
      if (atMs > sinceMs) this.onAudit(peer, message);
      else this.#due.set(peer, true);
    }
    this.#deferred.clear();
  }

  #reportProgress(): void {
    const rounds = this.#bootstrapReport
      ? [...this.#rounds.values()].filter((each) => each.knowsDifferences)
      : [];
    const missing = new Set(rounds.flatMap((each) => [...each.waiting, ...each.openPartitions()]));
    if (missing.size > 0)
      this.#bootstrapReport?.advance(PARTITION_COUNT - missing.size, rounds.length);
  }
}
