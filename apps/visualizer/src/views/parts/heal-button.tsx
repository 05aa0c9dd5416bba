/** The button that heals every cut link. */
import type { Player } from "../../player.js";
import { isCutLink } from "../../model/sides.js";

/** Shown while a link is cut, where the visitor can heal it. */
export function HealButton({ player }: { readonly player: Player }): preact.JSX.Element | null {
  if (!player.source.actions.has("heal") || !player.viewModel.links.some(isCutLink)) return null;
  const heal = (): void => {
    player.act({ do: "heal" });
    // The button is about to disappear, and the focus would be lost with it.
    document.querySelector<HTMLElement>(".sentence")?.focus({ preventScroll: true });
  };
  return (
    <button type="button" class="heal primary" aria-keyshortcuts="h" onClick={heal}>
      Heal
    </button>
  );
}
