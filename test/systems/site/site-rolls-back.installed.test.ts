/**
 * The guide's site is upgraded and rolled back by the manual's own lines. One machine has
 * mod_proxy_ajp, and the other mod_jk. The tests build on each other.
 */
import { execFileSync } from "node:child_process";
import { copyFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { Crowd } from "../../kit/crowd/crowd.js";
import { startCustomers, startHastyShoppers } from "../../kit/crowd/example-shop.js";
import { MINUTES, until } from "../../kit/index.js";
import type { SystemdServer } from "../../kit/sites/machines-systemd.js";
import { INSTALLED } from "../../kit/sites/shipped-scripts.js";
import {
  blocks,
  expectWell,
  GuideSite,
  NEW_CHECK,
  READY,
  setUpByGuide,
  untilPasses,
  untilReady,
  WEBAPPS,
  whyNoSite,
} from "./guide-site.js";
import { hasHistory, previousPackage } from "./previous-package.js";

const CONNECTOR =
  '<Connector protocol="AJP/1.3" address="127.0.0.1" port="8009" secretRequired="false"/>';
const AJP_LINES = blocks("PROXIES", "AJP and mod_jk", "apache");
const [UPGRADE = ""] = blocks("TOMCAT-BY-HAND", "Upgrade");

const whyNot = hasHistory
  ? await whyNoSite("/usr/lib/apache2/modules/mod_jk.so")
  : "the repository has no history";
if (whyNot) process.stderr.write(`The rollback of the guide's site is not tested: ${whyNot}\n`);

const site = new GuideSite();
let [one, two] = [] as unknown as [SystemdServer, SystemdServer];
let url: string;
let customers: Crowd | undefined;
let hasty: Crowd | undefined;

async function arrive(): Promise<Crowd> {
  const arrived = (customers = startCustomers(url));
  await until("the customers have logged in", () => arrived.counts.logins >= 10, MINUTES);
  return arrived;
}

/** Afterwards both sidecars and both jars must have the version of this package. */
async function rollTo(deb: string, command: string): Promise<void> {
  await site.run(command.replace(/\S+\.deb/, `./${deb}`));
  await expectWell(one);
  const version = (await one.run(`dpkg-deb --field ${deb} Version`)).trim();
  const status = await one.run("session-mesh status");
  expect(status.match(/(?<= )\d+\.\d+\.\d+(?=\s)/g), status).toEqual(Array(4).fill(version));
}

async function deploy(war: string): Promise<void> {
  copyFileSync(join(site.folder, war), join(site.folder, "shop.war"));
  await site.onAll(`cp ${war} shop.war`);
  await site.run("session-mesh deploy shop.war");
  await site.onAll(`cmp ${war} ${WEBAPPS}/shop.war`);
}

describe.skipIf(whyNot)("the guide's site behind AJP", { timeout: 15 * MINUTES }, () => {
  beforeAll(async () => {
    [one, two] = (await site.open(2)) as [SystemdServer, SystemdServer];
    await site.onAll(`sed -i '/<Engine name="Catalina" defaultHost="localhost">/i ${CONNECTOR}' /etc/tomcat10/server.xml
      a2enmod proxy_ajp jk; systemctl start tomcat10 apache2; dpkg -i previous.deb`);
    execFileSync("dpkg-deb", ["--extract", await previousPackage(), join(site.folder, "previous")]);
    await setUpByGuide(one, two);
    for (const [index, server] of [one, two].entries()) {
      server.write("/etc/apache2/shop.conf", AJP_LINES[index]!);
      await server.run("systemctl restart apache2");
      await untilReady(server);
      await server.run("curl -fs localhost/shop");
      expect((await server.run("curl -fs localhost/shop/?padding=9000")).length).toBeGreaterThan(
        9_000,
      );
    }
    url = await site.balanceBy(NEW_CHECK);
    await untilPasses(two, "session-mesh doctor | grep -q 'gets a health check every'");
  }, 15 * MINUTES);

  afterAll(async () => {
    await Promise.all([customers?.leave(), hasty?.leave()]);
    await site.close();
  }, 2 * MINUTES);

  test("keeps each login, cart and logout through an upgrade and its rollback", async () => {
    const shopping = await arrive();
    const clicking = (hasty = startHastyShoppers(url));
    await until("clicks overlap", () => clicking.counts.overlaps >= 10, MINUTES);
    // The machine that runs the upgrade still has the previous package.
    site.main = join(site.folder, "previous/usr/lib/session-mesh/dist/main.js");
    await rollTo("session-mesh_*.deb", UPGRADE);
    await site.onAll(`test ! -e ${INSTALLED}/roll.sh`);
    // Both modules must pass on the header of a roll, in each direction.
    const script = "curl -fs -H 'Session-Mesh-Roll: 1' -D -";
    for (const server of [one, two])
      expect(await server.run(`${script} '${READY}'`)).toMatch(/Session-Mesh-Roll: .*peers=1/);
    // A job's machine can have either release.
    await deploy("shop-2.war");
    expect(await site.run("session-mesh roll systemctl restart tomcat10")).toHaveLength(2);
    site.main = undefined;
    await rollTo("previous.deb", UPGRADE);
    await deploy("shop-1.war");
    await Promise.all([shopping.leave(), clicking.leave()]);
    const counts = { ...shopping.counts, hasty: clicking.counts };
    process.stderr.write(`The customers made ${JSON.stringify(counts)}\n`);
    expect([...shopping.faults, ...clicking.faults].slice(0, 10)).toEqual([]);
  });

  test("has customers who notice a restart without session-mesh", async () => {
    const { faults } = await arrive();
    await one.run(
      "systemctl stop tomcat10; session-mesh tomcat uninstall --discard-sessions; systemctl start tomcat10",
    );
    await untilPasses(one, "curl -fs localhost/shop/cart");
    // Plain Tomcat has no readiness route, so the front page answers the health check.
    const toFrontPage = "ProxyPass /META-INF/session-mesh/ready ajp://127.0.0.1:8009/shop/";
    one.write(
      "/etc/apache2/shop.conf",
      AJP_LINES[0]!.replace(/ProxyPassMatch \S+ \S+/, toFrontPage),
    );
    await one.run("systemctl reload apache2");
    // With no server at all, each customer would get a 503 and start anew.
    await until("the balancer uses the plain Tomcat", async () => {
      const { headers } = await fetch(`${url}/shop/`, { method: "HEAD" });
      return headers.getSetCookie().some((it) => it.startsWith("shop-route=one"));
    });
    await two.run("systemctl stop tomcat10");
    await until("a login is lost", () => faults.some((it) => it.includes("Log in<")), MINUTES);
  });
});
