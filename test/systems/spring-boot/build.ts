/** Builds examples/spring-boot, and variants of it, with Maven and the folder that `pack` writes. */
import { execFile, execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import {
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { homedir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { writeMavenRepository } from "../../../scripts/maven.js";
import { scratchDirectory } from "../../kit/folders.js";
import { oneAtATime } from "../../kit/one-at-a-time.js";
import { IS_EXHAUSTIVE } from "../../kit/repetition.js";
import { ROOT } from "../../kit/sources.js";

export const BOOT_3 = "3.5.16";
export const BOOT_4 = "4.2.0";

/** For what differs little between the two. `npm run test:all` repeats it on both. */
export const BOOTS = IS_EXHAUSTIVE ? [BOOT_3, BOOT_4] : [BOOT_4];

/** A program that runs for seconds is done before the JVM's best code would be. */
export const QUICK_JVM = ["-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"];

const MODULES = ["packages/tomcat", "packages/spring-boot-starter"];
const EXAMPLE = join(ROOT, "examples/spring-boot");
const { version } = JSON.parse(readFileSync(join(ROOT, "package.json"), "utf8"));

/** How a build differs from the example. */
export interface Variant {
  /** Further dependencies, as GROUP:ARTIFACT or GROUP:ARTIFACT:VERSION. */
  readonly dependencies?: readonly string[];
  /** Folders of variants/ that are added to src/main. */
  readonly sources?: readonly string[];
  /** Leaves out the shop's pages and its login. */
  readonly isBare?: boolean;
  readonly editPom?: (pom: string) => string;
}

export const starter = (name: string): string =>
  `org.springframework.boot:spring-boot-starter-${name}`;

/** The folder that `pack` writes. It is built again when one of its sources has changed. */
async function repository(): Promise<string> {
  const manager = join(ROOT, "packages/tomcat/dist/jars/session-mesh-tomcat10.jar");
  const hash = createHash("sha256").update(readFileSync(manager));
  for (const module of MODULES) {
    const sources = join(ROOT, module, "src/main");
    const files = readdirSync(sources, { recursive: true, encoding: "utf8" }).sort();
    for (const file of [...files, "../../pom.xml"].map((name) => join(sources, name))) {
      if (statSync(file).isFile()) hash.update(readFileSync(file));
    }
  }
  const fetched = join(homedir(), ".m2/repository/example/sessionmesh");
  const folder = join(fetched, hash.digest("hex"));
  await oneAtATime("maven", () => {
    if (existsSync(folder)) return;
    // Maven never fetches a release again, so it would use an earlier build.
    rmSync(fetched, { recursive: true, force: true });
    const problem = writeMavenRepository(`${folder}-draft`, version);
    if (problem) throw new Error(problem);
    renameSync(`${folder}-draft`, folder);
  });
  return folder;
}

export class Builder {
  readonly #scratch = scratchDirectory();
  #count = 0;

  /** Returns the path of the executable jar. */
  async build(boot: string, variant: Variant = {}): Promise<string> {
    const { dependencies = [], sources = [], isBare, editPom = (pom) => pom } = variant;
    const [from, link] = [
      await repository(),
      join(this.#scratch.path, `session-mesh-${version}-maven`),
    ];
    if (!existsSync(link)) symlinkSync(from, link);
    const project = join(this.#scratch.path, "examples", String(this.#count++));
    const filter = (path: string) => !(isBare && /(Pages|Cart)\.java$/.test(path));
    cpSync(join(EXAMPLE, "src"), join(project, "src"), { recursive: true, filter });
    for (const name of sources) {
      const folder = join(ROOT, "test/systems/spring-boot/variants", name);
      cpSync(folder, join(project, "src/main"), { recursive: true });
    }
    let pom = readFileSync(join(EXAMPLE, "pom.xml"), "utf8")
      .replace(BOOT_4, boot)
      .replace("</dependencies>", () => `${dependencies.map(toXml).join("")}</dependencies>`);
    if (sources.includes("delta")) pom = addDeltaManager(pom);
    if (isBare) pom = pom.replaceAll(/<dependency>\s*\S+\s*\S+-(security|thymeleaf)\S+\s*\S+/g, "");
    writeFileSync(join(project, "pom.xml"), editPom(pom));
    await buildWithMaven(project);
    return join(project, "target/shop.jar");
  }

  /** A copy of an executable jar that has the starter and the Manager of an earlier commit. */
  async withRelease(jar: string, commit: string): Promise<string> {
    const cwd = join(this.#scratch.path, commit);
    mkdirSync(cwd);
    const archive = ["archive", "-o", join(cwd, "all.tar"), commit, "pom.xml", ...MODULES];
    execFileSync("git", archive, { cwd: ROOT });
    execFileSync("tar", ["-xf", "all.tar"], { cwd });
    await buildWithMaven(cwd);
    const libraries = MODULES.map((module) => {
      const built = readdirSync(join(cwd, module, "target")).find((name) => name.endsWith(".jar"))!;
      const library = `BOOT-INF/lib/${built.replace(/\d.*/, version)}.jar`;
      cpSync(join(cwd, module, "target", built), join(cwd, library));
      return library;
    });
    cpSync(jar, join(cwd, "shop.jar"));
    execFileSync("jar", ["-0uf", "shop.jar", ...libraries], { cwd });
    return join(cwd, "shop.jar");
  }

  close(): void {
    this.#scratch.remove();
  }
}

async function buildWithMaven(cwd: string): Promise<void> {
  const words = ["--batch-mode", "--quiet", "--strict-checksums", "-Dmaven.test.skip", "package"];
  const env = { ...process.env, MAVEN_OPTS: QUICK_JVM.join(" ") };
  // Two runs of Maven 3.8 can damage what both download.
  const maven = () => promisify(execFile)("mvn", words, { cwd, env });
  await oneAtATime("maven", maven).catch((error) => {
    throw new Error(`Maven has failed:\n${error.stdout}${error.stderr}`);
  });
}

function toXml(dependency: string): string {
  const [group, artifact, number] = dependency.split(":");
  const pinned = number ? `<version>${number}</version>` : "";
  return `<dependency><groupId>${group}</groupId><artifactId>${artifact}</artifactId>${pinned}</dependency>`;
}

/** Boot's Tomcat comes without clustering, so this takes Debian's jars. Returns the new POM. */
function addDeltaManager(pom: string): string {
  const jars = ["catalina-ha", "tribes"].map((name) =>
    toXml(`debian:${name}:1`).replace(
      "</dependency>",
      `<scope>system</scope><systemPath>/usr/share/java/tomcat10-${name}.jar</systemPath>$&`,
    ),
  );
  const included = "<configuration><includeSystemScope>true</includeSystemScope></configuration>";
  return pom.replace("</dependencies>", `${jars.join("")}$&`).replace("</plugin>", `${included}$&`);
}
