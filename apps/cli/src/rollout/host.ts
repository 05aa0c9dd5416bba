/**
 * One machine of a site. Only this class builds the command lines of ssh and scp.
 *
 * - `run` takes a line that a sudoers rule or a forced command may name, and sends it unchanged.
 * - `ask` and `converse` take a script of our own, which never triggers a forced command.
 * - `startAsRoot` takes a script for an account that must have a shell and sudo.
 */
import { closeSync, openSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { Connection, type Login, NO_EXTRAS } from "./connection.js";
import { Conversation } from "./conversation.js";
import type { Source } from "./host-output.js";
import { addressOf, bracketed, quoted, type Result, run, type Shown } from "./ssh.js";
import { SSH_FAILED, sshOptions, start, type Started } from "./ssh.js";

/** A host that goes down may leave its connections open. */
const BRIEF = sshOptions("ConnectTimeout=10", "ServerAliveInterval=10");

/** `ufw limit` blocks an address from its sixth connection in 30 s, for as long as it keeps trying. */
const RETRY_MS = 7_500;

/** Linux starts no program with an argument or a variable that is longer (execve(2)). */
const ARGUMENT_BYTES_MAX = 131_071;

/** A login script may print anything before a reply, and leave its last line unfinished. */
const REPLY = "session-mesh-reply";
const GREETING = `echo; echo ${REPLY}`;
const GREETED = new RegExp(`^${REPLY}\\r*\\n`, "m");

/** This includes a passphrase at a terminal. */
const GREETING_MS = 120_000;

const AS_ROOT = 'if [ "$(id -u)" = 0 ]; then exec sh -c "$0"; fi; exec sudo -n sh -c "$0"';

/** A line that runs `script` as root, through sudo unless the account is root. */
export const asRoot = (script: string): string =>
  `sh -c ${quoted(AS_ROOT)} ${quoted(`PATH=$PATH:/usr/sbin:/sbin; ${script}`)}`;

/** What follows `mark` on the last line that has it. With a terminal, lines end in CRLF. */
export function afterMark(output: string, mark: string): string | undefined {
  const line = output.split(/[\r\n]/).findLast((each) => each.includes(mark));
  return line?.slice(line.indexOf(mark) + mark.length);
}

/** How a script has ended. */
export interface Reply extends Result {
  /** What the script itself has printed. Undefined if it has not run. */
  readonly reply: string | undefined;
}

interface RunOptions extends Pick<Source, "hides"> {
  readonly shown?: Shown;
  /** The host may go down meanwhile. */
  readonly isBrief?: boolean;
}

interface AskOptions {
  /** The script's input. */
  readonly file?: string;
  /** Gives the script a terminal if ssh's configuration does, which sudo can require. */
  readonly needsTerminal?: boolean;
  readonly timeoutMs?: number;
}

export class Host {
  /** As ssh names it. */
  readonly name: string;
  #connection: Connection | undefined;
  #login: Login | undefined;
  #reconnecting: Promise<Result | undefined> | undefined;
  /** When a login after a lost connection has failed last. Undefined while the connection stands. */
  #failedAtMs: number | undefined;
  /** Undefined until a script of our own has run, or has been refused. */
  #hasShell: boolean | undefined;

  constructor(name: string) {
    this.name = name;
  }

  /** Undefined before `logIn`. */
  get login(): Login | undefined {
    return this.#login;
  }

  /** Whether the account is known to get a forced command in place of a shell. */
  get isForced(): boolean {
    return this.#login?.kind === "forced" || this.#hasShell === false;
  }

  /** For a host whose sshd has refused a script, or is likely to run something in its place. */
  assumeForced(): void {
    this.#hasShell = false;
  }

  /** Runs nothing there. ssh may ask questions. */
  async logIn(): Promise<Login> {
    this.#connection ??= new Connection(this.name);
    return (this.#login ??= await this.#connection.awaitLogin());
  }

  async close(): Promise<void> {
    await this.#connection?.close();
  }

  /** Logs in again if the connection has ended, as in a reboot. Returns the failure, if any. */
  reconnect(): Promise<Result | undefined> {
    const isLost = this.#connection?.isLost === true || this.#failedAtMs !== undefined;
    if (isLost)
      this.#reconnecting ??= this.#logInAgain().finally(() => (this.#reconnecting = undefined));
    return this.#reconnecting ?? Promise.resolve(undefined);
  }

  async run(line: string, { shown, hides, isBrief }: RunOptions = {}): Promise<Result> {
    const source = { host: this.name, ...(hides && { hides }) };
    return (await this.reconnect()) ?? run(this.#ssh(isBrief ? BRIEF : [], line), shown, source);
  }

  /** Copies a file to the account's home directory. */
  async copy(file: string): Promise<Result> {
    const address = addressOf(this.name);
    const target = `${this.name.slice(0, -address.length)}${bracketed(address)}:`;
    const result =
      (await this.reconnect()) ??
      (await run(["scp", ...this.#shared(), file, target], "all", { host: this.name }));
    // Before OpenSSH 9, scp exits with 1 even if ssh has failed.
    return /^lost connection/m.test(result.stderr) ? { ...result, code: SSH_FAILED } : result;
  }

  async ask(script: string, { file, needsTerminal, timeoutMs }: AskOptions = {}): Promise<Reply> {
    const failure = await this.reconnect();
    if (failure) return { ...failure, reply: undefined };
    const words = this.#sshForScript(script, needsTerminal);
    const input = file === undefined ? undefined : openSync(file, "r");
    const ssh = start(words, needsTerminal ? "input" : "nothing", input);
    const timer = timeoutMs && setTimeout(() => ssh.child.kill("SIGKILL"), timeoutMs);
    const result = await ssh.result;
    clearTimeout(timer);
    if (input !== undefined) closeSync(input);
    const [before, ...after] = result.stdout.split(GREETED);
    if (after.length === 0) return { ...result, reply: undefined };
    this.#hasShell = true;
    return { ...result, stdout: before + after.join(""), reply: after.join("") };
  }

  /** Returns the running script, whose input stays open, or one that has ended before it began. */
  async converse(script: string): Promise<Conversation> {
    await this.reconnect();
    const shell = new Conversation(this.#sshForScript(script));
    if (await shell.awaitOutput(GREETED, GREETING_MS)) this.#hasShell = true;
    else await shell.end();
    return shell;
  }

  /** A terminal would echo the input, which can be the join token. */
  startAsRoot(script: string): Started {
    const started = start(this.#ssh(["-T", ...BRIEF], asRoot(script)), "nothing", "pipe");
    // The result tells why the input was not read.
    started.child.stdin!.on("error", () => {});
    return started;
  }

  async #logInAgain(): Promise<Result | undefined> {
    await sleep(Math.max(0, (this.#failedAtMs ?? -Infinity) + RETRY_MS - performance.now()));
    await this.close();
    this.#connection = new Connection(this.name);
    const login = await this.#connection.awaitLogin();
    this.#failedAtMs = login.kind === "failed" ? performance.now() : undefined;
    return login.kind === "failed" ? login.result : undefined;
  }

  #shared(): readonly string[] {
    return this.#connection?.options ?? [];
  }

  #ssh(options: readonly string[], line: string): string[] {
    return ["ssh", ...this.#shared(), ...options, this.name, line];
  }

  /**
   * No client can see sshd's `ForceCommand`. But sshd hands a forced command the line in
   * SSH_ORIGINAL_COMMAND. With enough blanks, the line fits in an argument and not in that variable,
   * so sshd starts nothing, and says "Argument list too long". A shell that has answered needs none.
   */
  #sshForScript(script: string, needsTerminal = false): string[] {
    const isOpenSsh = this.#login !== undefined && this.#login.kind !== "foreign";
    const line = `exec sh -c ${quoted(`${GREETING}; ${script}`)}`;
    const bytes = ARGUMENT_BYTES_MAX + 1 - "SSH_ORIGINAL_COMMAND=".length;
    const blanks = this.#hasShell && isOpenSsh ? "" : " ".repeat(bytes - Buffer.byteLength(line));
    const options = [...(needsTerminal ? [] : ["-T"]), ...(isOpenSsh ? NO_EXTRAS : [])];
    return this.#ssh(options, line + blanks);
  }
}
