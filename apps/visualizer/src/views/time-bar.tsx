/** Time in the visitor's hand: pause, step, slow down, scrub, and jump to what matters. */
import type { Stage } from "../player.js";
import { Canvas, type Paper } from "./canvas.js";
import { secondsOf } from "./time.js";

const PACES = [
  { pace: 0.1, text: "⅒ ×" },
  { pace: 0.25, text: "¼ ×" },
  { pace: 1, text: "1 ×" },
  { pace: 4, text: "4 ×" },
];

export function Transport({ stage }: { readonly stage: Stage }): preact.JSX.Element {
  const { picture, isPlaying } = stage;
  const hasViolation = picture.marks.some(({ kind }) => kind === "violation");
  return (
    <nav class="transport" aria-label="Time">
      <button type="button" aria-label="Step back" onClick={() => stage.step(-1)}>
        ‹
      </button>
      <button
        type="button"
        class="play"
        aria-keyshortcuts="Space"
        onClick={() => (isPlaying ? stage.pause() : stage.play())}
      >
        {isPlaying ? "Pause" : "Play"}
      </button>
      <button type="button" aria-label="Step" onClick={() => stage.step(1)}>
        ›
      </button>
      {!stage.isLive && (
        <select
          aria-label="Pace"
          value={stage.pace}
          onChange={(event) => stage.setPace(Number(event.currentTarget.value))}
        >
          {PACES.map(({ pace, text }) => (
            <option key={pace} value={pace}>
              {text}
            </option>
          ))}
        </select>
      )}
      <Scrubber stage={stage} />
      <output class="now">{secondsOf(picture.nowMs)}</output>
      <span class="quiet next" aria-hidden="true">
        next
      </span>
      <button
        type="button"
        aria-label="Next difference"
        aria-keyshortcuts="n"
        onClick={() => stage.jump("divergence")}
      >
        difference
      </button>
      <button
        type="button"
        aria-label="Next violation"
        class={hasViolation ? undefined : "detail"}
        disabled={!hasViolation}
        aria-keyshortcuts="v"
        onClick={() => stage.jump("violation")}
      >
        violation
      </button>
    </nav>
  );
}

function Scrubber({ stage }: { readonly stage: Stage }): preact.JSX.Element {
  const { nowMs } = stage.picture;
  return (
    <div class="scrubber">
      <Canvas stage={stage} isKept draw={(paper) => drawMarks(paper, stage)} />
      <input
        type="range"
        aria-label="Moment"
        aria-valuetext={secondsOf(nowMs)}
        min={stage.span[0]}
        max={stage.span[1]}
        step={10}
        value={nowMs}
        onInput={(event) => {
          stage.pause();
          stage.seek(event.currentTarget.valueAsNumber);
        }}
      />
    </div>
  );
}

function drawMarks({ pen, size, colour }: Paper, stage: Stage): void {
  const [fromMs, toMs] = stage.span;
  pen.clearRect(0, 0, size.width, size.height);
  for (const { atMs, kind } of stage.picture.marks) {
    const x = ((atMs - fromMs) / Math.max(1, toMs - fromMs)) * size.width;
    pen.fillStyle = colour(kind === "violation" ? "alarm" : kind === "heal" ? "quiet" : "accent");
    pen.fillRect(Math.round(x), kind === "violation" ? 0 : size.height - 6, 2, size.height);
  }
}
