/** Two copies of examples/spring-boot, without Actuator, restart one after the other. */
import { setTimeout as sleep } from "node:timers/promises";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { Crowd } from "../../kit/crowd/crowd.js";
import { closedLater, MINUTES, READINESS_PATH, until, whenOver } from "../../kit/index.js";
import { IS_EXHAUSTIVE } from "../../kit/runner/repetition.js";
import { BOOT_3, BOOT_4, Builder } from "../../kit/sites/spring-boot/build.js";
import { type App, missing, Shopper, Site } from "../../kit/sites/spring-boot/site.js";

/** One user stays through the whole deploy, and others come and go. */
function startUsers(url: string) {
  const crowd = new Crowd();
  const servers: (string | null)[] = [];
  const visit = async (purchasesMax: number): Promise<void> => {
    const user = new Shopper(url);
    await user.logIn();
    for (let count = 0; count < purchasesMax; count++) {
      servers.push((await user.buy()).headers.get("served-by"));
      await user.ask(200, "/slow?ms=0");
      if (crowd.isOver) break;
      await sleep(100);
    }
    await user.logOut();
  };
  for (const purchasesMax of [Infinity, 5])
    crowd.add(1, () => crowd.repeat(() => visit(purchasesMax)));
  return {
    async untilServedBy({ port }: App): Promise<void> {
      servers.length = 0;
      const isServed = () => crowd.faults.length > 0 || servers.includes(String(port));
      await until("the copy gets requests", isServed, MINUTES);
    },
    leave: () => crowd.leave(),
  };
}

describe.skipIf(missing)("the example", { timeout: 10 * MINUTES }, () => {
  let builder: Builder;
  beforeAll(() => void (builder = new Builder()), 10 * MINUTES);
  afterAll(() => builder?.close());

  test.for([BOOT_3, BOOT_4])(
    "fails no request in a rolling restart on Boot %s",
    async (boot, context) => {
      context.skip(!IS_EXHAUSTIVE && boot === BOOT_4, "users.test.ts restarts Boot 4");
      const jar = await builder.build(boot, { sources: ["probe"] });
      const site = closedLater(await Site.open());
      const apps = await site.startBoth(jar);
      const direct = new Shopper(...apps.map(({ url }) => url));
      await direct.logIn();
      await direct.buy();

      const users = startUsers(await site.balance(apps));
      whenOver(() => users.leave());
      for (const app of apps) await users.untilServedBy(app);
      for (const [machine, app] of apps.entries()) {
        const slow = direct.browser.get(`${app.url}/slow?ms=3000`);
        await app.program.untilPrinted(/working for 3000/);
        const stopped = app.program.stop("SIGTERM");
        await app.program.untilAnswers(app.url + READINESS_PATH, 503);
        expect((await slow).text).toBe("done");
        await stopped;
        expect(app.program.output).not.toMatch(/SM_|ERROR/);
        await users.untilServedBy(await site.start(jar, machine, { "server.port": app.port }));
      }
      expect(await users.leave()).toEqual([]);
      await direct.buy();
      await direct.logOut();
    },
  );
});
