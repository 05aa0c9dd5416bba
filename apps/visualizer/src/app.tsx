/** Chooses the page for the source, under the top bar. */
import { useEffect, useReducer } from "preact/hooks";
import type { Launcher } from "./launcher.js";
import type { Player } from "./player.js";
import { LivePage } from "./views/live-page/live-page.js";
import { useSelection } from "./views/panels/session/selection.js";
import { Ideas } from "./views/run-page/ideas.js";
import { RunPage } from "./views/run-page/run-page.js";
import { listenToKeys } from "./views/shortcuts.js";
import { hasDetails, TopBar } from "./views/top-bar.js";

interface Properties {
  readonly player: Player;
  readonly launcher: Launcher;
}

/** `run` numbers the players. A new one resets everything but the tabs, which keep the focus. */
export function App({
  player,
  launcher,
  run,
}: Properties & { readonly run: number }): preact.JSX.Element {
  const [, redraw] = useReducer((count: number) => count + 1, 0);
  useEffect(() => player.onTell(() => redraw(undefined)), [player]);
  useEffect(() => listenToKeys(player), [player]);
  return (
    <>
      <TopBar key={`bar ${run}`} player={player} launcher={launcher} />
      {player.source.kind === "simulated" && (
        <Ideas key="tabs" player={player} launcher={launcher} />
      )}
      <Page key={`page ${run}`} player={player} />
    </>
  );
}

function Page({ player }: Pick<Properties, "player">): preact.JSX.Element {
  const selection = useSelection(player);
  const { live, source, picture } = player;
  if (source.kind === "simulated" && picture.nodes.size === 0 && !player.isPast) {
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
      {source.kind !== "live" && <RunPage player={player} selection={selection} />}
    </>
  );
}
