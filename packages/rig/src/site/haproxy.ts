/**
 * HAProxy, above both machines, with Debian's defaults and the Tomcat guide's backend.
 *
 *   main    ─▶ either machine, whichever is next       what all users come in by
 *   side 1  ─▶ machine 1 alone,   side 2 ─▶ machine 2  while the machines are cut off one another
 */
import { connect } from "node:net";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { SERVER_HEADER } from "../http/balancer.js";
import { freePort } from "../network/ports.js";
import { Daemon } from "../processes/daemon.js";
import type { Reaper } from "../processes/reaper.js";
import { READINESS_PATH } from "../servers/catalina.js";
import { haproxyCommand, haproxyDefaults } from "../servers/proxies.js";
import { until } from "../until.js";
import type { Machine, Machines } from "./machines.js";

/** The header with the number of retries: "0", "2", or "+2" if they went to another machine. */
export const RETRIES_HEADER = "demo-retries";

/** Long enough for a busy machine. */
const DEADLINE_MS = 60_000;

/** A server's statistics, by the names of HAProxy's columns. */
type Row = Readonly<Record<string, string>>;

interface Backend {
  readonly isSticky: boolean;
  /** A page of the application, which is checked in place of the readiness route. */
  readonly checkedPage?: string | undefined;
}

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
    options: Backend & { folder: string; reaper: Reaper },
  ): Promise<Haproxy> {
    const { folder, reaper } = options;
    const ports = [await freePort(), await freePort(), await freePort(), await freePort()];
    const adminSocket = join(folder, "haproxy.sock");
    const lines = configuration(machines, { ...options, ports, adminSocket });
    const daemon = new Daemon({
      name: "haproxy",
      command: haproxyCommand(folder, lines),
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
    await this.#until(machine, "has no requests", ({ scur }) => scur === "0");
  }

  /** Gives a drained machine requests again. */
  async restore(machine: Machine): Promise<void> {
    await this.#setState(machine, "ready");
  }

  /** Whether the machine passes its health checks, or is drained and gets none. */
  async isUp(machine: Machine): Promise<boolean> {
    const { status } = await this.#rowOf(machine);
    return status === "UP" || status === "MAINT";
  }

  /** Resolves when the health checks have taken a machine out. */
  async untilDown(machine: Machine): Promise<void> {
    await this.#until(machine, "is down", ({ status = "" }) => status.startsWith("DOWN"));
  }

  async #until(machine: Machine, what: string, isMet: (row: Row) => boolean): Promise<void> {
    const look = async (): Promise<boolean> => isMet(await this.#rowOf(machine));
    await until(`${nameOf(machine)} ${what} in HAProxy`, look, DEADLINE_MS);
  }

  async #setState(machine: Machine, state: "maint" | "ready"): Promise<void> {
    await this.#ask(`set server shop/${nameOf(machine)} state ${state}`);
  }

  async #rowOf(machine: Machine): Promise<Row> {
    const [head = "", ...rows] = (await this.#ask("show stat")).replace(/^# /, "").split("\n");
    const cells = rows.find((row) => row.startsWith(`shop,${nameOf(machine)},`))?.split(",") ?? [];
    return Object.fromEntries(head.split(",").map((column, at) => [column, cells[at] ?? ""]));
  }

  #ask(command: string): Promise<string> {
    return text(connect(this.#adminSocket).end(`${command}\n`));
  }
}

function nameOf({ number }: Machine): string {
  return `tomcat-${number}`;
}

/** The backend of the Tomcat guide. `servers` has the address of each name. */
export function backendLines(
  app: string,
  servers: Readonly<Record<string, string>>,
  { isSticky, checkedPage }: Backend,
): string {
  const lines = [
    `option httpchk GET ${checkedPage ?? `${READINESS_PATH}?app=${app}`}`,
    ...(checkedPage ? [] : ["http-check send-state"]),
    "http-check expect status 200",
    "option redispatch 1",
    ...(isSticky ? ["cookie shop-route insert indirect nocache httponly"] : []),
    "default-server check inter 2s fall 2 rise 2",
    ...Object.entries(servers).map(
      ([name, address]) => `server ${name} ${address}${isSticky ? ` cookie ${name}` : ""}`,
    ),
  ];
  return `backend shop\n${lines.map((line) => `  ${line}\n`).join("")}`;
}

function configuration(
  { all, hub }: Machines,
  options: Backend & { ports: readonly number[]; adminSocket: string },
): string {
  const { ports, adminSocket } = options;
  const addressOf = (machine: Machine): string =>
    `${machine.address}:${machine.ports.apache}${inside(hub?.namespace)}`;
  const servers = Object.fromEntries(all.map((one) => [nameOf(one), addressOf(one)]));
  const sides = all.map(
    (one) => `listen side${one.number}
${frontendLines(ports[one.number])}
  server ${nameOf(one)} ${addressOf(one)}
`,
  );
  const first = all[0] as Machine;
  return `global
  stats socket ${adminSocket} level admin
  maxconn 4096
  nbthread 1
${haproxyDefaults()}
frontend site
${frontendLines(ports[0])}
  default_backend shop
${backendLines("/", servers, options)}${sides.join("")}listen admin
  bind 127.0.0.1:${ports.at(-1)}
  server sidecar 127.0.0.1:${first.ports.admin}${inside(first.namespace)}
`;
}

function frontendLines(port: number | undefined): string {
  return `  bind 127.0.0.1:${port}
  http-after-response set-header ${SERVER_HEADER} %s
  http-after-response set-header ${RETRIES_HEADER} %rc`;
}

function inside(namespace: string | undefined): string {
  return namespace === undefined ? "" : ` namespace ${namespace}`;
}
