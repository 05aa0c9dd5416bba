/** A shop with session-scoped beans, for each CDI container. */
import { execFileSync } from "node:child_process";
import { cpSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { tempFolder, writeBase } from "../../kit/index.js";
import { oneAtATime } from "../../kit/runner/one-at-a-time.js";
import { jarsOf } from "../../kit/sites/tomcats.js";

const SOURCES = join(import.meta.dirname, "java/cdi/shop");
export const OPEN_WEB_BEANS = {
  name: "OpenWebBeans",
  libraries: [
    "org.apache.openwebbeans:openwebbeans-web:4.0.3",
    "jakarta.enterprise:jakarta.enterprise.cdi-api:4.0.1",
  ],
  listener: "org.apache.webbeans.servlet.WebBeansConfigurationListener",
};
export const WELD = {
  name: "Weld",
  libraries: ["org.jboss.weld.servlet:weld-servlet-core:5.1.6.Final"],
  listener: "org.jboss.weld.environment.servlet.Listener",
};

/** Returns the application's folder. `extra` is a folder of further sources and pages. */
export async function buildCdiApp(
  libraries: string[],
  listeners: string[],
  extra?: string,
): Promise<string> {
  const cwd = tempFolder();
  const dependencies = libraries.map((each) =>
    each.replace(
      /(.+):(.+):(.+)/,
      "<dependency><groupId>$1</groupId><artifactId>$2</artifactId><version>$3</version></dependency>",
    ),
  );
  const elements = listeners.map(
    (each) => `<listener><listener-class>${each}</listener-class></listener>`,
  );
  writeBase(cwd, {
    "pom.xml": `<project><modelVersion>4.0.0</modelVersion><groupId>shop</groupId><artifactId>shop</artifactId>
      <version>1</version><dependencies>${dependencies.join("")}</dependencies></project>`,
    "WEB-INF/web.xml": `<web-app xmlns="https://jakarta.ee/xml/ns/jakartaee" version="6.0"><distributable/>
      ${elements.join("")}</web-app>`,
    "WEB-INF/classes/META-INF/beans.xml": "",
  });
  const copy = "org.apache.maven.plugins:maven-dependency-plugin:3.8.1:copy-dependencies";
  await oneAtATime("maven", () =>
    execFileSync("mvn", ["-B", "-q", copy, "-DoutputDirectory=WEB-INF/lib"], { cwd }),
  );
  const path = [...jarsOf("10"), "WEB-INF/lib/*"].join(":");
  if (extra) cpSync(extra, cwd, { recursive: true });
  const files = [SOURCES, ...(extra ? [extra] : [])].flatMap((folder) =>
    readdirSync(folder, { recursive: true, encoding: "utf8" })
      .filter((name) => name.endsWith(".java"))
      .map((name) => join(folder, name)),
  );
  execFileSync("javac", ["-proc:none", "-cp", path, "-d", "WEB-INF/classes", ...files], { cwd });
  return cwd;
}
