/**
 * Runs an app server as a child process, and tracks its status and exit.
 *
 * If the supervisor ends, `killAll` or the closing IPC channel ends every child.
 */
import type { ChildProcess } from "node:child_process";
import { ChildNode, nextMessage, stopChild } from "@session-mesh/rig";
import type { Listening, Status } from "./ipc.js";

/** Access settings for the admin servers. */
export interface AdminSettings {
  readonly token: string;
  /** The origin of the page that may read them. */
  readonly origin: string;
  /** Whether that page may see session values. */
  readonly isRevealing: boolean;
}

/** How a process ended. */
export interface Exit {
  readonly code: number | null;
  readonly signal: NodeJS.Signals | null;
}

const running = new Set<ChildProcess>();

/** Kills all running processes. Call it when the supervisor exits. */
export function killAll(): void {
  for (const child of running) child.kill("SIGKILL");
}

/** A running app server. */
export class AppProcess extends ChildNode {
  readonly node: string;
  readonly origin: string;
  readonly meshAddress: string;
  readonly adminUrl: string;
  /** It was stopped with SIGSTOP. */
  isPaused = false;
  /** Its latest reported status. */
  status: Status | undefined;

  private constructor(child: ChildProcess, node: string, listening: Listening) {
    super(child);
    this.node = node;
    this.origin = `http://127.0.0.1:${listening.port}`;
    this.meshAddress = listening.meshAddress;
    this.adminUrl = listening.adminUrl;
    child.on("message", (status: Status) => (this.status = status));
  }

  /** Resolves when the child listens. Rejects if it ends first. */
  static async of(child: ChildProcess, node: string): Promise<AppProcess> {
    running.add(child.once("exit", () => running.delete(child)));
    return new AppProcess(child, node, await nextMessage<Listening>(child));
  }

  get pid(): number {
    return this.child.pid ?? 0;
  }

  /** Sends a signal, and resolves when the process has exited. */
  async end(signal: NodeJS.Signals): Promise<Exit> {
    return { code: await stopChild(this.child, signal), signal: this.child.signalCode };
  }
}
