/** Keyboard shortcuts. They are off in text fields. */
import type { Player } from "../player.js";

/** Installs the shortcuts. Returns a function that removes them. */
export function listenToKeys(player: Player): () => void {
  const keys: Readonly<Record<string, () => void>> = {
    " ": () => (player.isPlaying ? player.pause() : player.play()),
    ",": () => player.step(-1),
    ".": () => player.step(1),
    n: () => player.jump("divergence"),
    v: () => player.jump("violation"),
    h: () => player.source.actions.has("heal") && player.act({ do: "heal" }),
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
