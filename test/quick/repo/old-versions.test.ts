/** The manual describes today's product. What concerns an older version belongs in the changelog. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { ROOT, sources } from "../../kit/sources.js";

/** These need old versions for an upgrade, a comparison or a format. */
const EXEMPT = /\/(UPGRADING|BENCHMARKS|PROTOCOL)\.md$/;

/** The first two sections are this version, and the one that can share its cluster. */
const OLD = [...readFileSync(join(ROOT, "CHANGELOG.md"), "utf8").matchAll(/^## (.+)/gm)]
  .slice(2)
  .map(([, version = ""]) => version.replace(/\.\d+$/, ""));

/** A number with one decimal or a unit is usually a figure. One after code is a package's version. */
function oldVersionsIn(text: string): string[] {
  const numbers = text.match(/(?<![\d.]|` )\d\.\d\d(?!\d| ?(%|(ms|s|[KMG]i?B)\b))/g) ?? [];
  return numbers.filter((number) => OLD.includes(number));
}

test("the manual names no version before the previous one", () => {
  const named = sources(".md")
    .filter(({ path }) => /^(docs\/|README)/.test(path) && !EXEMPT.test(path))
    .flatMap(({ path, text }) => oldVersionsIn(text).map((version) => `${path}: ${version}`));
  expect(named, "Move these facts to CHANGELOG.md").toEqual([]);
});

test("the search finds old versions, but no figures or versions of other packages", () => {
  const text = "A jar of 0.14, or 0.15.0. It takes 0.12 ms at 10.0.0.11, with `wrtc` 0.10.";
  expect(oldVersionsIn(text)).toEqual(["0.14", "0.15"]);
});
