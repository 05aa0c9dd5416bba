/** The messages that the visitor delivers, repeats or drops, and what that has shown. */
import { useRef } from "preact/hooks";
import { moveOf, REPAIR_MOVE } from "../../lesson/exercise.js";
import type { Exercise, Letter } from "../../lesson/slide.js";
import { NODES } from "../../lesson/trio.js";
import { clockText } from "../../lesson/copy.js";
import { Chip, Copies, withTerms } from "./entries.js";
import { Sequence } from "./sequence.js";

export function ExerciseFigure(properties: {
  readonly figure: Exercise;
  readonly setMoves: (moves: readonly string[]) => void;
}): preact.JSX.Element {
  const { figure, setMoves } = properties;
  const { moves, letters, repair, needsRepair, copies, findings } = figure;
  const restart = useRef<HTMLButtonElement>(null);
  const play = (move: string): void => setMoves([...moves, move]);
  const letRun = (): void => {
    play(REPAIR_MOVE);
    // The button is about to disappear, and the focus would be lost with it.
    restart.current?.focus({ preventScroll: true });
  };
  return (
    <>
      <Sequence rows={repair ?? []}>
        {!repair && (
          <div class="thirds inboxes">
            {NODES.map((node) => (
              <div key={node}>
                {letters
                  .filter(({ to }) => to === node)
                  .toSorted((a, b) => a.from.localeCompare(b.from))
                  .map((letter) => (
                    <LetterCard key={letter.from} letter={letter} play={play} />
                  ))}
              </div>
            ))}
          </div>
        )}
        {needsRepair && (
          <button type="button" class="primary let-run" onClick={letRun}>
            Let the nodes run
          </button>
        )}
      </Sequence>
      <Copies copies={copies} />
      <button type="button" class="restart" ref={restart} onClick={() => setMoves([])}>
        Start again
      </button>
      <ul class="findings" aria-label="What you have tried">
        {findings.map(({ attempt, result }) => (
          <li key={attempt} data-shown={result !== undefined}>
            <h3>{attempt}</h3>
            <p>{withTerms(result ?? "No result yet.")}</p>
          </li>
        ))}
      </ul>
    </>
  );
}

/** Its buttons use `aria-disabled`, so that they keep the focus. */
function LetterCard({ letter, play }: { readonly letter: Letter; play: (move: string) => void }) {
  const { from, to, entries, state } = letter;
  const canDeliver = state === "waiting" || state === "delivered";
  return (
    <div class="letter" role="group" aria-label={`From ${from} to ${to}`} data-state={state}>
      <p class="letter-head">
        <span>from {from}</span> <span>{state}</span>
      </p>
      <p class="letter-body">
        {entries.map((entry) => (
          <span key={entry.id}>
            <Chip entry={entry} /> <span class="stamp">{clockText(entry.clock)}</span>
          </span>
        ))}
      </p>
      <div>
        <button
          type="button"
          class="deliver"
          aria-disabled={!canDeliver}
          onClick={() => canDeliver && play(moveOf("deliver", letter))}
        >
          {state === "delivered" || state === "repeated" ? "Again" : "Deliver"}
        </button>
        <button
          type="button"
          aria-disabled={state !== "waiting"}
          onClick={() => state === "waiting" && play(moveOf("drop", letter))}
        >
          Drop
        </button>
      </div>
    </div>
  );
}
