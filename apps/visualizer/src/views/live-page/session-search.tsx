/** Finds the sessions of a support request on every node. */
import { answerOf, type Lookup, stateOn, textOf } from "session-mesh/browser-internal";
import type { Player } from "../../player.js";
import type { Found, Query } from "../../sources/lookup.js";
import { withCode } from "./members.js";
import { queryOf } from "./search.js";

interface Properties {
  readonly player: Player;
  readonly query: Query | undefined;
  readonly found: Found | undefined;
  /** Without a query, it ends the search. */
  readonly ask: (query?: Query) => void;
  /** Opens a session's panel. */
  readonly open: (session: string) => void;
}

export const SEARCHING = "Searching …";

/** It stands above all that comes and goes, so that it never moves. */
export function SessionSearch({ player, query, found, ask, open }: Properties): preact.JSX.Element {
  return (
    <form
      class="session-search"
      role="search"
      onSubmit={(event) => {
        event.preventDefault();
        const form = new FormData(event.currentTarget);
        ask(queryOf(player, form.get("by") as Query["by"], form.get("text") as string));
      }}
    >
      <select name="by" aria-label="Search by">
        <option value="cookie">Cookie or id</option>
        <option value="user">User</option>
      </select>
      <input
        name="text"
        type="search"
        aria-label="Cookie, id or user"
        autocomplete="off"
        spellcheck={false}
        required
        onInput={({ currentTarget }) => query && currentTarget.value === "" && ask()}
      />
      <button type="submit">Find session</button>
      <p class="hidden" role="status">
        {query && summaryOf(found)}
      </p>
      <ul>
        {query && !found && <li>{SEARCHING}</li>}
        {found && "error" in found && <li>{found.error}</li>}
        {found && "node" in found && <AnswerItems lookup={found} player={player} open={open} />}
      </ul>
    </form>
  );
}

/** For screen readers. The full answer has times, which change with each renewal. */
function summaryOf(found: Found | undefined): string {
  if (!found) return SEARCHING;
  return "error" in found ? found.error : `Result: ${answerOf(found).reason.replace("-", " ")}`;
}

/** The sentences of `session-mesh sessions`, and each session's state on every node. */
function AnswerItems(
  properties: Pick<Properties, "player" | "open"> & { readonly lookup: Lookup },
): preact.JSX.Element {
  const { lookup, player, open } = properties;
  const answer = answerOf(lookup);
  const nodes = [lookup, ...lookup.peers].map(({ node }) => node).toSorted();
  return (
    <>
      {textOf(answer, lookup).map((line, index) => (
        <li key={index}>{withCode(line)}</li>
      ))}
      {answer.fates.map(
        ({ name, ...fate }) =>
          name && (
            <li key={name}>
              <button type="button" class="link" onClick={() => open(name)}>
                {player.nameOf(name)}
              </button>
              {nodes
                .map((node) => `${node}: ${stateOn(lookup, node, { ...fate, name })}`)
                .join(", ")}
            </li>
          ),
      )}
    </>
  );
}
