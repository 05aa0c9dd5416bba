/** What the starter does with properties, with Actuator, and where it has to stand back. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, afterEach, beforeAll, describe, expect, test } from "vitest";
import { Browser, closedLater, MINUTES, READINESS_PATH, until } from "../../kit/index.js";
import { ROOT } from "../../kit/sources.js";
import { BOOT_3, BOOT_4, Builder, starter } from "../../kit/sites/spring-boot/build.js";
import { missing, PASSWORD, Shopper, Site } from "../../kit/sites/spring-boot/site.js";

interface Health {
  readonly components: { readonly sessionMesh: { readonly status: string } };
}

const read = (path: string): string => readFileSync(join(ROOT, path), "utf8");

const PROPERTIES: { name: string; type: string; defaultValue?: string | number | boolean }[] =
  JSON.parse(
    read(
      "packages/spring-boot-starter/src/main/resources/META-INF/spring-configuration-metadata.json",
    ),
  ).properties.filter(({ name }: { name: string }) => name.startsWith("session-mesh."));

test("the metadata has a property of the right type for each option of the Manager, and no other", () => {
  const source = read("packages/tomcat/src/main/java/sessionmesh/tomcat/ManagerOptions.java");
  const types: Record<string, string> = { int: "Integer", boolean: "Boolean", long: "Long" };
  const options = [...source.matchAll(/public void set(\w+)\((\w+)/g)].map(
    ([, name = "", type = ""]) =>
      `${name.replace(/\B[A-Z]/g, "-$&").toLowerCase()} ${types[type] ?? type}`,
  );
  const inherited = ["name", "value-class-name"].map(
    (of) => `session-attribute-${of}-filter String`,
  );
  const listed = PROPERTIES.map(({ name, type }) => `${name.split(".")[1]} ${type.split(".")[2]}`);
  expect(listed.sort()).toEqual(
    [...options, ...inherited, "enabled Boolean", "defaults-file String"].sort(),
  );
});

describe.skipIf(missing)("the starter", { timeout: 10 * MINUTES }, () => {
  let builder: Builder;
  let site: Site;
  let jar: string;
  const NO_GRANT = { "session-mesh.defaults-file": "/nowhere" };

  beforeAll(async () => {
    builder = new Builder();
    const sources = ["bean"];
    jar = await builder.build(BOOT_3, { dependencies: [starter("actuator")], sources });
    site = await Site.open();
  }, 10 * MINUTES);
  afterEach(() => site.stopApps());
  afterAll(async () => {
    await site?.close();
    builder?.close();
  });

  test("leaves a bean's Manager as it is, and one property keeps its sessions without it", async () => {
    const [bean, kept, named] = await Promise.all([
      site.start(jar, 0, { ...site.granted(0), "spring.profiles.active": "bean" }),
      site.start(jar, 1, { "session-mesh.application": "/" }),
      site.start(jar, 1),
    ]);
    const user = new Shopper(bean.url, kept.url);
    await user.logIn();
    await user.buy();
    // This one has the name "shop", and so is another application.
    user.urls = [named.url];
    await user.ask(302, "/cart");
  });

  test("takes every property, a list and a password, and warns of a misspelt one", async () => {
    const defaults = PROPERTIES.filter(({ defaultValue }) => defaultValue !== undefined);
    const [one, two] = await site.startBoth(jar, (machine) => ({
      ...Object.fromEntries(defaults.map(({ name, defaultValue }) => [name, defaultValue!])),
      "session-mesh.port": site.redisPort(machine),
      "session-mesh.password": PASSWORD,
      "session-mesh.session-attribute-name-filter": "(?!visits).*",
      "session-mesh.timeoutMs": 10_000,
      "session-mesh.keyfiel": "x",
      // As DevTools sets it.
      "server.servlet.session.persistent": true,
    }));
    expect(one.program.output.match(/The property \S+/g)).toEqual([
      "The property session-mesh.keyfiel",
    ]);
    const user = new Shopper(one.url, two.url);
    await user.logIn();
    const visit = async () => (await user.ask(200, "/visits")).text;
    expect([await visit(), await visit()]).toEqual(["1", "1"]);
  });

  test("refuses to start without a key, unless it is turned off", async () => {
    await expect(site.start(jar, 0, NO_GRANT)).rejects.toThrow(
      /FAILED TO START.*session-mesh grant/s,
    );
    const app = await site.start(jar, 0, { ...NO_GRANT, "session-mesh.enabled": false });
    await new Shopper(app.url).logIn();
    expect(await (await fetch(app.url + READINESS_PATH)).text()).not.toBe("ready\n");
  });

  test("says so on Jetty", async () => {
    const excluded = `<exclusions><exclusion><groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-starter-tomcat</artifactId></exclusion></exclusions>`;
    const jetty = await builder.build(BOOT_4, {
      dependencies: [starter("jetty"), starter("actuator")],
      editPom: (pom) => pom.replace("starter-web</artifactId>", `$&${excluded}`),
    });
    const app = await site.start(jetty, 0, NO_GRANT);
    expect(app.program.output).toMatch(/JettyServletWebServerFactory.*SM_BOOT_OTHER_SERVER/);
    await new Shopper(app.url).logIn();
  });

  test.each([BOOT_3, BOOT_4])("reports the sidecar to Actuator on Boot %s", async (boot) => {
    const dependencies = [starter("actuator")];
    const built = boot === BOOT_3 ? jar : await builder.build(boot, { dependencies });
    const own = closedLater(await Site.open());
    const { program } = await own.start(built, 0, {
      "management.endpoint.health.show-components": "always",
      "management.server.address": "127.0.0.1",
      "management.server.port": 0,
    });
    const [, port] = program.output.match(/(?<=Tomcat started on port )\d+/g) ?? [];
    const health = async () =>
      (await new Browser().json<Health>(`http://127.0.0.1:${port}/actuator/health`)).components;
    expect((await health()).sessionMesh).toEqual({ status: "UP" });
    // Actuator's own Tomcat gets no Manager.
    expect(program.output.match(/are kept by the sidecar/g)).toHaveLength(1);
    await own.sidecars[0]!.stop();
    await until("it is down", async () => (await health()).sessionMesh.status === "DOWN");
  });
});
