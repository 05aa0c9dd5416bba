/**
 * The copies of a WAR in the hosts' home directories. They have the WAR's own name, because sudoers
 * rules and forced commands name it.
 */
import { closeSync, fstatSync, mkdtempSync, openSync, readFileSync, rmSync } from "node:fs";
import { statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join, resolve } from "node:path";
import { IF_OFF } from "./deploy-on-hosts.js";
import type { Host, Reply } from "./host.js";
import { stepsAt, Stop, warn, warnFrom } from "./progress.js";
import { causeOf, hasNotRun, quoted } from "./ssh.js";

const OWNER_WRITES = 0o200;

export class WarCopies {
  readonly #war: string;
  readonly #file: string;
  /** The hosts that may have a copy, or a part of one. */
  readonly #hosts = new Set<Host>();

  constructor(war: string) {
    this.#war = resolve(war);
    this.#file = quoted(`./${basename(war)}`);
  }

  async copyTo(hosts: readonly Host[]): Promise<void> {
    const { mode } = statSync(this.#war);
    // scp gives a copy the mode of its source, and cannot overwrite a read-only copy next time.
    const folder = mode & OWNER_WRITES ? undefined : mkdtempSync(join(tmpdir(), "session-mesh-"));
    try {
      const source = folder ? join(folder, basename(this.#war)) : this.#war;
      if (folder) writeFileSync(source, readFileSync(this.#war), { mode: mode | OWNER_WRITES });
      for (const host of hosts) {
        stepsAt(host, hosts)(`copying ${basename(source)}`);
        await this.#copy(source, host);
      }
    } finally {
      if (folder) rmSync(folder, { recursive: true });
    }
  }

  /** The copy on `keeper` stays, also for the hosts that share its home directory. */
  async remove(keeper?: Host): Promise<void> {
    const hosts = [...this.#hosts].filter((host) => host !== keeper && !host.isForced);
    if (hosts.length === 0) return;
    const kept = keeper === undefined ? "" : await this.#identityOn(keeper);
    if (kept === undefined) return;
    for (const host of hosts) {
      if ((await this.#removeOn(host, kept)).code !== 0)
        warn(`${host.name}: ${basename(this.#war)} could not be removed from the home directory.`);
    }
  }

  async #copy(source: string, host: Host): Promise<void> {
    const before = changedAtOf(this.#war);
    let result = await host.copy(source);
    if (result.code !== 0 && !hasNotRun(result) && !host.isForced) {
      const second = await this.#copyThroughShell(host);
      warnFrom(host.name, second.stderr);
      if (second.reply !== undefined && second.code === 0) {
        warn(`${host.name}: scp has failed, so the WAR was copied through ssh.`);
        result = second;
      }
    }
    // If the WAR lies in that home directory, scp has written it onto itself.
    if (!hasNotRun(result) && changedAtOf(this.#war) === before) this.#hosts.add(host);
    if (result.code !== 0)
      throw new Stop(`the WAR was not copied to ${host.name}. ${causeOf(result, IF_OFF)}`);
  }

  /** Unlike scp, this works behind a login script that prints, and replaces a read-only copy. */
  #copyThroughShell(host: Host): Promise<Reply> {
    const part = ".session-mesh-upload.$$";
    const replace = `cat >${part} && mv -f ${part} ${this.#file} || { rm -f ${part}; exit 1; }`;
    const copy = this.#unlessOriginal(replace, `cmp -s - ${this.#file}`);
    return host.ask(copy, { file: this.#war });
  }

  /** Spares the file with the identity `kept`. */
  #removeOn(host: Host, kept: string): Promise<Reply> {
    const remove = `[ "$(${this.#stat()})" = ${quoted(kept)} ] || rm -f ${this.#file}`;
    return host.ask(this.#unlessOriginal(remove, ":"));
  }

  /** The file in the home directory may be the user's own WAR, if the command runs on that host. */
  #unlessOriginal(script: string, ifOriginal: string): string {
    const { ino, size } = statSync(this.#war, { bigint: true, throwIfNoEntry: false }) ?? {};
    return `case "$(${this.#stat()})" in '${ino} ${size} '*) ${ifOriginal} ;; *) ${script} ;; esac`;
  }

  async #identityOn(host: Host): Promise<string | undefined> {
    const { reply = "" } = await host.ask(this.#stat());
    return /^\d+ \d+ [\d.]+$/m.exec(reply)?.[0];
  }

  #stat(): string {
    return `LC_ALL=C stat -Lc '%i %s %.9Y' ${this.#file} 2>/dev/null`;
  }
}

/** NFS looks at the server again only when a file is opened. */
function changedAtOf(path: string): bigint {
  const file = openSync(path, "r");
  try {
    return fstatSync(file, { bigint: true }).ctimeNs;
  } finally {
    closeSync(file);
  }
}
