import { readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, test } from "vitest";

const ROOT = join(import.meta.dirname, "../..");
const LIBRARY = join(ROOT, "packages/session-mesh");
const reference = readFileSync(join(ROOT, "docs/reference/API.md"), "utf8");
// Names count in code and in headings, not as words of a sentence.
const inCode = (reference.match(/`[^`\n]+`|^#+ .+/gm) ?? []).join(" ");
const described = new Set(inCode.match(/[\w$]+/g));

const subpathsOf = (folder: string): Record<string, Record<string, string>> =>
  JSON.parse(readFileSync(join(folder, "package.json"), "utf8")).exports;
// The root's manifest is the published one. The workspace has further subpaths for the sidecar.
const published = subpathsOf(ROOT);
const entries = Object.entries(subpathsOf(LIBRARY))
  .filter(([subpath, target]) => subpath in published && typeof target === "object")
  .map(([subpath, target]) => ({
    subpath: `session-mesh${subpath.slice(1)}`,
    source: join(LIBRARY, target["session-mesh-source"]!),
  }));

/** The names of values and types that a module exports. */
function exportsOf(file: string): string[] {
  const text = readFileSync(file, "utf8");
  const listed = [...text.matchAll(/^export (?:type )?\{([^}]*)\}/gm)].flatMap(([, names]) =>
    names!.split(",").map((name) => name.trim().split(/\s+/).at(-1)!),
  );
  const declared = [
    ...text.matchAll(/^export (?:async )?(?:function|class|const|interface|type) (\w+)/gm),
  ].map(([, name]) => name!);
  const passedOn = [...text.matchAll(/^export (?:type )?\* from "(.+)\.js"/gm)].flatMap(
    ([, path]) => exportsOf(join(dirname(file), `${path}.ts`)),
  );
  return [...listed, ...declared, ...passedOn].filter((name) => name !== "" && name !== "default");
}

test("the exports of an entry point are found, values and types alike", () => {
  expect(exportsOf(entries[0]!.source)).toEqual(expect.arrayContaining(["createMesh", "Mesh"]));
});

test.each(entries)("the API reference describes all of $subpath", ({ subpath, source }) => {
  expect(inCode.includes(subpath), "the subpath is named").toBe(true);
  expect(exportsOf(source).filter((name) => !described.has(name))).toEqual([]);
});
