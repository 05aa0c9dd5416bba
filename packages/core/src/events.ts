/**
 * The one vocabulary of what happened in a replica: metrics, logs, the simulator and the visualizer
 * are readers of this union.
 *
 * Events carry no raw session ids or values: sessions are named by their keyed hash, paths by
 * a hash of the path.
 */
import type { Bytes, Millis, NodeId, SessionId, Stamp, WriterId } from "./ids.js";

/** The number of a merge rule, such as `M1`. */
export type Law =
  | "M1"
  | "M2"
  | "M3"
  | "M4"
  | "M5"
  | "M6"
  | "M7"
  | "M8"
  | "M9"
  | "M10"
  | "M11"
  | "M12"
  | "M13";

/** The state of a member, as this node sees it. */
export type MemberState = "alive" | "suspect" | "down" | "left" | "gone";

/** Why a peer was refused or refused us. */
export type RefusalCode =
  | "cluster"
  | "protocol"
  | "clock"
  | "members-full"
  | "node-id"
  | "proof"
  | "id-key";

/** A 64-bit hash of a node's copy of a session. Nodes with equal digests hold equal copies. */
export interface SessionDigest {
  readonly a: number;
  readonly b: number;
}

/** What happened; `atMs` is the node's wall clock. */
export type Event = { readonly atMs: Millis } & EventBody;

