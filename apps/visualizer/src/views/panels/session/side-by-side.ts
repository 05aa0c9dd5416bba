/** Chooses the copies of a session to show side by side by default: those that may differ. */
import { failurePlace } from "../../../model/failure-place.js";
import type { Mark, ViewModel } from "../../../model/view-model.js";
import { upNodes } from "../../../sources/moment.js";

const COLUMNS_MAX = 3;
const LIVE_COLUMNS_MAX = 8;

/**
 * Two nodes, from different sides of the current or the latest partition. A side shows a node that
 * takes changes, if it has one. `own` is the node that runs in this page, if any.
 */
export function facing({ nodes, partition }: ViewModel, own?: string): readonly string[] {
  const up = [...nodes.values()].filter(({ state }) => state !== "down");
  const names = (up.length > 0 ? up : [...nodes.values()])
    .map(({ name }) => name)
    .toSorted((a, b) => Number(b === own) - Number(a === own));
  const isActive = (name: string): boolean => nodes.get(name)?.state !== "paused";
  const speakers = (partition?.sides ?? []).flatMap((side) => {
    const members = names.filter((name) => side.includes(name));
    return members.find(isActive) ?? members[0] ?? [];
  });
  const pair = [...new Set([...names.filter((name) => speakers.includes(name)), ...names])];
  return names.filter((name) => pair.indexOf(name) < 2);
}

/** As many nodes as fit, and among them those that face each other. */
export function widely(viewModel: ViewModel, countMax: number): readonly string[] {
  const up = upNodes(viewModel).map(({ name }) => name);
  const shown = [...new Set([...facing(viewModel), ...up])].slice(0, countMax);
  return up.filter((name) => shown.includes(name));
}

/** All nodes of a live cluster. If they are too many, those that run come first. */
export function liveColumns({ nodes }: ViewModel): readonly string[] {
  const shown = [...nodes.values()]
    .toSorted((a, b) => Number(a.state === "down") - Number(b.state === "down"))
    .slice(0, LIVE_COLUMNS_MAX);
  return [...nodes.values()].flatMap((node) => (shown.includes(node) ? node.name : []));
}

/** The nodes to show for a violation, starting with those that the checker names. */
export function around(violation: Mark, viewModel: ViewModel): readonly string[] {
  const { node } = failurePlace({ detail: violation.text });
  const names = [...viewModel.nodes.keys()];
  const isNamed = (name: string): boolean => new RegExp(`\\b${name}\\b`).test(violation.text);
  const others = names.filter((name) => name !== node);
  others.sort((one, other) => Number(isNamed(other)) - Number(isNamed(one)));
  const shown = others.slice(0, names.length - others.length === 1 ? COLUMNS_MAX - 1 : COLUMNS_MAX);
  return names.filter((name) => name === node || shown.includes(name));
}
