/** A cluster and its users, judged from the first response to the last. */
import { setTimeout as sleep } from "node:timers/promises";
import { until } from "@session-mesh/rig";
import { Chance } from "./chance.js";
import { Cluster, type ClusterOptions } from "./cluster.js";
import { Crowd } from "./crowd.js";
import { Exits } from "./exits.js";
import { CALM_AFTER_MS, Judge } from "./judge.js";
import { Nemesis } from "./nemesis.js";

const CALM_MS_MAX = 60_000;
const FIRST_READY_MS_MAX = 2_000;

export class Course {
  readonly cluster: Cluster;
  readonly judge: Judge;
  readonly crowd: Crowd;

  private constructor(cluster: Cluster, seed: number) {
    const { servers, options } = cluster;
    const log = (line: string): void => cluster.say(line);
    this.cluster = cluster;
    this.judge = new Judge(
      servers.map(({ name }) => name),
      { ...options, log },
    );
    this.crowd = new Crowd(this.judge, {
      servers: () => cluster.servers,
      chance: new Chance(seed),
      pauseMs: 500,
      idleMs: options.idleMs,
    });
    const exits = new Exits(cluster, this.judge, this.crowd);
    cluster.judge = this.judge;
    cluster.listener = {
      ready: () => void (exits.isLossReported = false),
      ended: (server, code) => exits.check(server, code),
    };
  }

  /** Starts a new cluster: the first node, which is everyone's only seed, and then the others. */
  static async start(options: ClusterOptions, seed = 1): Promise<Course> {
    const cluster = await Cluster.create(options);
    try {
      await cluster.start(0);
      const tookMs = await cluster.ready(0);
      const others = cluster.nodes.slice(1);
      await Promise.all(others.map((node) => cluster.start(node)));
      await Promise.all(others.map((node) => cluster.ready(node)));
      const course = new Course(cluster, seed);
      if (tookMs > FIRST_READY_MS_MAX) {
        course.judge.violated("The first node is ready within two seconds", `it took ${tookMs} ms`);
      }
      return course;
    } catch (error) {
      await cluster.close();
      throw error;
    }
  }

  get isBroken(): boolean {
    return this.judge.violations.length > 0;
  }

  /** Resolves when all nodes are ready and must be equal, or when a promise is broken. */
  async calm(): Promise<void> {
    const isOver = () => this.cluster.isCalm(CALM_AFTER_MS + 500) || this.isBroken;
    await until("the cluster is calm", isOver, CALM_MS_MAX).catch(() => {
      this.judge.violated("P8", "not every node is ready a minute after the last fault");
    });
  }

  async end(): Promise<void> {
    await this.crowd.end();
    await this.cluster.close();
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
  const { judge, cluster, crowd } = course;
  const chance = new Chance(seed + 1);
  const nemesis = new Nemesis(cluster, chance);
  try {
    crowd.roam(crowd.invite(users));
    const endsAtMs = Date.now() + seconds * 1_000;
    while (Date.now() < endsAtMs && !course.isBroken) {
      // Some faults come alone, some in a row.
      if (chance.occurs(0.6)) await course.calm();
      else await sleep(chance.between(0, 2_000));
      if (!course.isBroken) await nemesis.strike();
    }
    await course.calm();
    await crowd.end();
    if (!course.isBroken) await crowd.lookEverywhere();
  } finally {
    await course.end();
  }
  const counts = Object.entries({ ...crowd.counts, ...judge.counts });
  const summary = counts.map(([name, count]) => `${count} ${name}`).join("; ");
  return { violations: judge.violations, summary };
}
