/** P5: what a user takes along, where a cut or a process that ended keeps some member behind. */
import { beyond } from "@session-mesh/core";
import { scenario } from "@session-mesh/sim";
import { expect, test } from "vitest";
import { Reader } from "./reader.js";

const SESSION = "s1";

test("P5: a replacement process issues version cookies for its predecessor's partitioned writes", () => {
  const mesh = scenario({ nodes: 3, keepsNodeIds: false }).write("n1", SESSION, {}).settle();
  mesh.partition(["n1", "n2"], ["n3"]).write("n2", SESSION, { note: "behind the cut" });
  mesh.deploy("n2");
  mesh.run("1s");
  const reader = new Reader();
  reader.shown(mesh, "n2", SESSION);
  const missing = reader.missingOn(mesh, "n3", SESSION);
  expect(missing.length).toBe(2);
  expect(beyond(missing, reader.token)).toEqual([]);
});

test("P5: version cookies are issued across deploys as long as the other side is expected back", () => {
  const mesh = scenario({ nodes: 3 }).write("n1", SESSION, {}).settle();
  mesh.partition(["n1", "n2"], ["n3"]).write("n2", SESSION, { note: "behind the cut" });
  mesh.deploy("n2");
  mesh.run("2m").deploy("n2");
  mesh.run("2m").write("n1", SESSION, { note: "later" });
  const reader = new Reader();
  reader.shown(mesh, "n1", SESSION);
  const missing = reader.missingOn(mesh, "n3", SESSION);
  expect(missing.length).toBe(4);
  expect(beyond(missing, reader.token)).toEqual([]);
});

test("P5: a write gets a version cookie when it came through a link whose failure is undetected", () => {
  const mesh = scenario({ nodes: 3, limits: { auditIntervalMs: 500 } });
  mesh.write("n1", SESSION, {}).settle().partition(["n1", "n3"], ["n2"]);
  mesh.write("n3", SESSION, { note: "behind the cut" }).run("3100ms");
  const reader = new Reader();
  reader.shown(mesh, "n1", SESSION);
  expect(beyond(reader.missingOn(mesh, "n2", SESSION), reader.token)).toEqual([]);
  expect(reader.missingOn(mesh, "n2", SESSION)).toHaveLength(2);
});
