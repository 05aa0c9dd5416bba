import { expect, test } from "vitest";
import { type Health, healthOf, type Observation } from "./health.js";

/** A node that answers the page. A peer's state is "alive" only with a link. */
function seen(node: string, states: Record<string, string>): Observation {
  const peers = Object.entries(states).map(
    ([peer, state]) => [peer, { state, linkCount: Number(state === "alive") }] as const,
  );
  return { status: { node }, peers: new Map(peers) } as unknown as Observation;
}

const STOPPED = [seen("a", { b: "left" })];
const STARTED = [...STOPPED, seen("b", {})];
const LINKED = [seen("a", { b: "alive" }), seen("b", { a: "alive" })];
const CUT = [seen("a", { b: "suspect" }), seen("b", { a: "suspect" })];

test.each([
  ["a restart is no cut", [STOPPED, STARTED, STARTED], []],
  ["a restart behind a firewall becomes one", [STOPPED, ...Array(4).fill(STARTED)], [["a", "b"]]],
  ["a cut just after a restart is one at once", [STOPPED, STARTED, LINKED, CUT], [["a", "b"]]],
  ["so is a cut from before the page opened", [[], CUT], [["a", "b"]]],
])("%s", (_name, moments: Observation[][], cuts) => {
  let health: Health | undefined;
  for (const [at, moment] of moments.entries()) health = healthOf(moment, at * 2_000, health);
  expect(health?.cuts).toEqual(cuts);
  expect(health?.sides).toHaveLength(cuts.length + 1);
});
