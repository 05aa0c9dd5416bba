/** Spring Security on two servers, with a slow request that overlaps a change of rights. */
import { Browser } from "session-mesh/testing";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { BOOTS, Builder } from "../../kit/sites/spring-boot/build.js";
import { PROPERTIES } from "../../kit/sites/spring-boot/servers.js";
import { type App, MINUTES, missing, Site } from "../../kit/sites/spring-boot/site.js";

describe.skipIf(missing).each(BOOTS)("Boot %s", { timeout: 2 * MINUTES }, (boot) => {
  let [builder, site, grouped, ungrouped] = [] as unknown as [Builder, Site, App, App];
  beforeAll(async () => {
    [builder, site] = [new Builder(), await Site.open()];
    const jar = await builder.build(boot, { sources: ["histories", "rights"] });
    // The later request's server decides what is written, so two servers show both settings.
    const group = { "session-mesh.together": "org,SPRING_SECURITY_CONTEXT" };
    [grouped, ungrouped] = await site.startBoth(jar, (at) => ({
      ...PROPERTIES,
      ...(at === 0 && group),
    }));
  }, 15 * MINUTES);
  afterAll(async () => {
    await site.close();
    builder.close();
  });

  const page = (app: App, path: string) => `${app.url}/usual/rights/${path}`;

  describe.for(["before", "after"])("if it ends %s its server has loaded the change", (when) => {
    /** Returns the user's rights after both requests. */
    async function overlap(slowApp: App, slowPath: string, quickPath: string): Promise<string> {
      const quickApp = slowApp === grouped ? ungrouped : grouped;
      const user = new Browser();
      const { token } = await user.json<{ token: string }>(`${quickApp.url}/usual/home`);
      const form = new URLSearchParams({ username: "ada", password: "demo", _csrf: token });
      await user.post(`${quickApp.url}/usual/login`, form);
      if (quickPath !== "leave") await user.get(page(quickApp, "switch?org=0"));
      const rightsOn = async (app: App) => (await user.get(page(app, "show"))).text;
      // A request ends after its response. On the slow server, it could save the slow change early.
      expect(await rightsOn(quickApp)).not.toBe("nobody");

      const slow = user.get(page(slowApp, slowPath), { headers: { Gate: "after-1" } });
      expect(await (await fetch(`${slowApp.url}/held?after-1`)).text()).toBe("true");
      await user.get(page(quickApp, quickPath));
      if (when === "after") await rightsOn(slowApp);
      await fetch(`${slowApp.url}/open?after-1`);
      expect((await slow).status).toBe(200);
      expect(await rightsOn(slowApp)).toBe(await rightsOn(quickApp));
      return rightsOn(slowApp);
    }

    test("a slow request that saves the same login undoes no logout and no switch", async () => {
      for (const app of [grouped, ungrouped]) {
        expect(await overlap(app, "refresh", "leave")).toBe("nobody");
        expect(await overlap(app, "refresh", "switch?org=1")).toBe("[admin] in 1");
      }
    });

    test("a slow switch wins whole with a group, and mixes without one", async () => {
      expect(await overlap(grouped, "switch?org=2", "switch?org=1")).toBe("[guest] in 2");
      expect(await overlap(ungrouped, "switch?org=2", "switch?org=1")).toBe("[admin] in 2");
    });
  });
});
