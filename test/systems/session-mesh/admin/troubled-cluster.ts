/**
 * Three nodes as processes, the faults that a test can inject, and an operator's command. They are
 * sidecars with the configuration that `init` and `join` write, or apps whose seeds name each other.
 */
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { configText } from "../../../../apps/cli/src/machine/config-text.js";
import { KEY_FOLDER, STATE_FOLDER } from "../../../../apps/cli/src/host/layout.js";
import { PortBlock, Program, scratchDirectory } from "../../../kit/index.js";
import { callOnce } from "../../../kit/sidecars/resp-connection.js";
import { BARE_ENVIRONMENT, BUILT } from "../../../kit/sidecars/sidecars.js";
import { ROOT } from "../../../kit/sources.js";

const TROUBLES = join(ROOT, "test/systems/session-mesh/admin/troubles.js");
const APP = join(ROOT, "test/systems/session-mesh/admin/troubled-app.js");
const LIBRARY_COMMAND = join(ROOT, "packages/session-mesh/dist/command/bin.js");
const [SIDECAR = ""] = BUILT;
const PAGE = join(ROOT, "apps/visualizer/dist");
const SECRET = "0f1e2d3c4b5a69788796a5b4c3d2e1f0";

/** A node is given up soon, and a busy machine does not look like a cut. */
export const GONE_AFTER_MS = 3_000;
const LIMITS = {
  goneAfterMs: GONE_AFTER_MS,
  suspicionMs: 1_000,
  suspectFloorMs: 5_000,
  redialDelayMsMax: 500,
};

/** Flags shorten the waits, so that the file stays as it was written. */
const QUICK = {
  ackDeadlineMs: 2_000,
  joinGraceMs: 1_000,
  warmUpMs: 0,
  "drain.readinessDelayMs": 0,
};

export type Name = "a" | "b" | "c";
const NAMES: readonly Name[] = ["a", "b", "c"];

/** What troubles.js does to a process. */
export interface Troubles {
  readonly clockAheadMs?: number;
  readonly blockedPorts?: readonly number[];
  readonly disk?: "full" | "hung" | "well";
  readonly isStarved?: boolean;
  readonly isOutOfFiles?: boolean;
  readonly isDnsDown?: boolean;
  /** The replica's next timer throws. */
  readonly hasBug?: boolean;
  /** One bit of this word is flipped in what the node sends. */
  readonly damagedWord?: string;
}

/** How a node differs from a healthy one. */
export interface Flaws extends Troubles {
  readonly secret?: string;
  readonly cookieSecret?: string;
  readonly limits?: object;
  readonly heapMiB?: number;
  readonly joinGraceMs?: number;
  /** It sends its sessions in a form that this version cannot read. */
  readonly isNewer?: boolean;
  /** The name by which a sidecar's seed is written. */
  readonly seedHost?: string;
}

interface Ports {
  readonly mesh: number;
  readonly app: number;
  readonly admin: number;
}

export class TroubledCluster {
  readonly #kind: "machines" | "apps";
  readonly #folder = scratchDirectory();
  readonly #block: PortBlock;
  readonly #ports: Record<Name, Ports>;
  readonly #programs = new Map<Name, Program>();
  #troubleCount = 0;

  private constructor(kind: "machines" | "apps", block: PortBlock) {
    const ports = (): Ports => ({ mesh: block.next(), app: block.next(), admin: block.next() });
    this.#kind = kind;
    this.#block = block;
    this.#ports = { a: ports(), b: ports(), c: ports() };
  }

  static async start(kind: "machines" | "apps"): Promise<TroubledCluster> {
    const cluster = new TroubledCluster(kind, await PortBlock.take());
    await Promise.all(NAMES.map((name) => cluster.start(name)));
    return cluster;
  }

  app(name: Name): string {
    return `http://127.0.0.1:${this.#ports[name].app}`;
  }

  ports(name: Name): Ports {
    return this.#ports[name];
  }

  admin(name: Name): string {
    return `http://127.0.0.1:${this.#ports[name].admin}`;
  }

