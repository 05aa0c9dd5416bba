/** Spring Security on two servers, with a slow request that overlaps a change of rights. */
import { setTimeout as sleep } from "node:timers/promises";
import { MINUTES } from "@session-mesh/rig";
import { Browser } from "session-mesh/testing";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { BOOTS, Builder } from "../../kit/sites/spring-boot/build.js";
import { PROPERTIES } from "../../kit/sites/spring-boot/servers.js";
import { type App, missing, Site } from "../../kit/sites/spring-boot/site.js";

describe.skipIf(missing).each(BOOTS)("Boot %s", { timeout: 2 * MINUTES }, (boot) => {
  let [builder, site, grouped, ungrouped] = [] as unknown as [Builder, Site, App, App];
  beforeAll(async () => {
    [builder, site] = [new Builder(), await Site.open()];
    const jar = await builder.build(boot, { sources: ["histories", "rights"] });
    // The later request's server decides what is written, so two servers show both settings.
    const group = { "session-mesh.together": "org,SPRING_SECURITY_CONTEXT" };
    [grouped, ungrouped] = await site.startBoth(jar, (at) => ({
      ...PROPERTIES,
      "session-mesh.hand-over-ms": MINUTES,
      ...(at === 0 && group),
    }));
  }, 15 * MINUTES);
  afterAll(async () => {
    await site.close();
    builder.close();
  });

  const page = (app: App, path: string) => `${app.url}/usual/rights/${path}`;

  async function logIn(app: App): Promise<Browser> {
    const user = new Browser();
    const { token } = await user.json<{ token: string }>(`${app.url}/usual/home`);
    const form = new URLSearchParams({ username: "ada", password: "demo", _csrf: token });
    await user.post(`${app.url}/usual/login`, form);
    return user;
  }

  /** Returns the user's rights after both requests. */
  async function overlap(
    when: string,
    slowApp: App,
    slowPath: string,
    quickPath: string,
  ): Promise<string> {
    const quickApp = slowApp === grouped ? ungrouped : grouped;
    const user = await logIn(quickApp);
    if (quickPath !== "leave") await user.get(page(quickApp, "switch?org=0"));
    const rightsOn = async (app: App) => (await user.get(page(app, "show"))).text;
    // A request ends after its response. On the slow server, it could save the slow change early.
    expect(await rightsOn(quickApp)).not.toBe("nobody");

    // Two clients of one session take no turns.
    const headers = { Gate: "after-1", "User-Agent": "another client" };
    const slow = user.get(page(slowApp, slowPath), { headers });
    expect(await (await fetch(`${slowApp.url}/held?after-1`)).text()).toBe("true");
    await user.get(page(quickApp, quickPath));
    if (when === "after") await rightsOn(slowApp);
    await fetch(`${slowApp.url}/open?after-1`);
    expect((await slow).status).toBe(200);
    expect(await rightsOn(slowApp)).toBe(await rightsOn(quickApp));
    return rightsOn(slowApp);
  }

  describe.for(["before", "after"])("if it ends %s its server has loaded the change", (when) => {
    test("with a group, saving the same login undoes no logout and no switch", async () => {
      expect(await overlap(when, grouped, "refresh", "leave")).toBe("nobody");
      expect(await overlap(when, grouped, "refresh", "switch?org=1")).toBe("[admin] in 1");
    });

    test("with a group, a slow switch wins whole", async () => {
      expect(await overlap(when, grouped, "switch?org=2", "switch?org=1")).toBe("[guest] in 2");
    });
  });

  // The control: this limit shows that the requests above really overlap.
  test("without a group, saving the same login undoes a logout that keeps the session", async () => {
    expect(await overlap("after", ungrouped, "refresh", "leave")).not.toBe("nobody");
  });

  test("from the same browser, that logout waits for the slow request, and holds", async () => {
    const user = await logIn(ungrouped);
    const slow = user.get(page(ungrouped, "refresh"), { headers: { Gate: "after-1" } });
    expect(await (await fetch(`${ungrouped.url}/held?after-1`)).text()).toBe("true");
    const logout = user.get(page(grouped, "leave"));
    expect(await Promise.race([logout, sleep(1_500, "waits")])).toBe("waits");
    await fetch(`${ungrouped.url}/open?after-1`);
    expect([(await slow).status, (await logout).status]).toEqual([200, 200]);
    for (const app of [grouped, ungrouped]) {
      expect((await user.get(page(app, "show"))).text).toBe("nobody");
    }
  });
});
