/**
 * Checks the promises in the cluster that a visitor controls, and ends the run if one is broken:
 *
 * - P3: what was logged out on a node is never there again.
 * - P8: a cluster that is whole is equal within {@link CONVERGENCE_MS_MAX}.
 * - P1: by then each node has what was acknowledged, unless more servers died than acknowledged it.
 *
 * The suite's checkers cover more promises, because they know every write of their own users.
 */
import type { AckOutcome, EventBody, Millis, SessionId } from "@session-mesh/core";
import {
  type Cluster,
  CONVERGENCE_MS_MAX,
  type Network,
  type NodeRun,
  type Simulator,
} from "@session-mesh/sim";
import type { CopyLook } from "../sources/source.js";
import { lookAt } from "./copies.js";

/** The cluster to check. */
export interface Watched {
  readonly simulator: Simulator;
  readonly network: Network;
  readonly cluster: Cluster;
}

/** An acknowledged write. */
interface Answered {
  readonly writer: number;
  readonly rev: number;
  readonly deathsMax: number;
}

const LOOK_MS: Millis = 1_000;

/** How many sessions are compared at once. The others follow a second later. */
const COMPARED_MAX = 30;

/** How many logouts are remembered for each node. */
const LOGOUTS_MAX = 1_000;

export class PromiseChecker {
  readonly #watched: Watched;
  readonly #loggedOut = new WeakMap<NodeRun, Set<SessionId>>();
  /** The time of each session's last change on any node, oldest first, until it has converged. */
  readonly #changed = new Map<SessionId, Millis>();
  readonly #answered = new Map<SessionId, Answered[]>();
  /** Since when every node is up and reaches every other. */
  #wholeSinceMs: Millis = 0;
  #deaths = 0;

  constructor(watched: Watched) {
    this.#watched = watched;
    watched.cluster.onEvent((run, event) => this.#receive(run, event));
    watched.cluster.onEnd((_run, drained) => (this.#deaths += drained?.confirmed ? 0 : 1));
    this.#lookLater();
  }

  /** Records an acknowledged write. */
  answered(
    run: NodeRun,
    session: SessionId,
    { rev, acks }: { rev: number } & Pick<AckOutcome, "acks">,
  ): void {
    const answered = this.#answered.get(session) ?? [];
    answered.push({ writer: run.config.writer, rev, deathsMax: this.#deaths + acks });
    this.#answered.set(session, answered);
  }

  #receive(run: NodeRun, event: EventBody): void {
    switch (event.type) {
      case "session-destroyed": {
        const loggedOut = this.#loggedOut.get(run) ?? new Set();
        this.#loggedOut.set(run, loggedOut.add(event.session));
        const [oldest] = loggedOut;
        if (loggedOut.size > LOGOUTS_MAX && oldest) loggedOut.delete(oldest);
        return this.#touch(event.session);
      }
      case "session-created":
      case "session-committed":
      case "session-touched":
      case "session-integrated":
        if (this.#loggedOut.get(run)?.has(event.session)) {
          const detail = `on ${run.machine}: ${event.session} was logged out here, and is back`;
          this.#watched.simulator.fail("P3", detail);
        }
        return this.#touch(event.session);
    }
  }

  #touch(session: SessionId): void {
    this.#changed.delete(session);
    this.#changed.set(session, this.#watched.simulator.nowMs);
  }

  #lookLater(): void {
    this.#watched.simulator.after(LOOK_MS, () => {
      this.#look();
      this.#lookLater();
    });
  }

  #look(): void {
    const { nowMs } = this.#watched.simulator;
    if (!this.#isWhole()) this.#wholeSinceMs = nowMs;
    const settledMs = nowMs - CONVERGENCE_MS_MAX;
    if (this.#wholeSinceMs > settledMs) return;
    let compared = 0;
    for (const [session, changedAtMs] of this.#changed) {
      if (changedAtMs > settledMs || compared === COMPARED_MAX) return;
      compared += 1;
      this.#compare(session);
      this.#changed.delete(session);
      this.#answered.delete(session);
    }
  }

  #compare(session: SessionId): void {
    const { cluster, simulator } = this.#watched;
    const copies = lookAt(cluster, session);
    const texts = copies.map(({ node: _node, fingerprint: _print, ...copy }) =>
      JSON.stringify(copy),
    );
    const other = texts.findIndex((text) => text !== texts[0]);
    if (other > 0) {
      const [a, b] = [copies[0]?.node, copies[other]?.node];
      simulator.fail(
        "P8",
        `on ${b}: ${session} still differs from what ${a} has, a minute after the last fault`,
      );
    }
    const [copy] = copies;
    const lost = this.#answered.get(session)?.find((write) => copy && this.#isLost(write, copy));
    if (lost)
      simulator.fail(
        "P1",
        `${session}: write ${lost.rev} of ${lost.writer} was acknowledged, and is lost`,
      );
  }

  #isLost({ writer, rev, deathsMax }: Answered, { status, revisions = [] }: CopyLook): boolean {
    if (this.#deaths > deathsMax || status === "destroyed" || status === "expired") return false;
    const at = revisions.findIndex((value, i) => i % 2 === 0 && value === writer);
    return at < 0 || (revisions[at + 1] ?? 0) < rev;
  }

  #isWhole(): boolean {
    const { cluster, network } = this.#watched;
    const { clockMarginMs } = cluster.limits;
    const { names } = cluster;
    const areServing = names.every((name) => {
      const run = cluster.runOn(name);
      const isClockGood = Math.abs(cluster.clockOf(name).offsetMs) < clockMarginMs;
      return run && !run.isPaused && !run.isDraining && isClockGood;
    });
    return areServing && !names.some((a) => names.some((b) => network.paths.isCut(a, b)));
  }
}
