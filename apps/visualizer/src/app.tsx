/**
 * The page's frame: which session is open on which nodes, and where each view stands.
 */
import { useEffect, useReducer, useRef, useState } from "preact/hooks";
import { failureSite } from "./model/failure-site.js";
import type { SessionPicture } from "./model/picture.js";
import { firstHeld } from "./model/session-scene.js";
import type { Stage } from "./player.js";
import type { Theatre } from "./launcher.js";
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
import { Transport } from "./views/time-bar.js";
import { Violation, violationOf } from "./views/violation.js";

/** As in the style sheets. */
const PHONE_WIDTH_MAX = 860;

interface Properties {
  readonly stage: Stage;
  readonly theatre: Theatre;
}

export function App({ stage, theatre }: Properties): preact.JSX.Element {
  const [, redraw] = useReducer((count: number) => count + 1, 0);
  useEffect(() => stage.onTell(() => redraw(undefined)), [stage]);
  useEffect(() => listenToKeys(stage), [stage]);
  const [chosen, open] = useState<string>();
  const [columns, show] = useState<readonly string[]>([]);
  const chapter = useRef<Chapter>("whole");
  const faced = useRef<readonly string[]>([]);
  const followed = useRef("");
  const lastSeen = useRef<SessionPicture | undefined>(undefined);

  const { picture, story } = stage;
  // One that ends is still shown for a while, so that its end is seen.
  const isKept = stage.live ? followed.current !== "" : picture.sessions.has(followed.current);
  if (!isKept) followed.current = firstHeld(picture) ?? "";
  const told = story?.session && stage.hashOf(story.session);
  const violation = violationOf(stage);
  const broken = violation && failureSite({ detail: violation.text }).session;
  const id = chosen ?? told ?? broken ?? followed.current;
  // On a live page it stays open until the operator chooses another.
  const ended = stage.live && lastSeen.current?.id === id ? lastSeen.current : undefined;
  const session = picture.sessions.get(id) ?? ended;
  lastSeen.current = session;
  const there = columns.filter((node) => picture.nodes.has(node));
  faced.current = facing(picture, faced.current, stage.source.ownNode);
  const likely = violation ? around(violation, picture) : faced.current;
  // A phone has room for two columns: one for each side of a cut.
  const untilChosen =
    story && window.innerWidth > PHONE_WIDTH_MAX ? [...picture.nodes.keys()].slice(0, 4) : likely;
  const nodes = there.length > 0 ? there : untilChosen;
  chapter.current = chapterOf(picture, session, chapter.current);
  const running = nodes.filter((node) => picture.nodes.get(node)?.state !== "down");
  const isInviting = chapter.current === "whole" && !story && !stage.source.ownNode;
  if (stage.source.kind === "simulated" && picture.nodes.size === 0 && !stage.isPast) {
    return (
      <p class="wait" role="status">
        Starting a simulated cluster in this page …
      </p>
    );
  }
  return (
    <>
      <TopBar stage={stage} theatre={theatre} />
      <Headline stage={stage} chapter={chapter.current} session={session} nodes={running} />
      <main data-kind={stage.source.kind} data-story={story?.id}>
        {stage.source.kind === "simulated" && <RequestPath stage={stage} session={session} />}
        {stage.live && (
          <Members health={stage.live.health}>
            <SessionSearch stage={stage} open={open} />
          </Members>
        )}
        <Stories stage={stage} theatre={theatre} />
        <Violation stage={stage} />
        <MeshPanel stage={stage} inviteAround={isInviting ? running[0] : undefined} />
        <Session stage={stage} session={session} nodes={nodes} show={show} />
        <Matrix stage={stage} session={id} open={open} />
        <Timeline stage={stage} />
      </main>
      <Transport stage={stage} />
    </>
  );
}
