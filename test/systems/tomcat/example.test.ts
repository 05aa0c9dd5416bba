/** Builds examples/tomcat, and the lines of the guide to the collections, as readers do. */
import { execFile, spawnSync } from "node:child_process";
import { cpSync, existsSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { homedir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { beforeAll, describe, expect, test } from "vitest";
import { tempFolder } from "../../kit/index.js";
import { oneAtATime } from "../../kit/runner/one-at-a-time.js";
import { mavenRepository } from "../../kit/sites/spring-boot/build.js";
import { ROOT } from "../../kit/sources.js";

const GRADLE = join(homedir(), ".cache/session-mesh/gradle/bin/gradle");
const GUIDE = readFileSync(join(ROOT, "docs/guides/JAVA-COLLECTIONS.md"), "utf8");
const { version } = JSON.parse(readFileSync(join(ROOT, "package.json"), "utf8"));
const LIBRARY = `session-mesh-collections-${version}`;

const hasMaven = !spawnSync("mvn", ["-v"]).error;
if (!hasMaven) process.stderr.write("The example's WAR is not built: mvn is missing\n");
const hasGradle = existsSync(GRADLE);
if (!hasGradle) process.stderr.write(`Gradle's lines are not built: ${GRADLE} is missing\n`);

describe.skipIf(!hasMaven)("with the Maven repository of a package", { timeout: 600_000 }, () => {
  let repository: string;
  beforeAll(async () => void (repository = await mavenRepository()), 600_000);

  /** A copy of the example's sources, two levels below the repository as in a clone. */
  function newProject(): string {
    const clone = tempFolder();
    symlinkSync(repository, join(clone, `session-mesh-${version}-maven`));
    const project = join(clone, "examples/tomcat");
    for (const name of ["pom.xml", "src"])
      cpSync(join(ROOT, "examples/tomcat", name), join(project, name), { recursive: true });
    return project;
  }

  function linesOfGuide(language: string): string {
    const block = GUIDE.split(`\`\`\`${language}\n`)[1]!.split("```")[0]!;
    return block.replace("/usr/lib/session-mesh/maven", repository);
  }

  async function outputOf(script: string, cwd: string): Promise<string> {
    const run = () => promisify(execFile)("sh", ["-ec", script], { cwd });
    let output = "";
    await oneAtATime("maven", async () => void (output = (await run()).stdout));
    return output;
  }

  test("Maven builds the example's WAR, with a version for `status`", async () => {
    const script = `mvn -B -q package -Drevision=2 >&2
      jar tf target/shop.war; jar xf target/shop.war META-INF; cat META-INF/MANIFEST.MF`;
    const output = await outputOf(script, newProject());
    expect(output).toContain("WEB-INF/classes/shop/FrontPage.class");
    expect(output.match(/WEB-INF\/lib\/.+/g)).toEqual([`WEB-INF/lib/${LIBRARY}.jar`]);
    expect(output).toMatch(/^Implementation-Version: 2\r$/m);
  });

  test("the guide's lines for Maven put the jar into a WAR", async () => {
    const cwd = newProject();
    const pom = readFileSync(join(cwd, "pom.xml"), "utf8");
    const [servletApi] = /<dependency>\s*<groupId>jakarta[^]*?<\/dependency>/.exec(pom)!;
    const lines = linesOfGuide("xml").replace("</dependencies>", `${servletApi}$&`);
    writeFileSync(join(cwd, "pom.xml"), pom.replace(/<repositories>[^]*<\/dependencies>/, lines));
    const output = await outputOf("mvn -B -q package >&2; jar tf target/shop.war", cwd);
    expect(output).toContain(`WEB-INF/lib/${LIBRARY}.jar`);
  });

  test.skipIf(!hasGradle)("the guide's lines for Gradle put the jar into a WAR", async () => {
    const cwd = newProject();
    const servletApi =
      'dependencies { compileOnly(files("/usr/share/java/tomcat10-servlet-api.jar")) }';
    const script = ["plugins { war }", linesOfGuide("kotlin"), servletApi].join("\n");
    writeFileSync(join(cwd, "build.gradle.kts"), script);
    const build = `'${GRADLE}' --no-daemon --quiet --gradle-user-home home war >&2`;
    const output = await outputOf(`${build}; jar tf build/libs/*.war`, cwd);
    expect(output).toContain(`WEB-INF/lib/${LIBRARY}.jar`);
  });

  test("the jar has its sources and its Javadoc beside it", async () => {
    const cwd = join(repository, "example/sessionmesh/session-mesh-collections", version);
    const output = await outputOf(`for end in sources javadoc; do jar tf *-$end.jar; done`, cwd);
    for (const ending of ["java", "html"])
      expect(output).toContain(`sessionmesh/collections/MeshCollections.${ending}`);
  });
});
