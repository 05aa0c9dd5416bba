/** An app that has the library in its bundle, and a data directory. */
import { mkdirSync, realpathSync, symlinkSync } from "node:fs";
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

test.each([
  ["as it is", {}],
  ["minified, with its names kept", { minify: true, keepNames: true }],
  ["with helpers for newer syntax", { supported: { "object-rest-spread": false } }],
])("an app that is bundled as a module %s stores its sessions", async (_, options) => {
  const folder = tempFolder();
  const outfile = join(folder, "app.mjs");
  const contents = `import { createMesh } from "session-mesh";
    import { createLmdbStorage } from "session-mesh/lmdb";
    const start = () => createMesh({ storage: createLmdbStorage({ dataDir: "data" }) });
    const first = await start();
    const session = first.sessions.create();
    session.value.cart = "tea";
    await session.commit();
    await first.close();
    // Another process reads the store for this.
    await createLmdbStorage({ dataDir: "data" }).check();
    const second = await start();
    console.log(second.records.heldCount);
    await second.close();`;
  await build({
    stdin: { contents, resolveDir: join(ROOT, "test") },
    outfile,
    ...options,
    plugins: [PACKED_VERSION],
    bundle: true,
    platform: "node",
    format: "esm",
    external: ["lmdb"],
    // The usual line that lets packages such as ws call `require` in a module.
    banner: {
      js: 'const require = process.getBuiltinModule("module").createRequire(import.meta.url);',
    },
    logLevel: "error",
  });
  mkdirSync(join(folder, "node_modules"));
  const lmdb = realpathSync(join(ROOT, "packages/session-mesh/node_modules/lmdb"));
  symlinkSync(lmdb, join(folder, "node_modules/lmdb"));
  const app = new Program(process.execPath, [outfile], { cwd: folder });
  expect(await app.exited, app.stderr).toBe(0);
  expect(app.stdout).toMatch(/^1$/m);
});
