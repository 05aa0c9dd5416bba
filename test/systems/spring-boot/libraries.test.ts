/** The rows of the Spring Boot guide's table: real libraries on two copies, without stickiness. */
import { afterAll, afterEach, beforeAll, describe, expect, test } from "vitest";
import { closedLater, freePort, MINUTES } from "../../kit/index.js";
import { hasChromium, startChromium } from "../visualizer/browser/chromium.js";
import {
  BOOT_3,
  BOOT_4,
  Builder,
  starter,
  type Variant,
} from "../../kit/sites/spring-boot/build.js";
import { Provider } from "./provider.js";
import { type App, missing, PASSWORD, Shopper, Site } from "../../kit/sites/spring-boot/site.js";

const CLICKS = 6;

const JSF: Variant = {
  isBare: true,
  sources: ["jsf", "delta"],
  dependencies: ["org.joinfaces:faces-spring-boot-starter:5.5.7"],
};

const VAADIN: Variant = {
  isBare: true,
  sources: ["vaadin", "delta"],
  dependencies: ["vaadin-spring-boot-starter", "vaadin-core"].map(
    (name) => `com.vaadin:${name}:24.9.14`,
  ),
  editPom: (pom) =>
    pom.replace(
      "<plugins>",
      `$&<plugin><groupId>com.vaadin</groupId><artifactId>vaadin-maven-plugin</artifactId>
        <version>24.9.14</version><executions><execution><goals><goal>prepare-frontend</goal>
        <goal>build-frontend</goal></goals></execution></executions></plugin>`,
    ),
};

let builder: Builder;
let site: Site;

/** Opens the page on one copy, and clicks its button on each in turn. Returns the count reached. */
async function countClicks(apps: readonly App[], path: string): Promise<number> {
  const browser = await startChromium();
  const page = await browser.newPage();
  const [{ url: origin }] = apps as [App];
  let at = 0;
  await page.route("**/*", async (route) => {
    const url = route.request().url();
    if (!url.startsWith(origin)) return route.abort();
    const response = await route.fetch({
      url: url.replace(origin, apps[at]!.url),
      timeout: MINUTES,
    });
    return route.fulfill({ response });
  });
  const button = (count: number) => page.getByRole("button", { name: `Count ${count}` });
  await page.goto(origin + path, { timeout: 2 * MINUTES });
  await button(0).waitFor({ timeout: 2 * MINUTES });
  for (let count = 0; count < CLICKS; count++) {
    at = (at + 1) % apps.length;
    await button(count).click();
    const isCounted = await button(count + 1)
      .waitFor({ timeout: 20_000 })
      .then(
        () => true,
        () => false,
      );
    if (!isCounted) return count;
  }
  return CLICKS;
}

/** The clicks that count with the mesh, and with DeltaManager. */
async function compare(variant: Variant, path: string): Promise<{ mesh: number; delta: number }> {
  const jar = await builder.build(BOOT_3, variant);
  // For ten seconds, the last test's killed shop still counts as running under its name.
  const apps = await site.startBoth(jar, () => ({ "spring.application.name": "views" }));
  const mesh = await countClicks(apps, path);
  await site.stopApps();
  const ports = [await freePort(), await freePort()];
  const control = (machine: number) => ({
    "spring.profiles.active": "delta",
    "delta.ports": `${ports[machine]},${ports[1 - machine]}`,
  });
  const controls = [await site.start(jar, 0, control(0)), await site.start(jar, 1, control(1))];
  expect(controls[0]!.program.output).toContain("SM_BOOT_OTHER_MANAGER");
  const delta = await countClicks(controls, path);
  return { mesh, delta };
}

describe.skipIf(missing)("on two copies", { timeout: 15 * MINUTES }, () => {
  beforeAll(async () => {
    builder = new Builder();
    site = await Site.open();
  }, 10 * MINUTES);
  afterEach(() => site.stopApps());
  afterAll(async () => {
    await site?.close();
    builder?.close();
  });

  test.each([
    [BOOT_3, [starter("data-redis"), "org.springframework.session:spring-session-data-redis"]],
    [BOOT_4, [starter("session-data-redis")]],
  ])(
    "Spring Session on Boot %s uses the sidecars as its Redis, and the starter says so",
    async (boot, dependencies) => {
      const apps = await site.startBoth(await builder.build(boot, { dependencies }), (machine) => ({
        "spring.data.redis.host": "127.0.0.1",
        "spring.data.redis.port": site.redisPort(machine),
        "spring.data.redis.password": PASSWORD,
      }));
      expect(apps[0].program.output).toContain("SM_BOOT_SPRING_SESSION");
      const user = new Shopper(...apps.map(({ url }) => url));
      await user.logIn();
      expect([...user.browser.cookies.keys()]).toEqual(["SESSION"]);
      for (let count = 0; count < 5; count++) await user.buy();
      await user.logOut();
    },
  );

  test("an OAuth2 login begins on one and ends on the other", async () => {
    const jar = await builder.build(BOOT_4, { dependencies: [starter("oauth2-client")] });
    const provider = closedLater(await Provider.start());
    const apps = await site.startBoth(jar, () => provider.client);
    const user = new Shopper(...apps.map(({ url }) => url));
    const follow = async (path: string) => (await user.ask(302, path)).headers.get("location")!;
    const pathOf = (url: string) => url.replace(/^http:\/\/[^/]+/, "");
    const asked = await follow(pathOf(await follow("/account")));
    const saved = pathOf(await follow(provider.authorize(asked, { sub: "ada" })));
    expect(saved).toBe("/account?continue");
    for (const path of [saved, "/account"])
      expect((await user.ask(200, path)).text).toBe("ada@example");
  });

  test("a session bean is shared unless it holds a service, and is destroyed on both", async () => {
    const apps = await site.startBoth(await builder.build(BOOT_4, { sources: ["beans"] }));
    const user = new Shopper(...apps.map(({ url }) => url));
    await user.logIn();
    const count = async () => (await user.ask(200, "/beans")).text;
    expect([await count(), await count(), await count()]).toEqual(["1 1", "1 2", "1 3"]);
    expect(apps[0].program.output).toContain("SM_TOMCAT_ATTRIBUTE_SKIPPED");
    await user.logOut();
    for (const { program } of apps)
      expect(await program.untilPrinted(/destroyed at (\d)/)).toBe("1");
  });

  test("Boot 3.5 cannot read a login of Boot 4", async () => {
    const old = await site.start(await builder.build(BOOT_3), 0);
    const next = await site.start(await builder.build(BOOT_4), 1);
    const [before, after] = [new Shopper(old.url), new Shopper(next.url)];
    await Promise.all([before.logIn(), after.logIn()]);
    [before.urls, after.urls] = [after.urls, before.urls];
    await before.ask(200, "/account");
    await after.ask(302, "/account");
  });

  test.runIf(hasChromium)("a view of JSF goes on, unlike with DeltaManager", async () => {
    expect(await compare(JSF, "/index.xhtml")).toEqual({ mesh: CLICKS, delta: 1 });
  });

  test.runIf(hasChromium)("a view of Vaadin goes on, unlike with DeltaManager", async () => {
    expect(await compare(VAADIN, "/")).toEqual({ mesh: CLICKS, delta: 0 });
  });
});
