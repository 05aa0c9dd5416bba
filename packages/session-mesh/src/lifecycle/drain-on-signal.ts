/**
 * Shuts down on SIGTERM without losing a session (P7). The node first reports that it is not ready,
 * while it keeps serving. Then the server closes, the mesh drains, and the process exits.
 *
 *   signal ─▶ not ready ──readinessDelayMs──▶ server closes ──▶ mesh drains ─▶ exit 0, or 1
 *                │          requests are served as always; in the second half of the delay
 *                │          responses say `Connection: close`, so that a balancer's pool empties
 *                │          by itself instead of being reset under a request
 *                └─ without live peers: no delay, since no node could take over
 *
 * Other listeners of the signal hear it after the delay, and cannot end the process before the mesh
 * has drained. If they have a delay of their own, the server stays open for that too.
 *
 * Exit code 0 means that every node that stays has confirmed all of this node's sessions. If none
 * stays, it means that the sessions are on this node's disk, or that there were none. A second
 * signal exits at once.
 */
import { type Millis, withoutSecrets } from "@session-mesh/core";
import type { CloseOutcome, Mesh } from "../node/mesh.js";
import { meshError } from "../messages/mesh-error.js";
import { type MeshOrPromise, whenStarted } from "../node/require-mesh.js";
import { requireOptions } from "../values/required.js";
import { type AnyServer, ServerCloser } from "../servers/server-closer.js";
import { FrameworkServers } from "../servers/framework-servers.js";
import { OtherListeners, ours } from "../servers/other-listeners.js";
import { awaitSuccessor } from "../node/worker-replacement.js";
import { logLine, STOP_REMEDIES } from "../messages/log-lines.js";
import { flagFrom } from "../settings/environment.js";
import { isInKubernetes } from "../values/own-name.js";
import { hasLivePeers, Successor } from "./successor.js";

/**
 * A server that `drainOnSignal` can drain although it is not a single HTTP server, such as a Redis
 * port.
 */
export interface Door {
  /** Begins to tell clients that they should reconnect elsewhere, if the protocol can say so. */
  announce(): void;
  /**
   * @internal For a port whose clients are app servers: whether one of their requests may still
   * come back to save its session. The port stays open for that long, within the deadline.
   */
  mayHaveRequests?(clients: "connected" | "all"): boolean;
  /** @internal For a server that the app's own signal listener may close. */
  readonly isListening?: boolean;
  /** Stops accepting. Resolves when all requests are answered, or at the deadline. */
  close(deadlineMs: Millis): Promise<void>;
}

/** The options of `drainOnSignal`. */
export interface DrainOnSignalOptions {
  /**
   * How long a balancer may take to notice that the node is not ready. Default: 7_000, or 5_000 with
   * a shortened `deadlineMs`.
   */
  readonly readinessDelayMs?: Millis;
  /**
   * How long the whole shutdown may take, including the delay. Default: 25_000, which begins after
   * the delay if the app's own signal listener has a delay too.
   */
  readonly deadlineMs?: Millis;
  /**
   * Whether a node with the only copy of its sessions, and no storage, waits for a successor within
   * the deadline. Default: `SESSION_MESH_DRAIN_AWAIT_SUCCESSOR`, or else true in Kubernetes if
   * another pod can find the node.
   */
  readonly awaitSuccessor?: boolean;
  /** @default ["SIGTERM", "SIGINT"] */
  readonly signals?: readonly NodeJS.Signals[];
  /** Ends the process. @default process.exit */
  readonly exit?: (code: number) => void;
  /** Receives the log line with the result of the shutdown. @default console.warn */
  readonly log?: (line: string) => void;
}

const NAMES: readonly (keyof DrainOnSignalOptions)[] = [
  "readinessDelayMs",
  "deadlineMs",
  "awaitSuccessor",
  "signals",
  "exit",
  "log",
];

