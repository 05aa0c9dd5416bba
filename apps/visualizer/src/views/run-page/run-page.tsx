/** The page of a simulation, a recording or a room. It shows one idea, or with the details all panels. */
import type { Launcher } from "../../launcher.js";
import type { Player } from "../../player.js";
import { chapterOf } from "../parts/chapter.js";
import { CartNote } from "./cart-note.js";
import { activeNodes, doCopiesAgree } from "./guidance.js";
import { Headline } from "./headline.js";
import { BuildNote, openLesson } from "./ideas.js";
import { Matrix } from "../panels/matrix/matrix.js";
import { MeshPanel } from "../panels/mesh/mesh-panel.js";
import { RequestControls, RequestSteps, useRequest } from "../panels/mesh/request-path.js";
import type { Selection } from "../panels/session/selection.js";
import { Session } from "../panels/session/session.js";
import { TimeBar } from "../panels/timeline/time-bar.js";
import { Timeline } from "../panels/timeline/timeline.js";
import { hasDetails } from "../top-bar.js";
import { Violation } from "../panels/violation/violation.js";

interface Properties {
  readonly player: Player;
  readonly launcher: Launcher;
  readonly selection: Selection;
}

export function RunPage({ player, launcher, selection }: Properties): preact.JSX.Element {
  const { viewModel, story, source } = player;
  const { session, nodes, copies } = selection;
  const chapter = chapterOf(viewModel, session);
  const request = useRequest(player, session);
  // A shared run, a recording and a room have no single idea.
  const isPlain = (story ?? player.idea) !== undefined && !hasDetails();
  const idea = isPlain ? player.idea : undefined;
  const isAboutCuts = story ? !story.followsRequests : idea === "cut";
  const followsRequests = source.kind === "simulated" && !isAboutCuts;
  const isInviting = chapter === "whole" && !story && !source.ownNode && (!idea || isAboutCuts);
  const [first] = activeNodes(viewModel, nodes);
  const isFree = !story && source.kind === "simulated";
  const showsMergedCart = isFree && (player.idea === "cut" || chapter === "one");
  return (
    <>
      <Headline player={player} chapter={chapter} selection={selection} idea={idea}>
        {followsRequests && !story && session && request && (
          <RequestControls player={player} session={session} server={request.server} idea={idea} />
        )}
        {isFree && chapter === "one" && doCopiesAgree({ viewModel, session, copies }) && (
          <button type="button" class="primary why" onClick={() => openLesson(launcher)}>
            See why they agree
          </button>
        )}
      </Headline>
      <main data-kind={source.kind} data-story={story?.id} data-plain={isPlain}>
        <BuildNote player={player} />
        {showsMergedCart && <CartNote launcher={launcher} isMerged={chapter === "one"} />}
        <Violation player={player} />
        <MeshPanel
          player={player}
          session={selection.id}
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
