/** Runs the simulation with a canary, and reports which seed and checker caught it. */
import type { Report } from "@session-mesh/sim";
import { APPS_ENTRY, bundleSimulation } from "../bundle.js";
import { Pool } from "../pool.js";
import type { Canary } from "./patch.js";

/** The result of a search for a canary. */
export interface Catch {
  readonly canary: Canary;
  /** The first seed tried that failed by one of its checkers; undefined when none did. */
  readonly seed: number | undefined;
  /** The report of that seed. */
  readonly report: Report | undefined;
  /** Failures of other checkers before, which prove nothing. */
  readonly others: readonly string[];
}

export interface HealthyPools extends AsyncDisposable {
  of(canary: Canary): Pool;
}

/** A thread for each kind of run. */
export async function startHealthyPools(): Promise<HealthyPools> {
  const bundles = [await bundleSimulation(), await bundleSimulation({ entry: APPS_ENTRY })];
  const pools = bundles.map((bundle) => new Pool(bundle, { threads: 1 }));
  return {
    of: ({ isInApps }) => pools[isInApps ? 1 : 0] as Pool,
    async [Symbol.asyncDispose]() {
      for (const pool of pools) await pool[Symbol.asyncDispose]();
      for (const bundle of bundles) bundle[Symbol.dispose]();
    },
  };
}

interface CatchOptions {
  /** Threads that run the simulation without any defect, for core and for apps. */
  readonly healthy: HealthyPools;
  readonly threads: number;
  /** Tried first, if it is among the seeds that the canary allows. */
  readonly likelySeed?: number;
}

/**
 * Runs seeds from 1 on with the defect, until one of its checkers fails. A seed that also fails without
 * the defect proves nothing, and is reported among the others.
 */
export async function catchCanary(
  canary: Canary,
  { healthy, threads, likelySeed }: CatchOptions,
): Promise<Catch> {
  const { override } = canary;
  using bundle = await bundleSimulation({ canary, ...(canary.isInApps && { entry: APPS_ENTRY }) });
  await using pool = new Pool(bundle, { threads });
  const caught: Report[] = [];
  const others: string[] = [];
  const seeds = Array.from({ length: canary.seedsMax }, (_, i) => ({ seed: i + 1, override }));
  seeds.sort((a, b) => Number(b.seed === likelySeed) - Number(a.seed === likelySeed));
  await pool.runAll(seeds, (report) => {
    const { failure } = report;
    if (!failure) return true;
    const isExpected = canary.checkers.some((each) => isOf(failure.checker, each));
    if (isExpected) caught.push(report);
    else others.push(textOf(report));
    return !isExpected;
  });
  caught.sort((a, b) => a.seed - b.seed);
  const found = caught[0];
  const control = found && (await healthy.of(canary).run({ seed: found.seed, override }));
  if (control?.failure) others.push(`without the defect: ${textOf(control)}`);
  const first = control?.failure ? undefined : found;
  return { canary, seed: first?.seed, report: first, others };
}

function textOf({ seed, failure }: Report): string {
  return `${seed}: ${failure?.checker}: ${failure?.detail.slice(0, 200)}`;
}

/** `P1` stands for all checkers of that promise, such as `P1 acks`. */
function isOf(checker: string, family: string): boolean {
  return checker === family || checker.startsWith(`${family} `);
}

/** A row of a Markdown table. */
export function catchRow({ canary, seed, report, others }: Catch): string {
  const { name, says, checkers, seedsMax } = canary;
  const by = report?.failure?.checker;
  const needed = by === undefined ? `**not caught** ${others[0] ?? ""}` : `${seed} (${by})`;
  return `| \`${name}\` | ${says} | ${checkers.join(", ")} | ${seedsMax} | ${needed} |`;
}
