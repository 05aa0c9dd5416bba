/** Runs all canaries, and prints the seed that catches each. */
import { availableParallelism } from "node:os";
import { UsageError } from "./arguments.js";
import { catchCanary, catchRow, startHealthyPools } from "./canaries/catch.js";
import { CANARIES } from "./canaries/list.js";
import type { Canary } from "./canaries/patch.js";

/** The canary of this name; throws a `UsageError` that lists them. */
export function canaryNamed(name: string): Canary {
  const canary = CANARIES.find((each) => each.name === name);
  if (canary) return canary;
  const names = CANARIES.map((each) => `  ${each.name.padEnd(20)} ${each.says}`);
  throw new UsageError(`there is no canary "${name}"; there are\n${names.join("\n")}`);
}

export function isInApps(name: string | undefined): boolean {
  return name !== undefined && canaryNamed(name).isInApps === true;
}

/** Returns whether all were caught. */
export async function huntAll(): Promise<boolean> {
  await using healthy = await startHealthyPools();
  let isAllCaught = true;
  for (const canary of CANARIES) {
    try {
      const caught = await catchCanary(canary, { healthy, threads: availableParallelism() });
      console.info(catchRow(caught));
      isAllCaught &&= caught.seed !== undefined;
    } catch (error) {
      console.info(error instanceof Error ? error.message : String(error));
      isAllCaught = false;
    }
  }
  return isAllCaught;
}
