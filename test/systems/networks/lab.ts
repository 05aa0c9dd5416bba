/**
 * A cluster of processes on a network of its own. In a trial, users roam while something breaks. Then
 * all is healed, the nodes must become equal, and the judge reads every session on every node.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { Namespaces, until } from "@session-mesh/rig";
import { difference } from "@session-mesh/sim";
import { bundled } from "../../kit/processes/bundled.js";
import { Chance } from "../../kit/blackbox/chance.js";
import { Crowd } from "../../kit/blackbox/crowd.js";
import { Judge } from "../../kit/blackbox/judge.js";
import {
  IDLE_MS,
  MachineNodes,
  type MachineNode,
  MESH_PORT,
  type NodeSettings,
} from "./machine-nodes.js";

/** Short, so that a cut of some seconds outlasts every suspicion. */
const LIMITS = {
  heartbeatIntervalMs: 300,
  suspectFloorMs: 1_000,
  suspicionMs: 1_000,
  auditIntervalMs: 1_000,
  redialDelayMsMax: 1_000,
};
const SETTINGS: NodeSettings = { ackDeadlineMs: 1_000, limits: LIMITS };

/** What a busy machine may take until all nodes are equal; an idle one takes about two seconds. */
const EQUAL_WITHIN_MS = 40_000;
const USERS = 8;
const PAUSE_MS = 160;
/** A trial with fewer reads or fewer writes has shown nothing. */
const REQUESTS_MIN = 30;

/** What a lab is like. */
export interface LabOptions {
  readonly machines: number;
  /** Everything between nodes passes a proxy that takes so long in each direction. */
  readonly delayMs?: number;
  /** What is special about the node of a machine. */
  readonly settingsOf?: (index: number) => NodeSettings;
}

/** What a test makes of its users. */
export interface Trial {
  /** How much each write overwrites. */
  readonly bulkBytes?: number;
  readonly fault: (crowd: Crowd) => Promise<void>;
}

/** A cluster on a network. */
export class Lab {
  readonly network: Namespaces;
  /** By machine. */
  readonly nodes: MachineNode[] = [];
  readonly #options: LabOptions;
  readonly #processes = new MachineNodes();
  #judge: Judge | undefined;

  private constructor(network: Namespaces, options: LabOptions) {
    this.network = network;
    this.#options = options;
  }

  /** Starts everything; resolves when all nodes see one another. */
  static async open(options: LabOptions): Promise<Lab> {
    const lab = new Lab(await Namespaces.open(options.machines), options);
    try {
      if (options.delayMs !== undefined) await lab.#startProxy(options.delayMs);
      for (const index of lab.network.machines.keys()) await lab.start(index);
      await lab.untilEqual();
    } catch (error) {
      await lab.close();
      throw error;
    }
    return lab;
  }

  /** Starts a node on a machine, in the place of one that was killed. */
  async start(index: number): Promise<void> {
    const machine = this.network.machines[index];
    if (!machine) throw new Error(`there is no machine ${index}`);
    const others = this.nodes.filter((node) => node.isListening);
    this.nodes[index] = await this.#processes.start(machine, {
      ...SETTINGS,
      ...(this.#options.delayMs !== undefined && { advertise: this.#proxied(index) }),
      seeds: others.map(({ seed }) => seed),
      ...this.#options.settingsOf?.(index),
    });
    this.#judge?.machine(machine.address, "started");
  }

  /**
   * Lets users roam while something breaks, heals everything, and says what is not kept then.
   * Rejects when the nodes do not become equal.
   */
  async brokenBy({ fault, bulkBytes = 20 }: Trial): Promise<string[]> {
    const names = this.nodes.map(({ name }) => name);
    const judge = new Judge(names, { idleMs: IDLE_MS });
    const servers = (): MachineNode[] => this.nodes.filter(({ isListening }) => isListening);
    const crowd = new Crowd(judge, {
      servers,
      chance: new Chance(1),
      pauseMs: PAUSE_MS,
      bulkBytes,
    });
    this.#judge = judge;
    crowd.roam(crowd.invite(USERS));
    try {
      await sleep(500);
      // Loss, a slow line or a paused process can come between any two machines, as a cut does.
      judge.cut(names, names);
      await fault(crowd);
      await this.network.heal();
      const isEnough = (): boolean =>
        Math.min(crowd.counts.reads, crowd.counts.writes) > REQUESTS_MIN;
      await until("the users have written and read enough", isEnough, EQUAL_WITHIN_MS);
    } finally {
      await crowd.end();
      await this.network.heal();
    }
    await this.untilEqual();
    judge.healed();
    judge.skipToCalm();
    await crowd.lookEverywhere();
    if (!judge.counts["reads compared with all writes"]) return ["no read was compared"];
    return judge.violations;
  }

  async kill(index: number): Promise<void> {
    const node = this.nodes[index] as MachineNode;
    this.#judge?.machine(node.name, "crashed");
    await node.kill();
  }

  /** Resolves when all nodes see one another, and hold the same. */
  async untilEqual(): Promise<void> {
    let differing: string | undefined;
    const areEqual = async (): Promise<boolean> => {
      const snapshots = await Promise.all(this.nodes.map((node) => node.snapshot()));
      differing = difference(snapshots, new Set(snapshots.flatMap(({ sessions }) => sessions)));
      return differing === undefined;
    };
    await until("all nodes are equal", areEqual, EQUAL_WITHIN_MS).catch((error: unknown) => {
      throw new Error(`P8: ${differing ?? "nothing was compared"}`, { cause: error });
    });
  }

  /** Resolves when any node has given up a member. */
  async untilSomeoneIsDown(): Promise<void> {
    await until(
      "a node is regarded as down",
      async () => {
        const snapshots = await Promise.all(this.nodes.map((node) => node.snapshot()));
        const members = snapshots.flatMap(({ replica }) => replica.status().members);
        return members.some(({ state }) => state === "down");
      },
      EQUAL_WITHIN_MS,
    );
  }

  /** Ends all processes and removes the network. */
  async close(): Promise<void> {
    await this.#processes.close();
    await this.network.close();
  }

  #proxied(index: number): string {
    return `ws://${this.network.hub.address}:${MESH_PORT + index}`;
  }

  async #startProxy(delayMs: number): Promise<void> {
    const { hub, machines } = this.network;
    const ways = machines.map(({ address }, index) => {
      return { port: MESH_PORT + index, behind: { host: address, port: MESH_PORT } };
    });
    await this.#processes.run(hub, bundled("test", "systems/networks/delay-proxy.ts"), {
      host: hub.address,
      delayMs,
      ways,
    });
  }
}
