/** One machine changes an idle time while another renews the former one (M10). */
import type { Millis } from "@session-mesh/core";
import { HOUR_MS, type Site, type Thing } from "./site.js";

/** Long enough for renewals to wait, and short enough for them to be due within seconds. */
const IDLE_MS: Millis = 300_000;
const OTHER_IDLE_MS: readonly Millis[] = [20_000, 8 * HOUR_MS];

/** A waiting renewal is committed within this time. */
const DELAY_MS: Millis = 1_200;

/** The time between a change and a use, and the error of the cluster's time. */
const TOLERANCE_MS: Millis = 3_000;

export async function changeIdleTimes(site: Site): Promise<void> {
  const things = await site.create(site.cluster.names, IDLE_MS);
  await site.runFor(site.random.range(1_000, 15_000));
  for (const thing of site.random.shuffle(things)) await changeBesideUse(site, thing);
}

async function changeBesideUse(site: Site, thing: Thing): Promise<void> {
  const { random, network } = site;
  const [reader = "", ...others] = random.shuffle(site.cluster.names);
  const idleMs = random.pick(OTHER_IDLE_MS);
  // A later EXPIRE names an idle time itself, and a later use is rounded by the time that it knows.
  const isUseLater = thing.integration !== "redis" && idleMs > IDLE_MS && random.chance(0.5);
  if (!isUseLater) await site.use(reader, thing, IDLE_MS);
  await site.runFor(random.pick([0, 150, 500]));
  for (const other of others) network.cut(other, reader);
  const endMs = await site.changeLifetime(random.pick(others), thing, idleMs);
  await site.runFor(DELAY_MS);
  if (isUseLater) {
    await site.use(reader, thing, IDLE_MS);
    await site.runFor(DELAY_MS);
  }
  network.heal();
  await site.runFor(5_000);
  await site.checkEnd(thing, endMs - TOLERANCE_MS, endMs + idleMs / 20 + TOLERANCE_MS);
}