  /** A file of a node's machine, which has one folder for its keys and its state. */
  file(name: Name, path: string): string {
    return join(this.#folder.path, name, path);
  }

  /** The node's configuration, for `doctor`. */
  configFile(name: Name): string {
    return this.file(name, this.#kind === "apps" ? "mesh.mjs" : "session-mesh.json");
  }

  program(name: Name): Program {
    return this.#programs.get(name)!;
  }

  log(name: Name): string {
    return this.program(name).stderr;
  }

  /** Starts a node in place of the one that runs, and waits until it serves. */
  async start(name: Name, flaws: Flaws = {}): Promise<void> {
    await (await this.launch(name, flaws)).untilPrinted(/^\{/);
  }

  /** The same for a start that may fail. */
  async launch(name: Name, flaws: Flaws = {}): Promise<Program> {
    await this.kill(name);
    mkdirSync(this.file(name, ""), { recursive: true });
    const args = this.#kind === "apps" ? this.#appArgs(name, flaws) : this.#serveArgs(name, flaws);
    const heap = flaws.heapMiB ? [`--max-old-space-size=${flaws.heapMiB}`] : [];
    const node = [process.execPath, ...heap, "--import", TROUBLES, ...args];
    const env = { ...this.#environment(name), TROUBLES: JSON.stringify(flaws) };
    // Few descriptors, so that they are soon used up.
    const program = new Program("sh", ["-c", 'ulimit -n 1024; exec "$@"', "sh", ...node], { env });
    this.#programs.set(name, program);
    return program;
  }

  /** `a` ran `init`, and the others joined with its token. */
  #serveArgs(name: Name, flaws: Flaws): string[] {
    const { secret = SECRET, limits, seedHost = "127.0.0.1" } = flaws;
    const { mesh: port, app: redisPort, admin: adminPort } = this.#ports[name];
    const seeds = name === "a" ? [] : [`${seedHost}:${this.#ports.a.mesh}`];
    const place = { host: "127.0.0.1", port, redisPort, adminPort };
    const text = configText({ node: name, cluster: "default", seeds, ...place })
      .replaceAll(`${KEY_FOLDER}/`, `${this.file(name, "")}/`)
      .replaceAll(`${STATE_FOLDER}/`, `${this.file(name, "")}/`)
      .replace(/"runAs": .*/, "");
    writeFileSync(this.configFile(name), text);
    const keys = { secret, "id-key": `id-${SECRET}`, "redis-password": SECRET };
    for (const [file, key] of Object.entries(keys))
      writeFileSync(this.file(name, file), `${key}\n`);
    const flags = [
      ...Object.entries({ ...QUICK, joinGraceMs: flaws.joinGraceMs ?? QUICK.joinGraceMs }),
      ...Object.entries({ ...LIMITS, ...limits }).map(([key, value]) => [`limits.${key}`, value]),
    ].map(([key, value]) => `--${key}=${value}`);
    return [SIDECAR, "serve", "--config", this.configFile(name), ...flags];
  }

  #appArgs(name: Name, { cookieSecret = "the secret of all cookies" }: Flaws): string[] {
    const { mesh: port, app, admin } = this.#ports[name];
    const mesh = {
      node: name,
      listen: { host: "127.0.0.1", port },
      seeds: NAMES.map((each) => `127.0.0.1:${this.#ports[each].mesh}`),
      secret: SECRET,
      adminUrl: this.admin(name),
      ackDeadlineMs: QUICK.ackDeadlineMs,
      limits: LIMITS,
    };
    writeFileSync(this.configFile(name), `export default ${JSON.stringify(mesh)};`);
    return [APP, JSON.stringify({ mesh, port: app, adminPort: admin, page: PAGE, cookieSecret })];
  }

  async kill(name: Name): Promise<void> {
    await this.#programs.get(name)?.stop();
  }

  /** Changes the troubles of a running node. */
  async inject(name: Name, troubles: Troubles): Promise<void> {
    const number = ++this.#troubleCount;
    this.program(name).child.stdin?.write(`${JSON.stringify({ ...troubles, number })}\n`);
    await this.program(name).untilPrinted(new RegExp(`trouble ${number} is set`));
  }

  /** Cuts `name` off from these nodes, and from no others. */
  async cut(name: Name, from: readonly Name[]): Promise<void> {
    for (const each of NAMES) {
      const others = each === name ? from : from.includes(each) ? [name] : [];
      await this.inject(each, { blockedPorts: others.map((other) => this.#ports[other].mesh) });
    }
  }

  /** Sends a sidecar one command. */
  redis(name: Name, ...command: string[]): Promise<unknown> {
    return callOnce({ port: this.#ports[name].app }, ["AUTH", SECRET], command);
  }

  /** Runs `session-mesh` on a node's machine. */
  async command(name: Name, ...args: string[]): Promise<{ code: number | null; output: string }> {
    const command = this.#kind === "apps" ? LIBRARY_COMMAND : SIDECAR;
    const program = new Program(process.execPath, [command, ...args], {
      env: this.#environment(name),
      stdio: ["ignore", "pipe", "pipe"],
    });
    return { code: await program.exited, output: program.output };
  }

  async stop(): Promise<void> {
    await Promise.all(NAMES.map((name) => this.kill(name)));
    this.#block.release();
    this.#folder.remove();
  }

  #environment(name: Name): NodeJS.ProcessEnv {
    return { ...BARE_ENVIRONMENT, SESSION_MESH_CONTROL_DIR: this.file(name, "control") };
  }
}
