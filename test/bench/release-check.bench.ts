/** How long `tomcat check` takes among many sessions, and what a user's requests notice of it. */
import { chmodSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { scratchDirectory } from "../kit/folders.js";
import { startSidecars } from "../kit/sidecars.js";
import { portOf } from "../systems/tomcat/cluster.js";
import { Machine } from "../systems/tomcat/deploy/machine.js";
import { classesWith, Wars } from "../systems/tomcat/deploy/wars.js";
import { missingFor } from "../systems/tomcat/tomcats.js";
import { atMost, informative, type Result } from "./result.js";

const AIM_S = 10;
const CONNECTIONS = 32;

export async function releaseCheckBench(sessions: number): Promise<Result[]> {
  const missing = missingFor("10");
  if (missing !== undefined) {
    console.warn(`tomcat check is left out: ${missing}`);
    return [];
  }
  const { path, remove } = scratchDirectory();
  chmodSync(path, 0o755);
  const wars = new Wars(path, "10");
  const machine = new Machine(join(path, "tomcat"));
  const sidecar = (await startSidecars(1))[0]!;
  try {
    await machine.start({
      release: "10",
      sidecarPort: portOf(sidecar),
      war: await wars.build("first"),
    });
    const logIn = async (): Promise<void> => {
      for (let done = 0; done < sessions; done += CONNECTIONS) await machine.get("/shop/put?Field");
    };
    await Promise.all(Array.from({ length: CONNECTIONS }, logIn));
    const war = await wars.build("second", classesWith(["Field"]));
    const idle = await watch(machine, delay(AIM_S * 1_000));
    const busy = await watch(machine, machine.run("check", war).then(console.warn));
    return [
      atMost({
        name: `tomcat check among ${sessions} sessions`,
        unit: "s",
        ours: busy.seconds,
        peer: { name: "aim", value: AIM_S },
      }),
      informative({
        name: "p99 of a request during it",
        unit: "ms",
        ours: busy.p99Ms,
        peer: { name: "before it", value: idle.p99Ms },
      }),
    ];
  } finally {
    machine.kill();
    await sidecar.stop();
    remove();
  }
}

/** Times `work`, and the requests of new users meanwhile. */
async function watch(machine: Machine, work: Promise<void>) {
  const startMs = performance.now();
  const ended = work.then(() => true);
  const timesMs: number[] = [];
  while (!(await Promise.race([ended, delay(10)]))) {
    const askedMs = performance.now();
    await machine.get("/shop/put?Method");
    timesMs.push(performance.now() - askedMs);
  }
  const p99Ms = timesMs.sort((a, b) => a - b)[Math.floor(timesMs.length * 0.99)] ?? NaN;
  return { seconds: (performance.now() - startMs) / 1_000, p99Ms };
}
