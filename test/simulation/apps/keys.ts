/**
 * Clients that write, delete and reuse a few keys of the sidecar, some with a time to live.
 *
 * Each write adds a field of its own to a hash and counts in another. The checks use only what the
 * commands saw and when they ran. All clocks are right, so those times order the commands.
 */
import { type Millis, type Prng } from "@session-mesh/core";
import {
  Cluster,
  type ClusterOptions,
  Excuses,
  Nemesis,
  type NemesisOptions,
  Network,
  type NetworkOptions,
  type NodeRun,
  type Simulator,
} from "@session-mesh/sim";
import type { Key } from "../../../packages/sidecar/src/keyspace/key.js";
import { Keyspace } from "../../../packages/sidecar/src/keyspace/keyspace.js";
import { Server } from "./server.js";
import { Servers } from "./servers.js";
import type { VirtualProcesses } from "./virtual-process.js";

/** The cluster and its faults. */
interface KeysOptions extends ClusterOptions {
  readonly nodes: number;
  readonly acks: number | "all";
  readonly network: NetworkOptions;
  readonly nemesis: NemesisOptions;
}

const CALM_MS: Millis = 3_000;
const FAULTS_MS: Millis = 10_000;
const HEALED_MS: Millis = 8_000;

const TTL_MS: Millis = 1_200;

const KEYS = ["lock", "session", "rare", "expiring", "expiring rare"];
const COUNT = "count";
const DONE = { kind: "done" } as const;

interface Command {
  readonly run: NodeRun;
  readonly atMs: Millis;
}

interface Write extends Command {
  readonly field: string;
  /** What TIME answered. After a cut, the cluster's time can lag on one node. */
  readonly clusterMs: Millis;
  /** When the key that it went to was created: the latest creation among the fields that it saw. */
  readonly bornMs: Millis;
}

interface Deletion extends Command {
  readonly foundKey: boolean;
}

/** Everything that was done to one key, and what a reader may see of it. */
class History {
  readonly writes = new Map<string, Write>();
  readonly deletions: Deletion[] = [];

  constructor(readonly name: string) {}

  get expires(): boolean {
    return this.name.startsWith("expiring");
  }

  bornOf(fields: readonly string[], nowMs: Millis): Millis {
    const births = fields.map((field) => this.writes.get(field)?.bornMs ?? 0);
    return births.length > 0 ? Math.max(...births) : nowMs;
  }

  /** A deletion that found the key, and came after the creation that the write belongs to. */
  endedBy(write: Write, counts: (deletion: Deletion) => boolean): Deletion | undefined {
    return this.deletions.find(
      (each) => each.foundKey && each.atMs > write.bornMs + 2 && counts(each),
    );
  }

  mayBeDeleted(write: Write, toleranceMs: Millis = 0): boolean {
    return this.deletions.some(({ atMs }) => atMs > write.bornMs - 2 - toleranceMs);
  }

  /** Any later write may have set the expiry that counts. */
  earliestEndOf(write: Write): Millis {
    const later = [...this.writes.values()].filter(({ atMs }) => atMs >= write.atMs);
    return Math.min(...later.map(({ clusterMs }) => clusterMs)) + TTL_MS;
  }

  /** The end of the writes that renewed the key without a gap since this one. */
  latestEndOf(write: Write): Millis {
    const times = [...this.writes.values()].map(({ clusterMs }) => clusterMs).sort((a, b) => a - b);
    let endMs = write.clusterMs + TTL_MS;
    for (const atMs of times) if (atMs < endMs) endMs = Math.max(endMs, atMs + TTL_MS);
    return endMs;
  }
}

export class KeysRun {
  readonly #excuses = new Excuses();
  readonly #counts: Record<string, number> = {};
  readonly #simulator: Simulator;
  readonly #processes: VirtualProcesses;
  readonly #options: KeysOptions;
  readonly #network: Network;
  readonly #cluster: Cluster;
  readonly #nemesis: Nemesis;
  readonly #random: Prng;
  readonly #histories = KEYS.map((name) => new History(name));
  readonly #servers: Servers<{ server: Server; keyspace: Keyspace }>;
  #isWorking = true;

