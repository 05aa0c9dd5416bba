/**
 * The one login to a host. It is a master of OpenSSH, which runs nothing there, and carries all that
 * the command then runs or copies. Its debug log tells what the account may do.
 */
import { closeSync, existsSync, fstatSync, mkdtempSync, openSync, readSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Conversation } from "./conversation.js";
import { hasNotRun, type Result, run, sshOptions } from "./ssh.js";

const POLL_MS = 25;

/** sshd tells a key's options after PAM has opened the session. Other servers never tell them. */
const OPTIONS_MS = 5_000;

/** A certificate's options follow those of its authority's key. */
const MORE_OPTIONS_MS = 100;

/** ssh's configuration may have these for people who log in. */
export const NO_EXTRAS: readonly string[] = sshOptions(
  "ClearAllForwardings=yes",
  "PermitLocalCommand=no",
);

/** A master from ssh's configuration would hide the login, and may belong to another key. */
const MASTER = sshOptions(
  "ControlMaster=yes",
  "ControlPersist=no",
  "RequestTTY=no",
  "ConnectTimeout=30",
  "ServerAliveInterval=10",
  "ServerAliveCountMax=6",
);

/** `ssh -N` never ends by itself, so it is stopped when its input closes, even if we are killed. */
const UNTIL_INPUT_ENDS =
  'exec 3<&0; (trap "" HUP TERM; read -r _ <&3; kill $$; rm -rf "$0") >/dev/null 2>&1 & exec "$@" </dev/null';

/** A socket's path has at most 107 bytes, and ssh reads blanks and `%` in it as syntax. */
const FIT_FOR_SOCKET = /^[\w./-]{1,60}$/;

/**
 * - `shell`: the key has no forced command.
 * - `forced`: it has one, which any command would trigger.
 * - `unknown`: the server does not tell, as after a login with a password.
 * - `foreign`: the program `ssh` does not behave like OpenSSH.
 */
export type Login =
  | { readonly kind: "shell" | "forced" | "unknown" | "foreign" }
  | { readonly kind: "failed"; readonly result: Result };

export class Connection {
  readonly #host: string;
  readonly #socket: string;
  readonly #log: number;
  readonly #master: Conversation;
  #isShared = false;

  /** Call `awaitLogin` next. */
  constructor(host: string) {
    const parent = FIT_FOR_SOCKET.test(tmpdir()) ? tmpdir() : "/tmp";
    const folder = mkdtempSync(join(parent, "session-mesh-"));
    // The ssh of a jump host inherits -v, and tells its own key's options on stderr.
    const log = join(folder, "log");
    [this.#host, this.#socket, this.#log] = [host, join(folder, "ssh"), openSync(log, "w+")];
    const options = [...sshOptions(`ControlPath=${this.#socket}`), ...MASTER, ...NO_EXTRAS];
    const words = ["ssh", "-v", "-N", "-E", log, ...options, host];
    this.#master = new Conversation(["sh", "-c", UNTIL_INPUT_ENDS, folder, ...words]);
  }

  /** The options with which ssh and scp use it. Without any, they log in by themselves. */
  get options(): readonly string[] {
    return this.#isShared ? sshOptions(`ControlPath=${this.#socket}`, "ControlMaster=no") : [];
  }

  get isLost(): boolean {
    return this.#isShared && this.#master.hasEnded;
  }

  async awaitLogin(): Promise<Login> {
    try {
      if (!(await this.#awaitLog(/^Authenticated to /m, Infinity))) return await this.#failure();
      await this.#awaitLog(/Entering interactive session/, OPTIONS_MS);
      this.#isShared = existsSync(this.#socket);
      const hasKey = /Server accepts key/.test(this.#readLog());
      if (!hasKey || !(await this.#awaitLog(/Remote: .* key options:/, OPTIONS_MS)))
        return { kind: "unknown" };
      await this.#master.endsWithin(MORE_OPTIONS_MS);
      const isForced = /Remote: .* key options:.* command\b/.test(this.#readLog());
      return { kind: isForced ? "forced" : "shell" };
    } finally {
      closeSync(this.#log);
    }
  }

  async close(): Promise<void> {
    await this.#master.end();
  }

  /** The file is deleted as soon as ssh ends. */
  #readLog(): string {
    const bytes = Buffer.alloc(fstatSync(this.#log).size);
    return bytes.toString("utf8", 0, readSync(this.#log, bytes, 0, bytes.length, 0));
  }

  async #awaitLog(pattern: RegExp, ms: number): Promise<boolean> {
    for (const untilMs = performance.now() + ms; !pattern.test(this.#readLog());)
      if ((await this.#master.endsWithin(POLL_MS)) || performance.now() > untilMs) break;
    return pattern.test(this.#readLog());
  }

  async #failure(): Promise<Login> {
    const [ended, log] = [await this.#master.end(), this.#readLog()];
    const verbose = /^(debug\d:|OpenSSH_|Authenticated to |Transferred:|Bytes per second:).*\n?/gm;
    const result = { ...ended, stderr: (ended.stderr + log).replace(verbose, "") };
    if (log === "" && !hasNotRun(result)) return { kind: "foreign" };
    // A master of the user's that is open already needs no login.
    const isOpen = log !== "" && (await run(["ssh", "-O", "check", this.#host])).code === 0;
    return isOpen ? { kind: "unknown" } : { kind: "failed", result };
  }
}
