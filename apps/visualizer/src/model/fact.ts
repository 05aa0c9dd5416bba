/** The events that every source emits, stamped with the source's own time. */
import type { Millis } from "@session-mesh/core";
import type { TraceEvent } from "@session-mesh/sim";

export type Fact = { readonly atMs: Millis } & StreamEvent;

/** A fact without its time. */
export type StreamEvent =
  | TraceEvent
  | Forgetting
  | Unread
  | Unlisted
  | Counted
  | Loading
  | Compared
  | FoundCopies
  | DeployWait;

/** A node has compared some sessions with its peers. Those not in `peers` did not answer. */
export interface Compared {
  readonly type: "copies-compared";
  readonly node: string;
  readonly peers: readonly string[];
  readonly sessions: readonly {
    readonly id: string;
    readonly own: string;
    /** In the order of `peers`. */
    readonly theirs: readonly string[];
    /** The peers whose copy differs. */
    readonly unequal: readonly string[];
  }[];
}

/** A search has found a session. A missing copy counts as `destroyed`, as in a comparison. */
export interface FoundCopies {
  readonly type: "copies-found";
  readonly id: string;
  readonly copies: readonly (readonly [node: string, copy: string])[];
}

/** A node does not answer the page. Only its peers can tell whether it runs. */
interface Unread {
  readonly type: "node-unread";
  readonly node: string;
}

/** A node holds too many sessions to list them, so the page learns only of those that change. */
interface Unlisted {
  readonly type: "node-unlisted";
  readonly node: string;
}

/** A node has reported how many live sessions it holds. Over WebRTC, the page cannot ask. */
interface Counted {
  readonly type: "node-counted";
  readonly node: string;
  readonly sessionCount: number;
}

/** A live node's status says whether it is still fetching the sessions. */
interface Loading {
  readonly type: "node-loading";
  readonly node: string;
  readonly isLoading: boolean;
}

/** A simulated deploy has to wait, waits for something else now, or no longer waits. */
interface DeployWait {
  readonly type: "deploy-waits";
  readonly node: string;
  readonly waitsFor: readonly string[] | undefined;
}

/** Removes a node that is down and will not return. */
interface Forgetting {
  readonly type: "node-forgotten";
  readonly node: string;
}
