/** The plots, and links to the latest faults, deploys and violations. */
import type { Player } from "../../../player.js";
import { Plots } from "./plots.js";
import { CANNOT_TELL } from "../../parts/cannot-tell.js";
import { secondsOf } from "../../parts/time.js";

const MARKS_MAX = 30;

export function Timeline(properties: {
  readonly player: Player;
  readonly hasPlots: boolean;
}): preact.JSX.Element {
  const { player } = properties;
  const hasPlots = properties.hasPlots && !player.isBlind;
  const marks = player.viewModel.marks.slice(-MARKS_MAX).toReversed();
  return (
    <section class="panel timeline" data-plots={hasPlots} aria-labelledby="timeline-title">
      <header>
        <h2 id="timeline-title">What happened</h2>
        {player.isBlind && <p class="quiet">{CANNOT_TELL}</p>}
      </header>
      <div class="timeline-parts">
        {hasPlots && <Plots player={player} />}
        <ol class="marks" aria-label="Faults, deploys and violations, the latest first">
          {marks.length === 0 && !player.isBlind && (
            <li class="quiet">
              {player.live ? "Nothing since this page was opened." : "Nothing yet."}
            </li>
          )}
          {marks.map((mark) => (
            <li key={`${mark.atMs} ${mark.text}`} data-kind={mark.kind}>
              <button
                type="button"
                class="link"
                onClick={() => {
                  player.pause();
                  player.seek(mark.atMs);
                }}
              >
                <span class="when">{mark.isEarlier ? "earlier" : secondsOf(mark.atMs)}</span>
                <span>{mark.text}</span>
              </button>
            </li>
          ))}
        </ol>
      </div>
    </section>
  );
}
