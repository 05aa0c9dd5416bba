/** The headline of a cluster that the visitor controls: what is true now, and what to try next. */
import type { Idea } from "../../first-visit.js";
import type { DatedAction } from "../../simulation/plan.js";
import { areEqual, holdersOf, listText, type Moment, upNodes } from "../../sources/moment.js";
import { type Chapter, cutBetweenRunning, sidesOf } from "../parts/chapter.js";
import { mergeText } from "./merge-outcome.js";
import { absentText, ALL_DOWN, copiesText } from "./state.js";

interface Subject {
  readonly chapter: Chapter;
  /** The nodes whose copies stand side by side. */
  readonly nodes: readonly string[];
  /** The visitor's requests to the session, if the page knows them. */
  readonly requests: readonly DatedAction[] | undefined;
  readonly idea: Idea | undefined;
}

export function guidance(moment: Moment, { chapter, nodes, requests, idea }: Subject): string {
  const { viewModel, session } = moment;
  const up = upNodes(viewModel).map(({ name }) => name);
  const [first, ...others] = [...nodes.filter((node) => up.includes(node)), ...up];
  if (first === undefined) return `${ALL_DOWN} Click a node to start it.`;
  if (up.length === 1) return `Only ${first} is up, so no session has a second copy.`;
  const absent = absentText(viewModel);
  const lacking = lackingText(moment);
  if (lacking) return `${absent}${lacking}`;
  switch (chapter) {
    case "whole":
      if (session && holdersOf(moment).length === 0) return `${absent}${copiesText(moment)}`;
      if (idea === "cut")
        return `${absent}What happens if the network fails? Cut ${first} off from the others.`;
      return `${absent}Try to lose a session: crash a server, or cut ${first} off from the others.`;
    case "leaky": {
      const { a, b } = cutBetweenRunning(viewModel) ?? {};
      return `${absent}The link between ${a} and ${b} is cut, but links through other nodes still connect them. Cut those too.`;
    }
    case "parted": {
      const side = sidesOf(viewModel).find((each) => each.includes(first));
      const second = others.find((node) => !side?.includes(node));
      return `${absent}${first} and ${second} are cut off from each other. Change the session on both.`;
    }
    case "one-sided":
      return "One side has changed. Change the session on the other side too.";
    case "diverged":
      return "The copies differ: each side keeps working alone. Now heal the network.";
    case "healing":
      return `${absent}The network is back, but the copies still differ.`;
    case "one":
      return `${absent}${areEqual(moment) ? outcomeText(moment, requests) : copiesText(moment)}`;
  }
}

/** In a partition, names the nodes that have no copy to change. A logout is a change. */
function lackingText(moment: Moment): string | undefined {
  const { viewModel, session } = moment;
  const sides = sidesOf(viewModel);
  if (!session || sides.length < 2) return undefined;
  if (holdersOf(moment).length === 0) return `The network is cut. ${copiesText(moment)}`;
  const side = sides.find((each) => each.every((node) => session.copies.get(node) === undefined));
  if (!side) return undefined;
  return `The session is not on ${listText(side)}, and no copy can cross the cut. Heal the network.`;
}

/** Whether there are several copies, and they are equal. */
export function doCopiesAgree(moment: Moment): boolean {
  const { viewModel, session } = moment;
  const copies = upNodes(viewModel).filter(({ name }) => session?.copies.get(name) !== undefined);
  return copies.length > 1 && areEqual(moment);
}

/** What has become of the changes since the network failed. The copies are equal. */
function outcomeText(moment: Moment, requests: Subject["requests"]): string {
  const { viewModel, session } = moment;
  const up = upNodes(viewModel);
  const isAll = up.length === viewModel.nodes.size;
  if (up.every(({ name }) => session?.copies.get(name) === "destroyed")) {
    return `The logout holds on every ${isAll ? "node" : "node that is up"}.`;
  }
  if (holdersOf(moment).length === 0) return copiesText(moment);
  const equal = isAll ? "The copies are equal again" : "The remaining copies are equal";
  return `${equal}${(requests && mergeText(moment, requests)) ?? "."}`;
}
