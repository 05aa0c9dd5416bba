/** Moves the focus along the guided steps: cut, write on one side, write on the other, heal. */
import { useLayoutEffect, useRef } from "preact/hooks";
import type { Chapter } from "../parts/chapter.js";

const ADD = ".edit:enabled .add";

/** Never takes the focus from a field, a menu or any other control outside the steps. */
export function useNextStep(chapter: Chapter, isGuided: boolean): void {
  const previous = useRef(chapter);
  useLayoutEffect(() => {
    const hasAdvanced = previous.current !== chapter;
    previous.current = chapter;
    const focused = document.activeElement;
    if (
      !isGuided ||
      !hasAdvanced ||
      !focused?.matches(`body, .ideas button, .sentence, .cut-here, .heal, ${ADD}`)
    )
      return;
    const steps: Partial<Record<Chapter, string>> = {
      parted: ADD,
      "one-sided": ADD,
      diverged: ".heal",
      one: ".sentence",
    };
    const selector = steps[chapter];
    if (!selector) return;
    const next = [...document.querySelectorAll<HTMLElement>(selector)].find(
      (button) => button !== focused,
    );
    // After the heal, the merged session must stay in view.
    next?.focus({ preventScroll: chapter === "one" });
  }, [chapter, isGuided]);
}
