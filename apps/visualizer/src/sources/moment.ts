/**
 * What the nodes hold at the moment shown. Every sentence that states a result reads it from here,
 * as the table of copies does.
 */
import type { JsonValue, Millis } from "@session-mesh/core";
import {
  isInTransit,
  isLive,
  type NodeViewModel,
  type ViewModel,
  type SessionViewModel,
} from "../model/view-model.js";
import { SETTLED_MS } from "../model/request.js";
import { attributesOf } from "./changes.js";
import type { CopyLook } from "./source.js";

export interface Moment {
  readonly viewModel: ViewModel;
  readonly session: SessionViewModel | undefined;
  /** The session's values, which load a little after the view model changes. */
  readonly copies: readonly CopyLook[];
}

export type Fields = Readonly<Record<string, JsonValue>>;

/** The nodes that have a process, even one that is paused, starting or stopping. */
export function upNodes({ nodes }: ViewModel): NodeViewModel[] {
  return [...nodes.values()].filter(({ state }) => state !== "down");
}

/** Whether the process that ran on a node at that time has ended. */
export function hasEndedSince(
  { nodes }: Pick<ViewModel, "nodes">,
  name: string,
  atMs: Millis,
): boolean {
  const node = nodes.get(name);
  return !node || node.state === "down" || (node.startedAtMs ?? 0) > atMs;
}

/** Undefined if the node is down, lacks the session, or its values are not loaded. */
export function fieldsOn({ viewModel, session, copies }: Moment, node: string): Fields | undefined {
  const isHeld = viewModel.nodes.get(node)?.state !== "down" && isLive(session?.copies.get(node));
  const copy = copies.find((each) => each.node === node && each.status === "found");
  return isHeld && copy ? attributesOf(copy) : undefined;
}

/** The nodes whose copy meets a condition. */
export function nodesWith(moment: Moment, isMet: (fields: Fields) => boolean): string[] {
  return [...moment.viewModel.nodes.keys()].filter((node) => {
    const fields = fieldsOn(moment, node);
    return fields !== undefined && isMet(fields);
  });
}

/** The nodes that are up and have the session. */
export function holdersOf({ viewModel, session }: Moment): string[] {
  return upNodes(viewModel).flatMap(({ name }) => (isLive(session?.copies.get(name)) ? name : []));
}

/** Whether the fingerprints and the loaded values are equal. Missing and ended count as equal. */
export function areEqual(moment: Moment, nodes = upNodes(moment.viewModel)): boolean {
  const prints = nodes.map(({ name }) => moment.session?.copies.get(name) ?? "destroyed");
  const values = moment.copies
    .filter(({ node }) => nodes.some(({ name }) => name === node))
    .filter(({ status }) => ["found", "absent", "expired", "destroyed"].includes(status))
    .map(({ value }) => JSON.stringify(value));
  return new Set(prints).size <= 1 && new Set(values).size <= 1;
}

/** Whether a node has finished starting, and lacks no session that another node has. */
export function hasEverySession(viewModel: ViewModel, name: string): boolean {
  const node = viewModel.nodes.get(name);
  if (node?.state !== "running" || isInTransit(node)) return false;
  const up = upNodes(viewModel);
  return [...viewModel.sessions.values()].every(({ copies, writes }) => {
    // A session that has just begun is still on its way to all nodes alike.
    const fromMs = Math.max(node.startedAtMs ?? 0, viewModel.nowMs - SETTLED_MS);
    const isOnItsWay = writes.length === 1 && writes.every(({ atMs }) => atMs > fromMs);
    return (
      isOnItsWay ||
      copies.get(name) !== undefined ||
      !up.some((each) => isLive(copies.get(each.name)))
    );
  });
}

const LIST = new Intl.ListFormat("en-GB");

/** Such as "n1, n2 and n3". */
export function listText(words: readonly string[]): string {
  return LIST.format(words);
}
