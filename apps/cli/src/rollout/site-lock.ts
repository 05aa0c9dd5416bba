/**
 * One command at a time changes a site. It holds a `flock` for each host on this machine, and one on
 * each host where its account has a shell. A shell holds each lock for as long as this process
 * writes to it, so a lock ends with its command. A host needs neither sudo nor our package for that.
 */
import { randomBytes } from "node:crypto";
import { hostname, userInfo } from "node:os";
import { Conversation } from "./conversation.js";
import { type Login, tryLogin, UNSHARED } from "./login.js";
import { isAtTerminal, Stop, warn, warnFrom } from "./progress.js";
import { addressOf, causeOf, hasNotRun, quoted, type Result, unlessForced } from "./ssh.js";

/** Every account can open this directory, and no two machines share it. */
const ON_HOST = "/run";

/** Every account can write to its parent, and unlike /tmp it is the same for every service. */
const LOCAL_FOLDER = "/dev/shm/session-mesh-locks";

/** A connection can die silently, so a lock also ends a minute after the last heartbeat. */
const BEAT_MS = 10_000;
const HOLD = "echo locked; while timeout 60 sh -c 'read -r beat'; do :; done";

/** A login script may have left a line unfinished. */
const GREETING = "session-mesh-shell";
const SHELL = `echo; echo ${GREETING}; read -r script; eval "$script"`;

/** This includes a passphrase at a terminal. */
const GREETING_MS = 120_000;
const ANSWER_MS = 30_000;

/** By default, the sshd of a jump host drops connections beyond ten open logins. */
const LOGINS_AT_ONCE_MAX = 5;

const TITLE = "session-mesh-lock";

const IF_OFF = "Leave a machine that is off out of hosts.";

export interface SiteLock {
  /** Call this before each host. It retakes the locks that have ended, as they do in a reboot. */
  renew(): Promise<void>;
  /** Whether the account is known to have a forced command there. */
  isForced(host: string): boolean;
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
  hosts: readonly string[],
  command: string,
  work: (lock: SiteLock) => Promise<Value>,
  { isSilent = false }: LockOptions = {},
): Promise<Value> {
  const locks = new Locks(command);
  const beats = setInterval(() => locks.beat(), BEAT_MS);
  try {
    await locks.takeLocally(hosts);
    const logins = await logIn(hosts);
    // A host may be off because the lock's holder reboots it, so the lock is the better reason.
    await locks.takeOn(logins);
    for (const [host, login] of logins) if (login.kind === "failed") refuse(host, login.result);
    if (!isSilent) locks.sayGaps(hosts);
    return await work(locks);
  } finally {
    clearInterval(beats);
    await locks.release();
  }
}

async function logIn([first, ...others]: readonly string[]): Promise<Map<string, Login>> {
  const logins = new Map([[first!, await tryLogin(first!)]]);
  // A program that ignores -N may run something on each host that it is given.
  if (logins.get(first!)!.kind === "foreign") return logins;
  // At a terminal, ssh may ask questions.
  const size = isAtTerminal() ? 1 : LOGINS_AT_ONCE_MAX;
  for (let at = 0; at < others.length; at += size) {
    const some = others.slice(at, at + size);
    const results = await Promise.all(some.map(tryLogin));
    for (const [index, host] of some.entries()) logins.set(host, results[index]!);
  }
  return logins;
}

function refuse(host: string, result: Result): never {
  warnFrom(host, result.stderr);
  throw new Stop(`ssh cannot log in to ${host}. ${causeOf(result, IF_OFF)}`);
}

/** Where a lock is. Without `host`, it is on this machine. */
interface Place {
  readonly host?: string;
  readonly path: string;
}

class Locks implements SiteLock {
  forcedOn: string | undefined;
  readonly #id = randomBytes(4).toString("hex");
  readonly #holder: string;
  readonly #shells = new Set<Conversation>();
  readonly #held = new Map<Place, Conversation>();
  readonly #forced = new Set<string>();
  readonly #lockedHosts = new Set<string>();

  constructor(command: string) {
    const since = `${new Date().toISOString().slice(0, 19).replace("T", " ")} UTC`;
    const holder = `session-mesh ${command} of ${accountName()}@${hostname()} (process ${process.pid}) since ${since}`;
    this.#holder = printable(holder);
  }

  isForced(host: string): boolean {
    return this.#forced.has(host);
  }

  /** All commands lock in the same order, so one of two that start together wins. */
  async takeLocally(hosts: readonly string[]): Promise<void> {
    for (const name of [...new Set(hosts.map((host) => addressOf(host).toLowerCase()))].sort())
      await this.#take({ path: `${LOCAL_FOLDER}/host-${name}` }, await this.#open());
  }

  async takeOn(logins: ReadonlyMap<string, Login>): Promise<void> {
    const shells = new Map<string, Conversation>();
    let mayTrigger = false;
    for (const [host, { kind }] of logins) {
      if (kind === "forced" || mayTrigger) this.#forced.add(host);
      if (kind !== "shell" || mayTrigger) continue;
      const shell = await this.#open(host);
      if (!shell.hasEnded) {
        shells.set(host, shell);
        continue;
      }
      const result = await shell.end();
      if (hasNotRun(result)) refuse(host, result);
      this.#forced.add(host);
      this.forcedOn ??= host;
      // A kernel with larger memory pages takes longer variables, and has run the forced command.
      mayTrigger = !result.stderr.includes("Argument list too long");
    }
    const byAddress = (a: string, b: string): number => (addressOf(a) < addressOf(b) ? -1 : 1);
    for (const host of [...shells.keys()].sort(byAddress))
      if (await this.#take({ host, path: ON_HOST }, shells.get(host)!)) this.#lockedHosts.add(host);
  }

  async renew(): Promise<void> {
    for (const [place, shell] of this.#held)
      if (shell.hasEnded) await this.#take(place, await this.#open(place.host));
  }

  beat(): void {
    for (const shell of this.#held.values()) shell.say("");
  }

  sayGaps(hosts: readonly string[]): void {
    const unlocked = hosts.filter((host) => !this.#lockedHosts.has(host)).join(" ");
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
  async #open(host?: string): Promise<Conversation> {
    const shell = new Conversation(
      host ? ["ssh", ...UNSHARED, host, unlessForced(SHELL)] : ["sh", "-c", SHELL],
    );
    this.#shells.add(shell);
    if (!(await shell.awaitOutput(new RegExp(`^${GREETING}$`, "m"), GREETING_MS)))
      await shell.end();
    return shell;
  }

  /** Returns whether this command has the lock. Throws if another one has it. */
  async #take(place: Place, shell: Conversation): Promise<boolean> {
    shell.say(scriptFor(place, `${this.#id} ${this.#holder}`));
    const answer = (await shell.awaitOutput(/^(locked|busy)$/m, ANSWER_MS))?.[1];
    if (answer === "locked") {
      this.#held.set(place, shell);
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
      `the site is locked${place.host ? ` on ${place.host}` : ""} by ${printable(who)}. The lock ends with that command. Try again then.`,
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
