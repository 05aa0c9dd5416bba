/** The Tomcat guide's site has users before it is connected. The tests build on each other. */
import { copyFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { startShoppers } from "../../kit/crowd/example-shop.js";
import { Browser, MINUTES, runNode, until } from "../../kit/index.js";
import { BUILT } from "../../kit/sidecars/sidecars.js";
import {
  blocks,
  expectServed,
  expectShown,
  expectWell,
  GuideSite,
  NEW_CHECK,
  OLD_CHECK,
  PROXY_LINES,
  PROXY_STEP,
  untilPasses,
  WEBAPPS,
  whyNoSite,
} from "./guide-site.js";
import { guide } from "../../kit/sites/machines.js";
import type { SystemdServer } from "../../kit/sites/machines-systemd.js";

const LIVE = "TOMCAT-BY-HAND";
const HELD_STEP = "Restart each Tomcat";
const [KEEP = ""] = blocks(LIVE, "If you cannot hold requests");
const [HOLDING = ""] = blocks(LIVE, "Make HAProxy hold requests", "haproxy");
const [HELD_RESTART = ""] = blocks(LIVE, HELD_STEP);

const RESTART_STEP = "7. Restart a Tomcat, and stay logged in";
const [RESTART = ""] = blocks("TOMCAT-BY-HAND", RESTART_STEP);
const [DEPLOY = ""] = blocks("TOMCAT", "3. Deploy a WAR");

const LOGIN = new URLSearchParams({ action: "login", user: "ada", password: "demo" });

const whyNot = await whyNoSite();
if (whyNot) process.stderr.write(`The adoption of a live site is not tested: ${whyNot}\n`);

const site = new GuideSite();
let [one, two] = [] as unknown as [SystemdServer, SystemdServer];

/** A user with one item in the cart, whom the balancer keeps on the first machine. */
async function userOfFirst(url: string): Promise<Browser> {
  for (;;) {
    const user = new Browser();
    expect((await user.get(`${url}/shop/cart?add`)).text).toBe("1");
    if (user.cookieHeader.includes("shop-route=one")) return user;
  }
}

describe.skipIf(whyNot)("a live site", { timeout: 10 * MINUTES }, () => {
  beforeAll(async () => {
    [one, two] = (await site.open(2)) as [SystemdServer, SystemdServer];
    const start = async (server: SystemdServer, index: number): Promise<void> => {
      await server.run(`hostname web${index + 1}; echo "${server.address} $(hostname)" >>/etc/hosts
        systemctl start tomcat10 apache2`);
      await untilPasses(server, "curl -fs localhost/shop/");
    };
    await Promise.all([one, two].map(start));
  }, 10 * MINUTES);

  afterAll(() => site.close(), MINUTES);

  test("prints what the guide's steps 2 to 4 show", async () => {
    const install = guide("apt install").replace(/_\S+\.deb/, "_*.deb");
    const [installed] = await Promise.all([one.run(install), two.run(install)]);
    expectShown("TOMCAT-BY-HAND", "2. Install the package", installed);
    await one.run(`curl -fs -b jar -c jar -d '${LOGIN}' localhost/shop/
      curl -fs -b jar -d action=add localhost/shop/`);
    const checked = await one.run(guide("session-mesh tomcat check"));
    expectShown("TOMCAT-BY-HAND", "3. Check your application", checked);
    await one.run(guide("session-mesh init"));
    two.write("/root/join-token", one.read("/etc/session-mesh/join-token"));
    await two.run(guide("session-mesh join"));
    await two.run("session-mesh status --wait 90");
    expectShown(
      "TOMCAT-BY-HAND",
      "4. Start the sidecars",
      await two.run(guide("session-mesh status")),
    );
  });

  test("keeps the cart of a user who reads during the restart, but not of one who clicks", async () => {
    const url = await site.balanceBy(OLD_CHECK);
    const [reader, clicker] = [await userOfFirst(url), await userOfFirst(url)];
    // A quick restart may end before the balancer has noticed it.
    await one.run(`touch /run/hold; mkdir /etc/systemd/system/tomcat10.service.d || true
      printf '[Service]\\nExecStartPre=sh -c "while test -e /run/hold; do sleep 0.2; done"' \\
        >/etc/systemd/system/tomcat10.service.d/hold.conf; systemctl daemon-reload`);
    const installing = one.run(KEEP);
    // The Tomcat that stops is still a plain one, so it can cut a request off.
    const hasMoved = async (): Promise<boolean> =>
      (await clicker.get(`${url}/shop/cart`).catch(() => undefined))?.text === "0";
    await until("the other Tomcat answers", hasMoved, 3 * MINUTES);
    await one.run("rm /run/hold");
    expect(await installing).toMatch(/\/shop: adopted [\d,]+ of [\d,]+ sessions\.\n$/);
    await until("the balancer has taken the first machine back", async () => {
      const visitor = new Browser();
      await visitor.get(`${url}/shop/cart`);
      return visitor.cookieHeader.includes("shop-route=one");
    });
    const carts = [reader, clicker].map(async (user) => (await user.get(`${url}/shop/cart`)).text);
    expect(await Promise.all(carts)).toEqual(["1", "0"]);
    expect(await one.run(`ls ${WEBAPPS} /var/cache/tomcat10/Catalina/*`)).not.toContain("keeper");
    await one.run("session-mesh tomcat uninstall --restart --discard-sessions");
  });

  test("fails no request and loses no cart while HAProxy holds the requests", async () => {
    for (const server of [one, two]) {
      server.write("/etc/apache2/shop.conf", PROXY_LINES);
      await server.run("systemctl reload apache2");
    }
    const users = startShoppers(await site.balanceBy(HOLDING), 4 * MINUTES);
    try {
      await sleep(3_000);
      for (const server of [one, two]) {
        const output = await server.run(HELD_RESTART);
        expect(output).toMatch(/\/shop: adopted (\d+) of \1 sessions/);
        expectShown(LIVE, HELD_STEP, output);
      }
      await sleep(4_000);
    } finally {
      await users.leave();
    }
    expectServed(users);
    await site.balanceBy(NEW_CHECK);
    await expectWell(one);
  });

  test("keeps the example's login through the guide's steps 6 to 8, and prints what they show", async () => {
    const [url, ada] = [await site.balanceBy(NEW_CHECK), new Browser()];
    const submit = (body: URLSearchParams) =>
      ada.get(`${url}/shop/`, { method: "POST", body, redirect: "manual" });
    const page = async () => (await ada.get(`${url}/shop/`)).text;
    await submit(new URLSearchParams({ action: "login", user: "ada", password: "wrong" }));
    expect(await page()).not.toContain("Log out");
    await submit(LOGIN);
    await submit(new URLSearchParams({ action: "add" }));

    await untilPasses(one, "session-mesh doctor | grep -q 'gets a health check every 2 s'");
    expectShown("TOMCAT-BY-HAND", PROXY_STEP, await one.run(guide("session-mesh doctor")));
    expectShown("TOMCAT-BY-HAND", RESTART_STEP, await one.run(guide("session-mesh status")));

    const cookies = join(site.folder, "cookie.txt");
    writeFileSync(cookies, ada.cookieHeader);
    const flags = ["--cookie-file", cookies, "--expect", "Log out", "--after", "1"];
    const { file } = await site.save(RESTART);
    const verify = runNode([...BUILT, "verify", `${url}/shop/`, ...flags, "--", "sh", file]);
    expect.soft(await verify.exited, verify.output).toBe(0);
    expectShown("TOMCAT-DEPLOYS", "Verify", verify.output);

    for (const server of [one, two]) await server.run("cp shop-2.war shop.war");
    copyFileSync(join(site.folder, "shop-2.war"), join(site.folder, "shop.war"));
    for (const output of await site.run(DEPLOY)) {
      // The guide shows these lines as the site's command prints them.
      expectShown("TOMCAT", "3. Deploy a WAR", output.replace(/^/gm, "web1: "));
    }
    expect(await page()).toMatch(/Logged in as ada.*in your cart: 1 .*Served by web\d/s);
    await submit(new URLSearchParams({ action: "logout" }));
    expect(await page()).toMatch(/Log in.*in your cart: 0 /s);
  });
});
