/** The text from which the disk's thread starts is the compiled form of its source. */
import { join } from "node:path";
import { build } from "esbuild";
import { expect, test } from "vitest";
import { ROOT } from "../../kit/sources.js";

const STORAGE = join(ROOT, "packages/session-mesh/src/storage");

test("the text of the disk's programs is as `npm run disk-programs` writes it", async () => {
  const { outputFiles } = await build({
    absWorkingDir: STORAGE,
    entryPoints: ["lmdb-programs.ts"],
    bundle: true,
    write: false,
    format: "iife",
    globalName: "programs",
    target: "node20",
    lineLimit: 90,
  });
  const text = outputFiles[0]!.text.replaceAll(/[\\`]|\$(?=\{)/g, "\\$&");
  await expect(
    "/** Written by `npm run disk-programs` from lmdb-programs.ts. Do not edit it. */\n" +
      `export const PROGRAMS_TEXT: string = \`${text}\`;\n`,
  ).toMatchFileSnapshot(join(STORAGE, "lmdb-programs-text.ts"));
});
