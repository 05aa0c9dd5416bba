/** A node's own clock, for runs in which one is wrong. */
import type { Stage } from "../player.js";
import { clockText } from "./time.js";

const MINUTE_MS = 60_000;

/** The hand shows the seconds. */
export function NodeClock({ stage, node }: { stage: Stage; node: string }): preact.JSX.Element {
  const aheadMs = stage.clockAheadMs(node);
  const timeMs = Math.max(0, stage.picture.nowMs + aheadMs);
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
