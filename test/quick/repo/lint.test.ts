/** The settings of oxlint and knip refuse a bad sample of each rule. `npm run check` applies them. */
import { spawnSync } from "node:child_process";
import { cpSync, mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, test } from "vitest";
import { tempFolder } from "../../kit/index.js";
import { ROOT } from "../../kit/sources.js";

/** Runs a tool with the repository's settings over only these files, and returns its output. */
function check(tool: string, flags: readonly string[], files: Record<string, string>): string {
  const cwd = tempFolder();
  for (const name of [".oxlintrc.json", "knip.json"]) cpSync(join(ROOT, name), join(cwd, name));
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(cwd, path)), { recursive: true });
    writeFileSync(join(cwd, path), text);
  }
  const program = join(ROOT, "node_modules/.bin", tool);
  const { status, stdout, stderr } = spawnSync(program, flags, { cwd, encoding: "utf8" });
  expect(status, stdout + stderr).toBe(1);
  return stdout;
}

const CORE = "packages/core/src/*.ts";
const ADAPTER = "packages/session-mesh/src/adapters/*.ts";

/** A path, in which `*` stands for any name, its text, and the rule that must refuse it, if any. */
const SAMPLES: readonly (readonly [string, string, string?])[] = [
  [CORE, "export const now = Date.now();", "no-restricted-globals"],
  [CORE, "export const text = `${Date.now()}`;", "no-restricted-globals"],
  [CORE, "export const now = globalThis.Date.now();", "no-restricted-globals"],
  [CORE, "export const one = 1; // Date.now()"],
  ["packages/core/src/*.test.ts", "export const now = Date.now();"],
  ["packages/sim/src/*.ts", "export const draw = Math.random();", "no-restricted-properties"],
  [CORE, "export const { random } = Math;", "no-restricted-properties"],
  [CORE, "export async function f() {}", "no-async-await"],
  [CORE, "export type Later = Promise<void>;", "no-restricted-types"],
  [CORE, 'export * from "node:fs";', "no-nodejs-modules"],
  [CORE, 'export * as Y from "yjs";', "no-restricted-imports"],
  [CORE, 'export * from "msgpackr/pack";', "no-restricted-imports"],
  [CORE, 'export * from "../../../apps/demo/src/main.js";', "no-restricted-imports"],
  ["packages/sidecar/src/*.ts", 'export const lmdb = import("lmdb");', "no-restricted-imports"],
  ["packages/session-mesh/src/*.ts", 'export * from "@session-mesh/sim";', "no-restricted-imports"],
  ["packages/sim/src/*.ts", 'export * from "session-mesh/testing";', "no-restricted-imports"],
  [ADAPTER, 'import Koa from "koa"; new Koa();', "no-restricted-imports"],
  [ADAPTER, 'import { Server } from "@hapi/hapi"; new Server();', "no-restricted-imports"],
  [ADAPTER, 'import type Koa from "koa"; export type App = Koa;'],
  ["packages/sidecar/src/*.ts", "records.pull(session);", "no-restricted-properties"],
  [CORE, `export function f() {\n${"  f();\n".repeat(80)}}`, "max-lines-per-function"],
  [CORE, `export const one = 1; // ${["FIX", "ME"].join("")}`, "no-warning-comments"],
  [CORE, "// @ts-expect-error it is wrong\nf();", "ban-ts-comment"],
  [CORE, "export type Loose = Record<string, any>;", "no-explicit-any"],
  [CORE, "export namespace Space { export const one = 1; }", "no-namespace"],
  ["packages/session-mesh/src/*.ts", 'console.log("here");', "no-console"],
  ["test/quick/*.test.ts", 'test.only("it", f);', "no-restricted-properties"],
  ["packages/core/src/*.test.ts", 'describe.skip("it", f);', "no-restricted-properties"],
  ["packages/core/src/BadName.ts", "f();", "filename-case"],
];

test("oxlint refuses each bad sample by its rule, and accepts the good ones", () => {
  const files = SAMPLES.map(
    ([path, text], at) => [path.replace("*", `sample-${at}`), text] as const,
  );
  const { diagnostics } = JSON.parse(
    check("oxlint", ["--format", "json"], Object.fromEntries(files)),
  ) as { diagnostics: { filename: string; code: string }[] };
  for (const [at, [path, text]] of files.entries()) {
    const codes = diagnostics.filter(({ filename }) => filename === path).map(({ code }) => code);
    const rule = SAMPLES[at]![2];
    if (rule === undefined) expect(codes, text).toEqual([]);
    else expect(codes.join(), text).toContain(`(${rule})`);
  }
});

test("knip reports an unimported file and an unused export", () => {
  const output = check("knip", ["--no-progress"], {
    "package.json": '{ "workspaces": ["packages/*"] }',
    "packages/core/package.json": '{ "name": "core", "main": "src/index.ts" }',
    "packages/core/src/index.ts": 'export { used } from "./half-used.js";',
    "packages/core/src/half-used.ts": "export const used = 1;\nexport const needless = 2;",
    "packages/core/src/orphan.ts": "export const lonely = 1;",
  });
  expect(output).toContain("orphan.ts");
  expect(output).toContain("needless");
});
