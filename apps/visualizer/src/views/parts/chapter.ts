/** Suggests the visitor's next step: cut, write on both sides, heal. */
import { isCutLink, sidesOf } from "../../model/sides.js";
import type { LinkViewModel, ViewModel, SessionViewModel } from "../../model/view-model.js";

/** The visitor's progress. */
export type Chapter = "whole" | "leaky" | "parted" | "one-sided" | "diverged" | "healing" | "one";

/** It depends only on the moment, so a shared link and a rewound run have the same one. */
export function chapterOf(viewModel: ViewModel, session: SessionViewModel | undefined): Chapter {
  const { outage } = viewModel;
  if (!outage) return "whole";
  const sides = sidesOf(viewModel);
  const writes = session?.writes.filter(({ atMs }) => atMs >= outage.fromMs) ?? [];
  const hasEndedOn = (node: string): boolean => session?.copies.get(node) === "destroyed";
  if (sides.length > 1) {
    if (!session?.isDiverged) return "parted";
    const hasChanged = (name: string): boolean =>
      hasEndedOn(name) || writes.some(({ node }) => node === name);
    return sides.filter((side) => side.some(hasChanged)).length === 1 ? "one-sided" : "diverged";
  }
  if (cutBetweenRunning(viewModel)) return "leaky";
  const { untilMs = Infinity } = outage;
  const during = writes.filter(({ atMs }) => atMs <= untilMs);
  if (during.length === 0 && ![...viewModel.nodes.keys()].some(hasEndedOn)) return "whole";
  const isHealing = outage.untilMs !== undefined && during.length === writes.length;
  return isHealing && session?.isDiverged ? "healing" : "one";
}

/** A cut link whose two nodes are up. */
export function cutBetweenRunning({ nodes, links }: ViewModel): LinkViewModel | undefined {
  const isUp = (name: string): boolean => nodes.get(name)?.state !== "down";
  return links.find((link) => isCutLink(link) && isUp(link.a) && isUp(link.b));
}

/** Whether a node is cut off from every other one that runs. */
export function isApart({ nodes, links }: ViewModel, node: string): boolean {
  const others = [...nodes.values()].filter(({ name, state }) => name !== node && state !== "down");
  const isCutFrom = (other: string): boolean =>
    links.some((link) => isCutLink(link) && isBetween(link, node, other));
  return others.length > 0 && others.every(({ name }) => isCutFrom(name));
}

export function isBetween({ a, b }: LinkViewModel, one: string, other: string): boolean {
  return (a === one && b === other) || (a === other && b === one);
}
