/** Keyboard shortcuts. They are off in text fields. */
import type { Stage } from "../player.js";

/** Begins to listen. Returns how to stop. */
export function listenToKeys(stage: Stage): () => void {
  const keys: Readonly<Record<string, () => void>> = {
    " ": () => (stage.isPlaying ? stage.pause() : stage.play()),
    ",": () => stage.step(-1),
    ".": () => stage.step(1),
    n: () => stage.jump("divergence"),
    v: () => stage.jump("violation"),
    h: () => stage.source.deeds.has("heal") && stage.act({ do: "heal" }),
  };
  const listen = (event: KeyboardEvent): void => {
    const target = event.target as HTMLElement;
    const isTaken = target.matches("input:not([type=range]), select, textarea");
    // A space on a button presses it.
    const isPress = event.key === " " && target.matches("button, summary, input");
    if (isTaken || isPress || event.ctrlKey || event.metaKey || event.altKey) return;
    const act = keys[event.key];
    if (!act) return;
    event.preventDefault();
    act();
  };
  window.addEventListener("keydown", listen);
  return () => window.removeEventListener("keydown", listen);
}
