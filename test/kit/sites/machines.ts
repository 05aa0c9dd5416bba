/**
 * Machines on which packages can be installed. Each has a network namespace, and a mount namespace
 * whose root is an overlay over this machine's: what it changes stays in memory, and it has no Node.
 */
import { execFile, execFileSync } from "node:child_process";
import {
  copyFileSync,
  lstatSync,
  readFileSync,
  readdirSync,
  readlinkSync,
  writeFileSync,
} from "node:fs";
import { basename, join } from "node:path";
import { inject } from "vitest";
import { type Host, Namespaces, Program, scratchDirectory } from "../index.js";
import { blocksOf, sectionOf } from "../manual.js";
import { ROOT } from "../sources.js";

export const ENVIRONMENT = {
  PATH: "/usr/sbin:/usr/bin:/sbin:/bin",
  HOME: "/root",
  LC_ALL: "C.UTF-8",
};

const BOOT = `
mount -t tmpfs tmpfs "$0"
cd "$0"
mkdir upper work root
mount -t overlay overlay -o lowerdir=/,upperdir=upper,workdir=work root
mount -t proc proc root/proc
mount --rbind /dev root/dev
mount -t tmpfs tmpfs root/tmp
mount -t tmpfs -o mode=755 tmpfs root/run
mkdir root/run/lock
rm -f root/usr/bin/node root/usr/bin/nodejs
# Indexing the manual pages would take most of the time of an installation.
rm -f root/var/lib/man-db/auto-update
echo "127.0.0.1 localhost $(hostname)" >root/etc/hosts
exec chroot root sh -c 'cd /tmp; echo up; exec cat'
`;

export interface Result {
  readonly code: number;
  /** Standard output, then standard error. */
  readonly output: string;
}

/** Commands run as root, in /tmp. */
export class Server {
  readonly address: string;
  readonly namespace: string;
  readonly #folder = scratchDirectory();
  readonly #first: Program;

  constructor({ namespace, address }: Host) {
    this.address = address;
    this.namespace = namespace;
    const unshare = ["unshare", "--mount", "--propagation", "private", "sh", "-ec", BOOT];
    this.#first = new Program("ip", ["netns", "exec", namespace, ...unshare, this.#folder.path]);
  }

  async booted(): Promise<void> {
    await this.#first.untilPrinted(/up/);
  }

  try(script: string, input = ""): Promise<Result> {
    return new Promise((resolve) => {
      const child = execFile(
        "nsenter",
        this.enter(script),
        { env: ENVIRONMENT },
        (error, out, err) =>
          resolve({ code: error ? Number(error.code ?? 1) : 0, output: out + err }),
      );
      child.stdin?.on("error", () => {}).end(input);
    });
  }

  /** Rejects if the script fails. */
  async run(script: string, input?: string): Promise<string> {
    const { code, output } = await this.try(script, input);
    if (code === 0) return output;
    throw new Error(`${script} ended with ${code} on ${this.address}:\n${output}`);
  }

  /** Runs a command until it ends, or until the machine is switched off. */
  start(command: string): Program {
    return new Program("nsenter", this.enter(`exec ${command}`), { env: ENVIRONMENT });
  }

  /** A shell command that runs its next argument on this machine, as `ssh` would. */
  get remoteShell(): string {
    return ["nsenter", ...this.enter('eval "$0"')].map((word) => `'${word}'`).join(" ");
  }

  /** Copies a file of the real machine into /tmp. */
  upload(file: string): void {
    copyFileSync(file, this.#pathOf(`/tmp/${basename(file)}`));
  }

  read(path: string): string {
    return readFileSync(this.#pathOf(path), "utf8");
  }

  write(path: string, text: string): void {
    const file = this.#pathOf(path);
    const isLink = lstatSync(file, { throwIfNoEntry: false })?.isSymbolicLink();
    if (isLink && readlinkSync(file).startsWith("/"))
      throw new Error(`${path} is a link that leads out of the machine. Write its target instead.`);
    writeFileSync(file, text);
  }

  /** Ends every process of the machine. */
  async switchOff(): Promise<void> {
    const pids = execFileSync("ip", ["netns", "pids", this.namespace], { encoding: "utf8" });
    for (const pid of pids.match(/\d+/g) ?? []) {
      try {
        process.kill(Number(pid), "SIGKILL");
      } catch {
        // It has ended with its parent.
      }
    }
    await this.#first.exited;
    this.#folder.remove();
  }

  /** The process whose root and namespaces a command gets. */
  protected get pid(): number | undefined {
    return this.#first.child.pid;
  }

  /** Where the machine's root is mounted, in its own mount namespace. */
  protected get rootPath(): string {
    return `${this.#folder.path}/root`;
  }

  /** The arguments for nsenter. */
  protected enter(script: string): string[] {
    return [
      "--target",
      String(this.pid),
      "--mount",
      "--net",
      "--root",
      "--wd",
      "sh",
      "-ec",
      script,
    ];
  }

  #pathOf(path: string): string {
    return `/proc/${this.pid}/root${path}`;
  }
}

export interface Site<Kind extends Server = Server> {
  readonly network: Namespaces;
  readonly servers: readonly Kind[];
  close(): Promise<void>;
}

/** Machines at 10.0.0.1, 10.0.0.2 and so on. */
export async function openSite<Kind extends Server = Server>(
  count: number,
  create = (machine: Host) => new Server(machine) as Kind,
): Promise<Site<Kind>> {
  const network = await Namespaces.open(count);
  const servers = network.machines.map(create);
  const close = async (): Promise<void> => {
    for (const server of servers) await server.switchOff();
    await network.close();
  };
  try {
    await Promise.all(servers.map((server) => server.booted()));
  } catch (error) {
    await close();
    throw error;
  }
  return { network, servers, close };
}

/** Copies the packages with these endings, which were packed before the first test. */
export function copyPackages(out: string, ...endings: string[]): void {
  const folder = inject("packages");
  for (const ending of endings) {
    const name = readdirSync(folder).find((each) => each.endsWith(ending));
    if (name === undefined)
      throw new Error(`No ${ending} was packed, for the reason printed then.`);
    copyFileSync(join(folder, name), join(out, name));
  }
}

const GUIDE = ["TOMCAT-BY-HAND", "PROXIES", "TOMCAT-MAINTENANCE"]
  .map((page) => readFileSync(join(ROOT, `docs/guides/${page}.md`), "utf8"))
  .join("");

/** The command of the Tomcat guides that begins with these words, without its comment. */
export function guide(words: string): string {
  const line = GUIDE.split("\n").find((each) => each.trim().startsWith(words));
  if (line === undefined) throw new Error(`The guide has no command "${words}"`);
  return line.replace(/ +#.*/, "").trim();
}

/** The block of that language for a new Apache. */
export function guideBlock(language: string): string {
  const [block] = blocksOf(sectionOf("docs/guides/PROXIES.md", "A new Apache"), language);
  if (block === undefined) throw new Error(`The guide has no block of ${language}`);
  return block;
}
