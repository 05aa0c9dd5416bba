/** Builds the previous version from the repository's history. */
import { execFileSync, spawnSync } from "node:child_process";
import { cpSync, mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import type { Dialect } from "@session-mesh/sim";
import { build } from "esbuild";
import { ROOT } from "../../../kit/sources.js";

/** The types of today's version are near enough, since what was released keeps working. */
export type Version = typeof import("./version.js");

/** The version whose nodes run in one cluster with this one's. */
export const PREVIOUS = "9ae5beae";
export const PREVIOUS_VERSION = "0.21.0";

const ENTRY = "test/systems/compat/versions/version.ts";

/** Returns undefined where the commit is missing, as in a shallow clone or a source archive. */
export async function buildPrevious(): Promise<Version | undefined> {
  if (spawnSync("git", ["cat-file", "-e", PREVIOUS], { cwd: ROOT }).status !== 0) return undefined;
  // From there, the build finds the dependencies that the tests have installed.
  const cache = join(ROOT, "test/node_modules/.cache");
  mkdirSync(cache, { recursive: true });
  const folder = mkdtempSync(join(cache, `${PREVIOUS}-`));
  try {
    const archive = join(folder, "source.tar");
    // The library reads its version from the manifest two folders up.
    const outfile = join(folder, "packages/session-mesh/dist/observe/previous.mjs");
    execFileSync("git", ["archive", "-o", archive, PREVIOUS, "packages"], { cwd: ROOT });
    execFileSync("tar", ["-xf", archive, "-C", folder]);
    cpSync(join(ROOT, ENTRY), join(folder, ENTRY));
    await build({
      entryPoints: [join(folder, ENTRY)],
      alias: {
        "@session-mesh/core": join(folder, "packages/core/src/index.ts"),
        "session-mesh": join(folder, "packages/session-mesh/src/index.ts"),
        "session-mesh/internal": join(folder, "packages/session-mesh/src/internal.ts"),
      },
      outfile,
      bundle: true,
      packages: "external",
      platform: "node",
      format: "esm",
    });
    return (await import(pathToFileURL(outfile).href)) as Version;
  } finally {
    rmSync(folder, { recursive: true });
  }
}

/** Lets a simulated node run the replica of that version. */
export function dialectOf({ core }: Version): Dialect {
  return {
    Replica: core.Replica,
    diff: core.diff as NonNullable<Dialect["diff"]>,
    said: (frame) => [frame],
    heard: (frame) => frame,
  };
}
