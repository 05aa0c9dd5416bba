/**
 * Requests a second of a Tomcat whose sessions are written or read by every request, two Tomcats each,
 * one of them asked: ours, with a sidecar each and one acknowledgement; Tomcat's DeltaManager that waits
 * for one as well; Tomcat's PersistentManager on one Redis, which tells nobody; and ours on a bare store,
 * which shows what of it is the sidecar's.
 *
 * wrk asks, because it takes little of the processor, which up to six processes share. Beside the rate
 * stands what a request takes of the processor, in all of them together: that does not depend on what
 * else the machine is doing.
 */
import { spawnSync } from "node:child_process";
import { BUILT, startSidecars } from "../kit/sidecars.js";
import { portOf } from "../tomcat/cluster.js";
import { missingFor, type Tomcat, TomcatFactory } from "../tomcat/tomcats.js";
import { freePort } from "../kit/ports.js";
import { startBareStore } from "./bare-store-process.js";
import { startRedis } from "./redis.js";
import { compareLoads, type Load, type Result } from "./result.js";
import { TomcatLoad } from "./tomcat-load.js";

const WARM_UP_S = 12;
const DURATION_S = 4;
const ROUNDS = 3;

const PATHS = [
  ["written", "/do/count?name=n"],
  ["read", "/do/get?name=n"],
  ["not used", "/do/nothing"],
] as const;

/** Two Tomcats that share their sessions, and what ours should reach beside them. */
interface Contender {
  readonly name: string;
  readonly targets?: Readonly<Record<string, number>>;
  readonly tomcats: readonly Tomcat[];
  /** Of the processes beside the Tomcats. */
  readonly pids: readonly number[];
  stop?(): Promise<void>;
}

/** All figures of this file; none where something is missing, which is said. */
export async function tomcatBench(isBrief: boolean): Promise<Result[]> {
  const wrk = spawnSync("wrk", ["-v"]).error ? "no wrk: install wrk" : undefined;
  const missing = missingFor("10") ?? wrk;
  if (missing !== undefined) {
    console.warn(`Tomcat is left out: ${missing}`);
    return [];
  }
  const factory = new TomcatFactory("10");
  const contenders: Contender[] = [];
  try {
    for (const start of [withSidecars, replicated, ...(isBrief ? [] : [onRedis, onBareStore])]) {
      const contender = await start(factory);
      if (contender) contenders.push(contender);
    }
    return await measure(contenders, isBrief);
  } finally {
    await factory.close();
    for (const { stop } of contenders) await stop?.();
  }
}

async function withSidecars(factory: TomcatFactory): Promise<Contender> {
  const sidecars = await startSidecars(2, {}, BUILT);
  const tomcats = await Promise.all(sidecars.map((each) => factory.startFast(portOf(each))));
  const stop = async (): Promise<void> => {
    for (const each of sidecars) await each.stop();
  };
  return { name: "session-mesh", tomcats, pids: sidecars.map(({ pid }) => pid), stop };
}

async function replicated(factory: TomcatFactory): Promise<Contender> {
  const [own, peer] = [await freePort(), await freePort()];
  // One after the other: who starts asks the other for its sessions, and waits a minute where it cannot
  // answer yet.
  const tomcats = [
    await factory.startReplicated(own, peer),
    await factory.startReplicated(peer, own),
  ];
  return {
    name: "DeltaManager, sync + ack",
    targets: { written: 0.55, read: 1 },
    tomcats,
    pids: [],
  };
}

async function onRedis(factory: TomcatFactory): Promise<Contender | undefined> {
  const redis = await startRedis();
  if (!redis) return undefined;
  const port = Number(new URL(redis.url).port);
  const tomcats = [await factory.startOnRedis(port), await factory.startOnRedis(port)];
  const name = "PersistentManager on Redis";
  return {
    name,
    targets: { written: 0.95, read: 0.95 },
    tomcats,
    pids: [redis.pid],
    stop: () => redis.stop(),
  };
}

async function onBareStore(factory: TomcatFactory): Promise<Contender> {
  const { port, pids, stop } = await startBareStore();
  const tomcats = [await factory.startFast(port), await factory.startFast(port)];
  return { name: "ours on a bare store", tomcats, pids, stop };
}

async function measure(contenders: readonly Contender[], isBrief: boolean): Promise<Result[]> {
  const loads = contenders.map(({ tomcats, pids }) => new TomcatLoad(tomcats, pids));
  for (const load of loads) await load.begin();
  const results: Result[] = [];
  for (const [how, path] of PATHS) {
    if (isBrief && how === "not used") continue;
    const runs = new Map<TomcatLoad, Load[]>(loads.map((load) => [load, []]));
    for (const load of loads) await load.run(path, WARM_UP_S);
    for (let round = 0; round < ROUNDS; round += 1) {
      for (const [load, taken] of runs) taken.push(await load.run(path, DURATION_S));
    }
    const [ours = [], ...theirs] = runs.values();
    const [, ...peers] = contenders;
    for (const [index, { name: peerName, targets }] of peers.entries()) {
      const name = `Tomcat 10.1 requests, session ${how}`;
      const both = { ours, peer: theirs[index] ?? [] };
      results.push(compareLoads(name, both, { peerName, target: targets?.[how] }));
    }
  }
  for (const load of loads) await load.end();
  return results;
}
