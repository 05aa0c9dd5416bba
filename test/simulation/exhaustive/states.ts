/** The states of a cluster, and the model of the network that leads from one to another. */
import { DEFAULT_LIMITS } from "@session-mesh/core";
import { ABSENT, type Copy, type NodeState } from "./engine.js";
import { nodeName } from "./scopes.js";
import type { Merged, Steps } from "./steps.js";
import type { History } from "./value-laws.js";

export interface State {
  readonly nodes: readonly NodeState[];
  /** The last event on a shortest way to this state, and its node. */
  readonly event?: string;
  readonly node?: number;
  readonly before?: State;
  /** The number of events on that way. */
  readonly length: number;
}

export function emptyState(nodeCount: number): State {
  const nodes = Array.from({ length: nodeCount }, () => ({
    copy: ABSENT,
    firstSeq: 0,
    droppedMs: 0,
  }));
  return { nodes, length: 0 };
}

export function keyOfState({ nodes }: State): string {
  return nodes
    .map(({ copy, firstSeq, droppedMs }) => `${copy.key} ${firstSeq} ${droppedMs}`)
    .join();
}

/** The state after an event on one node. `seq` is the number of a commit, counted from 1. */
export function after(
  before: State,
  node: number,
  event: string,
  { copy, hasDropped }: Merged,
  seq = 0,
): State {
  const was = before.nodes[node]!;
  const firstSeq = hasDropped ? 0 : was.firstSeq || seq;
  const droppedMs = hasDropped && was.firstSeq > 0 ? was.copy.expiresAtMs : was.droppedMs;
  const nodes = before.nodes.with(node, { copy, firstSeq, droppedMs });
  return { nodes, event, node, before, length: before.length + 1 };
}

/** What can happen to a node between two operations. Nothing is used up by being delivered. */
export function eventsOn(
  node: number,
  { nodes }: State,
  history: History,
  steps: Steps,
): [event: string, happen: () => Merged][] {
  const { scope, operations, nowMs } = history;
  const { copy } = nodes[node]!;
  const events: [string, () => Merged][] = [];
  for (const operation of operations) {
    const { number, item } = operation;
    // A node sends no change of a session that it has dropped since.
    const author = nodes[operation.node]!;
    const isCommit = item.kind === "delta" && item.commit !== undefined;
    const isSent = isCommit
      ? author.firstSeq > 0 && number + 1 >= author.firstSeq
      : author.copy !== ABSENT;
    if (isSent && operation.node !== node)
      events.push([`gets change ${number}`, () => steps.merge(copy, operation, nowMs)]);
    if (scope.hasOldCopies)
      events.push([
        `gets the copy from change ${number}`,
        () => steps.merge(copy, operation.copy, nowMs),
      ]);
  }
  for (const [from, sender] of nodes.entries()) {
    if (from !== node)
      events.push([
        `gets the copy of ${nodeName(from)}`,
        () => steps.merge(copy, sender.copy, nowMs),
      ]);
  }
  const isOver = ({ expiresAtMs }: Copy): boolean =>
    expiresAtMs <= nowMs - DEFAULT_LIMITS.clockMarginMs;
  if (nodes.every((each) => isOver(each.copy)))
    events.push(["drops its expired copy", () => ({ copy: ABSENT, hasDropped: true })]);
  return events;
}

/** The way to a state, in words. */
export function storyOf({ nodes, event, node, before }: State): string[] {
  if (!before || !event) return [];
  const line = node === undefined ? event : `${nodeName(node)} ${event}: ${nodes[node]!.copy.text}`;
  return [...storyOf(before), line];
}
