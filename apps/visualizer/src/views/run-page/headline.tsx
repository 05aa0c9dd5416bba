/** The headline: a story's caption, or what has just happened and what to try next. */
import type { Idea } from "../../first-visit.js";
import type { Player } from "../../player.js";
import type { Moment } from "../../sources/moment.js";
import { type Chapter } from "../parts/chapter.js";
import { HealButton } from "../parts/heal-button.js";
import { guidance } from "./guidance.js";
import { useCopies } from "../panels/session/copies.js";
import { endText } from "../panels/session/fate.js";
import { clusterText, storyText } from "./state.js";
import { useNextStep } from "./next-step.js";
import { outcomeForUser } from "./outcome.js";
import type { Selection } from "../panels/session/selection.js";
import { violationOf } from "../panels/violation/violation.js";

interface Properties {
  readonly player: Player;
  readonly chapter: Chapter;
  readonly selection: Selection;
  readonly idea: Idea | undefined;
  /** The buttons that it invites to press. */
  readonly children: preact.ComponentChildren;
}

/** Sticky on a phone, where the controls that it mentions are further down. */
export function Headline(properties: Properties): preact.JSX.Element {
  const { player, chapter, children } = properties;
  const { story, source } = player;
  const moment = useMoment(properties);
  useNextStep(chapter, !story && !player.isPast && source.kind === "simulated");
  return (
    <div class="headline" data-tells={source.kind === "simulated"}>
      <p class="sentence" tabIndex={-1} aria-live="polite">
        {player.isJustForked && "This run is now your own. "}
        {sentenceOf(properties, moment)}
      </p>
      {children}
      {!story && <HealButton player={player} />}
    </div>
  );
}

/** A story speaks of its own session, even if the visitor has opened another. */
function useMoment({ player, selection }: Properties): Moment {
  const { viewModel, story } = player;
  const id = story?.session === undefined ? selection.id : player.hashOf(story.session);
  const session = viewModel.sessions.get(id ?? "");
  const own = useCopies(player, id === selection.id ? undefined : session);
  return { viewModel, session, copies: id === selection.id ? selection.copies : own };
}

function sentenceOf({ player, chapter, selection, idea }: Properties, moment: Moment): string {
  const { viewModel, story, source, done } = player;
  if (story) return storyText(story, moment, done);
  if (viewModel.nodes.size === 0) return "One moment …";
  if (!source.actions.has("write")) {
    return violationOf(player)
      ? "This run breaks a promise. Step through it to see why."
      : clusterText(viewModel);
  }
  // In a room, this page knows only its own requests.
  const requests = source.ownNode ? undefined : player.requestsTo(selection.id);
  return (
    wordsForTab(player, chapter, moment) ??
    outcomeForUser(moment, done, idea) ??
    guidance(moment, { chapter, nodes: selection.nodes, requests, idea })
  );
}

/** The headline for a room, where this page is a node. */
function wordsForTab(
  { source, viewModel }: Player,
  chapter: Chapter,
  moment: Moment,
): string | undefined {
  if (source.ownNode === undefined || endText(moment)) return undefined;
  if (viewModel.nodes.size === 1) return "Open this page in another tab: each tab is a node.";
  return chapter === "whole"
    ? "Each tab is a node. Mute this one, and change the session on both sides."
    : undefined;
}
