/** The package's types as apps see them. Each app checks all declaration files (`skipLibCheck: false`). */
import { execFile } from "node:child_process";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { beforeAll, expect, test } from "vitest";

const root = fileURLToPath(new URL("../../../..", import.meta.url));
const tsc = fileURLToPath(new URL("node_modules/typescript/bin/tsc", `file://${root}`));

async function compile(...args: string[]): Promise<string> {
  try {
    await promisify(execFile)(process.execPath, [tsc, ...args], { cwd: root });
    return "";
  } catch (error) {
    return (error as { stdout: string }).stdout;
  }
}

// Apps see the built declarations. `npm run types` checks the sources.
beforeAll(() => compile("-b", "packages/session-mesh"), 60_000);

test.each([
  "express-types/opted-in",
  "express-types/beside-express-session",
  "express-types/other-frameworks",
  "express-session-types",
])(
  "an app compiles: %s",
  async (fixture) => {
    expect(await compile("-p", `test/processes/session-mesh/fixtures/${fixture}`)).toBe("");
  },
  60_000,
);