/** An {@link Event} without its time. */
export type EventBody =
  | { readonly type: "started"; readonly node: NodeId; readonly writer: WriterId }
  | { readonly type: "stopped" }
  | { readonly type: "link-opened"; readonly peer: NodeId; readonly address: string }
  | { readonly type: "link-closed"; readonly peer: NodeId; readonly reason: string }
  | {
      readonly type: "member-changed";
      readonly member: NodeId;
      readonly incarnation: number;
      readonly from: MemberState | undefined;
      readonly to: MemberState;
      readonly draining: boolean;
      readonly reason: string;
    }
  | { readonly type: "refuted"; readonly incarnation: number; readonly accuser: NodeId }
  | {
      readonly type: "peer-refused";
      readonly address: string;
      readonly code: RefusalCode;
      readonly byPeer: boolean;
      readonly detail: string;
    }
  | { readonly type: "frame-rejected"; readonly peer: NodeId | undefined; readonly reason: string }
  | {
      readonly type: "message-unknown";
      readonly peer: NodeId | undefined;
      readonly messageType: number;
    }
  | {
      /** A linked peer has stopped merging this node's changes, or has resumed. */
      readonly type: "peer-behind";
      readonly peer: NodeId;
      readonly isBehind: boolean;
      /** How many changes it lacks. */
      readonly changes: number;
    }
  | {
      /** No cookie secret of a peer is known here: users are logged out when they change nodes. */
      readonly type: "cookie-secrets-differ";
      readonly peer: NodeId;
    }
  | {
      /** Two live processes have this name, and replace each other's links. */
      readonly type: "node-name-taken";
      readonly member: NodeId;
      /** Where the one is that spoke last. */
      readonly address: string;
    }
  | {
      readonly type: "session-created";
      readonly session: SessionId;
      readonly digest: SessionDigest;
    }
  | {
      readonly type: "session-committed";
      readonly session: SessionId;
      readonly digest: SessionDigest;
      readonly stamp: Stamp;
      readonly rev: number;
      readonly operationCount: number;
      readonly deltaBytes: Bytes;
    }
  | {
      readonly type: "session-touched";
      readonly session: SessionId;
      readonly digest: SessionDigest;
      readonly touchedAtMs: Millis;
    }
  | {
      readonly type: "session-destroyed";
      readonly session: SessionId;
      readonly origin: NodeId | undefined;
      readonly law: "M9" | "M13";
    }
  | {
      /** A user was logged out everywhere (P13): all earlier sessions have ended. */
      readonly type: "user-revoked";
      /** A keyed hash of the user. */
      readonly user: string;
      readonly cutoffMs: Millis;
      /** How many of the sessions held here it ended. */
      readonly destroyedCount: number;
    }
  | {
      readonly type: "session-integrated";
      readonly session: SessionId;
      readonly digest: SessionDigest;
      readonly origin: NodeId;
      readonly path: "push" | "catch-up" | "audit" | "pull" | "join";
      readonly lagMs: Millis;
    }
  | {
      readonly type: "merged";
      readonly session: SessionId;
      readonly law: Law;
      readonly pathHash: string;
      readonly winner: Stamp;
      readonly loser: Stamp;
    }
  | {
      readonly type: "session-collected";
      readonly session: SessionId;
      /** `room`: it had expired, and went early because the node was at a limit. */
      readonly reason: "idle" | "absolute" | "room";
    }
  | { readonly type: "tombstones-collected"; readonly count: number }
  | { readonly type: "session-evicted"; readonly session: SessionId }
  | { readonly type: "limit-refused"; readonly limit: string; readonly value: number }
  | {
      readonly type: "acks-settled";
      readonly wanted: number | "all";
      readonly got: number;
      readonly degraded: boolean;
      readonly waitedMs: Millis;
    }
  | { readonly type: "gap-found"; readonly session: SessionId; readonly peer: NodeId }
  | {
      readonly type: "update-refused";
      readonly peer: NodeId;
      readonly session: SessionId;
      readonly reason: string;
    }
  | {
      readonly type: "catch-up-started";
      readonly peer: NodeId;
      readonly fromSeq: number;
      readonly toSeq: number;
      readonly rung: "deltas" | "states" | "audit";
    }
  | {
      readonly type: "audit-finished";
      readonly peer: NodeId;
      readonly outcome: "equal" | "repaired" | "abandoned" | "incomparable";
      /** How it was found what differs: by a few coded cells, lists of partitions, or not at all. */
      readonly rung: "none" | "cells" | "lists" | "everything";
      readonly sent: number;
      readonly received: number;
      readonly bytes: Bytes;
      readonly tookMs: Millis;
    }
  | {
      /** A node that holds little begins to fetch everything from these members (P9). */
      readonly type: "join-started";
      readonly donors: number;
    }
  | {
      readonly type: "join-progress";
      readonly partitionsDone: number;
      readonly partitionsTotal: number;
      /** Sessions and tombstones received so far, and their bytes, about. */
      readonly sessions: number;
      readonly bytes: Bytes;
      /** Members that are asked at the moment. */
      readonly donors: number;
    }
  | {
      readonly type: "join-finished";
      /** `incomplete`: no donor was left; audits bring the rest. */
      readonly outcome: "complete" | "incomplete";
      readonly sessions: number;
      readonly bytes: Bytes;
      readonly durationMs: Millis;
    }
  | {
      readonly type: "pull-finished";
      readonly session: SessionId;
      readonly outcome: "found" | "absent" | "unknown";
      readonly asked: number;
      readonly tookMs: Millis;
    }
  | {
      /** A request landed here before what its user had seen elsewhere (P5). */
      readonly type: "token-waited";
      readonly session: SessionId;
      readonly outcome: "fresh" | "stale";
      readonly missingCount: number;
      readonly lostCount: number;
      readonly waitedMs: Millis;
    }
  | {
      /** A response was marked as perhaps behind what its user has seen. */
      readonly type: "stale-served";
      readonly session: SessionId;
    }
  | {
      /** A session that may live on an unreachable member: its user got an empty one (P9). */
      readonly type: "miss-incomplete";
      readonly session: SessionId;
    }
  | {
      /** @deprecated It no longer occurs. */
      readonly type: "upgrade-switched";
      readonly isOn: boolean;
      /** The cluster was upgraded, and is not a new one. */
      readonly wasOld: boolean;
    }
  | {
      /**
       * A node returned with a session whose end may have been forgotten. It has `ended` again, or
       * its end is `unproven` and it lives on.
       */
      readonly type: "end-inferred";
      readonly session: SessionId;
      readonly outcome: "ended" | "unproven";
    }
  | {
      /** Writes that were stamped while the clock was ahead have been stamped anew. */
      readonly type: "stamps-repaired";
      readonly sessions: number;
    }
  | { readonly type: "drain-started" }
  | {
      readonly type: "drain-finished";
      readonly confirmed: boolean;
      readonly peers: number;
      readonly soleHeldCount: number;
    }
  | {
      readonly type: "changed-after-headers";
      readonly session: SessionId;
    }
  | {
      /** A node came back with what it had stored. */
      readonly type: "restored";
      readonly sessions: number;
      readonly tombstones: number;
      /** Records that were torn, altered, or of another cluster: left out. */
      readonly damaged: number;
      /** Records of a newer version: left out, and left on the disk. */
      readonly newer: number;
      /** The journal ended in a write that was interrupted, and so never acknowledged. */
      readonly isTorn?: boolean;
    }
  | {
      readonly type: "persisted";
      readonly records: number;
      readonly bytes: Bytes;
      readonly tookMs: Millis;
    }
  | {
      readonly type: "persist-failed";
      readonly reason: string;
      /** Sessions that changed since they were stored. */
      readonly waiting: number;
    }
  | { readonly type: "clock-offset"; readonly offsetMs: Millis; readonly safe: boolean };
