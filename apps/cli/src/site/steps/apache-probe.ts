/**
 * Asks the running Apache where it sends a request. A plain Tomcat's 404 looks like Apache's own, so
 * the answer comes from a log that Apache keeps during the trial, of our requests only.
 */
import { once } from "node:events";
import { existsSync, readFileSync, rmSync } from "node:fs";
import { connect, isIP, type Socket } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import { connect as connectTls } from "node:tls";
import { setupError } from "../../host/setup-error.js";
import { query, run } from "../../host/system.js";
import { ROLL_HEADER } from "../../tomcat/release/roll-facts.js";
import { APACHE, addFile, removeFile, TRIAL_FILE } from "./apache-route.js";
import { ownAddresses } from "./machine-facts.js";

/** Its folder exists at every boot, so Apache starts even if a power failure has left the file. */
const LOG = "/run/session-mesh-trial.log";
const HEADER = "Session-Mesh-Trial";
const NOTES = "%<{proxy-source-port}n %<{BALANCER_NAME}e %<{JK_WORKER_TYPE}n";
const FORMAT = `%{${HEADER}}i %<s %v %<R ${NOTES} %<f`;

const ANSWER_MS = 10_000;
const POLL_MS = 50;

/** Until the reload has taken effect, the old workers answer, and do not log. */
const RELOAD_MS = 30_000;

/** One address and port of Apache. */
export interface Listener {
  readonly address: string;
  readonly port: number;
  readonly isTls: boolean;
  /** The names of its virtual hosts, each with the file and line that define it. */
  readonly files: ReadonlyMap<string, string>;
}

export interface Probe {
  readonly method: "GET" | "HEAD";
  readonly path: string;
  /** Empty for no `Host` header, as in HAProxy's default check. */
  readonly name: string;
  readonly headers?: readonly string[];
}

export interface Mapping {
  readonly status: number;
  readonly virtualHost: string;
  /** Whether mod_proxy_http has sent the request on, so that the status is not Apache's own. */
  readonly isPassedOn: boolean;
  /** Whether mod_jk has taken the request. */
  readonly isJk: boolean;
  /** A balancer of mod_proxy or mod_jk has chosen the Tomcat, and may choose another next time. */
  readonly isBalanced: boolean;
  /** The URL that mod_proxy has asked. */
  readonly target: URL | undefined;
}

/** Runs `work` while Apache has `text` and the log. Apache is reloaded gracefully, twice. */
export async function inTrial<Value>(text: string, work: () => Promise<Value>): Promise<Value> {
  const log = `GlobalLog ${LOG} "${FORMAT}" "expr=-n req_novary('${HEADER}')"\n`;
  rmSync(LOG, { force: true });
  try {
    addFile(TRIAL_FILE, text + log);
    return await work();
  } finally {
    endTrial();
  }
}

export function endTrial(): void {
  removeFile(TRIAL_FILE);
  rmSync(LOG, { force: true });
}

/** Those that other machines can reach. */
export async function findListeners(): Promise<Listener[]> {
  const pid = run("systemctl", "show", "--property=MainPID", "--value", APACHE);
  const sockets = run("ss", "-Hltnp")
    .split("\n")
    .filter((line) => line.includes(`pid=${pid},`))
    .map((line) => splitPlace(line.split(/\s+/)[3]!))
    .filter(({ address }) => !/^(127\.|::1$)/.test(address));
  const hosts = virtualHostsIn(query("apache2ctl", "-t", "-D", "DUMP_VHOSTS") ?? "");
  const listeners = new Map<string, Listener>();
  for (const { address: bound, port } of sockets) {
    const here = hosts.filter((each) => [port, 0].includes(each.port));
    const named = here.map((each) => each.address).filter((each) => ownAddresses().includes(each));
    const anywhere = [...ownAddresses().slice(0, 1), ...named];
    for (const address of ["*", "0.0.0.0", "::"].includes(bound) ? anywhere : [bound]) {
      const files = new Map(here.map(({ name, file }) => [name, file]));
      const isTls = await speaksTls(address, port, here[0]?.name ?? "");
      listeners.set(`${address} ${port}`, { address, port, isTls, files });
    }
  }
  return [...listeners.values()];
}

