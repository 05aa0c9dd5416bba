/** The playback controls: pause, step, speed, seek and jump. */
import type { Player } from "../../../player.js";
import { Canvas, type Paper } from "../../parts/canvas.js";
import { secondsOf } from "../../parts/time.js";

const PACES = [
  { pace: 0.1, text: "⅒ ×" },
  { pace: 0.25, text: "¼ ×" },
  { pace: 1, text: "1 ×" },
  { pace: 4, text: "4 ×" },
];

export function TimeBar({
  player,
  isPlain = false,
}: {
  readonly player: Player;
  readonly isPlain?: boolean;
}): preact.JSX.Element {
  const { viewModel, isPlaying } = player;
  const hasViolation = viewModel.marks.some(({ kind }) => kind === "violation");
  return (
    <nav class="transport" aria-label="Time" data-plain={isPlain}>
      <button type="button" aria-label="Step back" onClick={() => player.step(-1)}>
        ‹
      </button>
      <button
        type="button"
        class="play"
        aria-keyshortcuts="Space"
        onClick={() => (isPlaying ? player.pause() : player.play())}
      >
        {isPlaying ? "Pause" : player.isStoryOver ? "Replay" : "Play"}
      </button>
      <button type="button" aria-label="Step" onClick={() => player.step(1)}>
        ›
      </button>
      {player.isLive && (player.isPast || !isPlaying) && <PresentButton player={player} />}
      {!player.isLive && (
        <select
          aria-label="Pace"
          value={player.pace}
          onChange={(event) => player.setPace(Number(event.currentTarget.value))}
        >
          {PACES.map(({ pace, text }) => (
            <option key={pace} value={pace}>
              {text}
            </option>
          ))}
        </select>
      )}
      <Scrubber player={player} />
      <output class="now">{secondsOf(viewModel.nowMs)}</output>
      <span class="quiet next" aria-hidden="true">
        next
      </span>
      <button
        type="button"
        aria-label="Next difference"
        aria-keyshortcuts="n"
        onClick={() => player.jump("divergence")}
      >
        difference
      </button>
      <button
        type="button"
        aria-label="Next violation"
        class={hasViolation ? undefined : "detail"}
        disabled={!hasViolation}
        aria-keyshortcuts="v"
        onClick={() => player.jump("violation")}
      >
        violation
      </button>
    </nav>
  );
}

function PresentButton({ player }: { readonly player: Player }): preact.JSX.Element {
  const go = (): void => {
    player.returnToPresent();
    // The button is about to disappear, and the focus would be lost with it.
    document.querySelector<HTMLElement>(".sentence")?.focus({ preventScroll: true });
  };
  return (
    <button type="button" class="primary" onClick={go}>
      Back to the present
    </button>
  );
}

function Scrubber({ player }: { readonly player: Player }): preact.JSX.Element {
  const { nowMs } = player.viewModel;
  return (
    <div class="scrubber">
      <Canvas player={player} isKept draw={(paper) => drawMarks(paper, player)} />
      <input
        type="range"
        aria-label="Moment"
        aria-valuetext={secondsOf(nowMs)}
        min={player.span[0]}
        max={player.span[1]}
        step={10}
        value={nowMs}
        onInput={(event) => {
          player.pause();
          player.seek(event.currentTarget.valueAsNumber);
        }}
      />
    </div>
  );
}

function drawMarks({ pen, size, colour }: Paper, player: Player): void {
  const [fromMs, toMs] = player.span;
  pen.clearRect(0, 0, size.width, size.height);
  for (const { atMs, kind } of player.viewModel.marks) {
    const x = ((atMs - fromMs) / Math.max(1, toMs - fromMs)) * size.width;
    pen.fillStyle = colour(kind === "violation" ? "alarm" : kind === "heal" ? "quiet" : "accent");
    pen.fillRect(Math.round(x), kind === "violation" ? 0 : size.height - 6, 2, size.height);
  }
}
