/** The tests of the guide's site compile examples/tomcat themselves. This one builds it as readers do. */
import { execFile, spawnSync } from "node:child_process";
import { cpSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, test } from "vitest";
import { tempFolder } from "../../kit/index.js";
import { ROOT } from "../../kit/sources.js";

const hasMaven = !spawnSync("mvn", ["-v"]).error;
if (!hasMaven) process.stderr.write("The example's WAR is not built: mvn is missing\n");

test.skipIf(!hasMaven)("Maven builds the example's WAR, with a version for `status`", async () => {
  const cwd = tempFolder();
  for (const name of ["pom.xml", "src"])
    cpSync(join(ROOT, "examples/tomcat", name), join(cwd, name), { recursive: true });
  const script = `mvn -B -q package -Drevision=2 >&2
    jar tf target/shop.war; jar xf target/shop.war META-INF; cat META-INF/MANIFEST.MF`;
  const { stdout } = await promisify(execFile)("sh", ["-ec", script], { cwd });
  expect(stdout).toContain("WEB-INF/classes/shop/FrontPage.class");
  expect(stdout).not.toContain("WEB-INF/lib/");
  expect(stdout).toMatch(/^Implementation-Version: 2\r$/m);
});
