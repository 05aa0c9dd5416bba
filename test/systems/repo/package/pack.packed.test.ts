/** `npm run pack` on machines that lack something. */
import { spawnSync } from "node:child_process";
import { cpSync, existsSync, readdirSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { delimiter, join } from "node:path";
import { expect, test } from "vitest";
import { checkRuntime, endOfLifeWarning } from "../../../../scripts/runtime.js";
import { tempFolder } from "../../../kit/index.js";
import { ROOT } from "../../../kit/sources.js";
import { inTurnToPack, RUNTIME } from "../../../kit/packed/packing.js";

/** Packs on a machine that has only the basic programs and these. */
async function packWith(programs: readonly string[], ...options: string[]) {
  const [bin, out] = [tempFolder(), tempFolder()];
  for (const program of ["node", "npm", "sh", "git", "ldd", ...programs]) {
    const places = (process.env["PATH"] ?? "")
      .split(delimiter)
      .map((folder) => join(folder, program));
    symlinkSync(places.find(existsSync) ?? program, join(bin, program));
  }
  const pack = ["--import", "tsx", "scripts/pack.ts", "--out", out, ...options];
  const env = { ...process.env, PATH: bin };
  const run = () => spawnSync(RUNTIME, pack, { cwd: ROOT, env, encoding: "utf8" });
  return { out, ...(await inTurnToPack(run)) };
}

test("in a fresh clone, nothing needs a dependency before pack has installed it", () => {
  const cwd = tempFolder();
  for (const name of ["package.json", "scripts"]) {
    cpSync(join(ROOT, name), join(cwd, name), { recursive: true });
  }
  // The installation begins with this file.
  writeFileSync(join(cwd, "scripts/check-node.js"), "process.exit(42);");
  expect(spawnSync("npm", ["run", "pack"], { cwd }).status).toBe(42);
}, 60_000);

test("plain `npm pack` builds the library", { timeout: 900_000 }, async () => {
  const { stdout } = await inTurnToPack(() => {
    rmSync(join(ROOT, "dist"), { recursive: true, force: true });
    return spawnSync("npm", ["pack", "--dry-run", "--json"], { cwd: ROOT, encoding: "utf8" });
  });
  expect(stdout).toContain('"dist/index.js"');
});

test.skipIf(!existsSync("/usr/bin/javac"))(
  "without Maven, the repository lacks only the starter, and pack says so",
  { timeout: 900_000 },
  async () => {
    const { out, status, stderr } = await packWith(["javac", "jar", "javadoc"], "--only", "maven");
    expect(stderr).toMatch(/Not built: the starter for Spring Boot.*apt install maven/);
    expect(status).toBe(0);
    const files = readdirSync(out, { recursive: true, encoding: "utf8" }).join("\n");
    expect(files).toMatch(/session-mesh-tomcat-[\d.]+-sources\.jar/);
    expect(files).not.toContain("starter");
  },
);

test(
  "without Java, the npm packages are written, and the rest is named with what to install",
  { timeout: 900_000 },
  async () => {
    const { out, status, stderr } = await packWith([]);
    expect(stderr).toMatch(/Not built: \S+\.deb\. .*default-jdk-headless/);
    expect(status).toBe(0);
    const files = readdirSync(out);
    expect(files).toEqual([
      expect.stringMatching(/^session-mesh-\d.*tgz$/),
      expect.stringMatching(/cli.*tgz$/),
    ]);
    for (const file of files) {
      expect(spawnSync("tar", ["-tf", join(out, file)]).stdout.toString()).toContain(
        "visualizer/index.html",
      );
    }
  },
);

test.skipIf(!existsSync("/usr/bin/curl"))(
  "a runtime that needs further libraries is refused",
  () => {
    // It says that it is a Node, and that its program is one with many libraries.
    const node = join(tempFolder(), "node");
    writeFileSync(node, `#!/bin/sh\nprintf '24.0.0\\nlinux\\n${process.arch}\\n/usr/bin/curl'`, {
      mode: 0o755,
    });
    expect(() => checkRuntime(node, undefined)).toThrow(/needs libraries .*libcurl.*--runtime/);
    expect(() => checkRuntime("/nowhere/node", undefined)).toThrow("does not run as Node");
  },
);

test("a runtime gets a warning from its end of life on", () => {
  expect(endOfLifeWarning("22.12.0", new Date("2027-04-01"))).toBeUndefined();
  expect(endOfLifeWarning("22.12.0", new Date("2027-05-01"))).toContain("past its end of life");
});
