/** Builds examples/spring-boot, and variants of it, with Maven and the folder that `pack` writes. */
import { execFileSync } from "node:child_process";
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
import { scratchDirectory } from "@session-mesh/rig";
import { writeMavenRepository } from "../../../../scripts/maven.js";
import { oneAtATime } from "../../runner/one-at-a-time.js";
import { IS_EXHAUSTIVE } from "../../runner/repetition.js";
import { ROOT } from "../../sources.js";
import { PACKAGES } from "../../packed/packing.js";
import { dependencyXml, runMaven } from "../maven.js";

export const BOOT_3 = "3.5.16";
export const BOOT_4 = "4.2.0";

/** For what differs little between the two. `.ci/run spring` repeats it on both. */
export const BOOTS = IS_EXHAUSTIVE ? [BOOT_3, BOOT_4] : [BOOT_4];

const MODULES = ["packages/tomcat", "packages/spring-boot-starter"];
const PACKAGE = ["--strict-checksums", "-Dmaven.test.skip", "package"];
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

/** Covers the content of these files and folders, wherever they are. */
function hashOf(...paths: string[]): string {
  const hash = createHash("sha256");
  for (const path of paths) {
    if (statSync(path).isFile()) hash.update(readFileSync(path));
    else for (const name of readdirSync(path).sort()) hash.update(name + hashOf(join(path, name)));
  }
  return hash.digest("hex");
}

/** The folder that `pack` writes. It is built again when one of its sources has changed. */
export async function mavenRepository(): Promise<string> {
  // The jar itself differs after each build, because it holds the time.
  const builders = ["packages/tomcat/src/compile-jar.ts", "scripts/maven.ts", "pom.xml"];
  const sources = [...MODULES, "packages/tomcat/collections"].flatMap((module) =>
    ["src/main", "pom.xml"].map((name) => join(ROOT, module, name)),
  );
  const fetched = join(homedir(), ".m2/repository/example/sessionmesh");
  const folder = join(fetched, hashOf(...builders.map((path) => join(ROOT, path)), ...sources));
  await oneAtATime("maven", () => {
    if (existsSync(folder)) return;
    // Maven never fetches a release again, so it would use an earlier build.
    rmSync(fetched, { recursive: true, force: true });
    const draft = `${folder}-draft`;
    if (PACKAGES) {
      cpSync(join(PACKAGES, `session-mesh-${version}-maven`), draft, { recursive: true });
    } else {
      const problem = writeMavenRepository(draft, version);
      if (problem) throw new Error(problem);
    }
    renameSync(draft, folder);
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
      await mavenRepository(),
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
      .replace(
        "</dependencies>",
        () => `${dependencies.map(dependencyXml).join("")}</dependencies>`,
      );
    if (sources.includes("delta")) pom = addDeltaManager(pom);
    if (isBare) pom = pom.replaceAll(/<dependency>\s*\S+\s*\S+-(security|thymeleaf)\S+\s*\S+/g, "");
    writeFileSync(join(project, "pom.xml"), editPom(pom));
    await buildOnce(project, join(`${from}-builds`, hashOf(project)));
    return join(project, "target/shop.jar");
  }

  /** A copy of an executable jar that has the starter and the Manager of an earlier commit. */
  async withRelease(jar: string, commit: string): Promise<string> {
    const cwd = join(this.#scratch.path, commit);
    mkdirSync(cwd);
    const archive = ["archive", "-o", join(cwd, "all.tar"), commit, "pom.xml", ...MODULES];
    execFileSync("git", archive, { cwd: ROOT });
    execFileSync("tar", ["-xf", "all.tar"], { cwd });
    await oneAtATime("maven", () => runMaven(cwd, ...PACKAGE));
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

/** Equal variants share the build in `kept`, which is removed with the repository that it used. */
function buildOnce(project: string, kept: string): Promise<void> {
  const target = join(project, "target");
  return oneAtATime("maven", async () => {
    if (existsSync(kept)) return cpSync(kept, target, { recursive: true });
    await runMaven(project, ...PACKAGE);
    cpSync(target, `${kept}-draft`, { recursive: true });
    renameSync(`${kept}-draft`, kept);
  });
}

/** Boot's Tomcat comes without clustering, so this takes Debian's jars. Returns the new POM. */
function addDeltaManager(pom: string): string {
  const jars = ["catalina-ha", "tribes"].map((name) =>
    dependencyXml(`debian:${name}:1`).replace(
      "</dependency>",
      `<scope>system</scope><systemPath>/usr/share/java/tomcat10-${name}.jar</systemPath>$&`,
    ),
  );
  const included = "<configuration><includeSystemScope>true</includeSystemScope></configuration>";
  return pom.replace("</dependencies>", `${jars.join("")}$&`).replace("</plugin>", `${included}$&`);
}
