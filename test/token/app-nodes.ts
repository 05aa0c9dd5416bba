/**
 * App servers whose meshes reach one another through links that can be slow, or cut without a word.
 */
import { createServer } from "node:http";
import type { Express } from "express";
import type { MeshSessionOptions } from "session-mesh/express";
import type { MeshOptions } from "session-mesh";
import {
  type ClusterOptions,
  dataOf,
  listen,
  type Node,
  startNode,
  until,
  untilLinked,
  whenOver,
} from "../express/cluster.js";
import { SlowLink } from "../five/slow-link.js";
import { TcpLink } from "../processes/tcp-link.js";

/** The servers, and the ways between them. */
export interface AppNodes {
  readonly nodes: readonly Node[];
  readonly origins: readonly string[];
  /** By how much everything between meshes is late, each way. */
  delayMs: number;
  cut(): void;
  heal(): void;
  /** Ends a node without a word to the others, as a crash does. */
  crash(index: number): Promise<void>;
  /** Lets requests that wait at `/set/KEY?gate` go on. */
  openGate(): void;
  waitingCount(): number;
}

/** What to start. */
export interface AppNodesOptions {
  readonly count?: number;
  readonly session?: Partial<MeshSessionOptions>;
  readonly mesh?: Partial<MeshOptions>;
  /** In place of the routes that are here. */
  readonly app?: ClusterOptions["app"];
}

/** Starts the servers, linked, each with the others. Writes are not waited for: tokens do the work. */
export async function startAppNodes(options: AppNodesOptions = {}): Promise<AppNodes> {
  const { count = 2, mesh, session, app } = options;
  const gate = new Gate();
  const ways: { tcp: TcpLink; slow: SlowLink }[] = [];
  const nodes: Node[] = [];
  for (let index = 0; index < count; index += 1) {
    const server = createServer();
    const tcp = await TcpLink.open(portOf(await listen(server)));
    const slow = await SlowLink.open(tcp.port);
    whenOver(() => (tcp.close(), slow.close()));
    const seeds = ways.map((way) => way.slow.address);
    ways.push({ tcp, slow });
    const own = { listen: { server }, advertise: slow.address, node: `n${index + 1}`, ...mesh };
    const served = app ? { app } : { routes: (made: Express): void => addRoutes(made, gate) };
    nodes.push(await startNode({ mesh: own, session: { acks: 0, ...session }, ...served }, seeds));
  }
  await Promise.all(nodes.map((node) => untilLinked(node.mesh, count - 1)));
  const cut = (): void => ways.forEach(({ tcp }) => tcp.cut());
  const heal = (): void => ways.forEach(({ tcp }) => tcp.heal());
  return {
    nodes,
    origins: nodes.map(({ origin }) => origin),
    get delayMs() {
      return ways[0]?.slow.delayMs ?? 0;
    },
    set delayMs(delayMs: number) {
      for (const { slow } of ways) slow.delayMs = delayMs;
    },
    cut,
    heal,
    async crash(index) {
      cut();
      await nodes[index]?.mesh.close({ drain: false });
      heal();
    },
    openGate: () => gate.open(),
    waitingCount: () => gate.waitingCount,
  };
}

/** Waits until every node has given up on another one. */
export function untilDown(nodes: readonly Node[]): Promise<void> {
  return until("all miss one another", () =>
    nodes.every(({ mesh }) =>
      mesh.status().members.some(({ state, isLinked }) => state === "down" && !isLinked),
    ),
  );
}

/** Waits until every node is linked to all others. */
export function untilUp(nodes: readonly Node[]): Promise<void> {
  return until("all are linked", () =>
    nodes.every(({ mesh }) => mesh.status().members.every((m) => m.isSelf || m.isLinked)),
  );
}

/** A silence that is noticed within the test's time. */
export const QUICK = { heartbeatIntervalMs: 50, suspectFloorMs: 100, suspicionMs: 100 };

function portOf(origin: string): number {
  return Number(new URL(origin).port);
}

/** Holds requests back so that they overlap. */
class Gate {
  #waiting: (() => void)[] = [];

  get waitingCount(): number {
    return this.#waiting.length;
  }

  pass(): Promise<void> {
    return new Promise((resolve) => this.#waiting.push(resolve));
  }

  open(): void {
    for (const go of this.#waiting.splice(0)) go();
  }
}

function addRoutes(app: Express, gate: Gate): void {
  app.get("/set/:key", async (req, res) => {
    const session = dataOf(req);
    if (req.query["gate"] !== undefined) await gate.pass();
    session.files = { ...session.files, [String(req.params["key"])]: 1 };
    res.end();
  });
  app.get("/n/:n", (req, res) => {
    dataOf(req).n = Number(req.params["n"]);
    res.end();
  });
  app.get("/read", (req, res) => void res.json({ ...dataOf(req) }));
  app.get("/login", async (req, res) => {
    await dataOf(req).regenerate();
    dataOf(req).user = "ada";
    res.end();
  });
}
