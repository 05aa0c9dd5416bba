/** Builds a released commit from the repository's history. */
import { execFileSync, spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import type { Dialect } from "@session-mesh/sim";
import { build } from "esbuild";
import { ROOT } from "../../../kit/sources.js";

/** The types of today's version are near enough, since what was released keeps working. */
export type Release = typeof import("session-mesh") &
  Pick<typeof import("session-mesh/admin"), "createAdmin"> &
  Pick<typeof import("session-mesh/express"), "meshSession"> &
  Pick<typeof import("session-mesh/express-session"), "MeshStore"> &
  Pick<typeof import("session-mesh/lmdb"), "createLmdbStorage"> & {
    readonly core: typeof import("@session-mesh/core");
  };

/** The parts of a sidecar that make a Redis port. */
export type SidecarRelease =
  typeof import("../../../../packages/sidecar/src/keyspace/keyspace.js") &
    typeof import("../../../../packages/sidecar/src/protocols/resp/commands/table.js") &
    typeof import("../../../../packages/sidecar/src/protocols/resp/server.js");

/** The release whose nodes run in one cluster with this version's. */
export const PREVIOUS = "9ae5beae";
export const PREVIOUS_VERSION = "0.21.0";

const ENTRY = `
  export * from "./packages/session-mesh/src/index.js";
  export { meshSession } from "./packages/session-mesh/src/adapters/express.js";
  export { MeshStore } from "./packages/session-mesh/src/express-session/mesh-store.js";
  export { createLmdbStorage } from "./packages/session-mesh/src/storage/lmdb.js";
  export { createAdmin } from "./packages/session-mesh/src/observe/admin.js";
  export * as core from "./packages/core/src/index.js";`;

const SIDECAR_ENTRY = `
  export { Keyspace } from "./packages/sidecar/src/keyspace/keyspace.js";
  export { createCommandTable } from "./packages/sidecar/src/protocols/resp/commands/table.js";
  export { RedisServer } from "./packages/sidecar/src/protocols/resp/server.js";`;

/** The previous release with its Redis port, or undefined in a clone without history. */
export async function buildPrevious(): Promise<(Release & SidecarRelease) | undefined> {
  return (await buildRelease(PREVIOUS, ENTRY + SIDECAR_ENTRY)) as Release & SidecarRelease;
}

/** Returns undefined where the commit is missing, as in a shallow clone or a source archive. */
export async function buildRelease(commit: string, entry = ENTRY): Promise<Release | undefined> {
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
      stdin: { contents: entry, resolveDir: folder },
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
    return (await import(pathToFileURL(outfile).href)) as Release;
  } finally {
    rmSync(folder, { recursive: true });
  }
}

/** Lets a simulated node run the replica of a release. */
export function dialectOf({ core }: Pick<Release, "core">): Dialect {
  return {
    Replica: core.Replica,
    diff: core.diff as NonNullable<Dialect["diff"]>,
    said: (frame) => [frame],
    heard: (frame) => frame,
  };
}
