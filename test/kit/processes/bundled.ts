/** Programs of this repository as single files, which start several times faster than their sources. */
import { renameSync, statSync } from "node:fs";
import { join, parse } from "node:path";
import { buildSync } from "esbuild";
import { ROOT } from "../sources.js";

const built = new Set<string>();

/** No source changes during `.ci/run`, so a bundle that is newer than its start is current. */
const RUN_STARTED_MS = Number(process.env["TEST_STARTED"]) * 1_000;

/** Bundles `entry` of the workspace package in `folder` from the current sources, once in a process. */
export function bundled(folder: string, entry: string): string {
  // Within the package, the bundle finds the dependencies that it loads at run time.
  const path = join(ROOT, folder, "node_modules/.cache", `${parse(entry).name}.mjs`);
  const bundledAtMs = statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? 0;
  if (built.has(path) || bundledAtMs > RUN_STARTED_MS) return path;
  // Another test file may be starting the same bundle, so it is replaced in one step.
  const outfile = `${path}.${process.pid}`;
  buildSync({
    entryPoints: [join(ROOT, folder, entry)],
    outfile,
    bundle: true,
    platform: "node",
    format: "esm",
    target: "node20",
    conditions: ["session-mesh-source"],
    mainFields: ["module", "main"],
    external: ["lmdb"],
    banner: {
      js: 'const require = process.getBuiltinModule("module").createRequire(import.meta.url);',
    },
  });
  renameSync(outfile, path);
  built.add(path);
  return path;
}
