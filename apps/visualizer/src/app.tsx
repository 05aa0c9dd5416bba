/** Chooses the page for the source, under the top bar. */
import { useEffect, useReducer, useState } from "preact/hooks";
import type { Launcher } from "./launcher.js";
import type { Player } from "./player.js";
import type { LessonPage } from "./views/lesson-page/lesson-page.js";
import { LivePage } from "./views/live-page/live-page.js";
import { useSelection } from "./views/panels/session/selection.js";
import { Ideas, openIdea } from "./views/run-page/ideas.js";
import { RunPage } from "./views/run-page/run-page.js";
import { listenToKeys } from "./views/shortcuts.js";
import { hasDetails, TopBar } from "./views/top-bar.js";

interface Properties {
  /** Undefined in the lesson, which runs its own replicas. */
  readonly player: Player | undefined;
  readonly launcher: Launcher;
  /** Numbers the players. A new one resets everything but the tabs, which keep the focus. */
  readonly run: number;
}

export function App({ player, launcher, run }: Properties): preact.JSX.Element {
  const [, redraw] = useReducer((count: number) => count + 1, 0);
  useEffect(() => player?.onTell(() => redraw(undefined)), [player]);
  useEffect(() => player && listenToKeys(player), [player]);
  return (
    <>
      <TopBar key={`bar ${run}`} player={player} launcher={launcher} />
      {(!player || player.source.kind === "simulated") && (
        <Ideas key="tabs" player={player} launcher={launcher} />
      )}
      {player?.notice && (
        <p class="notice" role="alert">
          {player.notice}
        </p>
      )}
      {player ? (
        <Page key={`page ${run}`} player={player} launcher={launcher} />
      ) : (
        <Lesson key={`lesson ${run}`} launcher={launcher} />
      )}
    </>
  );
}

/** Loads the lesson on demand, because it brings the replicas' code into the page. */
function Lesson({ launcher }: Pick<Properties, "launcher">): preact.JSX.Element {
  const [loaded, setLoaded] = useState<{ LessonPage: typeof LessonPage } | "failed">();
  useEffect(() => {
    import("./views/lesson-page/lesson-page.js").then(setLoaded, () => setLoaded("failed"));
  }, []);
  if (typeof loaded === "object")
    return <loaded.LessonPage leave={() => openIdea(launcher, "cut")} />;
  return (
    <p class="wait" role="status">
      {loaded ? "The lesson could not be loaded. Reload the page." : "Loading the lesson …"}
    </p>
  );
}

function Page({ player, launcher }: { readonly player: Player; readonly launcher: Launcher }) {
  const selection = useSelection(player);
  const { live, source, viewModel } = player;
  if (player.openedShare !== undefined) {
    return (
      <p class="wait">
        <label>
          Replaying the run up to its moment <progress value={player.openedShare} />
        </label>
      </p>
    );
  }
  if (source.kind === "simulated" && viewModel.nodes.size === 0 && !player.isPast) {
    return (
      <p class="wait" role="status">
        Starting a simulated cluster in this page …
      </p>
    );
  }
  return (
    <>
      {live && (
        <LivePage player={player} live={live} selection={selection} hasDetails={hasDetails()} />
      )}
      {source.kind !== "live" && (
        <RunPage player={player} launcher={launcher} selection={selection} />
      )}
    </>
  );
}
