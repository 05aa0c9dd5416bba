/** The jars: what `session-mesh tomcat-jar` writes, and that one source gives the same for either Tomcat. */
import { spawnSync } from "node:child_process";
import { mkdtempSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test, vi } from "vitest";
import {
  compileJar,
  librariesOf,
  TOMCATS,
  TomcatJarError,
  tomcatLibraries,
} from "@session-mesh/tomcat";
import { sharedFolder } from "../../kit/runner/shared-setup.js";
import { ROOT } from "../../kit/sources.js";
import { missingFor } from "../../kit/sites/tomcats.js";

const missing = missingFor("9") ?? missingFor("10");
if (missing !== undefined) process.stderr.write(`the jars for Tomcat are not made: ${missing}\n`);

const directory = sharedFolder();

describe.skipIf(missing !== undefined)("the jars", { timeout: 120_000 }, () => {
  test("are byte for byte the same classes for Tomcat 9 and 10.1, and run on Java 8", () => {
    const [nine, ten] = TOMCATS.map((version) => {
      const file = join(directory, `${version}.jar`);
      compileJar(file, tomcatLibraries(version));
      return classesOf(file);
    }) as [Map<string, Buffer>, Map<string, Buffer>];
    expect(nine.size).toBeGreaterThan(10);
    expect([...ten.keys()]).toEqual([...nine.keys()]);
    for (const [name, bytes] of nine) {
      expect(ten.get(name)?.equals(bytes), name).toBe(true);
      expect(bytes.readUInt16BE(6), name).toBe(52);
    }
  });

  test("are compiled in a path with an umlaut, even under an ASCII locale", () => {
    vi.stubEnv("LC_ALL", "C");
    const sources = mkdtempSync(join(directory, "Büro"));
    writeFileSync(join(sources, "A.java"), "class A {}");
    compileJar(join(sources, "a.jar"), tomcatLibraries("10"), sources);
    expect(readdirSync(sources)).toContain("a.jar");
  });

  test("are refused with a one-line error when the target is a file", () => {
    const file = join(directory, "file");
    writeFileSync(file, "");
    const { status, stderr } = run("tomcat-jar", file);
    expect(status).toBe(1);
    expect(stderr).toMatch(/^session-mesh: Cannot create .* \(SM_JAR_DIRECTORY\)\n$/);
  });

  test("are written by session-mesh tomcat-jar, which says where", () => {
    const to = join(directory, "placed");
    const { status, stdout } = run("tomcat-jar", to);
    const names = [
      "tomcat9",
      "tomcat10",
      "collections",
      "collections-sources",
      "collections-javadoc",
    ].map((name) => `session-mesh-${name}.jar`);
    expect([status, stdout]).toEqual([0, names.map((name) => `${join(to, name)}\n`).join("")]);
    expect(readdirSync(to).sort()).toEqual(names.sort());
    spawnSync("jar", ["--extract", "--file", "session-mesh-tomcat10.jar", "META-INF"], { cwd: to });
    const { version } = JSON.parse(readFileSync(join(ROOT, "package.json"), "utf8"));
    const manifest = readFileSync(join(to, "META-INF/MANIFEST.MF"), "utf8");
    expect(manifest).toContain(`Implementation-Version: ${version}`);
    const classes = [...classesOf(join(to, "session-mesh-collections.jar"))];
    expect(classes.map(([name]) => name)).toContain(
      "sessionmesh/collections/MeshCollections.class",
    );
    expect(classes.filter(([, bytes]) => bytes.readUInt16BE(6) !== 52)).toEqual([]);
  });
});

describe("without a Tomcat to compile against", () => {
  test("tomcat-jar reports what is missing, and how to get it", () => {
    const { status, stderr } = run("tomcat-jar", directory, "--tomcat-lib", join(directory, "no"));
    expect(status).toBe(1);
    expect(stderr).toContain("Pass its lib directory with `--tomcat-lib`");
    expect(() => compileJar(join(directory, "x.jar"), librariesOf(directory))).toThrow(
      TomcatJarError,
    );
  });
});

function run(...words: string[]): { status: number | null; stdout: string; stderr: string } {
  const main = join(ROOT, "apps/cli/src/main.ts");
  const node = ["--conditions=session-mesh-source", "--import", "tsx", main];
  return spawnSync(process.execPath, [...node, ...words], { encoding: "utf8" });
}

/** The classes in a jar, by name. */
function classesOf(jar: string): Map<string, Buffer> {
  const to = mkdtempSync(join(directory, "classes-"));
  spawnSync("jar", ["--extract", "--file", jar], { cwd: to });
  const names = readdirSync(to, { recursive: true, encoding: "utf8" });
  const classes = names.filter((name) => name.endsWith(".class")).sort();
  return new Map(classes.map((name) => [name, readFileSync(join(to, name))]));
}

describe("docs/reference/TOMCAT-MANAGER.md", () => {
  test("has every option of the manager, and no other", () => {
    const manager = "packages/tomcat/src/main/java/sessionmesh/tomcat/ManagerOptions.java";
    const java = readFileSync(join(ROOT, manager), "utf8");
    const options = [...java.matchAll(/public void set(\w)(\w+)\((?!Context )/g)].map(
      ([, first, rest]) => `${first?.toLowerCase()}${rest}`,
    );
    const page = readFileSync(join(ROOT, "docs/reference/TOMCAT-MANAGER.md"), "utf8");
    const [guide = ""] = /^## Options of the Manager$[^]*?^## /m.exec(page) ?? [];
    const rows = [...guide.matchAll(/^\| (`.*?`) \| /gm)].flatMap(([, names]) =>
      [...(names as string).matchAll(/`(\w+)`/g)].map(([, name]) => name as string),
    );
    const inherited = ["sessionAttributeNameFilter", "sessionAttributeValueClassNameFilter"];
    const listed = rows.filter((name) => !inherited.includes(name));
    expect(listed.sort()).toEqual(options.sort());
  });
});
