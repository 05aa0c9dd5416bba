/** The page's layout, and the selected session and nodes. */
import { useEffect, useReducer, useRef, useState } from "preact/hooks";
import { failureSite } from "./model/failure-site.js";
import type { SessionPicture } from "./model/picture.js";
import { firstHeld } from "./model/session-scene.js";
import type { Player } from "./player.js";
import type { Launcher } from "./launcher.js";
import { Headline, Stories } from "./views/headline.js";
import { type Chapter, chapterOf } from "./views/chapter.js";
import { Matrix } from "./views/matrix.js";
import { Members } from "./views/members.js";
import { MeshPanel } from "./views/mesh-panel.js";
import { RequestPath } from "./views/request-path.js";
import { Session } from "./views/session.js";
import { SessionSearch } from "./views/session-search.js";
import { listenToKeys } from "./views/shortcuts.js";
import { around, facing } from "./views/side-by-side.js";
import { Timeline } from "./views/timeline.js";
import { TopBar } from "./views/top-bar.js";
import { TimeBar } from "./views/time-bar.js";
import { Violation, violationOf } from "./views/violation.js";

/** As in the style sheets. */
const PHONE_WIDTH_MAX = 860;

interface Properties {
  readonly player: Player;
  readonly launcher: Launcher;
}

export function App({ player, launcher }: Properties): preact.JSX.Element {
  const [, redraw] = useReducer((count: number) => count + 1, 0);
  useEffect(() => player.onTell(() => redraw(undefined)), [player]);
  useEffect(() => listenToKeys(player), [player]);
  const [chosen, open] = useState<string>();
  const [columns, show] = useState<readonly string[]>([]);
  const chapter = useRef<Chapter>("whole");
  const faced = useRef<readonly string[]>([]);
  const followed = useRef("");
  const lastSeen = useRef<SessionPicture | undefined>(undefined);

  const { picture, story } = player;
  // A session that ends stays selected for a while, so that the visitor sees its end.
  const isKept = player.live ? followed.current !== "" : picture.sessions.has(followed.current);
  if (!isKept) followed.current = firstHeld(picture) ?? "";
  const told = story?.session && player.hashOf(story.session);
  const violation = violationOf(player);
  const broken = violation && failureSite({ detail: violation.text }).session;
  const id = chosen ?? told ?? broken ?? followed.current;
  // On a live page it stays open until the operator chooses another.
  const ended = player.live && lastSeen.current?.id === id ? lastSeen.current : undefined;
  const session = picture.sessions.get(id) ?? ended;
  lastSeen.current = session;
  const there = columns.filter((node) => picture.nodes.has(node));
  faced.current = facing(picture, faced.current, player.source.ownNode);
  const likely = violation ? around(violation, picture) : faced.current;
  // A phone has room for two columns: one for each side of a cut.
  const untilChosen =
    story && window.innerWidth > PHONE_WIDTH_MAX ? [...picture.nodes.keys()].slice(0, 4) : likely;
  const nodes = there.length > 0 ? there : untilChosen;
  chapter.current = chapterOf(picture, session, chapter.current);
  const running = nodes.filter((node) => picture.nodes.get(node)?.state !== "down");
  const isInviting = chapter.current === "whole" && !story && !player.source.ownNode;
  if (player.source.kind === "simulated" && picture.nodes.size === 0 && !player.isPast) {
    return (
      <p class="wait" role="status">
        Starting a simulated cluster in this page …
      </p>
    );
  }
  return (
    <>
      <TopBar player={player} launcher={launcher} />
      <Headline player={player} chapter={chapter.current} session={session} nodes={running} />
      <main data-kind={player.source.kind} data-story={story?.id}>
        {player.source.kind === "simulated" && <RequestPath player={player} session={session} />}
        {player.live && (
          <Members health={player.live.health}>
            <SessionSearch player={player} open={open} />
          </Members>
        )}
        <Stories player={player} launcher={launcher} />
        <Violation player={player} />
        <MeshPanel player={player} inviteAround={isInviting ? running[0] : undefined} />
        <Session player={player} session={session} nodes={nodes} show={show} />
        <Matrix player={player} session={id} open={open} />
        <Timeline player={player} />
      </main>
      <TimeBar player={player} />
    </>
  );
}
