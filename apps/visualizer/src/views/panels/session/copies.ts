/**
 * Loads a session's values on each node at the shown moment. Values are cached by fingerprint, and
 * other past values come from the source, if it can replay.
 */
import { useEffect, useRef, useState } from "preact/hooks";
import type { SessionViewModel } from "../../../model/view-model.js";
import type { CopyLook } from "../../../sources/source.js";
import type { Player } from "../../../player.js";

/** How many values are remembered; the oldest goes first. */
const SEEN_MAX = 500;

/** Longer than the pauses while the time slider is dragged. */
const REST_MS = 120;

export function useCopies(
  player: Player,
  session: SessionViewModel | undefined,
): readonly CopyLook[] {
  const [copies, show] = useState<readonly CopyLook[]>([]);
  const seen = useRef(new Map<string, CopyLook>());
  const id = session?.id;
  const told = session ? [...session.copies].map(([node, copy]) => `${node}=${copy}`).join() : "";
  // A process that starts or ends changes what can be seen without any write.
  const states = [...player.viewModel.nodes.values()].map(({ state }) => state).join();

  useEffect(() => {
    if (!id || !session) return show([]);
    if (player.isPast) {
      const known = remembered(session, seen.current);
      show(known);
      if (known.every(({ status }) => status !== "unseen")) return;
      const { source, viewModel } = player;
      if (!source.lookBack) return;
      const showAt = (replayedShare: number): void =>
        show(known.map((copy) => (copy.status === "unseen" ? { ...copy, replayedShare } : copy)));
      showAt(0);
      return soonUntilDone(async (isCurrent) => {
        const { copies: looked = [], replayedShare = 1 } =
          (await source.lookBack?.(id, viewModel.nowMs)) ?? {};
        remember(looked, session, seen.current);
        if (!isCurrent()) return true;
        if (replayedShare < 1) showAt(replayedShare);
        else show(remembered(session, seen.current));
        return replayedShare === 1;
      });
    }
    let isCurrent = true;
    void player.source.look(id).then((looked) => {
      if (!isCurrent) return;
      // Empty if values are hidden. Fingerprints are still known.
      const isTold = looked.length > 0;
      show(
        isTold ? looked.map((copy) => orOver(copy, session)) : remembered(session, seen.current),
      );
      remember(looked, session, seen.current);
    });
    return () => {
      isCurrent = false;
    };
  }, [player, id, told, states, player.isPast]);
  return copies;
}

/** Once the visitor pauses, repeats `step` until it returns true. Returns the cancel function. */
function soonUntilDone(step: (isCurrent: () => boolean) => Promise<boolean>): () => void {
  let isCurrent = true;
  const run = async (): Promise<void> => {
    while (!(await step(() => isCurrent)));
  };
  const timer = setTimeout(() => void run(), REST_MS);
  return () => {
    isCurrent = false;
    clearTimeout(timer);
  };
}

function remember(
  looked: readonly CopyLook[],
  session: SessionViewModel,
  seen: Map<string, CopyLook>,
): void {
  for (const copy of looked) {
    // The source may be ahead of the view model.
    const fingerprint = copy.fingerprint ?? session.copies.get(copy.node);
    if (fingerprint && copy.status === "found") seen.set(fingerprint, copy);
  }
  for (const key of seen.keys()) {
    if (seen.size <= SEEN_MAX) break;
    seen.delete(key);
  }
}

/** A logout and a missing copy are visible even if values are hidden. */
function orOver(copy: CopyLook, { copies }: SessionViewModel): CopyLook {
  if (copy.status === "hidden" && copies.get(copy.node) === undefined)
    return { ...copy, status: "absent" };
  const isOver = copy.status === "hidden" && copies.get(copy.node) === "destroyed";
  return isOver ? { ...copy, status: "destroyed" } : copy;
}

function remembered(session: SessionViewModel, seen: ReadonlyMap<string, CopyLook>): CopyLook[] {
  return [...session.copies].map(([node, copy]) => {
    if (copy === undefined) return { node, status: "absent" };
    if (copy === "destroyed") return { node, status: "destroyed" };
    return { status: "unseen", ...seen.get(copy), node };
  });
}
