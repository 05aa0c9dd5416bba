/** Compiles and packs Java applications. */
import { execFileSync } from "node:child_process";
import { readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { scratchDirectory, writeFiles } from "../folders.js";

/** A program that runs for seconds is done before the JVM's best code would be. */
export const QUICK_JVM: readonly string[] = ["-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"];

/** With little memory too, because many Tomcats share one machine. */
export const SMALL_JVM: readonly string[] = [...QUICK_JVM, "-Xmx192m"];

interface Compilation {
  /** Folders. A file of a later one replaces an earlier file of the same path. */
  readonly sources: readonly string[];
  readonly classPath: readonly string[];
  readonly flags?: readonly string[];
  /** For Tomcat 9, which has the old names of the servlet packages. */
  readonly isJavax?: boolean;
}

/** Runs `javac` or `jar`. Throws with its output. */
export function runJdkTool(tool: string, words: readonly string[], cwd?: string): void {
  execFileSync(tool, [...QUICK_JVM.map((flag) => `-J${flag}`), ...words], { cwd, stdio: "pipe" });
}

export function compileJava(
  into: string,
  { sources, classPath, flags = [], isJavax }: Compilation,
): void {
  const files: Record<string, string> = {};
  for (const folder of sources) {
    for (const name of readdirSync(folder, { recursive: true, encoding: "utf8" })) {
      if (!name.endsWith(".java")) continue;
      const text = readFileSync(join(folder, name), "utf8");
      files[name] = isJavax ? text.replaceAll("jakarta.", "javax.") : text;
    }
  }
  const { path, remove } = scratchDirectory();
  try {
    writeFiles(path, files);
    runJdkTool(
      "javac",
      [...flags, "-cp", classPath.join(":"), "-d", into, ...Object.keys(files)],
      path,
    );
  } finally {
    remove();
  }
}

/** Packs a folder as a jar or a WAR, and returns that file. `version` goes into its manifest. */
export function packJar(folder: string, file: string, version?: string): string {
  const manifest = version === undefined ? [] : ["--manifest", `${file}.mf`];
  if (version !== undefined) writeFileSync(`${file}.mf`, `Implementation-Version: ${version}\n`);
  runJdkTool("jar", ["--create", "--file", file, ...manifest, "-C", folder, "."]);
  rmSync(`${file}.mf`, { force: true });
  return file;
}
