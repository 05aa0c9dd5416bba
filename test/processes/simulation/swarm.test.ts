/** Random clusters under faults keep every promise. */
import { readFileSync } from "node:fs";
import { EXCUSES, type Report, runSeed } from "@session-mesh/sim";
import { expect, test } from "vitest";
import { bundleSimulation } from "../../simulation/bundle.js";
import { CANARIES } from "../../simulation/canaries/list.js";
import { isExpectedFailure } from "../../simulation/expected-failures.js";
import { failureText } from "../../simulation/failure-text.js";
import { neverHappened, SOMETIMES } from "../../simulation/paths.js";
import { Pool } from "../../simulation/pool.js";
import { traceExcerptOf } from "../../simulation/trace-excerpt.js";
import { Tally } from "../../simulation/tally.js";

/** These never change. The rarest fault is missing from one in twenty samples of this size. */
const SAMPLE_SEEDS = Array.from({ length: 300 }, (_, i) => 1 + i);

/** How many of seeds 1 to 300 use each excuse. Explain a rise in the commit that records it. */
const RECORDED = JSON.parse(
  readFileSync(new URL("../../simulation/excuses.json", import.meta.url), "utf8"),
) as Record<string, number>;

/** One busy run can use an excuse hundreds of times, so it is the runs that are counted. */
const ceilingOf = (recorded = 0): number => recorded * 1.5 + 5;

/** Runs seeds to the first that fails. */
async function run(seeds: readonly number[]): Promise<{ tally: Tally; reports: Report[] }> {
  using bundle = await bundleSimulation();
  await using pool = new Pool(bundle);
  const tally = new Tally(SOMETIMES);
  const reports: Report[] = [];
  const tasks = seeds.map((seed) => ({ seed }));
  await pool.runAll(tasks, (report) => {
    if (isExpectedFailure(report, "core")) return true;
    tally.add(report);
    reports.push(report);
    return report.failure === undefined;
  });
  const failures = tally.failures.map((report) =>
    [failureText(report, {}), ...traceExcerptOf({ runSeed }, report.seed)].join("\n"),
  );
  if (failures.length > 0) expect.unreachable(`\n${failures.join("\n")}\n`);
  return { tally, reports };
}

/** Every run has the same weight, because one busy run can have a fifth of all requests. */
function meanShare(
  reports: Report[],
  count: (report: Report) => [part: number, all: number],
): number {
  const counts = reports.map(count).filter(([, all]) => all > 0);
  return counts.reduce((sum, [part, all]) => sum + part / all, 0) / counts.length;
}

test("no seed breaks a promise, every fault and path happens, and the checkers excuse little", async () => {
  const { tally, reports } = await run(SAMPLE_SEEDS);
  const { totals, seeds } = tally;
  expect(neverHappened(totals)).toEqual([]);
  expect(totals["ledger.acknowledged"]).toBeGreaterThan(seeds * 30);
  for (const looked of ["modelled", "copies", "acks", "repairs", "waits"]) {
    expect(totals[`check.${looked}`], looked).toBeGreaterThan(seeds / 4);
  }
  const degraded = meanShare(reports, ({ ledger }) => [ledger.degraded, ledger.acknowledged]);
  expect(degraded).toBeLessThan(1 / 2);
  const used = Object.keys(EXCUSES).map((excuse) => {
    return [excuse, reports.filter(({ checks }) => checks[`excused ${excuse}`]).length] as const;
  });
  const counts = JSON.stringify(Object.fromEntries(used));
  expect(
    used.filter(([excuse, count]) => count > ceilingOf(RECORDED[excuse])),
    counts,
  ).toEqual([]);
  const sumOf = (kind: string): number =>
    Object.keys(EXCUSES)
      .filter((excuse) => excuse.startsWith(kind))
      .reduce((sum, excuse) => sum + (totals[`check.excused ${excuse}`] ?? 0), 0);
  expect(sumOf("older read")).toBeLessThan((totals["check.whole"] ?? 0) / 20);
  expect(sumOf("acknowledged")).toBeLessThan((totals["check.acks"] ?? 0) / 20);
  expect(sumOf("absent")).toBeLessThan((totals["event.pull-finished outcome=absent"] ?? 0) / 5);
  expect(sumOf("readiness")).toBeLessThan(totals["check.readiness"] ?? 0);
});

test("every excuse has a canary", () => {
  const names = CANARIES.map(({ name }) => name);
  expect(Object.values(EXCUSES).filter((canary) => !names.includes(canary))).toEqual([]);
});
