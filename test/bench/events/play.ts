/** Starts the demo's sticky site with one session manager, and gives it events with new users. */
import { mkdir } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { missingPackages, Reaper, scratchDirectory, whyNoNamespaces } from "@session-mesh/rig";
import { buildWebapps, openMachines, Site, type Webapps } from "@session-mesh/rig/site";
import { applies, type Column } from "./columns.js";
import type { SiteEvent } from "./events.js";
import { Operator } from "./operator.js";
import { directoryStore, redisStore } from "./stores.js";
import { type Counts, Users } from "./users.js";

/** By the titles of the events. */
export type Played = Record<string, Counts>;

/** Three times what the longest event takes. */
const EVENT_DEADLINE_MS = 180_000;

/** Undefined if this machine can run the demo's site in network namespaces. */
export async function whyNoSite(): Promise<string | undefined> {
  return (await whyNoNamespaces()) ?? missingPackages()[0]?.concat(" is missing");
}

/** An event that cannot be played is reported and left out. The next one gets a new site. */
export async function playEvents(
  column: Column,
  events: readonly SiteEvent[],
  userCount: number,
): Promise<Played> {
  const [folderReaper, folder] = [new Reaper(), scratchDirectory().path];
  folderReaper.folder(folder);
  let reaper = new Reaper();
  let operator: Operator | undefined;
  const closeSite = async (): Promise<void> => {
    await operator?.killAll();
    await reaper.end();
    operator = undefined;
  };
  try {
    const webapps = await buildWebapps(join(folder, "webapps"), "new-method");
    const played: Played = {};
    const hasCommand = column === "mesh" || column === "checked";
    for (const event of events.filter((each) => applies(each, column))) {
      const same = !hasCommand && event.withoutCommand && played[event.withoutCommand.title];
      if (same) {
        played[event.title] = same;
        continue;
      }
      try {
        operator ??= await inTime(openSite(column, webapps, folder, reaper));
        played[event.title] = await play(event, operator, userCount);
      } catch (error) {
        console.error(`  NOT MEASURED: ${event.title}:`, error);
      }
      if (event.spoilsSite || !played[event.title]) {
        await closeSite();
        reaper = new Reaper();
      }
    }
    return played;
  } finally {
    await closeSite();
    await folderReaper.end();
  }
}

async function openSite(column: Column, webapps: Webapps, parent: string, reaper: Reaper) {
  const folder = join(parent, crypto.randomUUID().slice(0, 8));
  await mkdir(folder);
  const machines = await openMachines(reaper);
  const options = { host: machines.hub!, folder, jarFolder: join(parent, "jars"), reaper };
  const openStore = column === "redis" ? redisStore : column === "filestore" && directoryStore;
  const store = openStore ? await openStore(options) : undefined;
  await store?.start();
  const site = await Site.open({
    manager:
      store?.manager ??
      (column === "checked" ? "mesh" : (column as Exclude<Column, "redis" | "checked">)),
    machines,
    webapps,
    hasSameClasses: false,
    hasCartObject: true,
    isSticky: true,
    hasPlainProxies: column === "mesh",
    folder,
    reaper,
    say: () => {},
  });
  return new Operator(site, store);
}

async function play(event: SiteEvent, operator: Operator, userCount: number): Promise<Counts> {
  const startMs = performance.now();
  await inTime(operator.untilWell());
  const users = new Users(operator.site.haproxy.url, userCount, event);
  await inTime(users.arrive());
  await operator.store?.afterLogins?.();
  users.start();
  try {
    await inTime(event.play(operator, users));
  } finally {
    await users.leave();
  }
  const seconds = Math.round((performance.now() - startMs) / 1_000);
  const details = [users.counts, users.failures].map((each) => JSON.stringify(each)).join(" ");
  console.warn(`  ${event.title}, ${seconds} s: ${details}`);
  return users.counts;
}

function inTime<T>(work: Promise<T>): Promise<T> {
  const deadline = sleep(EVENT_DEADLINE_MS, undefined, { ref: false }).then(() => {
    throw new Error(`no end after ${EVENT_DEADLINE_MS} ms`);
  });
  return Promise.race([work, deadline]);
}
