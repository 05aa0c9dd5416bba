/** The headline (a story's caption or a suggestion), the heal button, and the list of stories. */
import { useRef } from "preact/hooks";
import { BUILD, isOfAnotherBuild } from "../build.js";
import type { Health } from "../model/health.js";
import type { SessionPicture } from "../model/picture.js";
import type { Player } from "../player.js";
import { STORIES } from "../stories/stories.js";
import { speakingAt, type Story } from "../stories/story.js";
import type { Launcher } from "../launcher.js";
import { guidance } from "./guidance.js";
import { type Chapter, isCutLink } from "./chapter.js";
import { useNextStep } from "./next-step.js";
import { liveSentence } from "./live-sentence.js";
import { violationOf } from "./violation.js";

interface Properties {
  readonly player: Player;
  readonly chapter: Chapter;
  readonly session: SessionPicture | undefined;
  /** The nodes whose copies stand side by side. */
  readonly nodes: readonly string[];
}

/** Sticky on a phone, where the controls that it mentions are further down. */
export function Headline({ player, chapter, session, nodes }: Properties): preact.JSX.Element {
  const element = useRef<HTMLParagraphElement>(null);
  const { picture, story, source } = player;
  useNextStep(chapter, !story && !player.isPast && source.kind === "simulated");
  const isEmpty = picture.nodes.size === 0;
  const isCut = picture.links.some(isCutLink);
  const told = story
    ? (speakingAt(story, picture.nowMs)?.says ?? story.title)
    : isEmpty
      ? "One moment …"
      : source.actions.has("write")
        ? (wordsForTab(player, chapter) ?? guidance(picture, { chapter, session, nodes }))
        : stateOf(player);
  const sentence = player.live ? presentOrPast(player, player.live.health) : told;
  return (
    <div class="headline" data-tells={story !== undefined}>
      <p ref={element} class="sentence" tabIndex={-1} aria-live="polite">
        {sentence}
      </p>
      {source.actions.has("heal") && (
        <button
          type="button"
          class="heal"
          // It keeps its space while hidden, so that a cut does not shift the layout.
          data-hidden={!isCut}
          disabled={!isCut}
          aria-keyshortcuts="h"
          onClick={() => {
            player.act({ do: "heal" });
            // The button is about to disappear, and the focus would be lost with it.
            element.current?.focus({ preventScroll: true });
          }}
        >
          Heal
        </button>
      )}
    </div>
  );
}

/** The list of stories, and a warning if a shared run comes from another build. */
export function Stories(properties: {
  readonly player: Player;
  readonly launcher: Launcher;
}): preact.JSX.Element {
  const { player, launcher } = properties;
  return (
    <>
      {isOfAnotherBuild(player.madeWith) && (
        <p class="quiet note" role="note">
          This run was made by build {player.madeWith}. This page is build {BUILD}: the replay may
          differ.
        </p>
      )}
      {player.source.kind === "simulated" && (
        <div class="stories" role="group" aria-label="Stories">
          {STORIES.map((each) => (
            <StoryButton key={each.id} story={each} player={player} launcher={launcher} />
          ))}
        </div>
      )}
    </>
  );
}

function StoryButton(properties: {
  readonly story: Story;
  readonly player: Player;
  readonly launcher: Launcher;
}): preact.JSX.Element {
  const { story, player, launcher } = properties;
  const isTold = player.story === story;
  const way = isTold ? Math.min(1, player.picture.nowMs / story.endsAtMs) : 0;
  return (
    <button
      type="button"
      class="story"
      aria-pressed={isTold}
      style={{ "--way": way }}
      title={isTold ? "End this story" : undefined}
      onClick={() => (isTold ? launcher.visit({ nodes: 4, seed: 1 }) : launcher.openStory(story))}
    >
      {story.title}
    </button>
  );
}

function presentOrPast({ isPast, picture }: Player, health: Health): string {
  return isPast
    ? "The mesh and the sessions show the past. Members and alarms show the present."
    : liveSentence(health, picture);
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
