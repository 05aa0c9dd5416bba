/** Finds the sessions of a support request on every node. */
import { useRef, useState } from "preact/hooks";
import { answerOf, type Lookup, stateOn, textOf } from "session-mesh/browser-internal";
import type { Found, Query } from "../../sources/lookup.js";
import type { Player } from "../../player.js";
import { withCode } from "./members.js";

interface Properties {
  readonly player: Player;
  /** Opens a session's panel. An empty name closes it. */
  readonly open: (session: string) => void;
}

/** Opens the first live session that it finds. */
export function SessionSearch({ player, open }: Properties): preact.JSX.Element {
  const [found, setFound] = useState<Found | undefined>(undefined);
  const latest = useRef<Query | undefined>(undefined);
  const search = async (form: FormData): Promise<void> => {
    const query = { by: form.get("by"), text: (form.get("text") as string).trim() } as Query;
    latest.current = query;
    setFound(undefined);
    open("");
    const result = await player.source.search?.(query);
    if (latest.current !== query) return;
    setFound(result);
    const first = result && "node" in result ? answerOf(result).fates[0] : undefined;
    if (first?.reason === "live" && first.name) open(first.name);
  };
  return (
    <form
      class="session-search"
      role="search"
      onSubmit={(event) => {
        event.preventDefault();
        void search(new FormData(event.currentTarget));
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
      />
      <button type="submit">Find session</button>
      <ul aria-live="polite">
        {found && "error" in found && <li>{found.error}</li>}
        {found && "node" in found && <AnswerItems lookup={found} player={player} open={open} />}
      </ul>
    </form>
  );
}

/** The sentences of `session-mesh sessions`, and each session's state on every node. */
function AnswerItems(properties: Properties & { readonly lookup: Lookup }): preact.JSX.Element {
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
