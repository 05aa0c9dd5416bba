/**
 * Sessions × nodes: a cell's colour is what the node holds, so a row of one colour has converged.
 */
import { useMemo, useRef, useState } from "preact/hooks";
import {
  isCopyKnown,
  isUnheard,
  type Picture,
  type SessionPicture,
} from "../../../model/picture.js";
import type { Player } from "../../../player.js";
import { Canvas, type Paper } from "../../parts/canvas.js";
import { MatrixDrawing } from "./matrix-drawing.js";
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
  const shown = useRef<{ rows: SessionPicture[]; layout: MatrixLayout } | null>(null);
  const drawing = useMemo(() => new MatrixDrawing(), [asTable]);
  const rowUnder = ({ offsetX, offsetY }: MouseEvent): string | undefined => {
    if (!shown.current) return undefined;
    const { rows, layout } = shown.current;
    return rows[rowAt({ x: offsetX, y: offsetY }, layout)]?.id;
  };
  const draw = (paper: Paper): void => {
    const all = [...player.picture.sessions.values()];
    const rows = onlyDiverged ? all.filter(({ isDiverged }) => isDiverged) : all;
    const nodes = new Map(
      [...player.picture.nodes].filter(
        ([, node]) => node.known !== "none" || node.isAsked || isUnheard(node),
      ),
    );
    const layout = layoutOf(rows.length, nodes.size, paper.size);
    shown.current = { rows, layout };
    drawing.draw(paper, { rows, nodes, layout, session, nameOf: (id) => player.nameOf(id) });
  };
  return (
    <section class="panel matrix" aria-labelledby="matrix-title">
      <header>
        <h2 id="matrix-title">Sessions</h2>
        <p class="quiet" aria-live="polite">
          {pointed ? player.nameOf(pointed) : summaryOf(player.picture)}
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
    </section>
  );
}

function summaryOf({ sessions, nodes, divergedCount }: Picture): string {
  const running = [...nodes.values()].filter(({ state }) => state !== "down");
  if (running.length === 0) return "no node runs";
  const all = sessions.size === 1 ? "1 session" : `${sessions.size} sessions`;
  if (divergedCount > 0) return `${all}, ${divergedCount} diverged`;
  const unheard = [...nodes.values()].filter(isUnheard).map(({ name }) => name);
  if (unheard.length > 0) return `${all}; unknown on ${unheard.join(", ")}`;
  const open = [...sessions.values()].filter(({ copies }) =>
    running.some((node) => !isCopyKnown(node, copies.get(node.name))),
  );
  if (open.length > 0) return `${all}, ${open.length} not compared yet`;
  return `${all}, equal on ${running.length === nodes.size ? "all" : "the running"} nodes`;
}
