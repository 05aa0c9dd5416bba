/**
 * Starts, stops, kills and probes app servers. Each is a process with fixed ports, and has the
 * first node as its only seed.
 */
import type { ChildProcess } from "node:child_process";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import {
  ChildNode,
  type CutKind,
  freePorts,
  Network,
  nextMessage,
  onLines,
  scratchDirectory,
  until,
} from "@session-mesh/rig";
import { ask } from "./browser.js";
import type { Server } from "./crowd.js";
import type { Judge } from "./judge.js";

export interface ClusterOptions {
  readonly nodes: number;
  readonly idleMs: number;
  /** With `session-mesh/lmdb`. */
  readonly hasStorage?: boolean;
  /** express-session with `MeshStore` instead of `meshSession`. */
  readonly isStore?: boolean;
  /** For `MeshStore`. Default: true. */
  readonly freshReads?: boolean;
  /** Further options of each node. */
  readonly mesh?: object;
  /** A planted defect: each write is reported with so many acknowledgements. */
  readonly claimedAcks?: number;
  /** A planted defect: the app does not pass on `MeshStore`'s `isStale`. */
  readonly hidesStale?: boolean;
  /** Sends the cookie with every response. */
  readonly isRolling?: boolean;
  /** The checkout whose build the processes run. */
  readonly project?: string | undefined;
  readonly log?: (line: string) => void;
}

/** Hears what happens to processes. */
export interface ClusterListener {
  ready(): void;
  /** `code` is null for a process that was killed. */
  ended(server: AppServer, code: number | null): void;
}

const APP = fileURLToPath(new URL("app.js", import.meta.url));
const THIS_PROJECT = fileURLToPath(new URL("../../..", import.meta.url));

/** How often a balancer asks for `/readyz`, and how long a node that leaves gives it to notice. */
const PROBE_INTERVAL_MS = 100;
const READINESS_DELAY_MS = 800;

/** A node that leaves answers whatever reaches it in the time that balancers have to notice. */
const NOTICE_MS = 300;

/** One process, from its start to its end. */
export class AppServer extends ChildNode implements Server {
  readonly node: number;
  readonly place: { readonly host: string; readonly port: number };
  isListening = false;
  /** As its balancer knows it. */
  isReady = false;
  /** When it was told to stop, if it was. */
  leavingSinceMs: number | undefined;
  /** All others are leaving too, so it need not wait for a balancer. */
  isLastToLeave = false;
  isKilled = false;
  isEnded = false;

  constructor(child: ChildProcess, node: number, place: AppServer["place"]) {
    super(child);
    this.node = node;
    this.place = place;
  }

  get name(): string {
    return nameOf(this.node);
  }

  mayDrop(sentAtMs: number): boolean {
    return (
      this.isKilled ||
      this.isLastToLeave ||
      sentAtMs - (this.leavingSinceMs ?? sentAtMs) >= NOTICE_MS
    );
  }
}

/** Nodes are numbered from 0. */
export class Cluster {
  readonly options: ClusterOptions;
  readonly network: Network;
  /** When something last happened to a node or to the network, and the same without orderly stops. */
  disturbedAtMs = Date.now();
  troubledAtMs = Date.now();
  /** Is told of every fault, once the cluster has started. */
  judge: Judge | undefined;
  listener: ClusterListener | undefined;
  readonly #webPorts: readonly number[];
  readonly #servers = new Map<number, AppServer>();
  readonly #directory = scratchDirectory();
  readonly #bornAtMs = Date.now();
  #isClosed = false;

  private constructor(options: ClusterOptions, network: Network, webPorts: readonly number[]) {
    this.options = options;
    this.network = network;
    this.#webPorts = webPorts;
  }

  /** Prepares a cluster of which nothing runs yet. */
  static async create(options: ClusterOptions): Promise<Cluster> {
    return new Cluster(options, await Network.open(options.nodes), await freePorts(options.nodes));
  }

