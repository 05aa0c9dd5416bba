/** The Node that goes into the .deb, the .rpm and the tarball. It must run on machines that have no Node. */
import { spawnSync } from "node:child_process";
import { existsSync, realpathSync, statSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { Missing, requireProgram, run } from "./tools.js";

/** A package of the system, by its names in the two families. */
interface SystemPackage {
  readonly deb: string;
  readonly rpm: string;
  readonly libraries: RegExp;
}

/** The libraries of glibc and GCC. */
const SYSTEM_PACKAGES: readonly SystemPackage[] = [
  {
    deb: "libc6",
    rpm: "glibc",
    libraries: /^(linux-(vdso|gate)|ld-linux|ld64|lib(c|m|dl|pthread|rt|util|resolv)\.so)/,
  },
  { deb: "libstdc++6", rpm: "libstdc++", libraries: /^libstdc\+\+\.so/ },
  { deb: "libgcc-s1", rpm: "libgcc", libraries: /^libgcc_s\.so/ },
  { deb: "libatomic1", rpm: "libatomic", libraries: /^libatomic\.so/ },
];

/** From Node's release schedule. Later versions are not known to have ended. */
const END_OF_LIFE: Readonly<Record<number, string>> = {
  20: "2026-04-30",
  21: "2024-06-01",
  22: "2027-04-30",
  23: "2025-06-01",
  24: "2028-04-30",
  25: "2026-06-01",
  26: "2029-04-30",
};

const REMEDY =
  "Unpack a current Node from https://nodejs.org, and pass its bin/node with --runtime.";

export interface Runtime {
  readonly path: string;
  readonly version: string;
  readonly licence: string;
  /** The packages of its libraries. */
  readonly depends: readonly SystemPackage[];
}

/** Takes the program, or the directory that has it in `bin`. Throws Missing if it is unfit. */
export function checkRuntime(given: string, givenLicence: string | undefined): Runtime {
  const program = statSync(given, { throwIfNoEntry: false })?.isDirectory()
    ? join(given, "bin/node")
    : given;
  const facts =
    "[process.versions.node, process.platform, process.arch, process.execPath].join('\\n')";
  const { stdout } = spawnSync(program, ["--print", facts], { encoding: "utf8" });
  const [version = "", platform, arch, execPath] = (stdout ?? "").trim().split("\n");
  if (execPath === undefined)
    throw new Missing(`${given} does not run as Node on this machine. ${REMEDY}`);
  const path = realpathSync(execPath);
  const [major = 0, minor = 0] = version.split(".").map(Number);
  if (!(major > 22 || (major === 22 && minor >= 3) || (major === 20 && minor >= 19))) {
    throw new Missing(
      `${given} is Node ${version}, and the sidecar needs 20.19 to 20.x, or 22.3 or later. ${REMEDY}`,
    );
  }
  // The native part of lmdb is the one that was installed for this machine.
  if (platform !== "linux" || arch !== process.arch) {
    throw new Missing("They are made on Linux, for the processor of that machine. Pack there.");
  }
  const depends = packagesFor(path);
  return { path, version, depends, licence: findLicence(path, givenLicence) };
}

function packagesFor(path: string): SystemPackage[] {
  requireProgram("ldd", "libc-bin");
  const lines = run("ldd", path).trim().split("\n");
  const libraries = lines.map((line) => basename(line.trim().split(" ")[0] ?? ""));
  const packageOf = (library: string): SystemPackage | undefined =>
    SYSTEM_PACKAGES.find((each) => each.libraries.test(library));
  const others = libraries.filter((library) => packageOf(library) === undefined);
  if (others.length === 0) return [...new Set(libraries.flatMap((each) => packageOf(each) ?? []))];
  throw new Missing(
    `${path} needs libraries that other machines lack: ${others.join(", ")}. ${REMEDY}`,
  );
}

function findLicence(path: string, given: string | undefined): string {
  const places = [
    "../LICENSE",
    "../share/doc/node/LICENSE",
    "../share/doc/nodejs/LICENSE",
    "../share/doc/nodejs/copyright",
    "LICENSE",
  ];
  const found = (given ? [given] : places.map((place) => join(dirname(path), place))).find(
    existsSync,
  );
  if (found) return found;
  throw new Missing(
    `Cannot find the licence of ${path}. Pass its LICENSE file with --runtime-license.`,
  );
}

/** The warning for a Node that gets no security updates any more. */
export function endOfLifeWarning(version: string, now: Date): string | undefined {
  const end = END_OF_LIFE[Number.parseInt(version)];
  if (end === undefined || now <= new Date(end)) return undefined;
  return `Warning: Node ${version} is past its end of life (${end}) and gets no security updates. ${REMEDY}`;
}
