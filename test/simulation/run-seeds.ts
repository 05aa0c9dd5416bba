/** Runs many seeds, and prints progress, failures and a smaller run for each failure. */
import { readFileSync, writeFileSync } from "node:fs";
import type { Override, Report, SwarmOptions } from "@session-mesh/sim";
import type { Command } from "./arguments.js";
import { bundleSimulation, type Simulation } from "./bundle.js";
import type { Canary } from "./canaries/patch.js";
import { isExpectedFailure } from "./expected-failures.js";
import { failureText, replayCommand } from "./failure-text.js";
import { Pool, type Task } from "./pool.js";
import { appsText, tallyApps } from "./run-apps.js";
import { canaryNamed } from "./run-canaries.js";
import { shrink } from "./shrink.js";
import { traceExcerptOf } from "./trace-excerpt.js";
import { type SuiteReport, Tally } from "./tally.js";

type SeedsCommand = Command & { kind: "seeds" };

/** How often to print the progress. */
const PROGRESS_MS = 10_000;

/** After this many failures no more seeds are started. */
const FAILURES_MAX = 5;

/** Runs seeds. Returns whether all passed, and every fault and path occurred. */
export async function runSeeds(asked: SeedsCommand): Promise<boolean> {
  const canary = asked.canary === undefined ? undefined : canaryNamed(asked.canary);
  const command = { ...asked, override: asked.override ?? canary?.override };
  const hasCore = !asked.isApps && !canary?.isInApps;
  // An override or a canary is written for one kind of run.
  const hasApps = !hasCore || (!command.override && !canary);
  if (hasCore && hasApps && command.minutes !== undefined) command.minutes /= 2;
  const isCoreSound = !hasCore || (await runCore(command, canary));
  if (!hasApps) return isCoreSound;
  const tally = await tallyApps(tasksOf(command, performance.now()), command.canary);
  console.info(appsText(tally, command));
  if (command.report !== undefined) {
    const core: object = hasCore ? JSON.parse(readFileSync(command.report, "utf8")) : {};
    writeFileSync(command.report, `${JSON.stringify({ ...core, apps: tally }, null, 2)}\n`);
  }
  return isCoreSound && tally.failures.length === 0;
}

async function runCore(command: SeedsCommand, canary: Canary | undefined): Promise<boolean> {
  using bundle = await bundleSimulation({ canary });
  const simulation = (await import(bundle.url)) as Simulation;
  await using pool = new Pool(bundle);
  const startedAtMs = performance.now();
  const tally = new Tally(simulation.SOMETIMES);
  let printedAtMs = startedAtMs;
  await pool.runAll(tasksOf(command, startedAtMs), (report) => {
    if (isExpectedFailure(report, "core")) return true;
    tally.add(report);
    if (report.failure) console.info(failureText(report, command));
    if (performance.now() - printedAtMs > PROGRESS_MS) {
      printedAtMs = performance.now();
      console.info(`${tally.seeds} seeds so far, ${tally.failures.length} failed`);
    }
    return tally.failures.length < (canary ? 1 : FAILURES_MAX);
  });
  const { user, system } = process.cpuUsage();
  const took = { wallMs: performance.now() - startedAtMs, cpuMs: (user + system) / 1_000 };
  const report = tally.report(took);
  if (command.report !== undefined)
    writeFileSync(command.report, `${JSON.stringify(report, null, 2)}\n`);
  console.info(summaryOf(report, command.from));
  const [failing] = tally.failures;
  if (failing) await showSmaller(failing, { command, simulation, pool });
  const isMissing = !command.override && !canary && reportMissing(tally, simulation);
  return !failing && !isMissing;
}

function* tasksOf({ from, seeds, minutes, override }: SeedsCommand, nowMs: number): Iterable<Task> {
  const untilMs = minutes === undefined ? Infinity : nowMs + minutes * 60_000;
  for (let i = 0; i < seeds && performance.now() < untilMs; i++) yield { seed: from + i, override };
}

function summaryOf(report: SuiteReport, from: number): string {
  const { seeds, failures, virtualSeconds, wallSeconds, convergenceVirtualMs } = report;
  const { p50, p99, max } = convergenceVirtualMs;
  const inSeconds = (ms: number): string => `${(ms / 1_000).toFixed(1)} s`;
  const { faults, events, requests, messages, seedsPerCoreMinute } = report;
  const faultCount = Object.values(faults).reduce((sum, count) => sum + count, 0);
  return [
    `${seeds} seeds from ${from} on: ${failures.length} failed`,
    `  ${virtualSeconds} virtual seconds in ${wallSeconds} s, ${seedsPerCoreMinute} seeds a core-minute`,
    `  ${faultCount} faults, ${requests} requests, ${messages} frames, ${events} happenings`,
    `  equal after the heal within ${inSeconds(p50)} (median), ${inSeconds(p99)} (99 %), ${inSeconds(max)} (most)`,
    ...Object.entries(report.checks)
      .filter(([name]) => name.startsWith("excused "))
      .map(([name, count]) => `  ${String(count).padStart(7)}  ${name}`),
  ].join("\n");
}

/** Prints the faults and paths that never occurred, if enough seeds ran to expect them. */
function reportMissing(
  { seeds, totals, failures }: Tally,
  { neverHappened, SOMETIMES_SEEDS_MIN }: Simulation,
): boolean {
  if (seeds < SOMETIMES_SEEDS_MIN || failures.length > 0) return false;
  const missing = neverHappened(totals);
  if (missing.length > 0) console.info(`NEVER HAPPENED\n  ${missing.join("\n  ")}`);
  return missing.length > 0;
}

async function showSmaller(
  report: Report,
  { command, simulation, pool }: { command: SeedsCommand; simulation: Simulation; pool: Pool },
): Promise<void> {
  const { drawOptions, overridden } = simulation;
  const { seed } = report;
  const untilMs = performance.now() + command.shrinkSeconds * 1_000;
  const smaller = await shrink(
    { report, override: command.override },
    {
      optionsOf: (override) => overridden(drawOptions(seed), override),
      run: (override) => pool.run({ seed, override }),
      isOver: () => performance.now() > untilMs,
    },
  );
  const { override, runs } = smaller;
  const sizeOf = (of: Override<SwarmOptions>): string =>
    sizeText(overridden(drawOptions(seed), of));
  console.info(
    [
      `SMALLER  after ${runs} tries: ${sizeOf(override)}`,
      `  was      ${sizeOf(command.override ?? {})}`,
      `  ${smaller.report.failure?.checker}: ${smaller.report.failure?.detail}`,
      `  replay   ${replayCommand(seed, { override, canary: command.canary })}`,
      `WHAT LED TO IT  (the last lines of the session and the faults; the replay shows all)`,
      ...traceExcerptOf(simulation, seed, override),
    ].join("\n"),
  );
}

function sizeText({ nodes, workload, nemesis, faultsMs }: SwarmOptions): string {
  const faults = Object.entries(nemesis.weights).filter(([, weight]) => weight > 0);
  const names = faults.map(([name]) => name).join(" ");
  const seconds = (faultsMs / 1_000).toFixed(1);
  const users = `${workload.users} users of ${workload.tabs} tabs`;
  return `${nodes} nodes, ${users}, ${seconds} s of ${names === "" ? "no faults" : names}`;
}
