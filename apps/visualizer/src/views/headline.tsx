/** The headline (a story's caption or a suggestion), the heal button, and the list of stories. */
import { useRef } from "preact/hooks";
import { BUILD, isOfAnotherBuild } from "../build.js";
import type { Health } from "../model/health.js";
import type { SessionPicture } from "../model/picture.js";
import type { Stage } from "../player.js";
import { STORIES } from "../stories/stories.js";
import { speakingAt, type Story } from "../stories/story.js";
import type { Theatre } from "../launcher.js";
import { guidance } from "./guidance.js";
import { type Chapter, isCutLink } from "./chapter.js";
import { useNextStep } from "./next-step.js";
import { liveSentence } from "./live-sentence.js";
import { violationOf } from "./violation.js";

interface Properties {
  readonly stage: Stage;
  readonly chapter: Chapter;
  readonly session: SessionPicture | undefined;
  /** The nodes whose copies stand side by side. */
  readonly nodes: readonly string[];
}

/** Stays in sight on a phone, where what it asks for is further down. */
export function Headline({ stage, chapter, session, nodes }: Properties): preact.JSX.Element {
  const element = useRef<HTMLParagraphElement>(null);
  const { picture, story, source } = stage;
  useNextStep(chapter, !story && !stage.isPast && source.kind === "simulated");
  const isEmpty = picture.nodes.size === 0;
  const isCut = picture.links.some(isCutLink);
  const told = story
    ? (speakingAt(story, picture.nowMs)?.says ?? story.title)
    : isEmpty
      ? "One moment …"
      : source.deeds.has("write")
        ? (wordsForTab(stage, chapter) ?? guidance(picture, { chapter, session, nodes }))
        : stateOf(stage);
  const sentence = stage.live ? presentOrPast(stage, stage.live.health) : told;
  return (
    <div class="headline" data-tells={story !== undefined}>
      <p ref={element} class="sentence" tabIndex={-1} aria-live="polite">
        {sentence}
      </p>
      {source.deeds.has("heal") && (
        <button
          type="button"
          class="heal"
          // Kept in its place: nothing moves when something is cut.
          data-hidden={!isCut}
          disabled={!isCut}
          aria-keyshortcuts="h"
          onClick={() => {
            stage.act({ do: "heal" });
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
  readonly stage: Stage;
  readonly theatre: Theatre;
}): preact.JSX.Element {
  const { stage, theatre } = properties;
  return (
    <>
      {isOfAnotherBuild(stage.madeWith) && (
        <p class="quiet note" role="note">
          This run was made by build {stage.madeWith}. This page is build {BUILD}: the replay may
          differ.
        </p>
      )}
      {stage.source.kind === "simulated" && (
        <div class="stories" role="group" aria-label="Stories">
          {STORIES.map((each) => (
            <StoryButton key={each.id} story={each} stage={stage} theatre={theatre} />
          ))}
        </div>
      )}
    </>
  );
}

function StoryButton(properties: {
  readonly story: Story;
  readonly stage: Stage;
  readonly theatre: Theatre;
}): preact.JSX.Element {
  const { story, stage, theatre } = properties;
  const isTold = stage.story === story;
  const way = isTold ? Math.min(1, stage.picture.nowMs / story.endsAtMs) : 0;
  return (
    <button
      type="button"
      class="story"
      aria-pressed={isTold}
      style={{ "--way": way }}
      title={isTold ? "End this story" : undefined}
      onClick={() => (isTold ? theatre.visit({ nodes: 4, seed: 1 }) : theatre.tell(story))}
    >
      {story.title}
    </button>
  );
}

function presentOrPast({ isPast, picture }: Stage, health: Health): string {
  return isPast
    ? "The mesh and the sessions show the past. Members and alarms show the present."
    : liveSentence(health, picture);
}

/** The headline for a room, where this page is a node. */
function wordsForTab({ source, picture }: Stage, chapter: Chapter): string | undefined {
  if (source.ownNode === undefined) return undefined;
  if (picture.nodes.size === 1) return "Open this page in another tab: each tab is a node.";
  return chapter === "whole"
    ? "Each tab is a node. Mute this one, and change the session on both sides."
    : undefined;
}

/** The headline for a cluster that the visitor cannot control. */
function stateOf(stage: Stage): string {
  const { nodes, divergedCount } = stage.picture;
  if (violationOf(stage)) {
    return "This run breaks a promise. Step through it to see why.";
  }
  const down = [...nodes.values()].filter(({ state }) => state === "down").map(({ name }) => name);
  if (down.length === nodes.size) return "All nodes are down.";
  const running = down.length === 0 ? `All ${nodes.size} nodes run` : `Down: ${down.join(", ")}`;
  if (stage.picture.links.some(isCutLink)) {
    return `${running}. The network is cut. Sessions that differ: ${divergedCount}.`;
  }
  return divergedCount === 0
    ? `${running}. Every session is the same ${down.length === 0 ? "everywhere" : "on the others"}.`
    : `${running}. Sessions on their way to all nodes: ${divergedCount}.`;
}
