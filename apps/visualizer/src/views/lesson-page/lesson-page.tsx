/** The lesson "Why the copies agree": one step at a time, each with its own address. */
import { useEffect, useLayoutEffect, useMemo, useRef, useState } from "preact/hooks";
import {
  addressOfLesson,
  LESSON_TITLE,
  type LessonAddress,
  lessonIn,
} from "../../lesson/address.js";
import type { Link } from "../../lesson/slide.js";
import { type LessonStep, STEPS } from "../../lesson/steps.js";
import { manualPage } from "../../manual.js";
import "../../style/lesson.css";
import "../../style/lesson-figures.css";
import { withTerms } from "./entries.js";
import { Figure } from "./figure.js";

const CHAPTERS = [...new Set(STEPS.map(({ chapter }) => chapter))];

/** The latest moves of each step. An entry of the browser's history may have older ones. */
const movesByStep = new Map<string, string>();

/** `leave` opens the scene in which the visitor causes a partition. */
export function LessonPage({ leave }: { readonly leave: () => void }): preact.JSX.Element {
  const [address, setAddress] = useState(() => lessonIn(window.location.search));
  const at = Math.max(
    0,
    STEPS.findIndex(({ id }) => id === address?.step),
  );
  const step = STEPS[at] as LessonStep;
  const { says, figure, links } = useMemo(() => step.slide(address?.moves ?? ""), [address]);
  const forward = useRef<HTMLButtonElement>(null);
  movesByStep.set(step.id, address?.moves ?? "");
  const show = (next: LessonAddress): void => {
    // The picture and the links are about to be replaced, and the focus would be lost with them.
    if (document.activeElement?.closest(".stage, .caption")) forward.current?.focus();
    setAddress(next);
  };
  const go = (id: string | undefined): void => {
    if (id === undefined || id === step.id) return;
    const next = { step: id, moves: movesByStep.get(id) ?? "" };
    window.history.pushState(null, "", addressOfLesson(next));
    show(next);
    window.scrollTo(0, 0);
  };
  const setMoves = (moves: readonly string[]): void => {
    const next = { step: step.id, moves: moves.join(".") };
    window.history.replaceState(null, "", addressOfLesson(next));
    setAddress(next);
  };
  useHistory(show);
  const [previous, next] = [STEPS[at - 1]?.id, STEPS[at + 1]?.id];
  useArrowKeys({ ArrowLeft: () => go(previous), ArrowRight: () => go(next) });
  useTitle(`${LESSON_TITLE}, step ${at + 1}: a lesson on CRDTs`);
  return (
    <main class="lesson" data-step={step.id}>
      <Progress at={at} go={go} />
      <div class="telling">
        <div class="caption" aria-live="polite">
          <p class="step-count">
            Step {at + 1} of {STEPS.length} · {step.chapter}
          </p>
          <h2>{step.title}</h2>
          <p class="says">{withTerms(says)}</p>
          {links?.map((link) => (
            <ManualLink key={link.text} {...link} />
          ))}
        </div>
        <div class="paging">
          <button type="button" aria-disabled={!previous} onClick={() => go(previous)}>
            Back
          </button>
          <button
            type="button"
            class="primary"
            ref={forward}
            onClick={() => (next ? go(next) : leave())}
          >
            {next ? "Next" : "Cut a network yourself"}
          </button>
          {next && <span class="quiet wide">or use ← →</span>}
        </div>
      </div>
      <figure key={step.id} class="panel stage" data-kind={figure.kind} aria-label={step.title}>
        <Figure figure={figure} setMoves={setMoves} go={go} />
      </figure>
    </main>
  );
}

function ManualLink({ text, page, anchor }: Link) {
  return (
    <a href={manualPage(page, anchor)} target="_blank" rel="noreferrer">
      {text}
    </a>
  );
}

/** A button for each chapter, with a mark for each of its steps. */
function Progress({ at, go }: { readonly at: number; readonly go: (step: string) => void }) {
  return (
    <nav class="progress" aria-label="Chapters">
      {CHAPTERS.map((chapter, number) => {
        const steps = STEPS.filter((step) => step.chapter === chapter);
        return (
          <button
            key={chapter}
            type="button"
            aria-current={STEPS[at]?.chapter === chapter ? "step" : undefined}
            aria-label={`${number + 1}. ${chapter}`}
            style={{ "--steps": steps.length }}
            onClick={() => go((steps[0] as LessonStep).id)}
          >
            <span class="ticks">
              {steps.map((step) => (
                <span key={step.id} data-reached={STEPS.indexOf(step) <= at} />
              ))}
            </span>
            <span class="wide">
              {number + 1}. {chapter}
            </span>
          </button>
        );
      })}
    </nav>
  );
}

/** Follows the browser's Back and Forward within the lesson. */
function useHistory(show: (address: LessonAddress) => void): void {
  useLayoutEffect(() => {
    const listen = (): void => {
      const address = lessonIn(window.location.search);
      if (!address) return;
      const next = { ...address, moves: movesByStep.get(address.step) ?? address.moves };
      window.history.replaceState(null, "", addressOfLesson(next));
      show(next);
    };
    window.addEventListener("popstate", listen);
    return () => window.removeEventListener("popstate", listen);
  });
}

function useArrowKeys(keys: Readonly<Record<string, () => void>>): void {
  useLayoutEffect(() => {
    const listen = (event: KeyboardEvent): void => {
      const hasModifier = event.altKey || event.ctrlKey || event.metaKey || event.shiftKey;
      if (!hasModifier && !(event.target as HTMLElement).matches("select")) keys[event.key]?.();
    };
    window.addEventListener("keydown", listen);
    return () => window.removeEventListener("keydown", listen);
  });
}

function useTitle(title: string): void {
  useEffect(() => {
    const before = document.title;
    document.title = title;
    return () => void (document.title = before);
  }, [title]);
}
