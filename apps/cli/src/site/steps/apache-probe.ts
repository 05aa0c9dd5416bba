/** Asks the running Apache on which ports, and under which names, it passes the route on. */
import { once } from "node:events";
import { connect, isIP, type Socket } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import { connect as connectTls } from "node:tls";
import { query, run } from "../../host/system.js";
import { currentTomcat } from "../../tomcat/local/running-tomcat.js";
import { ROLL_HEADER } from "../../tomcat/release/roll-facts.js";
import { ROUTE } from "../stage.js";
import { APACHE, connectorsOf, mendingLines } from "./apache-route.js";
import { ownAddresses } from "./machine-facts.js";

const ANSWER_MS = 10_000;
const POLL_MS = 250;

/** Until a reload has taken effect, the old workers answer. */
const RELOAD_MS = 5_000;

/** With more virtual hosts, `--site` must name the right one. */
const NAMES_MAX = 100;

/** One address and port of Apache. */
interface Listener {
  readonly address: string;
  readonly port: number;
  readonly isTls: boolean;
  /** The names of its virtual hosts, each with the file and line that define it. */
  readonly files: ReadonlyMap<string, string>;
}

/** What one port of Apache does with the route. */
export interface Port {
  readonly port: number;
  readonly isTls: boolean;
  /** The `Host` headers with which the route reaches Tomcat. The empty one stands for none. */
  readonly openFor: readonly string[];
  /** What answers in Tomcat's place under the other names. */
  readonly obstacle: string;
  /** The file and line of its first virtual host. */
  readonly file: string | undefined;
}

export interface ApacheRoute {
  readonly ports: readonly Port[];
  /** What a virtual host needs if it hides the route. */
  readonly lines: string;
}

/** Tomcat must be connected. Only then does its answer differ from Apache's own. */
export async function probeRoute(plan: {
  base: string;
  name: string | undefined;
}): Promise<ApacheRoute> {
  const [connector] = connectorsOf(await currentTomcat(plan.base, "setup"));
  const listeners = await findListeners();
  for (const untilMs = performance.now() + RELOAD_MS; ; await sleep(POLL_MS)) {
    const ports = await Promise.all(listeners.map((each) => probePort(each, plan.name)));
    if (ports.some(({ openFor }) => openFor.length > 0) || performance.now() > untilMs)
      return { ports, lines: mendingLines(connector!) };
  }
}

async function probePort(listener: Listener, given: string | undefined): Promise<Port> {
  const { port, isTls, files } = listener;
  const openFor: string[] = [];
  let obstacle = "";
  for (const name of given ? [given] : ["", ...files.keys()].slice(0, NAMES_MAX)) {
    const head = await ask(listener, name);
    if (new RegExp(`^${ROLL_HEADER}:`, "im").test(head)) openFor.push(name);
    else obstacle ||= obstacleOf(Number(/^HTTP\S+ (\d+)/.exec(head)?.[1]));
  }
  return {
    port,
    isTls,
    openFor,
    obstacle,
    file: given ? files.get(given) : [...files.values()][0],
  };
}

function obstacleOf(status: number): string {
  if (!status) return "a refused connection";
  if (status === 401) return "a password";
  if (status === 403) return "an access rule";
  return status >= 300 && status < 400 ? "a redirect" : "a Location or a RewriteRule";
}

/** Those that other machines can reach. Without `ss`, it finds none, and the advice is less exact. */
async function findListeners(): Promise<Listener[]> {
  const pid = run("systemctl", "show", "--property=MainPID", "--value", APACHE);
  const sockets = (query("ss", "-Hltnp") ?? "")
    .split("\n")
    .filter((line) => line.includes(`pid=${pid},`))
    .map((line) => splitPlace(line.split(/\s+/)[3]!))
    .filter(({ address }) => !/^(127\.|::1$)/.test(address));
  const hosts = virtualHostsIn(query("apache2ctl", "-t", "-D", "DUMP_VHOSTS") ?? "");
  const listeners = new Map<string, Listener>();
  for (const { address: bound, port } of sockets) {
    const here = hosts.filter((each) => [port, 0].includes(each.port));
    // mod_ssl alone opens this port, on which no site answers.
    if (port === 443 && here.length === 0 && hosts.length > 0) continue;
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

/** Returns the start of the response. Node's own client cannot send HTTP/1.0, as HAProxy does. */
async function ask({ address, port, isTls }: Listener, name: string): Promise<string> {
  const socket = open(address, port, isTls, name);
  const host = name ? [`Host: ${name.includes(":") ? `[${name}]` : name}`] : [];
  // With the roll's header, Tomcat does not take the request for a health check.
  const lines = [`HEAD ${ROUTE} HTTP/1.0`, ...host, `${ROLL_HEADER}: 1`, "", ""];
  let head = "";
  socket.on("data", (bytes) => {
    head += String(bytes);
    if (head.includes("\r\n\r\n")) socket.destroy();
  });
  socket.write(lines.join("\r\n"));
  await once(socket, "close").catch(() => {});
  return head;
}
