/** Two nodes' clocks, at the moment of each write. */
import { timeText } from "../../lesson/copy.js";
import type { Readings } from "../../lesson/slide.js";

const MINUTE_MS = 60_000;

export function Clocks({
  readings,
}: {
  readonly readings: readonly Readings[];
}): preact.JSX.Element {
  return (
    <ol class="clocks" aria-label="The clocks">
      {readings.map(({ when, entry, times }) => (
        <li key={when}>
          <p>
            <b>{when}</b>, {entry.writer} stamps {entry.value}
          </p>
          {times.map(({ node, timeMs }) => (
            <div key={node} class="dial" data-writer={node} data-stamps={node === entry.writer}>
              <Dial timeMs={timeMs} />
              <span>{node}</span>
              <span class="stamp">{timeText(timeMs)}</span>
            </div>
          ))}
        </li>
      ))}
    </ol>
  );
}

/** The hand shows the seconds. */
function Dial({ timeMs }: { readonly timeMs: number }) {
  const angle = ((timeMs % MINUTE_MS) / MINUTE_MS) * 2 * Math.PI;
  const tip = `${18 * Math.sin(angle)} ${-18 * Math.cos(angle)}`;
  return (
    <svg viewBox="-20 -20 40 40" aria-hidden="true">
      <circle r={19} />
      <path class="swept" d={`M0 0V-18A18 18 0 ${Number(angle > Math.PI)} 1 ${tip}z`} />
      <path d={`M0 0L${tip}`} stroke-width={2} />
    </svg>
  );
}
