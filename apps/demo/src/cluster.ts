/**
 * The app servers of a run: started, deployed anew, killed, and brought back.
 *
 * A server keeps its name and, where it is free, its port over restarts, as a machine would.
 */
import { type Balancer, Network, onLines, until, type Upstream } from "@session-mesh/rig";
import { type AdminSettings, AppProcess, type Exit } from "./app-process.js";
import { Cuts } from "./cuts.js";
import type { AppSettings } from "./ipc.js";
import type { Sabotage } from "./sabotage.js";

/** The settings of a cluster. */
interface ClusterOptions {
  readonly nodes: number;
  readonly sabotage: Sabotage | undefined;
  /** It has a node for each slot that there can be. */
  readonly network: Network;
  readonly balancer: Balancer;
  readonly admin: AdminSettings;
  readonly log: (line: string) => void;
}

/** A position in the cluster. A deploy replaces its process. */
export interface Slot {
  readonly name: string;
  readonly port: number;
  /** The preferred port of its admin server. */
  readonly adminPort: number;
  process: AppProcess | undefined;
  upstream: Upstream | undefined;
  /** Its entry in the balancer of its side, once there has been a partition. */
  sideUpstream: Upstream | undefined;
  /** The current action, for the status table. */
  doing: string;
}

const PORT = 8081;
const ADMIN_PORT = 9464;
/** Long enough for a busy machine. */
const READY_DEADLINE_MS = 90_000;
const APP_SERVER = new URL("app-server.js", import.meta.url);

/** The app servers. */
export class Cluster {
  readonly #slots: Slot[];
  readonly #options: ClusterOptions;
  readonly #cookieSecret: string = crypto.randomUUID();
  /** The current network cuts. */
  readonly cuts: Cuts;
  /** Called when a process is paused or resumed. */
  onPause: (node: string, isPaused: boolean) => void = () => {};
  /** Called when a process is told to stop, and when it has exited. */
  onStop: (node: string, hasExited: boolean) => void = () => {};
  #degradedByGone = 0;

  constructor(options: ClusterOptions) {
    this.#options = options;
    this.#slots = Array.from({ length: options.nodes }, (_, index) => emptySlot(index));
    this.cuts = new Cuts(options.network, this.#slots);
  }

  /** The slots, oldest first. */
  get slots(): readonly Slot[] {
    return this.#slots;
  }

  /** The processes that run. */
  get processes(): readonly AppProcess[] {
    return this.slots.flatMap(({ process }) => (process ? [process] : []));
  }

  /** The number of degraded responses so far. */
  get degraded(): number {
    const counts = this.processes.map(({ status }) => status?.degraded ?? 0);
    return counts.reduce((sum, count) => sum + count, this.#degradedByGone);
  }

  /** Starts them all. */
  async start(): Promise<void> {
    for (const slot of this.slots) await this.launch(slot);
  }

  /** Adds an empty slot. */
  addSlot(): Slot {
    const slot = emptySlot(this.#slots.length);
    this.#slots.push(slot);
    return slot;
  }

  /** Starts a process in an empty slot. Resolves when it is linked to all others and gets traffic. */
  async launch(slot: Slot): Promise<void> {
    const { sabotage, network, balancer, admin, log } = this.#options;
    const { name: node, port, adminPort } = slot;
    const index = this.#slots.indexOf(slot);
    slot.doing = "starting";
    const settings: AppSettings = {
      node,
      port,
      adminPort,
      meshPort: network.ports[index] as number,
      seeds: this.processes.map(({ meshAddress }) => meshAddress),
      origins: [admin.origin],
      isRevealing: admin.isRevealing,
      sabotage,
    };
    const child = network.fork(index, APP_SERVER, settings, {
      env: { COOKIE_SECRET: this.#cookieSecret, ADMIN_TOKEN: admin.token, NODE_ENV: "production" },
      stdio: ["ignore", "pipe", "pipe", "ipc"],
    });
    onLines(child, (line) => {
      if (!line.startsWith("[session-mesh]")) log(`${node}: ${line}`);
      // Every node tells of the same kills and cuts, so one node's log is enough.
      else if (node === "app-1") log(line);
    });
    const process = await AppProcess.of(child, node);
    slot.process = process;
    // Wait for the links on both ends before the first request is sent.
    await this.untilLinked();
    const upstream = balancer.add(node, process.origin);
    slot.upstream = upstream;
    await until(`${node} is ready`, () => upstream.isReady, READY_DEADLINE_MS);
    slot.doing = "";
  }

  /** Resolves when every node is linked to all nodes that it can reach. */
  async untilLinked(): Promise<void> {
    const areLinked = (): boolean => {
      const all = this.processes;
      const running = all.filter(({ isPaused }) => !isPaused);
      return running.every(({ node, status }) => {
        const reached = all.filter((other) => !this.cuts.isCut(node, other.node));
        // A paused node may or may not be linked, so skip it.
        const fewest = reached.filter(({ isPaused }) => !isPaused).length;
        const linked = status?.members ?? 0;
        return linked >= fewest && linked <= reached.length;
      });
    };
    await until("all are linked", areLinked, READY_DEADLINE_MS);
  }

  /** Sends SIGTERM, and resolves when the process has exited. */
  terminate(slot: Slot): Promise<Exit> {
    slot.doing = "draining";
    this.onStop(slot.name, false);
    return this.#end(slot, "SIGTERM").finally(() => this.onStop(slot.name, true));
  }

  /** `kill -9`. */
  kill(slot: Slot): Promise<Exit> {
    if (slot.upstream) slot.upstream.isKilled = true;
    slot.doing = "killed";
    return this.#end(slot, "SIGKILL");
  }

  /** Pauses or resumes a process, like a machine that freezes or swaps. */
  pause(slot: Slot, isPaused: boolean): void {
    const { process } = slot;
    if (!process || process.isPaused === isPaused) return;
    process.isPaused = isPaused;
    process.signal(isPaused ? "SIGSTOP" : "SIGCONT");
    slot.doing = isPaused ? "paused" : "";
    this.onPause(slot.name, isPaused);
  }

  async #end(slot: Slot, signal: NodeJS.Signals): Promise<Exit> {
    const { process, upstream } = slot;
    if (!process || !upstream) throw new Error(`${slot.name} is not running`);
    upstream.retire();
    const exit = await process.end(signal);
    this.#degradedByGone += process.status?.degraded ?? 0;
    this.#options.balancer.remove(upstream);
    slot.process = undefined;
    slot.upstream = undefined;
    slot.sideUpstream = undefined;
    slot.doing = signal === "SIGKILL" ? "killed" : "";
    return exit;
  }
}

function emptySlot(index: number): Slot {
  const name = `app-${index + 1}`;
  const upstreams = { upstream: undefined, sideUpstream: undefined };
  const ports = { port: PORT + index, adminPort: ADMIN_PORT + index };
  return { name, ...ports, process: undefined, ...upstreams, doing: "" };
}
