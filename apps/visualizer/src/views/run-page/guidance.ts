/** The headline of a cluster that the visitor controls: what is true now, and what to try next. */
import type { Idea } from "../../first-visit.js";
import type { ViewModel } from "../../model/view-model.js";
import type { DatedAction } from "../../simulation/plan.js";
import { areEqual, listText, type Moment, upNodes } from "../../sources/moment.js";
import { sidesOf } from "../../model/sides.js";
import { type Chapter, cutBetweenRunning } from "../parts/chapter.js";
import { endText } from "../panels/session/fate.js";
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

export function guidance(moment: Moment, subject: Subject): string {
  const { viewModel } = moment;
  const up = upNodes(viewModel).map(({ name }) => name);
  if (up.length === 0) return `${ALL_DOWN} Click a node to start it.`;
  const absent = absentText(viewModel);
  const end = endText(moment);
  if (end) return `${absent}${end}${logoutText(moment)}`;
  if (up.length === 1) return `${absent}Only ${up[0]} is up, so no session has a second copy.`;
  return `${absent}${pausedSideText(moment) ?? lackingText(moment) ?? chapterText(moment, subject)}`;
}

/** The nodes that take a change, those with a column first. */
export function activeNodes(viewModel: ViewModel, columns: readonly string[]): string[] {
  const active = upNodes(viewModel).flatMap(({ name, state }) => (state === "paused" ? [] : name));
  return [...columns.filter((node) => active.includes(node)), ...active];
}

function chapterText(moment: Moment, { chapter, nodes, requests, idea }: Subject): string {
  const { viewModel } = moment;
  const [first = "", ...others] = activeNodes(viewModel, nodes);
  switch (chapter) {
    case "whole":
      if (idea === "cut")
        return `What happens if the network fails? Cut ${first} off from the others.`;
      return `Try to lose a session: crash a server, or cut ${first} off from the others.`;
    case "leaky": {
      const { a, b } = cutBetweenRunning(viewModel) ?? {};
      return `The link between ${a} and ${b} is cut, but links through other nodes still connect them. Cut those too.`;
    }
    case "parted": {
      const side = sidesOf(viewModel).find((each) => each.includes(first));
      const second = others.find((node) => !side?.includes(node));
      return `${first} and ${second} are cut off from each other. Change the session on both.`;
    }
    case "one-sided":
      return "One side has changed. Change the session on the other side too.";
    case "diverged":
      return "The copies differ: each side keeps working alone. Now heal the network.";
    case "healing":
      return "The network is back, but the copies still differ.";
    case "one":
      return areEqual(moment) ? outcomeText(moment, requests) : copiesText(moment);
  }
}

/** A side on which every node is paused does not work, and takes no change. */
function pausedSideText(moment: Moment): string | undefined {
  const { viewModel } = moment;
  const isPaused = (name: string): boolean => viewModel.nodes.get(name)?.state === "paused";
  const sides = sidesOf(viewModel);
  const paused = sides.filter((side) => side.every(isPaused));
  if (paused.length === sides.length) return "No node answers requests. Click one to resume it.";
  const cut = cutBetweenRunning(viewModel);
  if (paused.length > 0) {
    return `No running node reaches ${listText(paused.flat().toSorted())}. ${copiesText(moment)}`;
  }
  // Other links do not connect two nodes if one of them is paused.
  if (sides.length > 1 || !cut || !(isPaused(cut.a) || isPaused(cut.b))) return undefined;
  return `The link between ${cut.a} and ${cut.b} is cut. ${copiesText(moment)}`;
}

/** In a partition, names the nodes that have no copy to change. A logout is a change. */
function lackingText({ viewModel, session }: Moment): string | undefined {
  const sides = sidesOf(viewModel);
  if (!session || sides.length < 2) return undefined;
  const side = sides.find((each) => each.every((node) => session.copies.get(node) === undefined));
  if (!side) return undefined;
  return `The session is not on ${listText(side)}, and no copy can cross the cut. Heal the network.`;
}

/** Whether a logout has reached every node, after a partition. */
function logoutText({ viewModel, session }: Moment): string {
  const up = upNodes(viewModel);
  if (!viewModel.outage || !up.every(({ name }) => session?.copies.get(name) === "destroyed"))
    return "";
  return ` The logout holds on every ${up.length === viewModel.nodes.size ? "node" : "node that is up"}.`;
}

/** Whether there are several copies, and they are equal. */
export function doCopiesAgree(moment: Moment): boolean {
  const { viewModel, session } = moment;
  const copies = upNodes(viewModel).filter(({ name }) => session?.copies.get(name) !== undefined);
  return copies.length > 1 && areEqual(moment);
}

/** What has become of the changes since the network failed. The copies are equal. */
function outcomeText(moment: Moment, requests: Subject["requests"]): string {
  const { viewModel } = moment;
  const isAll = upNodes(viewModel).length === viewModel.nodes.size;
  const equal = isAll ? "The copies are equal again" : "The remaining copies are equal";
  return `${equal}${(requests && mergeText(moment, requests)) ?? "."}`;
}
