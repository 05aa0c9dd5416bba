/** The state at one moment: nodes, links, and each node's copy of each session. */
import type { Law, MemberState, Millis, SessionDescription, Stamp } from "@session-mesh/core";

/** One node, as it and its peers report it. */
export interface NodeViewModel {
  /** The machine's name. */
  readonly name: string;
  /** The process's name in the mesh. It may change with a restart. */
  readonly id: string;
  readonly state: "running" | "draining" | "paused" | "down";
  /** How the others see it, by their names. */
  readonly seenBy: ReadonlyMap<string, MemberState>;
  readonly incarnation: number;
  readonly version: string;
  /** The writer ids of the processes that ran there, oldest first. */
  readonly writers: readonly number[];
  /** Which of its sessions the page knows. Of a node that only its peers report on: none. */
  readonly known: "all" | "changed" | "none";
  /** How many live sessions it has reported last. */
  readonly sessionCount?: number | undefined;
  /** The page has tried to read it, and has got no answer. */
  readonly isSilent?: boolean;
  /** It is down after an orderly shutdown. */
  readonly hasLeft?: boolean;
  /** The page cannot read it, but it answered when a peer last asked for its copies. */
  readonly isAsked?: boolean;
  /** It has started, and is still fetching the sessions. */
  readonly isLoading?: boolean;
  /** Its deploy has not begun. It waits for these nodes, or with none for a ready node in reach. */
  readonly deployWaitsFor?: readonly string[] | undefined;
  /** No node answers the page, so whether this one runs is unknown. */
  readonly isUnknown?: boolean;
  /** When its latest process started, if the page saw that. */
  readonly startedAtMs?: Millis;
}

/** Whether a node is between two states, so that its copies say nothing about agreement. */
export function isInTransit({ state, isLoading }: NodeViewModel): boolean {
  return state === "draining" || (state !== "down" && isLoading === true);
}

/** Whether a member may hold copies of which the page hears nothing, as behind a cut. */
export function isUnheard(node: NodeViewModel): boolean {
  const { known, isAsked, isUnknown, state, seenBy, hasLeft } = node;
  if (isUnknown) return true;
  if (known !== "none") return false;
  if (state !== "down") return !isAsked;
  return !hasLeft && [...seenBy.values()].some((seen) => seen !== "gone");
}

/** The link between two nodes; `a` sorts before `b`. */
export interface LinkViewModel {
  readonly a: string;
  readonly b: string;
  readonly isOpen: boolean;
  /** Nothing passes from `a` to `b`, or from `b` to `a`. */
  readonly isCut: readonly [ab: boolean, ba: boolean];
  /** When it was last cut. */
  readonly cutAtMs?: Millis;
  /** Recent frames to animate, oldest first. */
  readonly frames: readonly {
    readonly atMs: Millis;
    readonly isFromA: boolean;
    readonly bytes: number;
  }[];
  /** The latest messages that concern sessions, oldest first. */
  readonly messages: readonly MessageViewModel[];
}

/** A message whose purpose is known. */
export interface MessageViewModel {
  readonly atMs: Millis;
  readonly isFromA: boolean;
  readonly label: string;
  /** Undefined for a request for missed changes, which names no session. */
  readonly session: string | undefined;
}

/** What a node holds of a session: a fingerprint, or how it ended. */
export type Copy = string | "destroyed" | undefined;

export function isLive(copy: Copy): boolean {
  return copy !== undefined && copy !== "destroyed";
}

/** Whether the page can tell what a node holds of a session, be it nothing. */
export function isCopyKnown({ known }: Pick<NodeViewModel, "known">, copy: Copy): boolean {
  return known === "all" || copy !== undefined;
}

/** The fingerprint of a copy with that digest. */
export function fingerhashOf({ a, b }: SessionDescription["digest"]): string {
  return `${a.toString(36)}.${b.toString(36)}`;
}

/** A write, with its author and clock. */
export interface WriteViewModel {
  readonly atMs: Millis;
  readonly node: string;
  readonly stamp: Stamp;
  /** The writer's count of commits to this session. */
  readonly rev: number;
  readonly operations: number;
}

