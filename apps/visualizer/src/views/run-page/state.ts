/** The headline of a run that the visitor watches: a story, or a recording. */
import { heldSessions, type ViewModel } from "../../model/view-model.js";
import type { DatedAction } from "../../simulation/plan.js";
import { areEqual, holdersOf, listText, type Moment, upNodes } from "../../sources/moment.js";
import { captionOf, isAsWritten, type Story } from "../../stories/story.js";
import { endText } from "../panels/session/fate.js";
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

/** A sentence each for the nodes that are down, paused or waiting, with a space after it. */
export function absentText(viewModel: ViewModel): string {
  const { nodes } = viewModel;
  const sentences = ["down", "paused"].map((wanted) => {
    const names = [...nodes.values()].flatMap(({ name, state }) => (state === wanted ? name : []));
    if (names.length === 0) return "";
    return `${listText(names)} ${names.length === 1 ? "is" : "are"} ${wanted}. `;
  });
  return sentences.join("") + waitingText(viewModel);
}

/** Why the next deploy has not begun, with a space after it. Empty if none waits. */
export function waitingText({ nodes }: ViewModel): string {
  const waiting = [...nodes.values()].filter(({ deployWaitsFor }) => deployWaitsFor);
  const busy = waiting[0]?.deployWaitsFor;
  if (!busy) return "";
  const names = waiting.flatMap(({ name, deployWaitsFor }) =>
    deployWaitsFor?.join() === busy.join() ? name : [],
  );
  const until =
    busy.length === 0
      ? "another server is ready and in reach"
      : `${listText(busy)} ${busy.length === 1 ? "is" : "are"} ready`;
  return `The deploy of ${listText(names)} waits until ${until}. `;
}

export function copiesText(moment: Moment): string {
  const holders = holdersOf(moment);
  if (holders.length === 0) return endText(moment) ?? "No running node has the session.";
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
