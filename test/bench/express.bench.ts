/** A site on two Express processes: with `meshSession`, and with connect-redis and one Redis. */
import type { AddressInfo } from "node:net";
import { setTimeout as pause } from "node:timers/promises";
import { freePort } from "@session-mesh/rig";
import { ROOT } from "../kit/sources.js";
import { Child } from "./children.js";
import type { RedisServer } from "../kit/sidecars/redis.js";
import { atMostTimes, informative, median, type Result } from "./result.js";
import { startScraping } from "./scraping.js";
import { type Action, homeOf, reportFaults, Site } from "./site.js";
import type { Collections, Settings } from "./site-app.js";
import { REST_MS } from "./site-peak.js";
import { compareSites, type Crowd } from "./site-traffic.js";
import { flatOut } from "./workload.js";

/** The other side: connect-redis on this Redis, or `meshSession` of another checkout. */
type Peer = RedisServer | string;

interface Shop {
  readonly site: Site;
  readonly apps: readonly Child[];
}

async function withShops(
  peer: Peer,
  measure: (ours: Shop, theirs: Shop) => Promise<Result[]>,
): Promise<Result[]> {
  const started: Child[] = [];
  const scrapers: (() => void)[] = [];
  const start = async (name: string, all: Settings[], stores: number[] = []): Promise<Shop> => {
    const apps = all.map((settings) => new Child("site-app", [JSON.stringify(settings)]));
    started.push(...apps);
    const addresses = await Promise.all(apps.map((app) => app.said<AddressInfo>()));
    const ports = addresses.map(({ port }) => port);
    const adminPorts = all.flatMap((settings) => ("url" in settings ? [] : settings.adminPort));
    scrapers.push(startScraping(adminPorts.map((port) => `http://127.0.0.1:${port}`)));
    return { site: new Site(name, ports, [...stores, ...apps.map(({ pid }) => pid)]), apps };
  };
  try {
    const ours = await start("meshSession", await nodesOf(ROOT));
    const theirs = await (typeof peer === "string"
      ? start(peer, await nodesOf(peer))
      : start("connect-redis", [{ url: peer.url }, { url: peer.url }], [peer.pid]));
    const results = await measure(ours, theirs);
    reportFaults(ours.site, theirs.site);
    return results;
  } finally {
    for (const stop of scrapers) stop();
    await Promise.all(started.map((child) => child.stop()));
  }
}

async function nodesOf(checkout: string): Promise<Settings[]> {
  const node = async () => ({ checkout, port: await freePort(), adminPort: await freePort() });
  const first = { ...(await node()), seeds: [] };
  return [first, { ...(await node()), seeds: [`127.0.0.1:${first.port}`] }];
}

export function expressBench(crowd: Crowd, peer: Peer): Promise<Result[]> {
  const plan = { ...crowd, writingMs: crowd.readingMs / 9 };
  return withShops(peer, (ours, theirs) => compareSites(ours.site, [theirs.site], plan));
}

const LISTS: readonly { name: string; action: Action; users: number; ratioMax?: number }[] = [
  { name: "50 new elements", action: "list/new/50", users: 100 },
  { name: "280 new elements", action: "list/new/280", users: 50, ratioMax: 4 },
  { name: "5,000 new elements", action: "list/new/5000", users: 3 },
  { name: "280 equal elements", action: "list/equal/280", users: 50 },
  { name: "280 elements, one of them changed", action: "list/one/280", users: 50 },
  { name: "280 new elements in atomic()", action: "list/atomic/280", users: 100 },
  { name: "a read beside 280 elements", action: "list/read/280", users: 50, ratioMax: 1 },
  { name: "a read beside 2,800 elements", action: "list/read/2800", users: 10, ratioMax: 0.5 },
  { name: "a number beside 280 elements", action: "list/count/280", users: 50, ratioMax: 2 },
  { name: "a number beside 2,800 elements", action: "list/count/2800", users: 10, ratioMax: 2 },
];
const LIST_WARM_UP_ROUNDS = 2;
/** A peer folds the changes of a list at every third write. */
const LIST_ROUNDS = 3;

/** A page assigns a list to a session at rest, or leaves it alone. `share` reduces the number of users. */
export function listBench(share: number, peer: Peer): Promise<Result[]> {
  return withShops(peer, async (...shops) => {
    const counts = LISTS.map(({ users }) => Math.ceil(users * share));
    const micros = LISTS.map(() => [0, 0]);
    for (const { site } of shops) await site.logIn(counts.reduce((sum, count) => sum + count));
    for (let round = -LIST_WARM_UP_ROUNDS; round < LIST_ROUNDS; round++) {
      const rested = pause(round < -1 || round === LIST_ROUNDS - 1 ? 0 : REST_MS);
      let first = 0;
      for (const [row, { action }] of LISTS.entries()) {
        const count = counts[row]!;
        for (const [side, { site }] of shops.entries()) {
          const before = site.cpuMicros();
          await flatOut(1, count, (at) => site.visit(first + at, homeOf(first + at), action));
          if (round >= 0) micros[row]![side]! += (site.cpuMicros() - before) / count / LIST_ROUNDS;
        }
        first += count;
      }
      await rested;
    }
    return LISTS.map(({ name, ratioMax }, row) => {
      const [ours, value] = micros[row] as [number, number];
      const figure = { name, unit: "µs", ours, peer: { name: shops[1].site.name, value } };
      return ratioMax === undefined ? informative(figure) : atMostTimes(ratioMax, figure);
    });
  });
}

const YOUNG_USERS = 20;
const YOUNG_ROUNDS = 5;

/** What survives the minor collections of small writes. A request that has ended should not. */
export function youngBench(clicks: number, peer: Peer): Promise<Result[]> {
  return withShops(peer, async (...shops) => {
    const write = ({ site }: Shop, count: number): Promise<number> =>
      flatOut(2, count, (at) => site.visit(at % YOUNG_USERS, homeOf(at % YOUNG_USERS), "write"));
    const collected = ({ apps }: Shop): Promise<Collections[]> =>
      Promise.all(apps.map((app) => app.ask<Collections>("collections")));
    for (const shop of shops) {
      await shop.site.logIn(YOUNG_USERS);
      await write(shop, clicks);
      await collected(shop);
    }
    const before = shops.map(({ site }) => site.cpuMicros());
    for (let round = 0; round < YOUNG_ROUNDS; round++) {
      for (const shop of shops) await write(shop, clicks / YOUNG_ROUNDS);
    }
    const micros = shops.map(({ site }, at) => (site.cpuMicros() - before[at]!) / clicks);
    const all = await Promise.all(shops.map(collected));
    const bytes = all.map(([a, b]) => (a!.promotedBytes + b!.promotedBytes) / clicks);
    const pauses = all.map((apps) => median(apps.flatMap(({ pausesMs }) => pausesMs)));
    const row = (name: string, unit: string, [ours, value]: readonly number[]): Result =>
      informative({ name, unit, ours: ours!, peer: { name: shops[1].site.name, value: value! } });
    return [
      row("a small write: processor time", "µs", micros),
      row("a small write: moved to the old generation", "B", bytes),
      row("a minor collection: median pause", "ms", pauses),
    ];
  });
}
