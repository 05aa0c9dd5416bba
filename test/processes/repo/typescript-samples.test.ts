/** Every TypeScript sample of the README and the manual compiles with `strict`. */
import { spawnSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { compareEntries } from "session-mesh/records";
import { describe, expect, test } from "vitest";
import { whenOver } from "../../kit/index.js";
import { blocksOf, sectionOf } from "../../kit/manual.js";
import { ROOT, sources } from "../../kit/sources.js";

const samples = sources(".md").flatMap(({ text }) => blocksOf(text, "(?:tsx?|typescript)"));
const fileNameOf = (sample: string): string | undefined => /^\/\/ (\S+)\n/.exec(sample)?.[1];

/** What tsc says of these modules under `strict`, against the library's built declarations. */
function compile(modules: readonly string[]): string {
  const folder = mkdtempSync(join(ROOT, "test/samples-"));
  whenOver(() => rmSync(folder, { recursive: true }));
  for (const [index, code] of modules.entries()) writeFileSync(join(folder, `${index}.mts`), code);
  const compilerOptions = {
    strict: true,
    noEmit: true,
    target: "es2023",
    module: "nodenext",
    types: ["node"],
    skipLibCheck: true,
    experimentalDecorators: true,
  };
  writeFileSync(join(folder, "tsconfig.json"), JSON.stringify({ compilerOptions }));
  const tsc = join(ROOT, "node_modules/typescript/bin/tsc");
  const { stdout, stderr } = spawnSync(process.execPath, [tsc, "-p", folder], { encoding: "utf8" });
  return stdout + stderr;
}

describe("TypeScript samples", () => {
  test("compile with strict", () => {
    const alone = samples.filter((sample) => fileNameOf(sample) === undefined);
    expect(alone).not.toHaveLength(0);
    const errors = compile([...alone, "export const echo = (untyped) => untyped;"]);
    // The last module proves that the compiler ran, and with `strict`.
    expect(errors.trim().split("\n")).toEqual([
      expect.stringMatching(new RegExp(`\\b${alone.length}\\.mts.*TS7006`)),
    ]);
  });

  test.each(["A session id in a header", "Poll without keeping the session alive"])(
    "include the recipe: %s",
    (heading) => {
      const [recipe] = blocksOf(sectionOf("docs/guides/EXPRESS.md", heading), "js");
      const app = `
        import "session-mesh/express/types";
        import { meshSession } from "session-mesh/express";
        declare const app: import("express").Express;
        declare const mesh: import("session-mesh").Mesh;
        declare const secret: string | string[];
        declare function sign(value: string, secret: string): string;
        declare function unsign(input: string, secret: string): string | false;`;
      // That package has no types of its own.
      expect(compile([app + recipe!.replace(/^import .* "cookie-signature";/m, "")])).toBe("");
    },
  );

  // These need their frameworks, with which test/systems/repo/package/examples.alone.test.ts builds them.
  test("that name a file are that file of an example, which compiles with strict", () => {
    const examples = sources(".ts", ".tsx").filter(({ path }) => path.startsWith("examples/"));
    const named = samples.filter((sample) => fileNameOf(sample) !== undefined);
    expect(named).not.toHaveLength(0);
    for (const sample of named) {
      const name = fileNameOf(sample);
      const file = examples.find(
        ({ path, text }) => path.endsWith(`/${name}`) && sample === `// ${name}\n${text}`,
      );
      expect(file, `${name} equals a file in examples/`).toBeDefined();
      const settings = join(ROOT, "examples", file!.path.split("/")[1]!, "tsconfig.json");
      expect(JSON.parse(readFileSync(settings, "utf8")).compilerOptions.strict).toBe(true);
    }
  });
});

describe("programs of earlier releases", () => {
  test("compile against session-mesh/records", () => {
    const of06 = `
      import type { SessionRecords } from "session-mesh/records";
      declare const records: SessionRecords;
      const session = records.nameOf("id");
      const { kind, missing, lost, isAbsent, isCertain, isCurrent } = await records.ask(session, {});
      export const count: number = missing.length;
      records.open(session, {}, { kind, missing, lost, isAbsent, isCertain, isCurrent });`;
    const of01 = `
      import { compareEntries, type View } from "session-mesh/records";
      declare const latest: NonNullable<View["latest"]>;
      const { hlc, writer, clock, leaf, context, raw } = latest;
      compareEntries({ hlc, writer, clock, leaf, context, raw }, latest);`;
    expect(compile([of06, of01])).toBe("");
  });

  test("can order entries that have no index", () => {
    type Entry = Parameters<typeof compareEntries>[0];
    const entry = (clock: number): Entry => ({ hlc: 1, writer: 1, clock }) as Entry;
    expect(compareEntries(entry(1), entry(2))).toBeLessThan(0);
  });
});
