/** What the commands say and write on Windows. Node only claims to run there. */
import { readFileSync } from "node:fs";
import { createServer } from "node:http";
import { join } from "node:path";
import { expect, test } from "vitest";
import { importPath } from "../../../scripts/import-path.js";
import { listen, runNode } from "../../kit/index.js";
import { ROOT } from "../../kit/sources.js";

const AS_WINDOWS = `data:text/javascript,
  Object.defineProperty(process, "platform", { value: "win32" }); delete process.getuid;`;
const COMMAND = "packages/session-mesh/dist/command/bin.js";

async function onWindows(...words: string[]): Promise<string> {
  const program = runNode(["--import", AS_WINDOWS, ...words], { cwd: ROOT });
  return `${await program.exited} ${program.output}`;
}

test.each(["test", "demo", "demo:tomcat"])("`npm run %s` begins by naming WSL", async (name) => {
  const { scripts } = JSON.parse(readFileSync(join(ROOT, "package.json"), "utf8"));
  const [, first] = /^node (\S+) &&/.exec(scripts[name])!;
  expect(await onWindows(first!)).toMatch(/^1 .*WSL/);
});

test("the compiled demo names WSL, and starts nothing", async () => {
  expect(await onWindows("apps/demo/dist/main.js", "--headless")).toMatch(/^2 [^\n]*WSL[^\n]*\n$/);
});

test("status asks for the admin server's address, and not for a folder", async () => {
  expect(await onWindows(COMMAND, "status")).toMatch(/^69 .*admin server.*SM_CLI_WINDOWS/s);
});

test("verify names Windows' shell for a command that cannot start", async () => {
  const url = await listen(createServer((_, response) => response.end()));
  expect(await onWindows(COMMAND, "verify", url, "--", "./missing")).toMatch(/^2 .*`cmd \/c`/s);
});

test("the packed library refers to its own files with forward slashes", () => {
  expect(importPath("dist\\cjs\\adapters\\koa.js", "dist/cjs/all.js")).toBe("../all.js");
  expect(importPath("dist\\index.d.ts", "dist/core/index.js")).toBe("./core/index.js");
});
