/** The lines that say what each side of a partition wrote. */
import type { Player } from "../../../player.js";
import { useReplay } from "./copies.js";
import type { Selection } from "./selection.js";
import { missingValues, sideWritesOf } from "./side-changes.js";
import type { SideWrites } from "./tints.js";

const CHANGES_SHOWN_MAX = 4;

export function useSideWrites(player: Player, { id, copies }: Selection): readonly SideWrites[] {
  // The source replays to one moment at a time, and the table comes first.
  const isLoading = copies.some(({ replayedShare }) => replayedShare !== undefined);
  const missing = isLoading ? undefined : missingValues(player, id);
  useReplay(player, missing?.session, missing?.atMs);
  return sideWritesOf(player, id, copies);
}

/** One tinted line for each side. */
export function SideWritesList({
  writes,
}: {
  readonly writes: readonly SideWrites[];
}): preact.JSX.Element {
  return (
    <ul class="side-writes" aria-label="What each side wrote" aria-live="polite">
      {writes.map(({ writers, colour, changes }) => (
        <li key={colour} class="tinted" style={{ "--tint": colour }}>
          <b>{writers}:</b> {changes.length > CHANGES_SHOWN_MAX && "… "}
          {changes
            .slice(-CHANGES_SHOWN_MAX)
            .map(({ text }) => text)
            .join(", ")}
        </li>
      ))}
    </ul>
  );
}
