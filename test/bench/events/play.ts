/** Starts the demo's sticky site with one session manager, and gives it events with new users. */
import { join } from "node:path";
import { missingPackages } from "../../../apps/demo/src/tomcat/debian.js";
import { Reaper } from "../../../apps/demo/src/tomcat/reaper.js";
import type { SiteManager } from "../../../apps/demo/src/tomcat/session-managers.js";
import { Site } from "../../../apps/demo/src/tomcat/site.js";
import { buildWebappsWithNewMethod } from "../../../apps/demo/src/tomcat/webapps.js";
import { scratchDirectory } from "../../kit/folders.js";
import { whyNoNamespaces } from "../../kit/networks/namespaces.js";
import type { SiteEvent } from "./events.js";
import { Operator } from "./operator.js";
import { type Counts, Users } from "./users.js";

/** By the titles of the events. */
export type Played = Record<string, Counts>;

/** Undefined if this machine can run the demo's site in network namespaces. */
export async function whyNoSite(): Promise<string | undefined> {
  return (await whyNoNamespaces()) ?? missingPackages()[0]?.concat(" is missing");
}

export async function playEvents(
  manager: SiteManager,
  events: readonly SiteEvent[],
  userCount: number,
): Promise<Played> {
  const [reaper, folder] = [new Reaper(), scratchDirectory().path];
  reaper.folder(folder);
  try {
    const site = await Site.open({
      manager,
      webapps: await buildWebappsWithNewMethod(join(folder, "webapps")),
      hasSameClasses: false,
      hasCartObject: true,
      isSticky: true,
      folder,
      reaper,
      say: () => {},
    });
    const operator = new Operator(site, manager, folder);
    const played: Played = {};
    for (const event of events) {
      const same = operator.hasDeployCommand ? undefined : event.withoutCommand;
      played[event.title] =
        (same && played[same.title]) ?? (await play(event, operator, userCount));
    }
    return played;
  } finally {
    await reaper.end();
  }
}

async function play(event: SiteEvent, operator: Operator, userCount: number): Promise<Counts> {
  const startMs = performance.now();
  const users = new Users(operator.site.haproxy.url, userCount, event.doClicksOverlap === true);
  await users.arrive();
  users.start();
  try {
    await event.play(operator, users);
  } finally {
    await users.leave();
  }
  const seconds = Math.round((performance.now() - startMs) / 1_000);
  console.warn(`  ${event.title}, ${seconds} s: ${JSON.stringify(users.counts)}`);
  return users.counts;
}
