/**
 * A sidecar beside a redis-server: redis-benchmark's commands a second, requests a second of a PHP
 * site whose sessions are there, and memory per key.
 *
 * Two sidecars in a mesh, so that a write is at the other machine before its reply. Needs Debian's
 * redis-server, redis-tools, php-cli and php-redis.
 */
import { execFile } from "node:child_process";
import { readFileSync } from "node:fs";
import { promisify } from "node:util";
import { RespConnection } from "../kit/resp-connection.js";
import { encodeCommand } from "../kit/resp-frame.js";
import { BUILT, type Sidecar, startSidecars } from "../kit/sidecars.js";
import { startBareStore } from "./bare-store-process.js";
import { AS_USED } from "./first-keys.bench.js";
import { phpBench, type Store } from "./php-site.js";
import { type RedisServer, startRedis } from "./redis.js";
import { compareLoads, informative, type Load, type Result } from "./result.js";
import { sidecarWaits } from "./sidecar-waits.js";
import { cpuMicrosOf, interleave } from "./workload.js";

const run = promisify(execFile);

const ROUNDS = 3;
const CLIENTS = 50;
const KEYS = 10_000;
/** A run is as long as this on a machine of any speed: a short one tells how many requests that is. */
const RUN_SECONDS = 2;
const TRIAL_REQUESTS = 2_000;
/** Code that has just been started is compiled meanwhile: the first trial tells little of its speed. */
const TRIALS = 3;
const PEER = "redis-server";
const BARE = "a bare store in Node";

/** What redis-benchmark is asked to do, and what was put there before. */
interface Workload {
  readonly name: string;
  readonly args: readonly string[];
  /** The share of Redis' rate to reach, by the depth of the pipeline. */
  readonly targets?: Readonly<Record<number, number>>;
}

const WRITE = { 1: 0.4, 16: 0.1 };
const READ = { 1: 0.7, 16: 0.5 };
const KEY = "key:__rand_int__";

/** Each write of these is of a value that was not there before: nothing is saved by comparing. */
const WORKLOADS: readonly Workload[] = [
  { name: "SET", targets: WRITE, args: ["SET", KEY, "value:__rand_int__"] },
  { name: "GET", targets: READ, args: ["GET", KEY] },
  {
    name: "HSET",
    targets: WRITE,
    args: ["HSET", "hash:__rand_int__", "field", "value:__rand_int__"],
  },
  { name: "HGETALL", targets: READ, args: ["HGETALL", "hash:__rand_int__"] },
];

/** All figures of this file. */
export async function sidecarBench(isBrief: boolean): Promise<Result[]> {
  const redis = await startRedis();
  if (!redis) {
    console.warn("redis-server is not installed: the sidecar is left out");
    return [];
  }
  const sidecars = await startSidecars(2, AS_USED, BUILT);
  const [sidecar] = sidecars as [Sidecar];
  const ours = { port: sidecar.address.port, pids: sidecars.map(({ pid }) => pid) };
  const peer = { port: Number(new URL(redis.url).port), pids: [redis.pid] };
  const results: Result[] = [];
  try {
    for (const workload of isBrief ? WORKLOADS.slice(0, 1) : WORKLOADS) {
      results.push(...(await compare(workload, ours, peer)));
    }
    results.push(...(await phpBench(ours, peer, 0.75)));
    if (!isBrief) results.push(...(await bareStoreBeside(peer)), await memoryPerKey());
  } finally {
    for (const { stop } of sidecars) await stop();
    await redis.stop();
  }
  if (!isBrief) results.push(...(await sidecarWaits()));
  return results;
}

/** What is left for a store in Node to reach, where another process has to hear of each write. */
async function bareStoreBeside(peer: Store): Promise<Result[]> {
  const bare = await startBareStore();
  const [{ name, args }] = WORKLOADS as [Workload];
  const results = [...(await compare({ name, args }, bare, peer)), ...(await phpBench(bare, peer))];
  await bare.stop();
  return results.map((result) => ({ ...result, name: `${BARE}: ${result.name}` }));
}

