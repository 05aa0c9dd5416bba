/** Three app servers as processes, the harm that a test can do to them, and an operator's command. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { Program, scratchDirectory } from "../../kit/index.js";
import { PortBlock } from "../../kit/port-block.js";
import { ROOT } from "../../repo/tidy/sources.js";

const APP = join(ROOT, "test/session-mesh/admin/troubled-app.js");
const COMMAND = join(ROOT, "packages/session-mesh/dist/command/bin.js");
const PAGE = join(ROOT, "apps/visualizer/dist");

/** A node is given up soon, and a busy machine does not look like a cut. */
export const GONE_AFTER_MS = 5_000;
const LIMITS = {
  goneAfterMs: GONE_AFTER_MS,
  suspicionMs: 1_000,
  suspectFloorMs: 5_000,
  redialDelayMsMax: 500,
};

export type Name = "a" | "b" | "c";
const NAMES: readonly Name[] = ["a", "b", "c"];

/** How a server differs from a healthy one. */
export interface Flaws {
  readonly secret?: string;
  readonly cookieSecret?: string;
  readonly clockAheadMs?: number;
  readonly isDiskFull?: boolean;
  readonly limits?: object;
}

interface Ports {
  readonly mesh: number;
  readonly app: number;
  readonly admin: number;
}

export class TroubledCluster {
  readonly #folder = scratchDirectory();
  readonly #block: PortBlock;
  readonly #ports: Record<Name, Ports>;
  readonly #programs = new Map<Name, Program>();

  private constructor(block: PortBlock) {
    const ports = (): Ports => ({ mesh: block.next(), app: block.next(), admin: block.next() });
    this.#block = block;
    this.#ports = { a: ports(), b: ports(), c: ports() };
  }

  static async start(): Promise<TroubledCluster> {
    const cluster = new TroubledCluster(await PortBlock.take());
    await Promise.all(NAMES.map((name) => cluster.start(name)));
    return cluster;
  }

  app(name: Name): string {
    return `http://127.0.0.1:${this.#ports[name].app}`;
  }

  admin(name: Name): string {
    return `http://127.0.0.1:${this.#ports[name].admin}`;
  }

  /** The file with the node's options, for `doctor`. */
  configFile(name: Name): string {
    return join(this.#folder.path, `${name}.mjs`);
  }

  log(name: Name): string {
    return this.#programs.get(name)?.stderr ?? "";
  }

  /** Starts a server, in place of the one that runs. */
  async start(name: Name, { secret, limits, ...flaws }: Flaws = {}): Promise<void> {
    await this.kill(name);
    const { mesh: port, app, admin } = this.#ports[name];
    const mesh = {
      node: name,
      listen: { host: "127.0.0.1", port },
      seeds: NAMES.map((each) => `127.0.0.1:${this.#ports[each].mesh}`),
      secret: secret ?? "0f1e2d3c4b5a69788796a5b4c3d2e1f0",
      adminUrl: this.admin(name),
      ackDeadlineMs: 2_000,
      limits: { ...LIMITS, ...limits },
    };
    writeFileSync(this.configFile(name), `export default ${JSON.stringify(mesh)};`);
    const settings = {
      mesh,
      port: app,
      adminPort: admin,
      page: PAGE,
      cookieSecret: "the secret of all cookies",
      ...flaws,
    };
    const program = this.#run(name, [APP, JSON.stringify(settings)]);
    this.#programs.set(name, program);
    await program.untilPrinted(/listening/);
  }

  async kill(name: Name): Promise<void> {
    await this.#programs.get(name)?.stop();
  }

  signal(name: Name, signal: "SIGSTOP" | "SIGCONT"): void {
    this.#programs.get(name)?.child.kill(signal);
  }

  /** Cuts `name` off from these nodes, and from no others. */
  async cut(name: Name, from: readonly Name[]): Promise<void> {
    for (const each of NAMES) {
      const others = each === name ? from : from.includes(each) ? [name] : [];
      await fetch(`${this.app(each)}/block`, {
        method: "POST",
        headers: { "content-type": "application/json" },
        body: JSON.stringify(others.map((other) => this.#ports[other].mesh)),
      });
    }
  }

  /** Runs `session-mesh` on a node's machine. */
  async command(name: Name, ...args: string[]): Promise<{ code: number | null; output: string }> {
    const program = this.#run(name, [COMMAND, ...args]);
    return { code: await program.exited, output: program.output };
  }

  async stop(): Promise<void> {
    await Promise.all(NAMES.map((name) => this.kill(name)));
    this.#block.release();
    this.#folder.remove();
  }

  /** Each machine has a folder of its own for the control socket. */
  #run(name: Name, args: readonly string[]): Program {
    const env = { ...process.env, SESSION_MESH_CONTROL_DIR: join(this.#folder.path, name) };
    return new Program(process.execPath, args, { env, stdio: ["ignore", "pipe", "pipe"] });
  }
}
