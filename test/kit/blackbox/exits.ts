/** What P7 promises of a process that is told to stop: its exit code, and how long it may take. */
import type { AppServer, Cluster } from "./cluster.js";
import type { Crowd } from "./crowd.js";
import type { Judge } from "./judge.js";

/** How long the cluster must have been quiet before a stop for its exit code to be certain. */
const QUIET_MS = 3_000;

/** The longest that a node may take to leave: `deadlineMs`, 25 s, and a moment. */
const LEAVING_MS_MAX = 27_000;

export class Exits {
  /** Since a node last became ready, one that stopped has reported that sessions may be lost. */
  isLossReported = false;
  readonly #cluster: Cluster;
  readonly #judge: Judge;
  readonly #crowd: Crowd;

  constructor(cluster: Cluster, judge: Judge, crowd: Crowd) {
    this.#cluster = cluster;
    this.#judge = judge;
    this.#crowd = crowd;
  }

  check({ name, node, leavingSinceMs }: AppServer, code: number | null): void {
    if (leavingSinceMs === undefined || code === null) return;
    const { servers, network, troubledAtMs, options } = this.#cluster;
    const { hasStorage = false, idleMs } = options;
    const tookMs = Date.now() - leavingSinceMs;
    if (tookMs > LEAVING_MS_MAX) this.#judge.violated("P7", `${name} took ${tookMs} ms to leave`);

    const isAnyStaying = servers.some(
      (other) => other.leavingSinceMs === undefined && network.isWhole(other.node, node),
    );
    const wasQuiet = !network.isCut && troubledAtMs < leavingSinceMs - QUIET_MS;
    if (code !== 0 && wasQuiet && (isAnyStaying || hasStorage)) {
      const why = isAnyStaying ? "the others stay" : "its disk has everything";
      this.#judge.violated("P7", `${name} exits ${code}, though ${why}`);
    }

    if (code !== 0) this.isLossReported = true;
    if (servers.length > 0 || hasStorage || this.isLossReported) return;
    const live = this.#crowd.visitors.filter(({ wroteAtMs }) => Date.now() - wroteAtMs < idleMs);
    if (live.length === 0) return;
    this.#judge.violated("P7", `all exit 0, though ${live.length} sessions are lost with ${name}`);
  }
}
