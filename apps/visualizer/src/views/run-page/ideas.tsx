/** The tabs of a simulation: three things to try, the lesson, and the stories. Each starts a new cluster. */
import { BUILD, isOfAnotherBuild } from "../../build.js";
import { type Idea, IDEAS } from "../../first-visit.js";
import type { Launcher } from "../../launcher.js";
import { addressOfLesson, LESSON_TITLE } from "../../lesson/address.js";
import type { Player } from "../../player.js";
import { STORIES } from "../../stories/stories.js";
import { linkTo } from "../top-bar.js";

interface Properties {
  /** Undefined in the lesson. */
  readonly player: Player | undefined;
  readonly launcher: Launcher;
}

export function Ideas({ player, launcher }: Properties): preact.JSX.Element {
  return (
    <nav class="ideas" aria-label="What to try">
      {(Object.entries(IDEAS) as [Idea, string][]).map(([idea, title]) => (
        <button
          key={idea}
          type="button"
          aria-pressed={player?.idea === idea}
          onClick={() => openIdea(launcher, idea)}
        >
          {title}
        </button>
      ))}
      <button
        type="button"
        class="lesson-tab"
        aria-pressed={!player}
        onClick={() => openLesson(launcher)}
      >
        {LESSON_TITLE}
      </button>
      <select
        aria-label="Stories"
        data-chosen={player?.story !== undefined}
        value={player?.story?.id ?? ""}
        onChange={({ currentTarget }) => {
          const story = STORIES.find(({ id }) => id === currentTarget.value);
          if (!story) return;
          setAddress(launcher, `?story=${story.id}`);
          launcher.openStory(story);
        }}
      >
        <option value="" disabled>
          Watch a story …
        </option>
        {STORIES.map(({ id, title }) => (
          <option key={id} value={id}>
            {title}
          </option>
        ))}
      </select>
      <p class="quiet">Real replication code, on a simulated network.</p>
    </nav>
  );
}

export function openIdea(launcher: Launcher, idea: Idea): void {
  setAddress(launcher, `?idea=${idea}`);
  launcher.visit({ nodes: 4, seed: 1 }, idea);
}

export function openLesson(launcher: Launcher, step = ""): void {
  setAddress(launcher, addressOfLesson({ step, moves: "" }));
  launcher.openLesson();
  window.scrollTo(0, 0);
}

/** Back returns to the run as it is now. A tab that is started again adds no step for Back. */
function setAddress({ player }: Launcher, query: string): void {
  const { search, hash } = window.location;
  if (search + hash === query) return;
  const run = player && linkTo(player);
  if (run) window.history.replaceState(null, "", run);
  window.history.pushState(null, "", query);
}

/** A shared run may play differently in another build. */
export function BuildNote({ player }: { readonly player: Player }): preact.JSX.Element | null {
  if (!isOfAnotherBuild(player.madeWith)) return null;
  return (
    <p class="quiet note" role="note">
      This run was made by build {player.madeWith}. This page is build {BUILD}: the replay may
      differ.
    </p>
  );
}
