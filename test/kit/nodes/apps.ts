/** Apps on nodes, served on loopback until the test is over. */
import { createServer, type IncomingMessage, type RequestListener, type Server } from "node:http";
import { listenOnLoopback } from "@session-mesh/rig";
import express, { type Express } from "express";
import type { Event, Mesh } from "session-mesh";
import {
  meshSession,
  type MeshSessionOptions,
  type Session,
  sessionOf,
} from "session-mesh/express";
import type { TestCluster, TestNodeOptions } from "session-mesh/testing";
import { whenOver } from "../cleanup.js";
import { recordEvents, startCluster } from "./nodes.js";

export const SECRET = "a secret that all nodes share";

/** What the tests put into sessions. */
export interface TestData {
  user?: string;
  n?: unknown;
  views?: number;
  cart?: { items: unknown[] };
  files?: Record<string, number>;
  items?: string[];
  slow?: number;
  opened?: boolean;
  late?: boolean;
  closed?: boolean;
}

/** A request's session. (Interface merging would reach every other test of the repository.) */
export function dataOf(req: IncomingMessage): Session & TestData {
  return sessionOf(req) as unknown as Session & TestData;
}

/** One app server. */
export interface App {
  readonly mesh: Mesh;
  /** The events of its node since the app started. */
  readonly events: Event[];
  readonly origin: string;
  readonly server: Server;
}

export interface AppOptions {
  readonly session?: Partial<MeshSessionOptions>;
  /** Puts routes on an Express app that has `meshSession`. */
  readonly routes?: (app: Express, mesh: Mesh) => void;
  /** In place of `routes`: the whole app. */
  readonly app?: (mesh: Mesh, options: MeshSessionOptions) => RequestListener;
}

export interface AppsOptions extends AppOptions {
  /** @default 2 */
  readonly nodes?: number;
  readonly mesh?: TestNodeOptions;
}

export interface Apps {
  readonly cluster: TestCluster;
  readonly apps: readonly App[];
  /** The first three apps. Reading one that was not started throws. */
  readonly a: App;
  readonly b: App;
  readonly c: App;
}

/** Starts a cluster in memory with the same app on each node. */
export async function startApps({ nodes = 2, mesh = {}, ...app }: AppsOptions): Promise<Apps> {
  const cluster = await startCluster({ nodes, mesh });
  const apps = await Promise.all(cluster.nodes.map((node) => serveApp(node, app)));
  const at = (index: number): App => {
    const found = apps[index];
    if (!found) throw new Error(`The test uses app ${index + 1}, but started only ${nodes}.`);
    return found;
  };
  return {
    cluster,
    apps,
    a: at(0),
    get b() {
      return at(1);
    },
    get c() {
      return at(2);
    },
  };
}

/** Serves an app on a node of any kind. */
export async function serveApp(mesh: Mesh, options: AppOptions): Promise<App> {
  const events = recordEvents(mesh);
  const session = { secret: SECRET, ...options.session };
  const server = createServer(options.app?.(mesh, session) ?? expressApp(mesh, session, options));
  return { mesh, events, server, origin: await listen(server) };
}

/** Lets a server listen until the test is over, and returns its origin. */
export async function listen(server: Server): Promise<string> {
  const port = await listenOnLoopback(server);
  whenOver(() => server.close().closeAllConnections());
  return `http://127.0.0.1:${port}`;
}

function expressApp(mesh: Mesh, session: MeshSessionOptions, { routes }: AppOptions): Express {
  const app = express().set("env", "test").use(meshSession(mesh, session));
  routes?.(app, mesh);
  return app;
}
