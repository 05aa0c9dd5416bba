/** Shows and edits one session on several nodes, side by side. */
import {
  isCopyKnown,
  isUnheard,
  type ViewModel,
  type SessionViewModel,
} from "../../../model/view-model.js";
import type { CopyLook } from "../../../sources/source.js";
import type { Player } from "../../../player.js";
import { Attributes, type Write } from "./attributes.js";
import { colouredSides, coloursOf, nodeColours } from "../../parts/colours.js";
import { ClockedWrites } from "../../parts/node-clock.js";
import { userOf } from "../mesh/request-path.js";
import type { Selection } from "./selection.js";
import { spanText } from "../../parts/time.js";
import { SessionEdit } from "./session-edit.js";
import { SessionNotes } from "./session-notes.js";
import { CANNOT_TELL } from "../../parts/cannot-tell.js";
import { SessionHistory } from "./session-history.js";
import { shortName } from "../../parts/short-name.js";
import { verdictOn } from "./verdict.js";
import { SideWritesList, useSideWrites } from "./side-writes.js";
import { revisionsText, writersOf } from "../../parts/writers.js";

interface Properties {
  readonly player: Player;
  readonly selection: Selection;
  /** Only the values, and the buttons that the current idea needs. */
  readonly isPlain?: boolean;
  /** Replaces the usual word for the state of a copy. */
  readonly stateOf?: (copy: CopyLook) => string | undefined;
  readonly children?: preact.ComponentChildren;
}

/** The panel of the selected session. */
export function Session({
  player,
  selection,
  isPlain = false,
  stateOf,
  children,
}: Properties): preact.JSX.Element {
  const { session, nodes, show } = selection;
  const canWrite = player.source.actions.has("write") && (!isPlain || player.idea === "cut");
  const sideWrites = useSideWrites(player, selection);
  const sides = colouredSides(player.viewModel, player.theme);
  const colours =
    sides.length > 1
      ? nodeColours(sides)
      : coloursOf(session, player.viewModel.nodes, player.theme);
  const columns = nodes.map((node) => ({
    ...columnOf(node, selection, player.viewModel),
    isPaused: player.viewModel.nodes.get(node)?.state === "paused",
  }));
  const write: Write | undefined =
    session && canWrite
      ? (node, patch) => player.act({ do: "write", node, session: session.id, patch })
      : undefined;
  return (
    <section class="panel session" aria-labelledby="session-title">
      <header>
        <h2 id="session-title">{titleOf(player, selection, isPlain)}</h2>
        <Verdict player={player} selection={selection} />
        {!isPlain && <Columns player={player} nodes={nodes} colours={colours} show={show} />}
      </header>
      <div class="scroll">
        <table class="copies" style={{ "--columns": columns.length }}>
          <Head player={player} columns={columns} colours={colours} />
          <Attributes sideWrites={sideWrites} columns={columns} write={write} stateOf={stateOf} />
          {session && columns.every(({ value }) => value === undefined) && (
            <Fingerprints session={session} columns={columns} />
          )}
          {session && !isPlain && (
            <Keeping columns={columns} session={session} viewModel={player.viewModel} />
          )}
          {session && canWrite && (
            <tfoot>
              <tr>
                <td />
                {columns.map((copy, index) => (
                  <td key={copy.node}>
                    <SessionEdit player={player} session={session.id} copy={copy} column={index} />
                  </td>
                ))}
              </tr>
            </tfoot>
          )}
        </table>
      </div>
      <SessionNotes player={player} selection={selection} isPlain={isPlain} />
      <SideWritesList writes={sideWrites} />
      {children}
      {session && player.hasWrongClock && <ClockedWrites player={player} session={session} />}
      {session && !isPlain && <SessionHistory player={player} session={session} />}
    </section>
  );
}

function Verdict({ player, selection }: Pick<Properties, "player" | "selection">) {
  const { viewModel, isBlind } = player;
  const { session, copies } = selection;
  return (
    <p class="verdict" data-diverged={!isBlind && !!session?.isDiverged} aria-live="polite">
      {isBlind ? CANNOT_TELL : session && verdictOn({ viewModel, session, copies })}
    </p>
  );
}

