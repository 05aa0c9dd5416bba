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
/** Room above the rows for the names of the nodes. */
const HEAD_HEIGHT = 18;
/** Rows do not get lower than this to make room for those names. */
const HEADED_MIN = 5;

/** Rows go down first, then to the next column. */
export interface MatrixLayout {
  readonly rowHeight: number;
  readonly cellWidth: number;
  readonly columnWidth: number;
  readonly rowsPerColumn: number;
  /** Room for the name, 0 where rows are too small for one. */
  readonly nameWidth: number;
  /** 0 where cells are too narrow for the names of the nodes. */
  readonly headHeight: number;
}

/** The largest layout in which everything fits. `headWidth` is what the name of a node needs. */
export function layoutOf(
  sessions: number,
  nodes: number,
  size: Size,
  headWidth: number,
): MatrixLayout {
  const layouts = [
    ...HEIGHTS.filter((height) => height >= HEADED_MIN).map((height) =>
      layoutWith(height, nodes, size, headWidth),
    ),
    ...HEIGHTS.map((height) => layoutWith(height, nodes, size, 0)),
  ];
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
    y: layout.headHeight + (index % layout.rowsPerColumn) * layout.rowHeight,
  };
}

/** The number of the row at a point; there may be no such row. */
export function rowAt(point: Point, layout: MatrixLayout): number {
  const y = point.y - layout.headHeight;
  if (y < 0) return -1;
  const row = Math.min(layout.rowsPerColumn - 1, Math.floor(y / layout.rowHeight));
  return Math.floor(point.x / layout.columnWidth) * layout.rowsPerColumn + row;
}

function layoutWith(
  rowHeight: number,
  nodes: number,
  { height }: Size,
  headWidth: number,
): MatrixLayout {
  const nameWidth = rowHeight >= NAMED_MIN ? NAME_WIDTH : 0;
  const headHeight = headWidth > 0 ? HEAD_HEIGHT : 0;
  const cellWidth = Math.max(2, headWidth, Math.min(rowHeight * 1.5, 36, 260 / Math.max(1, nodes)));
  return {
    rowHeight,
    cellWidth,
    nameWidth,
    headHeight,
    columnWidth: nameWidth + cellWidth * nodes + gapOf(rowHeight),
    rowsPerColumn: Math.max(1, Math.floor((height - headHeight) / rowHeight)),
  };
}

function gapOf(rowHeight: number): number {
  return Math.max(4, rowHeight);
}
