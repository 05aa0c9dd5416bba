/** How many clicks a site can serve, what twice as many do, and a large view as JSF keeps it. */
import { setTimeout as pause } from "node:timers/promises";
import { atMostTimes, informative, median, quantile, type Result } from "./result.js";
import { type Action, homeOf, type Site } from "./site.js";
import { untilCalm } from "./site-traffic.js";
import { flatOut } from "./workload.js";

const CLIENTS = 32;
/** Of the slower site's capacity. Nearer to that, the latency is only that of a queue. */
const VIEW_LOAD_SHARE = 1 / 3;
const LARGE = "200 KB at each click";

/** A node packs a session that has not been used for ten seconds. */
export const REST_MS = 11_000;

type Figure = readonly [name: string, unit: string, value: number];

/** Sticky users, who click one after another. */
function clicksOf(site: Site, users: number, action: Action, first = 0): () => Promise<number> {
  let count = 0;
  return () => {
    const user = first + (count++ % users);
    return site.visit(user, homeOf(user), action);
  };
}

/** Latency counts from the moment at which a click was due. */
async function paced(
  site: Site,
  click: () => Promise<number>,
  perSecond: number,
  durationMs: number,
): Promise<Figure[]> {
  const [failed, degraded, cpuMicros] = [site.failedCount, await site.degraded(), site.cpuMicros()];
  const startMs = performance.now();
  const pages: Promise<number>[] = [];
  for (let dueMs = startMs; dueMs < startMs + durationMs; dueMs += 1_000 / perSecond) {
    const earlyMs = dueMs - performance.now();
    if (earlyMs > 0) await pause(earlyMs);
    const page = click().then(() => performance.now() - dueMs);
    // A failure is thrown at the end.
    page.catch(() => {});
    pages.push(page);
  }
  const latencies = await Promise.all(pages);
  return [
    ["clicks", "", latencies.length],
    ["failed", "", site.failedCount - failed],
    ["degraded writes", "", (await site.degraded()) - degraded],
    ["median", "ms", median(latencies)],
    ["p99", "ms", quantile(latencies, 0.99)],
    ["processor time", "µs", (site.cpuMicros() - cpuMicros) / latencies.length],
  ];
}

function under(title: string, figures: readonly Figure[]): Figure[] {
  return figures.map(([name, unit, value]) => [`${title}: ${name}`, unit, value]);
}

/** Java's compilers settle after about 35,000 clicks. With more clients, they would hardly run. */
export async function compileWrites(site: Site, busyUsers: number): Promise<void> {
  await site.logIn(busyUsers);
  await flatOut(CLIENTS / 4, 35 * busyUsers, clicksOf(site, busyUsers, "write"));
}

/**
 * Each step fills the machine, so the two sites alternate. They warm up by count: in equal time, the
 * faster site would get many more clicks, and only its code would be compiled.
 */
export class Peaks {
  readonly #sites: readonly [ours: Site, peer: Site];
  /** All counts are multiples of this number of busy users. */
  readonly #users: number;

  constructor(site: Site, peer: Site, busyUsers: number) {
    this.#sites = [site, peer];
    this.#users = busyUsers;
  }

  /** Call this first. */
  freshStart(): Promise<Result[]> {
    return this.#oneByOne(async (site) => {
      await site.logIn(this.#users);
      const write = clicksOf(site, this.#users, "write");
      const cold = await flatOut(CLIENTS, 5 * this.#users, write);
      await untilCalm();
      return [["capacity: just after a start", "/s", cold]];
    });
  }

  /** Two rounds of `count` users from `first` on, whose sessions must be at rest. */
  atRest(first: number, count: number): Promise<Result[]> {
    return this.#oneByOne(async (site) => {
      const write = clicksOf(site, count, "write", first);
      return under(`capacity with ${first + count} sessions`, [
        ["each user's first click after idleness", "/s", await flatOut(CLIENTS, count, write)],
        ["their second round", "/s", await flatOut(CLIENTS, count, write)],
      ]);
    });
  }

  /** The machine's speed drifts, so the capacity is measured directly before the peak. */
  overload(durationMs: number): Promise<Result[]> {
    return this.#oneByOne(async (site) => {
      const write = clicksOf(site, this.#users, "write");
      await flatOut(CLIENTS, this.#users, write);
      const capacity = await flatOut(CLIENTS, 10 * this.#users, write);
      return [
        ["capacity: warm", "/s", capacity],
        ...under("twice the capacity", await paced(site, write, 2 * capacity, durationMs)),
      ];
    });
  }

  /** Call this last, because the users keep their views. */
  async largeViews(durationMs: number): Promise<Result[]> {
    const users = Math.ceil(this.#users / 5);
    let perSecond = Number.POSITIVE_INFINITY;
    const capacities = await this.#oneByOne(async (site) => {
      const view = clicksOf(site, users, "view");
      await flatOut(2, 3 * users, view);
      const capacity = await flatOut(8, 2 * users, view);
      perSecond = Math.min(perSecond, capacity * VIEW_LOAD_SHARE);
      return under(LARGE, [["capacity", "/s", capacity]]);
    });
    const atPace = await this.#oneByOne(async (site) => {
      const figures = await paced(site, clicksOf(site, users, "view"), perSecond, durationMs);
      return under(LARGE, [["pace", "/s", perSecond], ...figures]);
    });
    return [...capacities, ...atPace];
  }

  async #oneByOne(measure: (site: Site) => Promise<Figure[]>): Promise<Result[]> {
    const [site, peer] = this.#sites;
    const [ours, peers] = [await measure(site), await measure(peer)];
    return ours.map(([name, unit, value], at) => {
      console.warn(`  ${name}: ${value.toFixed(1)} ${unit} beside ${peers[at]![2].toFixed(1)}`);
      const row = { name, unit, ours: value, peer: { name: peer.name, value: peers[at]![2] } };
      return name === `${LARGE}: median` ? atMostTimes(3, row) : informative(row);
    });
  }
}
