/**
 * Sessions × nodes: a cell's colour is what the node holds, so a row of one colour has converged.
 */
import { useMemo, useRef, useState } from "preact/hooks";
import {
  heldSessions,
  isCopyKnown,
  isInTransit,
  isUnheard,
  reportedCount,
  type ViewModel,
  type SessionViewModel,
} from "../../../model/view-model.js";
import type { Player } from "../../../player.js";
import { CANNOT_TELL } from "../../parts/cannot-tell.js";
import { Canvas, type Paper } from "../../parts/canvas.js";
import { copyColours } from "../../parts/colours.js";
import { shortName } from "../../parts/short-name.js";
import { headWidthOf, MatrixDrawing } from "./matrix-drawing.js";
import { layoutOf, type MatrixLayout, rowAt } from "./matrix-layout.js";
import { SessionTable } from "./session-table.js";

interface Properties {
  readonly player: Player;
  readonly session: string | undefined;
  readonly open: (session: string) => void;
}

export function Matrix({ player, session, open }: Properties): preact.JSX.Element {
  const [onlyDiverged, setOnlyDiverged] = useState(false);
  const [asTable, setAsTable] = useState(false);
  const [pointed, point] = useState<string>();
  const shown = useRef<{ rows: SessionViewModel[]; layout: MatrixLayout } | null>(null);
  const drawing = useMemo(() => new MatrixDrawing(), [asTable]);
  const rowUnder = ({ offsetX, offsetY }: MouseEvent): string | undefined => {
    if (!shown.current) return undefined;
    const { rows, layout } = shown.current;
    return rows[rowAt({ x: offsetX, y: offsetY }, layout)]?.id;
  };
  const draw = (paper: Paper): void => {
    const all = heldSessions(player.viewModel);
    const rows = onlyDiverged ? all.filter(({ isDiverged }) => isDiverged) : all;
    const nodes = columnsOf(player.viewModel);
    const layout = layoutOf(rows.length, nodes.size, paper.size, headWidthOf(paper, nodes));
    shown.current = { rows, layout };
    drawing.draw(paper, { rows, nodes, layout, session, nameOf: (id) => player.nameOf(id) });
  };
  return (
    <section class="panel matrix" aria-labelledby="matrix-title">
      <header>
        <h2 id="matrix-title">Sessions</h2>
        <p class="quiet" aria-live="polite">
          {pointed ? player.nameOf(pointed) : summaryOf(player)}
        </p>
        <label class="switch">
          <input
            type="checkbox"
            checked={onlyDiverged}
            onChange={() => setOnlyDiverged(!onlyDiverged)}
          />
          only diverged
        </label>
        <label class="switch">
          <input type="checkbox" checked={asTable} onChange={() => setAsTable(!asTable)} />
          table
        </label>
      </header>
      {asTable ? (
        <SessionTable player={player} onlyDiverged={onlyDiverged} open={open} />
      ) : (
        <div
          class="matrix-rows"
          onClick={(event) => {
            const id = rowUnder(event);
            if (id) open(id);
          }}
          onMouseMove={(event) => point(rowUnder(event))}
          onMouseLeave={() => point(undefined)}
        >
          <Canvas player={player} draw={draw} isKept />
        </div>
      )}
      {!asTable && <Legend player={player} hasHead={shown.current?.layout.headHeight !== 0} />}
    </section>
  );
}

function columnsOf({ nodes }: ViewModel): ViewModel["nodes"] {
  return new Map(
    [...nodes].filter(([, node]) => node.known !== "none" || node.isAsked || isUnheard(node)),
  );
}

function Legend({ player, hasHead }: { readonly player: Player; readonly hasHead: boolean }) {
  const { viewModel, theme } = player;
  const { equal, different } = copyColours(theme);
  const names = [...columnsOf(viewModel).keys()].map((name) => shortName(name, viewModel.nodes));
  return (
    <>
      <ul class="matrix-legend" aria-label="Colours of the copies">
        <li style={{ "--copy": equal }}>equal copies</li>
        <li style={{ "--copy": different }}>one colour for each differing copy</li>
        <li style={{ "--copy": "var(--line)" }}>no copy, or unknown</li>
      </ul>
      <p class="key">
        A row is a session, and a column is a node{hasHead ? "" : ` (${names.join(", ")})`}. A frame
        marks the selected row.
      </p>
    </>
  );
}

function summaryOf({ viewModel, isBlind }: Player): string {
  if (isBlind) return CANNOT_TELL;
  const { nodes } = viewModel;
  const held = heldSessions(viewModel);
  const divergedCount = held.filter(({ isDiverged }) => isDiverged).length;
  const running = [...nodes.values()].filter(({ state }) => state !== "down");
  if (running.length === 0) return "no node runs";
  const all = countText(viewModel, held.length, divergedCount);
  if (held.length === 0 && running.some(({ known }) => known === "changed")) return all;
  if (divergedCount > 0) return `${all}, ${divergedCount} diverged`;
  const unheard = [...nodes.values()].filter(isUnheard).map(({ name }) => name);
  if (unheard.length > 0) return `${all}; unknown on ${unheard.join(", ")}`;
  if (running.some(isInTransit)) {
    const settled = running.filter((node) => !isInTransit(node)).map(({ name }) => name);
    return settled.length > 1 ? `${all}, equal on ${settled.length} nodes` : all;
  }
  const open = held.filter(({ copies }) =>
    running.some((node) => !isCopyKnown(node, copies.get(node.name))),
  );
  if (open.length > 0) return `${all}, ${open.length} not compared yet`;
  return `${all}, equal on ${running.length === nodes.size ? "all" : "the running"} nodes`;
}

/** A large cluster lists no sessions, so the page shows only some of them. */
function countText(viewModel: ViewModel, shownCount: number, divergedCount: number): string {
  const reported = reportedCount(viewModel);
  const nodes = [...viewModel.nodes.values()];
  if (nodes.some(({ state, known }) => state !== "down" && known === "changed")) {
    return `${reported ?? "many"} sessions; ${shownCount} shown`;
  }
  // The node that has reported may lack the sessions that differ.
  const count = Math.min(shownCount, (reported ?? Infinity) + divergedCount);
  return count === 1 ? "1 session" : `${count} sessions`;
}
