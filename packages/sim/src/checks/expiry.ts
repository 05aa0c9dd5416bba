/**
 * Checks when sessions may and must expire (P4).
 *
 * A node judges and stamps by its own idea of the cluster's time. The checker knows that time
 * exactly, so it needs no slack. {@link Lifetimes.clocks} checks the time itself once the cluster
 * has healed.
 */
import { beyond, type Millis } from "@session-mesh/core";
import type { Mark, SessionRecord, Times, Write } from "../model/ledger.js";
import type { ClusterPort, Timeline, NodePort } from "../users/node-port.js";
import type { Excuses } from "./excuses.js";

/** Touches are rounded up to the idle time divided by this. */
const QUANTA_PER_IDLE = 20;

/** A run is shorter than this on every clock. */
const SHORT_LIFE_MS: Millis = 7 * 86_400_000;

/** Times are whole milliseconds at several places, each of which may round. */
export const ROUNDING_MS: Millis = 2;

/** How far a heartbeat's clock is behind when it arrives on a calm network. */
const HEARTBEAT_AGE_MS_MAX: Millis = 1_500;

/**
 * The cluster's time on one node. It is computed differently from the replica's, to expose errors.
 */
export function meshMs(run: NodePort): Millis {
  return run.wallMs() + run.replica.status().clockOffsetMs;
}

/** Further effects of a touch. */
export interface Touch {
  readonly isBirth?: boolean;
  readonly idleMs?: Millis | undefined;
}

/** The times of a session that is about to be created. */
export function timesOf(idleMs: Millis, absoluteMs: Millis): Times {
  const created = {
    createdAtMsMin: Number.POSITIVE_INFINITY,
    createdAtMsMax: Number.NEGATIVE_INFINITY,
  };
  const idle = { idleMsMin: idleMs, idleMsMax: idleMs };
  const touchedAtMsMax = Number.NEGATIVE_INFINITY;
  const isShort = absoluteMs < SHORT_LIFE_MS;
  return { touchedAtMsMax, ...created, ...idle, absoluteMs, isShort, isCollected: false };
}

/** Whether a session has been idle for so long that it has expired by every clock. */
export function hasSurelyEnded(times: Times, nowMs: Millis, clockMarginMs: Millis): boolean {
  return times.touchedAtMsMax + times.idleMsMax + 2 * clockMarginMs < nowMs;
}

/** Checks verdicts on lifetimes. */
export class Lifetimes {
  readonly #simulator: Timeline;
  readonly #cluster: ClusterPort;
  readonly #excuses: Excuses;
  /** How far the clocks with which nodes marked touches were ahead of the true time. */
  #offMsMin = Number.POSITIVE_INFINITY;
  #offMsMax = Number.NEGATIVE_INFINITY;

  constructor(simulator: Timeline, cluster: ClusterPort, excuses: Excuses) {
    this.#excuses = excuses;
    this.#simulator = simulator;
    this.#cluster = cluster;
  }

  /** Whether no touch so far was marked while some clock was beyond the margin. */
  get areMarksSound(): boolean {
    return this.#offMsMax - this.#offMsMin <= this.#cluster.limits.clockMarginMs;
  }

  /** A node touches a session, by a commit or on its own, and perhaps creates it. */
  touched(
    { session, times, provisionals }: SessionRecord,
    run: NodePort,
    options: Touch = {},
  ): Mark {
    const nowMs = meshMs(run);
    const offMs = nowMs - this.#simulator.nowMs;
    this.#offMsMin = Math.min(this.#offMsMin, offMs);
    this.#offMsMax = Math.max(this.#offMsMax, offMs);
    if (options.idleMs !== undefined) {
      times.idleMsMin = Math.min(times.idleMsMin, options.idleMs);
      times.idleMsMax = Math.max(times.idleMsMax, options.idleMs);
    }
    const quantumMs = Math.max(1, times.idleMsMax / QUANTA_PER_IDLE);
    times.touchedAtMsMax = Math.max(times.touchedAtMsMax, nowMs + quantumMs);
    if (options.isBirth === true) {
      times.createdAtMsMin = Math.min(times.createdAtMsMin, nowMs);
      times.createdAtMsMax = Math.max(times.createdAtMsMax, nowMs);
    }
    const held = provisionals.length > 0 ? run.replica.describe(session)?.revisions : undefined;
    const follows = provisionals.filter(({ began }) => beyond(began, held ?? []).length === 0);
    return { markedMs: nowMs, follows };
  }