  /** The processes that run, those that leave among them. */
  get servers(): AppServer[] {
    return [...this.#servers.values()];
  }

  get nodes(): number[] {
    return [...this.network.ports.keys()];
  }

  serverOf(node: number): AppServer | undefined {
    return this.#servers.get(node);
  }

  /** Nothing has happened for `ms`, every node runs and is ready, and all reach one another. */
  isCalm(ms: number): boolean {
    const { servers, network } = this;
    const areReady = servers.length === this.nodes.length && servers.every((each) => each.isReady);
    return areReady && !network.isCut && Date.now() - this.disturbedAtMs >= ms;
  }

  /** Tells of something that happens to a node or to the network. */
  happens(line: string, { isOrderly = false } = {}): void {
    this.disturbedAtMs = Date.now();
    if (!isOrderly) this.troubledAtMs = this.disturbedAtMs;
    this.say(line);
  }

  async cut(side: readonly number[], kind: CutKind, { isOneWay = false } = {}): Promise<void> {
    const others = this.nodes.filter((node) => !side.includes(node));
    const arrow = isOneWay ? "→" : "|";
    const [left, right] = [side, others].map((nodes) => nodes.map((node) => node + 1).join(" "));
    this.happens(`the network ${kind}s: ${left} ${arrow} ${right}`);
    this.judge?.cut(side.map(nameOf), others.map(nameOf));
    await this.network.cut(side, others, { kind, isOneWay });
  }

  async heal({ isFresh }: { isFresh: boolean }): Promise<void> {
    this.happens(`the network heals${isFresh ? ", old connections are gone" : ""}`);
    await this.network.heal({ isFresh });
    this.judge?.healed();
  }

  say(line: string): void {
    this.options.log?.(`${this.timeOf(Date.now())}  ${line}`);
  }

  /** Seconds since the beginning. */
  timeOf(atMs: number): string {
    return ((atMs - this.#bornAtMs) / 1_000).toFixed(2).padStart(7);
  }

  /** Starts a process; resolves when it accepts requests, ready or not, or has ended. */
  async start(node: number): Promise<AppServer> {
    const { project = THIS_PROJECT, hasStorage, mesh } = this.options;
    const { ports } = this.network;
    const place = { host: "127.0.0.1", port: this.#webPorts[node] as number };
    const settings = {
      isStore: false,
      isRolling: false,
      ...this.options,
      project,
      place,
      readinessDelayMs: READINESS_DELAY_MS,
      mesh: { ...mesh, listen: { port: ports[node] }, seeds: [`127.0.0.1:${ports[0]}`] },
      dataDir: hasStorage ? join(this.#directory.path, `node-${node + 1}`) : undefined,
    };
    const child = this.network.fork(node, APP, settings, {
      stdio: ["ignore", "pipe", "pipe", "ipc"],
    });
    const server = new AppServer(child, node, place);
    this.#servers.set(node, server);
    this.happens(`${server.name} starts`);
    onLines(child, (line) => this.say(`  ${server.name}: ${line}`));
    const ended = server.exitCode().then((code) => this.#ended(server, code));
    server.isListening =
      (await Promise.race([nextMessage(child), ended]).catch(() => ended)) === "listening";
    if (server.isKilled) return server;
    if (!server.isListening) throw new Error(`${server.name} ended before it listened`);
    this.judge?.machine(server.name, "started");
    void this.#probe(server);
    return server;
  }

  /** SIGKILL. */
  async kill(node: number): Promise<void> {
    const server = this.#servers.get(node);
    if (!server) return;
    this.happens(`${server.name} is killed`);
    server.isKilled = true;
    if (server.isListening) this.judge?.machine(server.name, "crashed");
    await server.kill();
  }

  /** SIGTERM; resolves to the exit code. */
  async stop(node: number): Promise<number | null> {
    const server = this.#servers.get(node);
    if (!server) return null;
    this.happens(`${server.name} is told to stop`, { isOrderly: true });
    server.leavingSinceMs = Date.now();
    const isAnyStaying = this.servers.some(({ leavingSinceMs }) => leavingSinceMs === undefined);
    if (!isAnyStaying) for (const each of this.servers) each.isLastToLeave = true;
    this.judge?.machine(server.name, "draining");
    server.signal("SIGTERM");
    return server.exitCode();
  }

  /** Resolves when the balancer would send requests to `node`; to how long that took, from listening on. */
  async ready(node: number): Promise<number> {
    const fromMs = Date.now();
    await until(`node ${node + 1} is ready`, () => this.#servers.get(node)?.isReady);
    return Date.now() - fromMs;
  }

  /** Starts every node at once and waits until all are ready. */
  async startAll(): Promise<void> {
    await Promise.all(this.nodes.map((node) => this.start(node)));
    await Promise.all(this.nodes.map((node) => this.ready(node)));
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    await Promise.all(this.servers.map((server) => server.kill()));
    await this.network.close();
    this.#directory.remove();
  }

  async #probe(server: AppServer): Promise<void> {
    let said = "";
    while (!server.isEnded) {
      const wasReady = server.isReady;
      const answer = await ask(server.place, "/readyz").catch(() => undefined);
      if (server.isEnded) return;
      server.isReady = answer?.status === 200;
      const why = server.isReady ? "" : `: ${reasonsIn(answer?.text)}`;
      const saying = `${server.name} is ${server.isReady ? "" : "not "}ready`;
      if (saying !== said) this.say(saying + why);
      said = saying;
      if (server.isReady && !wasReady) this.listener?.ready();
      await sleep(PROBE_INTERVAL_MS);
    }
  }

  #ended(server: AppServer, code: number | null): void {
    server.isEnded = true;
    server.isReady = false;
    this.#servers.delete(server.node);
    if (this.#isClosed) return;
    const isOrderly = server.leavingSinceMs !== undefined && code !== null;
    const how = code === null ? "" : ` with exit code ${code}`;
    this.happens(`${server.name} ended${how}`, { isOrderly });
    if (!server.isKilled) this.judge?.machine(server.name, code === 0 ? "ended" : "crashed");
    this.listener?.ended(server, code);
  }
}

function nameOf(node: number): string {
  return `node ${node + 1}`;
}

function reasonsIn(body: string | undefined): string {
  if (body === undefined) return "no answer";
  return (JSON.parse(body) as { reasons: string[] }).reasons.join("; ");
}
