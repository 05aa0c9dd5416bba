import { expect, test, vi } from "vitest";
import { drawLabels } from "./message-labels.js";

/** The labels on a link whose node `a` sent a change at 1 s. */
function labelsAt(nowMs: number, nodes: { a?: object; b?: object }): string[] {
  vi.stubGlobal("Path2D", Object);
  const drawn: string[] = [];
  const known = {
    measureText: () => ({ width: 40 }),
    fillText: (text: string) => drawn.push(text),
  };
  const pen = new Proxy(known, { get: (target, name) => Reflect.get(target, name) ?? (() => {}) });
  const message = { atMs: 1_000, isFromA: true, session: "s" };
  const messages = ["change", "repair"].map((label) => ({ ...message, label }));
  const viewModel = {
    nowMs,
    nodes: new Map(Object.entries({ a: {}, b: {}, ...nodes })),
    links: [{ a: "a", b: "b", isCut: [false, false], messages }],
  };
  const places = new Map(Object.entries({ a: { x: 0, y: 0 }, b: { x: 400, y: 0 } }));
  const paper = { pen, size: { width: 400 }, colour: String };
  drawLabels(paper as never, { viewModel, places, session: "s", isStill: false } as never);
  return drawn;
}

test("no label travels to a process that has ended", () => {
  expect(labelsAt(1_500, {})).toEqual(["change"]);
  expect(labelsAt(1_500, { b: { state: "down" } })).toEqual([]);
  expect(labelsAt(1_500, { b: { state: "running", startedAtMs: 1_200 } })).toEqual([]);
});

test("a label that had to wait does not set out from a process that has ended", () => {
  expect(labelsAt(2_500, {})).toEqual(["repair"]);
  expect(labelsAt(1_500, { a: { state: "down" } })).toEqual(["change"]);
  expect(labelsAt(2_500, { a: { state: "down" } })).toEqual([]);
});
