/** A node's own clock, for runs in which one is wrong. */
import type { SessionViewModel } from "../../model/view-model.js";
import { SETTLED_MS } from "../../model/request.js";
import type { Player } from "../../player.js";
import { textOf } from "../../sources/changes.js";
import { clockText } from "./time.js";

const MINUTE_MS = 60_000;
const WRITES_MAX = 4;

/** The hand shows the seconds. */
export function NodeClock({ player, node }: { player: Player; node: string }): preact.JSX.Element {
  const aheadMs = player.clockAheadMs(node);
  const timeMs = Math.max(0, player.viewModel.nowMs + aheadMs);
  return (
    <span class="node-clock" data-wrong={aheadMs !== 0}>
      <svg viewBox="-10 -10 20 20" aria-hidden="true">
        <circle r={9} />
        <path d="M0 0V-7" transform={`rotate(${(timeMs / MINUTE_MS) * 360})`} />
      </svg>
      {clockText(timeMs).slice(0, 8)}
    </span>
  );
}

/** The latest writes in the order in which they happened, each with the time of its own server. */
export function ClockedWrites(properties: {
  readonly player: Player;
  readonly session: SessionViewModel;
}): preact.JSX.Element {
  const { player, session } = properties;
  // A node that is down or paused takes no request.
  const isCommitted = (node: string, fromMs: number): boolean =>
    session.writes.some(
      (each) => each.node === node && each.atMs >= fromMs && each.atMs < fromMs + SETTLED_MS,
    );
  const writes = player
    .requestsTo(session.id)
    .flatMap(({ atMs, action }) =>
      action.do === "write" && isCommitted(action.node, atMs) ? { atMs, ...action } : [],
    );
  return (
    <div class="request-steps">
      <h3>The writes, in their true order</h3>
      <ol>
        {writes.slice(-WRITES_MAX).map(({ atMs, node, patch }) => {
          const aheadMs = player.clockAheadMs(node, atMs);
          const [key, value = null] = Object.entries(patch).at(-1) ?? [];
          return (
            <li key={`${atMs} ${node}`}>
              {key}: <b>{textOf(value)}</b>, on {node}, whose clock showed{" "}
              <b data-wrong={aheadMs !== 0}>{clockText(Math.max(0, atMs + aheadMs)).slice(0, 8)}</b>
            </li>
          );
        })}
      </ol>
    </div>
  );
}
