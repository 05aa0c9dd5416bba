/** What is known of one session: its times, its writes and their holders. */
import type { Hlc, Millis, SessionId, VersionVector } from "@session-mesh/core";
import type { NodePort } from "../users/node-port.js";

/** What is known of one session's times, all by the clocks of the nodes that marked them. */
export interface Times {
  /** The latest end of a quantum that a touch may have marked, acknowledged or not. */
  touchedAtMsMax: Millis;
  createdAtMsMin: Millis;
  createdAtMsMax: Millis;
  idleMsMin: Millis;
  idleMsMax: Millis;
  readonly absoluteMs: Millis;
  /** It may be over while it is watched, whatever its users do. */
  readonly isShort: boolean;
  /** Someone dropped it, rightly. */
  isCollected: boolean;
}

/** What a write should have left behind in the session. */
export type Trace =
  | { readonly kind: "mark"; readonly name: string }
  | { readonly kind: "push"; readonly value: string }
  | { readonly kind: "increment"; readonly by: number }
  | { readonly kind: "touch" }
  /** What a newer version wrote, which no reader of this one shows. */
  | { readonly kind: "unknown"; readonly mark: string; readonly number: number };

/** What a write says of its session's lifetime: every write is a touch. */
export interface Mark {
  /** When it was made, by the clock of its node. */
  readonly markedMs: Millis;
  /** The stand-ins that its node held then: it is a touch of the latest of them, and of none before. */
  readonly follows: readonly StandIn[];
}

/** An acknowledged write. */
export interface Write extends Mark {
  readonly trace: Trace;
  /** When its user heard that it is kept, in true time. */
  readonly acknowledgedAtMs: Millis;
  readonly holders: Set<NodePort>;
}

/** A session that was begun under an id that may live elsewhere (P9). */
export interface StandIn {
  /** The revision that began it, and its clock. */
  readonly began: VersionVector;
  readonly since: Hlc;
  /** When, by its node's time. */
  readonly atMs: Millis;
  /** What had been written before and had ended by then, whatever clock is asked. */
  readonly ended: readonly Write[];
}

/** Everything known of one session. */
export interface SessionRecord {
  readonly session: SessionId;
  /** When its id was made; undefined for ids that do not say. */
  readonly bornAtMs: Millis | undefined;
  readonly times: Times;
  readonly writes: Write[];
  readonly standIns: StandIn[];
  /** All increments that any node committed, acknowledged or not: no counter may exceed them. */
  incrementsTried: number;
  /** Someone asked for its end; whatever was written may die with it. */
  isDestroyTried: boolean;
  /** A user logged out of it, and was answered. */
  isLogoutAnswered: boolean;
  /** How many nodes ended it, each by itself. */
  endCount: number;
  /** When each run last dropped its expired copy, in true time. */
  readonly collectedAtMs: Map<NodePort, Millis>;
  /** The runs known to have learned of its destruction. */
  readonly destroyedOn: Set<NodePort>;
  /** The runs that held an acknowledged destruction. */
  readonly destroyHolders: Set<NodePort>;
  /** When it was regenerated under another id, by the clocks of the nodes that did it. */
  readonly regenerations: Regeneration[];
}

/** An end that says that its session lives on under another id (M13). */
export interface Regeneration {
  readonly atMs: Millis;
  /** The runs known to hold it; empty until it is acknowledged. */
  holders: ReadonlySet<NodePort>;
}
