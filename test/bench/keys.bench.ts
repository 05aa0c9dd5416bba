/**
 * GET and SET in the sidecar, beside plain Redis and beside Redis with the same guarantee.
 * Every request is for a session that is drawn at random.
 *
 * The machines first reach each other through relays that add a network's delay. When those close,
 * they connect directly, so that one set of sessions serves both measurements.
 */
import { setTimeout as pause } from "node:timers/promises";
import { commandText, Lines, type Request } from "./lines.js";
import { Network } from "./network.js";
import { informative, median, type Result } from "./result.js";
import {
  AS_INIT,
  AUTH,
  type Route,
  startPair,
  startPlainRedis,
  startReplicatedRedis,
  type Store,
  untilLinked,
} from "./set-ups.js";
import { cpuMicrosOf, SETTLE_MS } from "./workload.js";

const CLIENTS = 20;
const ROUNDS = 3;
/** Many short rounds, because the speed of a virtual machine changes from second to second. */
const LATENCY_ROUNDS = 15;
const LATENCY_ROUND_MS = 120;
const VALUE_BYTES = 300;
const VALUE = /^\$300\r\n[^]{302}$/;

/** A system that holds its sessions. */
interface Side {
  readonly name: string;
  readonly pids: readonly number[];
  readonly request: (isWrite: boolean) => Request;
  lines: Lines;
  /** Connects its machines directly. */
  leaveNetwork(): Promise<void>;
}

interface Workload {
  readonly name: string;
  readonly isWrite: boolean;
  /** How many requests a round under load has. */
  readonly count: number;
}

interface Site {
  readonly sessions: number;
  readonly route: Route;
  /** Keeps what has to be stopped in the end. */
  own<T extends { stop(): Promise<void> }>(started: T): T;
}

export async function keysBench(sessions: number): Promise<Result[]> {
  const count = Math.ceil(sessions / 3);
  const workloads: Workload[] = [
    { name: "sidecar, GET", isWrite: false, count },
    { name: "sidecar, SET with EX", isWrite: true, count },
  ];
  const network = new Network();
  const owned: { stop(): Promise<void> }[] = [];
  const own: Site["own"] = (started) => (owned.push(started), started);
  const sides: Side[] = [];
  try {
    const site: Site = { sessions, route: (port) => network.to(port), own };
    sides.push(await keysInSidecars(site));
    for (const waits of [false, true]) sides.push(await keysInRedis(site, waits));
    // Lets V8 compile the code that is measured.
    for (const workload of workloads) await processorMicros(sides, workload, 1);
    await pause(SETTLE_MS);
    const roundTripMs = await network.calibrate(own(await startPlainRedis()).port);
    console.warn(`the network adds ${roundTripMs.toFixed(2)} ms to a round trip`);
    const results: Result[] = [];
    const add = async (what: string, unit: string, of: typeof latenciesMs): Promise<void> => {
      for (const workload of workloads) {
        const name = `${workload.name}: ${what}`;
        console.warn(`  ${name}`);
        const [ours = Number.NaN, ...theirs] = await of(sides, workload);
        const peers = theirs.map((value, at) => ({ name: sides[at + 1]!.name, value }));
        results.push(...peers.map((peer) => informative({ name, unit, ours, peer })));
      }
    };
    await add("latency over the network", "ms", latenciesMs);
    for (const side of sides.slice(1)) await side.leaveNetwork();
    await network.close();
    await pause(SETTLE_MS);
    await sides[0]!.leaveNetwork();
    await add("processor time", "µs", processorMicros);
    await add("latency on loopback", "ms", latenciesMs);
    return results;
  } finally {
    for (const { lines } of sides) lines.close();
    for (const each of owned.toReversed()) await each.stop();
    await network.close();
  }
}

async function latenciesMs(sides: readonly Side[], { isWrite }: Workload): Promise<number[]> {
  const rounds = sides.map((): number[] => []);
  for (let round = 0; round < LATENCY_ROUNDS; round++) {
    for (const [at, side] of sides.entries()) {
      rounds[at]!.push(await side.lines.latencyMs(() => side.request(isWrite), LATENCY_ROUND_MS));
    }
  }
  return rounds.map(median);
}

/** Of all servers, with the work that they put off until after their replies. */
async function processorMicros(
  sides: readonly Side[],
  workload: Workload,
  rounds = ROUNDS,
): Promise<number[]> {
  const before = sides.map(({ pids }) => cpuMicrosOf(pids));
  for (let round = 0; round < rounds; round++) {
    for (const side of sides)
      await side.lines.send(workload.count, () => side.request(workload.isWrite));
  }
  await pause(SETTLE_MS);
  return sides.map(({ pids }, at) => (cpuMicrosOf(pids) - before[at]!) / rounds / workload.count);
}

async function redisOf(
  site: Site,
  waits: boolean,
): Promise<Store & Pick<Side, "name" | "leaveNetwork">> {
  if (!waits)
    return { ...site.own(await startPlainRedis()), name: "Redis", leaveNetwork: async () => {} };
  const redis = site.own(await startReplicatedRedis());
  await redis.follow(site.route);
  const name = "Redis, WAIT, appendfsync always";
  return { ...redis, name, leaveNetwork: () => redis.follow((port) => port) };
}

async function keysOf(site: Site, lines: Lines, waits: boolean): Promise<Side["request"]> {
  let writes = 0;
  const set = (key: number): string =>
    commandText("SET", `sess:${key}`, String(++writes).padEnd(VALUE_BYTES, "{}"), "EX", "1800");
  const batch = 20;
  await lines.send(Math.ceil(site.sessions / batch), (index) => ({
    text: Array.from({ length: batch }, (_, at) => set(index * batch + at)).join(""),
    reply: /^(\+OK\r\n){20}$/,
  }));
  return (isWrite) => {
    const key = Math.floor(Math.random() * site.sessions);
    if (!isWrite) return { text: commandText("GET", `sess:${key}`), reply: VALUE };
    if (!waits) return { text: set(key), reply: /^\+OK\r\n$/ };
    return { text: set(key) + commandText("WAIT", "1", "0"), reply: /^\+OK\r\n:1\r\n$/ };
  };
}

/** A sidecar is on its client's machine, so only its peer is across the network. */
async function keysInSidecars(site: Site): Promise<Side> {
  const { port, pids } = site.own(await startPair(AS_INIT, { route: site.route }));
  const lines = await Lines.open(port, CLIENTS, AUTH);
  const request = await keysOf(site, lines, false);
  return { name: "session-mesh", pids, lines, request, leaveNetwork: () => untilLinked(port) };
}

async function keysInRedis(site: Site, waits: boolean): Promise<Side> {
  const redis = await redisOf(site, waits);
  const lines = await Lines.open(await site.route(redis.port), CLIENTS);
  const side: Side = {
    name: redis.name,
    pids: redis.pids,
    lines,
    request: await keysOf(site, lines, waits),
    leaveNetwork: async () => {
      await redis.leaveNetwork();
      lines.close();
      side.lines = await Lines.open(redis.port, CLIENTS);
    },
  };
  return side;
}
