/** The page of a live cluster. Its first screen says whether all is well. */
import { useState } from "preact/hooks";
import type { Player } from "../player.js";
import type { Batch } from "../sources/source.js";
import { HealButton } from "./headline.js";
import { liveAnswer } from "./live-sentence.js";
import { Matrix } from "./matrix.js";
import { Members, withCode } from "./members.js";
import { MeshPanel } from "./mesh-panel.js";
import type { Selection } from "./selection.js";
import { Session } from "./session.js";
import { SessionSearch } from "./session-search.js";
import { TimeBar } from "./time-bar.js";
import { Timeline } from "./timeline.js";

const SIGNS = { well: "✓", unwell: "!", unknown: "?" };

export function LivePage(properties: {
  readonly player: Player;
  readonly live: NonNullable<Batch["live"]>;
  readonly selection: Selection;
  readonly hasDetails: boolean;
}): preact.JSX.Element {
  const { player, live, selection, hasDetails } = properties;
  const [hasFound, setFound] = useState(false);
  const { mood, sentence } = liveAnswer(live, player.picture);
  // A page that reads one node knows neither the links between the others, nor their copies.
  const seesMesh =
    [...player.picture.nodes.values()].filter(({ known }) => known !== "none").length > 1;
  const open = (session: string): void => {
    selection.open(session);
    setFound(true);
  };
  return (
    <>
      <div class="headline" data-mood={mood}>
        <span class="mood" aria-hidden="true">
          {SIGNS[mood]}
        </span>
        <p class="sentence" aria-live="polite">
          <span>{withCode(sentence)}</span>
        </p>
        <HealButton player={player} />
      </div>
      <main data-kind="live" data-sees-mesh={seesMesh}>
        <Members live={live}>
          <SessionSearch player={player} open={open} />
        </Members>
        {player.isPast && <p class="note">The panels below show the past.</p>}
        {(hasDetails || (hasFound && seesMesh)) && (
          <Session player={player} selection={selection} />
        )}
        {hasDetails && <Matrix player={player} session={selection.id} open={open} />}
        {seesMesh && <MeshPanel player={player} />}
        <Timeline player={player} hasPlots={hasDetails} />
      </main>
      {(hasDetails || player.isPast || !player.isPlaying) && <TimeBar player={player} />}
    </>
  );
}
