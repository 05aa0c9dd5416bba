/** What the table of copies cannot show: a refusal, the session's end, and what it leaves out. */
import type { Player } from "../../../player.js";
import { upNodes } from "../../../sources/moment.js";
import { fateText } from "./fate.js";
import type { Selection } from "./selection.js";

export function SessionNotes(properties: {
  readonly player: Player;
  readonly selection: Selection;
  readonly isPlain: boolean;
}): preact.JSX.Element {
  const { player, selection, isPlain } = properties;
  const { viewModel, refusal } = player;
  const share = selection.copies.find((copy) => copy.replayedShare !== undefined)?.replayedShare;
  const hasMore = upNodes(viewModel).some(({ name }) => !selection.nodes.includes(name));
  const fate = fateOf(player, selection);
  return (
    <div class="session-notes">
      {refusal && <p role="alert">{refusal}</p>}
      {fate && <p role="status">{fate}</p>}
      {share !== undefined && (
        <p>
          <label>
            Replaying the run to read these values <progress value={share} />
          </label>
        </p>
      )}
      {hasMore && !isPlain && (
        <p class="quiet">
          {selection.nodes.length} of {viewModel.nodes.size} nodes are shown. Click a name above to
          add one.
        </p>
      )}
    </div>
  );
}

function fateOf(player: Player, { id, session, copies }: Selection): string | undefined {
  // A live page may not know all copies.
  if (player.live || id === "") return undefined;
  if (!session) return "No node has this session at the moment shown.";
  const fate = fateText({ viewModel: player.viewModel, session, copies });
  const isSuccessor = player.source.kind === "room" && / \d+$/.test(player.nameOf(id));
  return fate ?? (isSuccessor ? "Ada has logged out before. This is her next session." : undefined);
}