/** HAProxy's default check takes up to 6 s, and Docker kills a container after 10 s. */
const READINESS_DELAY_MS: Millis = 7_000;
/** The default delay where time is short: under a shortened deadline, or after a late successor. */
const SHORT_DELAY_MS: Millis = 5_000;
const DEADLINE_MS: Millis = 25_000;
const POLL_MS: Millis = 50;

export function defaultReadinessDelayMs(deadlineMs: Millis = DEADLINE_MS): Millis {
  return deadlineMs < DEADLINE_MS ? SHORT_DELAY_MS : READINESS_DELAY_MS;
}

/** The share of the deadline that is reserved for the mesh if requests do not finish. */
const MESH_SHARE = 0.2;

/**
 * How long the signal's other listeners get after the drain, if they have no visible work left.
 */
const LISTENERS_GRACE_MS: Millis = 2_000;

/** How long before their deadline the port closes to new requests, even if the app still delays. */
const LAST_REQUESTS_MS: Millis = 2_000;

type Settled = Required<Omit<DrainOnSignalOptions, "awaitSuccessor">> & {
  readonly awaitSuccessor: boolean | undefined;
  /** The part of the delay that a wait for a successor must leave. */
  readonly delayMsMin: Millis;
  readonly isDeadlineSet: boolean;
};

/**
 * Drains the node and exits on a signal. Call it once, with the app's server, or without one where
 * the framework keeps it to itself. Returns a function that removes the signal handlers. Throws a
 * MeshError for invalid options.
 */
export function drainOnSignal(mesh: MeshOrPromise, options?: DrainOnSignalOptions): () => void;
export function drainOnSignal(
  mesh: MeshOrPromise,
  server: AnyServer | Door | undefined,
  options?: DrainOnSignalOptions,
): () => void;
export function drainOnSignal(
  given: MeshOrPromise,
  server?: AnyServer | Door | DrainOnSignalOptions,
  options: DrainOnSignalOptions = {},
): () => void {
  if (isOptions(server)) return drainOnSignal(given, undefined, server);
  let mesh: Mesh | undefined;
  const starting = whenStarted(given, "drainOnSignal", (started) => (mesh = started));
  requireOptions(options, NAMES, "drainOnSignal");
  const settled = settle(options);
  const closer = closerOf(server);
  const say = (line: string): void =>
    settled.log(`[session-mesh] ${withoutSecrets(mesh?.node ?? "starting")}: ${line}`);
  const exit = (code: number): void => {
    others.close();
    settled.exit(code);
  };
  let isLeaving = false;
  const onSignal = ours((signal: NodeJS.Signals): void => {
    if (isLeaving) {
      say(logLine("SM_SHUTDOWN_CUT_SHORT", { signal }));
      return exit(1);
    }
    isLeaving = true;
    others.hold();
    const begin = (): Promise<number> => leave(mesh as Mesh, { closer, others, say }, settled);
    (starting && !mesh ? starting.then(begin) : begin()).then(exit, (error: unknown) => {
      say(logLine("SM_SHUTDOWN_FAILED", { reason: String(error) }));
      exit(1);
    });
  });
  for (const signal of settled.signals) process.prependListener(signal, onSignal);
  const others = new OtherListeners(settled.signals);
  const detach = (): void => {
    for (const signal of settled.signals) process.off(signal, onSignal);
    others.close();
    if (closer instanceof ServerCloser || closer instanceof FrameworkServers) closer.detach();
  };
  // A shutdown closes the node itself, and goes on after that.
  void whenStarted(given, "drainOnSignal", ({ closed }) => {
    void closed.then(() => isLeaving || detach());
  });
  return detach;
}

function isOptions(value: unknown): value is DrainOnSignalOptions {
  const isPlain = typeof value === "object" && value?.constructor === Object;
  return isPlain && !("close" in value);
}

function isDoor(server: AnyServer | Door | null | undefined): server is Door {
  return typeof (server as Partial<Door> | null | undefined)?.announce === "function";
}

