/**
 * The faults of a run, in order: a rolling deploy of both Tomcats, a broken release, a killed
 * Tomcat, a killed sidecar, and a cut that heals.
 */
import { setTimeout as sleep } from "node:timers/promises";
import type { Place, Site } from "@session-mesh/rig/site";
import type { Tally } from "../outcome/tally.js";
import type { Routes } from "./routes.js";

/** The dependencies of the storyline. */
interface StorylineOptions {
  readonly site: Site;
  readonly routes: Routes;
  readonly tally: Tally;
  /** Whether both sides of the cut had enough traffic. */
  readonly isEnoughApart: () => boolean;
  /** Prints a progress line. */
  readonly say: (line: string) => void;
}

const WARM_UP_MS = 3_000;
/** The pause between two steps, in which traffic settles. */
const PAUSE_MS = 1_500;
/** The cut's duration. It is extended up to the maximum while there is too little traffic. */
const APART_MS = { min: 5_000, max: 60_000 };
const POLL_MS = 50;
/** Java's exit code after an orderly shutdown on SIGTERM. */
const TERMINATED_CODE = 143;

/** Plays it from beginning to end. Rejects when a program does not come up. */
export async function playStoryline(options: StorylineOptions): Promise<void> {
  const { site, say } = options;
  say("warm-up: users log in, shop in two tabs at once, log out");
  await sleep(WARM_UP_MS);
  say("rolling deploy: each Tomcat in turn gets a new version of the shop, with changed classes");
  for (const place of site.places) {
    await deploy(options, place);
    await sleep(PAUSE_MS);
  }
  const [first, second] = site.places;
  if (first?.sidecar) await deployBroken(options, first);
  if (first) await killTomcat(options, first);
  await sleep(PAUSE_MS);
  if (second) await killSidecar(options, second);
  await partAndHeal(options);
}

async function deploy({ site, tally, say }: StorylineOptions, place: Place): Promise<void> {
  const { tomcat, machine } = place;
  place.isOut = true;
  await site.haproxy.drain(machine);
  say(`  ${tomcat.name} finished its requests and receives no new ones`);
  const code = await tomcat.daemon?.stop("SIGTERM");
  if (code !== TERMINATED_CODE && code !== 0) {
    tally.badExits += 1;
    tally.note(
      `${tomcat.name} exited with ${tomcat.daemon?.child.signalCode ?? `code ${code}`} when deployed`,
    );
  }
  await tomcat.deploy(site.webapps.v2);
  await site.startTomcat(place);
  await site.haproxy.restore(machine);
  await site.untilWell(place);
  tally.deploys += 1;
  say(`  ${tomcat.name} runs the new version as process ${tomcat.daemon?.child.pid}`);
}

/** The balancer is not told of it. */
async function deployBroken({ site, say }: StorylineOptions, place: Place): Promise<void> {
  say(
    `broken release: session-mesh tomcat deploy gives ${place.tomcat.name} a shop that cannot start`,
  );
  place.isOut = true;
  const rollout = place.tomcat.startRollout(site.webapps.broken);
  const code = await rollout.exited;
  for (const line of rollout.logTail().split("\n")) say(`  | ${line}`);
  if (!rollout.logTail().includes("SM_RELEASE_ROLLED_BACK")) {
    throw new Error(`${rollout.name} exited with ${code}, and did not put the old release back`);
  }
  await site.untilWell(place);
  await sleep(PAUSE_MS);
}

async function killTomcat(options: StorylineOptions, place: Place): Promise<void> {
  const { site, routes, tally, say } = options;
  const { tomcat } = place;
  const { daemon } = tomcat;
  if (!daemon) return;
  say(`kill -9 ${daemon.child.pid}: ${tomcat.name}`);
  place.isOut = true;
  await routes.kill(place, daemon);
  tally.kills += 1;
  await sleep(PAUSE_MS);
  await site.startTomcat(place);
  say(`  ${tomcat.name} is back as process ${tomcat.daemon?.child.pid}`);
}

async function killSidecar(options: StorylineOptions, place: Place): Promise<void> {
  const { site, routes, tally, say } = options;
  const { tomcat, sidecar } = place;
  const daemon = sidecar?.daemon;
  if (!sidecar || !daemon) return;
  say(`kill -9 ${daemon.child.pid}: ${sidecar.name}; ${tomcat.name} keeps running`);
  place.isOut = true;
  await routes.kill(place, daemon);
  tally.kills += 1;
  await sleep(PAUSE_MS);
  sidecar.start();
  await site.untilWell(place);
  await site.untilMet();
  say(`  ${sidecar.name} is back as process ${sidecar.daemon?.child.pid}`);
  await sleep(PAUSE_MS);
}

async function partAndHeal(options: StorylineOptions): Promise<void> {
  const { site, routes, tally, say, isEnoughApart } = options;
  const { machines } = site;
  if (!machines.areCutWhole && !site.places.some(({ sidecar }) => sidecar)) {
    return say("network partition skipped: without root, only links between sidecars can be cut");
  }
  say("network partition: the machines cannot reach each other, and each serves some of the users");
  await routes.part();
  const startedAtMs = performance.now();
  const elapsedMs = (): number => performance.now() - startedAtMs;
  const isEnough = (): boolean => elapsedMs() >= APART_MS.min && isEnoughApart();
  while (!isEnough() && elapsedMs() < APART_MS.max) await sleep(POLL_MS);
  await machines.heal();
  await site.untilMet();
  await routes.meet();
  tally.partitions += 1;
  say(`  reconnected; ${tally.writtenOnBothSides} sessions were changed on both sides`);
  await sleep(PAUSE_MS);
}
