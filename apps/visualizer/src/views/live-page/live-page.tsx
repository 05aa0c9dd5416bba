/** The page of a live cluster. Its first screen says whether all is well. */
import { useLayoutEffect, useState } from "preact/hooks";
import { answerOf } from "session-mesh/browser-internal";
import type { Player } from "../../player.js";
import type { Query } from "../../sources/lookup.js";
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
import { useFound } from "./search.js";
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
  const { query, found, isOpen, ask, open } = useSearch(player, selection);
  if (live.demo?.end?.staysUp === false) return <Demo demo={live.demo} />;
  const { mood, sentence } = liveAnswer(live, player.viewModel, player.isPast);
  const agreement = agreementOf(player.viewModel, player.isPast ? undefined : live.health);
  const hasLanes = live.deploys.lanes.size > 0;
  const notes = live.verdict === "none" ? [] : (live.verdict?.notes ?? []);
  return (
    <>
      {live.verdict !== "none" && (
        <SessionSearch player={player} query={query} found={found} ask={ask} open={open} />
      )}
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
        <Members live={live} />
        {player.isPast && <p class="note">The panels below show the past.</p>}
        {(hasDetails || isOpen) && (
          <FoundSession player={player} selection={selection} search={query && { found }} />
        )}
        {!hasLanes && <MeshPanel player={player} session={selection.id} />}
        <Matrix player={player} session={selection.id} open={open} />
        <Timeline player={player} hasPlots={hasDetails} />
      </main>
      {(hasDetails || player.isPast || !player.isPlaying) && <TimeBar player={player} />}
    </>
  );
}

/** A search selects the first session that it finds, and opens its panel if it is live. */
function useSearch(player: Player, selection: Selection) {
  const [query, setQuery] = useState<Query>();
  const [isOpen, setOpen] = useState(false);
  const found = useFound(player, query);
  const first = found && "node" in found ? answerOf(found).fates[0] : undefined;
  useLayoutEffect(() => {
    if (!first?.name || selection.id !== "") return;
    selection.open(first.name);
    setOpen(first.reason === "live");
  }, [query, first?.name]);
  const ask = (asked?: Query): void => {
    setQuery(asked);
    setOpen(false);
    if (!asked) return selection.open(selection.id || undefined);
    // The nodes answer for the present, so all panels have to show it.
    player.returnToPresent();
    selection.open("");
  };
  const open = (session: string): void => {
    selection.open(session);
    setOpen(true);
  };
  return { query, found, isOpen, ask, open };
}
