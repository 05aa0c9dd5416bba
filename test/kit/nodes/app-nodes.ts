/**
 * App servers as processes, for tests that stop, kill and cut them.
 */
import type { ChildProcess } from "node:child_process";
import { ChildNode, nextMessage, startChild, stopChild, until } from "@session-mesh/rig";
import type { MeshOptions } from "session-mesh";
import { Browser } from "session-mesh/testing";
import { whenOver } from "../cleanup.js";
import { bundled } from "../processes/bundled.js";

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
export const APP_NODE = bundled("test", "kit/nodes/app-node.js");

/** A running app server. */
export class AppNode extends ChildNode {
  readonly origin: string;
  readonly meshAddress: string;
  /** Its name in the mesh. */
  readonly name: string;

  constructor(child: ChildProcess, { port, meshAddress, name }: Listening) {
    super(child);
    this.origin = `http://127.0.0.1:${port}`;
    this.meshAddress = meshAddress;
    this.name = name;
  }

  async write(user: Browser, write: Write): Promise<void> {
    await this.#post("/write", user, write);
  }

  /** The user keeps the old cookie, so that later reads show whether the session has ended. */
  async logOut(user: Browser): Promise<void> {
    await this.#post("/logout", user.copy(), {});
  }

  /** Sends no version cookies, which would make the node fetch what replication has missed. */
  read(user: Browser): Promise<Shown> {
    const cookies = [...user.cookies].filter(([name]) => name === "sm.sid");
    return new Browser({ cookies }).json(`${this.origin}/read`);
  }

  async isReady(): Promise<boolean> {
    return (await fetch(`${this.origin}/readyz`)).ok;
  }

  async #post(path: string, user: Browser, body: object): Promise<void> {
    const { status } = await user.post(this.origin + path, body);
    if (status !== 200) throw new Error(`${path} answered ${status}`);
  }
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
