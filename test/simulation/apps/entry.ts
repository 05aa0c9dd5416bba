/**
 * The further runs of each seed: apps on the library and the sidecar as they ship, on simulated nodes.
 * {@link UserView} judges them from outside.
 */
import {
  addEvidence,
  Cluster,
  type Failure,
  FaultSchedule,
  Nemesis,
  Network,
  type NodeRun,
  noEvidence,
  type Override,
  overridden,
  type SeedResult,
  SETTLED_MS,
  SimulationFailure,
  Simulator,
  UserView,
} from "@session-mesh/sim";
import { Browsers } from "./browsers.js";
import type { App } from "./integrations/app.js";
import { INTEGRATIONS } from "./integrations/list.js";
import { type AppsOptions, integrationsOf, drawAppsOptions } from "./draw.js";
import { CrawlersRun } from "./crawlers.js";
import { KeysRun } from "./keys.js";
import { ReturnsRun } from "./returns/run.js";
import { Server } from "./server.js";
import { Servers } from "./servers.js";
import { VirtualProcesses } from "./virtual-process.js";

interface AppsRunOptions {
  readonly override?: Override<AppsOptions> | undefined;
  readonly log?: ((line: string) => void) | undefined;
}

export { integrationsOf };

/** Runs one seed through its integrations and with its keys, up to the first broken promise. */
export async function runSeed(seed: number, given: AppsRunOptions = {}): Promise<SeedResult> {
  const { override } = given;
  const draws = (override?.integration ? [override.integration] : integrationsOf(seed)).map(
    (integration) => overridden(drawAppsOptions(seed, integration), override),
  );
  const first = draws[0] as AppsOptions;
  const { keys, returns, crawlers } = first;
  const returning = [{ Run: ReturnsRun, options: first }];
  const crawling = [{ Run: CrawlersRun, options: first }];
  const all = [
    ...(keys === "only" ? [] : draws.map((options) => ({ Run: AppsRun, options }))),
    ...(keys === "none" ? [] : [{ Run: KeysRun, options: first }]),
    ...(returns === "none" ? [] : returning),
    ...(crawlers === "none" ? [] : crawling),
  ];
  const runs = returns === "only" ? returning : crawlers === "only" ? crawling : all;
  const checks: Record<string, number> = {};
  const evidence = noEvidence();
  let hash = "";
  for (const { Run, options } of runs) {
    given.log?.(`seed ${seed} draws ${JSON.stringify(options)}`);
    const result = await play(Run, seed, options, given);
    hash += result.hash;
    addEvidence(evidence, result.evidence);
    for (const [name, count] of Object.entries(result.checks)) {
      checks[name] = (checks[name] ?? 0) + count;
    }
    if (result.failure) return { ...result, hash, checks, evidence };
  }
  return { seed, failure: undefined, hash, checks, evidence };
}

async function play(
  Run: typeof AppsRun | typeof KeysRun | typeof ReturnsRun | typeof CrawlersRun,
  seed: number,
  options: AppsOptions,
  { log }: AppsRunOptions,
): Promise<SeedResult> {
  const simulator = new Simulator(seed, log);
  using processes = new VirtualProcesses(simulator);
  const run = new Run(simulator, processes, options);
  let failure: Failure | undefined;
  try {
    await run.play();
  } catch (error) {
    const detail = error instanceof Error ? (error.stack ?? error.message) : String(error);
    const escaped = { checker: "no exception escapes", detail, atMs: simulator.nowMs };
    failure = error instanceof SimulationFailure ? error.failure : escaped;
  }
  const { trace, evidence } = simulator;
  return { seed, failure, hash: trace.hash, checks: run.counts, evidence };
}

class AppsRun {
  readonly #options: AppsOptions;
  readonly #nemesis: Nemesis;
  readonly #view: UserView;
  readonly #browsers: Browsers;
  readonly #servers: Servers<{ server: Server; app: App }>;

  constructor(simulator: Simulator, processes: VirtualProcesses, options: AppsOptions) {
    const network = new Network(simulator, options.network);
    const cluster = new Cluster(simulator, network, options);
    const schedule = new FaultSchedule();
    simulator.recorder = (traceEvent) => {
      schedule.record(traceEvent);
      const isBack = traceEvent.type === "node-started" || traceEvent.type === "node-resumed";
      if (isBack) this.#browsers.greet(traceEvent.node);
    };
    this.#options = options;
    this.#nemesis = new Nemesis(simulator, { network, cluster }, options.nemesis);
    this.#view = new UserView(simulator, schedule, {
      ...INTEGRATIONS[options.integration],
      idleMs: options.users.idleMs,
      goneAfterMs: cluster.limits.goneAfterMs,
      regenerateGraceMs: cluster.limits.regenerateGraceMs,
      waitsForAll: INTEGRATIONS[options.integration].keepsId || options.keyAcks === "all",
      isDurable: cluster.durability === "disk",
      forgetsLogouts: options.limits.tombstonesMax !== undefined,
    });
    const appOn = (run: NodeRun): App => this.#servers.on(run).app;
    const failed = (error: unknown): void => this.#servers.fail(error);
    const parts = { simulator, cluster, processes, view: this.#view, appOn, failed };
    this.#browsers = new Browsers(parts, options.users);
    const { integration, acks, keyAcks, users } = options;
    this.#servers = new Servers(cluster, processes, (run) => {
      const server = new Server(run, processes, acks);
      const settings = { idleMs: users.idleMs, acks, keyAcks };
      return { server, app: INTEGRATIONS[integration].start(server, settings) };
    });
  }

  get counts(): Record<string, number> {
    return {
      ...this.#view.counts,
      "requests with a full jar": this.#browsers.fullJarCount,
      "reads of assigned values": this.#browsers.wholeCount,
    };
  }

  async play(): Promise<void> {
    this.#servers.boot(this.#options.nodes);
    await this.#servers.runFor(this.#options.calmMs);
    this.#nemesis.start();
    await this.#servers.runFor(this.#options.faultsMs);
    this.#nemesis.heal();
    await this.#servers.runFor(1_000);
    this.#browsers.stop();
    await this.#servers.untilDeployed();
    await this.#servers.runFor(SETTLED_MS);
    this.#browsers.visitAll();
    await this.#servers.runFor(2_000);
    this.#view.checkAnswered();
  }
}
