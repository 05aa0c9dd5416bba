/**
 * HAProxy, the load balancer above both machines: round robin, health checks, sticky on request.
 *
 *   main    ─▶ either machine, whichever is next       what all users come in by
 *   side 1  ─▶ machine 1 alone,   side 2 ─▶ machine 2  while the machines are cut off one another
 *
 * A request goes to the other machine when it was refused (503: there is no Tomcat, or its
 * sidecar is down), and reads also when they broke off; any other write may have been done, so its client
 * is told.
 */
import { once } from "node:events";
import { writeFile } from "node:fs/promises";
import { connect } from "node:net";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { freePort } from "../free-port.js";
import { SERVER_HEADER } from "../users/storefront.js";
import { Daemon } from "./daemon.js";
import { programPath } from "./debian.js";
import type { Machine, Machines } from "./machines.js";
import type { Reaper } from "./reaper.js";

/** The path of the health check. */
export interface HealthCheck {
  readonly path: string;
  readonly headers: Readonly<Record<string, string>>;
}

/** The header with the number of retries: "0", "2", or "+2" if they went to another machine. */
export const RETRIES_HEADER = "demo-retries";

const POLL_MS = 50;
/** Long enough for a busy machine. */
const IDLE_DEADLINE_MS = 60_000;
const RETRIES = 10;
/** Retry conditions: reads are safe to repeat, and writes are not. */
const READS = "conn-failure empty-response junk-response response-timeout 502 503 504";
const WRITES = "conn-failure 503";
const STICKY = `  stick store-response res.cook(JSESSIONID) table sessions
  stick on req.cook(JSESSIONID) table sessions
`;

/** The balancer, while it runs. */
export class Haproxy {
  /** The common URL of all users. */
  readonly url: string;
  /** The URLs that lead to one machine each, in the machines' order. */
  readonly sideUrls: readonly [string, string];
  /** Leads to the first sidecar's admin port, as an ssh tunnel would. */
  readonly adminUrl: string;
  readonly daemon: Daemon;
  readonly #adminSocket: string;

  private constructor(ports: readonly number[], daemon: Daemon, adminSocket: string) {
    const [main, side1, side2, admin] = ports.map((port) => `http://127.0.0.1:${port}`);
    this.url = main ?? "";
    this.sideUrls = [side1 ?? "", side2 ?? ""];
    this.adminUrl = admin ?? "";
    this.daemon = daemon;
    this.#adminSocket = adminSocket;
  }

  /** Starts HAProxy in `folder`. It listens on loopback, and reaches the machines through the hub. */
  static async start(
    machines: Machines,
    options: { folder: string; check: HealthCheck; isSticky: boolean; reaper: Reaper },
  ): Promise<Haproxy> {
    const { folder, check, isSticky, reaper } = options;
    const ports = [await freePort(), await freePort(), await freePort(), await freePort()];
    const adminSocket = join(folder, "haproxy.sock");
    const file = join(folder, "haproxy.cfg");
    await writeFile(file, configuration(machines, { ports, adminSocket, check, isSticky }));
    const daemon = new Daemon({
      name: "haproxy",
      command: [programPath("haproxy"), "-db", "-f", file],
      namespace: undefined,
      logFile: join(folder, "haproxy.log"),
      reaper,
    });
    return new Haproxy(ports, daemon, adminSocket);
  }

  /** Stops sending requests to a machine. Resolves when its running requests have ended. */
  async drain(machine: Machine): Promise<void> {
    // In the state "drain", a machine would keep its sticky users.
    await this.#setState(machine, "maint");
    const startedAtMs = performance.now();
    while ((await this.#inFlightCount(machine)) > 0) {
      if (performance.now() - startedAtMs > IDLE_DEADLINE_MS)
        throw new Error("the drain timed out");
      await sleep(POLL_MS);
    }
  }

  /** Gives a drained machine requests again. */
  async restore(machine: Machine): Promise<void> {
    await this.#setState(machine, "ready");
  }

  /** Whether the machine passes the health checks of the common backend and of its own. */
  async isUp(machine: Machine): Promise<boolean> {
    const rows = await this.#rowsOf(machine);
    return rows.length > 0 && rows.every(({ status = "" }) => /^(UP|MAINT)/.test(status));
  }

  async #inFlightCount(machine: Machine): Promise<number> {
    const rows = await this.#rowsOf(machine);
    return rows.reduce((sum, { scur = "0" }) => sum + Number(scur), 0);
  }

