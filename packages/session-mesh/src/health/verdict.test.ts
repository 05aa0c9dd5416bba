import { expect, test } from "vitest";
import type { ClusterReport } from "./cluster-view.js";
import { verdictOf } from "./verdict.js";

function verdictWith(version: string) {
  const members = Object.entries({ a: "0.20.0", b: version }).map(([node, its]) => ({
    node,
    state: "alive",
    report: { node, version: its, uptimeMs: 0, clockOffsetMs: 0, applications: null },
  }));
  return verdictOf({ node: "a", problems: [], vanished: [], members } as unknown as ClusterReport);
}

test.each(["0.18.0", "0.12.0"])("names a node of %s as too old", (version) => {
  const { hasWarning, headline } = verdictWith(version);
  expect(hasWarning).toBe(true);
  expect(headline).toContain(`b runs ${version}, which is too old`);
});

test.each(["0.19.0", "0.100.0", "1.0.0"])("finds no problem in a node of %s", (version) => {
  const { hasWarning, headline } = verdictWith(version);
  expect(hasWarning).toBe(false);
  expect(headline).toMatch(/^No problem found/);
});
