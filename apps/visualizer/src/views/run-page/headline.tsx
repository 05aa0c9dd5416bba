/** The headline: a story's caption, or what has just happened and what to try next. */
import type { Idea } from "../../first-visit.js";
import type { Player } from "../../player.js";
import { speakingAt } from "../../stories/story.js";
import { type Chapter, isCutLink } from "../parts/chapter.js";
import { HealButton } from "../parts/heal-button.js";
import { guidance } from "./guidance.js";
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
  useNextStep(chapter, !story && !player.isPast && source.kind === "simulated");
  return (
    <div class="headline" data-tells={source.kind === "simulated"}>
      <p class="sentence" tabIndex={-1} aria-live="polite">
        {sentenceOf(properties)}
      </p>
      {children}
      {!story && <HealButton player={player} />}
    </div>
  );
}

function sentenceOf({ player, chapter, selection, idea }: Properties): string {
  const { picture, story, source } = player;
  if (story) return speakingAt(story, picture.nowMs)?.says ?? story.title;
  if (picture.nodes.size === 0) return "One moment …";
  if (!source.actions.has("write")) return stateOf(player);
  const nodes = selection.nodes.filter((node) => picture.nodes.get(node)?.state !== "down");
  return (
    wordsForTab(player, chapter) ??
    outcomeForUser(player, selection, idea) ??
    guidance(picture, { chapter, session: selection.session, nodes, idea })
  );
}

/** The headline for a room, where this page is a node. */
function wordsForTab({ source, picture }: Player, chapter: Chapter): string | undefined {
  if (source.ownNode === undefined) return undefined;
  if (picture.nodes.size === 1) return "Open this page in another tab: each tab is a node.";
  return chapter === "whole"
    ? "Each tab is a node. Mute this one, and change the session on both sides."
    : undefined;
}

/** The headline for a cluster that the visitor cannot control. */
function stateOf(player: Player): string {
  const { nodes, divergedCount } = player.picture;
  if (violationOf(player)) {
    return "This run breaks a promise. Step through it to see why.";
  }
  const down = [...nodes.values()].filter(({ state }) => state === "down").map(({ name }) => name);
  if (down.length === nodes.size) return "All nodes are down.";
  const running = down.length === 0 ? `All ${nodes.size} nodes run` : `Down: ${down.join(", ")}`;
  if (player.picture.links.some(isCutLink)) {
    return `${running}. The network is cut. Sessions that differ: ${divergedCount}.`;
  }
  return divergedCount === 0
    ? `${running}. Every session is the same ${down.length === 0 ? "everywhere" : "on the others"}.`
    : `${running}. Sessions on their way to all nodes: ${divergedCount}.`;
}
