import { expect, test } from "vitest";
import { causesFirst, joinAlike } from "./alarm-lines.js";

const problem = (node: string, text: string, id = "stale-reads", remedy = "Look.") => ({
  id,
  node,
  text,
  remedy,
});
const stale = (node: string, count: number) =>
  problem(node, `${node} has recently marked ${count} of its responses as stale.`);

test("sorts causes before symptoms, and unknown problems last", () => {
  const problems = ["new", "stale-reads", "node-down"].map((id) => problem("a", "", id));
  const sorted = causesFirst(problems, ["node-down", "stale-reads"]);
  expect(sorted.map(({ id }) => id)).toEqual(["node-down", "stale-reads", "new"]);
});

test("gives a problem of several nodes one line, with each node's figure", () => {
  const lines = joinAlike([stale("app-1", 12), stale("app-10", 7), stale("s", 1), stale("(3", 3)]);
  expect(lines.map(({ text }) => text)).toEqual([
    "app-1 has recently marked 12 of its responses as stale. The same goes for app-10 (7), s (1) and (3 (3).",
  ]);
});

test("keeps the unit of a figure", () => {
  const off = (node: string, by: string) => problem(node, `The clock of ${node} is ${by} ahead.`);
  expect(joinAlike([off("a", "5 s"), off("b", "3 min")])[0]?.text).toContain("for b (3 min).");
});

test("joins nodes that are down, although each remedy names its node", () => {
  const remedy = (node: string) => `Start a node, or run \`session-mesh forget ${node}\`.`;
  const down = (node: string) => problem(node, `${node} is down.`, "node-down", remedy(node));
  expect(joinAlike([down("a"), down("b")])).toMatchObject([
    { text: "a is down. The same goes for b.", remedy: remedy("NODE") },
  ]);
  expect(joinAlike([down("a")])).toEqual([down("a")]);
});

test.each([
  ["peers", "a is 5 s behind app-1.", "b is 5 s behind app-2.", "Look."],
  ["addresses", "a cannot link with 10.0.0.1.", "b cannot link with 10.0.0.2.", "Look."],
  ["directions", "a is 5 s ahead.", "b is 5 s behind.", "Look."],
  ["remedies", "a is down.", "b is down.", "Start b."],
])("keeps problems with different %s apart", (_name, first, second, remedy) => {
  const problems = [problem("a", first), problem("b", second, undefined, remedy)];
  expect(joinAlike(problems)).toEqual(problems);
});
