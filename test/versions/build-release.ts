/** Builds a released commit from the repository's history. */
import { execFileSync, spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import type { Dialect } from "@session-mesh/sim";
import { build } from "esbuild";
import { ROOT } from "../tidy/sources.js";

type Release = typeof import("./releases/b2f7650.mjs") &
  Pick<typeof import("session-mesh/admin"), "createAdmin">;

const ENTRY = `
  export * from "./packages/session-mesh/src/index.js";
  export { createLmdbStorage } from "./packages/session-mesh/src/storage/lmdb.js";
  export { createAdmin } from "./packages/session-mesh/src/observe/admin.js";
  export * as core from "./packages/core/src/index.js";`;

/** Returns undefined where the commit is missing, as in a shallow clone or a source archive. */
export async function buildRelease(commit: string): Promise<Release | undefined> {
  if (spawnSync("git", ["cat-file", "-e", commit], { cwd: ROOT }).status !== 0) return undefined;
  // From there, the build finds the dependencies that the tests have installed.
  const cache = join(ROOT, "test/node_modules/.cache");
  mkdirSync(cache, { recursive: true });
  const folder = mkdtempSync(join(cache, `${commit}-`));
  try {
    const archive = join(folder, "source.tar");
    // The release reads its version from the manifest two folders up.
    const outfile = join(folder, "packages/session-mesh/dist/observe/release.mjs");
    execFileSync("git", ["archive", "-o", archive, commit, "packages"], { cwd: ROOT });
    execFileSync("tar", ["-xf", archive, "-C", folder]);
    await build({
      stdin: { contents: ENTRY, resolveDir: folder },
      alias: { "@session-mesh/core": join(folder, "packages/core/src/index.ts") },
      outfile,
      bundle: true,
      packages: "external",
      platform: "node",
      format: "esm",
    });
    return (await import(pathToFileURL(outfile).href)) as Release;
  } finally {
    rmSync(folder, { recursive: true });
  }
}

/** Lets a simulated node run the replica of a release. */
export function dialectOf({ core }: Pick<Release, "core">): Dialect {
  return {
    Replica: core.Replica as NonNullable<Dialect["Replica"]>,
    diff: core.diff as NonNullable<Dialect["diff"]>,
    said: (frame) => [frame],
    heard: (frame) => frame,
  };
}
