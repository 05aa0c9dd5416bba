/** Runs JUnit's tests against a saved defect. The changed class is compiled beside the checkout. */
import { spawnSync } from "node:child_process";
import { mkdtempSync, readFileSync, writeFileSync } from "node:fs";
import { basename, delimiter, join } from "node:path";
import { scratchDirectory } from "@session-mesh/rig";
import { requireProgram, run } from "../../../scripts/tools.js";
import { ROOT } from "../sources.js";
import { patched } from "../../simulation/canaries/patch.js";
import type { Mutant, Verdict } from "./mutant.js";

const MODULE = "packages/tomcat";
const PLUGIN = "org.apache.maven.plugins:maven-dependency-plugin:3.8.1";
const LAUNCHER = "org.junit.platform:junit-platform-console-standalone:1.11.4";
const QUICK_JVM = ["-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"];
const RUN_MS_MAX = 180_000;

export class JavaRunner {
  readonly #scratch = scratchDirectory();
  readonly #passing = new Set<string>();
  #classPath: string | undefined;

  /** A mutant is killed by a class of tests that fails with it, and passes without it. */
  judge(mutant: Mutant): Verdict {
    const { file, tests } = mutant;
    const classPath = (this.#classPath ??= this.#build());
    const folder = mkdtempSync(join(this.#scratch.path, "defect-"));
    const source = join(folder, basename(file));
    const text = readFileSync(join(ROOT, file), "utf8");
    writeFileSync(source, patched(text, file, mutant));
    const flags = QUICK_JVM.map((flag) => `-J${flag}`);
    run(
      "javac",
      ...flags,
      "--release",
      "8",
      "-encoding",
      "UTF-8",
      "-cp",
      classPath,
      "-d",
      folder,
      source,
    );
    for (const test of tests) {
      if (!this.#passing.has(test) && junit(test, classPath).status !== 0) {
        return { status: "UNPROVEN", detail: `${test} does not pass without the defect.` };
      }
      this.#passing.add(test);
      const { stdout } = junit(test, folder + delimiter + classPath);
      // Failing tests can wait for so long that the run is ended before its summary.
      const failed = /^JUnit Jupiter > (.*) :: FAILED/m.exec(stdout)?.[1];
      if (failed) return { status: "killed", detail: failed };
    }
    return { status: "SURVIVED", detail: `No test fails in ${tests.join(", ")}.` };
  }

  close(): void {
    this.#scratch.remove();
  }

  /** Compiles the module and its tests, and returns their class path. */
  #build(): string {
    requireProgram("mvn", "maven");
    const jars = join(this.#scratch.path, "jars");
    const goals = ["test-compile", `${PLUGIN}:copy-dependencies`, `${PLUGIN}:copy`];
    const settings = [`-Dartifact=${LAUNCHER}`, `-DoutputDirectory=${jars}`];
    run("mvn", "--batch-mode", "--quiet", "--projects", MODULE, ...goals, ...settings);
    const classes = ["classes", "test-classes"].map((name) => join(ROOT, MODULE, "target", name));
    return [...classes, join(jars, "*")].join(delimiter);
  }
}

function junit(test: string, classPath: string) {
  const name = test.replace(/^.*\/java\/|\.java$/g, "").replaceAll("/", ".");
  const launcher = ["org.junit.platform.console.ConsoleLauncher", "execute", "--fail-if-no-tests"];
  const words = [...QUICK_JVM, "-ea", "-cp", classPath, ...launcher, "--select-class", name];
  return spawnSync("java", [...words, "--details=testfeed", "--disable-ansi-colors"], {
    cwd: join(ROOT, MODULE),
    encoding: "utf8",
    timeout: RUN_MS_MAX,
  });
}
