/** What the network knows of a process, and of how it ends. */
import type { LinkId } from "@session-mesh/core";

/** One end of links: a running process. */
export interface Endpoint {
  /** The machine it runs on: paths are cut between machines. */
  readonly machine: string;
  /** False once it has crashed or ended. */
  readonly isAlive: boolean;
  /** It reads nothing, but its kernel keeps the connections open. */
  readonly isPaused: boolean;
  linkOpened(link: LinkId, address: string | undefined): void;
  linkClosed(link: LinkId, reason: string): void;
  /** `isNobodyThere`: the machine answered that nothing listens there. */
  dialFailed(address: string, why: { detail: string; isNobodyThere?: boolean }): void;
  receive(link: LinkId, frame: Uint8Array): void;
}

/**
 * How a process ends: `silent` with its machine, without a signal to peers; `lossy` while sending.
 */
export interface CrashOptions {
  readonly silent?: boolean;
  readonly lossy?: boolean;
}
