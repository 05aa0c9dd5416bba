/** The order of the files within a group of projects. It leaves no worker idle at the end of a run. */
import { relative } from "node:path";
import { BaseSequencer, type TestSpecification } from "vitest/node";
import { END_TO_END } from "../../runs.js";
import { ROOT } from "../sources.js";

/** The gate's list comes first. The quick files come last, because they are short enough to fill any gap. */
function rank({ moduleId, project }: TestSpecification): number {
  const place = END_TO_END.indexOf(relative(ROOT, moduleId));
  if (place >= 0) return place;
  return END_TO_END.length + (project.name === "quick" ? 1 : 0);
}

export class LongestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    return (await super.sort(files)).sort((a, b) => rank(a) - rank(b));
  }
}
