/**
 * One life of the Tomcat guide's site, by the guide's own lines: two machines with a real systemd,
 * Debian's Tomcat and Apache, and HAProxy before them. It begins with the previous release, and
 * the tests build on each other.
 */
import { copyFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { Crowd } from "../../kit/crowd/crowd.js";
import { startShoppers } from "../../kit/crowd/example-shop.js";
import { Browser, MINUTES, runNode } from "../../kit/index.js";
import { BUILT } from "../../kit/sidecars/sidecars.js";
import {
  blocks,
  expectServed,
  expectWell,
  GuideSite,
  NEW_CHECK,
  OLD_CHECK,
  setUpByGuide,
  untilPasses,
  whyNoSite,
} from "./guide-site.js";
import { guide } from "../../kit/sites/machines.js";
import type { SystemdServer } from "../../kit/sites/machines-systemd.js";
import { hasHistory } from "./previous-package.js";

const KEY_FILE = "/var/lib/tomcat10/conf/session-mesh-key";
const NEW_KEY = "the-key-that-replaces-the-first";

const whyNot = await whyNoSite();
if (whyNot) process.stderr.write(`The life of the guide's site is not tested: ${whyNot}\n`);
if (!hasHistory) process.stderr.write("The site is not upgraded: the repository has no history\n");

const RESTART = /-- (session-mesh roll .*)/.exec(blocks("TOMCAT-DEPLOYS", "Verify").join(""))![1]!;
const [DEPLOY = ""] = blocks("TOMCAT-DEPLOYS", "Deploy a WAR");
const [UPGRADE = ""] = blocks("TOMCAT-BY-HAND", "Upgrade");

const site = new GuideSite();
let [one, two] = [] as unknown as [SystemdServer, SystemdServer];
let users: Crowd | undefined;

/** Fills a cart, and lets `verify` watch a restart of both Tomcats as that user. */
async function verifyRestart(url: string, flag = ""): Promise<unknown> {
  const [browser, cookies] = [new Browser(), join(site.folder, "cookie.txt")];
  await browser.get(`${url}/shop/cart?add`);
  writeFileSync(cookies, browser.cookieHeader);
  const flags = ["--cookie-file", cookies, "--expect", "1", "--after", "1", "--json"];
  const { file } = await site.save(RESTART.replace(" roll ", ` roll ${flag} `));
  const verify = runNode([...BUILT, "verify", `${url}/shop/cart`, ...flags, "--", "sh", file]);
  await verify.exited;
  process.stderr.write(verify.stdout);
  return JSON.parse(verify.stdout);
}

describe.skipIf(whyNot)("the guide's site", { timeout: 10 * MINUTES }, () => {
  beforeAll(async () => {
    [one, two] = (await site.open(2)) as [SystemdServer, SystemdServer];
    const first = hasHistory ? "./previous.deb" : "./session-mesh_*.deb";
    await site.onAll(`systemctl start tomcat10 apache2
      ${guide("apt install").replace(/\S+\.deb/, first)}`);
    for (const server of [one, two]) await untilPasses(server, "curl -fs localhost/shop/cart");
  }, 10 * MINUTES);

  afterAll(async () => {
    await users?.leave();
    await site.close();
  }, MINUTES);

  test("loses a login at a restart before the set-up", async () => {
    expect(await verifyRestart(await site.balanceBy(OLD_CHECK), "--page /shop/cart")).toMatchObject(
      {
        commandExitCode: 0,
        incidents: expect.arrayContaining([expect.objectContaining({ kind: "lost" })]),
      },
    );
  });

  test("loses nothing after it, at the restarts that replace Tomcat's key", async () => {
    const outputs = await setUpByGuide(one, two);
    expect(outputs.map((output) => output.includes('"/shop" also runs on'))).toEqual([false, true]);
    const url = await site.balanceBy(NEW_CHECK);
    await untilPasses(two, "session-mesh doctor | grep -q 'gets a health check every'");
    users = startShoppers(url);
    // A site that installed by hand takes these steps in each Manager's `keyFile`.
    await site.onAll(`echo ${NEW_KEY} >>${KEY_FILE}`);
    expect(await verifyRestart(url)).toMatchObject({ ok: true, isLoginTested: true });
    await site.onAll(`sed -i '1{h;d};2G' ${KEY_FILE}`);
    await site.run(RESTART);
    // The old key is removed when its sessions have ended.
    await users.leave();
    expectServed(users);
    users = startShoppers(url);
    await site.onAll(`sed -i 2d ${KEY_FILE}`);
  });

  test.skipIf(!hasHistory)("keeps its users and its key through the upgrade", async () => {
    const upgrade = UPGRADE.replace(/_\S+\.deb/, "_*.deb");
    const outputs = await site.run(upgrade, one.address);
    await expectWell(one);
    outputs.push(...(await site.run(upgrade, two.address)));
    await expectWell(two);
    expect(outputs.filter((each) => each.includes("key stays as it is"))).toHaveLength(2);
    expect(await site.onAll(`cat ${KEY_FILE}`)).toEqual([`${NEW_KEY}\n`, `${NEW_KEY}\n`]);
    expectServed(users);
  });

  test("deploys after it has followed the warning about its key", async () => {
    for (const server of [one, two]) {
      const [copy = ""] = /cp [^`]+/.exec(await server.run("session-mesh tomcat install")) ?? [];
      expect(await server.run(`${copy}; session-mesh tomcat install`)).not.toContain("Warning");
    }
    await site.onAll("cp shop-2.war shop.war");
    copyFileSync(join(site.folder, "shop-2.war"), join(site.folder, "shop.war"));
    await site.run(DEPLOY);
    await site.onAll("curl -si localhost/shop/cart | grep -q 'Shop-Version: 2'");
    await expectWell(one);
    expectServed(users);
  });
});