  /** A node shows a session; `held` are the writes that it is known to hold. */
  found(
    run: NodePort,
    { session, times }: SessionRecord,
    { held, idleMs, expiresAtMs }: { held: readonly Write[]; idleMs: Millis; expiresAtMs: Millis },
  ): void {
    this.#simulator.checked("P4");
    const touchedAtMs = Math.max(...held.map((write) => write.markedMs));
    const absoluteMinMs = times.createdAtMsMin + times.absoluteMs;
    const earlyMs = Math.min(touchedAtMs + idleMs, absoluteMinMs) - expiresAtMs;
    if (earlyMs > ROUNDING_MS + this.slackMs(times)) {
      const early = `${Math.round(earlyMs)} ms before a touch held here allows`;
      this.#fail("P4 touches", run, `${session} would expire ${early}`);
    }
    const idleEndMs = times.touchedAtMsMax + idleMs;
    const absoluteEndMs = times.createdAtMsMax + times.absoluteMs;
    const endMs = Math.min(idleEndMs, absoluteEndMs);
    const lateMs = meshMs(run) - endMs;
    if (lateMs > ROUNDING_MS) {
      const late = `is readable ${Math.round(lateMs)} ms past its lifetime`;
      this.#fail("P4 late", run, `${session} ${late}`);
    }
    const aheadMs = expiresAtMs - endMs;
    if (aheadMs <= ROUNDING_MS) return;
    const ahead = `would expire ${Math.round(aheadMs)} ms after any touch allows`;
    this.#fail("P4 late", run, `${session} ${ahead}`);
  }

  /** Whether, by this node's time, a session that was touched by these writes may be over. */
  mayBeOver(run: NodePort, { session, times }: SessionRecord, writes: readonly Write[]): boolean {
    const idleMs = run.replica.describe(session)?.idleMs ?? times.idleMsMin;
    const touchedAtMs = Math.max(...writes.map((write) => write.markedMs));
    const endsAtMs = Math.min(touchedAtMs + idleMs, times.createdAtMsMin + times.absoluteMs);
    if (meshMs(run) >= endsAtMs - ROUNDING_MS - this.slackMs(times)) return true;
    return this.#excuses.use(
      "collected: a node has dropped the session as expired",
      times.isCollected,
    );
  }

  /** A shorter idle time counts from when it is set, by the clock of the node that sets it. */
  slackMs({ idleMsMin, idleMsMax }: Times): Millis {
    if (idleMsMin === idleMsMax) return 0;
    return Math.max(this.#cluster.limits.clockMarginMs, this.#offMsMax - this.#offMsMin);
  }

  /**
   * Whether a node may have forgotten a session's logout by now, because every copy has expired by
   * every clock within the margin. The node forgets by the slowest clock, which is never ahead of
   * its own.
   */
  mayBeForgotten(run: NodePort, times: Times): boolean {
    const endsAtMs = times.createdAtMsMin + times.absoluteMs;
    return run.wallMs() >= endsAtMs + 2 * run.config.limits.clockMarginMs - ROUNDING_MS;
  }

  /** Checks a session that a node reports as expired, or drops as expired. */
  expired(run: NodePort, record: SessionRecord, writes: readonly Write[]): void {
    if (writes.length === 0 || this.mayBeOver(run, record, writes)) return;
    const touchedAtMs = Math.max(...writes.map((write) => write.markedMs));
    const sinceMs = Math.round(meshMs(run) - touchedAtMs);
    this.#fail("P4 early", run, `${record.session} expired ${sinceMs} ms after a touch held here`);
  }

  /** In a healed cluster, all nodes use the median of their clocks as the time. */
  clocks(): void {
    const runs = this.#cluster.runs();
    const walls = runs.map((run) => run.wallMs()).sort((a, b) => a - b);
    const middle = (walls.length - 1) / 2;
    const medians = [walls[Math.floor(middle)], walls[Math.ceil(middle)]] as number[];
    const offsOf = (run: NodePort): Millis[] => medians.map((median) => meshMs(run) - median);
    const isNear = (offMs: Millis): boolean => Math.abs(offMs) <= HEARTBEAT_AGE_MS_MAX;
    const isShared = [0, 1].some((side) => runs.every((run) => isNear(offsOf(run)[side] ?? 0)));
    if (isShared) return;
    for (const run of runs) {
      const offMs = offsOf(run)[0] ?? 0;
      if (isNear(offMs)) continue;
      this.#fail(
        "P4 clock",
        run,
        `takes a time for now that is ${Math.round(offMs)} ms off the median`,
      );
    }
  }

  #fail(checker: string, run: NodePort, detail: string): never {
    return this.#simulator.fail(checker, `on ${run.machine}: ${detail}`);
  }
}
