/**
 * The additions to a cart object that session-mesh and DeltaManager lose on the demo's two machines.
 * The users choose their Tomcat themselves, so that both managers get the same events and clicks.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { packJar, Reaper, scratchDirectory } from "@session-mesh/rig";
import { type ManagerName, Site } from "@session-mesh/rig/site";
import { ItemShopper } from "../kit/crowd/item-shopper.js";
import { TomcatFactory } from "../kit/sites/tomcats.js";
import { whyNoSite } from "./events/play.js";
import { informative, type Result } from "./result.js";

/** The users begin this far apart, so that their clicks do not queue. */
const STAGGER_MS = 25;
const SLOW_MS = 3_000;
const THINK_MS = 1_000;

/** Both managers have exchanged all that they will by then. */
const SETTLE_MS = 2_000;

class Shopper extends ItemShopper {
  /** The Tomcat that its balancer has dropped. */
  avoided: number | undefined;

  constructor(
    site: Site,
    readonly isSticky: boolean,
    tomcat: number,
  ) {
    // Without stickiness, each request goes to the other Tomcat than the one before.
    super(() => {
      if (!isSticky) tomcat ^= 1;
      if (tomcat === this.avoided) tomcat ^= 1;
      return site.haproxy.sideUrls[tomcat]!;
    });
  }
}

type Event = (users: readonly Shopper[], site: Site) => Promise<unknown>;

function each<T>(users: readonly Shopper[], act: (user: Shopper) => Promise<T>): Promise<T[]> {
  return Promise.all(users.map((user, at) => sleep(at * STAGGER_MS).then(() => act(user))));
}

function twoClicks(gapMs: number, work = ""): Event {
  const second = (user: Shopper) =>
    gapMs === 0 ? user.add(work) : sleep(gapMs).then(() => user.add(work));
  return (users) => each(users, (user) => Promise.all([user.add(work), second(user)]));
}

/** Each user adds an item just before a Tomcat leaves the balancer, and one just after. */
function roll(slowMs: number): Event {
  return async (users, site) => {
    for (const [number, place] of site.places.entries()) {
      await each(users, async (user) => {
        const first = user.add(`after=${slowMs}`);
        await Promise.all([sleep(THINK_MS), slowMs === 0 && first]);
        user.avoided = number;
        await Promise.all([first, user.add()]);
      });
      await place.tomcat.daemon?.stop("SIGTERM");
      await site.startTomcat(place);
      await site.untilMet();
      for (const user of users) user.avoided = undefined;
      // Otherwise all users without stickiness would change Tomcats in step.
      await each(users.slice(users.length / 2), (user) => user.ask("show"));
    }
  };
}

const partition: Event = async (users, site) => {
  await site.machines.cut();
  await each(users, async (user) => {
    for (let click = 0; click < 4; click++) await user.add().then(() => sleep(THINK_MS));
  });
  await site.machines.heal();
  await site.untilMet();
};

const EVENTS: Readonly<Record<string, Event>> = {
  "two clicks at once": twoClicks(0),
  "100 ms apart; add, then work 200 ms": twoClicks(100, "after=200"),
  "100 ms apart; work 200 ms, then add": twoClicks(100, "before=200"),
  "a roll": roll(0),
  "a roll beside slow writers": roll(SLOW_MS),
  "a partition": partition,
};

type Count = readonly [name: string, lost: number];

async function play(site: Site, name: string, event: Event, count: number): Promise<Count[]> {
  const users = Array.from(
    { length: 2 * count },
    (_, at) => new Shopper(site, at % 2 === 0, (at >> 1) % 2),
  );
  await each(users, (user) => user.ask("new"));
  await event(users, site);
  await sleep(SETTLE_MS);
  const counts: Count[] = [];
  for (const isSticky of [true, false]) {
    const group = users.filter((user) => user.isSticky === isSticky);
    const added = group.flatMap((user) => user.added).length;
    const lost = (await each(group, (user) => user.lost())).flat().length;
    counts.push([`${name}, ${isSticky ? "sticky" : "not sticky"}: lost of ${added}`, lost]);
  }
  return counts;
}

async function measure(manager: ManagerName, war: string, users: number): Promise<Count[]> {
  const [reaper, folder] = [new Reaper(), scratchDirectory().path];
  reaper.folder(folder);
  try {
    const site = await Site.open({
      manager,
      webapps: { v1: war, v2: war, broken: war },
      hasSameClasses: true,
      hasCartObject: true,
      isSticky: false,
      folder,
      reaper,
      say: () => {},
    });
    await site.untilMet();
    await play(site, "the warm-up", twoClicks(0), 2 * users);
    const counts: Count[] = [];
    for (const [name, event] of Object.entries(EVENTS)) {
      counts.push(...(await play(site, name, event, users)));
    }
    return counts;
  } finally {
    await reaper.end();
  }
}

/** There are `users` sticky users, and as many others. */
export async function cartsBench(users: number): Promise<Result[]> {
  const missing = await whyNoSite();
  if (missing !== undefined) {
    console.warn(`The carts are left out: ${missing}`);
    return [];
  }
  const factory = new TomcatFactory("10");
  try {
    const app = factory.compiledApp("carts");
    const war = packJar(app, `${app}.war`);
    const ours = await measure("mesh", war, users);
    const theirs = await measure("delta-sync", war, users);
    return ours.map(([name, lost], at) =>
      informative({
        name,
        unit: "additions",
        ours: lost,
        peer: { name: "DeltaManager", value: theirs[at]![1] },
      }),
    );
  } finally {
    await factory.close();
  }
}
