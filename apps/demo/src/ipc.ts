/**
 * What a supervisor and its app server tell each other. After the settings, the supervisor says
 * nothing: it stops a process with a signal, or by closing the channel.
 */
import type { Sabotage } from "./sabotage.js";

/** The first argument of an app server, as JSON. It takes the next free port from each HTTP port. */
export interface AppSettings {
  readonly node: string;
  readonly port: number;
  readonly meshPort: number;
  readonly adminPort: number;
  readonly seeds: readonly string[];
  /** The origins of the pages that may read its admin server. */
  readonly origins: readonly string[];
  /** Whether those pages may see session values. */
  readonly isRevealing: boolean;
  readonly sabotage?: Sabotage | undefined;
}

/** Its first message. */
export interface Listening {
  readonly port: number;
  /** Where peers find it. */
  readonly meshAddress: string;
  readonly adminUrl: string;
}

/** Each later message. */
export interface Status {
  /** Members that this process is linked to, itself included. */
  readonly members: number;
  readonly sessions: number;
  /** The number of degraded responses so far. */
  readonly degraded: number;
  readonly isReady: boolean;
}
