/**
 * The command line of the demo with Tomcats: runs it, and exits 0 only when every promise was kept.
 * Losses under Tomcat's own session managers, or of a cart object, are reported, and do not fail the run.
 *
 *   0  kept    1  broken, or the run itself failed    2  wrong command line, or programs are missing
 *   130  Ctrl-C
 *
 * However it ends, no process, network or file is left behind.
 */
import { mkdtemp, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { missingPackages, Reaper } from "@session-mesh/rig";
import { fromCommandLine } from "../command-line.js";
import { comparisonTable } from "./comparison-table.js";
import { readOptions, type TomcatDemoOptions, USAGE } from "./options.js";
import { type Outcome, run } from "./run.js";

const INTERRUPTED_CODE = 130;

const options = fromCommandLine(readOptions, USAGE);
if (options) {
  refuseWithout(missingPackages());
  process.exit(await runAll(options));
}

async function runAll(asked: TomcatDemoOptions): Promise<number> {
  const outcomes: Outcome[] = [];
  for (const manager of asked.managers) {
    const reaper = new Reaper();
    const interrupt = (): void => void reaper.end().then(() => process.exit(INTERRUPTED_CODE));
    const signals = ["SIGINT", "SIGTERM", "SIGHUP"] as const;
    for (const signal of signals) process.once(signal, interrupt);
    try {
      const folder = await mkdtemp(join(tmpdir(), "session-mesh-tomcat-"));
      reaper.folder(folder);
      outcomes.push(await run(manager, asked, { reaper, folder }));
    } finally {
      await reaper.end();
      for (const signal of signals) process.off(signal, interrupt);
    }
  }
  if (outcomes.length > 1) {
    process.stdout.write(`\n${comparisonTable(outcomes).join("\n")}\n`);
  }
  if (asked.reportFile !== undefined) await writeReport(asked.reportFile, outcomes);
  const broken = outcomes
    .filter(({ manager }) => manager === "mesh" && !asked.hasCartObject)
    .flatMap(({ verdicts }) => verdicts.filter(({ isKept }) => !isKept));
  for (const { promise } of broken) process.stderr.write(`broken: ${promise}\n`);
  return broken.length === 0 ? 0 : 1;
}

/** Several runs are reported under their managers' names. */
async function writeReport(file: string, outcomes: readonly Outcome[]): Promise<void> {
  const [only] = outcomes;
  const content =
    outcomes.length === 1
      ? only?.report
      : Object.fromEntries(outcomes.map(({ manager, report }) => [manager, report]));
  await writeFile(file, `${JSON.stringify(content, null, 2)}\n`);
}

function refuseWithout(packages: readonly string[]): void {
  if (packages.length === 0) return;
  process.stderr.write(`this demo needs: apt-get install ${packages.join(" ")}\n`);
  process.exit(2);
}
