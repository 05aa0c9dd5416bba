/**
 * Runs tests against a saved defect. The source is patched while Vitest loads it, so the checkout
 * never changes, and only tests that run the source in their own process can see the defect.
 */
import { join } from "node:path";
import { createVitest, type Vitest } from "vitest/node";
import config from "../../../vitest.config.js";
import { patched } from "../../simulation/canaries/patch.js";
import { ROOT } from "../sources.js";
import type { Mutant, Verdict } from "./mutant.js";

/** How often a file is run when its first failure has nothing to do with the defect. */
const ATTEMPTS_MAX = 6;

/** One Vitest for all mutants, so that unchanged files are compiled once. */
export class MutantRunner {
  #vitest: Vitest | undefined;
  #active: Mutant | undefined;

  /** A mutant is killed by a test that fails with it twice, and passes without it. */
  async judge(mutant: Mutant): Promise<Verdict> {
    for (const file of mutant.tests) {
      const verdict = await this.#judgeBy(file, mutant);
      if (verdict) return verdict;
    }
    return { status: "SURVIVED", detail: `All tests pass in ${mutant.tests.join(", ")}.` };
  }

  async #judgeBy(file: string, mutant: Mutant): Promise<Verdict | undefined> {
    let detail = "";
    for (let attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
      const { failed, passed, loadError } = await this.#run(file, mutant);
      if (!failed && passed) return undefined;
      if (!failed) return { status: "UNPROVEN", detail: `No test of ${file} ran. ${loadError}` };
      const test = `${file} > ${failed.fullName}`;
      detail = `Fails for another reason: ${test}: ${failed.result().errors?.[0]?.message}`;
      const only = { testIds: [failed.id] };
      if (!(await this.#run(file, mutant, only)).failed) continue;
      if ((await this.#run(file, undefined, only)).passed)
        return { status: "killed", detail: test };
    }
    return { status: "UNPROVEN", detail };
  }

  /** Returns the first test that failed, the first that passed, and why the file did not load. */
  async #run(file: string, mutant: Mutant | undefined, only?: { testIds: string[] }) {
    const vitest = (this.#vitest ??= await this.#start());
    for (const each of [this.#active, mutant])
      if (each) vitest.invalidateFile(join(ROOT, each.file));
    this.#active = mutant;
    const path = join(ROOT, file);
    const specification = vitest.getRootProject().createSpecification(path, only);
    const { testModules } = await vitest.runTestSpecifications([specification]);
    const testModule = testModules.find(({ moduleId }) => moduleId === path);
    const [failed] = testModule?.children.allTests("failed") ?? [];
    const [passed] = testModule?.children.allTests("passed") ?? [];
    return { failed, passed, loadError: testModule?.errors()[0]?.message ?? "" };
  }

  async close(): Promise<void> {
    await this.#vitest?.close();
  }

  async #start(): Promise<Vitest> {
    // Vite would choose "development", in which nodes keep their sessions from one test to the next.
    process.env["NODE_ENV"] = "test";
    const transform = (source: string, path: string): string | undefined => {
      const mutant = this.#active;
      if (!mutant || path !== join(ROOT, mutant.file)) return undefined;
      return patched(source, mutant.file, mutant);
    };
    return createVitest(
      "test",
      { root: ROOT, config: false, watch: false, bail: 1, maxWorkers: 1, reporters: [{}] },
      {
        ...config,
        test: {
          testTimeout: 60_000,
          hookTimeout: 60_000,
          execArgv: ["--no-warnings"],
          setupFiles: [
            "test/kit/runner/patience.ts",
            "test/kit/runner/properties.ts",
            "test/kit/runner/after-each.ts",
          ],
          strictTags: false,
        },
        plugins: [{ name: "mutant", enforce: "pre", transform }],
      },
    );
  }
}
