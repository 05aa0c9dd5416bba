/**
 * Makes one jar of the Java sources, for one line of Tomcat, with the compiler of this machine.
 *
 * The sources name no servlet type (Tomcat 9 has them in `javax`, 10.1 in `jakarta`), so they are
 * compiled as they are against either, for Java 8: Tomcat 9 runs on that, and what is compiled against
 * 10.1 comes out byte for byte the same.
 */
import { spawnSync } from "node:child_process";
import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { jarMessage } from "./errors.js";

/** The releases that the manager is made for. Tomcat 11 uses the jar of 10.1. */
export const TOMCATS = ["9", "10"] as const;

/** 9, or 10 for 10.1. */
export type TomcatLine = (typeof TOMCATS)[number];

/** A jar could not be made; the text says what is missing and how to get it. Nothing was written. */
export class TomcatJarError extends Error {
  override readonly name: string = "TomcatJarError";
}

const PACKAGE = join(dirname(fileURLToPath(import.meta.url)), "..");
const SOURCES = join(PACKAGE, "src/main/java");
const COLLECTIONS = join(PACKAGE, "collections/src/main/java");

/** A compiler that runs for seconds is done before the JVM's best code would be. */
const QUICK_START = ["-J-XX:TieredStopAtLevel=1", "-J-XX:+UseSerialGC"];

/** The jars of a Tomcat line where Debian's packages put them; empty where there are none. */
export function tomcatLibraries(line: TomcatLine): readonly string[] {
  // Each is there twice, once with its version: that name is left out.
  return jarsIn("/usr/share/java", new RegExp(`^tomcat${line}-[a-z-]+\\.jar$`));
}

/** The jars of an unpacked Tomcat, by its `lib` directory; one that is needed lies in `bin`. */
export function librariesOf(lib: string): readonly string[] {
  return [...jarsIn(lib, /\.jar$/), ...jarsIn(join(lib, "../bin"), /^tomcat-juli\.jar$/)];
}

function jarsIn(directory: string, pattern: RegExp): readonly string[] {
  if (!existsSync(directory)) return [];
  const names = readdirSync(directory).filter((name) => pattern.test(name));
  return names.map((name) => join(directory, name));
}

/**
 * Writes a jar made of the sources to `file`, compiled against the jars in `libraries`.
 * Throws {@link TomcatJarError} where the JDK or Tomcat is missing, or the compiler has complaints.
 */
export function compileJar(
  file: string,
  libraries: readonly string[],
  sources: string = SOURCES,
): void {
  if (libraries.length === 0) {
    throw new TomcatJarError(jarMessage("SM_JAR_NO_TOMCAT", {}));
  }
  writeJar(file, "session-mesh for Tomcat", (classes) => compile(sources, classes, libraries));
}

/** The jar that goes into an application, and its sources and Javadoc. */
export const COLLECTIONS_JARS = {
  classes: "session-mesh-collections.jar",
  sources: "session-mesh-collections-sources.jar",
  javadoc: "session-mesh-collections-javadoc.jar",
} as const;

/** Writes {@link COLLECTIONS_JARS} into a directory. They need no Tomcat. */
export function compileCollections(directory: string): void {
  const write = (name: string, fill: (content: string) => void): void =>
    writeJar(join(directory, name), "session-mesh collections", fill);
  write(COLLECTIONS_JARS.classes, (to) => compile(COLLECTIONS, to, []));
  write(COLLECTIONS_JARS.sources, (to) => cpSync(COLLECTIONS, to, { recursive: true }));
  write(COLLECTIONS_JARS.javadoc, (to) => {
    const options = ["-quiet", "-notimestamp", "-noindex", "-encoding", "UTF-8", "-d", to];
    run("javadoc", [...QUICK_START, ...options, ...javaSources(COLLECTIONS)]);
  });
}

function compile(sources: string, classes: string, libraries: readonly string[]): void {
  const options = ["--release", "8", "-encoding", "UTF-8", "-Xlint:-options", "-d", classes];
  const path = [classes, ...libraries].join(":");
  run("javac", [...QUICK_START, ...options, "-cp", path, ...javaSources(sources)]);
}

/** `fill` writes the jar's content into the folder that it gets. */
function writeJar(file: string, title: string, fill: (content: string) => void): void {
  const scratch = mkdtempSync(join(tmpdir(), "session-mesh-tomcat-"));
  const [content, manifest] = [join(scratch, "content"), join(scratch, "MANIFEST.MF")];
  try {
    fill(content);
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(manifest, manifestText(title));
    const options = ["--create", "--file", file, "--manifest", manifest];
    run("jar", [...QUICK_START, ...options, "-C", content, "."]);
  } finally {
    rmSync(scratch, { recursive: true, force: true });
  }
}

/** Throws {@link TomcatJarError} if there is no compiler. */
export function requireJdk(): void {
  run("javac", ["-version"]);
}

function manifestText(title: string): string {
  const { version } = JSON.parse(readFileSync(join(PACKAGE, "package.json"), "utf8"));
  return `Implementation-Title: ${title}\nImplementation-Version: ${version}\n`;
}

function javaSources(directory: string): readonly string[] {
  return readdirSync(directory, { recursive: true, encoding: "utf8" })
    .filter((name) => name.endsWith(".java"))
    .map((name) => join(directory, name));
}

function run(program: string, options: readonly string[]): void {
  // Java reads file names in the locale's encoding, which in many containers is ASCII.
  const env = { ...process.env, LC_ALL: "C.UTF-8" };
  const { error, status, stderr } = spawnSync(program, options, { encoding: "utf8", env });
  if (error) {
    throw new TomcatJarError(jarMessage("SM_JAR_NO_JDK", { program }));
  }
  if (status !== 0)
    throw new TomcatJarError(`${jarMessage("SM_JAR_COMPILE", { program })}\n${stderr}`);
}
