/**
 * The network between the nodes: a TCP proxy for each node and each other one that it dials, so that
 * every pair can be cut, in one direction or both.
 *
 *   node 1 ──dials node 2──▶ way 1→2 ──▶ node 2's port
 */
import type { PortBlock } from "./port-block.js";
import { TcpLink } from "./tcp-link.js";

/** `stall`: nothing arrives and nobody is told. `refuse`: connections break, and new ones are refused. */
export type CutKind = "stall" | "refuse";

/** The connections that one node opens to another. */
interface Way {
  readonly dialler: number;
  readonly dialled: number;
  readonly link: TcpLink;
}

/** The ways between nodes, which are numbered from 0. */
export class Network {
  readonly #ways: readonly Way[];
  readonly #cuts = new Map<string, CutKind>();
  readonly #listening = new Set<number>();
  #applied: Promise<void> = Promise.resolve();

  /** Prepares the ways between nodes whose mesh ports these are. */
  constructor(ports: readonly number[], own: PortBlock) {
    const pairs = [...ports.keys()].flatMap((dialler) =>
      [...ports.keys()].filter((node) => node !== dialler).map((dialled) => ({ dialler, dialled })),
    );
    this.#ways = pairs.map(({ dialler, dialled }) => {
      const link = Object.assign(new TcpLink(), { port: own.next(), portBehind: ports[dialled] });
      return { dialler, dialled, link };
    });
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

  /** By the port that `node` means to dial: the port that it must dial instead. */
  detoursOf(node: number): Record<number, number> {
    const own = this.#ways.filter(({ dialler }) => dialler === node);
    return Object.fromEntries(own.map(({ link }) => [link.portBehind, link.port]));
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
    await this.#applied;
    for (const { link } of this.#ways) link.close();
  }

  /** Changes are queued, because opening a port is asynchronous. */
  #apply(): Promise<void> {
    this.#applied = this.#applied.then(async () => {
      await Promise.all(this.#ways.map((way) => this.#applyTo(way)));
    });
    return this.#applied;
  }

  async #applyTo({ dialler, dialled, link }: Way): Promise<void> {
    const cuts = {
      there: this.#cuts.get(`${dialler}→${dialled}`),
      back: this.#cuts.get(`${dialled}→${dialler}`),
    };
    const stalled = (["there", "back"] as const).filter((direction) => cuts[direction]);
    link.stall(stalled);
    // A stalled link also hides that no process listens behind it.
    const accepts = stalled.length > 0 || this.#listening.has(dialled);
    if (Object.values(cuts).includes("refuse")) link.close();
    else if (accepts) await link.listen();
    else link.refuse();
  }
}
