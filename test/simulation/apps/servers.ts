/** The servers of a simulated cluster. Each process gets its server when it is first needed. */
import type { Millis } from "@session-mesh/core";
import type { Cluster, NodeRun } from "@session-mesh/sim";
import type { Server } from "./server.js";
import type { VirtualProcesses } from "./virtual-process.js";

/** The longest drain, so that every deploy is over afterwards. */
const DEPLOY_MS_MAX: Millis = 30_000;

export class Servers<Started extends { readonly server: Server }> {
  readonly #cluster: Cluster;
  readonly #processes: VirtualProcesses;
  readonly #start: (run: NodeRun) => Started;
  readonly #started = new Map<NodeRun, Started>();
  #rejection: { readonly error: unknown } | undefined;

  constructor(cluster: Cluster, processes: VirtualProcesses, start: (run: NodeRun) => Started) {
    this.#cluster = cluster;
    this.#processes = processes;
    this.#start = start;
    cluster.onEvent((run, event) => this.#started.get(run)?.server.hear(event));
  }

  /** Adds the machines n1, n2 and so on, and starts them. */
  boot(count: number): void {
    for (let i = 1; i <= count; i++) this.#cluster.add(`n${i}`);
    for (const name of this.#cluster.names) this.#cluster.start(name);
  }

  on(run: NodeRun): Started {
    if (!this.#started.has(run)) this.#started.set(run, this.#start(run));
    return this.#started.get(run)!;
  }

  /** Takes a promise's rejection, which `runFor` throws after the next event. */
  fail(error: unknown): void {
    this.#rejection ??= { error };
  }

  runFor(durationMs: Millis): Promise<void> {
    return this.#processes.runFor(durationMs, () => {
      if (this.#rejection) throw this.#rejection.error;
      for (const run of this.#cluster.runs()) this.on(run).server.deliverEvents();
    });
  }

  async untilDeployed(): Promise<void> {
    const isDeploying = (name: string): boolean => this.#cluster.runOn(name)?.isDraining !== false;
    for (let ms = 0; ms < DEPLOY_MS_MAX && this.#cluster.names.some(isDeploying); ms += 1_000) {
      await this.runFor(1_000);
    }
  }
}
