/**
 * The record of acknowledged writes, and of the processes that held each one. A write must survive
 * while one of them runs (P1), or while a process runs on a disk that has it (P10).
 *
 * A node counts as a holder once it sends an acknowledgement, whether or not that arrives.
 */
import {
  decodeFrame,
  type Hlc,
  type Millis,
  type SessionId,
  type VersionVector,
} from "@session-mesh/core";
import { Excuses } from "../checks/excuses.js";
import type { NodePort } from "../users/node-port.js";
import type { Network } from "../world/network.js";
import type { NodeRun } from "../world/node-run.js";

const ACK_CODES: ReadonlySet<number | undefined> = new Set([2, 4, 8]);

/** Changes above `from` up to `to`. */
interface Skipped {
  readonly from: number;
  readonly to: number;
}

const PUSH_CODE = 7;

/** A push that is longer than this has at least one item. */
const EMPTY_PUSH_BYTES_MAX = 40;

export class Ledger {
  /** The excuses that the checkers of this ledger have used. */
  readonly excuses: Excuses = new Excuses();
  readonly #records = new Map<SessionId, SessionRecord>();
  /** By origin, then by acker: the last change that it acknowledged. */
  readonly #acked = new Map<NodePort, Map<NodePort, number>>();
  /** By origin, then by acker: changes for which nothing was sent. */
  readonly #skipped = new Map<NodePort, Map<NodePort, Skipped[]>>();
  /** For each set of holders, the disks on which the write was durable when it was acknowledged. */
  readonly #disks = new Map<Set<NodePort>, Set<object>>();
  /** For each set of holders, the first change that it was made for. */
  readonly #origins = new WeakMap<Set<NodePort>, Settlement>();
  /** Called for every acknowledgement that is sent. */
  onAck: ((origin: NodePort, acker: NodePort, seq: number) => void) | undefined;
  /** Disks that were lost at some time. */
  readonly #lost = new Set<object>();
  #ackedCount = 0;
  #seesFrames = false;
  #degradedCount = 0;

  /** Whether a missing session is explained by a logout. Ask only if it would be a failure otherwise. */
  mayBeLoggedOut({ isDestroyTried }: SessionRecord): boolean {
    return this.excuses.use(
      "logout: a session is missing after its user tried to end it",
      isDestroyTried,
    );
  }

  /** Watches acknowledgements leave. */
  watch(network: Network): void {
    this.#seesFrames = true;
    network.onSend = (from, to, frame) => this.sent(from as NodeRun, to as NodeRun, frame);
  }

  /** Records that `from` holds the changes that this frame acknowledges. */
  sent(from: NodePort, to: NodePort, frame: Uint8Array): void {
    if (frame[1] === PUSH_CODE) this.#watchPush(from, to, frame);
    if (!ACK_CODES.has(frame[1])) return;
    const message = decodeFrame(frame);
    const seq =
      message.type === "ack"
        ? message.seq
        : message.type === "heartbeat" || message.type === "resume"
          ? message.haveSeq
          : 0;
    // The acknowledgements of a draining node do not count.
    if (seq > 0 && !from.isDraining) this.#hear(to, from, seq);
  }

  get ackedCount(): number {
    return this.#ackedCount;
  }

  /** Whether it watches the network, and so knows which changes a push skipped. */
  get seesFrames(): boolean {
    return this.#seesFrames;
  }

  get degradedCount(): number {
    return this.#degradedCount;
  }

  records(): Iterable<SessionRecord> {
    return this.#records.values();
  }

  record(session: SessionId): SessionRecord | undefined {
    return this.#records.get(session);
  }

  /** A session is about to be created, under an id that may say when it was made. */
  open(session: SessionId, times: Times, bornAtMs?: Millis): SessionRecord {
    const record: SessionRecord = {
      session,
      bornAtMs,
      times,
      writes: [],
      provisionals: [],
      incrementsTried: 0,
      isDestroyTried: false,
      isLogoutAnswered: false,
      endCount: 0,
      collectedAtMs: new Map(),
      destroyedOn: new Set(),
      destroyHolders: new Set(),
      regenerations: [],
    };
    this.#records.set(session, record);
    return record;
  }

