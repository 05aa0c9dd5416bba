import { expect, test } from "vitest";
import { cornerOf, layoutOf, rowAt } from "./matrix-layout.js";

const SIZE = { width: 600, height: 240 };

test.each([
  [1, 4],
  [9, 4],
  [300, 5],
  [1_000, 20],
])("%i sessions on %i nodes fit, and each row is found where it lies", (sessions, nodes) => {
  const layout = layoutOf(sessions, nodes, SIZE, 40);
  expect(layout.headHeight > 0).toBe(sessions < 100);
  for (let index = 0; index < sessions; index++) {
    const corner = cornerOf(index, layout);
    expect(corner.x + layout.cellWidth * nodes).toBeLessThanOrEqual(SIZE.width);
    expect(corner.y + layout.rowHeight).toBeLessThanOrEqual(SIZE.height);
    expect(rowAt({ x: corner.x + 1, y: corner.y + 1 }, layout)).toBe(index);
  }
});
