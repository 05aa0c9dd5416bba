/** Runs many seeds, and prints progress, failures, a smaller run for the first, and the verdict. */
import { writeFileSync } from "node:fs";
import type { Override, Report, SeedResult, SwarmOptions } from "@session-mesh/sim";
import type { Command } from "./arguments.js";
import { bundleSimulation, type Simulation } from "./bundle.js";
import type { Canary } from "./canaries/patch.js";
import { isExpectedFailure } from "./expected-failures.js";
import { failureText, replayCommand } from "./failure-text.js";
import { Pool, type Task } from "./pool.js";
import { Progress } from "./progress.js";
import { type AppsTally, tallyApps } from "./run-apps.js";
import { canaryNamed } from "./run-canaries.js";
import { shrink } from "./shrink.js";
import { traceExcerptOf } from "./trace-excerpt.js";
import { type SuiteReport, Tally } from "./tally.js";
import { allowedText } from "./verdict/allowed.js";
import { Verdict } from "./verdict/verdict.js";
import { amount, paragraph } from "./words.js";

type SeedsCommand = Command & { kind: "seeds" };

/** After this many failures no more seeds are started. */
const FAILURES_MAX = 5;

const CORE = "nodes under faults";
const APPS = "apps as users see them";

/** One of the two halves of a run. */
interface Part {
  readonly command: SeedsCommand;
  readonly verdict: Verdict;
  readonly title: string;
}

/** Runs seeds. Returns whether all passed, and every fault and path occurred. */
export async function runSeeds(asked: SeedsCommand): Promise<boolean> {
  const canary = asked.canary === undefined ? undefined : canaryNamed(asked.canary);
  const command = { ...asked, override: asked.override ?? canary?.override };
  const hasCore = !asked.isApps && !canary?.isInApps;
  // An override or a canary is written for one kind of run.
  const hasApps = !hasCore || (!command.override && !canary);
  if (hasCore && hasApps && command.minutes !== undefined) command.minutes /= 2;
  const verdict = new Verdict(asked.canary);
  const names = [...(hasCore ? [CORE] : []), ...(hasApps ? [APPS] : [])];
  const partOf = (name: string): Part => {
    const title = `Part ${names.indexOf(name) + 1} of ${names.length}, ${name}`;
    return { command, verdict, title };
  };
  console.info(paragraph(introductionOf(asked)));
  const core = hasCore ? await runCore(partOf(CORE), canary) : undefined;
  const apps = hasApps ? await runApps(partOf(APPS)) : undefined;
  if (apps) writeReport(command, { ...core?.report, apps });
  if (command.listsAllowed) console.info(`\n${allowedText(verdict.allowed)}`);
  console.info(`\n${verdict.text(core?.missingCount)}`);
  return !core?.report.failures.length && !core?.missingCount && !apps?.failures.length;
}

function introductionOf({ from, minutes, canary }: SeedsCommand): string {
  const limit = minutes === undefined ? "" : `, for up to ${amount(minutes, "minute")}`;
  const defect =
    canary === undefined ? "" : ` The defect ${canary} is built in, so expect a failure.`;
  return `Running the real code on simulated networks, disks and clocks, from seed ${from}${limit}. Each seed draws a cluster, its users and its faults.${defect}`;
}

async function runCore(
  part: Part,
  canary: Canary | undefined,
): Promise<{ report: SuiteReport; missingCount: number }> {
  const { command } = part;
  using bundle = await bundleSimulation({ canary });
  const simulation = (await import(bundle.url)) as Simulation;
  await using pool = new Pool(bundle);
  const startedAtMs = performance.now();
  const tally = new Tally(simulation.SOMETIMES);
  await followed(part, "core", (onResult) =>
    pool.runAll(tasksOf(command, startedAtMs), (report) => {
      onResult(report);
      if (!isExpectedFailure(report, "core")) tally.add(report);
      return tally.failures.length < (canary ? 1 : FAILURES_MAX);
    }),
  );
  const { user, system } = process.cpuUsage();
  const took = { wallMs: performance.now() - startedAtMs, cpuMs: (user + system) / 1_000 };
  const report = tally.report(took);
  writeReport(command, report);
  console.info(paragraph(summaryOf(report), "  "));
  const [failing] = tally.failures;
  if (failing) await showSmaller(failing, { command, simulation, pool });
  const missingCount = command.override || canary ? 0 : reportMissing(tally, simulation);
  return { report, missingCount };
}

function runApps(part: Part): Promise<AppsTally> {
  const { command } = part;
  return followed(part, "apps", (onResult) =>
    tallyApps(tasksOf(command, performance.now()), command.canary, onResult),
  );
}

/** Shows the progress and the failures of `run`, and adds its results to the verdict. */
async function followed<T>(
  { command, verdict, title }: Part,
  kind: "core" | "apps",
  run: (onResult: (result: SeedResult) => void) => Promise<T>,
): Promise<T> {
  using progress = new Progress(title, command.seeds);
  return await run((result) => {
    const isExpected = isExpectedFailure(result, kind);
    verdict.add(result, isExpected);
    const hasFailed = result.failure !== undefined && !isExpected;
    progress.ended(
      hasFailed ? failureText(result, { ...command, isApps: kind === "apps" }) : undefined,
    );
  });
}

function writeReport({ report: file }: SeedsCommand, report: object): void {
  if (file !== undefined) writeFileSync(file, `${JSON.stringify(report, null, 2)}\n`);
}

function* tasksOf({ from, seeds, minutes, override }: SeedsCommand, nowMs: number): Iterable<Task> {
  const untilMs = minutes === undefined ? Infinity : nowMs + minutes * 60_000;
  for (let i = 0; i < seeds && performance.now() < untilMs; i++) yield { seed: from + i, override };
}

function summaryOf({ virtualSeconds, requests, convergenceVirtualMs }: SuiteReport): string {
  const { p50, max } = convergenceVirtualMs;
  const inSeconds = (ms: number): string => `${(ms / 1_000).toFixed(1)} s`;
  const work = `${amount(requests, "request")} in ${amount(virtualSeconds, "simulated second")}.`;
  if (max === 0) return work;
  return `${work} After the faults, the nodes were equal within ${inSeconds(p50)} (median) and ${inSeconds(max)} (longest).`;
}

/** Prints and counts the faults and paths that never occurred, if enough seeds ran to expect them. */
function reportMissing(
  { seeds, totals, failures }: Tally,
  { neverHappened, SOMETIMES_SEEDS_MIN }: Simulation,
): number {
  if (seeds < SOMETIMES_SEEDS_MIN || failures.length > 0) return 0;
  const missing = neverHappened(totals);
  if (missing.length > 0) console.info(`NEVER HAPPENED\n  ${missing.join("\n  ")}`);
  return missing.length;
}

async function showSmaller(
  report: Report,
  { command, simulation, pool }: { command: SeedsCommand; simulation: Simulation; pool: Pool },
): Promise<void> {
  const { drawOptions, overridden } = simulation;
  const { seed } = report;
  console.info(
    `Looking for a smaller run of seed ${seed} that fails, for up to ${command.shrinkSeconds} s.`,
  );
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
