/** The evidence that `/lookup` gathers. */
import type { Bytes, JsonObject, Millis, SessionDescription } from "@session-mesh/core";

/** How many cookies of one header are tried. Up to 28 of them are version cookies. */
export const COOKIES_MAX = 64;

/** A session on one node. */
export interface SessionCopy {
  readonly name: string;
  readonly status: "live" | "expired" | "destroyed";
  readonly createdAtMs?: Millis;
  readonly expiresAtMs?: Millis;
  readonly absoluteExpiresAtMs?: Millis;
  readonly bytes?: Bytes;
  readonly digest?: SessionDescription["digest"];
  readonly value?: JsonObject;
  /** Absent if the end does not depend on an idle time. */
  readonly idleMs?: Millis;
  /** Not every use is stored, so the last one lies between these two times. */
  readonly usedMs?: readonly [Millis, Millis];
  /**
   * `provisional`: it stands in for a copy on an unreachable node (P9). `deleted`: a client has
   * deleted the key. `revoked`: a logout of its user ends it at the next request (P13).
   */
  readonly mark?: "provisional" | "deleted" | "revoked";
  /** For a tombstone: when the session got a new id. */
  readonly replacedAtMs?: Millis;
  /** For any other tombstone. If a node was not in sync, it is postdated, even into the future. */
  readonly datedMs?: Millis | undefined;
}

/**
 * What keeps the session. It decides what a tombstone proves: `MeshStore` and the clients of a
 * sidecar's plain keys end a session in the same way at a login and at a logout.
 */
export type Keeper = "tomcat" | "sign-on" | "adapter" | "store" | "key";

/** One session as its user knows it. A sidecar can store it under several names. */
export interface Subject {
  readonly names: readonly string[];
  readonly keeper?: Keeper | undefined;
  readonly application?: string | undefined;
  /** Only if this cluster has signed the id. */
  readonly issuedAtMs?: Millis | undefined;
  /** The id may be much older than `issuedAtMs`. */
  readonly mayBeOlder?: boolean;
  /** The stored session has kept its name at a change of its id, and now belongs to another cookie. */
  readonly isReplaced?: boolean;
}

/** What the asked node knows besides the copies. */
export interface Background {
  readonly by: "cookie" | "user" | "name";
  readonly nowMs: Millis;
  readonly subjects: readonly Subject[];
  /** Whether an id without the cluster's signature can be one of its sessions. */
  readonly mayBeUnsigned: boolean;
  /** The cookie has an id of the cluster's form, but none of its secrets has signed it. */
  readonly hasOwnForm: boolean;
  /** The applications of Tomcat that were searched. Absent in a Node app. */
  readonly applications?: readonly string[] | undefined;
  /** The nodes have no data from before this time. */
  readonly beganAtMs: Millis;
  readonly logoutsRememberedMs: Millis;
  /** How long an expired session is kept at least. */
  readonly expiredKeptMs: Millis;
  /** By how much a tombstone is postdated for a node that is not in sync. */
  readonly postdatedMs: Millis;
}

/** The answer of `/lookup`. A peer without `sessions` did not answer. */
export interface Lookup {
  readonly node: string;
  /** May exceed the number of sessions that are listed. */
  readonly count: number;
  readonly sessions: readonly SessionCopy[];
  readonly peers: readonly {
    readonly node: string;
    readonly sessions?: readonly SessionCopy[] | undefined;
  }[];
  readonly background: Background;
}
