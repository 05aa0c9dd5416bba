/**
 * The traffic of a real site: each user clicks every 5 to 60 s, whether or not others are waiting.
 *
 * Renewals and leases depend on real time, so a site and its peer cannot take turns. Instead they
 * get the same kind of traffic during the same minutes, and share any noise.
 */
import { cpus } from "node:os";
import { setTimeout as pause } from "node:timers/promises";
import { informative, median, quantile, type Result } from "./result.js";
import { type Action, homeOf, type Site } from "./site.js";
import { flatOut } from "./workload.js";

/** With more requests at once, the JVMs' compilers would hardly get to run. */
const AT_ONCE = 3;

/** Half of the users are sticky. The halves take turns, so that each has its own processor time. */
const ROUTINGS = ["sticky", "not sticky"] as const;
type Routing = (typeof ROUTINGS)[number];
const TURN_MS = 5_000;

export interface Crowd {
  readonly users: number;
  /** How long 5 % of the clicks write. A time-out of 30 minutes is renewed in a cycle of 90 s. */
  readonly readingMs: number;
}

interface Plan extends Crowd {
  /** How long all clicks write. Half of the users take part, so that two cores are not full. */
  readonly writingMs: number;
}

interface Phase {
  readonly users: number;
  readonly writeShare: number;
  readonly durationMs: number;
}

interface Sample {
  readonly latencies: number[];
  cpuMicros: number;
}

const routingOf = (user: number): Routing => ROUTINGS[user % 2]!;
const thinkMs = (): number => 5_000 + Math.random() * 55_000;

function click(site: Site, user: number, writeShare: number): Promise<number> {
  const server = routingOf(user) === "sticky" ? homeOf(user) : Math.round(Math.random());
  const action: Action = Math.random() < writeShare ? "write" : "read";
  return site.visit(user, server, action);
}

/** The clicks of each turn, in order. A click moves to the turn of its half, by 5 s at most. */
function turnsOf({ users, durationMs }: Phase): { user: number; atMs: number }[][] {
  const rounds = Math.ceil(durationMs / (2 * TURN_MS));
  const turns = Array.from({ length: 2 * rounds }, (): { user: number; atMs: number }[] => []);
  for (let user = 0; user < users; user++) {
    // The users began long ago, so the rate is even from the start.
    for (let atMs = -10 * thinkMs() - 60_000; atMs < 2 * TURN_MS * rounds; atMs += thinkMs()) {
      const turn = 2 * Math.floor(atMs / (2 * TURN_MS)) + (user % 2);
      turns[turn]?.push({ user, atMs: (atMs / 2) % TURN_MS });
    }
  }
  return turns.map((clicks) => clicks.sort((a, b) => a.atMs - b.atMs));
}

/** Resolves with a sample for each routing. */
async function play(site: Site, phase: Phase): Promise<Sample[]> {
  const samples = ROUTINGS.map((): Sample => ({ latencies: [], cpuMicros: 0 }));
  for (const [turn, clicks] of turnsOf(phase).entries()) {
    const before = site.cpuMicros();
    const startMs = performance.now();
    const pages: Promise<number>[] = [];
    for (const { user, atMs } of clicks) {
      const earlyMs = startMs + atMs - performance.now();
      if (earlyMs > 0) await pause(earlyMs);
      const page = click(site, user, phase.writeShare);
      // A failure is thrown at the end of the turn.
      page.catch(() => {});
      pages.push(page);
    }
    const sample = samples[turn % 2]!;
    sample.latencies.push(...(await Promise.all(pages)));
    sample.cpuMicros += site.cpuMicros() - before;
  }
  return samples;
}

const FIGURES: readonly [name: string, unit: string, of: (sample: Sample) => number][] = [
  ["processor time", "µs", ({ cpuMicros, latencies }) => cpuMicros / latencies.length],
  ["median", "ms", ({ latencies }) => median(latencies)],
  ["p99", "ms", ({ latencies }) => quantile(latencies, 0.99)],
];

async function compare(site: Site, peer: Site, phase: Phase): Promise<Result[]> {
  const [idleBeforeMs, startMs] = [idleMs(), performance.now()];
  const [ours, peers] = await Promise.all([play(site, phase), play(peer, phase)]);
  const idleShare = (idleMs() - idleBeforeMs) / (performance.now() - startMs);
  const name = `${site.name}, ${phase.writeShare * 100} % writes`;
  console.warn(`${name}: the machine was ${Math.round(100 * (1 - idleShare))} % busy`);
  return FIGURES.flatMap(([figure, unit, of]) =>
    ROUTINGS.map((routing, half) =>
      informative({
        name: `${name}, ${routing}: ${figure}`,
        unit,
        ours: of(ours[half]!),
        peer: { name: peer.name, value: of(peers[half]!) },
      }),
    ),
  );
}

/** For how long the average core has been idle. */
function idleMs(): number {
  const cores = cpus();
  return cores.reduce((sum, { times }) => sum + times.idle, 0) / cores.length;
}

/** Both sites get the same number of clicks, so that the servers compile their code. */
async function warmUp(site: Site, { users }: Plan): Promise<void> {
  await site.logIn(users);
  await flatOut(AT_ONCE, 1.5 * users, (at) => click(site, at % users, 0.2));
}

export async function compareSites(site: Site, peer: Site, plan: Plan): Promise<Result[]> {
  const { users, readingMs, writingMs } = plan;
  const reading = { users, writeShare: 0.05, durationMs: readingMs };
  const writing = { users: users / 2, writeShare: 1, durationMs: writingMs };
  const settling = { ...reading, durationMs: 2 * TURN_MS };
  // Together, because the site whose sessions were used earlier would have to renew more of them.
  await Promise.all([warmUp(site, plan), warmUp(peer, plan)]);
  await Promise.all([play(site, settling), play(peer, settling)]);
  return [...(await compare(site, peer, reading)), ...(await compare(site, peer, writing))];
}