  constructor(simulator: Simulator, processes: VirtualProcesses, options: KeysOptions) {
    const network = new Network(simulator, options.network);
    this.#simulator = simulator;
    this.#processes = processes;
    this.#options = options;
    this.#network = network;
    this.#cluster = new Cluster(simulator, network, options);
    this.#nemesis = new Nemesis(simulator, { network, cluster: this.#cluster }, options.nemesis);
    this.#random = simulator.fork();
    this.#servers = new Servers(this.#cluster, processes, (run) => {
      const server = new Server(run, processes, options.acks);
      return { server, keyspace: new Keyspace(server.mesh, { localKeys: [] }, run) };
    });
  }

  get counts(): Record<string, number> {
    return { ...this.#counts, ...this.#excuses.counts };
  }

  async play(): Promise<void> {
    this.#servers.boot(this.#options.nodes);
    await this.#servers.runFor(CALM_MS);
    this.#next();
    this.#nemesis.start();
    await this.#servers.runFor(FAULTS_MS);
    this.#isWorking = false;
    this.#nemesis.heal();
    await this.#servers.untilDeployed();
    await this.#servers.runFor(HEALED_MS);
    for (const history of this.#histories) await this.#checkAtRest(history);
    if (this.#network.counts.cuts > 0) this.#simulator.checked("P8");
    this.#checkRecords();
  }

  #next(): void {
    if (!this.#isWorking) return;
    const random = this.#random;
    const runs = this.#cluster.runs().filter((run) => run.isServing);
    const history = random.pick(this.#histories);
    const isRare = history.name.endsWith("rare");
    const deleteRate = { lock: 0.45, session: 0.05 }[history.name] ?? 0.15;
    if (runs.length > 0 && (!isRare || random.chance(0.15))) {
      const run = random.pick(runs);
      if (random.chance(deleteRate))
        this.#send(run, history, (key) => this.#delete(run, history, key));
      else if (random.chance(0.2)) this.#send(run, history, () => {});
      else this.#send(run, history, (key, seen) => this.#write(run, history, key, seen));
    }
    this.#simulator.after(random.range(5, 90), () => this.#next());
  }

  /** Runs a command on a key, and checks what it sees first. */
  #send(run: NodeRun, history: History, act: (key: Key, seen: string[]) => void): void {
    const { keyspace } = this.#servers.on(run);
    this.#processes.enter(run);
    const client = { clientId: keyspace.newClientId(), db: 0 };
    const outcome = keyspace.one(client, Buffer.from(history.name), (key) => {
      const seen = [...key.fields()].map(([field]) => field).filter((field) => field !== COUNT);
      this.#checkRead(run, history, seen, key.nowMs);
      act(key, seen);
      return DONE;
    });
    if (outcome instanceof Promise) outcome.catch((error) => this.#servers.fail(error));
  }

  #write(run: NodeRun, history: History, key: Key, seen: readonly string[]): void {
    const command = this.#commandOn(run);
    const field = `${history.writes.size} on ${run.machine}`;
    history.writes.set(field, {
      ...command,
      field,
      clusterMs: key.nowMs,
      bornMs: history.bornOf(seen, command.atMs),
    });
    this.#simulator.note(run.machine, `writes "${field}" to ${history.name}: ${seen.join()}`);
    if (seen.length === 0 && history.deletions.length > 0) this.#count("keys created again");
    key.setFields(new Map([[field, Uint8Array.of(1)]]));
    key.add(1n, countIn(key), COUNT);
    if (history.expires) key.expire({ atMs: key.nowMs + TTL_MS, ttlMs: TTL_MS, isRelative: false });
  }

  #delete(run: NodeRun, history: History, key: Key): void {
    this.#simulator.note(run.machine, `deletes ${history.name}`);
    history.deletions.push({ ...this.#commandOn(run), foundKey: key.type !== "none" });
    key.remove();
  }

  #commandOn(run: NodeRun): Command {
    return { run, atMs: this.#simulator.nowMs };
  }

  /** A node knows at least its own commands. */
  #checkRead(run: NodeRun, history: History, seen: readonly string[], nowMs: Millis): void {
    for (const write of history.writes.values()) {
      if (!seen.includes(write.field)) {
        const isLive = !history.expires || nowMs < history.earliestEndOf(write);
        if (write.run === run && isLive) this.#requireDeleted(run, history, write);
      } else if (history.expires && nowMs >= history.latestEndOf(write)) {
        this.#noteAnomaly("an expired key is read", run, history, write);
      } else if (history.endedBy(write, (each) => each.run === run && this.#isLater(each, write))) {
        this.#noteAnomaly("a deleted key is read", run, history, write);
      }
    }
  }

  /** After the heal, every node knows the commands of all processes that still run. */
  async #checkAtRest(history: History): Promise<void> {
    const answers = new Set<string>();
    const writes = [...history.writes.values()];
    for (const run of this.#cluster.runs()) {
      this.#send(run, history, (key, seen) => {
        answers.add(`${seen.join()} counted as ${countIn(key)}`);
        for (const write of history.expires ? [] : writes) {
          if (!seen.includes(write.field)) {
            if (write.run.isAlive) this.#requireDeleted(run, history, write);
          } else if (
            history.endedBy(write, (each) => each.run.isAlive && this.#isLater(each, write))
          ) {
            this.#noteAnomaly("a deleted key is read", run, history, write);
          } else this.#count("writes to keys that were kept");
        }
        // A crash can come between a write and its count.
        const isExact = writes.every((write) => write.run.isAlive);
        const isWrong = isExact && countIn(key) !== BigInt(seen.length);
        if (isWrong) {
          this.#simulator.fail("M8 in a key", `${history.name} has ${[...answers].join()}`);
        }
      });
    }
    await this.#servers.runFor(300);
    if (answers.size === 1) return;
    this.#simulator.fail("P8 in a key", `${history.name} has ${[...answers].join(" or ")}`);
  }

  /** However often they were deleted, the keys have one record in each of two windows. */
  #checkRecords(): void {
    for (const run of this.#cluster.runs()) {
      const { hot, cold, tombstones } = run.replica.status().sessions;
      const faults = run.replica.inspect().faults;
      if (hot + cold + tombstones <= 2 * KEYS.length && faults.length === 0) continue;
      const detail = `on ${run.machine}: ${hot + cold + tombstones} records ${faults.join()}`;
      this.#simulator.fail("a key has one record", detail);
    }
  }

  #requireDeleted(run: NodeRun, history: History, write: Write): void {
    if (history.mayBeDeleted(write)) return;
    // The cluster's time lags by the delay of heartbeats, so an earlier DEL can count as later.
    const excuse = "key: a DEL came less than the network's delay before a write";
    if (this.#excuses.use(excuse, history.mayBeDeleted(write, this.#delayMs))) return;
    this.#noteAnomaly("a write to a key is lost", run, history, write);
  }

  /** Whether a deletion came after a creation by the clocks of both nodes. */
  #isLater({ atMs }: Deletion, { bornMs }: Write): boolean {
    const excuse = "key: a DEL came less than the network's delay after a creation";
    return !this.#excuses.use(excuse, atMs <= bornMs + 2 + this.#delayMs);
  }

  get #delayMs(): Millis {
    return this.#options.network.latencyMs + this.#options.network.jitterMs;
  }

  #noteAnomaly(checker: string, run: NodeRun, history: History, write: Write): void {
    this.#simulator.fail(checker, `on ${run.machine}: "${write.field}" of ${history.name}`);
  }

  #count(name: string): void {
    this.#counts[name] = (this.#counts[name] ?? 0) + 1;
  }
}

function countIn(key: Key): bigint {
  return BigInt(Buffer.from(key.field(COUNT) ?? []).toString());
}
