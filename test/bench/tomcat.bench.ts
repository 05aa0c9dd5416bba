/**
 * Requests a second on one of two Tomcats: ours as `init` and `tomcat install` set it up, ours without
 * storage, and Tomcat's DeltaManager, which waits for its peer as well.
 *
 * wrk asks, because it takes little of the processor. Beside the rate stands the processor time of a
 * request, in all servers together.
 */
import { spawnSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { scratchDirectory } from "../kit/folders.js";
import { freePort } from "../kit/ports.js";
import { ROOT } from "../repo/tidy/sources.js";
import { missingFor, type Tomcat, TomcatFactory } from "../tomcat/tomcats.js";
import { managerOf, sidecarOf } from "./builds.js";
import { compareLoads, type Load, type Result } from "./result.js";
import { AS_INIT, PASSWORD, startPair, type Store, WITHOUT_STORAGE } from "./set-ups.js";
import { TomcatLoad, type Traffic } from "./tomcat-load.js";

/** The JVMs have to compile their code first. */
const WARM_UP_S = 30;
const DURATION_S = 2;
const ROUNDS = 5;
/** So few users return within a second, which is the best case for leases. */
const FEW_USERS = 64;
const SET_UPS = [
  ["with storage", AS_INIT],
  ["without storage", WITHOUT_STORAGE],
] as const;

/** Measures this checkout, and `other` in the same turns. Says so if a program is missing. */
export async function tomcatBench(users: number, other?: string): Promise<Result[]> {
  const wrk = spawnSync("wrk", ["-v"]).error ? "no wrk: install wrk" : undefined;
  const missing = missingFor("10") ?? wrk;
  if (missing !== undefined) {
    console.warn(`Tomcat is left out: ${missing}`);
    return [];
  }
  const checkouts = other === undefined ? [ROOT] : [ROOT, other];
  const factories = checkouts.map((checkout) => new TomcatFactory("10", managerOf(checkout)));
  const { path, remove } = scratchDirectory();
  const manager = {
    keyFile: join(path, "key"),
    passwordFile: join(path, "password"),
    sealed: true,
  };
  writeFileSync(manager.keyFile, "a key of thirty-two characters or more", { mode: 0o600 });
  writeFileSync(manager.passwordFile, PASSWORD, { mode: 0o600 });
  const pairs: Store[] = [];
  try {
    const ours = new Map<string, TomcatLoad>();
    for (const [at, checkout] of checkouts.entries()) {
      for (const [how, config] of SET_UPS) {
        const pair = await startPair(config, { program: sidecarOf(checkout) });
        pairs.push(pair);
        const ports = [pair.port, pair.peerPort];
        const tomcats = ports.map((port) => factories[at]!.startFast(port, manager));
        const name = checkout === ROOT ? how : `${how} (${checkout})`;
        ours.set(name, new TomcatLoad(await Promise.all(tomcats), pair.pids));
      }
    }
    return await measure(ours, new TomcatLoad(await replicated(factories[0]!), []), users);
  } finally {
    for (const factory of factories) await factory.close();
    for (const { stop } of pairs) await stop();
    remove();
  }
}

/** One after the other: a Tomcat that starts waits a minute for a peer that cannot answer yet. */
async function replicated(factory: TomcatFactory): Promise<Tomcat[]> {
  const [own, peer] = [await freePort(), await freePort()];
  return [await factory.startReplicated(own, peer), await factory.startReplicated(peer, own)];
}

async function measure(
  ours: ReadonlyMap<string, TomcatLoad>,
  peer: TomcatLoad,
  users: number,
): Promise<Result[]> {
  const loads = [...ours.values(), peer];
  for (const load of loads) {
    await load.begin(Math.max(users, FEW_USERS));
    await load.run({ users: FEW_USERS, writeShare: 0.5 }, WARM_UP_S);
  }
  const results: Result[] = [];
  const traffics: Traffic[] = [FEW_USERS, users].flatMap((count) =>
    [1, 0.05].map((writeShare) => ({ users: count, writeShare })),
  );
  for (const traffic of traffics) {
    const runs = new Map<TomcatLoad, Load[]>(loads.map((load) => [load, []]));
    for (let round = 0; round < ROUNDS; round += 1) {
      for (const [load, taken] of runs) taken.push(await load.run(traffic, DURATION_S));
    }
    for (const [how, load] of ours) {
      const name = `Tomcat ${how}, ${traffic.users} users, ${traffic.writeShare * 100} % writes`;
      const both = { ours: runs.get(load) ?? [], peer: runs.get(peer) ?? [] };
      results.push(compareLoads(name, both, { peerName: "DeltaManager, sync + ack" }));
    }
  }
  for (const load of loads) await load.end();
  return results;
}
