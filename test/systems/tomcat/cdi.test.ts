/** The session scope of both CDI containers, through a restart, an expiry and a failover. */
import { expect, test } from "vitest";
import { Browser, MINUTES } from "../../kit/index.js";
import { buildCdiApp, OPEN_WEB_BEANS, WELD } from "./cdi-apps.js";
import { prepareMachines } from "./proxies/machines.js";
import { missingFor } from "../../kit/sites/tomcats.js";

const missing = missingFor("10");
if (missing) process.stderr.write(`CDI is not tested: ${missing}\n`);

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
    const [one, restarted] = await twoTomcatsWith(await buildCdiApp(libraries, [listener]));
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
  "OpenWebBeans gives listeners the request after a failover, and the next user none of their beans",
  { timeout: 8 * MINUTES },
  async () => {
    const { libraries, listener } = OPEN_WEB_BEANS;
    const application = await buildCdiApp(libraries, [listener, "shop.Welcome$Listener"]);
    const [one, other] = await twoTomcatsWith(application);
    await one.start();
    await other.start();
    const [first, second] = [`${one.tomcat.url}/cdi`, `${other.tomcat.url}/cdi`];
    const [moving, writing, staying] = [new Browser(), new Browser(), new Browser()];
    await staying.get(`${second}/cart?add=tea`);

    await moving.get(`${first}/cart?add=jam`);
    await moving.get(`${first}/wizard`);
    const page = await moving.get(`${second}/welcome?cid=order`);
    expect(page).toMatchObject({ status: 200, text: "welcome [jam]" });
    for (const step of ["2", "3", "4"])
      expect.soft((await moving.get(`${second}/wizard?cid=order`)).text).toBe(step);

    await writing.get(`${first}/cart?add=jam`);
    await writing.get(`${second}/cart?add=honey`);
    expect.soft((await writing.get(`${first}/cart`)).text).toBe("[jam, honey]");

    // A request that ends clears its thread, so each page needs a stream of its own.
    for (const hasLoggedIn of [false, true]) {
      for (const [path, text] of Object.entries({ cart: "[tea]", welcome: "welcome []" })) {
        const streaming = new Browser();
        await streaming.get(`${first}/cart?add=secret`);
        if (hasLoggedIn) {
          await streaming.get(`${second}/cart`);
          await streaming.get(`${first}/cart?login`);
        }
        const stream = await streaming.fetch(`${second}/poll`);
        expect(stream.status).toBe(200);
        const seen = new Set<string>();
        for (let left = 40; left > 0; left--)
          seen.add((await staying.get(`${second}/${path}`)).text);
        expect.soft([...seen], `after a login: ${hasLoggedIn}`).toEqual([text]);
        await stream.body?.cancel();
      }
    }
  },
);
