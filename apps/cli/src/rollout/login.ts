/** Logs in to a host without running anything there, to learn what the account may do. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Conversation } from "./conversation.js";
import { hasNotRun, type Result, run } from "./ssh.js";

const POLL_MS = 25;

/** sshd tells a key's options after PAM has opened the session. Other servers never tell them. */
const OPTIONS_MS = 5_000;

/** A certificate's options follow those of its authority's key. */
const MORE_OPTIONS_MS = 100;

/**
 * A connection of its own, with none of the forwardings and local commands of ssh's configuration.
 * A shared connection would hide the login, and may belong to another key.
 */
export const UNSHARED: readonly string[] = [
  "ControlPath=none",
  "ClearAllForwardings=yes",
  "PermitLocalCommand=no",
  "RequestTTY=no",
  "ConnectTimeout=30",
  "ServerAliveInterval=10",
].flatMap((option) => ["-o", option]);

/** `ssh -N` never ends by itself, so it is stopped when its input closes, even if we are killed. */
const UNTIL_INPUT_ENDS =
  'exec 3<&0; (read -r _ <&3; kill $$) >/dev/null 2>&1 & exec "$@" </dev/null';

/**
 * - `shell`: the key has no forced command.
 * - `forced`: it has one, which any command would trigger.
 * - `unknown`: the server does not tell, as after a login with a password.
 * - `foreign`: the program `ssh` does not behave like OpenSSH.
 */
export type Login =
  | { readonly kind: "shell" | "forced" | "unknown" | "foreign" }
  | { readonly kind: "failed"; readonly result: Result };

export async function tryLogin(host: string): Promise<Login> {
  const folder = mkdtempSync(join(tmpdir(), "session-mesh-"));
  // The ssh of a jump host inherits -v, and tells its own key's options on stderr.
  const file = join(folder, "log");
  writeFileSync(file, "");
  const words = ["ssh", "-v", "-N", "-E", file, ...UNSHARED, host];
  const ssh = new Conversation(["sh", "-c", UNTIL_INPUT_ENDS, "sh", ...words]);
  const log = (): string => readFileSync(file, "utf8");
  const awaitLog = async (pattern: RegExp, ms: number): Promise<boolean> => {
    for (const untilMs = performance.now() + ms; !pattern.test(log());)
      if ((await ssh.endsWithin(POLL_MS)) || performance.now() > untilMs) break;
    return pattern.test(log());
  };
  try {
    if (!(await awaitLog(/^Authenticated to /m, Infinity)))
      return await failureOf(host, await ssh.end(), log());
    const hasKey = /Server accepts key/.test(log());
    if (!hasKey || !(await awaitLog(/Remote: .* key options:/, OPTIONS_MS)))
      return { kind: "unknown" };
    await ssh.endsWithin(MORE_OPTIONS_MS);
    return { kind: /Remote: .* key options:.* command\b/.test(log()) ? "forced" : "shell" };
  } finally {
    await ssh.end();
    rmSync(folder, { recursive: true });
  }
}

async function failureOf(host: string, ended: Result, log: string): Promise<Login> {
  const verbose = /^(debug\d:|OpenSSH_|Authenticated to |Transferred:|Bytes per second:).*\n?/gm;
  const result = { ...ended, stderr: (ended.stderr + log).replace(verbose, "") };
  if (log === "" && !hasNotRun(result)) return { kind: "foreign" };
  // A shared connection that is open already needs no login.
  const isShared = log !== "" && (await run(["ssh", "-O", "check", host])).code === 0;
  return isShared ? { kind: "unknown" } : { kind: "failed", result };
}
