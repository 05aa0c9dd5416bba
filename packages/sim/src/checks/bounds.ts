/** Checks that memory and queues keep their limits, and that every wait keeps its deadline. */
import type { Bytes, Millis, NodeId } from "@session-mesh/core";
import type { ClusterPort, Timeline, NodePort } from "../users/node-port.js";
import type { Network } from "../world/network.js";
import type { NodeRun } from "../world/node-run.js";

const PUSH_CODE = 7;

/** Larger windows are never full in a run, so their pushes are not checked, which saves time. */
const WINDOW_BYTES_MAX: Bytes = 10_000;

export class Bounds {
  readonly #simulator: Timeline;
  readonly #cluster: ClusterPort;

  constructor(simulator: Timeline, cluster: ClusterPort) {
    this.#simulator = simulator;
    this.#cluster = cluster;
    cluster.onEvent((run, event) => {
      // Check a full queue when it refuses, because it may have drained a second later.
      if (event.type !== "limit-refused" || !isQueueLimit(event.limit)) return;
      this.#most(run, event.limit, [event.value, run.config.limits[event.limit]]);
    });
  }

  /** Checks every push. A push may start while the window has space, and may then exceed it. */
  watch(network: Network): void {
    const { pushWindowBytesMax } = this.#cluster.limits;
    if (pushWindowBytesMax > WINDOW_BYTES_MAX) return;
    const before = network.onSend;
    network.onSend = (from, to, frame) => {
      before?.(from, to, frame);
      if (frame[1] !== PUSH_CODE) return;
      const [run, peer] = [from as NodeRun, to as NodeRun];
      const { members } = run.replica.status();
      const inFlight = members.find(({ node }) => node === peer.node)?.inFlightBytes ?? 0;
      this.#most(run, "pushWindowBytesMax before a push", [inFlight, pushWindowBytesMax - 1]);
    };
  }

  /** Checks the bounds that must hold at every moment. */
  moment(): void {
    for (const run of this.#cluster.runs()) {
      this.#simulator.checked("health");
      const status = run.replica.status();
      const { limits } = run.config;
      const { sessions, logFill, members } = status;
      this.#most(run, "hotSessionsMax", [sessions.hot, limits.hotSessionsMax]);
      // The session in use is always hot, however large it is.
      if (sessions.hot > 1) this.#most(run, "hotBytesMax", [sessions.hotBytes, limits.hotBytesMax]);
      this.#most(run, "changeLogEntriesMax", [logFill.entries, 1]);
      this.#most(run, "changeLogBytesMax", [logFill.bytes, 1]);
      this.#most(run, "ackWaitersMax", [status.ackWaiterCount, limits.ackWaitersMax]);
      this.#most(run, "pullsMax", [status.pullCount, limits.pullsMax]);
      this.#most(run, "tokenWaitersMax", [status.tokenWaiterCount, limits.tokenWaitersMax]);
      this.#most(run, "membersMax", [members.length, limits.membersMax]);
    }
  }

  /** A request began to wait on this node. */
  waits(run: NodePort): void {
    const { pullCount, tokenWaiterCount } = run.replica.status();
    const { pullsMax, tokenWaitersMax } = run.config.limits;
    this.#most(run, "pullsMax", [pullCount, pullsMax]);
    this.#most(run, "tokenWaitersMax", [tokenWaiterCount, tokenWaitersMax]);
  }

  /** After the quiet phase, nothing may still be waiting. */
  queues(): void {
    for (const run of this.#cluster.runs()) {
      const { ackWaiterCount, pullCount, tokenWaiterCount, members } = run.replica.status();
      // A member that left may not be given up yet, if the news could not reach this node.
      const alive = this.#cluster.runs().map(({ node }) => node);
      const there = members.filter(({ node }) => alive.includes(node));
      const inFlightBytes = there.reduce((sum, each) => sum + (each.inFlightBytes ?? 0), 0);
      const waiting = { ackWaiterCount, pullCount, tokenWaiterCount, inFlightBytes };
      if (Object.values(waiting).every((count) => count === 0)) continue;
      this.#fail("queues are empty", run, JSON.stringify(waiting));
    }
  }

  #most(run: NodePort, limit: string, [value, max]: readonly [number, number]): void {
    if (value > max) this.#fail("bounds", run, `${limit}: ${value} is above ${max}`);
  }

  #fail(checker: string, run: NodePort, detail: string): never {
    return this.#simulator.fail(checker, `on ${run.machine}: ${detail}`);
  }
}

/** Whether a limit bounds a queue. Merging may exceed the other limits. */
function isQueueLimit(limit: string): limit is "ackWaitersMax" | "pullsMax" | "tokenWaitersMax" {
  return limit === "ackWaitersMax" || limit === "pullsMax" || limit === "tokenWaitersMax";
}

/** Deadlines are checked only once a second. */
const SLACK_MS: Millis = 1_000;

export class Deadlines {
  readonly #simulator: Timeline;
  readonly #cluster: ClusterPort;
  /** Since when each node has counted each member as down, on its monotonic clock. */
  readonly #downSinceMs = new Map<NodePort, Map<NodeId, Millis>>();

  constructor(simulator: Timeline, cluster: ClusterPort) {
    this.#simulator = simulator;
    this.#cluster = cluster;
    cluster.onEvent((run, event) => {
      if (event.type !== "member-changed") return;
      const since = this.#downSinceMs.get(run) ?? new Map<NodeId, Millis>();
      this.#downSinceMs.set(run, since);
      if (event.to !== "down") since.delete(event.member);
      else if (event.from !== "down") since.set(event.member, run.elapsedMs());
    });
  }

  /** Checks the deadlines that must hold at every moment. */
  moment(): void {
    for (const run of this.#cluster.runs()) {
      if (run.isPaused) continue;
      if (run.overdueMs !== undefined && run.overdueMs > SLACK_MS) {
        const detail = `a request waits ${Math.round(run.overdueMs)} ms past its deadline`;
        this.#simulator.fail("waits end", `on ${run.machine}: ${detail}`);
      }
      this.#checkDown(run);
    }
  }

  #checkDown(run: NodePort): void {
    const maxMs = run.config.limits.goneAfterMs + SLACK_MS;
    for (const [member, sinceMs] of this.#downSinceMs.get(run) ?? []) {
      const downMs = run.elapsedMs() - sinceMs;
      if (downMs <= maxMs) continue;
      const detail = `${member} is down for ${Math.round(downMs)} ms, and not given up`;
      this.#simulator.fail("waits end", `on ${run.machine}: ${detail}`);
    }
  }
}
