/** Every canary fits the source, and every promise has a planted defect. */
import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { describe, expect, test } from "vitest";
import { MUTANTS } from "../../kit/mutants/list.js";
import { CANARIES } from "../../simulation/canaries/list.js";
import { filesOf, patched } from "../../simulation/canaries/patch.js";

const ROOT = new URL("../../../", import.meta.url);

test.each(CANARIES)("the patch of $name applies to the current source", (canary) => {
  for (const file of filesOf(canary)) {
    const source = readFileSync(fileURLToPath(new URL(file, ROOT)), "utf8");
    expect(patched(source, file, canary)).not.toBe(source);
  }
});

test("every promise has a canary or a saved defect", () => {
  const page = readFileSync(new URL("docs/reference/PROMISES.md", ROOT), "utf8");
  const promises = page.match(/(?<=^### )P\d+/gm) ?? [];
  const names = [
    ...CANARIES.flatMap(({ checkers }) => checkers),
    ...MUTANTS.map(({ name }) => name),
  ];
  const guarded = names.map((name) => /^P\d+/.exec(name)?.[0]);
  expect(promises).toContain("P15");
  expect(promises.filter((promise) => !guarded.includes(promise))).toEqual([]);
});

describe("a patch", () => {
  const canary = { name: "tea", file: "a.ts", find: "two", replace: "$&three" };

  test("replaces its text literally", () => {
    expect(patched("tea for two", "a.ts", canary)).toBe("tea for $&three");
    expect(patched("tea for two", "b.ts", canary)).toBe("tea for two");
  });

  test.each(["tea for one", "two for two"])(
    "is refused when its text does not occur exactly once in %j",
    (source) => {
      expect(() => patched(source, "a.ts", canary)).toThrow(
        /canary tea: its text occurs [02] times/,
      );
    },
  );
});
