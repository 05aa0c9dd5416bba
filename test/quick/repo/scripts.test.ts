/** The npm scripts work in a fresh clone. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { ROOT } from "../../kit/sources.js";

test("a script installs its tools before it uses them", () => {
  const { scripts } = JSON.parse(readFileSync(join(ROOT, "package.json"), "utf8"));
  const withTools = Object.values<string>(scripts).filter((line) => /npx |tsx /.test(line));
  expect(withTools.length).toBeGreaterThan(0);
  expect(withTools.filter((line) => !/ setup\b.*(npx|tsx) /.test(line))).toEqual([]);
});