function closerOf(server: AnyServer | Door | undefined): Door {
  if (server === undefined) return new FrameworkServers();
  if (isDoor(server)) return server;
  requireServer(server);
  return new ServerCloser(server);
}

function requireServer(server: Partial<AnyServer> | null | undefined): void {
  if (
    typeof server?.on === "function" &&
    typeof server.close === "function" &&
    "listening" in server
  )
    return;
  throw meshError("SM_SERVER_REQUIRED", {});
}

interface Leaving {
  readonly closer: Door;
  readonly others: OtherListeners;
  say(line: string): void;
}

async function leave(
  mesh: Mesh,
  { closer, others, say }: Leaving,
  options: Settled,
): Promise<number> {
  let endsAtMs = performance.now() + options.deadlineMs;
  const leftMs = (): Millis => Math.max(0, endsAtMs - performance.now());
  const forRequestsMs = (): Millis => Math.max(0, leftMs() - options.deadlineMs * MESH_SHARE);
  const untilDelayMs = (): Millis => forRequestsMs() - options.delayMsMin;
  // A successor has this pod's settings, so without seeds it does not look for this node.
  const isAwaited = options.awaitSuccessor ?? (isInKubernetes() && mesh.hasRemotePeers);
  const successor = isAwaited && !mesh.hasStorage ? new Successor(mesh, say) : undefined;
  // The node stays ready meanwhile: a Service without other pods uses one that is terminating.
  if (successor?.isNeeded) await successor.awaitLink(untilDelayMs);
  // So does the last node, whose users have no other. Only its disk can keep what they still write.
  const isLastInUse = (): boolean =>
    mesh.hasStorage && closer.mayHaveRequests?.("connected") === true && !hasLivePeers(mesh);
  if (isLastInUse()) await waitWhile(isLastInUse, forRequestsMs);
  mesh.startLeaving();
  await awaitSuccessor(mesh, () => hasLivePeers(mesh), untilDelayMs());
  let delayedMs = 0;
  if (hasLivePeers(mesh)) {
    delayedMs = Math.min(options.readinessDelayMs, forRequestsMs());
    await sleep(delayedMs / 2);
    closer.announce();
    await sleep(delayedMs / 2);
    // A delay of 0 says that the app has stopped, so a client that has left does not come back.
    const clients = delayedMs > 0 ? "all" : "connected";
    await serveRequests(mesh, () => closer.mayHaveRequests?.(clients) === true, forRequestsMs);
  }
  const hooks = others.passOn((error) =>
    say(logLine("SM_SIGNAL_LISTENER_FAILED", { reason: String(error) })),
  );
  // A listener can begin its delay after other promises, as Nest's does.
  await new Promise((resolve) => setImmediate(resolve));
  // The balancer may check the app's own route, which has only now begun to fail.
  const isAppDelaying = (): boolean => closer.isListening === true && others.isDelaying;
  if (isAppDelaying() && !options.isDeadlineSet) endsAtMs += delayedMs;
  await serveRequests(mesh, isAppDelaying, () => Math.max(0, forRequestsMs() - LAST_REQUESTS_MS));
  // A socket that is told to leave earlier could reconnect to this server.
  mesh.sessions.watchers.stop();
  await Promise.all([closer.close(forRequestsMs()), within(forRequestsMs(), hooks)]);
  if (others.isWorking) await serveWork(mesh, others, forRequestsMs());
  await successor?.drainUntilCopied(leftMs);
  const { isSafe, line } = verdictOn(await mesh.close({ deadlineMs: leftMs() }), isAwaited);
  if (line !== undefined) say(line);
  const isFinished = await others.awaitWork(LISTENERS_GRACE_MS, leftMs());
  if (!isFinished) say(logLine("SM_SHUTDOWN_WORK_CUT_OFF", { deadlineMs: options.deadlineMs }));
  return isSafe ? others.exitCode : 1;
}

