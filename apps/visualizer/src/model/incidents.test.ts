import { expect, test } from "vitest";
import type { Health, Member, Problem, Verdict } from "./health.js";
import { Incidents } from "./incidents.js";

const FULL = { id: "storage-failing", node: "c", text: "The disk of c is full.", remedy: "" };
const SILENT = { id: "node-unknown", node: "c", text: "c is unknown.", remedy: "" };

/** The lines for a node that the page knows only from the verdict of another. */
function linesFor(
  ...moments: [state: Member["state"], answers: boolean, ...Problem[]][]
): string[] {
  const incidents = new Incidents();
  return moments.flatMap(([state, answers, ...problems], index) => {
    const health = {
      members: [
        { name: "a", state: "running", status: { report: { problems: [] } } },
        { name: "c", state },
      ],
      sides: [],
      cuts: [],
      connecting: new Map(),
    } as unknown as Health;
    const verdict = { problems, counts: [{ node: answers ? "c" : "a" }] } as unknown as Verdict;
    const marks = [0, 1_000].flatMap((ms) => incidents.update(health, index * 2_000 + ms, verdict));
    return marks.map(({ text }) => text);
  });
}

test("an alarm is over when its node answers without it", () => {
  expect(linesFor(["running", true, FULL], ["running", true])).toEqual([
    FULL.text,
    "c: the alarm storage-failing is over",
  ]);
});

test("an alarm is not over because its node has fallen silent", () => {
  expect(linesFor(["running", true, FULL], ["running", false, SILENT], ["down", false])).toEqual([
    FULL.text,
    "c is out of reach",
  ]);
});

test("a node that had shut down has restarted, but one that was out of reach may not have", () => {
  expect(linesFor(["left", false], ["running", true]).at(-1)).toBe("c is up, after a restart");
  expect(linesFor(["down", false], ["running", true]).at(-1)).toBe("c is up");
});

test("a partition that heals link by link is not reported as a new cut", () => {
  const incidents = new Incidents();
  const lines = [[["a"], ["b", "c"]], [["a", "b", "c"]]].flatMap((sides, index) => {
    const members = [{ name: "a", state: "running", status: { report: { problems: [] } } }];
    const health = {
      members,
      sides,
      cuts: [["a", "b"]],
      connecting: new Map(),
    } as unknown as Health;
    return [0, 1_000].flatMap((ms) => incidents.update(health, index * 2_000 + ms, undefined));
  });
  expect(lines.at(-1)?.text).toBe("no longer parted, but still cut: a – b");
});
