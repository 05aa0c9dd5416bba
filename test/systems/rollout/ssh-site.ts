/** Hosts with a real sshd, each with a /run, a /proc and a home of its own. Their Tomcats are substitutes. */
import { execFileSync, type SpawnOptions } from "node:child_process";
import { once } from "node:events";
import {
  appendFileSync,
  chownSync,
  existsSync,
  mkdirSync,
  readFileSync,
  writeFileSync,
} from "node:fs";
import { createServer } from "node:http";
import { join } from "node:path";
import { onTestFinished } from "vitest";
import { freePort, Program, tempFolder } from "../../kit/index.js";
import { siteCommand, writeTools } from "../../kit/sites/shipped-scripts.js";

export const UID = 61_234;
const ADDRESSES = ["127.0.0.5", "127.0.0.6"] as const;

export interface HostOptions {
  /** The key's options in authorized_keys. With `refused`, the key is missing there. */
  readonly key?: string;
  readonly sshd?: string;
  /** Lines of the client's configuration for this host. */
  readonly ssh?: string;
  /** Runs as root in the host's mount namespace, before sshd. */
  readonly boot?: string;
}

function startGroup(command: string, words: readonly string[], options: SpawnOptions): Program {
  const program = new Program(command, words, { ...options, detached: true });
  onTestFinished(() => void program.stop());
  return program;
}

export class SshSite {
  readonly folder = tempFolder();
  readonly hosts = ADDRESSES;
  /** The hosts whose page answers 503. */
  readonly down = new Set<string>();
  readonly #daemons: Program[] = [];
  #port = 0;

  /** `program` is the script of `session-mesh` on the hosts. */
  static async start(hosts: readonly HostOptions[] = [{}, {}], program = ":"): Promise<SshSite> {
    const site = new SshSite();
    for (const key of ["host-key", "key"])
      execFileSync("ssh-keygen", ["-qt", "ed25519", "-N", "", "-f", join(site.folder, key)]);
    site.#port = await freePort();
    for (const [at, options] of hosts.entries()) await site.#boot(ADDRESSES[at]!, options, program);
    const common = `Host *\nUser job\nIdentityFile ${site.folder}/key\nIdentityAgent none
      UserKnownHostsFile /dev/null\nStrictHostKeyChecking no\nLogLevel error
      KexAlgorithms curve25519-sha256\n`;
    appendFileSync(join(site.folder, "ssh_config"), common);
    return site;
  }

  homeOf(host: string): string {
    return join(this.folder, host, "home");
  }

  /** What the commands on each host have appended to the file `ran` in its home. */
  ran(): string[] {
    const files = ADDRESSES.map((host) => join(this.homeOf(host), "ran"));
    return files.map((file) => (existsSync(file) ? readFileSync(file, "utf8") : ""));
  }

  /** How many logins each host has had. */
  logins(): number[] {
    return this.#daemons.map(({ stderr }) => stderr.split("Accepted publickey").length - 1);
  }

  /** Starts `session-mesh` on the machine of that name, in the site's folder. */
  job(machine: string, words: readonly string[]): Program {
    const folder = join(this.folder, machine);
    const siteFile = `hosts=${ADDRESSES.join(" ")}\napp=/shop\nport=${this.#port}\npause=0`;
    const config = `-F ${this.folder}/ssh_config`;
    const tools = join(folder, "tools");
    if (!existsSync(tools)) {
      writeTools(tools, { "session-mesh": siteCommand(folder, siteFile) });
      for (const name of ["ssh", "scp", "sftp"]) {
        const script = `#!/bin/sh\nexec /usr/bin/${name} ${config} "$@"`;
        writeFileSync(join(tools, name), script, { mode: 0o755 });
      }
    }
    const env = { PATH: writeTools(tools, {}) };
    return startGroup("session-mesh", words, { cwd: this.folder, env });
  }

  /** Returns the exit code and the output, with a and b for the hosts. */
  async run(machine: string, words: readonly string[]): Promise<string> {
    const program = this.job(machine, words);
    const text = `${await program.exited} ${program.stdout}${program.stderr}`.trim();
    const named = text.replaceAll(ADDRESSES[0], "a").replaceAll(ADDRESSES[1], "b");
    return named.replaceAll(/\r?\n/g, "; ");
  }

  async #boot(address: string, options: HostOptions, program: string): Promise<void> {
    const { key = "", sshd = "", ssh = "", boot = "" } = options;
    const cwd = join(this.folder, address);
    mkdirSync(this.homeOf(address), { recursive: true });
    chownSync(this.homeOf(address), UID, UID);
    writeTools(join(cwd, "bin"), { "session-mesh": program });
    const publicKey = readFileSync(join(this.folder, "key.pub"), "utf8");
    const port = await freePort();
    const files = {
      keys: key === "refused" ? "" : `${key} ${publicKey}`,
      passwd: `${readFileSync("/etc/passwd", "utf8")}job:*:${UID}:${UID}::/run/home:/bin/bash\n`,
      sshd_config: `ListenAddress ${address}:${port}\nHostKey ${this.folder}/host-key\nPidFile none
        AuthorizedKeysFile /run/keys\nPasswordAuthentication no\nKbdInteractiveAuthentication no
        SetEnv PATH=/run/bin:/usr/bin:/bin\nSubsystem sftp /usr/lib/openssh/sftp-server\n${sshd}\n`,
    };
    for (const [name, text] of Object.entries(files)) writeFileSync(join(cwd, name), text);
    appendFileSync(join(this.folder, "ssh_config"), `Host ${address}\nPort ${port}\n${ssh}\n`);
    const script = `mount -t tmpfs -o mode=755 tmpfs /run; mkdir /run/sshd /run/home; cp -r keys bin /run
      mount -t proc -o hidepid=2 proc /proc; mount --bind home /run/home; mount --bind passwd /etc/passwd
      ${boot}
      exec /usr/sbin/sshd -De -f "$PWD/sshd_config"`;
    const daemon = startGroup("unshare", ["-m", "sh", "-ec", script], { cwd });
    this.#daemons.push(daemon);
    await daemon.until("sshd listens", () => daemon.stderr.includes("Server listening"));
    const page = createServer((_, it) => it.writeHead(this.down.has(address) ? 503 : 200).end());
    await once(page.listen(this.#port, address), "listening");
    onTestFinished(() => void page.close());
  }
}
