/** A saved defect, and whether it still fits the checkout. */
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import type { Defect } from "../../simulation/canaries/patch.js";
import { ROOT } from "../sources.js";

/** Its name says what goes wrong. */
export interface Mutant extends Omit<Defect, "also"> {
  /** Test files, from the root of the repository. One of them must fail. */
  readonly tests: readonly string[];
}

export interface Verdict {
  readonly status: "killed" | "SURVIVED" | "UNPROVEN";
  readonly detail: string;
}

/** Why a mutant no longer fits the checkout, if it does not. */
export function whyOutdated({ file, find, tests }: Mutant): string | undefined {
  const missing = [file, ...tests].find((path) => !existsSync(join(ROOT, path)));
  if (missing) return `${missing} does not exist. Update the path in test/kit/mutants.`;
  const count = readFileSync(join(ROOT, file), "utf8").split(find).length - 1;
  if (count === 1) return undefined;
  return `\`${find}\` occurs ${count} times in ${file}, not once. Update it in test/kit/mutants.`;
}
