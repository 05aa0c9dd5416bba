/** Controls that simulate a request on one node: add to the cart, or log out. */
import { useState } from "preact/hooks";
import type { CopyLook } from "../../../sources/source.js";
import type { Player } from "../../../player.js";

/** The products. Each node starts at another one, so that two sides add different items. */
const GOODS = ["tea", "olives", "bread", "figs", "honey", "lemons", "cheese", "plums", "rice"];

interface Properties {
  readonly player: Player;
  readonly session: string;
  readonly copy: CopyLook;
  /** Which of the columns it is. */
  readonly column: number;
}

/** Fields are edited in place, in value.tsx. */
export function SessionEdit({ player, session, copy, column }: Properties): preact.JSX.Element {
  const { node, status } = copy;
  // Each tab of a room may show its own node first.
  const [sold, sell] = useState(player.source.ownNode ? sumOf(node) : column * 2);
  const { actions } = player.source;
  const item = GOODS[sold % GOODS.length] ?? "";
  const isOver = status === "destroyed" || status === "unreachable" || !!copy.isPaused;
  return (
    <fieldset class="edit" disabled={isOver} aria-label={`Change it on ${node}`}>
      {actions.has("push") && (
        <button
          type="button"
          class="add"
          onClick={() => {
            player.act({ do: "push", node, session, list: "cart", item });
            sell(sold + 1);
          }}
        >
          Add {item}
        </button>
      )}
      {actions.has("log-out") && (
        <button
          type="button"
          class="plain"
          onClick={() => player.act({ do: "log-out", node, session })}
        >
          Log out
        </button>
      )}
    </fieldset>
  );
}

function sumOf(name: string): number {
  return Array.from(name).reduce((sum, letter) => sum + letter.charCodeAt(0), 0);
}
