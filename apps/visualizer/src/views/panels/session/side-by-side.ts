/** Chooses the copies of a session to show side by side by default: those that may differ. */
import { failureSite } from "../../../model/failure-site.js";
import type { Mark, ViewModel } from "../../../model/view-model.js";
import { sidesOf } from "../../parts/chapter.js";

const COLUMNS_MAX = 3;
const LIVE_COLUMNS_MAX = 8;

/**
 * One running node from each side of a partition. The choice stays until the sides change. `own` is the
 * node that runs in this page, if any.
 */
export function facing(
  viewModel: ViewModel,
  before: readonly string[],
  own?: string,
): readonly string[] {
  const running = [...viewModel.nodes.values()].filter(({ state }) => state !== "down");
  const all = (running.length > 0 ? running : [...viewModel.nodes.values()]).map(
    ({ name }) => name,
  );
  const names = [...all.filter((name) => name === own), ...all.filter((name) => name !== own)];
  const sides = sidesOf(viewModel);
  const sideOf = (node: string | undefined): number =>
    sides.findIndex((side) => node !== undefined && side.includes(node));
  const [one, other] = before;
  const areThere = before.length > 1 && before.every((node) => names.includes(node));
  if (areThere && (sides.length < 2 || sideOf(one) !== sideOf(other))) return before;
  if (sides.length < 2) return names.slice(0, 2);
  const first = names.find((name) => sideOf(name) >= 0);
  const second = names.find((name) => sideOf(name) >= 0 && sideOf(name) !== sideOf(first));
  return names.filter((name) => name === first || name === second);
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
  const { node } = failureSite({ detail: violation.text });
  const names = [...viewModel.nodes.keys()];
  const isNamed = (name: string): boolean => new RegExp(`\\b${name}\\b`).test(violation.text);
  const others = names.filter((name) => name !== node);
  others.sort((one, other) => Number(isNamed(other)) - Number(isNamed(one)));
  const shown = others.slice(0, names.length - others.length === 1 ? COLUMNS_MAX - 1 : COLUMNS_MAX);
  return names.filter((name) => name === node || shown.includes(name));
}
