/**
 * An application, as a sidecar's report has it. The library only shows such reports: its `status` can
 * ask a sidecar, and a Node app's node can have sidecars as peers.
 */
import type { Millis } from "@session-mesh/core";
import type { Answers } from "./answers.js";

/** A new WAR also removes its application, but for less than this. */
export const REMOVED_MS: Millis = 30_000;

/**
 * Who sends a Tomcat's regular health checks. The kind that is most surely a balancer comes first.
 *
 * - `haproxy`: the checks have HAProxy's state.
 * - `nameless`: they have no User-Agent, as by default in HAProxy.
 * - `other`: another balancer, or a monitor.
 */
export const CHECKERS = ["haproxy", "nameless", "other"] as const;

/** The keys that a Manager has loaded from its `keyFile`. */
export interface TomcatKeys {
  /** A short hash of each key. Tomcat writes with the first key, and reads with all. */
  readonly digests: readonly string[];
  /** It seals sessions, or trusts only signed values, so its peers need the same key. */
  readonly isRequired: boolean;
}

/** An attribute that was saved over a session which another Tomcat had written meanwhile. */
export interface Overlap {
  readonly name: string;
  readonly agoMs: Millis;
}

/** An attribute whose object was changed while the attribute `holder` referred to it. */
export interface SharedObject {
  readonly name: string;
  readonly holder: string;
}

/** How often something has happened to an attribute since the last deploy. */
export interface AttributeCount {
  readonly name: string;
  readonly count: number;
}

/** What a Tomcat has seen of its users and its load balancer. A jar of 0.21 tells only the interval. */
export interface Traffic {
  /** The interval of the health checks, while they are regular. */
  readonly checkIntervalMs?: Millis | undefined;
  /** The balancer would need longer to notice a stop than Tomcat's unit allows. */
  readonly isNoticeShort?: boolean | undefined;
  /** `local`: all its users' connections come from its own machine. Absent before the first user. */
  readonly usersFrom?: "local" | "remote" | undefined;
  /** The time since its last user, or since it began to look. */
  readonly idleMs?: Millis | undefined;
  /** At least five sessions were used there in the last five minutes. */
  readonly hasManyUsers?: boolean | undefined;
}

/** One application in one app server. */
export interface Application extends Traffic {
  readonly name: string;
  /** Which Tomcat runs it, by the end of its CATALINA_BASE. Only if the machine has several. */
  readonly tomcat?: string;
  readonly state: "starting" | "serving" | "draining" | "failed" | "gone";
  /** Its Tomcat is replacing any application, or has done so within `noticeMs`. */
  readonly isDeploying?: boolean;
  /** That replacement has ended, so it no longer fails the health checks. */
  readonly hasDeployed?: true;
  /** The time since the last health check of its Tomcat, if regular ones have stopped. */
  readonly uncheckedMs?: Millis;
  /**
   * What its Tomcat concludes from HAProxy's health checks.
   *
   * - `alone`: only one server is in use.
   * - `backed`: the same, but a backup seems to stand by.
   * - `unused`: this server has no weight.
   */
  readonly balancer?: "alone" | "backed" | "unused" | undefined;
  readonly checker?: (typeof CHECKERS)[number] | undefined;
  /** The CRC-32 of its WAR, if it runs from one. */
  readonly checksum?: string | undefined;
  readonly answers?: Answers | undefined;
  /** Absent if its Tomcat has not reported them. */
  readonly keys?: TomcatKeys | undefined;
  /** How many saves since its start may have undone another Tomcat's change. */
  readonly overlaps?: number;
  /** The attributes of such saves in the last hour, the latest first. Absent if there are none. */
  readonly overlapped?: readonly Overlap[];
  /** Since the last deploy. Absent if there are none. */
  readonly sharedObjects?: readonly SharedObject[];
  /** The `load-on-startup` servlets that have not started. Absent if there are none. */
  readonly failedServlets?: readonly string[];
  /**
   * Whether its Manager can tell the users of its sessions, if that was reported. "unseen" means that
   * it cannot, but that no session there has had an attribute, which could hold a login.
   */
  readonly logins?: "known" | "unknown" | "unseen";
  /** These two lead from a session's id to its key. */
  readonly keyPrefix?: string;
  readonly route?: string;
  /** It is gone because it was undeployed. */
  readonly isRemoved?: true;
  /** The release of the parallel version that gets the new visitors instead. */
  readonly supersededBy?: string;
  /** When it entered that state, by its node's clock. */
  readonly sinceMs: Millis;
  /** Empty if the application does not know it, like `jar`. */
  readonly release: string;
  readonly jar: string;
  readonly localAttributes: readonly AttributeCount[];
  readonly unreadableAttributes: readonly AttributeCount[];
}

/** Whether it is known not to run. */
export function hasEnded({ state }: { readonly state: string }): boolean {
  return state === "failed" || state === "gone";
}

/** Whether a server lacks the balancer's checks that another one gets, so its own are a monitor's. */
export function isOnlyMonitored(
  { checker }: Pick<Application, "checker">,
  beside: Pick<Application, "checker">,
): boolean {
  if (!checker || !beside.checker) return false;
  return CHECKERS.indexOf(checker) > CHECKERS.indexOf(beside.checker);
}
