/**
 * The traffic of a real site: each user clicks every 5 to 60 s, whether or not others are waiting.
 *
 * Renewals and leases depend on real time, so a site and its peer cannot alternate. Instead they
 * get the same kind of traffic during the same minutes, and share any noise.
 *
 * Such traffic fills a journal in minutes, so most phases would by chance hold no checkpoint. The
 * journals are therefore nearly full when a phase begins, and each phase holds one.
 */
import { cpus } from "node:os";
import { setTimeout as pause } from "node:timers/promises";
import { informative, median, quantile, type Result } from "./result.js";
import { type Action, homeOf, type Site } from "./site.js";
import { flatOut } from "./workload.js";

/** With more requests at once, the JVMs' compilers would hardly get to run. */
const AT_ONCE = 3;

/** Half of the users are sticky. The halves alternate, so that each has its own processor time. */
const ROUTINGS = ["sticky", "not sticky"] as const;
type Routing = (typeof ROUTINGS)[number];
const SLOT_MS = 5_000;
const CALM_SECONDS_MAX = 20;
const LOGINS_PER_ROUND = 50;

export interface Crowd {
  readonly users: number;
  /** How long 5 % of the clicks write. A time-out of 30 minutes is renewed in a cycle of 90 s. */
  readonly readingMs: number;
}

interface Plan extends Crowd {
  /** How long all clicks write. Half of the users take part, so that two cores are not full. */
  readonly writingMs: number;
  readonly areAllSticky?: boolean;
  /** For each user. A framework has more code to compile than a servlet. */
  readonly warmUpClicks?: number;
}

interface Phase extends Pick<Plan, "users" | "areAllSticky"> {
  readonly writeShare: number;
  readonly durationMs: number;
}

interface Sample {
  readonly latencies: number[];
  cpuMicros: number;
}

const routingOf = (user: number): Routing => ROUTINGS[user % 2]!;
const newSample = (): Sample => ({ latencies: [], cpuMicros: 0 });
const thinkMs = (): number => 5_000 + Math.random() * 55_000;

function click(site: Site, user: number, phase: Omit<Phase, "durationMs">): Promise<number> {
  const isSticky = phase.areAllSticky || routingOf(user) === "sticky";
  const server = isSticky ? homeOf(user) : Math.round(Math.random());
  const action: Action = Math.random() < phase.writeShare ? "write" : "read";
  return site.visit(user, server, action);
}

/** The clicks of each slot, in order. A click moves to the slot of its half, by 5 s at most. */
function slotsOf({ users, durationMs }: Phase): { user: number; atMs: number }[][] {
  const rounds = Math.ceil(durationMs / (2 * SLOT_MS));
  const slots = Array.from({ length: 2 * rounds }, (): { user: number; atMs: number }[] => []);
  for (let user = 0; user < users; user++) {
    // The users began long ago, so the rate is even from the start.
    for (let atMs = -10 * thinkMs() - 60_000; atMs < 2 * SLOT_MS * rounds; atMs += thinkMs()) {
      const slot = 2 * Math.floor(atMs / (2 * SLOT_MS)) + (user % 2);
      slots[slot]?.push({ user, atMs: (atMs / 2) % SLOT_MS });
    }
  }
  return slots.map((clicks) => clicks.sort((a, b) => a.atMs - b.atMs));
}

/** Resolves with a sample for each routing. */
async function play(site: Site, phase: Phase): Promise<Sample[]> {
  const samples = ROUTINGS.slice(0, phase.areAllSticky ? 1 : 2).map(newSample);
  for (const [slot, clicks] of slotsOf(phase).entries()) {
    const before = site.cpuMicros();
    const startMs = performance.now();
    const pages: Promise<number>[] = [];
    for (const { user, atMs } of clicks) {
      const earlyMs = startMs + atMs - performance.now();
      if (earlyMs > 0) await pause(earlyMs);
      const page = click(site, user, phase);
      // A failure is thrown at the end of the slot.
      page.catch(() => {});
      pages.push(page);
    }
    const sample = samples[slot % samples.length]!;
    sample.latencies.push(...(await Promise.all(pages)));
    sample.cpuMicros += site.cpuMicros() - before;
  }
  return samples;
}

const FIGURES: readonly [name: string, msOf: (sample: Sample) => number][] = [
  ["median latency", ({ latencies }) => median(latencies)],
  ["p99 latency", ({ latencies }) => quantile(latencies, 0.99)],
  ["processor time", ({ cpuMicros, latencies }) => cpuMicros / latencies.length / 1_000],
];

