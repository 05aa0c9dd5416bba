/**
 * The network between the nodes: a TCP proxy for each node and each other one that it dials, so that
 * every pair can be cut, in one direction or both.
 *
 *   node 1 ──dials node 2──▶ way 1→2 ──▶ node 2's port
 */
import type { ChildProcess, ForkOptions } from "node:child_process";
import { startChild } from "../processes/children.js";
import { freePort, freePorts } from "./ports.js";
import { TcpLink } from "./tcp-link.js";

/**
 * `stall`: nothing arrives and nobody is told. `refuse`: connections break, and new ones are refused.
 * `reset`: connections break, and so do new ones, once they are accepted.
 */
export type CutKind = "stall" | "refuse" | "reset";

/** The compiled module, also if a test has loaded this file from the sources. */
const DETOURS = new URL("../../dist/network/detours.js", import.meta.url).href;

/** The connections that one node opens to another. */
interface Way {
  readonly dialler: number;
  readonly dialled: number;
  readonly link: TcpLink;
}

/** The ways between nodes, which are numbered from 0. */
export class Network {
  /** Where each node listens for the others. */
  readonly ports: readonly number[];
  readonly #ways: readonly Way[];
  readonly #cuts = new Map<string, CutKind>();
  readonly #listening = new Set<number>();
  #applied: Promise<void> = Promise.resolve();
  #isClosed = false;

  private constructor(ports: readonly number[], ways: readonly Way[]) {
    this.ports = ports;
    this.#ways = ways;
  }

  /** Reserves the ports of `count` nodes, and of the ways between them. */
  static async open(count: number): Promise<Network> {
    const ports = await freePorts(count);
    const ways: Way[] = [];
    for (const dialler of ports.keys()) {
      for (const dialled of [...ports.keys()].filter((node) => node !== dialler)) {
        ways.push({
          dialler,
          dialled,
          link: Object.assign(new TcpLink(), { port: await freePort() }),
        });
      }
    }
    return new Network(ports, ways);
  }

  get isCut(): boolean {
    return this.#cuts.size > 0;
  }

  /** How late everything between the nodes is from now on, each way. */
  set delayMs(delayMs: number) {
    for (const { link } of this.#ways) link.delayMs = delayMs;
  }

  /** How much has passed between the nodes. */
  get chunkCount(): number {
    return this.#ways.reduce((sum, { link }) => sum + link.chunkCount, 0);
  }

  /** Whether two nodes reach one another. */
  isWhole(one: number, other: number): boolean {
    return !this.#cuts.has(`${one}→${other}`) && !this.#cuts.has(`${other}→${one}`);
  }

  /**
   * Starts a Node program as `node`, like `startChild`. The ways to it are open from its message
   * "joining" until its end. It sends that before `createMesh`, which waits for a first link.
   */
  fork(
    node: number,
    program: string | URL,
    settings: unknown,
    options: ForkOptions = {},
  ): ChildProcess {
    const own = this.#ways.filter(({ dialler }) => dialler === node);
    const detours = own.map(({ dialled, link }) => [this.ports[dialled], link.port]);
    const child = startChild(program, settings, {
      ...options,
      execArgv: [...(options.execArgv ?? []), "--import", DETOURS],
      env: { ...options.env, RIG_DETOURS: JSON.stringify(Object.fromEntries(detours)) },
    });
    child.on("message", (message) => message === "joining" && void this.setListening(node, true));
    return child.once("exit", () => void this.setListening(node, false));
  }

  /** Cuts what one side sends to the other and, unless `isOneWay`, what comes back. */
  async cut(
    side: readonly number[],
    others: readonly number[],
    { kind, isOneWay }: { kind: CutKind; isOneWay: boolean },
  ): Promise<void> {
    for (const from of side) {
      for (const to of others) {
        this.#cuts.set(`${from}→${to}`, kind);
        if (!isOneWay) this.#cuts.set(`${to}→${from}`, kind);
      }
    }
    await this.#apply();
  }

  /** Ends the cut between two nodes. */
  async mend(one: number, other: number): Promise<void> {
    for (const way of [`${one}→${other}`, `${other}→${one}`]) this.#cuts.delete(way);
    await this.#apply();
  }

  /** Everything passes again. Connections that stalled go on or, as after a long cut, are gone. */
  async heal({ isFresh }: { isFresh: boolean }): Promise<void> {
    for (const { dialler, dialled, link } of this.#ways) {
      if (isFresh && !this.isWhole(dialler, dialled)) link.reset();
    }
    this.#cuts.clear();
    await this.#apply();
  }

  /** A port is refused while no process listens there. */
  async setListening(node: number, isListening: boolean): Promise<void> {
    if (isListening) this.#listening.add(node);
    else this.#listening.delete(node);
    await this.#apply();
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    await this.#applied;
    for (const { link } of this.#ways) link.close();
  }

  /** Changes are queued, because opening a port is asynchronous. */
  #apply(): Promise<void> {
    this.#applied = this.#applied.then(async () => {
      if (!this.#isClosed) await Promise.all(this.#ways.map((way) => this.#applyTo(way)));
    });
    return this.#applied;
  }

  async #applyTo({ dialler, dialled, link }: Way): Promise<void> {
    const cuts = {
      there: this.#cuts.get(`${dialler}→${dialled}`),
      back: this.#cuts.get(`${dialled}→${dialler}`),
    };
    const isReset = Object.values(cuts).includes("reset");
    link.portBehind = isReset ? undefined : this.ports[dialled];
    if (isReset) link.reset();
    const stalled = (["there", "back"] as const).filter((direction) => cuts[direction] && !isReset);
    link.stall(stalled);
    // A stalled link also hides that no process listens behind it.
    const accepts = stalled.length > 0 || this.#listening.has(dialled);
    if (Object.values(cuts).includes("refuse")) link.close();
    else if (accepts) await link.listen();
    else link.refuse();
  }
}
