/**
 * Workers of one app on one machine, under node:cluster or PM2: each takes a port of its own, and those
 * that listen beside it are its seeds.
 *
 *   listen.port 7946:   7946 taken ─▶ 7947 taken ─▶ 7948 opened ─▶ probe the others
 *
 * A worker asks only after its port is open, so of two that start together the later one finds the
 * other. Each port names its app, since another app's workers may listen beside it.
 */
import cluster from "node:cluster";
import { createHash } from "node:crypto";
import { get, type Server } from "node:http";
import { get as getByTls } from "node:https";
import { cpus } from "node:os";
import type { Millis } from "@session-mesh/core";
import { addressOf, isWildcardHost, portOf, withPort } from "../values/addresses.js";
import { meshError } from "../messages/mesh-error.js";
import { type CheckedOptions, NAME_LENGTH_MAX } from "../settings/options.js";
import { APP_HEADER, isPortTaken, openPort } from "../transports/own-port.js";
import { logLine } from "../messages/log-lines.js";

/** By default there is a port for a worker on each core, and this many more for reloads. */
const SPARE_PORTS = 16;

const PORT_MAX = 65_535;

/** How long a port may take to answer. */
const ANSWER_DEADLINE_MS: Millis = 2_000;

type OwnPlace = Extract<CheckedOptions["listen"], { readonly port: number }>;

/** The port that a worker took. */
export interface WorkerPort {
  readonly server: Server;
  readonly hasSiblings: boolean;
  /** The options, with this worker's port, address, name and seeds. */
  readonly options: CheckedOptions;
}

/**
 * Takes one of the ports from `listen.port` on, if this process is a worker. Otherwise returns
 * undefined.
 */
export async function takeWorkerPort(options: CheckedOptions): Promise<WorkerPort | undefined> {
  const { listen, transport, seeds, log } = options;
  if (transport || "server" in listen || !isWorker()) return undefined;
  if (listen.port === 0) {
    if (cluster.isWorker && seeds.length === 0) {
      log(`[session-mesh] ${logLine("SM_WORKER_ALONE", {})}`);
    }
    return undefined;
  }
  const app = appOf(options.cluster);
  const ports = portsFrom(listen.port, options);
  const { server, port } = await openFirstFree(listen, ports, app);
  const others = ports.filter((other) => other !== port);
  const holders = await Promise.all(others.map((other) => holderOf(other, options, app)));
  const held = (by: PortHolder): number[] => others.filter((_, i) => holders[i] === by);
  const stranger = held("stranger").find((other) => other < port);
  if (stranger !== undefined) {
    log(`[session-mesh] ${logLine("SM_WORKER_PORT_MOVED", { taken: stranger, port })}`);
  }
  const siblings = held("sibling");
  return { server, hasSiblings: siblings.length > 0, options: placedAt(port, options, siblings) };
}

/** Whether PM2 or node:cluster started this process. PM2 sets `pm_id` in both of its modes. */
export function isWorker(): boolean {
  return process.env["pm_id"] !== undefined || cluster.isWorker;
}

/** An id for this process's app and cluster. It is the same in all workers of the app. */
export function appOf(meshCluster: string): string {
  const { pm_id: pm2Id, PM2_HOME: home, namespace, name } = process.env;
  // Workers of PM2 may have a shell or npm as their parent. The primary of node:cluster may be a node too.
  const primary = cluster.isWorker ? process.ppid : process.pid;
  const app = pm2Id === undefined ? ["cluster", primary] : ["pm2", home, namespace, name];
  const text = JSON.stringify([...app, meshCluster]);
  return createHash("sha256").update(text).digest("hex").slice(0, 32);
}

function portsFrom(first: number, { advertise, workerPorts }: CheckedOptions): number[] {
  const highest = Math.max(first, advertise === undefined ? 0 : portOf(advertise));
  const length = Math.min(workerPorts ?? cpus().length + SPARE_PORTS, PORT_MAX - highest + 1);
  return Array.from({ length }, (_, i) => first + i);
}

async function openFirstFree(
  { host, tls }: OwnPlace,
  ports: readonly number[],
  app: string,
): Promise<{ readonly server: Server; readonly port: number }> {
  for (const port of ports) {
    try {
      return { server: await openPort({ host, port, tls, app }), port };
    } catch (error) {
      if (!isPortTaken(error)) throw error;
    }
  }
  const [first = 0, last = first] = [ports[0], ports.at(-1)];
  throw meshError("SM_WORKER_PORTS_TAKEN", { host, first, last });
}

type PortHolder = "sibling" | "stranger" | "nobody";

/**
 * The holder of a local port. A process that accepts but does not answer counts as a sibling
 * that is busy: a seed too many costs little, and workers that miss each other do not share sessions.
 */
function holderOf(port: number, { listen, tls }: CheckedOptions, app: string): Promise<PortHolder> {
  const place = listen as OwnPlace;
  const signal = AbortSignal.timeout(ANSWER_DEADLINE_MS);
  const target = { host: localHost(place), port, agent: false, signal };
  return new Promise((resolve) => {
    // This only asks who is there. A sibling proves the secret later, when it is linked.
    const request = place.tls
      ? getByTls({ ...target, ...tls, rejectUnauthorized: false })
      : get(target);
    request.on("response", (response) => {
      response.destroy();
      resolve(response.headers[APP_HEADER] === app ? "sibling" : "stranger");
    });
    request.on("error", ({ code }: NodeJS.ErrnoException) => {
      if (signal.aborted) resolve("sibling");
      else resolve(code === "ECONNREFUSED" ? "nobody" : "stranger");
    });
  });
}

function localHost({ host }: OwnPlace): string {
  if (!isWildcardHost(host)) return host;
  return host === "::" ? "::1" : "127.0.0.1";
}

/** The options of the worker on this port. Its advertised port shifts by the same offset. */
function placedAt(
  port: number,
  options: CheckedOptions,
  siblings: readonly number[],
): CheckedOptions {
  const { advertise, node } = options;
  const listen = options.listen as OwnPlace;
  const moved = port - listen.port;
  const local = addressOf(localHost(listen), listen.port, { scheme: listen.tls ? "wss" : "ws" });
  // A certificate is for the address that others dial.
  const base = listen.tls && advertise !== undefined ? advertise : local;
  const seeds = siblings.map((other) => withPort(base, portOf(base) + other - listen.port));
  return {
    ...options,
    listen: { ...listen, port },
    advertise: advertise && withPort(advertise, portOf(advertise) + moved),
    node: node !== undefined && moved > 0 ? numbered(node, port) : node,
    seeds: [...new Set([...options.seeds, ...seeds])],
  };
}

function numbered(node: string, port: number): string {
  const end = `-${port}`;
  return node.slice(0, NAME_LENGTH_MAX - end.length) + end;
}
