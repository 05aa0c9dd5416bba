/** Runs the apps of many seeds, or shows those of one. */
import type { SeedResult } from "@session-mesh/sim";
import type { Command } from "./arguments.js";
import { APPS_ENTRY, bundleSimulation } from "./bundle.js";
import { isExpectedFailure } from "./expected-failures.js";
import { failureText } from "./failure-text.js";
import { Pool, type Task } from "./pool.js";
import { canaryNamed } from "./run-canaries.js";

/** After this many failures no more seeds are started. */
const FAILURES_MAX = 5;

/** As `--report` writes it. */
export interface AppsTally {
  seeds: number;
  readonly failures: Omit<SeedResult, "evidence">[];
  /** What was checked, and each anomaly by the circumstance that allowed it. */
  readonly counts: Record<string, number>;
}

export async function tallyApps(
  tasks: Iterable<Task>,
  canaryName?: string,
  onResult?: (result: SeedResult) => void,
): Promise<AppsTally> {
  const canary = canaryName === undefined ? undefined : canaryNamed(canaryName);
  using bundle = await bundleSimulation({ canary, entry: APPS_ENTRY });
  await using pool = new Pool(bundle);
  const tally: AppsTally = { seeds: 0, failures: [], counts: {} };
  await pool.runAll(tasks, (result) => {
    tally.seeds += 1;
    onResult?.(result);
    const { evidence: _, ...reported } = result;
    if (result.failure && !isExpectedFailure(result, "apps")) tally.failures.push(reported);
    for (const [name, count] of Object.entries(result.checks)) {
      tally.counts[name] = (tally.counts[name] ?? 0) + count;
    }
    return tally.failures.length < (canary ? 1 : FAILURES_MAX);
  });
  return tally;
}

/** Shows the trace of one seed. Returns whether it kept its promises. */
export async function replayApps(command: Command & { kind: "seed" }): Promise<boolean> {
  const canary = command.canary === undefined ? undefined : canaryNamed(command.canary);
  const override = command.override ?? canary?.override;
  using bundle = await bundleSimulation({ canary, entry: APPS_ENTRY });
  const { runSeed } = (await import(bundle.url)) as typeof import("./apps/entry.js");
  const lines: string[] = [];
  const result = await runSeed(command.seed, { override, log: (line) => lines.push(line) });
  console.info([...lines, failureText(result, { ...command, override, isApps: true })].join("\n"));
  return result.failure === undefined;
}
