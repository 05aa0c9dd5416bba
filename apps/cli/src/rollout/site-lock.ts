/**
 * One command at a time changes a site. It holds a `flock` for each host on this machine, and one on
 * each host where its account has a shell. A shell holds each lock for as long as this process
 * writes to it, so a lock ends with its command. A host needs neither sudo nor our package for that.
 */
import { randomBytes } from "node:crypto";
import { hostname, userInfo } from "node:os";
import { Conversation, WHILE_COMMAND_LIVES } from "./conversation.js";
import type { Host } from "./host.js";
import { isAtTerminal, Stop, warn, warnFrom } from "./progress.js";
import { addressOf, causeOf, hasNotRun, quoted, type Result } from "./ssh.js";

/** Every account can open this directory, and no two machines share it. */
const ON_HOST = "/run";

/** Every account can write to its parent, and unlike /tmp it is the same for every service. */
const LOCAL_FOLDER = "/dev/shm/session-mesh-locks";

const HOLD = `echo locked; ${WHILE_COMMAND_LIVES}`;

const SHELL = 'read -r script; eval "$script"';

const ANSWER_MS = 30_000;

/** By default, the sshd of a jump host drops connections beyond ten open logins. */
const LOGINS_AT_ONCE_MAX = 5;

const TITLE = "session-mesh-lock";

const IF_OFF = "Leave a machine that is off out of hosts.";

export interface SiteLock {
  /** Call this before each host. It retakes the locks that have ended, as they do in a reboot. */
  renew(): Promise<void>;
  /** A host whose sshd gives the key no shell, as with `ForceCommand`. */
  readonly forcedOn: string | undefined;
}

export interface LockOptions {
  /** Whether to leave unsaid that some hosts have no lock. */
  readonly isSilent?: boolean;
}

/**
 * Logs in to every host, and runs `work` under the site's lock. `command` is a name such as `deploy`.
 * Throws a `Stop` before `work` if another command has the lock, or a login fails.
 */
export async function withSiteLock<Value>(
  hosts: readonly Host[],
  command: string,
  work: (lock: SiteLock) => Promise<Value>,
  { isSilent = false }: LockOptions = {},
): Promise<Value> {
  const locks = new Locks(command);
  try {
    await locks.takeLocally(hosts);
    await logIn(hosts);
    // A host may be off because the lock's holder reboots it, so the lock is the better reason.
    await locks.takeOn(hosts);
    for (const { name, login } of hosts) if (login?.kind === "failed") refuse(name, login.result);
    if (!isSilent) locks.sayGaps(hosts);
    return await work(locks);
  } finally {
    await locks.release();
    await Promise.all(hosts.map((host) => host.close()));
  }
}

async function logIn([first, ...others]: readonly Host[]): Promise<void> {
  // A program that ignores -N may run something on each host that it is given.
  if ((await first!.logIn()).kind === "foreign") return;
  // At a terminal, ssh may ask questions.
  const size = isAtTerminal() ? 1 : LOGINS_AT_ONCE_MAX;
  for (let at = 0; at < others.length; at += size)
    await Promise.all(others.slice(at, at + size).map((host) => host.logIn()));
}

function refuse(host: string, result: Result): never {
  warnFrom(host, result.stderr);
  throw new Stop(`ssh cannot log in to ${host}. ${causeOf(result, IF_OFF)}`);
}

/** Where a lock is. Without `host`, it is on this machine. */
interface Place {
  readonly host?: Host;
  readonly path: string;
}

class Locks implements SiteLock {
  forcedOn: string | undefined;
  readonly #id = randomBytes(4).toString("hex");
  readonly #holder: string;
  readonly #shells = new Set<Conversation>();
  readonly #held = new Map<Place, Conversation>();
  readonly #lockedHosts = new Set<Host>();

  constructor(command: string) {
    const since = `${new Date().toISOString().slice(0, 19).replace("T", " ")} UTC`;
    const holder = `session-mesh ${command} of ${accountName()}@${hostname()} (process ${process.pid}) since ${since}`;
    this.#holder = printable(holder);
  }

  /** All commands lock in the same order, so one of two that start together wins. */
  async takeLocally(hosts: readonly Host[]): Promise<void> {
    for (const name of [...new Set(hosts.map((it) => addressOf(it.name).toLowerCase()))].sort())
      await this.#take({ path: `${LOCAL_FOLDER}/host-${name}` }, await this.#open());
  }

