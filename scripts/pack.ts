/**
 * `npm run pack`: writes every package that this machine can build, and names the others with what
 * they lack. That is a failure only for a package which the command line asked for.
 */
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { parseArgs } from "node:util";
import { TomcatJarError } from "../packages/tomcat/src/compile-jar.js";
import { buildJars } from "../packages/tomcat/src/place-jars.js";
import { DEBIAN_ARCHITECTURE, writeDeb } from "./deb.js";
import { writeMavenRepository } from "./maven.js";
import { buildPortableLmdb } from "./portable-lmdb.js";
import { RPM_ARCHITECTURE, writeRpm } from "./rpm.js";
import { checkRuntime, endOfLifeWarning, type Runtime } from "./runtime.js";
import { type Standalone, writeTarball } from "./standalone.js";
import { Missing, ROOT, run } from "./tools.js";

const USAGE = `Usage: npm run pack -- [OPTIONS]

  --runtime PATH          the Node for the .deb, .rpm and tarball; default: the running one
  --runtime-license FILE  its licence, if that is not beside it
  --only NAMES            some of library,sidecar,maven,deb,rpm,tarball
  --portable              compile lmdb for glibc 2.28 (RHEL 8); needs micromamba
  --gzip LEVEL            from 1 (fast) to 9 (small); default: 6
  --out DIRECTORY         where to write; default: the root of the clone`;

const SIDECAR = join(ROOT, "apps/cli/dist/package");

const { version } = JSON.parse(readFileSync(join(ROOT, "package.json"), "utf8")) as {
  version: string;
};

const FILES = {
  library: `session-mesh-${version}.tgz`,
  sidecar: `session-mesh-cli-${version}.tgz`,
  maven: `session-mesh-${version}-maven`,
  deb: `session-mesh_${version}_${DEBIAN_ARCHITECTURE}.deb`,
  rpm: `session-mesh-${version}-1.${RPM_ARCHITECTURE}.rpm`,
  tarball: `session-mesh-${version}-linux-${process.arch}.tar.gz`,
};

const STANDALONE = { deb: writeDeb, rpm: writeRpm, tarball: writeTarball };

type Name = keyof typeof FILES;

const options = readOptions();
const names = (options.only?.split(",") ?? Object.keys(FILES)) as Name[];
if (!names.every((name) => Object.hasOwn(FILES, name))) refuse("--only has an unknown name.");
const gzipLevel = options.gzip ?? "6";
if (!/^[1-9]$/.test(gzipLevel)) refuse("--gzip takes a level from 1 to 9.");
const out = options.out ? fromCaller(options.out) : ROOT;
mkdirSync(out, { recursive: true });

const hasSidecar = names.some((name) => name !== "library");
const noJars = hasSidecar ? await buildSidecar() : undefined;
const warnings = new Set<string>();
let mavenStage: string | undefined;
let lmdb: string | undefined;
for (const name of names) {
  const file = join(out, FILES[name]);
  // An earlier file would pass for this run's.
  rmSync(file, { recursive: true, force: true });
  try {
    const needs = write(name, file);
    const size = name === "maven" ? "/" : `  ${(statSync(file).size / 1e6).toFixed(1)} MB`;
    process.stdout.write(`${FILES[name]}${size}${needs ? `, needs ${needs}` : ""}\n`);
  } catch (error) {
    if (!(error instanceof Missing)) throw error;
    process.stderr.write(`Not built: ${FILES[name]}. ${error.message}\n`);
    if (options.only ?? options.runtime ?? options.portable) process.exitCode = 1;
  }
}
for (const warning of warnings) process.stderr.write(`${warning}\n`);

/** Returns what the package needs of a machine, if it has native code. */
function write(name: Name, file: string): string | undefined {
  if (name === "library") {
    run(process.execPath, "scripts/library-package.js");
    run("npm", "pack", join(ROOT, "packages/session-mesh/dist/package"), "--pack-destination", out);
  } else if (name === "sidecar") {
    run("npm", "pack", SIDECAR, "--pack-destination", out);
    if (noJars)
      warnings.add(`Warning: ${FILES.sidecar} compiles the jars when they are needed. ${noJars}`);
  } else if (name === "maven") {
    cpSync(mavenRepository(), file, { recursive: true });
  } else {
    return `glibc 2.${writeStandalone(file, STANDALONE[name])}`;
  }
  return undefined;
}

/** Builds the folder once for all packages that carry it. */
function mavenRepository(): string {
  if (noJars) throw new Missing(noJars);
  if (mavenStage) return mavenStage;
  mavenStage = join(newStage(), "maven");
  const noStarter = writeMavenRepository(mavenStage, version);
  if (noStarter) warnings.add(`Not built: the starter for Spring Boot. ${noStarter}`);
  return mavenStage;
}

function writeStandalone(
  file: string,
  archive: (file: string, parts: Standalone) => number,
): number {
  const licence = options["runtime-license"];
  const path = options.runtime ? fromCaller(options.runtime) : process.execPath;
  const runtime = checkAll(path, licence && fromCaller(licence));
  const warning = endOfLifeWarning(runtime.version, new Date());
  if (warning) warnings.add(warning);
  if (options.portable) lmdb ??= buildPortableLmdb(runtime, newStage());
  const [maven, stage] = [mavenRepository(), newStage()];
  return archive(file, { version, runtime, sidecar: SIDECAR, lmdb, maven, stage, gzipLevel });
}

/** An empty folder that lasts as long as this process. */
function newStage(): string {
  const stage = mkdtempSync(join(tmpdir(), "session-mesh-pack-"));
  process.once("exit", () => rmSync(stage, { recursive: true, force: true }));
  return stage;
}

/** Names all that is missing at once. */
function checkAll(path: string, licence: string | undefined): Runtime {
  try {
    const runtime = checkRuntime(path, licence);
    if (!noJars) return runtime;
  } catch (error) {
    if (!noJars || !(error instanceof Missing)) throw error;
    throw new Missing(`${noJars} ${error.message}`);
  }
  throw new Missing(noJars);
}

/** Returns why the jars are missing, if they are. */
async function buildSidecar(): Promise<string | undefined> {
  let problem: string | undefined;
  try {
    // The build's cache does not know whether Java was there, so the jars are made anew.
    await buildJars();
  } catch (error) {
    if (!(error instanceof TomcatJarError)) throw error;
    problem = `The jars for Tomcat cannot be built. ${error.message}`;
  }
  run(process.execPath, "scripts/bundle-sidecar.js", ...(problem ? ["--no-jars"] : []));
  return problem;
}

function readOptions() {
  const text = { type: "string" } as const;
  const flag = { type: "boolean" } as const;
  const known = { runtime: text, "runtime-license": text, only: text, gzip: text, out: text };
  try {
    const { values } = parseArgs({ options: { ...known, portable: flag, help: flag } });
    if (!values.help) return values;
  } catch (error) {
    refuse((error as Error).message);
  }
  process.stdout.write(`${USAGE}\n`);
  process.exit(0);
}

/** npm runs scripts in the root, wherever it was called. */
function fromCaller(path: string): string {
  return resolve(process.env["INIT_CWD"] ?? "", path);
}

function refuse(problem: string): never {
  process.stderr.write(`${problem}\n\n${USAGE}\n`);
  process.exit(2);
}