/** The port is 0 for `*`. */
function splitPlace(place: string): { address: string; port: number } {
  const [, address = "", port] = /^\[?(.*?)\]?(?:%\S+)?:([\d*]+)$/.exec(place) ?? [];
  return { address, port: Number(port) || 0 };
}

/** Reads the output of `apache2ctl -S`. */
function virtualHostsIn(
  dump: string,
): { address: string; port: number; name: string; file: string }[] {
  let place = { address: "", port: 0 };
  return dump.split("\n").flatMap((line) => {
    const [, first] = /^(\S+:[\d*]+) /.exec(line) ?? [];
    if (first) place = splitPlace(first);
    const [, name, file = ""] =
      /^(?:\S+:[\d*]+|\s+port \S+ namevhost) +(\S+) \((.+)\)$/.exec(line) ?? [];
    return name ? { ...place, name, file } : [];
  });
}

function open(address: string, port: number, isTls: boolean, name: string): Socket {
  const options = { host: address, port, timeout: ANSWER_MS };
  const servername = name && !isIP(name) ? { servername: name } : {};
  // The address is this machine's own, and the request has no secret.
  const socket = isTls
    ? connectTls({ ...options, ...servername, rejectUnauthorized: false })
    : connect(options);
  return socket.on("timeout", () => socket.destroy()).on("error", () => {});
}

async function speaksTls(address: string, port: number, name: string): Promise<boolean> {
  const socket = open(address, port, true, name);
  const isTls = await new Promise<boolean>((resolve) => {
    socket.on("secureConnect", () => resolve(true)).on("close", () => resolve(false));
  });
  socket.destroy();
  return isTls;
}

let probeCount = 0;

/** Undefined if Apache gives no answer in HTTP. */
export async function probe(listener: Listener, request: Probe): Promise<Mapping | undefined> {
  for (const untilMs = performance.now() + RELOAD_MS; performance.now() < untilMs;) {
    const id = String(++probeCount);
    if (!(await send(listener, request, id))) return undefined;
    for (let tries = 0; tries < 10; tries++) {
      const lines = existsSync(LOG) ? readFileSync(LOG, "utf8").split("\n") : [];
      const line = lines.find((each) => each.startsWith(`${id} `));
      if (line) return mappingIn(line);
      await sleep(POLL_MS);
    }
  }
  const reason = "a reload has not made it log our requests";
  throw setupError("SM_SITE_APACHE_FILE", { file: TRIAL_FILE, reason });
}

/** Node's own client cannot send HTTP/1.0, as HAProxy does. */
async function send(listener: Listener, request: Probe, id: string): Promise<boolean> {
  const { method, path, name, headers = [] } = request;
  const socket = open(listener.address, listener.port, listener.isTls, name);
  const host = name ? [`Host: ${name.includes(":") ? `[${name}]` : name}`] : [];
  // With the roll's header, a connected Tomcat does not take the request for a health check.
  const lines = [`${method} ${path} HTTP/1.0`, ...host, `${HEADER}: ${id}`, `${ROLL_HEADER}: 1`];
  let hasAnswered = false;
  socket.on("data", () => (hasAnswered = true)).write([...lines, ...headers, "", ""].join("\r\n"));
  await once(socket, "close").catch(() => {});
  return hasAnswered;
}

function mappingIn(line: string): Mapping {
  const [, status, virtualHost = "", handler, source, balancer, jkWorker, file = ""] =
    line.split(" ");
  const url = file.startsWith("proxy:") ? file.slice("proxy:".length) : "";
  return {
    status: Number(status),
    virtualHost,
    isPassedOn: source !== "-",
    isJk: handler === "jakarta-servlet",
    isBalanced: balancer !== "-" || jkWorker === "lb",
    target: URL.canParse(url) ? new URL(url) : undefined,
  };
}
