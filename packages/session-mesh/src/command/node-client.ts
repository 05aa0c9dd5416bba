/** Finds the node that the operator means, and asks it. */
import { existsSync } from "node:fs";
import http, { type IncomingMessage, type RequestOptions } from "node:http";
import https from "node:https";
import { pipeline, type Readable } from "node:stream";
import { text } from "node:stream/consumers";
import { withoutSecrets } from "@session-mesh/core";
import type { NodeReport } from "../health/node-report.js";
import {
  controlFolder,
  processOf,
  reachableSockets,
  serviceAccess,
} from "../node/control-socket.js";
import { Variables } from "../settings/variables.js";
import { CommandError, EXIT, unreachableError, usageError } from "./output.js";

const ANSWER_MS = 15_000;
const LOCAL_ANSWER_MS = 3_000;

/** A control socket, or the URL of an admin endpoint. */
export type Target = { readonly socketPath: string } | { readonly url: string };

interface Asking extends RequestOptions {
  readonly body?: Readable;
}

/** Sends one request and returns its JSON. */
export async function ask<Answer>(
  target: Target,
  path: string,
  asking: Asking = {},
): Promise<Answer> {
  const body = await jsonOf(await download(target, path, asking));
  if (typeof body === "object" && body && (!("url" in target) || body.node))
    return censored(body) as Answer;
  throw unreachableError("SM_CLI_NOT_ADMIN", { node: nameOf(target) });
}

/** What comes from a session stays as it is. */
const UNCENSORED: ReadonlySet<string> = new Set(["value", "user", "sealed"]);

/** A node's name or URL may have run on into a secret. */
function censored(part: unknown): unknown {
  if (typeof part === "string") return withoutSecrets(part);
  if (Array.isArray(part)) return part.map(censored);
  if (typeof part !== "object" || part === null) return part;
  return Object.fromEntries(
    Object.entries(part).map(([key, each]) => [
      withoutSecrets(key),
      UNCENSORED.has(key) ? each : censored(each),
    ]),
  );
}

/** Sends one request and returns its response, if that has status 200. */
export async function download(
  target: Target,
  path: string,
  { timeout = ANSWER_MS, body, ...options }: Asking,
): Promise<IncomingMessage> {
  const isRemote = "url" in target;
  const url = `${isRemote ? target.url : "http://localhost"}${path}`;
  const token = new Variables(process.env).written("admin.token");
  const node = nameOf(target);
  const response = await new Promise<IncomingMessage>((resolve, reject) => {
    const all = { ...options, ...target, agent: false, signal: AbortSignal.timeout(timeout) };
    const request = (url.startsWith("https:") ? https : http).request(url, all, resolve);
    request.on("error", reject);
    if (isRemote && token) request.setHeader("authorization", `Bearer ${token}`);
    if (body) pipeline(body, request, () => {});
    else request.end();
  }).catch(({ code }: NodeJS.ErrnoException) => {
    throw unreachableError("SM_CLI_NO_ANSWER", { node, reason: String(code) });
  });
  const { statusCode } = response;
  if (statusCode === 200) return response;
  const { error } = (await jsonOf(response)) ?? {};
  body?.destroy();
  if (statusCode === 401) throw unreachableError("SM_CLI_TOKEN", { node });
  if (statusCode === 404 || !error) throw unreachableError("SM_CLI_NOT_ADMIN", { node });
  // The node's own message has an id.
  throw new CommandError(statusCode === 400 ? EXIT.usage : EXIT.unreachable, String(error));
}

function nameOf(target: Target): string {
  return "url" in target ? target.url : "The node";
}

function jsonOf(response: IncomingMessage) {
  return text(response)
    .then(JSON.parse)
    .catch(() => undefined);
}

/** Without a name, any local node will do if all are in one cluster, unless `isExact` is set. */
export async function localNode(name: string | undefined, isExact: boolean): Promise<Target> {
  const { nodes: all } = await localNodes();
  const nodes = all.filter(
    ({ report }) => name === undefined || report.node === withoutSecrets(name),
  );
  const [first] = nodes;
  const isMember = ({ report }: LocalNode): boolean =>
    first?.report.members.some(({ writer }) => writer === report.members[0]?.writer) === true;
  if (first && (nodes.length === 1 || (!isExact && nodes.every(isMember)))) return first.target;
  const names = all.map(({ report }) => report.node).join(", ");
  throw usageError("SM_CLI_WHICH_NODE", { names });
}

interface LocalNode {
  readonly target: Target;
  readonly report: NodeReport;
}

/** The nodes that answer on this machine, by name, and the processes whose nodes do not. */
export async function findLocalNodes(): Promise<{
  nodes: LocalNode[];
  frozen: number[];
  dead: number[];
  /**
   * The processes that close each connection at once, as Node does when it is out of descriptors.
   */
  full: number[];
}> {
  const found: Awaited<ReturnType<typeof findLocalNodes>> = {
    nodes: [],
    frozen: [],
    dead: [],
    full: [],
  };
  const asked = reachableSockets().map(async (socketPath) => {
    const target = { socketPath };
    try {
      const report = await ask<NodeReport>(target, "/status", { timeout: LOCAL_ANSWER_MS });
      found.nodes.push({ target, report });
    } catch (error) {
      // The system accepts connections for a process that is stopped or blocked.
      const { message } = error as Error;
      const ofLive = /ECONNRESET|EPIPE/.test(message) ? "full" : "frozen";
      found[/ECONNREFUSED|ENOENT/.test(message) ? "dead" : ofLive].push(processOf(socketPath));
    }
  });
  await Promise.all(asked);
  found.nodes.sort((a, b) => a.report.node.localeCompare(b.report.node));
  return found;
}

/** Like `findLocalNodes`, but throws with the likely reason if no node answers. */
export async function localNodes(): ReturnType<typeof findLocalNodes> {
  if (process.platform === "win32") throw unreachableError("SM_CLI_WINDOWS", {});
  const found = await findLocalNodes();
  const { nodes, frozen, dead, full } = found;
  if (nodes.length > 0) return found;
  if (frozen.length > 0) throw unreachableError("SM_CLI_NODE_FROZEN", { pid: frozen.join(", ") });
  if (full.length > 0) throw unreachableError("SM_CLI_NODE_FULL", { pid: full.join(", ") });
  if (dead.length > 0) throw unreachableError("SM_CLI_NODE_DEAD", { pid: dead.join(", ") });
  const access = serviceAccess();
  if (access === "granted") throw unreachableError("SM_CLI_SERVICE_STOPPED", {});
  const folder = controlFolder();
  if (access === "denied" && !existsSync(folder)) throw unreachableError("SM_CLI_SERVICE_USER", {});
  throw unreachableError(existsSync(folder) ? "SM_CLI_NODE_STOPPED" : "SM_CLI_NO_NODE", { folder });
}
