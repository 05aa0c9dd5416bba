/**
 * `npm run sim`: runs seeds, replays one with its trace, plays scenarios, hunts canaries, tries
 * every short history and measures membership.
 */
import { UsageError, USAGE, type Command, parseCommand } from "./arguments.js";
import { bundleSimulation, type Simulation } from "./bundle.js";
import { compareBuilds } from "./comparison/compare.js";
import { checkOverrideNames } from "./override-names.js";
import { replayApps } from "./run-apps.js";
import { huntAll, isInApps } from "./run-canaries.js";
import { runExhaustive } from "./run-exhaustive.js";
import { measureMembership } from "./run-membership.js";
import { playScenario, replay } from "./run-one.js";
import { runSeeds } from "./run-seeds.js";
import { runYear } from "./run-year.js";

/** Returns whether everything passed. */
async function execute(command: Command): Promise<boolean> {
  if ("override" in command && command.override) {
    using bundle = await bundleSimulation();
    checkOverrideNames(command, (await import(bundle.url)) as Simulation);
  }
  switch (command.kind) {
    case "seeds":
      return runSeeds(command);
    case "seed":
      return command.isApps || isInApps(command.canary) ? replayApps(command) : replay(command);
    case "scenario":
      return playScenario(command);
    case "compare": {
      const problem = await compareBuilds(command);
      console.info(problem ?? `${command.seeds} seeds: no difference from ${command.commit}`);
      return problem === undefined;
    }
    case "exhaustive":
      return runExhaustive(command.jobs);
    case "canaries":
      return huntAll();
    case "membership":
      return measureMembership(command.sizes);
    case "year":
      return runYear(command);
    case "help":
      console.info(USAGE);
      return true;
  }
}

try {
  process.exitCode = (await execute(parseCommand(process.argv.slice(2)))) ? 0 : 1;
} catch (error) {
  if (!(error instanceof UsageError)) throw error;
  console.error(error.message);
  process.exitCode = 2;
}
