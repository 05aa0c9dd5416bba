/**
 * The sidecar with everything that it needs, as a tarball and as a .deb. Both hold this tree:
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
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { createRequire } from "node:module";
import { basename, join, relative } from "node:path";
import { gzipSync } from "node:zlib";
import { repositoryFields } from "./repository-fields.js";
import type { Runtime } from "./runtime.js";
import { requireProgram, ROOT, run } from "./tools.js";

/** Placeholders, until the project has addresses of its own. */
const MAINTAINER = "session-mesh maintainers <maintainers@example.org>";
const HOMEPAGE = "https://example.org/session-mesh";

const DEBIAN_ARCHITECTURES: Readonly<Record<string, string>> = {
  x64: "amd64",
  arm: "armhf",
  ppc64: "ppc64el",
};

export const DEBIAN_ARCHITECTURE = DEBIAN_ARCHITECTURES[process.arch] ?? process.arch;

/** What a package does not need at run time: sources of its native part, hidden files, other packages. */
const UNNEEDED = /\.(c|cc|cpp|h|map|gyp|sln|musl\.node)$|(^|\/)(\.|node_modules$)/;

export interface Standalone {
  readonly version: string;
  readonly runtime: Runtime;
  /** The folder of the sidecar's npm package. */
  readonly sidecar: string;
  /** The Maven repository. */
  readonly maven: string;
  /** An empty folder to work in. */
  readonly stage: string;
  /** From 1 (fast) to 9 (small). */
  readonly gzipLevel: string;
}

export function writeTarball(file: string, parts: Standalone): void {
  requireProgram("tar", "tar");
  requireProgram("gzip", "gzip");
  const name = `session-mesh-${parts.version}`;
  writeTree(join(parts.stage, name), parts);
  openToAll(parts.stage);
  const options = ["--owner=0", "--group=0", "--numeric-owner", "-I", `gzip -${parts.gzipLevel}`];
  run("tar", ...options, "-cf", file, "-C", parts.stage, name);
}

export function writeDeb(file: string, parts: Standalone): void {
  requireProgram("dpkg-deb", "dpkg");
  const at = (path: string): string => join(parts.stage, path);
  writeTree(at("usr/lib/session-mesh"), parts);
  mkdirSync(at("usr/bin"));
  symlinkSync("../lib/session-mesh/bin/session-mesh", at("usr/bin/session-mesh"));
  const copies = {
    "deploy/systemd/session-mesh.service": "usr/lib/systemd/system/session-mesh.service",
    // Drop-ins apply in the order of their names, and `systemctl edit` must have the last word.
    "deploy/systemd/apache2.conf": "usr/lib/systemd/system/apache2.service.d/10-session-mesh.conf",
    "deploy/systemd/stop-apache": "usr/lib/session-mesh/bin/stop-apache",
    docs: "usr/share/doc/session-mesh/docs",
    "README.md": "usr/share/doc/session-mesh/README.md",
    "CHANGELOG.md": "usr/share/doc/session-mesh/CHANGELOG.md",
    "scripts/lintian-overrides": "usr/share/lintian/overrides/session-mesh",
    "scripts/debian": "DEBIAN",
  };
  for (const [from, to] of Object.entries(copies))
    cpSync(join(ROOT, from), at(to), { recursive: true });
  writeFileSync(at("usr/share/doc/session-mesh/copyright"), copyrightFile(parts.stage));
  const changelog = gzipSync(readFileSync(join(ROOT, "CHANGELOG.md")), { level: 9 });
  writeFileSync(at("usr/share/doc/session-mesh/changelog.gz"), changelog);
  for (const script of readdirSync(at("DEBIAN"))) chmodSync(at(`DEBIAN/${script}`), 0o755);
  writeFileSync(at("DEBIAN/control"), controlFile(parts));
  openToAll(parts.stage);
  // Every dpkg reads gzip, and xz would take ten times as long.
  run(
    "dpkg-deb",
    "--root-owner-group",
    "-Zgzip",
    `-z${parts.gzipLevel}`,
    "--build",
    parts.stage,
    file,
  );
}

function writeTree(tree: string, { sidecar, maven, runtime }: Standalone): void {
  cpSync(sidecar, tree, { recursive: true });
  cpSync(maven, join(tree, "maven"), { recursive: true });
  cpSync(runtime.path, join(tree, "runtime/node"));
  cpSync(realpathSync(runtime.licence), join(tree, "runtime/LICENSE"));
  cpSync(join(ROOT, "scripts/launcher.sh"), join(tree, "bin/session-mesh"));
  chmodSync(join(tree, "bin/session-mesh"), 0o755);
  copyInstalled("lmdb", join(ROOT, "apps/sidecar"), join(tree, "node_modules"));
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

/** Our licence, and where those of the bundled programs are. */
function copyrightFile(stage: string): string {
  const notices = pathsIn(join(stage, "usr/lib"))
    .filter((path) => /licen[cs]e|notice/i.test(basename(path)))
    .map((path) => `  /${relative(stage, path)}\n`);
  const own = readFileSync(join(ROOT, "LICENSE"), "utf8");
  return `${own}\nThe package contains programs of others. Their licences are in:\n\n${notices.sort().join("")}`;
}

function controlFile({ version, runtime, stage }: Standalone): string {
  const files = pathsIn(stage);
  const glibc = glibcFor(
    files.filter((path) => path.endsWith(".node") || basename(path) === "node"),
  );
  const depends = runtime.depends.map((name) =>
    name === "libc6" ? `libc6 (>= 2.${glibc})` : name,
  );
  const kibibytes = files.reduce((sum, path) => sum + Math.ceil(lstatSync(path).size / 1_024), 0);
  return `Package: session-mesh
Version: ${version}
Architecture: ${DEBIAN_ARCHITECTURE}
Maintainer: ${MAINTAINER}
Installed-Size: ${kibibytes}
Depends: ${[...depends, "passwd"].sort().join(", ")}
Section: httpd
Priority: optional
Homepage: ${repositoryFields().homepage ?? HOMEPAGE}
Description: HTTP sessions shared between app servers, without a session server
 A sidecar for each machine, which replicates the sessions of Tomcat, PHP and
 other app servers, so that users stay logged in through a deploy.
 .
 It brings its own runtime, Node ${runtime.version}.
`;
}

/** The newest minor version of glibc 2 whose symbols these programs name. */
function glibcFor(programs: readonly string[]): number {
  const named = programs.flatMap((path) => [
    ...readFileSync(path, "latin1").matchAll(/\0GLIBC_2\.(\d+)/g),
  ]);
  return Math.max(...named.map(([, minor]) => Number(minor)));
}

/** The builder's umask must not keep the service's user out. */
function openToAll(folder: string): void {
  for (const path of [folder, ...pathsIn(folder)]) {
    const stats = lstatSync(path);
    if (!stats.isSymbolicLink()) chmodSync(path, stats.mode & 0o100 ? 0o755 : 0o644);
  }
}

function pathsIn(folder: string): string[] {
  return readdirSync(folder, { recursive: true, encoding: "utf8" }).map((name) =>
    join(folder, name),
  );
}
