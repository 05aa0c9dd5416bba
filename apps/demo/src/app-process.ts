/**
 * Runs an app server as a child process, and tracks its status and exit.
 *
 * If the supervisor ends, `killAll` or the closing IPC channel ends every child.
 */
import { type ChildProcess, fork } from "node:child_process";
import { once } from "node:events";
import { fileURLToPath } from "node:url";
import type { FromApp } from "./ipc.js";
import type { Sabotage } from "./sabotage.js";

/** Access settings for the admin servers. */
export interface AdminSettings {
  readonly token: string;
  /** The origin of the page that may read them. */
  readonly origin: string;
  /** Whether that page may see session values. */
  readonly isRevealing: boolean;
}

/** How a process is started. */
interface AppProcessOptions {
  readonly node: string;
  readonly port: number;
  readonly seeds: readonly string[];
  /** The address that its peers dial. */
  readonly advertise: string;
  /** Called with the local port of each connection that it opens to a peer. */
  readonly dialled: (port: number) => void;
  readonly cookieSecret: string;
  readonly admin: AdminSettings;
  readonly adminPort: number;
  readonly sabotage: Sabotage | undefined;
  /** Called with each line of its output. */
  readonly log: (line: string) => void;
}

/** How a process ended. */
export interface Exit {
  readonly code: number | null;
  readonly signal: NodeJS.Signals | null;
}

type Status = Extract<FromApp, { type: "status" }>;
type Listening = Extract<FromApp, { type: "listening" }>;

const APP_SERVER = fileURLToPath(new URL("app-server.js", import.meta.url));

const running = new Set<ChildProcess>();

/** Kills all running processes. Call it when the supervisor exits. */
export function killAll(): void {
  for (const child of running) child.kill("SIGKILL");
}

/** A running app server. */
export class AppProcess {
  readonly node: string;
  readonly port: number;
  readonly meshAddress: string;
  readonly meshPort: number;
  readonly adminUrl: string;
  /** It was stopped with SIGSTOP. */
  isPaused = false;
  /** Resolves when the process has exited, for any reason. */
  readonly exited: Promise<Exit>;
  readonly #child: ChildProcess;
  #status: Status | undefined;

  constructor(child: ChildProcess, node: string, listening: Listening) {
    this.#child = child;
    this.node = node;
    this.port = listening.port;
    this.meshAddress = listening.meshAddress;
    this.meshPort = listening.meshPort;
    this.adminUrl = listening.adminUrl;
    this.exited = exitOf(child);
    child.on("message", (message: FromApp) => {
      if (message.type === "status") this.#status = message;
    });
  }

  get pid(): number {
    return this.#child.pid ?? 0;
  }

  get origin(): string {
    return `http://127.0.0.1:${this.port}`;
  }

  /** Its latest reported status. */
  get status(): Status | undefined {
    return this.#status;
  }

  signal(name: NodeJS.Signals): void {
    this.#child.kill(name);
  }
}

/** Starts an app server, and resolves when it listens. Rejects with its output if it fails. */
export async function startAppProcess(options: AppProcessOptions): Promise<AppProcess> {
  const { node, port, seeds, advertise, dialled, cookieSecret, sabotage, log } = options;
  const { admin, adminPort } = options;
  const args = [
    "--node",
    node,
    "--port",
    String(port),
    "--advertise",
    advertise,
    "--admin-port",
    String(adminPort),
    "--admin-origin",
    admin.origin,
    ...(admin.isRevealing ? ["--reveal"] : []),
    ...seeds.flatMap((seed) => ["--seed", seed]),
  ];
  if (sabotage !== undefined) args.push("--sabotage", sabotage);
  const child = fork(APP_SERVER, args, {
    env: {
      ...process.env,
      COOKIE_SECRET: cookieSecret,
      ADMIN_TOKEN: admin.token,
      NODE_ENV: "production",
    },
    stdio: ["ignore", "pipe", "pipe", "ipc"],
  });
  running.add(child);
  child.on("message", (message: FromApp) => {
    if (message.type === "dialled") dialled(message.port);
  });
  child.once("exit", () => running.delete(child));
  for (const stream of [child.stdout, child.stderr]) {
    stream?.setEncoding("utf8");
    stream?.on("data", (text: string) => text.trimEnd().split("\n").forEach(log));
  }
  return new AppProcess(child, node, await listeningOf(child, node));
}

async function listeningOf(child: ChildProcess, node: string): Promise<Listening> {
  const exited = exitOf(child).then(({ code, signal }) => {
    throw new Error(`${node} ended before it listened (${signal ?? `exit code ${code}`})`);
  });
  exited.catch(() => {});
  for (;;) {
    const [message] = (await Promise.race([once(child, "message"), exited])) as [FromApp];
    if (message.type === "listening") return message;
    if (message.type === "failed") throw new Error(`${node} did not start: ${message.problem}`);
  }
}

async function exitOf(child: ChildProcess): Promise<Exit> {
  if (child.exitCode === null && child.signalCode === null) await once(child, "exit");
  return { code: child.exitCode, signal: child.signalCode };
}
