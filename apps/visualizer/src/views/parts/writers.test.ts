import { scenario } from "@session-mesh/sim";
import { expect, test } from "vitest";
import { Painter } from "../../model/painter.js";
import { writesNamed } from "./writers.js";

test("a checker's message names the writing nodes, and keeps clocks unchanged", () => {
  const painter = new Painter();
  scenario({ nodes: 2, seed: 1, record: (fact) => painter.receive(fact) }).settle();
  const { nodes } = painter.paint();
  const [one, other] = [...nodes.values()].map(({ writers }) => writers[0]);
  const said = `n2 confirms the end of s and holds ${one},3,${other},1 since 1766080800000000`;
  expect(writesNamed(said, nodes)).toBe(
    "n2 confirms the end of s and holds write 3 of n1, write 1 of n2 since 1766080800000000",
  );
  expect(writesNamed("lacks 3412429629453108:2", nodes)).toBe("lacks write 2 of a former node");
});
