/**
 * Checks acknowledgements (P1): a node holds a write when it acknowledges it, and no node counts
 * more acknowledgements than were sent.
 */
import {
  type AckOutcome,
  beyond,
  type Millis,
  type NodeId,
  type VersionVector,
} from "@session-mesh/core";
import type { Ledger, SessionRecord } from "../model/ledger.js";
import type { ClusterPort, Timeline, NodePort } from "../users/node-port.js";
import { meshMs, ROUNDING_MS } from "./expiry.js";

/** A change that a request waited for. A node that acknowledges it must keep it. */
export interface AwaitedChange {
  readonly seq: number;
  /** What is known of the session that it changed. */
  readonly record: SessionRecord;
  /** The revision that it wrote; undefined for a logout. */
  readonly wrote: VersionVector | undefined;
}

export class AckChecker {
  readonly #simulator: Timeline;
  readonly #cluster: ClusterPort;
  readonly #ledger: Ledger;
  /** For each origin: its changes in order, and how many of them were checked for each peer. */
  readonly #changes = new Map<NodePort, AwaitedChange[]>();
  readonly #checked = new Map<NodePort, Map<NodePort, number>>();
  /** When each node last linked to each other node, or trusted it again. */
  readonly #trustedAtMs = new Map<NodePort, Map<NodeId, Millis>>();
  #count = 0;

  constructor(simulator: Timeline, { cluster, ledger }: { cluster: ClusterPort; ledger: Ledger }) {
    this.#simulator = simulator;
    this.#cluster = cluster;
    this.#ledger = ledger;
    ledger.onAck = (origin, acker, seq) => this.#onAck(origin, acker, seq);
    cluster.onEvent((run, event) => {
      const isBelieved = event.type === "member-changed" && event.to === "alive";
      if (event.type !== "link-opened" && !isBelieved) return;
      const peer = event.type === "link-opened" ? event.peer : event.member;
      const trusted = this.#trustedAtMs.get(run) ?? new Map<NodeId, Millis>();
      this.#trustedAtMs.set(run, trusted.set(peer, simulator.nowMs));
    });
  }

  /** How many acknowledgements were checked. */
  get count(): number {
    return this.#count;
  }

  /** Records that a request waits for a change of `origin`. */
  expect(origin: NodePort, change: AwaitedChange): void {
    const changes = this.#changes.get(origin) ?? [];
    this.#changes.set(origin, changes);
    changes.push(change);
  }