  async takeOn(hosts: readonly Host[]): Promise<void> {
    const shells = new Map<Host, Conversation>();
    let mayTrigger = false;
    for (const host of hosts) {
      if (mayTrigger) host.assumeForced();
      if (host.login?.kind !== "shell" || mayTrigger) continue;
      const shell = await this.#open(host);
      if (!shell.hasEnded) {
        shells.set(host, shell);
        continue;
      }
      const result = await shell.end();
      if (hasNotRun(result)) refuse(host.name, result);
      host.assumeForced();
      this.forcedOn ??= host.name;
      // A kernel with larger memory pages takes longer variables, and has run the forced command.
      mayTrigger = !result.stderr.includes("Argument list too long");
    }
    const byAddress = (a: Host, b: Host) => (addressOf(a.name) < addressOf(b.name) ? -1 : 1);
    for (const host of [...shells.keys()].sort(byAddress))
      if (await this.#take({ host, path: ON_HOST }, shells.get(host)!)) this.#lockedHosts.add(host);
  }

  async renew(): Promise<void> {
    for (const [place, shell] of this.#held)
      if (shell.hasEnded) await this.#take(place, await this.#open(place.host));
  }

  sayGaps(hosts: readonly Host[]): void {
    const unlocked = hosts.flatMap((it) => (this.#lockedHosts.has(it) ? [] : it.name)).join(" ");
    if (unlocked === "") return;
    const isLocal = [...this.#held.keys()].some(({ host }) => host === undefined);
    warn(
      isLocal
        ? `The lock for ${unlocked} is only local: it does not stop a job on another machine.`
        : `There is no lock for ${unlocked}, not even a local one, which needs flock and /dev/shm.`,
    );
  }

  async release(): Promise<void> {
    await Promise.all([...this.#shells].map((shell) => shell.end()));
  }

  /** Returns a shell that waits for its script, or one that has ended. */
  async #open(host?: Host): Promise<Conversation> {
    const shell = host ? await host.converse(SHELL) : new Conversation(["sh", "-c", SHELL]);
    this.#shells.add(shell);
    return shell;
  }

  /** Returns whether this command has the lock. Throws if another one has it. */
  async #take(place: Place, shell: Conversation): Promise<boolean> {
    shell.say(scriptFor(place, `${this.#id} ${this.#holder}`));
    const answer = (await shell.awaitOutput(/^(locked|busy)$/m, ANSWER_MS))?.[1];
    if (answer === "locked") {
      this.#held.set(place, shell);
      shell.keepBeating();
      return true;
    }
    const { stdout } = await shell.end();
    if (answer !== "busy") return false;
    const holders = stdout.split("\n").filter((line) => line.startsWith(TITLE));
    const other = holders.find((line) => !line.includes(this.#id));
    // Two hosts can be Tomcats of one machine.
    if (holders.length > 0 && !other) return true;
    const who = other?.split(" ").slice(3).join(" ") ?? `a process that holds ${place.path}`;
    throw new Stop(
      `the site is locked${place.host ? ` on ${place.host.name}` : ""} by ${printable(who)}. The lock ends with that command. Try again then.`,
    );
  }
}

/**
 * The holder's name is an argument of its shell, which needs no file that could outlive it. It comes
 * after the directory's inode, because a machine also sees the processes of its containers.
 */
function scriptFor({ host, path }: Place, holder: string): string {
  const listHolders = `cat /proc/[0-9]*/cmdline | tr '\\0' '\\n' | grep -a "^$title "`;
  return [
    ...(host ? [] : [`mkdir -p -m 1777 ${LOCAL_FOLDER}`, `mkdir -p -m 755 ${quoted(path)}`]),
    `exec 9<${quoted(path)}`,
    `title="${TITLE} $(stat -Lc %d:%i ${quoted(path)})"`,
    `flock -n 9 && exec sh -c ${quoted(HOLD)} "$title "${quoted(holder)}`,
    "[ $? = 1 ] || exit",
    // A holder that has only just won needs a moment to show its name.
    `holders=$(${listHolders}) || holders=$(sleep 1 >/dev/null; ${listHolders})`,
    `printf '%s\\nbusy\\n' "$holders"`,
  ].join("; ");
}

const printable = (text: string): string => text.replace(/\p{Cc}/gu, " ");

/** A container's user may have no name. */
function accountName(): string {
  try {
    return userInfo().username;
  } catch {
    return `${process.getuid?.()}`;
  }
}
