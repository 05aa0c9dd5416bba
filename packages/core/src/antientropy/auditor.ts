/**
 * Finding and repairing every difference between two nodes, whatever caused it (P8).
 *
 *   A ──audit(root)──────────▶ B
 *   A ◀─cells(…)────────────── B    a few, which tell a few differences of however many sessions
 *   A ──audit(root)──────────▶ B    where they do not: how much differs?
 *   A ◀─partitions(sums)────── B    empty where the roots are equal: done
 *   A ──list(…)──────────────▶ B    what A holds of what differs, or in the partitions that do
 *   A ◀─sync(…), listed(want)─ B    what A lacks, and what B lacks
 *   A ──sync(…)──────────────▶ B
 *
 * One round at a time is begun by a node; rounds of others are answered at any time.
 *
 * Not here: sums and cells (partition-sums.ts, coded-cells.ts), what is compared (audit-lists.ts,
 * list-comparison.ts), sending (sync-sender.ts), and when to audit (the replica).
 */
import type { Limits } from "../config.js";
import type { EventBody } from "../events.js";
import type { Millis, NodeId, SessionId } from "../ids.js";
import type { WholeItem } from "../session-state.js";
import {
  type AuditMessage,
  CELLS_MAX,
  type CellsMessage,
  type ListedMessage,
  type ListMessage,
  type Message,
  type PartitionsMessage,
} from "../wire/messages.js";
import type { AuditElement, PartitionSums } from "../session/digests.js";
import { cellsFor, listOf, type ListPort, listsOf } from "./audit-lists.js";
import {
  type AuditOutcome,
  type AuditRound,
  type AuditRung,
  beginRound,
  type FinishedRound,
} from "./audit-round.js";
import { ListComparison } from "./list-comparison.js";
import { SyncSender } from "./sync-sender.js";

/** Tell of two changed sessions nine times in ten. */
const CELLS_FIRST = 8;

/** What auditing needs of its replica. */
export interface AuditorPort {
  readonly limits: Limits;
  readonly sums: PartitionSums;
  elapsedMs(): Millis;
  send(peer: NodeId, message: Message): void;
  emit(event: EventBody): void;
  elementsOf(partition: number): Iterable<AuditElement>;
  elementOf(session: SessionId): AuditElement | undefined;
  unreadable(): Iterable<SessionId>;
  isUnreadable(session: SessionId): boolean;
  wholeItem(session: SessionId): WholeItem | undefined;
  /** Whether a session is dead for all that is known here: whoever lacks it does not need it. */
  isExpired(session: SessionId): boolean;
  /** The peer holds the same copy of a session, or none. */
  foundSameOrNone(peer: NodeId, session: SessionId): void;
  /** Merges a whole copy. */
  integrate(peer: NodeId, item: WholeItem): void;
  /** Whether the peer computes digests as this node does. */
  isComparable(peer: NodeId): boolean;
  /** These partitions were equal on both nodes at this moment; all of them where undefined. */
  foundEqual(peer: NodeId, differing: ReadonlySet<number> | undefined): void;
  /** Nothing can be compared with `peer`, which has sent everything that it holds. */
  gaveAll(peer: NodeId): void;
  finished(peer: NodeId, round: FinishedRound): void;
}

/** The machine. */
export class Auditor {
  readonly #port: AuditorPort;
  readonly #sender: SyncSender;
  readonly #lists: ListPort;
  readonly #comparison: ListComparison;
  #round: AuditRound | undefined;
  #rounds = 0;

