/** The views' interface to a simulation, a recording, a live cluster or a room. */
import type { JsonValue, Millis } from "@session-mesh/core";
import type { DemoProgress } from "../model/demo-progress.js";
import type { DeployLog } from "../model/deploy-log.js";
import type { Fact } from "../model/fact.js";
import type { Health, Verdict } from "../model/health.js";
import type { Mark } from "../model/view-model.js";
import type { Found, Query } from "./lookup.js";

/** An action of the visitor. A source lists those that it supports in `actions`. */
export type Action =
  | { readonly do: "cut" | "mend"; readonly a: string; readonly b: string }
  | { readonly do: "heal" | "add" }
  | { readonly do: "kill" | "start" | "pause" | "resume" | "deploy"; readonly node: string }
  /** Cuts the node off from all others, including future ones, or reconnects it. */
  | { readonly do: "mute" | "unmute"; readonly node: string }
  /** Each group reaches only itself. */
  | { readonly do: "part"; readonly groups: readonly (readonly string[])[] }
  /** Sets attributes of a session, and creates it if needed. Null deletes an attribute. */
  | {
      readonly do: "write";
      readonly node: string;
      readonly session: string;
      readonly patch: Readonly<Record<string, JsonValue>>;
    }
  | {
      readonly do: "push";
      readonly node: string;
      readonly session: string;
      readonly list: string;
      readonly item: JsonValue;
    }
  | { readonly do: "log-out"; readonly node: string; readonly session: string }
  | { readonly do: "network"; readonly latencyMs: number; readonly lossRate: number }
  /** How far a machine's clock is ahead of the true time. */
  | { readonly do: "clock"; readonly node: string; readonly aheadMs: Millis }
  /** Sets the number of simulated users. */
  | { readonly do: "users"; readonly count: number };

/** What happened since the last batch; at most one a frame. */
export interface Batch {
  readonly nowMs: Millis;
  readonly facts: readonly Fact[];
  readonly isLast?: boolean;
  /** The present state of a live cluster, and its own lines for the timeline. */
  readonly live?: {
    readonly health: Health;
    /** `none` over WebRTC, which carries no verdict; undefined while it is unknown. */
    readonly verdict: Verdict | "none" | undefined;
    /** The admin servers that the page's address names, and that have never answered. */
    readonly unanswered: readonly string[];
    readonly marks: readonly Mark[];
    readonly deploys: DeployLog;
    readonly demo: DemoProgress | undefined;
  };
  /** The share of a shared run that has been replayed, until its moment is reached. */
  readonly openedShare?: number;
  /** Why a change of the visitor was not made. */
  readonly refusal?: string | undefined;
  /** The moment at which to start showing a finished run. Default: the present. */
  readonly showFromMs?: Millis;
  /** Readable names for the hashes of sessions and paths, if known. */
  readonly names?: Readonly<Record<string, string>>;
}

/** One node's copy of a session. */
export interface CopyLook {
  readonly node: string;
  /**
   * `hidden`: the node does not reveal values. `unseen`: they were not fetched at the time.
   * `unknown`: the page cannot read the node.
   */
  readonly status:
    | "found"
    | "absent"
    | "expired"
    | "destroyed"
    | "unreachable"
    | "hidden"
    | "unseen"
    | "unknown";
  /** Its node is paused, so the copy cannot change. */
  readonly isPaused?: boolean;
  /** For `unseen`: how far the replay has come that will bring the values, from 0 to 1. */
  readonly replayedShare?: number;
  readonly value?: JsonValue;
  readonly expiresAtMs?: Millis;
  /** The fingerprint of the copy, if the source knows it. */
  readonly fingerprint?: string;
  /** Writer and count of commits, flat. */
  readonly revisions?: readonly number[];
}

export interface LookBack {
  /** From 0 to 1. */
  readonly replayedShare: number;
  /** Empty until the replay has reached the moment. */
  readonly copies: readonly CopyLook[];
}

export interface Source {
  readonly kind: "simulated" | "replay" | "live" | "room";
  /** The node that runs in this page, for a room. */
  readonly ownNode?: string;
  /** The supported actions. The page shows controls only for these. */
  readonly actions: ReadonlySet<Action["do"]>;
  /** Starts to emit batches. */
  start(receive: (batch: Batch) => void): void;
  act(action: Action): void;
  /** Sets the speed: 0 pauses, and 1 is real time. Live sources ignore it. */
  setPace(pace: number): void;
  /** A session on every node that is reached. */
  look(session: string): Promise<readonly CopyLook[]>;
  /** Finds sessions on every node, where the source can. */
  search?(query: Query): Promise<Found>;
  /** Like `look` for a past moment, if the source can replay. Each call continues the replay. */
  lookBack?(session: string, atMs: Millis): Promise<LookBack>;
  /** A link to this moment of the run, if the source supports links. */
  readonly address: (atMs: Millis) => string | undefined;
  stop(): void;
}
