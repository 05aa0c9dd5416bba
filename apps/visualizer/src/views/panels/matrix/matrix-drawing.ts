/** Draws the matrix on a canvas. Only changed rows are redrawn, because 20,000 cells take too long. */
import type { Copy, ViewModel, SessionViewModel } from "../../../model/view-model.js";
import type { Paper } from "../../parts/canvas.js";
import { coloursOf } from "../../parts/colours.js";
import { shortName } from "../../parts/short-name.js";
import { cornerOf, type MatrixLayout } from "./matrix-layout.js";

/** How thick the frame around the open session is. */
const FRAME = 2;

const FONT = "12px system-ui, sans-serif";

/** The width of a cell above which each node's name fits. */
export function headWidthOf({ pen }: Paper, nodes: ViewModel["nodes"]): number {
  pen.font = FONT;
  const widths = [...nodes.keys()].map((name) => pen.measureText(shortName(name, nodes)).width);
  return Math.ceil(Math.max(0, ...widths)) + 6;
}

/** What is drawn. */
export interface MatrixScene {
  readonly rows: readonly SessionViewModel[];
  readonly nodes: ViewModel["nodes"];
  readonly layout: MatrixLayout;
  /** The selected session. */
  readonly session: string | undefined;
  readonly nameOf: (id: string) => string;
}

export class MatrixDrawing {
  /** What is on the canvas: which session in each row, and its copies. */
  #drawn: { id: string; isDiverged: boolean; copies: (Copy | null)[] }[] = [];
  #ground = "";

  draw(paper: Paper, scene: MatrixScene): void {
    const { pen, size, theme } = paper;
    const states = [...scene.nodes.values()].map(({ name, state }) => name + state);
    // The frame moves with its row, and must not stay behind.
    const framed = scene.rows.findIndex(({ id }) => id === scene.session);
    const parts = [theme, size, window.devicePixelRatio, scene.layout, framed, states];
    const ground = JSON.stringify(parts);
    if (ground !== this.#ground || scene.rows.length < this.#drawn.length) {
      pen.clearRect(0, 0, size.width, size.height);
      this.#drawn = [];
      this.#ground = ground;
    }
    pen.font = FONT;
    pen.textBaseline = "middle";
    // Room for the border of the selected row.
    pen.translate(0, FRAME);
    const names = [...scene.nodes.keys()];
    scene.rows.forEach((row, index) => {
      const drawn = this.#drawn[index];
      if (!drawn && index % scene.layout.rowsPerColumn === 0) drawHead(paper, scene, index);
      const isSame = (name: string, at: number): boolean =>
        drawn?.copies[at] === (row.copies.get(name) ?? null);
      if (drawn?.id === row.id && drawn.isDiverged === row.isDiverged && names.every(isSame))
        return;
      const copies = names.map((name) => row.copies.get(name) ?? null);
      this.#drawn[index] = { id: row.id, isDiverged: row.isDiverged, copies };
      drawRow(paper, scene, { row, index, names });
    });
    frameOpen(paper, scene);
  }
}

/** Names the nodes above the row that begins a column. */
function drawHead({ pen, colour }: Paper, { layout, nodes }: MatrixScene, index: number): void {
  if (layout.headHeight === 0) return;
  const { x } = cornerOf(index, layout);
  pen.fillStyle = colour("ink");
  [...nodes.keys()].forEach((name, at) => {
    pen.fillText(shortName(name, nodes), x + at * layout.cellWidth, layout.headHeight / 2 - FRAME);
  });
}

function drawRow(
  { pen, theme, colour }: Paper,
  { layout, nodes, session, nameOf }: MatrixScene,
  { row, index, names }: { row: SessionViewModel; index: number; names: readonly string[] },
): void {
  const { rowHeight, cellWidth, nameWidth } = layout;
  const gap = rowHeight > 5 ? 2 : rowHeight > 3 ? 1 : 0;
  const { x, y } = cornerOf(index, layout);
  const isOpen = row.id === session;
  if (nameWidth > 0) {
    pen.clearRect(x - nameWidth, y, nameWidth - FRAME, rowHeight);
    pen.fillStyle = colour(isOpen ? "ink" : "quiet");
    pen.fillText(nameOf(row.id), x - nameWidth, y + rowHeight / 2, nameWidth - 8);
  }
  const colours = coloursOf(row, nodes, theme);
  names.forEach((name, at) => {
    pen.fillStyle = colours.get(name) ?? colour("line");
    pen.fillRect(x + at * cellWidth, y, cellWidth - gap, rowHeight - gap);
  });
}

/** Draw the border last, because it overlaps the neighbouring rows. */
function frameOpen({ pen, colour }: Paper, { rows, nodes, layout, session }: MatrixScene): void {
  const index = rows.findIndex(({ id }) => id === session);
  if (index < 0) return;
  const { x, y } = cornerOf(index, layout);
  pen.strokeStyle = colour("accent");
  pen.lineWidth = FRAME;
  pen.strokeRect(x - 1, y - 1, nodes.size * layout.cellWidth, layout.rowHeight);
}
