/** Runs one machine's sidecar with `session-mesh serve` and a configuration file. */
import { execFile } from "node:child_process";
import { writeFileSync } from "node:fs";
import { connect } from "node:net";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { Daemon } from "../processes/daemon.js";
import type { Reaper } from "../processes/reaper.js";
import type { Machine } from "./machines.js";

/** The settings of a sidecar. */
interface SidecarOptions {
  readonly machine: Machine;
  readonly others: readonly Machine[];
  readonly folder: string;
  /** Used as `secret`, as `idKey` and as the password. */
  readonly secret: string;
  readonly reaper: Reaper;
}

/** The command `session-mesh`, to be run by Node. */
export const SESSION_MESH: string = fileURLToPath(
  import.meta.resolve("@session-mesh/cli/dist/main.js"),
);

const run = promisify(execFile);

/** A sidecar, running or not. */
export class Sidecar {
  readonly #options: SidecarOptions;
  #daemon: Daemon | undefined;

  /** Writes its configuration. It does not run yet. */
  constructor(options: SidecarOptions) {
    this.#options = options;
    writeFileSync(this.#file, `${JSON.stringify(this.#configuration(), null, 2)}\n`);
  }

  get name(): string {
    return `sidecar-${this.#options.machine.number}`;
  }

  /** The process, while it runs. */
  get daemon(): Daemon | undefined {
    return this.#daemon;
  }

  start(): Daemon {
    const { machine, folder, reaper } = this.#options;
    this.#daemon = new Daemon({
      name: this.name,
      command: [process.execPath, SESSION_MESH, "serve", "--config", this.#file],
      namespace: machine.namespace,
      logFile: join(folder, `${this.name}.log`),
      reaper,
    });
    return this.#daemon;
  }

  /** The number of linked peers, or undefined if the sidecar does not answer. */
  async peerCount(): Promise<number | undefined> {
    const socket = connect(this.#socketFile).end(
      `AUTH ${this.#options.secret}\r\nMESH.INFO\r\nQUIT\r\n`,
    );
    const info = await text(socket).catch(() => "");
    const found = /peers\r\n(?::|\$\d+\r\n)(\d+)/.exec(info)?.[1];
    return found === undefined ? undefined : Number(found);
  }

  get #file(): string {
    return join(this.#options.folder, `${this.name}.json`);
  }

  /** A second Redis address, for the demo's own process outside the namespaces. */
  get #socketFile(): string {
    return join(this.#options.folder, `${this.name}.sock`);
  }

  /** What `session-mesh init` writes, with the demo's own addresses and paths. */
  #configuration(): Readonly<Record<string, unknown>> {
    const { machine, others, secret, folder } = this.#options;
    return {
      node: this.name,
      cluster: "shop",
      listen: { host: machine.address, port: machine.ports.mesh },
      advertise: machine.meshAddress,
      seeds: others.map(({ meshAddress }) => meshAddress),
      secret,
      idKey: secret,
      peersFile: join(folder, `${this.name}-peers.json`),
      redis: { listen: [`127.0.0.1:${machine.ports.redis}`, this.#socketFile], password: secret },
      storage: { dataDir: join(folder, `${this.name}-data`) },
      admin: { port: machine.ports.admin },
    };
  }
}

/** Writes the Tomcat jars to `folder`. Resolves to the jar for Tomcat 10. */
export async function tomcatJar(folder: string): Promise<string> {
  await run(process.execPath, [SESSION_MESH, "tomcat-jar", folder]);
  return join(folder, "session-mesh-tomcat10.jar");
}
