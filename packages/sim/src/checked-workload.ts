/** The users of a run, connected to all checkers. */
import type { Millis, Prng } from "@session-mesh/core";
import { AckChecker } from "./checks/acknowledgements.js";
import { Bounds, Deadlines } from "./checks/bounds.js";
import { Copies } from "./checks/convergence.js";
import { ReadinessChecker, TransferChecker } from "./checks/deploys.js";
import { checkDisks } from "./checks/disks.js";
import { DurabilityChecker } from "./checks/durability.js";
import { ExistenceChecker } from "./checks/existence.js";
import { Lifetimes } from "./checks/expiry.js";
import { MergeChecker } from "./checks/merging.js";
import { ReadYourWritesChecker } from "./checks/read-your-writes.js";
import { ListAnswers, Traffic } from "./checks/traffic.js";
import { History } from "./model/history.js";
import { Ledger } from "./model/ledger.js";
import { Accounts } from "./users/accounts.js";
import { Commits } from "./users/commits.js";
import type { ClusterPort, Timeline } from "./users/node-port.js";
import { Requests } from "./users/requests.js";
import { noCounts, type WorkloadCounts } from "./users/workload-counts.js";
import type { WorkloadOptions } from "./users/workload-draw.js";
import { Workload } from "./users/workload.js";
import type { Network } from "./world/network.js";

/** The chance of inspecting all copies in one second, in seeds that inspect them at all. */
const INSPECTION_RATE = 0.1;

export class CheckedWorkload {
  readonly ledger: Ledger = new Ledger();
  readonly counts: WorkloadCounts = noCounts();
  readonly workload: Workload;
  readonly commits: Commits;
  readonly #simulator: Timeline;
  readonly #cluster: ClusterPort;
  readonly #history = new History();
  readonly #lifetimes: Lifetimes;
  readonly #durability: DurabilityChecker;
  readonly #laws: MergeChecker;
  readonly #readYourWrites: ReadYourWritesChecker;
  readonly #acks: AckChecker;
  readonly #accounts: Accounts;
  readonly #bounds: Bounds;
  readonly #deadlines: Deadlines;
  readonly #copies: Copies;
  readonly #transfers: TransferChecker;
  readonly #readiness: ReadinessChecker;
  readonly #traffic: Traffic;
  readonly #random: Prng;
  readonly #inspectionRate: number;
  #diskCount = 0;

  constructor(
    simulator: Timeline,
    { cluster, network }: { cluster: ClusterPort; network: Network },
    options: WorkloadOptions,
  ) {
    this.#simulator = simulator;
    this.#cluster = cluster;
    const { ledger, counts } = this;
    this.#lifetimes = new Lifetimes(simulator, cluster, ledger.excuses);
    const lifetimes = this.#lifetimes;
    this.#durability = new DurabilityChecker(simulator, { cluster, ledger, lifetimes });
    this.#laws = new MergeChecker(simulator, this.#history);
    this.#readYourWrites = new ReadYourWritesChecker(simulator, cluster, ledger.excuses);
    this.#acks = new AckChecker(simulator, { cluster, ledger });
    this.#accounts = new Accounts(simulator, { cluster, ledger });
    this.#bounds = new Bounds(simulator, cluster);
    this.#deadlines = new Deadlines(simulator, cluster);
    this.#copies = new Copies(simulator, cluster);
    this.#transfers = new TransferChecker(simulator, cluster, ledger.excuses);
    this.#readiness = new ReadinessChecker(simulator, { cluster, network, ledger, lifetimes });
    this.#traffic = new Traffic(simulator, cluster, ledger.excuses);
    const checks = {
      durability: this.#durability,
      laws: this.#laws,
      readYourWrites: this.#readYourWrites,
      acks: this.#acks,
      bounds: this.#bounds,
      existence: new ExistenceChecker(simulator, { cluster, network, ledger, lifetimes }),
    };
    const shared = { simulator, cluster, ledger, history: this.#history, lifetimes, counts };
    const parts = { ...shared, ...checks, accounts: this.#accounts };
    const requests = new Requests(parts, options.acks);
    this.commits = new Commits(parts);
    this.workload = new Workload({ ...parts, requests, commits: this.commits }, options);
    this.#random = simulator.fork();
    this.#inspectionRate = this.#random.chance(0.3) ? INSPECTION_RATE : 0;
    if (!network) return;
    ledger.watch(network);
    this.#traffic.watch(network);
    this.#bounds.watch(network);
    new ListAnswers(simulator, ledger.excuses).watch(network);
  }

  /** Runs every second. */
  moment(): void {
    this.#bounds.moment();
    this.#deadlines.moment();
    if (!this.#random.chance(this.#inspectionRate)) return;
    this.#copies.inspect();
    this.#diskCount += checkDisks(this.#simulator, this.#cluster);
  }

  /** Called when the cluster has just been healed. */
  healed(): void {
    const isWhole = this.#cluster.names.every((name) => {
      const run = this.#cluster.runOn(name);
      return run !== undefined && !run.isDraining;
    });
    // A running deploy causes repair traffic of its own.
    if (isWhole) this.#traffic.healed(this.#copies.inspect());
  }

  /** Called when all nodes have become equal. */
  converged(): void {
    this.#traffic.converged();
    this.checkAll();
    this.#diskCount += checkDisks(this.#simulator, this.#cluster);
  }

  /** From now on only heartbeats may be sent. */
  quiet(): void {
    this.#traffic.quiet(true);
  }

  /**
   * Removes the users and what is owed to them. Later writes come from outside and are not tracked.
   */
  retire(): void {
    this.workload.stop();
    this.ledger.forget();
    this.#history.forget();
    this.#traffic.quiet(false);
  }

  /** The last checks, once the cluster is idle. */
  atRest(): void {
    this.checkAll();
    // No user holds the session that stores a cutoff, so only equal fingerprints prove that it has
    // spread.
    for (const run of this.#cluster.runs()) this.#accounts.checkAll(run);
    this.#bounds.queues();
    // When the nodes become equal, most disks are still being written.
    this.#diskCount += checkDisks(this.#simulator, this.#cluster);
    this.#lifetimes.clocks();
  }

  /** Checks every session on every node. */
  checkAll(): void {
    this.#durability.checkAll();
    this.#copies.inspect();
    for (const run of this.#cluster.runs()) {
      for (const { session } of this.ledger.records()) {
        const result = run.input((replica) => replica.read(session));
        if (result.status === "found") this.#laws.read(run, session, result);
      }
    }
  }

  /** When a node last received sessions. */
  get carriedAtMs(): Millis {
    return this.#traffic.carriedAtMs;
  }

  get readCount(): number {
    return this.#durability.readCount;
  }

  /** How much was checked, and how often each excuse was used. */
  get checks(): Readonly<Record<string, number>> {
    return {
      modelled: this.#laws.modelCount,
      copies: this.#copies.count,
      disks: this.#diskCount,
      transfers: this.#transfers.count,
      readiness: this.#readiness.count,
      acks: this.#acks.count,
      repairs: this.#traffic.repairs,
      ...this.#readYourWrites.counts,
      ...this.ledger.excuses.counts,
    };
  }
}
