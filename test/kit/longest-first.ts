/** Starts the longest files first, so that no worker is left with one of them at the end. */
import { BaseSequencer, type TestSpecification } from "vitest/node";

/** In a fresh clone, Vitest takes a file's size for its duration. */
const LONG =
  /\/(canaries|year|apps|swarm|situations|deploy-systemd|debian|tomcat\d+)(\.installed)?\.test\.ts$/;

export class LongestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const rank = ({ moduleId }: TestSpecification): number => (LONG.test(moduleId) ? 0 : 1);
    return (await super.sort(files)).toSorted((a, b) => rank(a) - rank(b));
  }
}
