/** What the users of three Express servers notice, with `meshSession` and with connect-redis. */
import { setTimeout as sleep } from "node:timers/promises";
import { ExpressSite, type Store } from "./events/express-site.js";
import { anomaliesOf, resultsOf } from "./events/table.js";
import { type Counts, type Habits, Users } from "./events/users.js";
import type { Result } from "./result.js";
import { markdownTable, type Run } from "./runs.js";

interface ExpressEvent extends Habits {
  readonly title: string;
  /** Where a variant of the shop has its routes. */
  readonly path?: "/with-total" | "/clear-cookie";
  play(site: ExpressSite, users: Users): Promise<unknown>;
}

const STORES: readonly Store[] = ["mesh", "redis"];

const OVERLAPS_MS = 10_000;
const PARTITION_MS = 10_000;
const STORE_DEAD_MS = 40_000;
/** Lets a client finish its pause between two attempts to connect. */
const RECONNECT_MS = 5_000;

const click: ExpressEvent["play"] = (_, users) => Promise.all([users.settle(), sleep(OVERLAPS_MS)]);

const partition: ExpressEvent["play"] = async (site, users) => {
  await site.cut();
  await sleep(PARTITION_MS / 2);
  await Promise.all([users.settle(), sleep(PARTITION_MS / 2)]);
  await site.heal();
  await sleep(RECONNECT_MS);
};

const EVENTS: readonly ExpressEvent[] = [
  { title: "a rolling deploy", play: (site, users) => users.settle().then(() => site.deploy()) },
  { title: "two tabs add to a cart", doClicksOverlap: true, play: click },
  {
    title: "two tabs add to a cart with a stored total",
    doClicksOverlap: true,
    path: "/with-total",
    play: click,
  },
  { title: "a logout beside a slow request", doLogoutsOverlap: true, play: click },
  {
    title: "that logout, if the app calls `clearCookie`",
    doLogoutsOverlap: true,
    path: "/clear-cookie",
    play: click,
  },
  {
    title: "the session store dies for 40 s",
    async play(site, users) {
      await users.settle();
      await site.withoutStore(() => sleep(STORE_DEAD_MS));
      await sleep(RECONNECT_MS);
    },
  },
  { title: "a partition in which users change sides", play: partition },
  { title: "that partition, judged after it has healed", viewsOnlyAtEnd: true, play: partition },
];

/** Both sites get each event at the same time. */
export async function expressEventsBench(userCount: number): Promise<Result[]> {
  const sites = await Promise.all(STORES.map((store) => ExpressSite.create(store)));
  const results: Result[] = [];
  try {
    await Promise.all(sites.map((site) => site.start()));
    for (const event of EVENTS) {
      const all = await Promise.all(sites.map((site) => play(event, site, userCount)));
      results.push(...STORES.flatMap((store, at) => resultsOf(store, { [event.title]: all[at]! })));
    }
    return results;
  } finally {
    for (const site of sites) await site.close();
  }
}

async function play(event: ExpressEvent, site: ExpressSite, userCount: number): Promise<Counts> {
  const users = new Users(site.url + (event.path ?? ""), userCount, event);
  await users.arrive();
  users.start();
  await event.play(site, users).finally(() => users.leave());
  const details = [users.counts, users.failures].map((each) => JSON.stringify(each)).join(" ");
  console.warn(`  ${event.title}, ${site.store}: ${details}`);
  return users.counts;
}

export function expressEventsTable(runs: readonly Run[]): string {
  return markdownTable([
    ["event", "session-mesh", "connect-redis"],
    ...EVENTS.map(({ title }) => [title, ...STORES.map((each) => anomaliesOf(title, each, runs))]),
  ]);
}