/** Drains at once, because the requests may outlast the supervisor's patience. */
async function serveRequests(
  mesh: Mesh,
  mayRun: () => boolean,
  leftMs: () => Millis,
): Promise<void> {
  if (!mayRun()) return;
  mesh.drain({ deadlineMs: leftMs() }).catch(() => {});
  await waitWhile(mayRun, leftMs);
}

async function waitWhile(holds: () => boolean, leftMs: () => Millis): Promise<void> {
  while (leftMs() > 0 && holds()) await sleep(Math.min(POLL_MS, leftMs()));
}

/** Keeps the node open for work that other listeners began, since that may use sessions. */
async function serveWork(mesh: Mesh, others: OtherListeners, deadlineMs: Millis): Promise<void> {
  // The work may outlast the supervisor's patience. `close` drains again, and reports the result.
  mesh.drain({ deadlineMs }).catch(() => {});
  // As without a node, a promise that nothing can settle any more is not waited for.
  mesh.keepProcessAlive(false);
  await others.awaitWork(0, deadlineMs);
  mesh.keepProcessAlive(true);
}

function within(deadlineMs: Millis, work: Promise<void>): Promise<void> {
  return new Promise((resolve) => {
    const timer = setTimeout(resolve, deadlineMs);
    void work.then(resolve).finally(() => clearTimeout(timer));
  });
}

/**
 * Whether the shutdown loses no session, and the line to log. There is no line if the peers hold
 * everything.
 */
function verdictOn(
  { confirmed, peers, soleHeldCount, isStored, isLast }: CloseOutcome,
  wasSuccessorAwaited: boolean,
): {
  isSafe: boolean;
  line?: string;
} {
  if (confirmed || (peers === 0 && soleHeldCount === 0)) return { isSafe: true };
  const sessions = soleHeldCount === 1 ? "1 session" : `${soleHeldCount} sessions`;
  if (isStored && isLast) {
    return { isSafe: true, line: logLine("SM_STOPPED_LAST", { sessions }) };
  }
  const reason = peers === 0 ? "no other node was reached" : "not every node confirmed in time";
  if (isStored)
    return { isSafe: false, line: logLine("SM_SESSIONS_ON_DISK_ONLY", { reason, sessions }) };
  const ifAlone = wasSuccessorAwaited ? STOP_REMEDIES.noSuccessor : STOP_REMEDIES.alone;
  const remedy = peers === 0 ? ifAlone : STOP_REMEDIES.late;
  return { isSafe: false, line: logLine("SM_SESSIONS_AT_RISK", { reason, sessions, remedy }) };
}

function settle(options: DrainOnSignalOptions): Settled {
  const settled: Settled = {
    readinessDelayMs: options.readinessDelayMs ?? defaultReadinessDelayMs(options.deadlineMs),
    delayMsMin: options.readinessDelayMs ?? SHORT_DELAY_MS,
    deadlineMs: options.deadlineMs ?? DEADLINE_MS,
    isDeadlineSet: options.deadlineMs !== undefined,
    awaitSuccessor: options.awaitSuccessor ?? flagFrom(process.env, "drain.awaitSuccessor"),
    signals: options.signals ?? ["SIGTERM", "SIGINT"],
    exit: options.exit ?? ((code) => process.exit(code)),
    log: options.log ?? ((line) => console.warn(line)),
  };
  if (typeof (settled.awaitSuccessor ?? false) !== "boolean") {
    throw meshError("SM_INVALID_OPTION", {
      option: "awaitSuccessor",
      problem: "must be true or false",
    });
  }
  const { readinessDelayMs, deadlineMs } = settled;
  const isValid = readinessDelayMs >= 0 && Number.isFinite(deadlineMs);
  if (!isValid || deadlineMs * (1 - MESH_SHARE) <= readinessDelayMs) {
    throw meshError("SM_DRAIN_DEADLINE_TOO_SHORT", { deadlineMs, readinessDelayMs });
  }
  return settled;
}

function sleep(ms: Millis): Promise<void> {
  return new Promise((resolve) => {
    setTimeout(resolve, ms);
  });
}
