/** Finds the sessions of a support request on every node. */
import { useRef, useState } from "preact/hooks";
import type { Lookup, Query } from "../../sources/lookup.js";
import type { Player } from "../../player.js";

interface Properties {
  readonly player: Player;
  readonly open: (session: string) => void;
}

const STATUS_TEXT = { live: "live", expired: "expired", destroyed: "logged out" };

/** Opens the first session that it finds. */
export function SessionSearch({ player, open }: Properties): preact.JSX.Element {
  const [answers, setAnswers] = useState<readonly Lookup[]>([]);
  const latest = useRef<Query | undefined>(undefined);
  const search = async (form: FormData): Promise<void> => {
    const query = { by: form.get("by"), text: (form.get("text") as string).trim() } as Query;
    latest.current = query;
    setAnswers([]);
    const found = (await player.source.search?.(query)) ?? [];
    if (latest.current !== query) return;
    setAnswers(found);
    const first = found.flatMap(({ sessions }) => sessions).find(({ status }) => status === "live");
    if (first) open(first.name);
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
        {answers.map(({ node, sessions, error }) => (
          <li key={node}>
            {node}: {sessions.length === 0 && (error ?? "no such session")}
            {sessions.map(({ name, status, expiresAtMs, bytes }) => (
              <button key={name} type="button" class="link" onClick={() => open(name)}>
                {player.nameOf(name)} {STATUS_TEXT[status]}
                {status === "live" &&
                  expiresAtMs &&
                  ` until ${new Date(expiresAtMs).toLocaleString()}`}
                {bytes !== undefined && `, ${bytes} bytes`}
              </button>
            ))}
          </li>
        ))}
      </ul>
    </form>
  );
}
