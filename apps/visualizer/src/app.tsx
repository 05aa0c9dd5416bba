/** The page's layout. It shows one idea, and all panels and controls only with the details. */
import { useEffect, useReducer, useRef } from "preact/hooks";
import type { Launcher } from "./launcher.js";
import type { Player } from "./player.js";
import { type Chapter, chapterOf } from "./views/chapter.js";
import { Headline } from "./views/headline.js";
import { BuildNote, Ideas } from "./views/ideas.js";
import { LivePage } from "./views/live-page.js";
import { Matrix } from "./views/matrix.js";
import { MeshPanel } from "./views/mesh-panel.js";
import { RequestControls, RequestSteps, useRequest } from "./views/request-path.js";
import { type Selection, useSelection } from "./views/selection.js";
import { Session } from "./views/session.js";
import { listenToKeys } from "./views/shortcuts.js";
import { TimeBar } from "./views/time-bar.js";
import { Timeline } from "./views/timeline.js";
import { hasDetails, TopBar } from "./views/top-bar.js";
import { Violation } from "./views/violation.js";

interface Properties {
  readonly player: Player;
  readonly launcher: Launcher;
}

export function App({ player, launcher }: Properties): preact.JSX.Element {
  const [, redraw] = useReducer((count: number) => count + 1, 0);
  useEffect(() => player.onTell(() => redraw(undefined)), [player]);
  useEffect(() => listenToKeys(player), [player]);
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
      <TopBar player={player} launcher={launcher} />
      {live && (
        <LivePage player={player} live={live} selection={selection} hasDetails={hasDetails()} />
      )}
      {source.kind !== "live" && (
        <RunPage player={player} launcher={launcher} selection={selection} />
      )}
    </>
  );
}

/** A simulation, a recording or a room. */
function RunPage({ player, launcher, selection }: Properties & { readonly selection: Selection }) {
  const { picture, story, source } = player;
  const { session, nodes } = selection;
  const chapter = useRef<Chapter>("whole");
  chapter.current = chapterOf(picture, session, chapter.current);
  const request = useRequest(player, session);
  // A shared run, a recording and a room have no single idea.
  const isPlain = (story ?? player.idea) !== undefined && !hasDetails();
  const idea = isPlain ? player.idea : undefined;
  const isAboutCuts = story ? !story.followsRequests : idea === "cut";
  const followsRequests = source.kind === "simulated" && !isAboutCuts;
  const isInviting =
    chapter.current === "whole" && !story && !source.ownNode && (!idea || isAboutCuts);
  const first = nodes.find((node) => picture.nodes.get(node)?.state !== "down");
  return (
    <>
      {source.kind === "simulated" && <Ideas player={player} launcher={launcher} />}
      <Headline player={player} chapter={chapter.current} selection={selection} idea={idea}>
        {followsRequests && !story && session && request && (
          <RequestControls player={player} session={session} server={request.server} idea={idea} />
        )}
      </Headline>
      <main data-kind={source.kind} data-story={story?.id} data-plain={isPlain}>
        <BuildNote player={player} />
        <Violation player={player} />
        <MeshPanel
          player={player}
          inviteAround={isInviting ? first : undefined}
          path={followsRequests ? { request } : undefined}
          isPlain={isPlain}
        />
        <Session player={player} selection={selection} isPlain={isPlain}>
          {followsRequests && <RequestSteps request={request} />}
        </Session>
        {!isPlain && <Matrix player={player} session={selection.id} open={selection.open} />}
        {!isPlain && <Timeline player={player} hasPlots />}
      </main>
      {(!idea || player.isPast || !player.isPlaying) && (
        <TimeBar player={player} isPlain={isPlain} />
      )}
    </>
  );
}
