/** The repository's files are the same in every clone, and without git. */
import { execFileSync } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { tempFolder } from "../../kit/index.js";
import { pathsByGit, pathsByWalk, ROOT } from "../../kit/sources.js";

// A source archive has no git to compare with.
describe.runIf(existsSync(join(ROOT, ".git")))("a clone", () => {
  test("has LF in its shell scripts, even with Git for Windows' autocrlf", () => {
    const [folder, file] = [tempFolder(), "scripts/launcher.sh"];
    const words = ["-c", "core.autocrlf=true", "checkout-index", `--prefix=${folder}/`, file];
    execFileSync("git", words, { cwd: ROOT });
    expect(readFileSync(join(folder, file), "utf8")).not.toContain("\r");
  });

  test("has no file that the tests would miss in a source archive", () => {
    const walked = pathsByWalk();
    expect(pathsByGit()!.filter((path) => !walked.includes(path))).toEqual([]);
    expect(walked.filter((path) => /(^|\/)(node_modules|dist|\.git)\//.test(path))).toEqual([]);
  });
});
