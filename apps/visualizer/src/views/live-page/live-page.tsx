/** The page of a live cluster. Its first screen says whether all is well. */
import { useState } from "preact/hooks";
import type { Player } from "../../player.js";
import type { Batch } from "../../sources/source.js";
import { agreementOf } from "./agreement.js";
import { Demo } from "./demo.js";
import { Deploy } from "./deploy.js";
import { FoundSession } from "./found-session.js";
import { HealButton } from "../parts/heal-button.js";
import { liveAnswer } from "./live-sentence.js";
import { Matrix } from "../panels/matrix/matrix.js";
import { Members, withCode } from "./members.js";
import { MeshPanel } from "../panels/mesh/mesh-panel.js";
import type { Selection } from "../panels/session/selection.js";
import { SessionSearch } from "./session-search.js";
import { TimeBar } from "../panels/timeline/time-bar.js";
import { Timeline } from "../panels/timeline/timeline.js";

const SIGNS = { well: "✓", notice: "i", unwell: "!", unknown: "?" };

export function LivePage(properties: {
  readonly player: Player;
  readonly live: NonNullable<Batch["live"]>;
  readonly selection: Selection;
  readonly hasDetails: boolean;
}): preact.JSX.Element {
  const { player, live, selection, hasDetails } = properties;
  const [hasFound, setFound] = useState(false);
  if (live.demo?.end?.staysUp === false) return <Demo demo={live.demo} />;
  const { mood, sentence } = liveAnswer(live, player.viewModel, player.isPast);
  const agreement = agreementOf(player.viewModel, live.health);
  const hasLanes = live.deploys.lanes.size > 0;
  const notes = live.verdict === "none" ? [] : (live.verdict?.notes ?? []);
  const open = (session: string): void => {
    selection.open(session);
    setFound(session !== "");
  };
  return (
    <>
      {live.demo && <Demo demo={live.demo} />}
      <div class="headline" data-mood={mood}>
        <span class="mood" aria-hidden="true">
          {SIGNS[mood]}
        </span>
        <p class="sentence" tabIndex={-1} aria-live="polite">
          <span>{withCode(sentence)}</span>
        </p>
        <HealButton player={player} />
      </div>
      <p class="agreement" data-agreement={agreement.mood}>
        <span class="mood" aria-hidden="true">
          {SIGNS[agreement.mood]}
        </span>
        <span>
          {player.isPast && "At the moment shown: "}
          {agreement.sentence}
        </span>
      </p>
      <main data-kind="live">
        {hasLanes && <Deploy player={player} log={live.deploys} notes={notes} />}
        {hasLanes && <MeshPanel player={player} session={selection.id} />}
        <Members live={live}>
          <SessionSearch player={player} open={open} />
        </Members>
        {player.isPast && <p class="note">The panels below show the past.</p>}
        {(hasDetails || hasFound) && <FoundSession player={player} selection={selection} />}
        {!hasLanes && <MeshPanel player={player} session={selection.id} />}
        <Matrix player={player} session={selection.id} open={open} />
        <Timeline player={player} hasPlots={hasDetails} />
      </main>
      {(hasDetails || player.isPast || !player.isPlaying) && <TimeBar player={player} />}
    </>
  );
}
