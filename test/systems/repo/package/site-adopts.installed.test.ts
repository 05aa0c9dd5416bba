/** The Tomcat guide's site has users before it is connected. The tests build on each other. */
import { setTimeout as sleep } from "node:timers/promises";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { Browser, until } from "../../../kit/index.js";
import { Users } from "./deploy-shop.js";
import {
  blocks,
  expectServed,
  expectWell,
  GuideSite,
  MINUTES,
  NEW_CHECK,
  OLD_CHECK,
  PROXY_LINES,
  untilPasses,
  WEBAPPS,
  whyNoSite,
} from "./guide-site.js";
import { guide } from "./machines.js";
import type { SystemdServer } from "./machines-systemd.js";

const [KEEP = ""] = blocks("TOMCAT", "Users who are logged in now");
const [HOLDING = ""] = blocks("TOMCAT", "Hold requests during the restart", "haproxy");
const [HELD_RESTART = ""] = blocks("TOMCAT", "Hold requests during the restart");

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
    const start = async (server: SystemdServer): Promise<void> => {
      await server.run("systemctl start tomcat10 apache2; apt install ./session-mesh_*.deb");
      await untilPasses(server, "curl -fs localhost/shop/cart");
    };
    await Promise.all([one, two].map(start));
    await one.run(guide("session-mesh init"));
    two.write("/root/join-token", one.read("/etc/session-mesh/join-token"));
    await two.run(guide("session-mesh join"));
    await one.run("session-mesh status --wait 90");
  }, 10 * MINUTES);

  afterAll(() => site.close(), MINUTES);

  test("keeps the cart of a user who reads during the restart, but not of one who clicks", async () => {
    const url = await site.balanceBy(OLD_CHECK);
    const [reader, clicker] = [await userOfFirst(url), await userOfFirst(url)];
    // A quick restart may end before the balancer has noticed it.
    await one.run(`touch /run/hold; mkdir /etc/systemd/system/tomcat10.service.d || true
      printf '[Service]\\nExecStartPre=sh -c "while test -e /run/hold; do sleep 0.2; done"' \\
        >/etc/systemd/system/tomcat10.service.d/hold.conf; systemctl daemon-reload`);
    const installing = one.run(KEEP);
    const hasMoved = async (): Promise<boolean> =>
      (await clicker.get(`${url}/shop/cart`)).text === "0";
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
    await one.run("session-mesh tomcat uninstall --restart");
  });

  test("fails no request and loses no cart while HAProxy holds the requests", async () => {
    for (const server of [one, two]) {
      server.write("/etc/apache2/shop.conf", PROXY_LINES);
      await server.run("systemctl reload apache2");
    }
    const users = new Users(await site.balanceBy(HOLDING), 4 * MINUTES);
    try {
      await sleep(3_000);
      for (const server of [one, two])
        expect(await server.run(HELD_RESTART)).toMatch(/\/shop: adopted (\d+) of \1 sessions/);
      await sleep(4_000);
    } finally {
      await users.leave();
    }
    const longestMs = Math.max(...users.visits.map(({ tookMs }) => tookMs));
    process.stderr.write(`The longest request took ${Math.round(longestMs / 1_000)} s\n`);
    expectServed(users);
    await site.balanceBy(NEW_CHECK);
    await expectWell(one);
  });
});
