/**
 * `npm run sim`: runs seeds, replays one with its trace, plays scenarios, hunts canaries and
 * mutants, measures membership.
 */
import { UsageError, USAGE, type Wish, wishOf } from "./arguments.js";
import { compareBuilds } from "./comparison/compare.js";
import { replayApps } from "./run-apps.js";
import { huntAll, isInApps } from "./run-canaries.js";
import { measureMembership } from "./run-membership.js";
import { huntMutants } from "./run-mutants.js";
import { playScenario, replay } from "./run-one.js";
import { runSeeds } from "./run-seeds.js";
import { runYear } from "./run-year.js";

/** Says whether all was well. */
async function grant(wish: Wish): Promise<boolean> {
  switch (wish.kind) {
    case "seeds":
      return runSeeds(wish);
    case "seed":
      return wish.isApps || isInApps(wish.canary) ? replayApps(wish) : replay(wish);
    case "scenario":
      return playScenario(wish);
    case "compare": {
      const problem = await compareBuilds(wish);
      console.info(problem ?? `${wish.seeds} seeds: no difference from ${wish.commit}`);
      return problem === undefined;
    }
    case "canaries":
      return huntAll();
    case "mutants":
      return huntMutants(wish);
    case "membership":
      return measureMembership(wish.sizes);
    case "year":
      return runYear(wish);
    case "help":
      console.info(USAGE);
      return true;
  }
}

try {
  process.exitCode = (await grant(wishOf(process.argv.slice(2)))) ? 0 : 1;
} catch (error) {
  if (!(error instanceof UsageError)) throw error;
  console.error(error.message);
  process.exitCode = 2;
}
