/**
 * The simulation as one file, made from source in a moment: what workers, browsers and canaries run.
 */
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join, relative } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { build, type Plugin } from "esbuild";
import { type Defect, filesOf, patched } from "./canaries/patch.js";

/** What a bundle exports. */
export type Simulation = typeof import("./entry.js");

/** A bundle on disk, until it is removed. */
export interface Bundle extends Disposable {
  /** To be imported. */
  readonly url: string;
  readonly path: string;
}

export interface BundleOptions {
  /** A defect to build in. */
  readonly canary?: Defect | undefined;
  readonly plugin?: Plugin;
  /** What it holds, from the root of the repository. @default entry.ts beside this file */
  readonly entry?: string;
  /** For a browser: a script that sets `globalThis.simulation`. */
  readonly isForBrowser?: boolean;
}

/** The entry of the runs with apps. */
export const APPS_ENTRY = "test/simulation/apps/entry.ts";

const ROOT = fileURLToPath(new URL("../..", import.meta.url));

/** CommonJS packages in the bundle require Node's own modules. */
const REQUIRE = `const require = process.getBuiltinModule("module").createRequire(import.meta.url);`;

/** Yjs warns if a process loads it twice, but a bundle shares no document with its caller. */
const OWN_YJS = `delete globalThis["__ $YJS$ __"];`;

/** Bundles core, sim and the scenarios from their sources. */
export async function bundleSimulation(options: BundleOptions = {}): Promise<Bundle> {
  const { canary, entry = "test/simulation/entry.ts", isForBrowser = false } = options;
  const folder = mkdtempSync(join(tmpdir(), "session-mesh-sim-"));
  const path = join(folder, isForBrowser ? "simulation.js" : "simulation.mjs");
  const patches = canary ? patchPlugin(canary) : undefined;
  await build({
    entryPoints: [join(ROOT, entry)],
    outfile: path,
    bundle: true,
    conditions: ["session-mesh-source"],
    target: "es2023",
    sourcemap: isForBrowser || canary ? false : "inline",
    sourcesContent: false,
    logLevel: "silent",
    plugins: [patches?.plugin, options.plugin].filter((plugin) => plugin !== undefined),
    ...(isForBrowser
      ? { platform: "browser", format: "iife", globalName: "simulation" }
      : { platform: "node", format: "esm", banner: { js: REQUIRE + OWN_YJS } }),
  });
  // A defect in a file that nothing loads would prove nothing.
  const missed = patches?.missed() ?? [];
  if (missed.length > 0) throw new Error(`canary ${canary?.name}: nothing loads ${missed.join()}`);
  const remove = (): void => rmSync(folder, { recursive: true, force: true });
  return { url: pathToFileURL(path).href, path, [Symbol.dispose]: remove };
}

function patchPlugin(canary: Defect): { plugin: Plugin; missed: () => string[] } {
  const files = filesOf(canary);
  const missed = new Set(files);
  // esbuild waits for this process at each file that matches.
  const filter = new RegExp([...files].map((file) => basename(file)).join("|"));
  const plugin: Plugin = {
    name: "canary",
    setup: ({ onLoad }) => {
      onLoad({ filter }, ({ path }) => {
        const file = relative(ROOT, path).replaceAll("\\", "/");
        if (!files.has(file)) return undefined;
        missed.delete(file);
        return { contents: patched(readFileSync(path, "utf8"), file, canary), loader: "ts" };
      });
    },
  };
  return { plugin, missed: () => [...missed] };
}
