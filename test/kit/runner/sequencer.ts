/** The order of the files within a group of projects. It leaves no worker idle at the end of a run. */
import { relative } from "node:path";
import { BaseSequencer, type TestSpecification } from "vitest/node";
import { LONGEST } from "../../runs.js";
import { ROOT } from "../sources.js";

/** The quick files come last, because they are short enough to fill any gap. */
function rank({ moduleId, project }: TestSpecification): number {
  if (relative(ROOT, moduleId) === LONGEST) return 0;
  return project.name === "quick" ? 2 : 1;
}

export class LongestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    return (await super.sort(files)).sort((a, b) => rank(a) - rank(b));
  }
}
