/** What each side wrote during a partition. It stays in view for a while after the heal. */
import { useRef } from "preact/hooks";
import type { SessionViewModel } from "../../../model/view-model.js";
import type { CopyLook } from "../../../sources/source.js";
import type { Player } from "../../../player.js";
import { attributesOf, changesBetween, isEqual } from "../../../sources/changes.js";
import { colouredSides } from "../../parts/colours.js";
import type { SideWrites } from "./tints.js";

/** In the time of the run, so pausing keeps the tint. */
const LINGER_MS = 8_000;
const CHANGES_SHOWN_MAX = 4;

interface Memory {
  readonly id: string | undefined;
  /** Copies load asynchronously: these still belong to the previous session or moment. */
  readonly outdated?: readonly CopyLook[];
  common?: { readonly copy: CopyLook; readonly atMs: number };
  latest?: { readonly writes: readonly SideWrites[]; readonly atMs: number };
}

/** Empty if values are hidden, or if the session was opened after its copies diverged. */
export function useSideWrites(
  player: Player,
  session: SessionViewModel | undefined,
  copies: readonly CopyLook[],
): readonly SideWrites[] {
  const { nowMs } = player.viewModel;
  const ref = useRef<Memory>({ id: session?.id });
  if (ref.current.id !== session?.id) ref.current = { id: session?.id, outdated: copies };
  const memory = ref.current;
  if (!session || copies === memory.outdated) return [];
  if (nowMs < (memory.common?.atMs ?? 0)) delete memory.common;

  const sides = colouredSides(player.viewModel, player.theme);
  const known = copies.filter(({ status }) => status === "found" || status === "destroyed");
  const [first] = known;
  const { common } = memory;
  if (sides.length > 1 && common) {
    const writes = sides.flatMap(({ nodes, colour }) => {
      const writers = nodes.filter((name) =>
        session.writes.some(({ node, atMs }) => node === name && atMs >= common.atMs),
      );
      const named = writers.length > 0 ? writers : nodes;
      const copy = known.find(({ node }) => named.includes(node));
      const changes = copy ? changesBetween(common.copy, copy) : [];
      const before = attributesOf(common.copy);
      return changes.length > 0
        ? [{ nodes, writers: named.join(", "), colour, before, changes }]
        : [];
    });
    memory.latest = { writes, atMs: nowMs };
  } else if (
    first &&
    !session.isDiverged &&
    known.every(({ value }) => isEqual(value, first.value))
  ) {
    memory.common = { copy: first, atMs: nowMs };
  }
  const { latest } = memory;
  return latest && nowMs >= latest.atMs && nowMs < latest.atMs + LINGER_MS ? latest.writes : [];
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
