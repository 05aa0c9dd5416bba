import { expect, test } from "vitest";
import { type Health, healthOf, type Observation } from "./health.js";

/** A node that answers the page. Its address is its first letter. A peer's state is "alive" only with a link. */
function seen(node: string, states: Record<string, string>, writer = 1): Observation {
  const peers = Object.entries(states).map(
    ([peer, state]) => [peer, { state, linkCount: Number(state === "alive") }] as const,
  );
  const members = [node, ...Object.keys(states)].map((name) => ({ node: name, address: name[0] }));
  return { status: { node, members, writer }, peers: new Map(peers) } as unknown as Observation;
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

const THREE = [seen("a", { b: "alive", c: "alive" })];
const TWO = [seen("a", { b: "alive" }, 2)];

test.each([
  ["the others have restarted without it", [THREE, [], TWO, TWO], ["c"]],
  ["a process that knew it has dropped it", [THREE, [], [seen("a", { b: "alive" })], TWO], []],
  ["it has returned", [THREE, [], TWO, THREE], []],
  [
    "it has returned under a new name",
    [THREE, [], [seen("a", { b: "alive", c2: "alive" }, 2)]],
    [],
  ],
  ["it has shut down", [THREE, [seen("a", { b: "alive", c: "left" })], TWO], []],
  ["it was forgotten", [THREE, [seen("a", { b: "alive", c: "gone" })], TWO], []],
])("whether a member is missing if %s", (_name, moments: Observation[][], missing) => {
  let health: Health | undefined;
  for (const [at, moment] of moments.entries()) health = healthOf(moment, at * 600_000, health);
  const down = health?.members.filter(({ state }) => state === "down");
  expect(down).toMatchObject(missing.map((name) => ({ name, isUnlisted: true })));
});
