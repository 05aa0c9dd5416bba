/** Runs the system's `ssh`, `scp` and `curl`, and explains why a command on a host has failed. */
import { type ChildProcess, type IOType, spawn } from "node:child_process";
import { once } from "node:events";
import { constants } from "node:os";
import { setTimeout as sleep } from "node:timers/promises";
import { isatty } from "node:tty";
import { HostOutput, type Source } from "./host-output.js";
import { survivesHangUp } from "./progress.js";

/** Only the end of a program's output is kept. */
const OUTPUT_LENGTH_MAX = 1_000_000;

/** A master connection of ssh can outlive it, and hold its output open. */
const OUTPUT_MS = 1_000;

/** The exit code of ssh for its own failures, and that of a shell for a missing program. */
export const SSH_FAILED = 255;
export const NOT_FOUND = 127;

export const sshOptions = (...options: string[]): string[] =>
  options.flatMap((option) => ["-o", option]);

/** How a program has ended. */
export interface Result {
  /** As in a shell, it is above 128 if a signal has ended the program. */
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}

/**
 * The output that the user sees as it comes. With `all`, the program writes to a terminal itself.
 * Except with `nothing`, it gets a terminal's input, which ssh needs for sudo's `requiretty`.
 */
export type Shown = "nothing" | "input" | "stdout" | "both" | "all";

export function run(
  words: readonly string[],
  shown: Shown = "nothing",
  source?: Source,
): Promise<Result> {
  return start(words, shown, undefined, source).result;
}

/** A program that has been started. `output` grows while it runs. */
export interface Started {
  readonly child: ChildProcess;
  readonly output: { readonly stdout: string; readonly stderr: string };
  readonly result: Promise<Result>;
}

export function start(
  words: readonly string[],
  shown: Shown,
  // In a job that is piped to a shell, the input is the rest of that job.
  input: IOType | number = shown !== "nothing" && isatty(0) ? "inherit" : "ignore",
  source?: Source,
): Started {
  const script = `${survivesHangUp() ? "trap '' HUP; " : ""}exec "$@"`;
  const child = spawn("sh", ["-c", script, "sh", ...words], {
    stdio: [input, shown === "all" && (!source || isatty(1)) ? "inherit" : "pipe", "pipe"],
  });
  const output = { stdout: "", stderr: "" };
  const views: HostOutput[] = [];
  for (const name of ["stdout", "stderr"] as const) {
    const view = source && new HostOutput(process[name], source);
    if (view) views.push(view);
    const isShown = [name, "both", "all"].includes(shown);
    child[name]?.setEncoding("utf8").on("data", (text: string) => {
      if (isShown) (view ?? process[name]).write(text);
      output[name] = (output[name] + text).slice(-OUTPUT_LENGTH_MAX);
    });
  }
  const result = exitCodeOf(child).then((code) => {
    for (const view of views) view.end();
    return { code, ...output };
  });
  return { child, output, result };
}

async function exitCodeOf(child: ChildProcess): Promise<number> {
  const closed = new Promise((resolve) => child.on("close", resolve));
  const [code, signal] = (await once(child, "exit")) as [number | null, NodeJS.Signals];
  await Promise.race([closed, once(AbortSignal.timeout(OUTPUT_MS), "abort")]);
  child.stdout?.destroy();
  child.stderr?.destroy();
  // Ctrl-C reaches the program and this process together. Let our own handler report it.
  if (code === null || code === SSH_FAILED) await sleep(50);
  return code ?? 128 + constants.signals[signal];
}

/** ssh gives its words to the host's shell. */
export const quoted = (word: string): string => `'${word.replaceAll("'", "'\\''")}'`;

export const addressOf = (host: string): string => host.replace(/.*@/, "");

export const bracketed = (address: string): string =>
  /:.*:/.test(address) ? `[${address}]` : address;

/** What only ssh itself prints before a login, in the words of OpenSSH. */
const LOGIN_FAILURES: readonly [RegExp, string | undefined][] = [
  [
    /Permission denied \(|Too many authentication failures/,
    "It has refused the login. Check the account and its key.",
  ],
  [/Host key verification failed/, "ssh does not trust its host key. Check known_hosts."],
  [/Could not resolve hostname/, "ssh cannot resolve that name. Check hosts."],
  [/^ssh: .*Connection refused/m, "It refuses the connection. Check that its sshd runs."],
  [/^ssh: .*(No route to host|timed out|unreachable|Host is down)/m, undefined],
  [
    /^channel \d+: open failed: .*\s+stdio forwarding failed/m,
    "The jump host cannot reach it, or may not. Check the name, and that its sshd runs.",
  ],
  [
    /^(kex|ssh)_exchange_identification: |^Connection timed out during banner exchange/m,
    "The connection has ended before the login. Check its sshd, and any jump host.",
  ],
  [
    /^Cannot execute command-line and remote command/m,
    "ssh's configuration has a RemoteCommand for it. Use an alias without one.",
  ],
];

const SUDO_REFUSAL = /^sudo: .*is required|not allowed to (execute|run sudo)|not in the sudoers/m;

/** Whether the failure shows that nothing has run on the host. */
export function hasNotRun({ code, stderr }: Result): boolean {
  return code === SSH_FAILED && LOGIN_FAILURES.some(([pattern]) => pattern.test(stderr));
}

/** The cause of a failure and its remedy. `ifOff` is the advice for a machine that is off. */
export function causeOf({ code, stdout, stderr }: Result, ifOff: string): string {
  const login = LOGIN_FAILURES.find(([pattern]) => pattern.test(stderr));
  if (login && code === SSH_FAILED) return login[1] ?? `ssh cannot reach it. ${ifOff}`;
  // With a terminal, a host's errors arrive on stdout.
  const output = `${stdout}\n${stderr}`;
  if (/^sudo: .*must have a tty/m.test(output))
    return "sudo requires a terminal. Set RequestTTY force in ssh's configuration, or !requiretty in sudoers.";
  if (SUDO_REFUSAL.test(output))
    return "sudo has refused the command. Allow it there without a password.";
  if (/^scp: Received message too long/m.test(stderr))
    return "A login script prints something there, which breaks scp. Let it print only at a terminal.";
  if (/No space left on device|Disk quota exceeded|write remote .*: Failure/.test(output))
    return "Its disk seems to be full.";
  if (code === SSH_FAILED) return "ssh has failed, or has lost its connection.";
  return `The exit code is ${code}.`;
}
