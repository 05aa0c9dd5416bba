/**
 * One life of the Tomcat guide's site, by the guide's own lines: two machines with a real systemd,
 * Debian's Tomcat and Apache, and HAProxy before them. It begins with the previous release, and
 * the tests build on each other.
 */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { Browser, runNode } from "../../../kit/index.js";
import { BUILT } from "../../../kit/sidecars.js";
import { Users } from "./deploy-shop.js";
import {
  blocks,
  canMove,
  expectServed,
  expectStatusTrue,
  expectWell,
  GuideSite,
  MINUTES,
  NEW_CHECK,
  PROXY_LINES,
  READY,
  untilPasses,
  WEBAPPS,
  whyNoSite,
} from "./guide-site.js";
import { guide } from "./machines.js";
import type { SystemdServer } from "./machines-systemd.js";
import { hasHistory } from "./previous-package.js";

const KEY_FILE = "/var/lib/tomcat10/conf/session-mesh-key";
const NEW_KEY = "the-key-that-replaces-the-first";

const whyNot = await whyNoSite();
if (whyNot) process.stderr.write(`The life of the guide's site is not tested: ${whyNot}\n`);
if (!hasHistory) process.stderr.write("The site is not upgraded: the repository has no history\n");

const RESTART = /-- (sh roll.*)/.exec(blocks("TOMCAT", "Verify").join(""))![1]!;
const [DEPLOY = ""] = blocks("TOMCAT", "Deploy a new version");
const [UPGRADE = ""] = blocks("UPGRADING", "A Tomcat site");
const [DISCONNECT = "", REMOVE = ""] = blocks("TOMCAT", "Remove session-mesh");
const OLD_CHECK = NEW_CHECK.replace(/GET \S+/, "GET /shop/cart");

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
let users: Users | undefined;

const onBoth = (script: string) => Promise.all([one.run(script), two.run(script)]);

/** Fills a cart, and lets `verify` watch a restart of both Tomcats as that user. */
async function verifyRestart(url: string, page = ""): Promise<unknown> {
  const [browser, cookies] = [new Browser(), join(site.folder, "cookie.txt")];
  await browser.get(`${url}/shop/cart?add`);
  writeFileSync(cookies, browser.cookieHeader);
  const flags = ["--cookie-file", cookies, "--expect", "1", "--after", "1", "--json"];
  const { file } = await site.save(`page=${page} ${RESTART}`);
  const verify = runNode([...BUILT, "verify", `${url}/shop/cart`, ...flags, "--", "sh", file]);
  await verify.exited;
  process.stderr.write(verify.stdout);
  return JSON.parse(verify.stdout);
}

