/** A node of another version: its replica, and how its frames are translated. */

import type { diff, Replica, ReplicaConfig, Runtime } from "@session-mesh/core";

/** The speech of one node. */
export interface Dialect {
  /** Its replica. @default that of this build */
  readonly Replica?: new (config: ReplicaConfig, runtime: Runtime) => Replica;
  /** Its `diff`, which scenarios need for what its replica reads. @default that of this build */
  readonly diff?: typeof diff;
  /** Its way to compute digests. @default 1, that of this build */
  readonly digestVersion?: number;
  /** What goes out, in this order, in place of one frame of its replica. */
  said(frame: Uint8Array): readonly Uint8Array[];
  /** What its replica hears in place of a frame that arrived. */
  heard(frame: Uint8Array): Uint8Array;
}
