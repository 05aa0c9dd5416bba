/** A node of another version: its replica, and how its frames are translated. */

import type { diff, Replica, ReplicaConfig, Runtime } from "@session-mesh/core";

/** The version of one node. */
export interface Dialect {
  /** Its replica. @default that of this build */
  readonly Replica?: new (config: ReplicaConfig, runtime: Runtime) => Replica;
  /** Its `diff`, which scenarios need for what its replica reads. @default that of this build */
  readonly diff?: typeof diff;
  /** Its way to compute digests. @default 1, that of this build */
  readonly digestVersion?: number;
  /** The frames that are sent in place of one frame of its replica. */
  said(frame: Uint8Array): readonly Uint8Array[];
  /** What its replica receives in place of a frame that arrived. */
  heard(frame: Uint8Array): Uint8Array;
}
