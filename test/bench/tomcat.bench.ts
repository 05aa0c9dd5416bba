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
import type { SidecarConfig } from "../kit/sidecars.js";
import { missingFor, type Tomcat, TomcatFactory } from "../tomcat/tomcats.js";
import { sidecarOf } from "./builds.js";
import { compareLoads, type Load, type Result } from "./result.js";
import { AS_INIT, PASSWORD, startPair, type Store, WITHOUT_STORAGE } from "./set-ups.js";
import { TomcatLoad, type Traffic } from "./tomcat-load.js";

/** Six JVMs share the cores, and each has to compile its code first. */
const WARM_UP_S = 40;
const DURATION_S = 2;
const ROUNDS = 3;
/** So few users return within a second, which is the best case for leases. */
const FEW_USERS = 64;

/** All figures of this file; none where something is missing, which is said. */
export async function tomcatBench(users: number, checkout: string): Promise<Result[]> {
  const wrk = spawnSync("wrk", ["-v"]).error ? "no wrk: install wrk" : undefined;
  const missing = missingFor("10") ?? wrk;
  if (missing !== undefined) {
    console.warn(`Tomcat is left out: ${missing}`);
    return [];
  }
  const factory = new TomcatFactory("10", join(checkout, "packages/tomcat/src/main/java"));
  const { path, remove } = scratchDirectory();
  const manager = {
    keyFile: join(path, "key"),
    passwordFile: join(path, "password"),
    sealed: true,
  };
  writeFileSync(manager.keyFile, "a key of thirty-two characters or more", { mode: 0o600 });
  writeFileSync(manager.passwordFile, PASSWORD, { mode: 0o600 });
  const pairs: Store[] = [];
  const withSidecars = async (config: SidecarConfig): Promise<TomcatLoad> => {
    const pair = await startPair(config, { program: sidecarOf(checkout) });
    pairs.push(pair);
    const tomcats = [pair.port, pair.peerPort].map((port) => factory.startFast(port, manager));
    return new TomcatLoad(await Promise.all(tomcats), pair.pids);
  };
  try {
    const ours = new Map([
      ["with storage", await withSidecars(AS_INIT)],
      ["without storage", await withSidecars(WITHOUT_STORAGE)],
    ]);
    return await measure(ours, new TomcatLoad(await replicated(factory), []), users);
  } finally {
    await factory.close();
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