  /** Checks the outcome of a wait for acknowledgements. */
  settled(
    origin: NodePort,
    change: AwaitedChange,
    { acks, degraded, wanted }: Omit<AckOutcome, "kind"> & { readonly wanted: number | "all" },
  ): void {
    const { seq } = change;
    const { session } = change.record;
    if (!degraded && wanted !== "all" && acks < wanted) {
      const detail = `${session} is said to be kept, with ${acks} acknowledgements of ${wanted}`;
      this.#simulator.fail("P1 acks", `on ${origin.machine}: ${detail}`);
    }
    if (!degraded && wanted === "all") this.#checkAll(origin, change);
    const holding = this.#ledger.ackers({ origin, seq }).filter((acker) => {
      return !this.#ledger.wasSkipped(origin, acker, seq) || this.#isHeld(acker, change);
    });
    if (!degraded && wanted !== "all" && wanted > 0) this.#checkApart(origin, change, holding);
    if (acks <= holding.length) return;
    const detail = `${acks} acknowledgements of ${session}, and ${holding.length} hold it`;
    this.#simulator.fail("P1 acks", `on ${origin.machine}: ${detail}`);
  }

  /**
   * If a change counts as confirmed by all, every linked, unsuspected peer that stays has confirmed
   * it.
   */
  #checkAll(origin: NodePort, { record: { session }, seq }: AwaitedChange): void {
    const trustedAtMs = this.#trustedAtMs.get(origin);
    const lacking = origin.replica.status().members.find((member) => {
      const { node, state, isDraining, ackedSeq } = member;
      // A peer that became linked or trusted in this instant may have done so after the wait ended.
      if (trustedAtMs?.get(node) === this.#simulator.nowMs) return false;
      return state === "alive" && !isDraining && ackedSeq !== undefined && ackedSeq < seq;
    });
    if (!lacking) return;
    const detail = `${session} is said to be kept by all, and ${lacking.node} has not confirmed it`;
    this.#simulator.fail("P1 acks", `on ${origin.machine}: ${detail}`);
  }

  /**
   * If a peer on another computer is linked, unsuspected and stays, one such peer must have
   * confirmed.
   */
  #checkApart(origin: NodePort, { record }: AwaitedChange, holding: readonly NodePort[]): void {
    const { zone } = origin.config;
    if (zone === undefined || holding.some(({ config }) => config.zone !== zone)) return;
    const trustedAtMs = this.#trustedAtMs.get(origin);
    const { members } = origin.replica.status();
    const apart = this.#cluster.runs().find((run) => {
      const member = members.find(({ writer }) => writer === run.config.writer);
      if (run.config.zone === zone || !member?.isLinked || member.isDraining) return false;
      // The link may still be that of a former process under the same name.
      const isMutual = run.replica.status().members.some((each) => {
        return each.isLinked && each.writer === origin.config.writer && each.ackedSeq !== undefined;
      });
      const isNewlyTrusted = trustedAtMs?.get(run.node) === this.#simulator.nowMs;
      if (!isMutual || member.state !== "alive" || isNewlyTrusted) return false;
      const isShared = this.#cluster.isNameShared(run);
      return !this.#ledger.excuses.use(
        "one name: a node of another zone has not confirmed",
        isShared,
      );
    });
    if (!apart) return;
    const detail = `${record.session} is said to be kept by ${zone} alone, beside ${apart.machine}`;
    this.#simulator.fail("P1 acks", `on ${origin.machine}: ${detail}`);
  }

  /** Checks the first acknowledgement of each change by each peer, however late it comes. */
  #onAck(origin: NodePort, acker: NodePort, seq: number): void {
    const changes = this.#changes.get(origin) ?? [];
    const checked = this.#checked.get(origin) ?? new Map<NodePort, number>();
    this.#checked.set(origin, checked);
    let at = checked.get(acker) ?? 0;
    for (let change = changes[at]; change && change.seq <= seq; change = changes[(at += 1)]) {
      if (this.#ledger.wasSkipped(origin, acker, change.seq)) continue;
      this.#count += 1;
      this.#check(origin, acker, change);
    }
    checked.set(acker, at);
  }

  #check(origin: NodePort, acker: NodePort, change: AwaitedChange): void {
    if (this.#isHeld(acker, change)) return;
    const { wrote } = change;
    const { session } = change.record;
    const held = acker.replica.describe(session)?.revisions;
    const detail = `${acker.machine} confirms ${wrote?.join() ?? "the end"} of ${session}`;
    const holds = `and holds ${held?.join() ?? "nothing"}`;
    this.#simulator.fail("P1 acks", `on ${origin.machine}: ${detail} ${holds}`);
  }

  #isHeld(acker: NodePort, { record, wrote }: AwaitedChange): boolean {
    const { session } = record;
    // The name may belong to another session by now.
    if (this.#ledger.record(session) !== record) return true;
    const held = acker.replica.describe(session);
    if (!held && (wrote === undefined || this.#ledger.mayBeLoggedOut(record))) return true;
    if (held && wrote !== undefined && beyond(wrote, held.revisions).length === 0) return true;
    // An expired or dropped session is acknowledged although no node holds it.
    const { isCollected, createdAtMsMin, absoluteMs } = record.times;
    const isOver =
      Math.max(acker.wallMs(), meshMs(acker)) >= createdAtMsMin + absoluteMs - ROUNDING_MS;
    const isReplaced = held !== undefined && this.#isTakenForFormer(record, held.createdAtMs);
    return this.#ledger.excuses.use(
      "acknowledged: the session may have ended",
      isCollected || isOver || isReplaced,
    );
  }

  /** Whether `acker` holds the next session of the name, which began after the idle time of this one. */
  #isTakenForFormer({ times }: SessionRecord, createdAtMs: Millis): boolean {
    return createdAtMs >= times.createdAtMsMin + times.idleMsMin;
  }
}
