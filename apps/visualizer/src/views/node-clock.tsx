/** A node's own clock, for runs in which one is wrong. */
import type { Player } from "../player.js";
import { clockText } from "./time.js";

const MINUTE_MS = 60_000;

/** The hand shows the seconds. */
export function NodeClock({ player, node }: { player: Player; node: string }): preact.JSX.Element {
  const aheadMs = player.clockAheadMs(node);
  const timeMs = Math.max(0, player.picture.nowMs + aheadMs);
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
