/**
 * The Tomcat guide's site with a second instance and a second application, up to the removal of
 * session-mesh. The tests build on each other.
 */
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { Crowd } from "../../kit/crowd/crowd.js";
import { startShoppers } from "../../kit/crowd/example-shop.js";
import { Browser, MINUTES } from "../../kit/index.js";
import {
  blocks,
  canMove,
  expectServed,
  expectShown,
  expectStatusTrue,
  GuideSite,
  NEW_CHECK,
  OLD_CHECK,
  setUpByGuide,
  untilPasses,
  WEBAPPS,
  whyNoSite,
} from "./guide-site.js";
import { guide } from "../../kit/sites/machines.js";
import type { SystemdServer } from "../../kit/sites/machines-systemd.js";

const whyNot = await whyNoSite();
if (whyNot) process.stderr.write(`The growth of the guide's site is not tested: ${whyNot}\n`);

const [DISCONNECT = "", REMOVE = ""] = blocks("TOMCAT-BY-HAND", "Remove session-mesh");
const [ACCEPT_404 = ""] = blocks("TOMCAT-BY-HAND", "Remove session-mesh", "haproxy");

/** A second instance, whose root application is another than that of the first. */
const ADD_STAFF = `
  mkdir -p /srv/staff; cd /srv/staff; mkdir -p conf/Catalina/localhost logs webapps work
  cp /usr/share/tomcat10/etc/*.xml /usr/share/tomcat10/etc/*.properties conf
  sed -i s/8080/8081/ conf/server.xml; cp /root/shop-2.war webapps/ROOT.war; chown -R tomcat: .
  sed 's|/var/lib/tomcat10|/srv/staff|; /^ProtectSystem/d; /^ExecStartPre/d' \\
    /lib/systemd/system/tomcat10.service >/etc/systemd/system/staff.service
  systemctl daemon-reload`;

const site = new GuideSite();
let [one, two] = [] as unknown as [SystemdServer, SystemdServer];
let users: Crowd | undefined;
let installed = "";

describe.skipIf(whyNot)("the guide's site", { timeout: 10 * MINUTES }, () => {
  beforeAll(async () => {
    [one, two] = (await site.open(2)) as [SystemdServer, SystemdServer];
    await site.onAll(`cp shop-1.war ${WEBAPPS}/ROOT.war; cp shop-2.war shop.war
      systemctl start tomcat10 apache2; ${guide("apt install").replace(/_\S+\.deb/, "_*.deb")}`);
    for (const server of [one, two]) await untilPasses(server, "curl -fs localhost/shop/cart");
    [, installed = ""] = await setUpByGuide(one, two);
    const url = await site.balanceBy(NEW_CHECK);
    await untilPasses(two, "session-mesh doctor | grep -q 'gets a health check every'");
    users = startShoppers(url);
  }, 10 * MINUTES);

  afterAll(async () => {
    await users?.leave();
    await site.close();
  }, MINUTES);

  test("has printed what the guide shows for `tomcat install`", () => {
    expectShown("TOMCAT-BY-HAND", "5. Connect Tomcat", installed);
  });

  test("keeps the logins of a second instance apart, and tells its Tomcats apart", async () => {
    await one.run(ADD_STAFF);
    expect(await one.try("session-mesh tomcat install /srv/staff")).toEqual({
      code: 1,
      output: expect.stringMatching(/tomcat10 also opens \/ in .*SM_SETUP_SHARED_LOGINS/),
    });
    await one.run(`${guide("echo sessionMeshInstance")}; session-mesh tomcat install /srv/staff`);
    await one.run("systemctl start staff");
    await untilPasses(one, "curl -fs localhost:8081/cart");
    const cart = (place: string) => one.run(`curl -fs -b jar -H 'Host: shop' '${place}'`);
    await one.run("curl -fs -c jar -H 'Host: shop' 'localhost:8080/cart?add'");
    expect([await cart(`${two.address}:8080/cart`), await cart("localhost:8081/cart")]).toEqual([
      "1",
      "0",
    ]);
    await untilPasses(two, "session-mesh status | grep -q '^staff@/ .* serving .* staff$'");
    expect(
      await one.run("session-mesh tomcat check shop.war --tomcat /srv/staff --app /"),
    ).toContain("all 2 sessions");
    await expectStatusTrue(two);
    expect((await one.try("session-mesh tomcat deploy shop-2.war")).output).toContain("--tomcat");
  });

  test("fails no request when two jobs deploy two applications", async () => {
    const deploy = "session-mesh tomcat deploy shop-2.war";
    try {
      // The slow page keeps the first deploy going until the second has made its check.
      const flags = "--app /shop --tomcat /var/lib/tomcat10 --path '/cart?ms=15000'";
      const first = one.start(`${deploy} ${flags}`);
      await first.untilPrinted(/Replaced/, 3 * MINUTES);
      await untilPasses(two, `session-mesh status --json | grep -q '"isDeploying": *true'`);
      expect(await two.run(`${deploy} --app / --path /cart`)).toMatch(
        /Waiting up to 120 s for another deploy to end on \S+ \(tomcat10\).*of \/ serves/s,
      );
      expect(await first.exited, first.output).toBe(0);
    } finally {
      await users?.leave();
    }
    expectServed(users);
  });

  test("refuses a deploy while the other machine's Apache is stopped", async () => {
    await two.run("systemctl stop apache2");
    await untilPasses(one, `session-mesh status --json | grep -qE '"uncheckedMs": *[0-9]{5}'`);
    const { output } = await one.try(
      "session-mesh tomcat deploy shop.war --tomcat /var/lib/tomcat10",
    );
    await two.run("systemctl start apache2");
    expect(await canMove(two, one.address, two.address)).toBe(true);
    expect(output).toMatch(/health checks have stopped on: \S+.*SM_RELEASE_LAST_MACHINE/s);
  });

  test("fails no request during the removal, and serves after it", async () => {
    await one.run(`systemctl stop staff
      session-mesh tomcat uninstall /srv/staff --discard-sessions
      rm -r /srv/staff /etc/systemd/system/staff.service; systemctl daemon-reload`);
    users = startShoppers(
      await site.balanceBy(NEW_CHECK.replace(/.*http-check expect.*\n/, ACCEPT_404)),
    );
    const outputs = await site.run(DISCONNECT);
    const faults = await users.leave();
    // The users lose their carts, and so get 200 with another count.
    expect(new Set(faults.map((fault) => / gave (\d+)/.exec(fault)?.[1]))).toEqual(
      new Set(["200"]),
    );
    const url = await site.balanceBy(OLD_CHECK);
    const warning = expect.stringMatching(
      /404.*old health check.*log in again.*Stopped Tomcat.*\/shop serves/s,
    );
    expect(outputs).toEqual([warning, warning]);
    await site.onAll(`${REMOVE.trim()} -y; test ! -e /usr/bin/session-mesh`);
    for (let user = 0; user < 2; user++) {
      const browser = new Browser();
      for (const count of ["1", "2"])
        expect(await browser.get(`${url}/shop/cart?add`)).toMatchObject({
          status: 200,
          text: count,
        });
    }
    await site.onAll("curl -fs localhost/shop/cart");
  });
});
