/** The progress and the verdict of a run of many seeds. */
import { readFileSync } from "node:fs";
import { EXCUSES, FAULT_KINDS, noEvidence, runSeed, type SeedResult } from "@session-mesh/sim";
import { expect, onTestFinished, test, vi } from "vitest";
import { descriptions } from "../../simulation/checker-descriptions.js";
import { Progress } from "../../simulation/progress.js";
import { allowedIn, allowedText } from "../../simulation/verdict/allowed.js";
import { subjectOf, TITLES } from "../../simulation/verdict/promises.js";
import { Verdict } from "../../simulation/verdict/verdict.js";

function verdictOf(...results: readonly Partial<SeedResult>[]): Verdict {
  const verdict = new Verdict();
  const empty = { seed: 1, failure: undefined, hash: "", checks: {}, evidence: noEvidence() };
  for (const result of results) verdict.add({ ...empty, ...result });
  return verdict;
}

const passedIn = (text: string): string[] => text.match(/(?<=^PASS +)P\d+/gm) ?? [];

test("the verdict has a row for each promise of the contract", () => {
  const contract = readFileSync(new URL("../../../docs/reference/PROMISES.md", import.meta.url));
  expect(
    verdictOf()
      .text()
      .match(/(?<=^(?:missed|cannot check) +)P\d+/gm),
  ).toEqual(String(contract).match(/(?<=^### )P\d+/gm));
});

test("the verdict adds up the faults and checks of all runs, and fits on a screen", () => {
  const faults = Object.fromEntries(FAULT_KINDS.map((kind) => [kind, 400_000]));
  const checks = { "excused absent: the holder had left": 2, modelled: 50 };
  const run = { checks, evidence: { faults, checks: { P3: 617_000_000 } } };
  const text = verdictOf(run, run).text();
  expect(text).toMatch(/^PASS +P3 +A logout is final +1,234,000,000 +0$/m);
  expect(text).toContain("(800,000)");
  expect(text).toContain("Allowed cases: 4.");
  expect(text).toContain("Passed: 1 of 15 promises");
  expect(text.split("\n").length).toBeLessThanOrEqual(32);
  expect(text.split("\n").filter((line) => line.length > 80)).toEqual([]);
});

test("each promise has its own count of allowed cases", () => {
  const checks = {
    "a write is lost: all nodes that confirmed it may have crashed": 3,
    "excused acknowledged: the session may have ended": 1,
    "excused absent: the holder had left": 2,
  };
  const evidence = { faults: {}, checks: { P1: 50, P2: 60, P9: 70 } };
  const text = verdictOf({ checks, evidence }).text();
  expect(text).toMatch(/^PASS +P1 .* 50 +4$.*^PASS +P2 .* 60 +0$.*^PASS +P9 .* 70 +2$/ms);
  expect(text).toMatch(/PASS does not cover these known exceptions/);
  expect(text).toMatch(/^Passed: .*except in the allowed\scases/m);
});

test("a promise that the runs missed differs from one that no seed can check", () => {
  const text = verdictOf({ evidence: { faults: {}, checks: { P1: 1 } } }).text();
  expect(text.match(/(?<=^cannot check +)P\d+/gm)).toEqual(["P6", "P12", "P15"]);
  expect(text).toMatch(/^missed +P10 /m);
  expect(text).toMatch(/^Not shown: .*real memory and processor time/m);
});

test("a run without users or faults shows no promise as kept", () => {
  const override = { workload: { users: 0 }, nemesis: { only: [] } };
  const report = runSeed(3, { override });
  expect(report.failure).toBeUndefined();
  // The checks of the recovery write a session of their own, and deploy a node.
  expect(passedIn(verdictOf(report).text()).filter((each) => each !== "P7")).toEqual([]);
});

test("a run counts a healed partition only if it had one", () => {
  const reportOf = (fault: string) =>
    runSeed(3, { override: { nemesis: { only: [fault], pauseMs: 300 } } });
  const [cut, slow] = [reportOf("halves"), reportOf("jitter")];
  expect([cut.evidence.checks.P8, slow.evidence.checks.P8]).toEqual([1, undefined]);
  expect(slow.faults["jitter"]).toBeGreaterThan(0);
  expect(slow.evidence.faults).toEqual({ "partitions and slow networks": slow.faults["jitter"] });
});

test("a promise that one run breaks is not shown as kept", () => {
  const evidence = { faults: {}, checks: { P1: 5, P2: 5 } };
  const failure = { checker: "a write is lost", detail: "", atMs: 0 };
  const text = verdictOf({ evidence }, { failure }).text();
  expect(passedIn(text)).toEqual(["P2"]);
  expect(text).toMatch(/^FAIL +P1 .*^FAILED: a check failed in 1 of 2 runs/ms);
});

test("the verdict fails if a required fault never occurred", () => {
  expect(verdictOf({}).text(1)).toMatch(/^FAILED/m);
});

test("the verdict does not pass if no promise was checked", () => {
  for (const verdict of [verdictOf(), verdictOf({})]) {
    expect(verdict.text()).toMatch(/^INCONCLUSIVE: no promise was checked/m);
    expect(verdict.text()).not.toContain("Passed");
  }
});

test("the verdict does not pass if the runs missed a canary", () => {
  const verdict = new Verdict("no-audit");
  const run = { seed: 1, hash: "", checks: {}, evidence: { faults: {}, checks: { P8: 1 } } };
  verdict.add({ ...run, failure: undefined });
  expect(verdict.text()).toMatch(/^INCONCLUSIVE: the defect no-audit was not found in 1 run\./m);
  expect(verdict.text()).not.toContain("Passed");
  verdict.add({ ...run, failure: { checker: "P8", detail: "", atMs: 0 } });
  expect(verdict.text()).toMatch(/^FAILED/m);
  expect(verdict.text()).not.toContain("INCONCLUSIVE");
});

test("only the checkers of no promise count against the last row", () => {
  const checkers = Object.keys(descriptions());
  expect(checkers.filter((checker) => !(subjectOf(checker) in TITLES))).toEqual([]);
  expect(checkers.filter((checker) => subjectOf(checker) === "health")).toEqual([
    "a request hangs",
    "a key has one record",
    "bounds",
    "frames",
    "clocks are monotone",
    "waits end",
    "queues are empty",
    "quiet",
    "repair in proportion",
    "no exception escapes",
    "settled once",
    "the run comes to an end",
  ]);
});

test("the allowed cases are listed in plain words, without the counts of coverage", () => {
  const anomalies = readFileSync(
    new URL("../../simulation/apps/anomalies.json", import.meta.url),
    "utf8",
  );
  const excuses = Object.keys(EXCUSES).map((excuse) => [`excused ${excuse}`, 1]);
  const counts = { ...JSON.parse(anomalies), ...Object.fromEntries(excuses) };
  const cases = allowedIn({ ...counts, responses: 7, "requests with a full jar": 7 });
  expect(cases).toHaveLength(Object.keys(counts).length);
  expect(allowedText(cases)).not.toMatch(/\b(door|jar|excused?|stand-in|undefined)\b/);
});

function progressOn(isTTY: boolean): string {
  vi.useFakeTimers();
  vi.stubEnv("TERM", "xterm");
  onTestFinished(() => void vi.useRealTimers());
  let text = "";
  const write = (more: string | Uint8Array): boolean => Boolean((text += more));
  {
    using progress = new Progress("Part", 2, { write, isTTY });
    progress.ended();
    vi.advanceTimersByTime(12_000);
    progress.ended("FAILED");
  }
  vi.advanceTimersByTime(60_000);
  return text;
}

test("a log gets a whole line of progress every ten seconds, even if no seed ends", () => {
  expect(progressOn(false).split("\n")).toEqual([
    "Part: 0 of 2 seeds, 0 failed, 0 s",
    "Part: 1 of 2 seeds, 0 failed, 10 s",
    "FAILED",
    "Part: 2 of 2 seeds, 1 failed, 12 s",
    "",
  ]);
});

test("a terminal keeps only the failures and the last line of progress", () => {
  const shown = progressOn(true)
    .split("\n")
    .map((line) => line.split("\r\x1b[K").at(-1));
  expect(shown).toEqual(["FAILED", "Part: 2 of 2 seeds, 1 failed, 12 s", ""]);
});
