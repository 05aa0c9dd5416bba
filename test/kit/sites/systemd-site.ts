/** Machines with a real systemd, a folder for their files, and the programs that stand before them. */
import { readdirSync } from "node:fs";
import { join } from "node:path";
import {
  freePort,
  haproxyCommand,
  type Host,
  Namespaces,
  Program,
  scratchDirectory,
} from "@session-mesh/rig";
import { openSystemdSite, type SystemdServer } from "./machines-systemd.js";
import type { Site } from "./machines.js";

export class SystemdSite<Kind extends SystemdServer = SystemdServer> {
  readonly #scratch = scratchDirectory();
  readonly folder = this.#scratch.path;
  readonly #programs: Program[] = [];
  #site: Site<Kind> | undefined;

  get machines(): readonly Kind[] {
    return this.#site!.servers;
  }

  get network(): Namespaces {
    return this.#site!.network;
  }

  /** The namespace from which a load balancer reaches the machines. */
  get hub(): string {
    return this.network.hub.namespace;
  }

  async boot(count: number, create?: (machine: Host) => Kind): Promise<void> {
    this.#site = await openSystemdSite(count, create);
  }

  onAll<Value = string>(work: string | ((machine: Kind) => Promise<Value>)): Promise<Value[]> {
    const each = (machine: Kind) =>
      typeof work === "string" ? (machine.run(work) as Promise<Value>) : work(machine);
    return Promise.all(this.machines.map(each));
  }

  /** Copies the matching files of a folder into each machine's /tmp. */
  uploadAll(names: RegExp, folder = this.folder): void {
    for (const name of readdirSync(folder).filter((each) => names.test(each))) {
      for (const machine of this.machines) machine.upload(join(folder, name));
    }
  }

  /** Runs a program until the site closes, or until the test is killed. */
  start(command: readonly string[]): Program {
    const program = new Program("setpriv", ["--pdeathsig", "KILL", ...command]);
    this.#programs.push(program);
    return program;
  }

  /** Passes connections from the test's own namespace on to an address that the hub reaches. */
  async relayTo(address: string): Promise<{ url: string; program: Program }> {
    const port = await freePort();
    const lines = `listen relay\nmode tcp\nbind 127.0.0.1:${port}
      timeout connect 30s\ntimeout client 10m\ntimeout server 10m
      server behind ${address} namespace ${this.hub}`;
    const program = this.start(haproxyCommand(join(this.folder, `relay-${port}`), lines));
    return { url: `http://127.0.0.1:${port}`, program };
  }

  /** HAProxy on loopback with a backend of the guides, which repeats no request. */
  async startBalancer(backend: string): Promise<{ url: string; program: Program }> {
    const address = `127.0.0.1:${await freePort()}`;
    const lines = `defaults\nmode http\ntimeout client 300s
      frontend site\nbind ${address}\ndefault_backend shop
      ${backend.replaceAll(/^ *server .*/gm, `$& namespace ${this.hub}`)}`;
    const program = this.start(haproxyCommand(this.folder, lines));
    await program.untilAnswers(`http://${address}/shop/cart`, 200);
    return { url: `http://${address}`, program };
  }

  async close(): Promise<void> {
    await Promise.all(this.#programs.map((program) => program.stop()));
    await this.#site?.close();
    this.#scratch.remove();
  }
}
