/** `npm run bench -- --write` puts saved runs into Benchmarks. */
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { BENCHMARKS_FILE } from "../../../website/chart/figures.js";
import { EVENTS } from "../../bench/events/events.js";
import { eventsTable, resultsOf } from "../../bench/events/table.js";
import type { Anomalies } from "../../bench/events/users.js";
import { REDISSON_VERSION } from "../../bench/redisson.js";
import { informative, type Result } from "../../bench/result.js";
import type { Run } from "../../bench/runs.js";
import { captionOf, SECTIONS, withSection } from "../../bench/sections.js";

const page = readFileSync(BENCHMARKS_FILE, "utf8");

function runOf(results: readonly Result[]): Run {
  return { settings: "", version: "version 1", hasFaults: false, results };
}

/** A run in which only the first event did harm. */
function eventsRun(manager: "mesh" | "delta", anomalies: Partial<Anomalies>): Run {
  const none = { failed: 0, loggedOut: 0, lost: 0, undone: 0, outageSeconds: 0, requests: 90 };
  const played = EVENTS.map(({ title }, at) => [
    title,
    at === 0 ? { ...none, ...anomalies } : none,
  ]);
  return runOf(resultsOf(manager, Object.fromEntries(played)));
}

test("a cell of the events' table has the range of each anomaly that any run met", () => {
  const runs = [
    eventsRun("delta", { lost: 5, undone: 1 }),
    eventsRun("mesh", { failed: 2, loggedOut: 3 }),
    eventsRun("delta", { lost: 2 }),
  ];
  expect(eventsTable(runs).split("\n").slice(0, 4)).toEqual([
    "| event | session-mesh | DeltaManager |",
    "|---|---|---|",
    "| a rolling deploy | 2 failed requests, 3 users logged out | 2–5 changes lost, 0–1 logout undone |",
    "| a deploy while clicks overlap | none | none |",
  ]);
});

test("a cell says if runs could not play its event, or if the event does not apply", () => {
  const without = (run: Run, title: string) =>
    runOf(run.results.filter(({ cells }) => cells?.[1] !== title));
  const [mesh, delta] = [eventsRun("mesh", { outageSeconds: 40 }), eventsRun("delta", {})];
  const { title } = EVENTS[0]!;
  const table = eventsTable([mesh, without(mesh, title), without(delta, title)]);
  expect(table).toContain("| a rolling deploy | 40 s outage (1 of 2 runs) | not measured |");
  expect(table).toContain("| the session store dies for 40 s | none | has no store |");
});

test("the method names the version of Redisson that runs", () => {
  expect(page).toContain(`Redisson ${REDISSON_VERSION}`);
});

test("a table of times has the medians of the runs, in milliseconds", () => {
  const runs = [9_000, 1_000, 2_000].map((ours) =>
    runOf([informative({ name: "a list", unit: "µs", ours, peer: { name: "Redis", value: 500 } })]),
  );
  expect(SECTIONS["list"]!.tables(runs)[0]).toMatch(/\n\| a list \| 2\.0 ms \| 0\.50 ms \|$/);
});

test.each([
  [[1], "a single run"],
  [[3, 3], "3 runs"],
  [[3, 2], "2 to 3 runs"],
])("the caption of parts with %j runs says %s", (counts, words) => {
  expect(captionOf([runOf([])], counts)).toBe(`*Measured in ${words}, with version 1.*`);
});

test.each(Object.values(SECTIONS))("only the section $heading is rewritten", ({ heading }) => {
  const tables = heading.startsWith("A peak") ? ["| one |", "| two |"] : ["| one |"];
  const before = page.split(/^## /m);
  const after = withSection(page, heading, tables, "the caption").split(/^## /m);
  const [changed, ...others] = after.filter((part, at) => part !== before[at]);
  expect(others).toEqual([]);
  expect(changed).toMatch(new RegExp(`^${heading}\n[^]*\nthe caption\n`));
  expect(changed!.match(/^\|.*/gm)).toEqual(tables);
});

test("a section that lacks a place for its table is an error", () => {
  expect(() => withSection(page, "A heading that it lacks", ["| one |"], "")).toThrow(
    "needs 1 tables",
  );
});
