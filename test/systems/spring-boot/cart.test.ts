/** The example's session bean, whose list merges, on two sides of a network partition. */
import { describe, expect, test } from "vitest";
import { closedLater, MINUTES, whenOver } from "../../kit/index.js";
import { LinkedSidecars } from "../../kit/sidecars/linked-sidecars.js";
import { BOOTS, Builder } from "../../kit/sites/spring-boot/build.js";
import { type App, missing, Shopper, Site } from "../../kit/sites/spring-boot/site.js";

describe.skipIf(missing).each(BOOTS)("Boot %s", { timeout: 10 * MINUTES }, (boot) => {
  test("the example's cart keeps what both sides of a partition add", async () => {
    const [builder, links] = [new Builder(), new LinkedSidecars()];
    whenOver(() => builder.close());
    whenOver(() => links.stop());
    const jar = await builder.build(boot);
    const site = closedLater(await Site.openLinked(links));
    const apps = await site.startBoth(jar);
    const user = new Shopper(...apps.map(({ url }) => url));
    await user.logIn();
    await user.buy();
    const cartOn = async (app: App): Promise<string | undefined> => {
      user.urls = [app.url];
      return /Cart: \[(.*)\]/.exec((await user.ask(200, "/cart")).text)?.[1];
    };

    await links.cut();
    for (const [at, item] of ["tea", "jam", "honey"].entries()) {
      user.urls = [apps[at % 2]!.url];
      await user.ask(302, "/cart", { item });
    }
    expect([await cartOn(apps[0]), await cartOn(apps[1])]).toEqual([
      "item0, tea, honey",
      "item0, jam",
    ]);
    links.heal();
    for (const app of apps) {
      await expect.poll(() => cartOn(app), { timeout: MINUTES }).toBe("item0, tea, jam, honey");
      expect(app.program.output).not.toMatch(/SM_TOMCAT_(VIEW|ATTRIBUTE|UNREADABLE)/);
    }
  });
});
