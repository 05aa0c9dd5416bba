/**
 * Fits the sessions' rows into the matrix. A few rows are large and named, and hundreds are small
 * and in several columns.
 */
import type { Point, Size } from "../../parts/mesh-layout.js";

/** Heights of a row that are tried, the most readable first. */
const HEIGHTS = [28, 24, 20, 16, 13, 11, 9, 7, 6, 5, 4, 3, 2];
/** Rows at least this high have their session's name beside them. */
const NAMED_MIN = 16;
const NAME_WIDTH = 84;

/** Rows go down first, then to the next column. */
export interface MatrixLayout {
  readonly rowHeight: number;
  readonly cellWidth: number;
  readonly columnWidth: number;
  readonly rowsPerColumn: number;
  /** Room for the name, 0 where rows are too small for one. */
  readonly nameWidth: number;
}

/** The largest layout in which everything fits. */
export function layoutOf(sessions: number, nodes: number, size: Size): MatrixLayout {
  const layouts = HEIGHTS.map((rowHeight) => layoutWith(rowHeight, nodes, size));
  const fits = (layout: MatrixLayout): boolean => {
    const columns = Math.ceil(sessions / layout.rowsPerColumn);
    return columns * layout.columnWidth <= size.width + gapOf(layout.rowHeight);
  };
  return layouts.find(fits) ?? (layouts.at(-1) as MatrixLayout);
}

/** The upper left corner of a row's first cell. */
export function cornerOf(index: number, layout: MatrixLayout): Point {
  const column = Math.floor(index / layout.rowsPerColumn);
  return {
    x: column * layout.columnWidth + layout.nameWidth,
    y: (index % layout.rowsPerColumn) * layout.rowHeight,
  };
}

/** The number of the row at a point; there may be no such row. */
export function rowAt(point: Point, layout: MatrixLayout): number {
  const row = Math.min(layout.rowsPerColumn - 1, Math.floor(point.y / layout.rowHeight));
  return Math.floor(point.x / layout.columnWidth) * layout.rowsPerColumn + row;
}

function layoutWith(rowHeight: number, nodes: number, { height }: Size): MatrixLayout {
  const nameWidth = rowHeight >= NAMED_MIN ? NAME_WIDTH : 0;
  const cellWidth = Math.max(2, Math.min(rowHeight * 1.5, 36, 260 / Math.max(1, nodes)));
  return {
    rowHeight,
    cellWidth,
    nameWidth,
    columnWidth: nameWidth + cellWidth * nodes + gapOf(rowHeight),
    rowsPerColumn: Math.max(1, Math.floor(height / rowHeight)),
  };
}

function gapOf(rowHeight: number): number {
  return Math.max(4, rowHeight);
}
