/**
 * Machines with disks, their clients, and what a plain store would hold. The checks compare the two,
 * and have no excuses.
 */
import type { Limits, Millis, Prng } from "@session-mesh/core";
import { Cluster, Network, type NodeRun, type Simulator } from "@session-mesh/sim";
import { Keyspace } from "../../../../packages/sidecar/src/keyspace/keyspace.js";
import type { AppsOptions } from "../draw.js";
import { Server } from "../server.js";
import { Servers } from "../servers.js";
import type { VirtualProcesses } from "../virtual-process.js";
import { type IntegrationName, INTEGRATIONS, type Seen } from "./integrations.js";

export const HOUR_MS: Millis = 3_600_000;

/** A few logouts and deleted keys exceed these budgets. */
export const LIMITS = {
  tombstonesMax: 4,
  sessionsBytesMax: 64_000,
  goneAfterMs: 45_000,
  clockMarginMs: 2_000,
  regenerateGraceMs: 500,
  auditIntervalMs: 2_000,
  collectIntervalMs: 500,
} satisfies Partial<Limits>;

const DISKS = { durability: "disk", latencyMs: 1, jitterMs: 1, failureRate: 0 } as const;
const INTEGRATION_NAMES = Object.keys(INTEGRATIONS) as IntegrationName[];

export interface Thing {
  readonly name: string;
  readonly integration: IntegrationName;
  hasEnded: boolean;
}

export class Site extends Servers<{ server: Server; keyspace: Keyspace }> {
  readonly counts: Record<string, number> = {};
  readonly things: Thing[] = [];
  readonly cluster: Cluster;
  readonly network: Network;
  readonly random: Prng;
  readonly #simulator: Simulator;
  readonly #processes: VirtualProcesses;
  #nameCount = 0;

  constructor(
    simulator: Simulator,
    processes: VirtualProcesses,
    options: AppsOptions,
    limits: Partial<Limits> = LIMITS,
  ) {
    const { keepsNodeIds, seedsMax } = options;
    const random = simulator.fork();
    const network = new Network(simulator, options.network);
    const cluster = new Cluster(simulator, network, {
      keepsNodeIds,
      seedsMax,
      limits,
      disks: DISKS,
    });
    super(cluster, processes, (run) => {
      const server = new Server(run, processes, "all");
      const keyspace = new Keyspace(server.meshWithoutUsers, { sessionAcks: "all" }, run);
      return { server, keyspace };
    });
    this.#simulator = simulator;
    this.#processes = processes;
    this.random = random;
    this.network = network;
    this.cluster = cluster;
    cluster.onEvent((_, event) => {
      if (event.type === "end-inferred") this.count(`inferred ends, ${event.outcome}`);
    });
  }

  count(name: string): void {
    this.counts[name] = (this.counts[name] ?? 0) + 1;
  }

  note(text: string): void {
    this.#simulator.note("-", text);
  }

