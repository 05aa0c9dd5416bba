/**
 * The copies of a WAR in the hosts' home directories. They have the WAR's own name, because sudoers
 * rules and forced commands name it.
 */
import {
  closeSync,
  fstatSync,
  mkdtempSync,
  openSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { basename, join, resolve } from "node:path";
import { IF_OFF } from "./deploy-on-hosts.js";
import { stepsAt, Stop, warn, warnFrom } from "./progress.js";
import type { SiteLock } from "./site-lock.js";
import {
  addressOf,
  bracketed,
  causeOf,
  hasNotRun,
  quoted,
  type Result,
  run,
  SSH_FAILED,
  start,
  unlessForced,
} from "./ssh.js";

const OWNER_WRITES = 0o200;
const COPIED = "session-mesh-copied";

export class WarCopies {
  readonly #war: string;
  readonly #file: string;
  readonly #lock: SiteLock;
  /** The hosts that may have a copy, or a part of one. */
  readonly #hosts = new Set<string>();

  constructor(war: string, lock: SiteLock) {
    this.#war = resolve(war);
    this.#file = quoted(`./${basename(war)}`);
    this.#lock = lock;
  }

  async copyTo(hosts: readonly string[]): Promise<void> {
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
  async remove(keeper?: string): Promise<void> {
    const hosts = [...this.#hosts].filter((host) => host !== keeper && !this.#lock.isForced(host));
    if (hosts.length === 0) return;
    const kept = keeper === undefined ? "" : await this.#identityOn(keeper);
    if (kept === undefined) return;
    for (const host of hosts) {
      if ((await this.#removeOn(host, kept)).code !== 0)
        warn(`${host}: ${basename(this.#war)} could not be removed from the home directory.`);
    }
  }

  async #copy(source: string, host: string): Promise<void> {
    const address = addressOf(host);
    const target = `${host.slice(0, -address.length)}${bracketed(address)}:`;
    const before = changedAtOf(this.#war);
    let result = await run(["scp", source, target], "all", { host });
    // Before OpenSSH 9, scp exits with 1 even if ssh has failed.
    if (/^lost connection/m.test(result.stderr)) result = { ...result, code: SSH_FAILED };
    if (result.code !== 0 && !hasNotRun(result) && !this.#lock.isForced(host)) {
      const second = await this.#copyThroughShell(host);
      warnFrom(host, second.stderr);
      if (second.stdout.includes(COPIED)) {
        warn(`${host}: scp has failed, so the WAR was copied through ssh.`);
        result = second;
      }
    }
    // If the WAR lies in that home directory, scp has written it onto itself.
    if (!hasNotRun(result) && changedAtOf(this.#war) === before) this.#hosts.add(host);
    if (result.code !== 0)
      throw new Stop(`the WAR was not copied to ${host}. ${causeOf(result, IF_OFF)}`);
  }

  /** Unlike scp, this works behind a login script that prints, and replaces a read-only copy. */
  async #copyThroughShell(host: string): Promise<Result> {
    const part = ".session-mesh-upload.$$";
    const replace = `cat >${part} && mv -f ${part} ${this.#file} || { rm -f ${part}; exit 1; }`;
    const copy = this.#unlessOriginal(replace, `cmp -s - ${this.#file}`);
    const file = openSync(this.#war, "r");
    try {
      const words = ["ssh", "-T", host, unlessForced(`${copy} && echo ${COPIED}`)];
      return await start(words, "nothing", file).result;
    } finally {
      closeSync(file);
    }
  }

  /** Spares the file with the identity `kept`. */
  #removeOn(host: string, kept: string): Promise<Result> {
    const remove = `[ "$(${this.#stat()})" = ${quoted(kept)} ] || rm -f ${this.#file}`;
    return run(["ssh", host, unlessForced(this.#unlessOriginal(remove, ":"))]);
  }

  /** The file in the home directory may be the user's own WAR, if the command runs on that host. */
  #unlessOriginal(script: string, ifOriginal: string): string {
    const { ino, size } = statSync(this.#war, { bigint: true, throwIfNoEntry: false }) ?? {};
    return `case "$(${this.#stat()})" in '${ino} ${size} '*) ${ifOriginal} ;; *) ${script} ;; esac`;
  }

  async #identityOn(host: string): Promise<string | undefined> {
    const { stdout } = await run(["ssh", host, unlessForced(`echo; ${this.#stat()}`)]);
    return /^\d+ \d+ [\d.]+$/m.exec(stdout)?.[0];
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
