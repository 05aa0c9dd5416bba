/** The session scope of both CDI containers, through a restart, an expiry and a failover. */
import { execFileSync } from "node:child_process";
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { Browser, tempFolder } from "../../kit/index.js";
import { oneAtATime } from "../../kit/runner/one-at-a-time.js";
import { writeBase } from "../../kit/sites/catalina.js";
import { MINUTES, prepareMachines } from "./proxies/machines.js";
import { jarsOf, missingFor } from "../../kit/sites/tomcats.js";

const missing = missingFor("10");
if (missing) process.stderr.write(`CDI is not tested: ${missing}\n`);

const SOURCES = join(import.meta.dirname, "java/cdi/shop");
const OPEN_WEB_BEANS = {
  name: "OpenWebBeans",
  libraries: [
    "org.apache.openwebbeans:openwebbeans-web:4.0.3",
    "jakarta.enterprise:jakarta.enterprise.cdi-api:4.0.1",
  ],
  listener: "org.apache.webbeans.servlet.WebBeansConfigurationListener",
};
const WELD = {
  name: "Weld",
  libraries: ["org.jboss.weld.servlet:weld-servlet-core:5.1.6.Final"],
  listener: "org.jboss.weld.environment.servlet.Listener",
};

async function build(libraries: string[], listeners: string[]): Promise<string> {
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
  const files = readdirSync(SOURCES).map((name) => join(SOURCES, name));
  execFileSync("javac", ["-proc:none", "-cp", path, "-d", "WEB-INF/classes", ...files], { cwd });
  return cwd;
}

async function twoTomcatsWith(application: string) {
  const machines = await prepareMachines(["10", "10"]);
  for (const each of machines) {
    each.write("conf/Catalina/localhost/cdi.xml", `<Context docBase="${application}"/>`);
  }
  return machines;
}

test.skipIf(missing).for([OPEN_WEB_BEANS, WELD])(
  "$name keeps its users' beans apart at an expiry, and when a stream fails over",
  { timeout: 8 * MINUTES },
  async ({ libraries, listener }) => {
    const [one, restarted] = await twoTomcatsWith(await build(libraries, [listener]));
    await one.start();
    const users = ["tea", "jam"].map((item) => ({ item, browser: new Browser() }));
    for (const { item, browser } of users)
      await browser.get(`${one.tomcat.url}/cdi/cart?add=${item}`);

    // It learns of the users' sessions in the background, before the guest's time is over.
    await restarted.start();
    await new Browser().get(`${restarted.tomcat.url}/cdi/cart?add=guest&seconds=5`);
    await restarted.untilLogged("destroyed [");

    expect(restarted.tomcat.log().match(/destroyed \[.*/g)).toEqual(["destroyed [guest]"]);
    for (const { tomcat } of [restarted, one]) {
      for (const { item, browser } of users) {
        expect((await browser.get(`${tomcat.url}/cdi/cart`)).text).toBe(`[${item}]`);
      }
    }

    const moving = new Browser();
    await moving.get(`${restarted.tomcat.url}/cdi/cart?add=secret`);
    const stream = await moving.fetch(`${one.tomcat.url}/cdi/poll`);
    expect(stream.status).toBe(200);
    // Tomcat's ten threads take turns, so one of these gets the thread that opened the stream.
    for (let left = 40; left > 0; left--)
      expect((await users[0]!.browser.get(`${one.tomcat.url}/cdi/cart`)).text).toBe("[tea]");
    expect((await moving.get(`${one.tomcat.url}/cdi/cart`)).text).toBe("[secret]");
    await stream.body?.cancel();
  },
);

test.skipIf(missing)(
  "OpenWebBeans gives sessionCreated the request after a failover, and the next user none of its beans",
  { timeout: 8 * MINUTES },
  async () => {
    const { libraries, listener } = OPEN_WEB_BEANS;
    const application = await build(libraries, [listener, "shop.Welcome$Listener"]);
    const [one, other] = await twoTomcatsWith(application);
    await one.start();
    await other.start();
    const [moving, staying] = [new Browser(), new Browser()];
    await moving.get(`${one.tomcat.url}/cdi/cart?add=jam`);
    await staying.get(`${other.tomcat.url}/cdi/cart?add=tea`);

    const page = await moving.get(`${other.tomcat.url}/cdi/welcome`);
    expect(page).toMatchObject({ status: 200, text: "welcome [jam]" });

    // A request that ends clears its thread, so each page needs a stream of its own.
    for (const [path, text] of [
      ["cart", "[tea]"],
      ["welcome", "welcome []"],
    ]) {
      const streaming = new Browser();
      await streaming.get(`${one.tomcat.url}/cdi/cart?add=secret`);
      const stream = await streaming.fetch(`${other.tomcat.url}/cdi/poll`);
      expect(stream.status).toBe(200);
      for (let left = 40; left > 0; left--)
        expect((await staying.get(`${other.tomcat.url}/cdi/${path}`)).text).toBe(text);
      await stream.body?.cancel();
    }
  },
);