/** `samples` has ours first, and then that of each peer. */
function rowsOf(
  [clicks, routing]: readonly [string, Routing],
  peers: readonly Site[],
  samples: readonly Sample[],
): Result[] {
  return FIGURES.flatMap(([figure, msOf]) =>
    peers.map((peer, at) => ({
      ...informative({
        name: `${clicks}, ${routing}: ${figure}`,
        unit: "ms",
        ours: msOf(samples[0]!),
        peer: { name: peer.name, value: msOf(samples[at + 1]!) },
      }),
      cells: [clicks, routing, figure],
    })),
  );
}

/** The figures that say under which conditions `work` ran. */
async function conditionsOf(clicks: string, site: Site, work: Promise<unknown>): Promise<Result[]> {
  const [idleBeforeMs, startMs] = [idleMs(), performance.now()];
  const [checkpoints] = await Promise.all([site.options.journals?.watch(work), work]);
  const idleShare = (idleMs() - idleBeforeMs) / (performance.now() - startMs);
  const figures = {
    "the machine's load, in %": 100 * (1 - idleShare),
    ...(checkpoints && {
      "checkpoints of each sidecar": checkpoints.count,
      "their usual number in such a phase": checkpoints.usualCount,
      "their seconds": checkpoints.seconds,
    }),
  };
  const peer = { name: "", value: Number.NaN };
  return Object.entries(figures).map(([name, ours]) => ({
    ...informative({ name: `${clicks}: ${name}`, unit: "", ours, peer }),
    peer: null,
  }));
}

async function compare(site: Site, peers: readonly Site[], phase: Phase): Promise<Result[]> {
  const sites = [site, ...peers];
  const clicks = phase.writeShare === 1 ? "all write" : `${phase.writeShare * 100} % write`;
  await Promise.all(sites.map(async ({ options }) => options.journals?.fillNearly()));
  const playing = Promise.all(sites.map((each) => play(each, phase)));
  const conditions = await conditionsOf(clicks, site, playing);
  const played = await playing;
  const rows = played[0]!.flatMap((_, half) => {
    const samples = played.map((each) => each[half]!);
    return rowsOf([clicks, ROUTINGS[half]!], peers, samples);
  });
  return [...rows, ...conditions];
}

/** For how long the average core has been idle. */
function idleMs(): number {
  const cores = cpus();
  return cores.reduce((sum, { times }) => sum + times.idle, 0) / cores.length;
}

/** All sites get the same number of clicks, so that the servers compile their code. */
async function warmUp(site: Site, plan: Plan): Promise<void> {
  const { users, warmUpClicks = 1.5 } = plan;
  const phase = { ...plan, writeShare: 0.2 };
  await flatOut(AT_ONCE, warmUpClicks * users, (at) => click(site, at % users, phase));
}

/** Waits until Java's compilers have caught up, because they would delay the clicks. */
export async function untilCalm(): Promise<void> {
  for (let seconds = 0; seconds < CALM_SECONDS_MAX; seconds++) {
    const beforeMs = idleMs();
    await pause(1_000);
    if (idleMs() - beforeMs > 700) return;
  }
}

export async function compareSites(
  site: Site,
  peers: readonly Site[],
  plan: Plan,
): Promise<Result[]> {
  const { users, readingMs, writingMs } = plan;
  const reading = { ...plan, writeShare: 0.05, durationMs: readingMs };
  const writing = { ...plan, users: users / 2, writeShare: 1, durationMs: writingMs };
  const settling = { ...reading, durationMs: 2 * SLOT_MS };
  const sites = [site, ...peers];
  // Together, because the site whose sessions were used earlier would have to renew more of them.
  await Promise.all(sites.map((each) => each.logIn(users)));
  // The first measured checkpoint then stores the sessions that the warm-up has written or renewed.
  await Promise.all(sites.map(async ({ options }) => options.journals?.align()));
  await Promise.all(sites.map((each) => warmUp(each, plan)));
  await untilCalm();
  await Promise.all(sites.map((each) => play(each, settling)));
  return [...(await compare(site, peers, reading)), ...(await compare(site, peers, writing))];
}

/** About `count` new users from `first` on log in, one at a time. The sites alternate. */
export async function compareLogins(
  site: Site,
  peers: readonly Site[],
  first: number,
  count: number,
): Promise<Result[]> {
  const samples = new Map([site, ...peers].map((each) => [each, newSample()]));
  const logIn = async (): Promise<void> => {
    for (let from = first; from < first + count; from += LOGINS_PER_ROUND) {
      for (const [each, sample] of samples) {
        const before = each.cpuMicros();
        for (let user = from; user < from + LOGINS_PER_ROUND; user++) {
          sample.latencies.push(await each.visit(user, homeOf(user), "login"));
        }
        sample.cpuMicros += each.cpuMicros() - before;
      }
    }
  };
  const conditions = await conditionsOf("a login", site, logIn());
  return [...rowsOf(["a login", "sticky"], peers, [...samples.values()]), ...conditions];
}
