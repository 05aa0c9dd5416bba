import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { markdownReference } from "../../../scripts/manual.js";
import { ROOT } from "../../kit/sources.js";

const MARK = "<!-- `npm run manual` writes the rest of this page from the table of commands. -->";

test("CLI.md lists the commands and flags as `npm run manual` writes them", async () => {
  const file = join(ROOT, "docs/reference/CLI.md");
  const [byHand] = readFileSync(file, "utf8").split(MARK);
  await expect(`${byHand}${MARK}\n\n${markdownReference()}`).toMatchFileSnapshot(file);
});
