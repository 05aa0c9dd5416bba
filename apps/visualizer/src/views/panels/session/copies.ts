/**
 * Loads a session's values on each node at the shown moment. Past values that the page has not seen
 * come from the source, if it can replay.
 */
import type { Millis } from "@session-mesh/core";
import { useEffect, useState } from "preact/hooks";
import type { SessionViewModel } from "../../../model/view-model.js";
import { upNodes } from "../../../sources/moment.js";
import type { CopyLook } from "../../../sources/source.js";
import type { Player } from "../../../player.js";

/** Longer than the pauses while the time slider is dragged. */
const REST_MS = 120;

export function useCopies(
  player: Player,
  session: SessionViewModel | undefined,
): readonly CopyLook[] {
  const { isPast, values, viewModel } = player;
  const present = usePresentCopies(player, isPast ? undefined : session);
  const known = session ? values.copiesOf(session) : [];
  const isMissing =
    isPast &&
    session &&
    !values.hasAll(
      session,
      upNodes(viewModel).map(({ name }) => name),
    );
  const replayedShare = useReplay(player, session, isMissing ? viewModel.nowMs : undefined);
  if (replayedShare === undefined) return present ?? known;
  return known.map((copy) => (copy.status === "unseen" ? { ...copy, replayedShare } : copy));
}

/** What the nodes answered last. Undefined until then, and if the source tells no values. */
function usePresentCopies(player: Player, session: SessionViewModel | undefined) {
  const [latest, setLatest] = useState<{ id: string; copies: readonly CopyLook[] }>();
  // A process that starts or ends changes what can be seen without any write.
  const states = [...player.viewModel.nodes.values()].map(({ state, known }) => state + known);
  useEffect(() => {
    if (!session) return setLatest(undefined);
    let isCurrent = true;
    void player.source.look(session.id).then((looked) => {
      if (!isCurrent) return;
      player.values.remember(session, looked);
      const copies = looked.map((copy) => orOver(copy, session));
      setLatest(copies.length > 0 ? { id: session.id, copies } : undefined);
    });
    return () => {
      isCurrent = false;
    };
  }, [player, fingerprintsOf(session), states.join()]);
  return latest?.id === session?.id ? latest?.copies : undefined;
}

/**
 * Has the source replay the run up to a moment, for the session's values there. Returns the share
 * that is done, while it runs.
 */
export function useReplay(
  player: Player,
  session: SessionViewModel | undefined,
  atMs: Millis | undefined,
): number | undefined {
  const [progress, setProgress] = useState<{ key: string; share: number }>();
  const { source, values } = player;
  const isWanted = session && atMs !== undefined && source.lookBack;
  // The moment moves on while the past is played, but the values stay until a fingerprint changes.
  const key = isWanted ? fingerprintsOf(session) : "";
  useEffect(() => {
    if (!isWanted) return undefined;
    let isCurrent = true;
    const replay = async (): Promise<void> => {
      const { copies = [], replayedShare = 1 } = (await source.lookBack?.(session.id, atMs)) ?? {};
      values.remember(session, copies);
      if (!isCurrent) return;
      setProgress({ key, share: replayedShare });
      if (replayedShare < 1) void replay();
    };
    const timer = setTimeout(() => void replay(), REST_MS);
    return () => {
      isCurrent = false;
      clearTimeout(timer);
    };
  }, [player, key]);
  const share = progress?.key === key ? progress.share : 0;
  return isWanted && share < 1 ? share : undefined;
}

function fingerprintsOf(session: SessionViewModel | undefined): string {
  return session ? [session.id, ...session.copies].join() : "";
}

/** A logout and a missing copy are visible even if values are hidden. */
function orOver(copy: CopyLook, { copies }: SessionViewModel): CopyLook {
  if (copy.status === "hidden" && copies.get(copy.node) === undefined)
    return { ...copy, status: "absent" };
  const isOver = copy.status === "hidden" && copies.get(copy.node) === "destroyed";
  return isOver ? { ...copy, status: "destroyed" } : copy;
}
