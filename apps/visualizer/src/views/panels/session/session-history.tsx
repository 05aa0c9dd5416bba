/** A session's history: each write with its node and clock, and each merge with its rule. */
import { hlcToMillis, type Stamp } from "@session-mesh/core";
import type { MergeViewModel, SessionViewModel } from "../../../model/view-model.js";
import type { Player } from "../../../player.js";
import { BOTH_STAY, LAWS } from "../../parts/laws.js";
import { shortName } from "../../parts/short-name.js";
import { clockText, secondsOf } from "../../parts/time.js";
import { writersOf } from "../../parts/writers.js";

/** The latest of each kind; the rest is on the timeline. */
const SHOWN_MAX = 4;

export function SessionHistory(properties: {
  readonly player: Player;
  readonly session: SessionViewModel;
}): preact.JSX.Element {
  const { player, session } = properties;
  const { nodes } = player.viewModel;
  const writers = writersOf(session, nodes);
  const short = (name: string): string => shortName(name, nodes);
  const writerOf = ({ writer }: Stamp): string => short(writers.get(writer) ?? "another node");
  return (
    <div class="history">
      <div>
        <h3>Written</h3>
        <ol>
          {session.writes
            .slice(-SHOWN_MAX)
            .toReversed()
            .map((write) => (
              <li key={`${write.stamp.hlc} ${write.stamp.writer}`}>
                <span class="when">{secondsOf(write.atMs)}</span>
                <span>
                  <b>{short(write.node)}</b>{" "}
                  {write.operations === 1 ? "1 change" : `${write.operations} changes`}
                  <span class="quiet clock detail">
                    {" "}
                    cluster's time {clockText(hlcToMillis(write.stamp.hlc))}
                  </span>
                </span>
              </li>
            ))}
        </ol>
      </div>
      <div>
        <h3>Merged</h3>
        {session.merges.length === 0 && <p class="quiet">No node has reported a merge.</p>}
        <ol>
          {meetingsOf(session)
            .slice(-SHOWN_MAX)
            .toReversed()
            .map(({ merge, nodes }) => (
              <li key={keyOf(merge)}>
                <span class="when">{secondsOf(merge.atMs)}</span>
                <span>
                  <b>{writerOf(merge.winner)}</b>
                  {BOTH_STAY.has(merge.law) ? " and " : " won over "}
                  <b>{writerOf(merge.loser)}</b>
                  {BOTH_STAY.has(merge.law) && " met"}
                  <span class="quiet"> on {nodes.map(short).join(", ")}</span>
                  <span class="quiet law">
                    <span class="detail">{merge.law} </span>
                    {LAWS[merge.law]}
                  </span>
                </span>
              </li>
            ))}
        </ol>
      </div>
    </div>
  );
}

/** Every node merges the same two writes, so show that once. */
function meetingsOf({ merges }: SessionViewModel): { merge: MergeViewModel; nodes: string[] }[] {
  const meetings = new Map<string, { merge: MergeViewModel; nodes: string[] }>();
  for (const merge of merges) {
    const known = meetings.get(keyOf(merge));
    if (!known) meetings.set(keyOf(merge), { merge, nodes: [merge.node] });
    else if (!known.nodes.includes(merge.node)) known.nodes.push(merge.node);
  }
  return [...meetings.values()];
}

function keyOf({ law, winner, loser }: MergeViewModel): string {
  return [law, winner.hlc, winner.writer, loser.hlc, loser.writer].join(" ");
}
