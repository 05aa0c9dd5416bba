/** Builds the shop's releases. */
import { cpSync } from "node:fs";
import { basename, join } from "node:path";
import { fileURLToPath } from "node:url";
import { writeFiles } from "../folders.js";
import { SERVLET_API } from "../servers/debian.js";
import { compileJava, packJar, runJdkTool } from "../servers/java.js";
import { tomcatJar } from "./sidecar.js";

/** The WAR of each release. */
export interface Webapps {
  readonly v1: string;
  readonly v2: string;
  /** Version 2 with a listener whose class is missing, so that it fails to start. */
  readonly broken: string;
}

const SOURCES = fileURLToPath(new URL("../../tomcat-shop", import.meta.url));
const JAVAC_FLAGS = ["-Xlint:all", "-Werror", "--release", "17"];

const WEB_XML = `<?xml version="1.0" encoding="UTF-8"?>
<web-app xmlns="https://jakarta.ee/xml/ns/jakartaee" version="5.0" metadata-complete="true">
  <distributable/>
  <servlet>
    <servlet-name>shop</servlet-name>
    <servlet-class>shop.Shop</servlet-class>
  </servlet>
  <servlet-mapping>
    <servlet-name>shop</servlet-name>
    <url-pattern>/</url-pattern>
  </servlet-mapping>
</web-app>
`;

const MISSING_LISTENER = "<listener><listener-class>shop.Payments</listener-class></listener>";

/**
 * Builds the releases into `folder`. Version 2 has changed classes, or with `new-method` only one
 * more method in the cart's class. Rejects with the output of javac.
 */
export async function buildWebapps(folder: string, change?: "new-method"): Promise<Webapps> {
  await tomcatJar(join(folder, "jars"));
  const library = join(folder, "jars/session-mesh-collections.jar");
  const compile = (name: string, parts: readonly string[]): string => {
    const sources = ["both", ...parts].map((part) => join(SOURCES, part));
    const compilation = { sources, classPath: [SERVLET_API, library], flags: JAVAC_FLAGS };
    cpSync(library, join(folder, name, "WEB-INF/lib", basename(library)));
    compileJava(join(folder, name, "WEB-INF/classes"), compilation);
    return join(folder, name);
  };
  const archive = (webapp: string, release: string, webXml = WEB_XML): string => {
    writeFiles(webapp, { "WEB-INF/web.xml": webXml });
    return packJar(webapp, join(folder, `shop-${release}.war`), release);
  };
  const [v1, v2] = [compile("v1", ["v1"]), compile("v2", change ? ["v1", change] : ["v2"])];
  const broken = WEB_XML.replace("<servlet>", `${MISSING_LISTENER}<servlet>`);
  return { v1: archive(v1, "1.0"), v2: archive(v2, "2.0"), broken: archive(v2, "2.1", broken) };
}

/** Makes a copy of a WAR in `folder`, with this text in its own `<Context>`. */
export function withContext(war: string, context: string, folder: string): string {
  const copy = join(folder, basename(war));
  writeFiles(folder, { "META-INF/context.xml": `<Context>\n${context}</Context>\n` });
  cpSync(war, copy);
  runJdkTool("jar", ["--update", "--file", copy, "-C", folder, "META-INF/context.xml"]);
  return copy;
}