  /** Creates one thing through each integration, on any of these machines. */
  async create(machines: readonly string[], lifeMs = HOUR_MS): Promise<Thing[]> {
    const created = INTEGRATION_NAMES.map((integration) => this.#thingOf(integration));
    for (const thing of created) await this.#write(machines, thing, lifeMs, true);
    this.things.push(...created);
    return created;
  }

  /** Ends each thing by a logout, by a short lifetime, or by both in turn. */
  async end(
    machines: readonly string[],
    things: readonly Thing[],
    ways: readonly ("logout" | "shortening" | "both")[] = ["logout"],
  ): Promise<void> {
    for (const thing of things) {
      const way = this.random.pick(ways);
      this.note(`${thing.name} ends by ${way}`);
      if (way !== "logout") await this.#write(machines, thing, 1_000, false);
      if (way !== "shortening") await this.#end(machines, thing);
      thing.hasEnded = true;
    }
  }

  /** Logins, logouts and deleted keys beyond both budgets. */
  async flood(machines: readonly string[]): Promise<void> {
    this.note(`a flood on ${machines.join()}`);
    for (let i = 0; i < 48; i++) {
      const thing = this.#thingOf(i % 6 === 0 ? "library" : "redis");
      const one = [this.random.pick(machines)];
      await this.#write(one, thing, HOUR_MS, true);
      await this.#end(one, thing);
    }
    await this.runFor(2_500);
  }

  /** Every machine shows what the plain store would. */
  async check(): Promise<void> {
    for (const thing of this.things) {
      for (const machine of this.cluster.names) {
        const seen = await this.read(machine, thing);
        this.count("sessions compared after a return");
        if ((seen === "gone") === thing.hasEnded) continue;
        const checker = thing.hasEnded ? "what ended stays ended" : "nothing ends on a guess";
        this.#simulator.fail(checker, `on ${machine}: ${thing.name} is ${seen}`);
      }
    }
  }

  /** A machine that may have missed these ends does not show them unmarked. */
  async checkMarked(machine: string, things: readonly Thing[]): Promise<void> {
    for (const thing of things.filter(({ integration }) => integration !== "redis")) {
      if ((await this.read(machine, thing)) !== "found") continue;
      this.#simulator.fail("a session is read after its logout", `on ${machine}: ${thing.name}`);
    }
  }

  read(machine: string, { integration, name }: Thing): Promise<Seen> {
    return this.call(machine, (keyspace) => INTEGRATIONS[integration].read(keyspace, name));
  }

  async use(machine: string, { integration, name }: Thing, lifeMs: Millis): Promise<void> {
    this.#simulator.note(machine, `uses ${name}`);
    await this.call<unknown>(machine, (keyspace) =>
      INTEGRATIONS[integration].use(keyspace, name, lifeMs),
    );
  }

  /** Gives a thing another lifetime. Returns when it should end, in true time. */
  async changeLifetime(machine: string, thing: Thing, lifeMs: Millis): Promise<Millis> {
    const endMs = this.#simulator.nowMs + lifeMs;
    await this.#write([machine], thing, lifeMs, false);
    return endMs;
  }

  /** On every machine, the thing will end between these true times. */
  async checkEnd({ integration, name }: Thing, fromMs: Millis, untilMs: Millis): Promise<void> {
    for (const machine of this.cluster.names) {
      const leftMs = await this.call(machine, (keyspace) =>
        INTEGRATIONS[integration].leftMs(keyspace, name),
      );
      const endMs = this.#simulator.nowMs + leftMs;
      this.count("ends compared after a change of the idle time");
      if (endMs >= fromMs && endMs <= untilMs) continue;
      const off = `${Math.round(endMs - fromMs)} ms from its latest idle time`;
      this.#simulator.fail("M10", `on ${machine}: the end of ${name} is ${off}`);
    }
  }

  #thingOf(integration: IntegrationName): Thing {
    return { name: `${integration}-${(this.#nameCount += 1)}`, integration, hasEnded: false };
  }

  #write(
    machines: readonly string[],
    { integration, name }: Thing,
    lifeMs: Millis,
    isNew: boolean,
  ) {
    const machine = this.random.pick(machines);
    this.#simulator.note(machine, `writes ${name} for ${lifeMs} ms`);
    return this.call<unknown>(machine, (keyspace) =>
      INTEGRATIONS[integration].write(keyspace, name, lifeMs, isNew),
    );
  }

  #end(machines: readonly string[], { integration, name }: Thing) {
    return this.call<unknown>(this.random.pick(machines), (keyspace) =>
      INTEGRATIONS[integration].end(keyspace, name),
    );
  }

  /** Lets time pass until a client has its answer, and a little longer. */
  async call<T>(machine: string, act: (keyspace: Keyspace) => Promise<T>): Promise<T> {
    const run = this.cluster.runOn(machine) as NodeRun;
    let answer: Promise<T> | undefined;
    let isSettled = false;
    this.#processes.after(run, 0, () => {
      answer = act(this.on(run).keyspace);
      void Promise.allSettled([answer]).then(() => (isSettled = true));
    });
    for (let waitedMs = 0; !isSettled; waitedMs += 5) {
      if (waitedMs > 20_000) this.#simulator.fail("a request hangs", `on ${machine}`);
      await this.runFor(5);
    }
    return answer as Promise<T>;
  }
}