async function compare(workload: Workload, ours: Store, peer: Store): Promise<Result[]> {
  const results: Result[] = [];
  // Creates nearly all keys. Otherwise a slow machine would measure mostly the creation of keys.
  for (const store of [ours, peer]) {
    await redisBenchmark(store, { workload, pipelined: 16, requests: 5 * KEYS });
  }
  for (const pipelined of [1, 16]) {
    const sized = async (store: Store): Promise<() => Promise<Load>> => {
      let requests = TRIAL_REQUESTS;
      for (let trial = 0; trial < TRIALS; trial += 1) {
        const { rate } = await redisBenchmark(store, { workload, pipelined, requests });
        requests = Math.max(TRIAL_REQUESTS, Math.round(rate * RUN_SECONDS));
      }
      return () => redisBenchmark(store, { workload, pipelined, requests });
    };
    const loads = await interleave(ROUNDS, await sized(ours), await sized(peer));
    const name = `redis-benchmark ${workload.name}, P=${pipelined}`;
    const target = workload.targets?.[pipelined];
    results.push(compareLoads(name, loads, { peerName: PEER, target }));
  }
  return results;
}

interface BenchmarkRun {
  readonly workload: Workload;
  readonly pipelined: number;
  readonly requests: number;
}

/** Commands a second as redis-benchmark counts them. */
async function redisBenchmark(
  { port, pids }: Store,
  { workload, pipelined, requests }: BenchmarkRun,
): Promise<Load> {
  const before = cpuMicrosOf(pids);
  const load = ["-n", String(requests), "-c", String(CLIENTS), "-P", String(pipelined)];
  const args = ["-p", String(port), ...load, "-r", String(KEYS), "--csv", ...workload.args];
  const { stdout } = await run("redis-benchmark", args);
  const last = stdout.trim().split("\n").at(-1) ?? "";
  const rate = Number(/^"[^"]*","([\d.]+)"/.exec(last)?.[1]);
  return { rate, cpuMicros: (cpuMicrosOf(pids) - before) / requests };
}

/**
 * What a further session of 300 bytes as a string key costs a process that has many. The first ones
 * cost more: live documents, the change log, and room for garbage, which stay as they are then.
 */
async function memoryPerKey(): Promise<Result> {
  const keys = 100_000;
  const redis = (await startRedis()) as RedisServer;
  const [sidecar] = (await startSidecars(1, AS_USED, BUILT)) as [Sidecar];
  const costs: number[] = [];
  for (const { port, pid } of [
    { port: sidecar.address.port, pid: sidecar.pid },
    { port: Number(new URL(redis.url).port), pid: redis.pid },
  ]) {
    await fill(port, { from: 0, count: keys });
    const before = residentBytes(pid);
    await fill(port, { from: keys, count: keys });
    costs.push((residentBytes(pid) - before) / keys);
  }
  await sidecar.stop();
  await redis.stop();
  const [ours = Number.NaN, peer = Number.NaN] = costs;
  return informative({
    name: "memory per key of 300 bytes, above 100,000 keys",
    unit: "B",
    ours,
    peer: { name: PEER, value: peer },
  });
}

async function fill(port: number, { from, count }: { from: number; count: number }): Promise<void> {
  const connection = await RespConnection.open({ port });
  const batch = 50;
  for (let at = from; at < from + count; at += batch) {
    const commands = Array.from({ length: batch }, (_, index) =>
      encodeCommand(["SET", `sess:${at + index}`, `${at + index}`.padEnd(300, "{}"), "EX", "1800"]),
    );
    await connection.send(Buffer.concat(commands), batch);
  }
  connection.close();
}

function residentBytes(pid: number): number {
  const status = readFileSync(`/proc/${pid}/status`, "utf8");
  return Number(/^VmRSS:\s+(\d+) kB/m.exec(status)?.[1]) * 1_024;
}
