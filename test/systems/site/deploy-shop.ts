/** The shop of examples/tomcat: its WARs, and its addresses in the guides. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { compileJava, packJar, TOMCAT_HOME } from "../../kit/index.js";
import { ROOT } from "../../kit/sources.js";

const SOURCES = ["examples/tomcat/src/main/java/shop", "test/systems/site/shop"];
const MISSING_LISTENER = "<listener><listener-class>shop.Missing</listener-class></listener>";

/** Writes shop-1.war, shop-2.war and so on, and shop-broken.war, which fails to start. */
export function buildWars(folder: string, count: number): void {
  const app = join(folder, "shop");
  // A file of the tests replaces the example's of the same name.
  const sources = SOURCES.map((path) => join(ROOT, path));
  compileJava(join(app, "WEB-INF/classes"), { sources, classPath: [`${TOMCAT_HOME}/lib/*`] });
  for (const version of [...Array.from({ length: count }, (_, index) => index + 1), "broken"]) {
    writeFileSync(
      join(app, "WEB-INF/web.xml"),
      `<web-app xmlns="https://jakarta.ee/xml/ns/jakartaee" version="6.0"><context-param>
        <param-name>version</param-name><param-value>${version}</param-value>
      </context-param>${version === "broken" ? MISSING_LISTENER : ""}</web-app>`,
    );
    packJar(app, join(folder, `shop-${version}.war`));
  }
}

/** Writes the guide's addresses as those of the site's first two machines. */
export function withAddresses(text: string): string {
  return text.replaceAll("10.0.0.5", "10.0.0.1").replaceAll("10.0.0.6", "10.0.0.2");
}
