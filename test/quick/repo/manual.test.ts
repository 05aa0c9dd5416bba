import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { withCommands } from "../../../scripts/manual.js";
import { ROOT } from "../../kit/sources.js";

const FILE = join(ROOT, "docs/reference/CLI.md");
const page = readFileSync(FILE, "utf8");

test("CLI.md lists the commands and flags as `npm run manual` writes them", async () => {
  await expect(withCommands(page)).toMatchFileSnapshot(FILE);
});

test("an outdated flag is rewritten, and the text below it is kept", () => {
  const current = withCommands(page);
  const outdated = current.replace("- `--stdin`", "- `--former`");
  expect(outdated).not.toBe(current);
  expect(withCommands(outdated)).toBe(current);
});
