/** Runs Maven. Tests call it in `oneAtATime`, because two runs can damage what both download. */
import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { QUICK_JVM, writeFiles } from "@session-mesh/rig";

export const DEPENDENCY_PLUGIN = "org.apache.maven.plugins:maven-dependency-plugin:3.8.1";

export async function runMaven(cwd: string, ...words: string[]): Promise<void> {
  const env = { ...process.env, MAVEN_OPTS: QUICK_JVM.join(" ") };
  await promisify(execFile)("mvn", ["-B", "-q", ...words], { cwd, env }).catch((error) => {
    throw new Error(`Maven has failed:\n${error.stdout}${error.stderr}`);
  });
}

/** `dependency` is GROUP:ARTIFACT or GROUP:ARTIFACT:VERSION. */
export function dependencyXml(dependency: string): string {
  const [group, artifact, number] = dependency.split(":");
  const pinned = number ? `<version>${number}</version>` : "";
  return `<dependency><groupId>${group}</groupId><artifactId>${artifact}</artifactId>${pinned}</dependency>`;
}

/** Puts these libraries, and those that they depend on, into the folder `lib` of `folder`. */
export async function fetchLibraries(folder: string, libraries: readonly string[]): Promise<void> {
  writeFiles(folder, {
    "pom.xml": `<project><modelVersion>4.0.0</modelVersion><groupId>shop</groupId><artifactId>shop</artifactId>
      <version>1</version><dependencies>${libraries.map(dependencyXml).join("")}</dependencies></project>`,
  });
  await runMaven(folder, `${DEPENDENCY_PLUGIN}:copy-dependencies`, "-DoutputDirectory=lib");
}
