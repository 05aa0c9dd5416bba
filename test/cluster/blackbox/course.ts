/** A cluster and its users, judged from the first response to the last. */
import { setTimeout as sleep } from "node:timers/promises";
import { until } from "../../kit/until.js";
import { Chance } from "./chance.js";
import { Checker } from "./checker.js";
import { Cluster, type ClusterOptions } from "./cluster.js";
import { Crowd } from "./crowd.js";
import { Nemesis } from "./nemesis.js";

const TICK_MS = 200;

/** A little more than the checker needs to take all nodes for equal. */
const CALM_MS = 6_500;
const CALM_MS_MAX = 60_000;
const FIRST_READY_MS_MAX = 2_000;

export class Course {
  readonly cluster: Cluster;
  readonly checker: Checker;
  readonly crowd: Crowd;
  readonly #ticking: NodeJS.Timeout;

  private constructor(cluster: Cluster, seed: number) {
    this.cluster = cluster;
    this.checker = new Checker(cluster);
    this.crowd = new Crowd(cluster, this.checker, new Chance(seed));
    this.#ticking = setInterval(() => this.checker.tick(), TICK_MS);
  }

  /** Starts a new cluster: the first node, which is everyone's only seed, and then the others. */
  static async start(options: ClusterOptions, seed = 1): Promise<Course> {
    const course = new Course(await Cluster.create(options), seed);
    await course.#startNodes().catch(async (error: unknown) => {
      await course.end();
      throw error;
    });
    return course;
  }

  get isBroken(): boolean {
    return this.checker.violations.length > 0;
  }

  /** Resolves when all nodes are ready and must be equal, or when a promise is broken. */
  async calm(): Promise<void> {
    const isOver = () => this.cluster.isCalm(CALM_MS) || this.isBroken;
    await until("the cluster is calm", isOver, CALM_MS_MAX).catch(() => {
      this.checker.violated("P8", "not every node is ready a minute after the last fault");
    });
  }

  async end(): Promise<void> {
    clearInterval(this.#ticking);
    await this.crowd.end();
    await this.cluster.close();
  }

  async #startNodes(): Promise<void> {
    const { cluster, checker } = this;
    await cluster.start(0);
    const tookMs = await cluster.ready(0);
    if (tookMs > FIRST_READY_MS_MAX) {
      checker.violated("The first node is ready within two seconds", `it took ${tookMs} ms`);
    }
    const others = cluster.nodes.slice(1);
    await Promise.all(others.map((node) => cluster.start(node)));
    await Promise.all(others.map((node) => cluster.ready(node)));
  }
}

export interface RandomOptions extends ClusterOptions {
  readonly seed: number;
  readonly seconds: number;
  readonly users: number;
}

/** Lets users roam and faults happen until the time is over, or a promise is broken. */
export async function runRandom(
  options: RandomOptions,
): Promise<{ violations: readonly string[]; summary: string }> {
  const { seed, seconds, users } = options;
  const course = await Course.start(options, seed);
  const { checker, cluster, crowd } = course;
  const chance = new Chance(seed + 1);
  const nemesis = new Nemesis(cluster, chance);
  try {
    crowd.roam(crowd.invite(users));
    const endsAtMs = Date.now() + seconds * 1_000;
    while (Date.now() < endsAtMs && !course.isBroken) {
      // Some faults come alone, some in a row.
      if (chance.isSo(0.6)) await course.calm();
      else await sleep(chance.between(0, 2_000));
      if (!course.isBroken) await nemesis.strike();
    }
    await course.calm();
    await crowd.end();
    if (!course.isBroken) await crowd.lookEverywhere();
  } finally {
    await course.end();
  }
  const { answers, stale, staleInCalm, failures, returns, doubts } = checker.counts;
  const marked = `${stale} marked as stale, ${staleInCalm} of them in calm`;
  const visits = `${returns} returns after expiry, ${doubts} sessions that may have been lost`;
  const summary = `${answers} answers; ${marked}; ${failures} requests without an answer; ${visits}`;
  return { violations: checker.violations, summary };
}
