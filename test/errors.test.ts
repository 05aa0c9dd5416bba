/** docs/ERRORS.md lists every error message of the code, and the code makes no other. */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { ERRORS } from "../packages/core/src/errors.js";
import { ROOT, sources } from "./tidy/sources.js";

const GUIDE = readFileSync(join(ROOT, "docs/ERRORS.md"), "utf8");

/** The lines about an id, without their last cell where the code leaves the remedy to the page. */
const listed = GUIDE.split("\n").filter((line) => /^\| `SM_(?!TOMCAT_)/.test(line));

test("every error is in ERRORS.md with its text and its remedy, and no other is", () => {
  const expected = Object.entries(ERRORS).map(
    ([id, { problem, remedy }]) => `| \`${id}\` | ${problem} | ${remedy}`,
  );
  const isListed = (start: string): boolean => listed.some((line) => line.startsWith(start));
  expect(expected.filter((start) => !isListed(start))).toEqual([]);
  expect(listed).toHaveLength(expected.length);
});

test("every text is used, and every error has one", () => {
  const code = sources(".ts").filter(
    ({ path }) => /^(packages|apps)\/[\w-]+\/src\//.test(path) && !/\.(test|suite)\.ts$/.test(path),
  );
  const used = new Set(code.flatMap(({ text }) => text.match(/(?<=\("|\? "|: ")SM_\w+/g) ?? []));
  expect(Object.keys(ERRORS).filter((id) => !used.has(id))).toEqual([]);
  const bare = code.filter(
    ({ path, text }) =>
      path.startsWith("packages/") &&
      !path.endsWith("session-mesh/src/mesh-error.ts") &&
      /new MeshError\(|Error\(\s*["'`]\[session-mesh\]/.test(text),
  );
  expect(bare.map(({ path }) => `${path}: an error without an id; see errors.ts`)).toEqual([]);
});

test("ERRORS.md lists exactly the ids of the Tomcat manager", () => {
  const folder = join(ROOT, "packages/tomcat/java/sessionmesh/tomcat");
  const java = readdirSync(folder).map((name) => readFileSync(join(folder, name), "utf8"));
  const idsIn = (text: string): Set<string> => new Set(text.match(/SM_TOMCAT_\w+/g));
  expect(idsIn(GUIDE)).toEqual(idsIn(java.join()));
});
