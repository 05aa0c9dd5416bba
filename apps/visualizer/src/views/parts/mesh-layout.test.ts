import { expect, test } from "vitest";
import type { LinkViewModel } from "../../model/view-model.js";
import { lineAround, linkAt, linksAcross, ringOf } from "./mesh-layout.js";

const SIZE = { width: 600, height: 400 };

function mesh(count: number) {
  const names = Array.from({ length: count }, (_, index) => `n${index + 1}`);
  const links = names.flatMap((a, index) =>
    names.slice(index + 1).map((b): LinkViewModel => {
      return { a, b, isOpen: true, isCut: [false, false], frames: [], messages: [] };
    }),
  );
  return { names, links, places: ringOf(names, SIZE) };
}

test.each([2, 3, 4, 5, 7, 12, 20])(
  "the suggested cut among %i nodes isolates exactly one",
  (count) => {
    const { links, places } = mesh(count);
    const hint = lineAround("n1", places);
    const crossed = hint ? linksAcross(hint, links, places) : [];
    expect(crossed.map(({ a, b }) => `${a} ${b}`)).toEqual(
      links.filter(({ a }) => a === "n1").map(({ a, b }) => `${a} ${b}`),
    );
  },
);

test("the first two nodes stand side by side, the first on the left", () => {
  const { places } = mesh(4);
  const [first, second] = [places.get("n1"), places.get("n2")];
  expect(first?.y).toBeCloseTo(second?.y ?? 0);
  expect(first?.x).toBeLessThan(second?.x ?? 0);
});

test("a click selects a nearby link, and no distant one", () => {
  const { links, places } = mesh(4);
  const [first, second] = [places.get("n1"), places.get("n2")];
  if (!first || !second) throw new Error("no places");
  const middle = { x: (first.x + second.x) / 2, y: first.y + 6 };
  expect(linkAt(middle, links, places)).toMatchObject({ a: "n1", b: "n2" });
  expect(linkAt({ ...middle, y: first.y - 40 }, links, places)).toBeUndefined();
});
