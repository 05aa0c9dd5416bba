import { buildSync } from "esbuild";
import { expect, test } from "vitest";
import { ROOT } from "../../kit/sources.js";

test.each([
  ["index", false],
  ["command/bin", true],
])("whether the library's %s loads the parser of the command line: %s", (entry, expected) => {
  const { metafile } = buildSync({
    absWorkingDir: ROOT,
    entryPoints: [`packages/session-mesh/src/${entry}.ts`],
    bundle: true,
    packages: "external",
    platform: "node",
    format: "esm",
    metafile: true,
    write: false,
  });
  expect(Object.keys(metafile.inputs).some((path) => path.includes("/command/line/"))).toBe(
    expected,
  );
});
