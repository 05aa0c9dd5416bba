/**
 * Makes `dist/` at the root of the repository: the package `session-mesh` as apps install it, with core,
 * yjs and msgpackr in it, as modules and, for `require` where that cannot load modules, as CommonJS.
 *
 *   src/*.ts ──esbuild──▶ dist/*.js, dist/cjs/*.js      tsc ──▶ dist/**\/*.d.ts, dist/cjs/**\/*.d.ts
 *
 * npm runs it as `prepare` where the package is installed by git URL. In a clone that was set up to work
 * on the code it does nothing unless told `--force`, which packing does.
 */
import { execFileSync } from "node:child_process";
import {
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { createRequire } from "node:module";
import { dirname, join, relative } from "node:path";
import { fileURLToPath } from "node:url";
import { constantVersion } from "./constant-version.js";
import { ENTRY_POINTS } from "./entry-points.js";
import { importPath } from "./import-path.js";
import { licencesOf } from "./licences.js";

const HERE = "packages/session-mesh";
const PAGE = "apps/visualizer/dist";

const manifest = JSON.parse(readFileSync(new URL("../package.json", import.meta.url), "utf8"));

/** What an app installs itself, or has in Node. */
const EXTERNAL = [
  "node:*",
  "msgpackr-extract",
  ...Object.keys({ ...manifest.dependencies, ...manifest.peerDependencies }),
].filter((name) => name !== "yjs");

/**
 * Core has its own copy of yjs, which sees only bytes. `session-mesh/yjs` uses the app's.
 *
 * @type {import("esbuild").Plugin}
 */
const YJS_OF_APP = {
  name: "yjs-of-app",
  setup({ onResolve }) {
    onResolve({ filter: /^yjs$/ }, ({ importer }) =>
      dirname(importer).endsWith(join(HERE, "src/yjs")) ? { external: true } : undefined,
    );
  },
};

/**
 * yjs warns if another copy has left its mark in the process. Core's copy shares no document with
 * any other, so it gets a mark of its own. A process can have both our builds, and each has a copy.
 */
const YJS_MARK = ['"__ $YJS$ __"', 'Symbol("session-mesh yjs")'];

process.chdir(fileURLToPath(new URL("..", import.meta.url)));
if (!process.argv.includes("--force") && existsSync("packages/core/node_modules")) process.exit(0);
// npm also runs `prepack` before our own script `pack`, which has yet to install and build.
const { npm_command: command, npm_lifecycle_event: event } = process.env;
if (event === "prepack" && command?.startsWith("run")) process.exit(0);
const { build } = await import("esbuild");
await make();

async function make() {
  rmSync("dist", { recursive: true, force: true });
  const sources = Object.values(ENTRY_POINTS).map((module) => `./src/${module}.ts`);
  await bundleModules([...sources, "./src/command/bin.ts"]);
  await bundleCommonJs(sources);
  for (const file of filesIn("dist", ".js")) replaceIn(file, ...YJS_MARK);
  declareTypes();
  // An installation by git URL has no built page, and would need the tools of the whole repository.
  if (existsSync(PAGE)) cpSync(PAGE, "dist/visualizer", { recursive: true });
}

/** @param {string[]} sources */
async function bundleModules(sources) {
  const { metafile } = await build({
    ...common(),
    metafile: true,
    entryPoints: sources.map((source) => join(HERE, source)),
    outbase: `${HERE}/src`,
    outdir: "dist",
    format: "esm",
    splitting: true,
    chunkNames: "chunks/[name]-[hash]",
  });
  writeFileSync("dist/THIRD-PARTY-LICENSES.txt", licencesOf(metafile));
}

/**
 * One file for all entries, since they share what they know of a mesh; an entry is evaluated when it is
 * asked for, so that an app needs only the packages of the entries that it uses.
 *
 * @param {string[]} sources
 */
async function bundleCommonJs(sources) {
  const entries = sources.map((source) => `${JSON.stringify(source)}: () => require("${source}")`);
  await build({
    ...common(),
    stdin: { contents: `module.exports = { ${entries.join(", ")} };`, resolveDir: HERE },
    outfile: "dist/cjs/all.js",
    format: "cjs",
    define: { "import.meta.url": "importMetaUrl" },
    banner: { js: 'const importMetaUrl = require("node:url").pathToFileURL(__filename).href;' },
  });
  for (const source of sources) {
    const file = join("dist/cjs", source.replace("./src/", "").replace(/ts$/, "js"));
    const all = importPath(file, "dist/cjs/all.js");
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, `module.exports = require("${all}")["${source}"]();\n`);
  }
  writeFileSync("dist/cjs/package.json", '{ "type": "commonjs" }\n');
}

/** @returns {import("esbuild").BuildOptions} */
function common() {
  return {
    bundle: true,
    target: "node20",
    platform: "neutral",
    external: EXTERNAL,
    mainFields: ["module", "main"],
    conditions: ["session-mesh-source", "browser"],
    alias: { "@session-mesh/core": "./packages/core/src/index.ts" },
    legalComments: "none",
    logLevel: "warning",
    plugins: [constantVersion(), YJS_OF_APP],
  };
}

function declareTypes() {
  const tsc = join(
    dirname(createRequire(import.meta.url).resolve("typescript/package.json")),
    "bin/tsc",
  );
  const options = ["--noCheck", "--emitDeclarationOnly", "--declarationMap", "false"];
  options.push("--composite", "false", "--incremental", "false", "--tsBuildInfoFile", "null");
  for (const [project, outdir] of [
    ["packages/core", "dist/core"],
    [HERE, "dist"],
  ]) {
    execFileSync("node", [tsc, "-p", project, "--outDir", outdir, ...options], {
      stdio: "inherit",
    });
  }
  for (const file of filesIn("dist", ".d.ts")) {
    const core = importPath(file, "dist/core/index.js");
    replaceIn(file, '"@session-mesh/core"', JSON.stringify(core));
    const copy = join("dist/cjs", relative("dist", file));
    cpSync(file, copy);
    // yjs has types only for its modules, which `module: "node16"` refuses to require.
    const types = 'import type * as Y from "yjs" with { "resolution-mode": "import" };';
    replaceIn(copy, 'import * as Y from "yjs";', types);
  }
}

function filesIn(directory, ending) {
  const names = readdirSync(directory, { recursive: true, encoding: "utf8" });
  return names.filter((name) => name.endsWith(ending)).map((name) => join(directory, name));
}

function replaceIn(file, from, to) {
  const text = readFileSync(file, "utf8");
  if (text.includes(from)) writeFileSync(file, text.replaceAll(from, to));
}
