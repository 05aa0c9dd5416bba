import { expect, test } from "vitest";
import type { ClusterReport } from "./cluster-view.js";
import { verdictOf } from "./verdict.js";

function verdictWith(version: string) {
  const members = Object.entries({ a: "0.21.0", b: version }).map(([node, its]) => ({
    node,
    state: "alive",
    report: { node, version: its, uptimeMs: 0, clockOffsetMs: 0, applications: null },
  }));
  return verdictOf({ node: "a", problems: [], vanished: [], members } as unknown as ClusterReport);
}

test.each(["0.20.0", "0.12.0"])("names a node of %s as too old", (version) => {
  const { hasWarning, headline } = verdictWith(version);
  expect(hasWarning).toBe(true);
  expect(headline).toContain(`b runs ${version}, which is too old`);
});

test.each(["0.21.0", "0.100.0", "1.0.0"])("finds no problem in a node of %s", (version) => {
  const { hasWarning, headline } = verdictWith(version);
  expect(hasWarning).toBe(false);
  expect(headline).toMatch(/^No problem found/);
});

test.each([
  ["tcp://c:1", /^2 nodes run and are connected\. No node answers at the seed tcp:\/\/c:1,/],
  ["tcp://b:1", /^No problem found/],
])("warns of the vacant seed %s unless a member is there", (seed, headline) => {
  const members = ["a", "b"].map((node) => ({
    node,
    address: `tcp://${node}:1`,
    state: "alive",
    report: { node, version: "0.21.0", uptimeMs: 0, clockOffsetMs: 0, vacantSeeds: [seed] },
  }));
  const verdict = verdictOf({ problems: [], vanished: [], members } as unknown as ClusterReport);
  expect(verdict).toMatchObject({ isWell: true, hasWarning: seed === "tcp://c:1" });
  expect(verdict.headline).toMatch(headline);
});