  /** The acknowledgement of a write reached its user. */
  acknowledged(record: SessionRecord, write: Omit<Write, "holders">, by: Settlement): void {
    this.#ackedCount += 1;
    if (by.isDegraded) this.#degradedCount += 1;
    const holders = this.holders(by);
    this.#disks.set(holders, this.#durableOn(holders, by));
    this.#origins.set(holders, by);
    record.writes.push({ ...write, holders });
  }

  /** The acknowledgement of a destruction reached its user. */
  destroyed(record: SessionRecord, by: Settlement): void {
    const holders = this.holders(by);
    const known = this.#disks.get(record.destroyHolders) ?? [];
    const disks = new Set([...known, ...this.#durableOn(holders, by)]);
    this.#disks.set(record.destroyHolders, disks);
    if (record.destroyHolders.size === 0) this.#origins.set(record.destroyHolders, by);
    for (const holder of holders) record.destroyHolders.add(holder);
  }

  /** Forgets all sessions. */
  forget(): void {
    this.#records.clear();
  }

  /** A run began on what was on its disk. */
  restored(run: NodePort): void {
    const { disk } = run;
    if (!disk) return;
    for (const [holders, disks] of this.#disks) if (disks.has(disk)) holders.add(run);
  }

  /** A fault changed a disk. Writes that were only on it may be lost. */
  diskLost(disk: object): void {
    this.#lost.add(disk);
    for (const disks of this.#disks.values()) disks.delete(disk);
  }

  /** Whether a fault has ever changed a disk. */
  wasLost(disk: object): boolean {
    return this.#lost.has(disk);
  }

  /** The disks on which a write is durable. */
  disksOf({ holders }: Write): ReadonlySet<object> {
    return this.#disks.get(holders) ?? new Set();
  }

  /** A drain was confirmed: `peers` hold what `run` held, except its changes after `lastSeq`. */
  onDrained(run: NodePort, peers: readonly NodePort[], lastSeq: number): void {
    for (const record of this.#records.values()) {
      const all = [...record.writes.map((write) => write.holders), record.destroyHolders];
      for (const holders of all) {
        const by = this.#origins.get(holders);
        const isLater = by?.origin === run && by.seq > lastSeq;
        if (holders.has(run) && !isLater) for (const peer of peers) holders.add(peer);
      }
    }
  }

  /** Records that everything `run` holds is on its disk. */
  stored(run: NodePort): void {
    const { disk } = run;
    if (!disk || this.#lost.has(disk)) return;
    for (const [holders, disks] of this.#disks) if (holders.has(run)) disks.add(disk);
  }

  /** The runs known to hold the change `seq` of `origin`. */
  holders({ origin, seq }: Pick<Settlement, "origin" | "seq">): Set<NodePort> {
    const ackers = this.ackers({ origin, seq });
    return new Set([origin, ...ackers.filter((run) => !this.wasSkipped(origin, run, seq))]);
  }

  /** The runs that reported following `origin` beyond the change `seq`. */
  ackers({ origin, seq }: Pick<Settlement, "origin" | "seq">): NodePort[] {
    const acked = [...(this.#acked.get(origin) ?? [])];
    return acked.flatMap(([run, ackedSeq]) => (ackedSeq >= seq ? [run] : []));
  }

  /**
   * Whether `origin` never pushed this change to `acker`, because a later push includes it or an
   * audit has to bring it. In the second case, no acknowledgement confirms the change.
   */
  wasSkipped(origin: NodePort, acker: NodePort, seq: number): boolean {
    const skipped = this.#skipped.get(origin)?.get(acker) ?? [];
    return skipped.some(({ from, to }) => seq > from && seq <= to);
  }

  #watchPush(origin: NodePort, acker: NodePort, frame: Uint8Array): void {
    if (frame.length > EMPTY_PUSH_BYTES_MAX) return;
    const push = decodeFrame(frame);
    if (push.type !== "push" || push.items.length > 0) return;
    const byAcker = this.#skipped.get(origin) ?? new Map<NodePort, Skipped[]>();
    const skipped = { from: push.fromSeqExclusive, to: push.toSeqInclusive };
    byAcker.set(acker, [...(byAcker.get(acker) ?? []), skipped]);
    this.#skipped.set(origin, byAcker);
  }

  /**
   * The disks that have a change. A peer acknowledges only what it has stored, and the origin is
   * asked directly.
   */
  #durableOn(holders: ReadonlySet<NodePort>, { origin, seq }: Settlement): Set<object> {
    const disks = new Set<object>();
    for (const run of holders) {
      const isDurable = run.config.durability === "disk";
      const isStored = isDurable && (run !== origin || run.replica.isStored(seq));
      // A dead run may have confirmed it for a disk that has since been lost.
      const isLost = !run.isAlive && run.disk !== undefined && this.#lost.has(run.disk);
      if (run.disk && isStored && !isLost) disks.add(run.disk);
    }
    return disks;
  }

  #hear(origin: NodePort, acker: NodePort, seq: number): void {
    const acked = this.#acked.get(origin) ?? new Map<NodePort, number>();
    acked.set(acker, Math.max(seq, acked.get(acker) ?? 0));
    this.#acked.set(origin, acked);
    this.onAck?.(origin, acker, seq);
  }
}

/** How an acknowledgement came about. */
export interface Settlement {
  readonly origin: NodePort;
  readonly seq: number;
  readonly isDegraded: boolean;
}

/** Whether one of the holders is running. */
export function isHeld(holders: ReadonlySet<NodePort>): boolean {
  return [...holders].some((run) => run.isAlive);
}

/** What is known of one session's times, all by the clocks of the nodes that marked them. */
export interface Times {
  /** The latest end of a quantum that a touch may have marked, acknowledged or not. */
  touchedAtMsMax: Millis;
  createdAtMsMin: Millis;
  createdAtMsMax: Millis;
  idleMsMin: Millis;
  idleMsMax: Millis;
  readonly absoluteMs: Millis;
  /** It can reach its absolute end within the run. */
  readonly isShort: boolean;
  /** A node has dropped it after its expiry. */
  isCollected: boolean;
}

/** What a write should have left behind in the session. */
export type Trace =
  | { readonly kind: "mark"; readonly name: string }
  | { readonly kind: "push"; readonly value: string }
  | { readonly kind: "increment"; readonly by: number }
  | { readonly kind: "touch" }
  /** A write of a newer version, which this version never shows. */
  | { readonly kind: "unknown"; readonly mark: string; readonly number: number };

/** The effect of a write on its session's lifetime. Every write is a touch. */
export interface Mark {
  /** When it was made, by the clock of its node. */
  readonly markedMs: Millis;
  /**
   * The provisional sessions that its node held then. The write counts as a touch only of the
   * latest of them.
   */
  readonly follows: readonly ProvisionalSession[];
}

/** An acknowledged write. */
export interface Write extends Mark {
  readonly trace: Trace;
  /** When its user got the acknowledgement, in true time. */
  readonly acknowledgedAtMs: Millis;
  readonly holders: Set<NodePort>;
}

/** A session that was begun under an id that may live elsewhere (P9). */
export interface ProvisionalSession {
  /** The revision that began it, and its clock. */
  readonly began: VersionVector;
  readonly since: Hlc;
  /** When, by its node's time. */
  readonly atMs: Millis;
  /** The earlier writes whose session had expired by then on every clock. */
  readonly ended: readonly Write[];
}

/** Everything known of one session. */
export interface SessionRecord {
  readonly session: SessionId;
  /** When its id was made; undefined for ids that do not say. */
  readonly bornAtMs: Millis | undefined;
  readonly times: Times;
  readonly writes: Write[];
  readonly provisionals: ProvisionalSession[];
  /** All increments that any node committed, acknowledged or not: no counter may exceed them. */
  incrementsTried: number;
  /** A logout was attempted, so its writes may be gone. */
  isDestroyTried: boolean;
  /** A user logged out of it, and was answered. */
  isLogoutAnswered: boolean;
  /** How many nodes ended it, each by itself. */
  endCount: number;
  /** When each run last dropped its expired copy, in true time. */
  readonly collectedAtMs: Map<NodePort, Millis>;
  /** The runs known to have learned of its destruction. */
  readonly destroyedOn: Set<NodePort>;
  /** The runs that held an acknowledged destruction. */
  readonly destroyHolders: Set<NodePort>;
  /** When it was regenerated under another id, by the clocks of the nodes that did it. */
  readonly regenerations: Regeneration[];
}

/** The end of a session that continues under another id (M13). */
export interface Regeneration {
  readonly atMs: Millis;
  /** The runs known to hold it; empty until it is acknowledged. */
  holders: ReadonlySet<NodePort>;
}
