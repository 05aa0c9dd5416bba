/** Ordinary events in which a machine or a clock goes away and returns. Each ends with all back. */
import type { Millis } from "@session-mesh/core";
import { HOUR_MS, LIMITS, type Site } from "./site.js";

const DAY_MS: Millis = 24 * HOUR_MS;

/** After this time, every node is sure that it has had a new session. */
const IN_STEP_MS: Millis = 13_000;

/** One machine, and the others. */
type Event = (site: Site, one: string, rest: readonly string[]) => Promise<void>;

function isolate({ network }: Site, one: string, rest: readonly string[]): void {
  for (const other of rest) {
    network.cut(one, other);
    network.cut(other, one);
  }
}

async function stop(site: Site, machine: string): Promise<void> {
  if (site.random.chance(0.3)) site.cluster.crash(machine, { silent: site.random.chance(0.5) });
  else site.cluster.drain(machine);
  while (site.cluster.runOn(machine)) await site.runFor(100);
}

const diskOf = ({ cluster }: Site, machine: string) => cluster.diskOf(machine)!;

export const EVENTS = {
  "budgets run out during a short cut": async (site, one, rest) => {
    const { random, cluster } = site;
    const [busy, quiet] = random.shuffle([[one], rest]) as [string[], string[]];
    const earlier = [await site.create(cluster.names), await site.create(cluster.names)];
    await site.runFor(200);
    isolate(site, one, rest);
    await site.runFor(random.pick([0, 7_000]));
    await site.end(busy, earlier[0] ?? []);
    await site.end(quiet, earlier[1] ?? []);
    await site.create(quiet);
    await site.runFor(random.pick([0, 7_000]));
    await site.flood(busy);
    if (random.chance(0.3)) await site.flood(quiet);
    site.network.heal();
  },

  "budgets run out during a long cut": async (site, one, rest) => {
    const earlier = await site.create(site.cluster.names);
    await site.runFor(IN_STEP_MS);
    isolate(site, one, rest);
    await site.end(rest, earlier);
    await site.create([one]);
    await site.runFor(LIMITS.goneAfterMs + 8_000);
    await site.flood(rest);
    site.network.heal();
  },

  "a machine stops, and lifetimes are shortened": async (site, one, rest) => {
    const { random, cluster } = site;
    const earlier = await site.create(cluster.names);
    const isLong = random.chance(0.3);
    await site.runFor(isLong ? IN_STEP_MS : 200);
    await stop(site, one);
    await site.end(rest, earlier, ["logout", "shortening", "both"]);
    await site.create(rest);
    await site.runFor(isLong ? LIMITS.goneAfterMs + 8_000 : 9_000);
    if (random.chance(0.5)) await site.flood(rest);
    cluster.start(one);
  },

  "an old disk is restored": async (site, one) => {
    const { cluster } = site;
    const earlier = await site.create(cluster.names);
    await site.runFor(200);
    const image = diskOf(site, one).image();
    await site.end(cluster.names, earlier, ["logout", "both"]);
    await site.create(cluster.names);
    await site.runFor(IN_STEP_MS);
    if (site.random.chance(0.5)) await site.flood(cluster.names);
    await stop(site, one);
    diskOf(site, one).replace(image);
    cluster.start(one);
  },

  "clocks leap, and are corrected": async (site, one) => {
    const { random, cluster } = site;
    const keys = (await site.create(cluster.names)).filter(
      ({ integration }) => integration === "redis",
    );
    if (random.chance(0.5)) await site.flood(cluster.names);
    const offsetMs = random.pick([2, -2]) * DAY_MS;
    const wrong = random.shuffle(cluster.names).slice(0, random.range(1, cluster.names.length + 1));
    site.note(`the clocks of ${wrong.join()} leap by ${offsetMs} ms`);
    for (const machine of wrong) cluster.clockOf(machine).offsetMs += offsetMs;
    await site.runFor(3_000);
    const serving = cluster.names.filter((machine) => cluster.runOn(machine)?.isReady);
    if (random.chance(0.5)) {
      await stop(site, one);
      await site.runFor(2_000);
      cluster.start(one);
    } else {
      await site.create(serving, 10 * DAY_MS);
      if (random.chance(0.5)) await site.end(serving, keys);
    }
    await site.runFor(8_000);
    for (const machine of wrong) {
      cluster.clockOf(machine).offsetMs -= offsetMs;
      await site.runFor(random.pick([0, 1_500]));
    }
  },

  "a machine is suspended": async (site, one, rest) => {
    const { cluster } = site;
    const earlier = await site.create(cluster.names);
    await site.runFor(5_000);
    const clock = cluster.clockOf(one);
    const fromMs = clock.elapsedMs();
    isolate(site, one, rest);
    cluster.pause(one);
    await site.runFor(7_000);
    await site.end(rest, earlier);
    clock.suspendedMs += clock.elapsedMs() - fromMs;
    cluster.resume(one);
    await site.checkMarked(one, earlier);
    site.network.heal();
  },

  "an old disk meets only an empty node": async (site, one, [empty = "", ...witnesses]) => {
    const { cluster } = site;
    if (witnesses.length === 0) return;
    const earlier = await site.create(cluster.names);
    await site.runFor(200);
    cluster.crash(one);
    await site.end(witnesses, earlier);
    cluster.crash(empty);
    diskOf(site, empty).replace(new Map());
    for (const machine of [one, empty]) isolate(site, machine, witnesses);
    cluster.start(empty);
    await site.runFor(12_000);
    cluster.start(one);
    await site.runFor(4_000);
    for (const machine of [one, empty]) await site.checkMarked(machine, earlier);
    site.network.heal();
  },
} satisfies Record<string, Event>;
