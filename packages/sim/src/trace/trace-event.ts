/** The events of a run as data, for recording and replay. */
import type { EventBody, Millis } from "@session-mesh/core";

/** An event of a node, the network or the run. */
export type TraceEvent =
  | { readonly type: "phase"; readonly phase: "faults" | "heal" | "quiet" | "end" }
  /**
   * A process begins on a machine; `as` is the node's id, `version` its program's, where it is
   * known.
   */
  | {
      readonly type: "node-started";
      readonly node: string;
      readonly as: string;
      readonly version?: string;
    }
  | { readonly type: "node-crashed"; readonly node: string; readonly silent: boolean }
  | { readonly type: "node-draining"; readonly node: string }
  | { readonly type: "node-ended"; readonly node: string }
  | { readonly type: "node-paused"; readonly node: string }
  | { readonly type: "node-resumed"; readonly node: string }
  | { readonly type: "path-cut"; readonly from: string; readonly to: string }
  /** Without `from` and `to`, all paths. */
  | { readonly type: "path-mended"; readonly from?: string; readonly to?: string }
  | { readonly type: "links-reset"; readonly a: string; readonly b: string }
  | {
      readonly type: "frame-sent";
      readonly from: string;
      readonly to: string;
      readonly code: number;
      readonly bytes: number;
    }
  /** An event that a replica emitted. */
  | { readonly type: "event"; readonly node: string; readonly event: EventBody }
  /** A line of the trace, such as a fault. `node` is `-` for the whole cluster. */
  | { readonly type: "note"; readonly node: string; readonly text: string }
  | {
      readonly type: "violation";
      readonly checker: string;
      readonly detail: string;
      readonly values?: Comparison;
    };

/** Two values that a checker found to differ, as text. */
export interface Comparison {
  readonly expected: string;
  readonly seen: string;
}

/** Receives every event of a run, with its true time. */
export type Recorder = (traceEvent: { readonly atMs: Millis } & TraceEvent) => void;
