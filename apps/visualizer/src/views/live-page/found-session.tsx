/** The panel of a live cluster's session. It says what has become of it, as the search does. */
import { useEffect, useState } from "preact/hooks";
import { answerOf, type Lookup, stateOn, textOf } from "session-mesh/browser-internal";
import type { Player } from "../../player.js";
import type { CopyLook } from "../../sources/source.js";
import type { Selection } from "../panels/session/selection.js";
import { Session } from "../panels/session/session.js";
import { withCode } from "./members.js";

const REFRESH_MS = 2_000;

interface Properties {
  readonly player: Player;
  readonly selection: Selection;
}

export function FoundSession({ player, selection }: Properties): preact.JSX.Element {
  const lookup = useLookup(player, player.isPast ? "" : selection.id);
  const answer = lookup && answerOf(lookup);
  const stateOf = ({ node, status }: CopyLook): string | undefined => {
    const state = answer?.fates[0] && stateOn(lookup as Lookup, node, answer.fates[0]);
    if (state && !["live", "no answer"].includes(state) && status !== "found") return state;
    // Events and hashes do not tell a logout from a new id, or from a copy that is missing.
    return status === "destroyed" ? "ended or missing" : undefined;
  };
  return (
    <Session player={player} selection={selection} stateOf={stateOf}>
      {lookup && answer && answer.reason !== "live" && (
        <p class="fate">{withCode(textOf(answer, lookup).join(" "))}</p>
      )}
    </Session>
  );
}

/** What the nodes have of a session, renewed while its panel is open. */
function useLookup(player: Player, id: string): Lookup | undefined {
  const [latest, setLatest] = useState<{ id: string; lookup: Lookup | undefined }>();
  useEffect(() => {
    if (id === "") return undefined;
    let isOpen = true;
    let timer: ReturnType<typeof setTimeout> | undefined;
    let subjects: NonNullable<Lookup["background"]>["subjects"] = [];
    const renew = async (): Promise<void> => {
      const found = await player.source.search?.({ by: "hash", text: id });
      if (!isOpen) return;
      let lookup = found && "node" in found ? found : undefined;
      if (lookup?.background) {
        // A sidecar's tombstone does not name its application, so the earlier answer has to.
        if (!subjects[0]?.keeper) subjects = lookup.background.subjects;
        lookup = { ...lookup, background: { ...lookup.background, subjects } };
      }
      setLatest({ id, lookup });
      timer = setTimeout(() => void renew(), REFRESH_MS);
    };
    void renew();
    return () => {
      isOpen = false;
      clearTimeout(timer);
    };
  }, [player, id]);
  return latest?.id === id ? latest.lookup : undefined;
}
