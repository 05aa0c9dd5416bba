/** The tabs of a simulation: three things to try, and the stories. Each starts a new cluster. */
import { BUILD, isOfAnotherBuild } from "../../build.js";
import { type Idea, IDEAS } from "../../first-visit.js";
import type { Launcher } from "../../launcher.js";
import type { Player } from "../../player.js";
import { STORIES } from "../../stories/stories.js";

interface Properties {
  readonly player: Player;
  readonly launcher: Launcher;
}

export function Ideas({ player, launcher }: Properties): preact.JSX.Element {
  return (
    <nav class="ideas" aria-label="What to try">
      {(Object.entries(IDEAS) as [Idea, string][]).map(([idea, title]) => (
        <button
          key={idea}
          type="button"
          aria-pressed={player.idea === idea}
          onClick={() => {
            setAddress(`?idea=${idea}`);
            launcher.visit({ nodes: 4, seed: 1 }, idea);
          }}
        >
          {title}
        </button>
      ))}
      <select
        aria-label="Stories"
        data-chosen={player.story !== undefined}
        value={player.story?.id ?? ""}
        onChange={({ currentTarget }) => {
          const story = STORIES.find(({ id }) => id === currentTarget.value);
          if (!story) return;
          setAddress(`?story=${story.id}`);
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
      <p class="quiet">
        This simulation runs the real replication code. Its network and times are simulated.
      </p>
    </nav>
  );
}

/** A tab that is started again adds no step for Back. */
function setAddress(query: string): void {
  const { search, hash } = window.location;
  if (search + hash !== query) window.history.pushState(null, "", query);
}

/** A shared run may play differently in another build. */
export function BuildNote({ player }: Pick<Properties, "player">): preact.JSX.Element | null {
  if (!isOfAnotherBuild(player.madeWith)) return null;
  return (
    <p class="quiet note" role="note">
      This run was made by build {player.madeWith}. This page is build {BUILD}: the replay may
      differ.
    </p>
  );
}
