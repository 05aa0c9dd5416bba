/** The headline of a run that the visitor watches: a story, or a recording. */
import { heldSessions, type ViewModel } from "../../model/view-model.js";
import type { DatedAction } from "../../simulation/plan.js";
import { areEqual, holdersOf, listText, type Moment, upNodes } from "../../sources/moment.js";
import { captionOf, isAsWritten, type Story } from "../../stories/story.js";
import { cutBetweenRunning } from "../parts/chapter.js";

export const ALL_DOWN = "All nodes are down. Without storage, that loses the sessions.";

/** The story's caption, or what is true instead. */
export function storyText(story: Story, moment: Moment, done: readonly DatedAction[]): string {
  return isAsWritten(story, done, moment.viewModel.nowMs)
    ? captionOf(story, moment) || stateText(moment)
    : `You have changed the story. ${stateText(moment)}`;
}

function stateText(moment: Moment): string {
  const { viewModel } = moment;
  if (upNodes(viewModel).length === 0) return ALL_DOWN;
  const cut = cutBetweenRunning(viewModel) ? "The network is cut. " : "";
  return `${absentText(viewModel)}${cut}${copiesText(moment)}`;
}

/** A sentence each for the nodes that are down and paused, with a space after it. */
export function absentText({ nodes }: ViewModel): string {
  const sentences = ["down", "paused"].map((wanted) => {
    const names = [...nodes.values()].flatMap(({ name, state }) => (state === wanted ? name : []));
    if (names.length === 0) return "";
    return `${listText(names)} ${names.length === 1 ? "is" : "are"} ${wanted}. `;
  });
  return sentences.join("");
}

export function copiesText(moment: Moment): string {
  const holders = holdersOf(moment);
  if (holders.length === 0) return "No running node has the session.";
  if (holders.length === 1) return `Only ${holders[0]} has the session.`;
  return areEqual(moment) ? `The ${holders.length} copies are equal.` : "The copies differ.";
}

/** All sessions of a recording. */
export function clusterText(viewModel: ViewModel): string {
  const up = upNodes(viewModel);
  if (up.length === 0) return "All nodes are down.";
  const running = absentText(viewModel) || `All ${up.length} nodes run. `;
  const differing = heldSessions(viewModel).filter(
    (session) => !areEqual({ viewModel, session, copies: [] }),
  );
  if (cutBetweenRunning(viewModel)) {
    return `${running}The network is cut. Sessions that differ: ${differing.length}.`;
  }
  if (differing.length > 0) return `${running}Sessions that differ: ${differing.length}.`;
  return `${running}Every session is the same ${up.length === viewModel.nodes.size ? "everywhere" : "on the nodes that are up"}.`;
}
