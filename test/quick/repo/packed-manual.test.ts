/** The manual as a package has it: without the repository around it. */
import { cpSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { spellOutDeadLinks } from "../../../scripts/packed-manual.js";
import { tempFolder } from "../../kit/index.js";
import { ROOT, sources } from "../../kit/sources.js";

const linksIn = (text: string): string[] => text.match(/(?<=\]\()[^)\s]+/g) ?? [];

test("links within the manual stay, and those that leave it name their target", () => {
  const folder = tempFolder();
  const read = (path: string): string => readFileSync(join(folder, path), "utf8");
  cpSync(join(ROOT, "docs"), join(folder, "docs"), { recursive: true });
  writeFileSync(join(folder, "README.md"), "`calls[0](x)` is in [a file](src/a.ts).");
  spellOutDeadLinks(folder);
  expect(read("README.md")).toBe("`calls[0](x)` is in a file (`src/a.ts` in the repository).");
  for (const { path, text } of sources(".md").filter((page) => page.path.startsWith("docs/"))) {
    const isInside = (link: string) => /^(docs|README\.md$)/.test(join(path, "..", link));
    expect(linksIn(read(path)), path).toEqual(linksIn(text).filter(isInside));
  }
});
