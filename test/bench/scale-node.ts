/** A node with users, for scale.bench.ts: `scale-node SETTINGS`. It answers each order with what it saw. */
import { createHistogram, monitorEventLoopDelay } from "node:perf_hooks";
import { setImmediate as nextIteration, setTimeout as delay } from "node:timers/promises";
import { libraryOf, lmdbOf } from "./builds.js";
import { sampleSession } from "./workload.js";

export interface Settings {
  readonly checkout: string;
  readonly port: number;
  readonly seeds: readonly string[];
  /** Users visit the sessions from 0 up to this. */
  readonly count: number;
  readonly clockMarginMs: number;
  readonly dataDir?: string;
  /** From the moment that the node listens, whether it is ready or not. */
  readonly visitsPerSecond?: number;
}

export type Order =
  /** With `endAtMs`, the sessions are idle for too long from then on. */
  | {
      readonly kind: "create";
      readonly from: number;
      readonly to: number;
      readonly endAtMs?: number;
    }
  | { readonly kind: "visit"; readonly perSecond: number }
  /** `watch` starts the figures anew. `rest` lets the memory settle first. */
  | { readonly kind: "watch" | "look" | "rest" };

/** The figures since the start or the last `watch`. */
export interface Watched {
  readonly isReady: boolean;
  readonly held: number;
  readonly watchedMs: number;
  readonly cpuMs: number;
  readonly visits: number;
  /** Visits that did not find their session. */
  readonly lost: number;
  /** From the time at which a visit was due, so that a pause counts for all that it delays. */
  readonly p99Ms: number;
  /** The same without the first seconds of the process, in which V8 has not compiled its code. */
  readonly warmP99Ms: number;
  readonly pauseMs: number;
  readonly residentBytes: number;
  readonly residentBytesMax: number;
}

const WRITING_SHARE = 0.1;
const CREATED_PER_ITERATION = 50;
const RESOLUTION_MS = 5;
const REST_MS = 12_000;
const COLD_MS = 5_000;

const settings = JSON.parse(process.argv[2] ?? "") as Settings;
const { createMesh } = await libraryOf(settings.checkout);
const { createLmdbStorage } = await lmdbOf(settings.checkout);
const pauses = monitorEventLoopDelay({ resolution: RESOLUTION_MS });
const visitMicros = createHistogram();
const warmMicros = createHistogram();
const warmAtMs = performance.now() + COLD_MS;
let since = { atMs: performance.now(), cpu: process.cpuUsage() };
let lost = 0;
let residentBytesMax = 0;

pauses.enable();
const mesh = await createMesh({
  listen: { port: settings.port },
  seeds: settings.seeds,
  secret: "0123456789abcdef".repeat(4),
  idKey: "fedcba9876543210".repeat(4),
  limits: { clockMarginMs: settings.clockMarginMs, sessionsMax: 2 * settings.count },
  ...(settings.dataDir && { storage: createLmdbStorage({ dataDir: settings.dataDir }) }),
});
if (settings.visitsPerSecond) sendVisitors(settings.visitsPerSecond);
process.on("disconnect", () => void mesh.close({ drain: false }).then(() => process.exit(0)));
process.on("message", (order: Order) => void obey(order).then(report));
report();

async function obey(order: Order): Promise<void> {
  if (order.kind === "create") await create(order);
  else if (order.kind === "visit") sendVisitors(order.perSecond);
  else if (order.kind === "rest") await delay(REST_MS);
  else if (order.kind === "watch") {
    since = { atMs: performance.now(), cpu: process.cpuUsage() };
    lost = residentBytesMax = 0;
    pauses.reset();
    visitMicros.reset();
    warmMicros.reset();
  }
}

async function create({ from, to, endAtMs }: Extract<Order, { kind: "create" }>): Promise<void> {
  for (let index = from; index < to; index++) {
    // The last use is rounded up by a twentieth of the idle time at most.
    const idleMs = endAtMs && Math.max(1, Math.floor((endAtMs - Date.now()) / 1.05));
    const session = mesh.sessions.createUnder(idOf(index), {
      isNew: true,
      ...(idleMs && { idleMs }),
    });
    session.value = sampleSession();
    const { status } = session.write({ acks: 0 });
    if (status !== "committed") throw new Error(`session ${index} was not created: ${status}`);
    if (index % CREATED_PER_ITERATION === 0) await nextIteration();
  }
}

function sendVisitors(perSecond: number): void {
  let dueAtMs = performance.now();
  setInterval(() => {
    const nowMs = performance.now();
    for (; dueAtMs <= nowMs; dueAtMs += 1_000 / perSecond) void visit(dueAtMs);
  }, RESOLUTION_MS);
}

async function visit(dueAtMs: number): Promise<void> {
  const loaded = await mesh.sessions.load(idOf(Math.floor(Math.random() * settings.count)));
  if (loaded.status !== "found" || loaded.session.value["theme"] !== "dark") {
    lost += 1;
  } else if (Math.random() < WRITING_SHARE) {
    loaded.session.value["views"] = Math.floor(dueAtMs);
    await loaded.session.commit({ touch: true });
  } else {
    loaded.session.touch();
  }
  const micros = Math.max(1, Math.round((performance.now() - dueAtMs) * 1_000));
  visitMicros.record(micros);
  if (dueAtMs >= warmAtMs) warmMicros.record(micros);
}

function idOf(index: number): string {
  return `visitor-${index}`;
}

function report(): void {
  const { hot, cold } = mesh.health().sessions;
  const { user, system } = process.cpuUsage(since.cpu);
  const residentBytes = process.memoryUsage.rss();
  residentBytesMax = Math.max(residentBytesMax, residentBytes);
  const watched: Watched = {
    isReady: mesh.readiness().ready,
    held: hot + cold,
    watchedMs: performance.now() - since.atMs,
    cpuMs: (user + system) / 1_000,
    visits: visitMicros.count,
    lost,
    p99Ms: visitMicros.percentile(99) / 1_000,
    warmP99Ms: warmMicros.percentile(99) / 1_000,
    pauseMs: Math.max(0, pauses.max / 1e6 - RESOLUTION_MS),
    residentBytes,
    residentBytesMax,
  };
  process.send?.(watched);
}

// A visit that is under way when the node closes is rejected.
process.on("unhandledRejection", (error) => {
  if (process.connected) throw error;
});
