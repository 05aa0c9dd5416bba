import { zipSync } from "fflate";
import { expect, test } from "vitest";
import { releaseNameOf } from "./release-name.js";

const MANIFEST = "META-INF/MANIFEST.MF";
const pom = (name: string): string => `META-INF/maven/org/${name}/pom.properties`;

// test/systems/tomcat/deploy compares the checksum with the one that the jar reports.
test.each([
  [{ [MANIFEST]: "Implementation-Version: 1.\r\n 6\r\n", [pom("a")]: "version=2" }, /^1\.6$/],
  [{ [MANIFEST]: "A: b\n\nName: x\nImplementation-Version: 9\n" }, /^[\da-f]{8}$/],
  [{ [pom("a")]: "#version=0\nversion=2.0\r\n" }, /^2\.0$/],
  [{ [pom("a")]: "version=2", [pom("b")]: "version=3" }, /^[\da-f]{8}$/],
  [{ [pom("a")]: "version=2-SNAPSHOT" }, /^2-SNAPSHOT\+[\da-f]{8}$/],
])("a WAR with %j is named %s", (files, name) => {
  const entries = Object.entries(files).map(([path, text]) => [path, Buffer.from(text)]);
  const bytes = Buffer.from(zipSync(Object.fromEntries(entries)));
  expect(releaseNameOf({ bytes })).toMatch(name);
});
