/** Which session the page shows, and on which nodes. */
import { useRef, useState } from "preact/hooks";
import { failurePlace } from "../../../model/failure-place.js";
import type { SessionViewModel } from "../../../model/view-model.js";
import { firstHeld } from "../../../model/session-scene.js";
import type { Player } from "../../../player.js";
import type { CopyLook } from "../../../sources/source.js";
import { useCopies } from "./copies.js";
import { around, facing, liveColumns, widely } from "./side-by-side.js";
import { violationOf } from "../violation/violation.js";

/** As in the style sheets. */
const PHONE_WIDTH_MAX = 860;

/** So many columns fit beside the drawing. */
const COLUMNS_MAX = 4;

/** The selected session, and the means to choose another. */
export interface Selection {
  readonly id: string;
  readonly session: SessionViewModel | undefined;
  /** Its values on all nodes, as far as they are loaded. */
  readonly copies: readonly CopyLook[];
  /** The nodes whose copies stand side by side. */
  readonly nodes: readonly string[];
  /** With "", no session is shown. Without an argument, the page chooses one again. */
  readonly open: (session?: string) => void;
  readonly show: (nodes: readonly string[]) => void;
}

export function useSelection(player: Player): Selection {
  const [chosen, open] = useState(player.linkedSession);
  const [columns, show] = useState<readonly string[]>([]);
  const followed = useRef("");
  const lastId = useRef("");

  const { viewModel, story, idea, subject } = player;
  const isRoom = player.source.kind === "room";
  // A session stays selected after its end, and before its start. A room goes on to its next one.
  if (isRoom ? !viewModel.sessions.has(followed.current) : followed.current === "") {
    followed.current = firstHeld(viewModel) ?? "";
  }
  const told = subject && player.hashOf(subject);
  const violation = violationOf(player);
  const broken = violation && failurePlace({ detail: violation.text }).session;
  const isThere =
    player.live !== undefined ||
    viewModel.sessions.has(chosen ?? "") ||
    (!isRoom && chosen === lastId.current);
  const id = (isThere ? chosen : undefined) ?? told ?? broken ?? followed.current;
  player.shownSession = id;
  lastId.current = id;
  const session = viewModel.sessions.get(id);

  // A phone has room for two columns: one for each side of a cut.
  const showsAll = (story ?? (idea && idea !== "cut")) && window.innerWidth > PHONE_WIDTH_MAX;
  const likely = violation
    ? around(violation, viewModel)
    : facing(viewModel, player.source.ownNode);
  const there = columns.filter((node) => viewModel.nodes.has(node));
  const usual = showsAll ? widely(viewModel, COLUMNS_MAX) : likely;
  const nodes = there.length > 0 ? there : player.live ? liveColumns(viewModel) : usual;
  return { id, session, copies: useCopies(player, session), nodes, open, show };
}
