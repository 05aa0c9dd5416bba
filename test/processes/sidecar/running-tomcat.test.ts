/** What the sidecar learns about a Tomcat from its process. */
import { once } from "node:events";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { findBase } from "../../../apps/cli/src/tomcat/local/find.js";
import { Program, stoppedLater, tempFolder } from "../../kit/index.js";

test("a CATALINA_HOME is refused if its Tomcat runs from another base", async () => {
  const [home, base] = [tempFolder(), tempFolder()];
  for (const folder of [home, base]) {
    mkdirSync(join(folder, "conf"));
    writeFileSync(join(folder, "conf/server.xml"), "");
  }
  const properties = [`-Dcatalina.home=${home}`, `-Dcatalina.base=${base}`];
  const tomcat = stoppedLater(new Program("sh", ["-c", "read line", ...properties]));
  await once(tomcat.child, "spawn");
  expect(() => findBase(home)).toThrow(`only the CATALINA_HOME of the Tomcat in ${base}`);
  expect(findBase(base)).toBe(base);
});
