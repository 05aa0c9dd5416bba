/** Users search the troubleshooting guide for the words that they see. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { isTest, ROOT, sources } from "../../kit/sources.js";

const guide = readFileSync(join(ROOT, "docs/guides/TROUBLESHOOTING.md"), "utf8");
const shipped = sources(".ts", ".java")
  .filter(({ path }) => /^(packages|apps)\/[\w-]+\/src\/(?!test\/)/.test(path) && !isTest(path))
  .map(({ text }) => text)
  .join("");

test.each([
  "known to run on one machine only",
  "keeps these attributes local",
  "cannot read these attributes",
  "have lost changes",
  "changed these objects while another Tomcat wrote to their session",
  "1 node runs alone",
  "knows no cookie secret of",
  "No problem found",
  "live session",
  "the sidecar is not ready",
  "write to the storage in",
  "session-mesh-kept",
  ...new Set(guide.match(/SM_\w+/g)),
])("the guide quotes %j, and the product prints it", (words) => {
  expect([guide.includes(words), shipped.includes(words)]).toEqual([true, true]);
});
