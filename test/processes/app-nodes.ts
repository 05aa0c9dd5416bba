/**
 * App servers as processes, for tests that stop, kill and cut them.
 */
import type { ChildProcess } from "node:child_process";
import { fileURLToPath } from "node:url";
import type { MeshOptions } from "session-mesh";
import { exitCodeOf, nextMessage, startChild, stopChild, until, whenOver } from "../kit/index.js";

/** What `/read` shows of a session. */
export interface Shown {
  readonly keys: Record<string, unknown>;
  readonly list: readonly unknown[];
  readonly count: number;
}

/** A write that `/write` makes. */
export interface Write {
  readonly set?: Record<string, unknown>;
  readonly push?: unknown;
  readonly count?: number;
}

export interface AppNodeOptions {
  readonly mesh?: Omit<MeshOptions, "onEvent" | "log" | "transport">;
  readonly readinessDelayMs?: number;
}

/** What a process says when it listens. */
interface Listening {
  readonly port: number;
  readonly meshAddress: string;
  readonly name: string;
}

/** The program. */
export const APP_NODE = fileURLToPath(new URL("app-node.js", import.meta.url));

/** A running app server. */
export class AppNode {
  readonly origin: string;
  readonly meshAddress: string;
  /** Its name in the mesh. */
  readonly name: string;
  readonly #child: ChildProcess;

  constructor(child: ChildProcess, { port, meshAddress, name }: Listening) {
    this.#child = child;
    this.origin = `http://127.0.0.1:${port}`;
    this.meshAddress = meshAddress;
    this.name = name;
  }

  signal(name: NodeJS.Signals): void {
    this.#child.kill(name);
  }

  /** Resolves to its exit code when it has ended; null when a signal ended it. */
  exitCode(): Promise<number | null> {
    return exitCodeOf(this.#child);
  }

  /** Writes to the session of `user`, or to a new one whose cookie `user` takes. */
  async write(user: User, write: Write): Promise<void> {
    const response = await this.#post("/write", user, write);
    user.cookie ??= sessionCookie(response);
  }

  async logOut(user: User): Promise<{ acks: number; degraded: boolean }> {
    const response = await this.#post("/logout", user, {});
    return (await response.json()) as { acks: number; degraded: boolean };
  }

  async read(user: User): Promise<Shown> {
    const headers = { cookie: user.cookie ?? "" };
    const response = await fetch(`${this.origin}/read`, { headers });
    return (await response.json()) as Shown;
  }

  async isReady(): Promise<boolean> {
    return (await fetch(`${this.origin}/readyz`)).ok;
  }

  async #post(path: string, user: User, body: object): Promise<Response> {
    const headers = { "content-type": "application/json", cookie: user.cookie ?? "" };
    const init = { method: "POST", headers, body: JSON.stringify(body) };
    const response = await fetch(`${this.origin}${path}`, init);
    if (!response.ok) throw new Error(`${path} answered ${response.status}`);
    return response;
  }
}

/** One user: nothing but a cookie. */
export interface User {
  cookie: string | undefined;
}

/** A user who has no session yet. */
export function newUser(): User {
  return { cookie: undefined };
}

/** The session cookie that a response set, if it did. */
export function sessionCookie(response: Response): string | undefined {
  const cookies = response.headers.getSetCookie().map((header) => header.split(";", 1)[0]);
  return cookies.find((cookie) => cookie?.startsWith("sm.sid="));
}

/** Starts a process; resolves when it listens and, with seeds, has joined. */
export async function startAppNode(
  options: AppNodeOptions = {},
  env: NodeJS.ProcessEnv = {},
): Promise<AppNode> {
  const node = await listening(startChild(APP_NODE, options, { env }));
  if ((options.mesh?.seeds ?? []).length > 0)
    await until(`${node.name} is ready`, () => node.isReady());
  return node;
}

/** Resolves when a process that runs {@link APP_NODE} listens. */
export async function listening(child: ChildProcess): Promise<AppNode> {
  whenOver(() => stopChild(child));
  return new AppNode(child, await nextMessage<Listening>(child));
}

/** Starts `count` processes that know one another. */
export async function startAppNodes(
  count: number,
  options: AppNodeOptions = {},
): Promise<AppNode[]> {
  const first = await startAppNode(options);
  const joining = Array.from({ length: count - 1 }, () => joinedTo([first], options));
  return [first, ...(await Promise.all(joining))];
}

/** Starts a process that joins `nodes`. */
export function joinedTo(
  nodes: readonly AppNode[],
  options: AppNodeOptions = {},
): Promise<AppNode> {
  const seeds = nodes.map(({ meshAddress }) => meshAddress);
  return startAppNode({ ...options, mesh: { ...options.mesh, seeds } });
}