describe.skipIf(whyNot)("the guide's site", { timeout: 10 * MINUTES }, () => {
  beforeAll(async () => {
    [one, two] = (await site.open(2)) as [SystemdServer, SystemdServer];
    const first = hasHistory ? "./previous.deb" : "./session-mesh_*.deb";
    await onBoth(`cp shop-1.war ${WEBAPPS}/ROOT.war; systemctl start tomcat10 apache2
      ${guide("apt install").replace(/\S+\.deb/, first)}`);
    for (const server of [one, two]) await untilPasses(server, "curl -fs localhost/shop/cart");
  }, 10 * MINUTES);

  afterAll(async () => {
    await users?.leave();
    await site.close();
  }, MINUTES);

  test("loses a login at a restart before the set-up", async () => {
    expect(await verifyRestart(await site.balanceBy(OLD_CHECK), "/shop/cart")).toMatchObject({
      commandExitCode: 0,
      incidents: expect.arrayContaining([expect.objectContaining({ kind: "lost" })]),
    });
  });

  test("loses nothing after it, at the restarts that replace Tomcat's key", async () => {
    await one.run(guide("session-mesh init"));
    two.write("/root/join-token", one.read("/etc/session-mesh/join-token"));
    await two.run(guide("session-mesh join"));
    const outputs: string[] = [];
    for (const server of [one, two]) {
      outputs.push(await server.run(guide("session-mesh tomcat install --restart")));
      server.write("/etc/apache2/shop.conf", PROXY_LINES);
      await server.run("systemctl reload apache2");
      await untilPasses(server, `curl -fs '${READY}'`);
    }
    expect(outputs.map((output) => output.includes('"/shop" also runs on'))).toEqual([false, true]);
    const url = await site.balanceBy(NEW_CHECK);
    await untilPasses(two, "session-mesh doctor | grep -q 'gets a health check every'");
    users = new Users(url);
    // A site that installed by hand takes these steps in each Manager's `keyFile`.
    await onBoth(`echo ${NEW_KEY} >>${KEY_FILE}`);
    expect(await verifyRestart(url)).toMatchObject({ ok: true, isLoginTested: true });
    await onBoth(`sed -i '1{h;d};2G' ${KEY_FILE}`);
    await site.run(RESTART);
    // The old key is removed when its sessions have ended.
    await users.leave();
    expectServed(users);
    users = new Users(url);
    await onBoth(`sed -i 2d ${KEY_FILE}`);
  });

  test.skipIf(!hasHistory)("keeps its users and its key through the upgrade", async () => {
    const upgrade = UPGRADE.replace(/_\S+\.deb/, "_*.deb");
    const outputs = await site.run(upgrade, one.address);
    const name = /"node": "(.*)"/.exec(two.read("/etc/session-mesh.json"))![1];
    for (const verb of ["status", "doctor"])
      expect(await one.run(`session-mesh ${verb}`)).toContain(`keys were not compared on ${name}.`);
    expect((await expectStatusTrue(one)).compared).toEqual([one.address]);
    outputs.push(...(await site.run(upgrade, two.address)));
    await expectWell(two);
    const installed = expect.stringMatching(/Started Tomcat.*key stays as it is.*\/shop serves/s);
    expect(outputs.filter((each) => each.includes("Stopped Tomcat"))).toEqual([
      installed,
      installed,
    ]);
    expect(await onBoth(`cat ${KEY_FILE}`)).toEqual([`${NEW_KEY}\n`, `${NEW_KEY}\n`]);
    expectServed(users);
  });

  test("deploys after it has followed the warning about its key", async () => {
    for (const server of [one, two]) {
      const [copy = ""] = /cp [^`]+/.exec(await server.run("session-mesh tomcat install")) ?? [];
      expect(await server.run(`${copy}; session-mesh tomcat install`)).not.toContain("Warning");
    }
    await onBoth("cp shop-2.war shop.war");
    await site.run(DEPLOY);
    await onBoth("curl -si localhost/shop/cart | grep -q 'Shop-Version: 2'");
    await expectWell(one);
    expectServed(users);
  });

  test("keeps the logins of a second instance apart, and tells its Tomcats apart", async () => {
    await one.run(ADD_STAFF);
    expect(await one.run("session-mesh tomcat install /srv/staff")).toMatch(
      /"\/" also runs on \S+ \(\/var\/lib\/tomcat10\), .*\n.*`sessionMeshInstance`/,
    );
    await one.run(guide("echo sessionMeshInstance"));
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
    expect(output).toMatch(/health checks of \S+ have stopped.*SM_RELEASE_LAST_MACHINE/s);
  });

  test("serves after the removal", async () => {
    const url = await site.balanceBy(OLD_CHECK);
    await one.run(`systemctl stop staff
      session-mesh tomcat uninstall /srv/staff
      rm -r /srv/staff /etc/systemd/system/staff.service; systemctl daemon-reload`);
    const outputs = await site.run(DISCONNECT.replace("/shop/", "/shop/cart"));
    const warning = expect.stringMatching(
      /404.*old health check.*log in again.*Stopped Tomcat.*\/shop serves/s,
    );
    expect(outputs).toEqual([warning, warning]);
    await onBoth(`${REMOVE.trim()} -y; test ! -e /usr/bin/session-mesh`);
    for (let user = 0; user < 2; user++) {
      const browser = new Browser();
      for (const count of ["1", "2"])
        expect(await browser.get(`${url}/shop/cart?add`)).toMatchObject({
          status: 200,
          text: count,
        });
    }
    await onBoth("curl -fs localhost/shop/cart");
  });
});
