/**
 * The sidecar with everything that it needs, as a tarball. The .deb and the .rpm hold the same tree:
 *
 *   bin/session-mesh   runtime/node   dist/ (jars, unit)   maven/   visualizer/   node_modules/ (lmdb)
 */
import {
  chmodSync,
  cpSync,
  existsSync,
  lstatSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { createRequire } from "node:module";
import { join, relative } from "node:path";
import type { Runtime } from "./runtime.js";
import { requireProgram, ROOT, run } from "./tools.js";

/** What a package does not need at run time: sources of its native part, hidden files, other packages. */
const UNNEEDED = /\.(c|cc|cpp|h|map|gyp|sln|musl\.node)$|(^|\/)(\.|node_modules$)/;

export interface Standalone {
  readonly version: string;
  readonly runtime: Runtime;
  /** The folder of the sidecar's npm package. */
  readonly sidecar: string;
  /** A build of lmdb's native part, to replace the one from npm. */
  readonly lmdb: string | undefined;
  /** The Maven repository. */
  readonly maven: string;
  /** An empty folder to work in. */
  readonly stage: string;
  /** From 1 (fast) to 9 (small). */
  readonly gzipLevel: string;
}

/** Returns what `writeTree` does. */
export function writeTarball(file: string, parts: Standalone): number {
  requireProgram("tar", "tar");
  requireProgram("gzip", "gzip");
  const name = `session-mesh-${parts.version}`;
  const glibc = writeTree(join(parts.stage, name), parts);
  openToAll(parts.stage);
  const options = ["--owner=0", "--group=0", "--numeric-owner", "-I", `gzip -${parts.gzipLevel}`];
  run("tar", ...options, "-cf", file, "-C", parts.stage, name);
  return glibc;
}

/** Returns the minor version of the oldest glibc 2 that runs the tree. */
export function writeTree(tree: string, { sidecar, maven, runtime, lmdb }: Standalone): number {
  cpSync(sidecar, tree, { recursive: true });
  cpSync(maven, join(tree, "maven"), { recursive: true });
  cpSync(runtime.path, join(tree, "runtime/node"));
  cpSync(realpathSync(runtime.licence), join(tree, "runtime/LICENSE"));
  copyInstalled("lmdb", join(ROOT, "apps/cli"), join(tree, "node_modules"));
  if (lmdb !== undefined) {
    // The sidecar stores plain bytes, and so needs no native part of msgpackr either.
    for (const name of ["@lmdb", "@msgpackr-extract", "msgpackr-extract"]) {
      rmSync(join(tree, "node_modules", name), { recursive: true, force: true });
    }
    cpSync(lmdb, join(tree, "node_modules/lmdb/build/Release/lmdb.node"));
  }
  const glibc = glibcFor(pathsIn(tree).filter((path) => /(\.|\/runtime\/)node$/.test(path)));
  mkdirSync(join(tree, "bin"));
  writeFileSync(join(tree, "bin/session-mesh"), launcherText(glibc), { mode: 0o755 });
  // Only the launcher runs these, because the machine has no `node` for their first lines.
  for (const path of ["dist", "node_modules"].flatMap((name) => pathsIn(join(tree, name)))) {
    if (lstatSync(path).isFile()) chmodSync(path, 0o644);
  }
  // Fails here, and not on a server, if the native part does not fit this Node.
  run(
    join(tree, "runtime/node"),
    "--eval",
    "require(process.argv[1])",
    join(tree, "node_modules/lmdb"),
  );
  return glibc;
}

export function launcherText(glibc: number): string {
  return readFileSync(join(ROOT, "scripts/launcher.sh"), "utf8").replace("@GLIBC@", String(glibc));
}

/** Copies a package as `user` resolves it, with its dependencies. Optional ones may be absent. */
function copyInstalled(name: string, user: string, modules: string): void {
  const places = createRequire(join(user, "package.json")).resolve.paths(name) ?? [];
  const found = places.map((place) => join(place, name)).find(existsSync);
  if (found === undefined || existsSync(join(modules, name))) return;
  const folder = realpathSync(found);
  const filter = (path: string): boolean => !UNNEEDED.test(relative(folder, path));
  cpSync(folder, join(modules, name), { recursive: true, filter });
  const manifest = JSON.parse(readFileSync(join(folder, "package.json"), "utf8"));
  for (const each of Object.keys({ ...manifest.dependencies, ...manifest.optionalDependencies })) {
    copyInstalled(each, folder, modules);
  }
}

/** The newest minor version of glibc 2 whose symbols these programs name. */
export function glibcFor(programs: readonly string[]): number {
  const named = programs.flatMap((path) => [
    ...readFileSync(path, "latin1").matchAll(/\0GLIBC_2\.(\d+)/g),
  ]);
  return Math.max(...named.map(([, minor]) => Number(minor)));
}

/** The builder's umask must not keep the service's user out. */
export function openToAll(folder: string): void {
  for (const path of [folder, ...pathsIn(folder)]) {
    const stats = lstatSync(path);
    if (!stats.isSymbolicLink()) chmodSync(path, stats.mode & 0o100 ? 0o755 : 0o644);
  }
}

export function pathsIn(folder: string): string[] {
  return readdirSync(folder, { recursive: true, encoding: "utf8" }).map((name) =>
    join(folder, name),
  );
}
