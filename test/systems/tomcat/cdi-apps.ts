/** A shop with session-scoped beans, for each CDI container. */
import { cpSync } from "node:fs";
import { join } from "node:path";
import { compileJava, tempFolder, writeFiles } from "../../kit/index.js";
import { oneAtATime } from "../../kit/runner/one-at-a-time.js";
import { fetchLibraries } from "../../kit/sites/maven.js";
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
  const elements = listeners.map(
    (each) => `<listener><listener-class>${each}</listener-class></listener>`,
  );
  writeFiles(cwd, {
    "WEB-INF/web.xml": `<web-app xmlns="https://jakarta.ee/xml/ns/jakartaee" version="6.0"><distributable/>
      ${elements.join("")}</web-app>`,
    "WEB-INF/classes/META-INF/beans.xml": "",
  });
  await oneAtATime("maven", () => fetchLibraries(join(cwd, "WEB-INF"), libraries));
  if (extra) cpSync(extra, cwd, { recursive: true });
  compileJava(join(cwd, "WEB-INF/classes"), {
    sources: [SOURCES, ...(extra ? [extra] : [])],
    classPath: [...jarsOf("10"), join(cwd, "WEB-INF/lib/*")],
    flags: ["-proc:none"],
  });
  return cwd;
}
