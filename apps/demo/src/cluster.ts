/**
 * The app servers of a run: started, deployed anew, killed, and brought back.
 *
 * A server keeps its name and, where it is free, its port over restarts, as a machine would.
 */
import { setTimeout as sleep } from "node:timers/promises";
import type { Balancer, Upstream } from "@session-mesh/rig";
import { type AdminSettings, AppProcess, type Exit, startAppProcess } from "./app-process.js";
import { Cuts } from "./cuts.js";
import { Diallers, MeshGate } from "./mesh-gate.js";
import type { Sabotage } from "./sabotage.js";

/** The settings of a cluster. */
interface ClusterOptions {
  readonly nodes: number;
  readonly sabotage: Sabotage | undefined;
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
  /** The proxy through which peers reach its mesh port. */
  gate: MeshGate | undefined;
  /** The current action, for the status table. */
  doing: string;
}

const PORT = 8081;
const ADMIN_PORT = 9464;
/** Long enough for a busy machine. */
const READY_DEADLINE_MS = 90_000;
const READY_POLL_MS = 20;

/** The app servers. */
export class Cluster {
  readonly #slots: Slot[];
  readonly #options: ClusterOptions;
  readonly #cookieSecret: string = crypto.randomUUID();
  readonly #diallers = new Diallers();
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
    this.cuts = new Cuts(this.#slots);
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
    const { sabotage, balancer, admin, log } = this.#options;
    const { name: node, port, adminPort } = slot;
    slot.doing = "starting";
    const seeds = this.processes.map(({ meshAddress }) => meshAddress);
    const cookieSecret = this.#cookieSecret;
    const gate = await MeshGate.open(this.#diallers);
    slot.gate = gate;
    this.cuts.apply(node);
    const options = {
      admin,
      adminPort,
      node,
      port,
      seeds,
      advertise: gate.address,
      cookieSecret,
      sabotage,
    };
    const process = await startAppProcess({
      ...options,
      dialled: (from) => this.#diallers.note(from, node),
      log: (line) => {
        if (!line.startsWith("[session-mesh]")) log(`${node}: ${line}`);
        // Every node tells of the same kills and cuts, so one node's log is enough.
        else if (node === "app-1") log(line);
      },
    });
    gate.openTo(process.meshPort);
    slot.process = process;
    // Wait for the links on both ends before the first request is sent.
    await this.untilLinked();
    const upstream = balancer.add(node, process.origin);
    slot.upstream = upstream;
    await this.#until(`${node} is ready`, () => upstream.isReady);
    slot.doing = "";
  }

  /** Resolves when every node is linked to all nodes that it can reach. */
  async untilLinked(): Promise<void> {
    await this.#until("all are linked", () => {
      const all = this.processes;
      const running = all.filter(({ isPaused }) => !isPaused);
      return running.every(({ node, status }) => {
        const reached = all.filter((other) => !this.cuts.isCut(node, other.node));
        // A paused node may or may not be linked, so skip it.
        const fewest = reached.filter(({ isPaused }) => !isPaused).length;
        const linked = status?.members ?? 0;
        return linked >= fewest && linked <= reached.length;
      });
    });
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
    process.signal(signal);
    const exit = await process.exited;
    this.#degradedByGone += process.status?.degraded ?? 0;
    this.#options.balancer.remove(upstream);
    slot.process = undefined;
    slot.gate?.close();
    slot.gate = undefined;
    slot.upstream = undefined;
    slot.sideUpstream = undefined;
    slot.doing = signal === "SIGKILL" ? "killed" : "";
    return exit;
  }

  async #until(what: string, condition: () => boolean): Promise<void> {
    for (let waitedMs = 0; !condition(); waitedMs += READY_POLL_MS) {
      if (waitedMs > READY_DEADLINE_MS) throw new Error(`timed out waiting until ${what}`);
      await sleep(READY_POLL_MS);
    }
  }
}

function emptySlot(index: number): Slot {
  const name = `app-${index + 1}`;
  const upstreams = { upstream: undefined, sideUpstream: undefined };
  const ports = { port: PORT + index, adminPort: ADMIN_PORT + index };
  return { name, ...ports, process: undefined, ...upstreams, gate: undefined, doing: "" };
}
