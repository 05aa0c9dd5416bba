/** What users feel most: twice the clicks that a site can serve, and a large view as JSF keeps it. */
import { setTimeout as pause } from "node:timers/promises";
import { atMostTimes, informative, median, quantile, type Result } from "./result.js";
import type { Action, Site } from "./site.js";
import { rate } from "./workload.js";

const USERS = 1_000;
const USERS_WITH_VIEWS = 200;
const VIEW_CLICKS_A_SECOND = 30;
const LARGE = "200 KB at each click";

type Figure = readonly [name: string, unit: string, value: number];

/** Sticky users, who take turns. */
function clicksOf(site: Site, users: number, action: Action): () => Promise<number> {
  let count = 0;
  return () => {
    const user = count++ % users;
    return site.visit(user, user % 2, action);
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
    if (dueMs > performance.now()) await pause(dueMs - performance.now());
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

async function measure(site: Site, phaseMs: number): Promise<Figure[]> {
  const logIn = clicksOf(site, USERS, "login");
  for (let user = 0; user < USERS; user += 10) await Promise.all(Array.from({ length: 10 }, logIn));

  const write = clicksOf(site, USERS, "write");
  await rate(4, 2 * phaseMs, write);
  const capacity = await rate(32, phaseMs / 2, write);
  const peak = await paced(site, write, 2 * capacity, phaseMs);

  const view = clicksOf(site, USERS_WITH_VIEWS, "view");
  for (let user = 0; user < USERS_WITH_VIEWS; user += 2) await Promise.all([view(), view()]);
  await rate(2, phaseMs, view);
  const viewCapacity = await rate(8, phaseMs / 2, view);
  const large = await paced(site, view, VIEW_CLICKS_A_SECOND, 2 * phaseMs);

  const under = (title: string, figures: readonly Figure[]): Figure[] =>
    figures.map(([name, unit, value]) => [`${title}: ${name}`, unit, value]);
  return [
    ["small writes: capacity", "/s", capacity],
    ...under("twice the capacity", peak),
    ...under(LARGE, [["capacity", "/s", viewCapacity], ...large]),
    ["pages that lacked a write", "", site.wrongCount],
  ];
}

/** A peak fills the machine, so the sites take turns. It lasts for `phaseMs`. */
export async function comparePeaks(site: Site, peer: Site, phaseMs: number): Promise<Result[]> {
  const ours = await measure(site, phaseMs);
  const peers = await measure(peer, phaseMs);
  if (site.failedCount + site.wrongCount > 0) process.exitCode = 1;
  return ours.map(([name, unit, value], at) => {
    const row = { name, unit, ours: value, peer: { name: peer.name, value: peers[at]![2] } };
    return name === `${LARGE}: median` ? atMostTimes(3, row) : informative(row);
  });
}
