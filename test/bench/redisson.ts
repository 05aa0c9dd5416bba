/** Redisson's session manager for Tomcat 10, from Maven Central. */
import { execFile } from "node:child_process";
import { existsSync } from "node:fs";
import { mkdir, readdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { promisify } from "node:util";

/** Benchmarks names it. */
export const REDISSON_VERSION = "3.52.0";
const MAVEN_COPY = "org.apache.maven.plugins:maven-dependency-plugin:3.8.1:copy-dependencies";
const POM = `<project>
  <modelVersion>4.0.0</modelVersion>
  <groupId>bench</groupId><artifactId>redisson</artifactId><version>1</version>
  <dependencies><dependency>
    <groupId>org.redisson</groupId><artifactId>redisson-tomcat-10</artifactId>
    <version>${REDISSON_VERSION}</version>
  </dependency></dependencies>
</project>
`;

const run = promisify(execFile);

/** The manager, and the libraries that it depends on. */
export async function redissonJars(folder: string): Promise<string[]> {
  const lib = join(folder, "lib");
  if (!existsSync(join(folder, "complete"))) {
    await mkdir(folder, { recursive: true });
    await writeFile(join(folder, "pom.xml"), POM);
    const settings = ["-DincludeScope=runtime", `-DoutputDirectory=${lib}`];
    await run("mvn", ["--batch-mode", "--quiet", MAVEN_COPY, ...settings], { cwd: folder }).catch(
      ({ message, stdout }) => Promise.reject(new Error(`${message}\n${stdout}`)),
    );
    await writeFile(join(folder, "complete"), "");
  }
  return (await readdir(lib)).map((name) => join(lib, name));
}