function Head(properties: {
  readonly player: Player;
  readonly columns: readonly CopyLook[];
  readonly colours: ReadonlyMap<string, string | undefined>;
}): preact.JSX.Element {
  const { player, columns, colours } = properties;
  return (
    <thead>
      <tr>
        <td />
        {columns.map(({ node, isPaused }) => (
          <th key={node} scope="col" style={{ "--copy": colours.get(node) ?? "transparent" }}>
            {shortName(node, player.viewModel.nodes)}
            {isPaused && <span class="quiet"> paused</span>}
          </th>
        ))}
      </tr>
    </thead>
  );
}

function columnOf(node: string, { session, copies }: Selection, { nodes }: ViewModel): CopyLook {
  const shown = nodes.get(node);
  if (shown && isUnheard(shown)) return { node, status: "unknown" };
  if (shown?.state === "down") return { node, status: "unreachable" };
  if (shown && !isCopyKnown(shown, session?.copies.get(node))) return { node, status: "unknown" };
  if (shown?.known === "none") {
    return { node, status: session?.copies.get(node) === "destroyed" ? "absent" : "hidden" };
  }
  return copies.find((copy) => copy.node === node) ?? { node, status: "absent" };
}

function titleOf(player: Player, { id, session }: Selection, isPlain: boolean): string {
  // A live page may not know the copies of a session that exists.
  if (player.live && id !== "") return `Session ${player.nameOf(id)}`;
  if (!session) return player.isBlind ? "Session" : "No session";
  return isPlain ? `${userOf(player, session)}'s session` : `Session ${player.nameOf(session.id)}`;
}

/** Which nodes stand side by side; each has the colour of its copy, shown or not. */
function Columns(properties: {
  readonly player: Player;
  readonly nodes: readonly string[];
  readonly colours: ReadonlyMap<string, string | undefined>;
  readonly show: Selection["show"];
}): preact.JSX.Element {
  const { player, nodes, colours, show } = properties;
  const toggle = (node: string): void => {
    const kept = nodes.includes(node) ? nodes.filter((other) => other !== node) : [...nodes, node];
    if (kept.length > 0)
      show([...player.viewModel.nodes.keys()].filter((each) => kept.includes(each)));
  };
  return (
    <div class="chips" role="group" aria-label="Nodes side by side">
      {[...player.viewModel.nodes.keys()].map((node) => (
        <button
          type="button"
          key={node}
          class="chip"
          aria-pressed={nodes.includes(node)}
          style={{ "--copy": colours.get(node) ?? "transparent" }}
          onClick={() => toggle(node)}
        >
          {shortName(node, player.viewModel.nodes)}
        </button>
      ))}
    </div>
  );
}

/** Shows fingerprints if values are hidden. */
function Fingerprints(properties: {
  readonly session: SessionViewModel;
  readonly columns: readonly CopyLook[];
}): preact.JSX.Element {
  const { session, columns } = properties;
  const isHeld = ({ status }: CopyLook): boolean =>
    status === "found" || status === "hidden" || status === "unseen";
  return (
    <tbody class="detail">
      <tr data-differs={session.isDiverged}>
        <th scope="row">hash</th>
        {columns.map((copy) => (
          <td key={copy.node} class="fingerprint">
            {(isHeld(copy) && session.copies.get(copy.node)) ||
              (copy.status === "unknown" || copy.status === "unreachable" ? "unknown" : "nothing")}
          </td>
        ))}
      </tr>
    </tbody>
  );
}

/** A copy's metadata: the number of writes by each node, and the expiry. */
function Keeping(properties: {
  readonly columns: readonly CopyLook[];
  readonly session: SessionViewModel;
  readonly viewModel: ViewModel;
}): preact.JSX.Element | null {
  const { columns, session } = properties;
  const { nowMs, nodes } = properties.viewModel;
  const writers = writersOf(session, nodes);
  // A recording does not hold them.
  if (columns.every(({ revisions }) => revisions === undefined)) return null;
  return (
    <tbody class="keeping">
      <tr class="detail">
        <th scope="row">writes</th>
        {columns.map(({ node, revisions = [] }) => (
          <td key={node}>{revisionsText(revisions, writers)}</td>
        ))}
      </tr>
      <tr>
        <th scope="row">expires</th>
        {columns.map(({ node, expiresAtMs }) => (
          <td key={node}>
            {expiresAtMs === undefined ? "–" : `in ${spanText(expiresAtMs - nowMs)}`}
          </td>
        ))}
      </tr>
    </tbody>
  );
}
