/** An app that has the library in its bundle, and a data directory. */
import { join } from "node:path";
import { build, type Plugin } from "esbuild";
import { expect, test } from "vitest";
import { Program, tempFolder } from "../../kit/index.js";
import { ROOT } from "../../kit/sources.js";

/** The packed library has its version as a constant. */
const PACKED_VERSION: Plugin = {
  name: "version",
  setup: ({ onLoad }) =>
    onLoad({ filter: /runtime.version\.js$/ }, () => ({ contents: 'export const VERSION = "";' })),
};

test("a bundled app with storage says what to leave out of the bundle", async () => {
  const folder = tempFolder();
  const outfile = join(folder, "app.cjs");
  const contents = 'import { meshFromEnv } from "session-mesh"; meshFromEnv();';
  const stdin = { contents, resolveDir: join(ROOT, "test") };
  const plugins = [PACKED_VERSION];
  await build({ stdin, outfile, plugins, bundle: true, platform: "node", logLevel: "error" });
  const env = { SESSION_MESH_STORAGE_DATA_DIR: join(folder, "data") };
  const app = new Program(process.execPath, [outfile], { env });
  expect(await app.exited).toBe(1);
  expect(app.stderr).toContain("Leave the packages session-mesh and lmdb out of the bundle");
});