  async #setState(machine: Machine, state: "maint" | "ready"): Promise<void> {
    for (const half of ["reads", "writes"]) {
      await this.#ask(`set server ${half}/${nameOf(machine)} state ${state}`);
    }
  }

  async #rowsOf(machine: Machine): Promise<Readonly<Record<string, string>>[]> {
    const [head = "", ...rows] = (await this.#ask("show stat")).replace(/^# /, "").split("\n");
    const columns = head.split(",");
    return rows
      .map((row) => {
        const cells = row.split(",");
        return Object.fromEntries(columns.map((column, index) => [column, cells[index] ?? ""]));
      })
      .filter(({ svname }) => svname === nameOf(machine));
  }

  async #ask(command: string): Promise<string> {
    const socket = connect(this.#adminSocket);
    socket.setEncoding("utf8");
    let text = "";
    socket.on("data", (chunk: string) => (text += chunk));
    socket.end(`${command}\n`);
    await once(socket, "close");
    return text;
  }
}

function nameOf({ number }: Machine): string {
  return `tomcat-${number}`;
}

function configuration(
  { all, hub }: Machines,
  {
    ports,
    adminSocket,
    check,
    isSticky,
  }: { ports: readonly number[]; adminSocket: string; check: HealthCheck; isSticky: boolean },
): string {
  const frontends = [
    { name: "", machines: all, isSticky },
    ...all.map((machine) => ({
      name: String(machine.number),
      machines: [machine],
      isSticky: false,
    })),
  ];
  return `global
  stats socket ${adminSocket} level admin
  maxconn 4096
  nbthread 1
defaults
  mode http
  timeout connect 5s
  timeout client 120s
  timeout server 60s
  timeout check 20s
  timeout http-keep-alive 120s
  balance roundrobin
  # httpd closes without a word when a Tomcat breaks off under a later request of a connection.
  option http-server-close
  retries ${RETRIES}
  option redispatch 1
  option httpchk
  http-check send meth GET uri ${check.path} ver HTTP/1.1 hdr Host shop${headersOf(check)}
  http-check expect status 200
  default-server check inter 500ms fastinter 200ms fall 2 rise 2
backend sessions
  stick-table type string len 64 size 1m expire 30m
${frontends.map(({ name, ...rest }, index) => frontend(name, ports[index] ?? 0, { ...rest, hub })).join("")}
${tunnel(ports[frontends.length] ?? 0, all[0] as Machine)}`;
}

function tunnel(port: number, { ports, namespace }: Machine): string {
  const inside = namespace === undefined ? "" : ` namespace ${namespace}`;
  return `listen admin
  bind 127.0.0.1:${port}
  server sidecar 127.0.0.1:${ports.admin} no-check${inside}
`;
}

function frontend(
  name: string,
  port: number,
  {
    machines,
    isSticky,
    hub,
  }: { machines: readonly Machine[]; isSticky: boolean; hub: string | undefined },
): string {
  const inside = hub === undefined ? "" : ` namespace ${hub}`;
  const servers = machines
    .map((machine) => {
      const { address, ports } = machine;
      return `  server ${nameOf(machine)} ${address}:${ports.apache}${inside}\n`;
    })
    .join("");
  const routing = (isSticky ? STICKY : "") + servers;
  return `frontend site${name}
  bind 127.0.0.1:${port}
  http-after-response set-header ${SERVER_HEADER} %s
  http-after-response set-header ${RETRIES_HEADER} %rc
  use_backend reads${name} if METH_GET
  default_backend writes${name}
backend reads${name}
  retry-on ${READS}
${routing}backend writes${name}
  retry-on ${WRITES}
${routing}`;
}

function headersOf({ headers }: HealthCheck): string {
  return Object.entries(headers)
    .map(([name, value]) => ` hdr ${name} ${value}`)
    .join("");
}
