/** Everything from which a node's problems follow. */
import type { Limits, Millis, Refusal, ReplicaHealth } from "@session-mesh/core";
import type { OwnAilments } from "./process-monitor.js";
import type { Machine } from "./machines.js";
import type { Condition } from "./peer-conditions.js";
import type { Symptom } from "./symptoms.js";

/** A node at one moment. */
export interface NodeState {
  readonly health: ReplicaHealth;
  readonly limits: Limits;
  readonly isAlive: boolean;
  readonly isLeaving: boolean;
  /** It started less than `joinGraceMs` ago. */
  readonly isJoining: boolean;
  /** Why the node is not ready. Empty when it is. */
  readonly obstacles: readonly string[];
  /** Where it stores sessions, and why that fails. */
  readonly place: string;
  readonly disk: { readonly place: string; readonly reason: string } | undefined;
  readonly ailments: OwnAilments;
  /** What this node says about itself, and what each linked peer says. */
  readonly condition: Condition;
  readonly conditions: ReadonlyMap<string, Condition>;
  readonly machines: readonly Machine[];
  /** The seeds that nobody configured: this node met a peer there in an earlier run. */
  readonly remembered: readonly string[];
  readonly refusals: readonly Refusal[];
  /** Why each address did not answer. */
  readonly unreached: ReadonlyMap<string, string>;
  readonly symptoms: readonly Symptom[];
  /** The limits that were reported as near a moment ago. */
  readonly nearLimits: readonly string[];
  readonly nowMs: Millis;
}