/** Two concurrent writes, the winner, and the merge rule that chose it. */
export interface MergeViewModel {
  readonly atMs: Millis;
  readonly node: string;
  readonly law: Law;
  readonly winner: Stamp;
  readonly loser: Stamp;
}

/** One session on all nodes. */
export interface SessionViewModel {
  readonly id: string;
  readonly copies: ReadonlyMap<string, Copy>;
  readonly isDiverged: boolean;
  readonly changedAtMs: Millis;
  /** How it has ended on some node. */
  readonly end?: "logout" | "expiry" | undefined;
  /** A request has created it anew after its last copy was gone. */
  readonly isRecreated?: boolean;
  /** The last copy that all running nodes had, and since when. */
  readonly agreed?: { readonly copy: string; readonly atMs: Millis };
  /** The latest, oldest first. */
  readonly writes: readonly WriteViewModel[];
  readonly merges: readonly MergeViewModel[];
}

/** The sessions that a running node holds. Ended ones stay in the view model for a while. */
export function heldSessions({ sessions, nodes }: ViewModel): SessionViewModel[] {
  const heard = [...nodes.values()].filter((node) => node.state !== "down" && !isUnheard(node));
  return [...sessions.values()].filter(({ copies }) =>
    heard.some(({ name }) => (copies.get(name) ?? "destroyed") !== "destroyed"),
  );
}

/**
 * The largest count of live sessions that a running node has reported. A fingerprint does not show
 * that a key is deleted or a session has expired, so the page may hold more.
 */
export function reportedCount({ nodes }: ViewModel): number | undefined {
  const running = [...nodes.values()].filter(({ state }) => state !== "down");
  const counts = running.flatMap(({ sessionCount }) => sessionCount ?? []);
  return counts.length > 0 ? Math.max(...counts) : undefined;
}

/** A label on the timeline. */
export interface Mark {
  readonly atMs: Millis;
  readonly kind: "fault" | "deploy" | "heal" | "violation";
  /** What a checker compared. */
  readonly values?: { readonly expected: string; readonly seen: string };
  /** It began at an unknown time before `atMs`. */
  readonly isEarlier?: boolean;
  readonly text: string;
}

/** What is plotted, a value for each step of time. */
export interface Series {
  readonly stepMs: Millis;
  /** The middle of each step. */
  readonly atMs: readonly Millis[];
  /** Null while the copies of some node are unknown, and no others differ. */
  readonly diverged: readonly (number | null)[];
  readonly bytes: readonly number[];
  /** The time from a write until other nodes show it; null if nothing arrived. */
  readonly lagP50Ms: readonly (number | null)[];
  readonly lagP99Ms: readonly (number | null)[];
}

/** The sides of a partition, and the sessions that differ between them. */
export interface Partition {
  readonly sides: readonly (readonly string[])[];
  readonly sessions: ReadonlyMap<string, SessionViewModel>;
  /** When it ended. The sessions are those of that moment. */
  readonly untilMs?: Millis;
}

export interface ViewModel {
  readonly nowMs: Millis;
  readonly nodes: ReadonlyMap<string, NodeViewModel>;
  readonly links: readonly LinkViewModel[];
  readonly sessions: ReadonlyMap<string, SessionViewModel>;
  readonly divergedCount: number;
  /** When the oldest of those differences began. */
  readonly divergedSinceMs?: Millis | undefined;
  /** The latest time during which some link was cut. It has no end while one is. */
  readonly outage?: { readonly fromMs: Millis; readonly untilMs?: Millis } | undefined;
  /** The current partition, or else the latest. */
  readonly partition?: Partition | undefined;
  readonly marks: readonly Mark[];
  readonly series: Series;
  /** The promise that was broken, if one was. */
  readonly violation:
    | { readonly atMs: Millis; readonly checker: string; readonly detail: string }
    | undefined;
}

/** Drops what the nodes said last. A pause is known from the demo's supervisor. */
export function withNodesUnknown(viewModel: ViewModel): ViewModel {
  const nodes = [...viewModel.nodes].map(([name, node]): [string, NodeViewModel] => [
    name,
    { ...node, isUnknown: true, state: node.state === "paused" ? "paused" : "down" },
  ]);
  const links = viewModel.links.map((link) => ({ ...link, isOpen: false }));
  return { ...viewModel, nodes: new Map(nodes), links };
}