  constructor(port: AuditorPort) {
    this.#port = port;
    const isFresh = ({ changedAtMs }: AuditElement): boolean =>
      port.elapsedMs() - changedAtMs < port.limits.auditGraceMs;
    this.#lists = {
      elementsOf: (partition) => port.elementsOf(partition),
      elementOf: (session) => port.elementOf(session),
      isFresh,
      unreadable: () => port.unreadable(),
      isUnreadable: (session) => port.isUnreadable(session),
    };
    this.#comparison = new ListComparison({ ...port, ...this.#lists });
    this.#sender = new SyncSender({
      limits: port.limits,
      send: (peer, message) => port.send(peer, message),
      wholeItem: (session) => port.wholeItem(session),
      drained: (peer) => this.#tryFinish(peer),
    });
  }

  get isBusy(): boolean {
    return this.#round !== undefined;
  }

  /** Begins a round; the caller sees to it that none is under way. */
  start(peer: NodeId, options: { thorough: boolean }): void {
    this.#rounds += 1;
    this.#round = beginRound({
      number: this.#rounds,
      peer,
      isThorough: options.thorough,
      startedAtMs: this.#port.elapsedMs(),
      sentBytesBefore: this.#sender.sentBytes,
    });
    if (!this.#port.isComparable(peer)) {
      this.#startIncomparable(this.#round);
      return;
    }
    this.#ask(this.#round, CELLS_FIRST);
  }

  /** Gives up a round that makes no progress. */
  tick(): void {
    const round = this.#round;
    if (!round) return;
    const idleMs = this.#port.elapsedMs() - round.progressAtMs;
    if (idleMs > this.#port.limits.auditDeadlineMs) this.#finish(round, "abandoned");
  }

  peerDown(peer: NodeId): void {
    this.#sender.peerDown(peer);
    if (this.#round?.peer === peer) this.#finish(this.#round, "abandoned");
  }

  onAudit(peer: NodeId, { round, a, b, count, cells }: AuditMessage): void {
    const { sums } = this.#port;
    const root = sums.root();
    const isEqual = root.a === a && root.b === b && count === sums.count;
    if (isEqual) this.#port.foundEqual(peer, undefined);
    if (isEqual) this.#port.send(peer, { type: "partitions", round, sums: [] });
    else if (cells === 0)
      this.#port.send(peer, { type: "partitions", round, sums: sums.toArray() });
    else this.#port.send(peer, { type: "cells", round, cells: sums.cells.first(cells) });
  }

  onCells(peer: NodeId, { round: number, cells }: CellsMessage): void {
    const round = this.#roundOf(peer, number);
    if (!round) return;
    const found = this.#port.sums.cells.differing(cells);
    if (found && found.size > 0) {
      const list = listOf(round, found, this.#lists);
      this.#port.foundEqual(peer, new Set(list.differing));
      this.#sendLists(round, "cells", [list]);
    } else if (found || !round.differing) this.#ask(round, 0);
    else if (round.cells < CELLS_MAX) this.#ask(round, Math.min(CELLS_MAX, round.cells * 2));
    else this.#sendLists(round, "lists", listsOf(round, round.differing, this.#lists));
  }

  onPartitions(peer: NodeId, { round: number, sums }: PartitionsMessage): void {
    const round = this.#roundOf(peer, number);
    if (!round) return;
    if (sums.length === 0) {
      this.#port.foundEqual(peer, undefined);
      this.#finish(round, "equal");
      return;
    }
    const differing = this.#port.sums.differing(sums);
    this.#port.foundEqual(peer, new Set(differing));
    // Who is asked for cells and sends sums again knows of no cells.
    const cells = round.differing ? 0 : cellsFor(differing.length, this.#port.sums.count);
    round.differing = differing;
    if (cells > 0) this.#ask(round, cells);
    else this.#sendLists(round, "lists", listsOf(round, differing, this.#lists));
  }

  onList(peer: NodeId, list: ListMessage): void {
    this.#port.foundEqual(peer, new Set(list.differing));
    const { surplus, wanted, lacking } = this.#comparison.compare(peer, list);
    this.#sender.enqueue(peer, surplus);
    this.#port.send(peer, { type: "listed", round: list.round, wanted, lacking });
  }

  onListed(peer: NodeId, { round: number, wanted, lacking }: ListedMessage): void {
    const round = this.#roundOf(peer, number);
    if (!round) return;
    round.listsPending -= 1;
    const isNeeded = (session: SessionId): boolean =>
      round.isThorough || !this.#comparison.isDoneWith(peer, session);
    const needed = [...wanted, ...lacking.filter(isNeeded)];
    round.sent += needed.length;
    this.#sender.enqueue(peer, needed);
    this.#tryFinish(peer);
  }

  /** Sends sessions unasked: news that the peer seems not to have heard. */
  offer(peer: NodeId, sessions: readonly SessionId[]): void {
    this.#sender.enqueue(peer, sessions);
  }

  onSync(peer: NodeId, request: number, items: readonly WholeItem[]): void {
    if (items.length === 0) return this.#port.gaveAll(peer);
    for (const item of items) this.#port.integrate(peer, item);
    this.#advance(peer, items.length);
    this.#port.send(peer, { type: "synced", request });
  }

  onSynced(peer: NodeId, request: number): void {
    this.#advance(peer, 0);
    this.#sender.onSynced(peer, request);
  }

  /** Sessions went to or fro. Before it is known what differs, they are none of the round's. */
  #advance(peer: NodeId, received: number): void {
    const round = this.#round;
    if (round?.peer !== peer || !round.isListed) return;
    round.received += received;
    round.progressAtMs = this.#port.elapsedMs();
  }

  #roundOf(peer: NodeId, number: number): AuditRound | undefined {
    const round = this.#round;
    if (round?.peer !== peer || round.number !== number) return undefined;
    round.progressAtMs = this.#port.elapsedMs();
    return round;
  }

  /** Digests of another version look all different: send everything instead of comparing. */
  #startIncomparable(round: AuditRound): void {
    if (!round.isThorough) {
      this.#finish(round, "incomparable");
      return;
    }
    const all: SessionId[] = [];
    for (const partition of this.#port.sums.partitions()) {
      for (const { session } of this.#port.elementsOf(partition)) all.push(session);
    }
    round.rung = "everything";
    round.sent = all.length;
    round.isListed = true;
    this.#sender.enqueue(round.peer, all);
    this.#tryFinish(round.peer);
  }

  /** Compares the sums over everything, and asks how they differ. */
  #ask(round: AuditRound, cells: number): void {
    const { sums } = this.#port;
    round.cells = cells;
    const { peer, number } = round;
    this.#port.send(peer, {
      type: "audit",
      round: number,
      ...sums.root(),
      count: sums.count,
      cells,
    });
  }

  #sendLists(round: AuditRound, rung: AuditRung, lists: readonly ListMessage[]): void {
    round.rung = rung;
    for (const list of lists) this.#port.send(round.peer, list);
    round.listsPending = lists.length;
    round.isListed = true;
    this.#tryFinish(round.peer);
  }

  #tryFinish(peer: NodeId): void {
    const round = this.#round;
    if (round?.peer !== peer || !round.isListed || round.listsPending > 0) return;
    if (this.#sender.isIdle(peer)) this.#finish(round, "repaired");
  }

  #finish(round: AuditRound, outcome: AuditOutcome): void {
    this.#round = undefined;
    if (round.rung === "everything" && outcome === "repaired") {
      this.#port.send(round.peer, { type: "sync", request: 0, items: [] });
    }
    const { peer, rung, sent, received, sentBytesBefore, startedAtMs } = round;
    const bytes = this.#sender.sentBytes - sentBytesBefore;
    const tookMs = this.#port.elapsedMs() - startedAtMs;
    const report = { peer, outcome, rung, sent, received, bytes, tookMs };
    this.#port.emit({ type: "audit-finished", ...report });
    this.#port.finished(peer, { outcome, isThorough: round.isThorough, startedAtMs });
  }
}
