/** The first job of the release workflow, with a stub for `gh`. */
import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { ROOT } from "../../kit/sources.js";

const WORKFLOW = readFileSync(join(ROOT, ".github/workflows/release.yml"), "utf8");
const GATE = /run: \|\n(.*?)\n\n/s.exec(WORKFLOW)?.[1];
const STUBS = `sleep() { :; }
gh() { read -r answer && [ "$answer" != 502 ] && echo "$answer"; }`;

test.each([
  [["completed success"], 0],
  [["", "queued ", "in_progress ", "502", "completed success"], 0],
  [["in_progress ", "completed failure"], 1],
  [["completed cancelled"], 1],
  [["", "", "", "", ""], 1],
])("after the answers %j, the release's gate exits with %i", (answers, code) => {
  const input = `${answers.join("\n")}\n`;
  const { status, stdout } = spawnSync("sh", ["-ec", `${STUBS}\n${GATE}`], { input });
  expect([status, stdout.includes("::error::")]).toEqual([code, code !== 0]);
});
