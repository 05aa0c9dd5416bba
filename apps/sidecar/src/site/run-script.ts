/** Runs a script of `deploy/` as if it had been started instead of this process. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { isatty } from "node:tty";
import { fileURLToPath } from "node:url";

const HERE = dirname(fileURLToPath(import.meta.url));

/** Where the scripts are in a package, and in a clone. */
const IN_PACKAGE = join(HERE, "../deploy");
const IN_CLONE = join(HERE, "../../../../deploy");

const SIGNALS = ["SIGINT", "SIGTERM", "SIGHUP", "SIGQUIT"] as const;

/**
 * The shell gets the script's text, because the command may replace or remove this package. As an
 * argument, that text would match a `pgrep -f` of the command.
 */
const RUN_TEXT = 'eval "unset _SESSION_MESH_SCRIPT; $_SESSION_MESH_SCRIPT"';

export async function runScript(
  name: string,
  args: readonly string[],
  variables: Readonly<Record<string, string>>,
): Promise<void> {
  const folder = existsSync(join(IN_PACKAGE, name)) ? IN_PACKAGE : IN_CLONE;
  const text = readFileSync(join(folder, name), "utf8");
  // Node undoes what `nohup` has set up. Like `nohup`, survive a hang-up if no terminal is in use.
  const prelude = isatty(1) || isatty(2) ? "" : "trap '' HUP;";
  const env = { ...process.env, ...variables, _SESSION_MESH_SCRIPT: text };
  const shell = spawn("sh", ["-c", prelude + RUN_TEXT, name, ...args], { stdio: "inherit", env });
  const forward = (signal: NodeJS.Signals): void => void shell.kill(signal);
  for (const signal of SIGNALS) process.on(signal, forward);
  const [code, signal] = (await once(shell, "exit")) as [number | null, NodeJS.Signals | null];
  for (const each of SIGNALS) process.off(each, forward);
  process.exitCode = code ?? 1;
  // A calling shell stops too only if the signal ends this process.
  if (signal) process.kill(process.pid, signal);
}
