/** The panel of a live cluster's session. It says what has become of it, as the search does. */
import { useMemo } from "preact/hooks";
import { answerOf, stateOn, textOf } from "session-mesh/browser-internal";
import type { Player } from "../../player.js";
import type { Found, Query } from "../../sources/lookup.js";
import type { CopyLook } from "../../sources/source.js";
import type { Selection } from "../panels/session/selection.js";
import { Session } from "../panels/session/session.js";
import { withCode } from "./members.js";
import { useFound } from "./search.js";
import { SEARCHING } from "./session-search.js";

interface Properties {
  readonly player: Player;
  readonly selection: Selection;
  /** The page's search, if there is one. */
  readonly search: { readonly found: Found | undefined } | undefined;
}

export function FoundSession({ player, selection, search }: Properties): preact.JSX.Element {
  const { id } = selection;
  const isSearched = !!search && (id === "" || !!fateIn(search.found, id));
  const needsOwn = id !== "" && !isSearched && !player.isPast;
  const query = useMemo(
    (): Query | undefined => (needsOwn ? { by: "hash", text: id } : undefined),
    [id, needsOwn],
  );
  const own = useFound(player, query);
  const found = isSearched && !player.isPast ? search.found : own;
  if (isSearched && id === "") {
    return (
      <section class="panel session" aria-labelledby="session-title">
        <header>
          <h2 id="session-title">Session</h2>
        </header>
        <p class="fate">{withCode(answerText(search.found))}</p>
      </section>
    );
  }
  const lookup = found && "node" in found ? found : undefined;
  const fate = fateIn(lookup, id);
  const stateOf = ({ node, status }: CopyLook): string | undefined => {
    if (player.viewModel.nodes.get(node)?.hasLeft && status === "unreachable") return "shut down";
    const state = lookup && fate && stateOn(lookup, node, fate);
    if (state && !["live", "no answer"].includes(state) && status !== "found") return state;
    // Events and hashes do not tell a logout from a new id, or from a copy that is missing.
    return status === "destroyed" ? "ended or missing" : undefined;
  };
  return (
    <Session player={player} selection={selection} stateOf={stateOf}>
      {lookup && fate?.reason !== "live" && <p class="fate">{withCode(answerText(lookup, id))}</p>}
    </Session>
  );
}

function fateIn(found: Found | undefined, id: string) {
  return found && "node" in found
    ? answerOf(found).fates.find(({ name }) => name === id)
    : undefined;
}

/** The answer about one session, or else all of it. */
function answerText(found: Found | undefined, id = ""): string {
  if (!found) return SEARCHING;
  if ("error" in found) return found.error;
  const fate = fateIn(found, id);
  return textOf({ ...answerOf(found), ...(fate && { fates: [fate] }) }, found).join(" ");
}
