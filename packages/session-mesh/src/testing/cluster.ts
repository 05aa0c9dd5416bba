/** Real nodes in one process, on a network and a clock that the test controls. */
import { once } from "node:events";
import { createServer, type RequestListener, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import { createMeshOn } from "../node/create-mesh.js";
import { logLine } from "../messages/log-lines.js";
import { meshError } from "../messages/mesh-error.js";
import type { Mesh } from "../node/mesh.js";
import type { MeshOptions } from "../settings/options.js";
import { requireOptions } from "../values/required.js";
import { Browser } from "./browser.js";
import { CuttableNetwork } from "./cuttable-network.js";
import { MovableClock, STEP_MS, type TestClock } from "./movable-clock.js";

const NODES_MAX = 32;

/** `settle` gives up after this many steps of the clock: two minutes for the nodes. */
const SETTLE_STEPS_MAX = 480;

/** From this step on, `settle` also waits in real time, which a disk needs. */
const PATIENT_STEP = 60;
const PAUSE_MS = 5;

/** What the cluster decides for its nodes. */
const PLACEMENT = ["listen", "advertise", "seeds", "transport", "webRtc"] as const;

/** The options of `createMesh`, without those that place a node in a network. */
export type TestNodeOptions = Omit<
  MeshOptions,
  "listen" | "advertise" | "seeds" | "transport" | "webRtc"
>;

/** The options of `createTestCluster`. */
export interface TestClusterOptions<Count extends number = number> {
  /** How many nodes, named `n1`, `n2` and so on. @default 2 */
  readonly nodes?: Count;
  /** The options of every node. The log is discarded unless `log` is set. */
  readonly mesh?: TestNodeOptions;
}

/** At least `Count` nodes, so that `const [a, b] = cluster.nodes` needs no check. */
type Nodes<Count extends number, Known extends Mesh[] = []> = Known["length"] extends Count | 32
  ? readonly [...Known, ...Mesh[]]
  : Nodes<Count, [...Known, Mesh]>;

/** Starts nodes in memory. Resolves when all are linked and ready. */
export async function createTestCluster<Count extends number = 2>(
  options: TestClusterOptions<Count> = {},
): Promise<TestCluster & { readonly nodes: Nodes<Count> }> {
  requireOptions(options, ["nodes", "mesh"], "createTestCluster");
  const { nodes = 2, mesh = {} } = options;
  if (!Number.isInteger(nodes) || nodes < 0 || nodes > NODES_MAX) {
    throw invalid("nodes", `must be a whole number from 0 to ${NODES_MAX}`);
  }
  const cluster = new TestCluster(mesh);
  try {
    for (let count = 0; count < nodes; count += 1) await cluster.add();
    await cluster.settle();
  } catch (error) {
    await cluster.close();
    throw error;
  }
  return cluster as TestCluster & { readonly nodes: Nodes<Count> };
}

/** The nodes of one test. */
export class TestCluster {
  readonly #network = new CuttableNetwork();
  readonly #clock = new MovableClock(() => this.#network.delivered());
  readonly #nodes: Mesh[] = [];
  readonly #running = new Set<Mesh>();
  readonly #servers: Server[] = [];
  readonly #options: TestNodeOptions;
  #addedCount = 0;
  #isClosed = false;
  /** All nodes in the order of their start, including stopped ones. */
  readonly nodes: readonly Mesh[] = this.#nodes;
  readonly clock: TestClock = this.#clock;

  constructor(options: TestNodeOptions) {
    this.#options = options;
  }

  /** Starts a node beside those that are not cut off. It has not joined yet: `settle` waits for that. */
  async add(options: TestNodeOptions = {}): Promise<Mesh> {
    if (this.#isClosed) throw meshError("SM_MESH_CLOSED", {});
    const given: MeshOptions = { ...this.#options, ...options };
    const placed = PLACEMENT.find((option) => given[option] !== undefined);
    if (placed) throw invalid(placed, "is set by the test cluster; remove it");
    this.#addedCount += 1;
    const node = given.node ?? `n${this.#addedCount}`;
    const transport = this.#network.transport(node);
    let mesh: Mesh | undefined = undefined;
    const close = (): Promise<void> => {
      if (mesh) this.#running.delete(mesh);
      return transport.close();
    };
    mesh = await createMeshOn(this.#clock, {
      log: () => {},
      ...given,
      limits: { ...this.#options.limits, ...options.limits },
      node,
      transport: { ...transport, close },
      seeds: [...this.#running].map(({ address }) => address),
    });
    this.#nodes.push(mesh);
    this.#running.add(mesh);
    return mesh;
  }

  /** Serves an app on a free port of loopback until the cluster closes. Resolves to its origin. */
  async serve(app: RequestListener): Promise<string> {
    if (this.#isClosed) throw meshError("SM_MESH_CLOSED", {});
    if (typeof app !== "function") {
      throw invalid("app", "must be a request listener, such as an Express app");
    }
    const server = createServer(app).listen(0, "127.0.0.1");
    this.#servers.push(server);
    await once(server, "listening");
    return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  }

  /** A new browser whose cookies expire by the cluster's clock. */
  browser(): Browser {
    return new Browser({ clock: this.clock });
  }

  /** Cuts these nodes off from all others. Resolves when each side regards the other as down. */
  async cut(...side: readonly Mesh[]): Promise<void> {
    this.#network.cut(this.#addressesOf(side));
    this.#warnIfOneSided("cut", side);
    await this.settle();
  }

  /** Holds back all messages between these nodes and the others: a cut that no node has noticed yet. */
  stall(...side: readonly Mesh[]): void {
    this.#network.stall(this.#addressesOf(side));
    this.#warnIfOneSided("stall", side);
  }

  /** Ends every cut and stall. Resolves when all nodes hold the same sessions. */
  async heal(): Promise<void> {
    this.#network.heal();
    await this.settle();
  }

  /** Stops a node without a message to the others. Resolves when they regard it as down. */
  async crash(node: Mesh): Promise<void> {
    const addresses = this.#addressesOf([node]);
    this.#network.cut(addresses);
    await node.close({ drain: false });
    this.#network.heal(addresses);
    await this.settle();
  }

  /**
   * Resolves when the nodes that reach each other hold the same sessions and regard all others as
   * down. It advances the clock by the few seconds that they need for that. Expired sessions do not
   * count, because each node drops them in its own time.
   */
  async settle(): Promise<void> {
    await this.#network.delivered();
    for (let step = 0; ; step += 1) {
      const obstacle = this.#obstacle();
      if (obstacle === undefined) return;
      if (step === SETTLE_STEPS_MAX) throw meshError("SM_TEST_NOT_SETTLED", { obstacle });
      if (step >= PATIENT_STEP) await sleep(PAUSE_MS);
      await this.#clock.advance(STEP_MS);
    }
  }

  /** Closes all servers and nodes. */
  async close(): Promise<void> {
    this.#isClosed = true;
    for (const server of this.#servers.splice(0)) server.close().closeAllConnections();
    // A request that still waited for an answer would log that the mesh is closed.
    await this.#network.delivered();
    await Promise.all(this.#nodes.map((node) => node.close({ drain: false })));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.close();
  }

  #addressesOf(side: readonly Mesh[]): string[] {
    if (side.length === 0 || !side.every((node) => this.#nodes.includes(node))) {
      throw invalid("nodes", "must be one or more of `cluster.nodes`, as in `cluster.cut(b)`");
    }
    return side.map(({ address }) => address);
  }

  /** It is no error, because a node that is added later starts on the other side. */
  #warnIfOneSided(call: "cut" | "stall", side: readonly Mesh[]): void {
    const named = [...this.#running].filter((node) => side.includes(node));
    if (named.length > 0 && named.length < this.#running.size) return;
    const nodes = side.map(({ node }) => node).join(", ");
    process.emitWarning(logLine("SM_TEST_NOTHING_CUT", { call, nodes }), {
      type: "SessionMeshWarning",
      code: "SESSION_MESH_NOTHING_CUT",
    });
  }

  /** What has yet to happen before the cluster has settled. */
  #obstacle(): string | undefined {
    const nowMs = this.#clock.now();
    const all = [...this.#running].map((mesh) => ({
      ...mesh.health(),
      address: mesh.address,
      fingerprint: mesh.sessions.context.runtime.run((replica) =>
        replica.liveFingerprint(nowMs - mesh.limits.clockMarginMs),
      ),
    }));
    for (const { node, address, members, filling, fingerprint } of all) {
      const side = all.filter((other) => this.#network.reaches(address, other.address));
      for (const peer of side.filter((other) => other.node !== node)) {
        const member = members.find(({ writer }) => writer === peer.writer);
        const isLinked = member?.isLinked && member.state === "alive";
        if (!isLinked) return `${node} has no link to ${peer.node}`;
        if (peer.fingerprint !== fingerprint)
          return `${node} and ${peer.node} hold different sessions`;
      }
      const expected = members
        .filter(({ state, isLinked }) => isLinked || state === "alive" || state === "suspect")
        .find((member) => !side.some((peer) => peer.node === member.node));
      if (expected) return `${node} does not regard ${expected.node} as down`;
      if (!filling.isFilled) return `${node} is still loading sessions`;
    }
    return undefined;
  }
}

function invalid(option: string, problem: string): Error {
  return meshError("SM_INVALID_OPTION", { option, problem });
}
