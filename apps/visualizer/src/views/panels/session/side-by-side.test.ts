import { scenario } from "@session-mesh/sim";
import { expect, test } from "vitest";
import { Painter } from "../../../model/painter.js";
import { around, facing } from "./side-by-side.js";

test("both sides of a partition face each other, and still do when it is healed", () => {
  const painter = new Painter();
  const mesh = scenario({ nodes: 4, seed: 1, record: (fact) => painter.receive(fact) });
  mesh.settle();
  const whole = facing(painter.paint());
  expect(whole).toEqual(["n1", "n2"]);
  mesh.partition(["n1", "n2", "n4"], ["n3"]).run("1s");
  const parted = facing(painter.paint());
  expect(parted).toEqual(["n1", "n3"]);
  mesh.heal().settle();
  expect(facing(painter.paint())).toEqual(parted);
});

test("the node at which a promise broke is always shown", () => {
  const painter = new Painter();
  scenario({ nodes: 6, seed: 1, record: (fact) => painter.receive(fact) }).settle();
  const violation = { atMs: 1, kind: "violation", text: "P9: on n5: said that …" } as const;
  expect(around(violation, painter.paint())).toEqual(["n1", "n2", "n5"]);
  const acked = { ...violation, text: "P1 acks: on n2: n6 confirms what it lacks" };
  expect(around(acked, painter.paint())).toEqual(["n1", "n2", "n6"]);
});
