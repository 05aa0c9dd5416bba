/**
 * A site with users is set up, grows, is upgraded and removed, and each command is interrupted.
 * The tests build on each other.
 */
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { Crowd } from "../../kit/crowd/crowd.js";
import { startChatters, startCustomers, startSlowShoppers } from "../../kit/crowd/example-shop.js";
import { Browser, MINUTES, until } from "../../kit/index.js";
import { blocksOf, sectionOf } from "../../kit/manual.js";
import type { SystemdServer } from "../../kit/sites/machines-systemd.js";
import { expectShown, untilPasses } from "../site/guide-site.js";
import { hasHistory, previousPackage } from "../site/previous-package.js";
import { blocksIn, KILL_STEP, OLD_CHECK, PLAIN_PROXY, PlainSite } from "./plain-site.js";
import { VIRTUAL_HOST, whyNoPlainSite } from "./plain-site.js";

const USERS = 100;
const SETUP = "session-mesh setup web1 web2";
const REMOVE = "session-mesh remove";
const [BACKEND = ""] = blocksOf(sectionOf("docs/guides/PROXIES.md", "The health check"), "haproxy");
const CHECK = BACKEND.replace(/^ *(backend|cookie|server) .*\n/gm, "");

/** Debian's two admin applications, which have a context file each. */
const ADD_MANAGERS = `
  mkdir -p /etc/tomcat10/Catalina/localhost
  for app in manager host-manager; do
    mkdir -p /usr/share/tomcat10-admin/$app
    echo "<Context docBase='/usr/share/tomcat10-admin/$app'/>" >/etc/tomcat10/Catalina/localhost/$app.xml
  done`;

const whyNot = await whyNoPlainSite();
if (whyNot) process.stderr.write(`A site's setup is not tested: ${whyNot}\n`);
if (!hasHistory) process.stderr.write("The site is not upgraded: the repository has no history\n");

const site = new PlainSite();
let [one, two, three] = [] as unknown as [SystemdServer, SystemdServer, SystemdServer];
let crowd: Crowd;
let plainFiles: string[];

/** They change if Tomcat restarts, or Apache restarts or reloads. */
const tomcatPids = () => site.onAll("systemctl show -P MainPID tomcat10");
const apacheLog = () => site.onAll("journalctl -qu apache2");

/** Runs `work` while more users log in and out, and keep WebSockets open. No Tomcat may restart. */
async function expectUnnoticed(work: () => Promise<void>): Promise<void> {
  const [pids, customers, sockets] = [
    await tomcatPids(),
    startCustomers(site.url),
    startChatters(site.url, 6),
  ];
  await until("customers have logged in", () => customers.counts.logins >= 6, MINUTES);
  try {
    await work();
    expect(await harm()).toEqual([]);
  } finally {
    await Promise.all([customers.leave(), sockets.leave()]);
  }
  expect([...customers.faults, ...sockets.faults]).toEqual([]);
  expect(await tomcatPids()).toEqual(pids);
}

/** A user with one item, who does not click by itself. */
async function idleUser(): Promise<() => Promise<string>> {
  const browser = new Browser();
  await browser.get(`${site.url}/shop/cart`, { method: "POST" });
  return async () => (await browser.get(`${site.url}/shop/cart`)).text;
}

const exitsOf = (outputs: string[]): number[] => outputs.map((it) => Number(/\d+/.exec(it)![0]));

/** Each user must click once more, to show what the last restart has done. */
async function harm(): Promise<string[]> {
  await crowd.untilMore(2 * USERS);
  return crowd.takeFaults();
}

/** Kills the step on that machine as soon as its Tomcat is stopping. */
const killStepInStop = (machine: SystemdServer): Promise<string> =>
  machine.run(
    `until [ "$(systemctl is-active tomcat10)" != active ]; do sleep 0.5; done; ${KILL_STEP}`,
  );

describe.skipIf(whyNot)("a site with users", { timeout: 15 * MINUTES }, () => {
  beforeAll(async () => {
    await site.open(3);
    [one, two, three] = site.machines as [SystemdServer, SystemdServer, SystemdServer];
    await site.onAll(ADD_MANAGERS);
    for (const machine of site.machines)
      machine.write(VIRTUAL_HOST, PLAIN_PROXY.replace("\n", " upgrade=websocket\n"));
    for (const machine of [one, two]) await machine.run("systemctl start tomcat10 apache2");
    for (const machine of [one, two]) await untilPasses(machine, "curl -fs localhost/shop/");
    await site.balanceBy(OLD_CHECK);
    crowd = startSlowShoppers(site.url, USERS);
    plainFiles = await site.files();
  }, 10 * MINUTES);

  afterAll(async () => {
    await crowd?.leave();
    await site.close();
  }, 6 * MINUTES);

  test("a dry run changes no file, and reloads no proxy", async () => {
    const log = await apacheLog();
    expect(await site.try(`${SETUP} --dry-run`)).toMatch(
      /^exit 0.*web2: will .*connect the running Tomcat.*Nothing was changed/s,
    );
    expect([await site.files(), await apacheLog()]).toEqual([plainFiles, log]);
    await two.run("test ! -e /usr/bin/session-mesh");
  });

  test("setup goes unnoticed with no edit, although it is interrupted and its step is killed", async () => {
    const outputs: string[] = [];
    await expectUnnoticed(async () => {
      outputs.push(await site.follow(SETUP, /web2: Installing/));
      outputs.push(await site.follow(SETUP, /web1: .*moved/));
      const killing = two.run(
        `until grep -q MeshManager /etc/tomcat10/context.xml; do sleep 0.05; done; ${KILL_STEP}`,
      );
      outputs.push(await site.try(SETUP));
      await killing;
      outputs.push(await site.try(SETUP));
      expect(exitsOf(outputs), outputs.join("\n")).toEqual([130, 130, 1, 0]);
    });
    expect(outputs.join()).not.toMatch(/smjoin|manager\b/);
    expect(await two.run("journalctl")).not.toContain("smjoin");
    expect(outputs[3]).toMatch(/a deploy works in place.*add the line proxy=apache2/s);
    expect(blocksIn(outputs[3]!)).toEqual([CHECK]);
  });

  test("the first deploy needs no health check, and harms no user", async () => {
    const output = await site.try("session-mesh deploy shop-2.war");
    expect(output).toMatch(/^exit 0/);
    expect(await harm()).toEqual([]);
  });

  test("with the optional check, the users of a Tomcat that stops keep their sessions", async () => {
    await site.balanceBy(CHECK);
    for (const machine of [one, two])
      await untilPasses(machine, "session-mesh doctor | grep -q 'gets a health check every'");
    expect(await site.try("session-mesh roll systemctl restart tomcat10")).toMatch(/^exit 0/);
    expect(await harm()).toEqual([]);
  });

  test("a second setup finds nothing to do", async () => {
    const files = await site.files();
    expect(await site.try(SETUP)).toMatch(
      /^exit 0.*web1: is set up already.*checks every host.*Done/s,
    );
    expect(await site.files()).toEqual(files);
  });

  test.each([
    "/META-INF/session-mesh/ready",
    "/META-INF/session%2dmesh/%72eady",
    "/shop/..//META-INF/./session-mesh/x/../ready",
  ])("a visitor cannot reach %s, which Apache would pass on", async (path) => {
    const curl = (origin: string) => `curl -s --path-as-is '${origin}${path}'`;
    expect(await one.run(curl("web2"))).toBe("ready\n");
    expect(await site.statusOf(path)).toBe(404);
  });

  test("setup adds a machine whose Redis has the usual port, once it has the same WAR", async () => {
    three.start("redis-server --port 6379 --save ''");
    await three.run("systemctl start tomcat10 apache2");
    await untilPasses(three, "curl -fs localhost/shop/");
    expect(await site.try("session-mesh setup web3")).toMatch(
      /^exit 1.*web3: .*SM_SITE_OTHER_WAR/s,
    );
    await three.run("cp shop-2.war /var/lib/tomcat10/webapps/shop.war; systemctl restart tomcat10");
    await untilPasses(three, "curl -fs localhost/shop/");
    expect(await site.try("session-mesh setup web3")).toMatch(/^exit 0.*Add web3 to the load/s);
    site.servers.push("10.0.0.3:80");
    await site.balanceBy(CHECK);
    await untilPasses(three, "session-mesh doctor | grep -q 'gets a health check every'");
    expect(one.read("/etc/session-mesh/site.conf")).toContain('hosts="web1 web2 web3"');
    expect(await harm()).toEqual([]);
  });

  test("upgrade refuses a package that is two versions away, and one that is cut off", async () => {
    await one.run(`dpkg-deb -R session-mesh.deb far; sed -i 's/^Version: .*/Version: 0.99.0/' far/DEBIAN/control
      dpkg-deb -Znone -b far far.deb; head -c 9000000 far.deb >cut.deb; rm -r far`);
    expect(await site.try("session-mesh upgrade far.deb")).toMatch(
      /^exit 1(.*SM_SITE_VERSION_GAP){3}.*Nothing was changed/s,
    );
    expect(await site.try("session-mesh upgrade cut.deb")).toMatch(/^exit 1.*SM_SITE_PACKAGE_/s);
  });

  test.skipIf(!hasHistory)("upgrade goes back and forth, and harms no user", async () => {
    one.upload(await previousPackage());
    const back = "session-mesh upgrade /tmp/previous.deb";
    expect(await site.follow(back, /web2: Installing/)).toMatch(/^exit 130/);
    const killing = killStepInStop(three);
    expect(await site.try(back)).toMatch(/^exit 1.*web2: has this package already/s);
    await killing;
    expect(await site.try(back)).toMatch(/^exit 0.*web3: has this package already/s);
    const digest = "md5sum </usr/lib/session-mesh/dist/main.js";
    const older = await site.onAll(digest);
    expect(new Set(older).size).toBe(1);
    await one.run("dpkg -i session-mesh.deb");
    expect(await site.try("session-mesh upgrade session-mesh.deb")).toMatch(/^exit 0/);
    expect(await site.onAll(digest)).not.toContain(older[0]);
    await one.run("session-mesh status --wait 60");
    expect(await harm()).toEqual([]);
  });

  test("upgrade does not take out the last host that serves", async () => {
    await two.run("echo >>/var/lib/tomcat10/lib/session-mesh-tomcat10.jar");
    await three.run("systemctl stop tomcat10; systemctl stop apache2; systemctl start tomcat10");
    const upgrade = "session-mesh upgrade session-mesh.deb --hosts 'web2 web3' --wait 3";
    expect(await site.try(upgrade)).toMatch(/^exit 1.*web3 does not serve.*Nothing was changed/s);
    await three.run("systemctl start apache2");
    await untilPasses(three, "curl -fs localhost/shop/");
  });

  test("remove logs nobody out, although it is interrupted, and later restores every file", async () => {
    const age = "touch -c -d '-31 minutes' /etc/session-mesh/left";
    const [comesBack] = [await idleUser(), await idleUser()];
    await expectUnnoticed(async () => {
      const outputs = [await site.follow(REMOVE, /web1: The Tomcat in/)];
      outputs.push(await site.try(REMOVE));
      expect(exitsOf(outputs), outputs.join("\n")).toEqual([130, 0]);
      expectShown("TOMCAT-MAINTENANCE", "Remove session-mesh", outputs[1]!);
      for (const command of ["roll systemctl restart tomcat10", "deploy shop-1.war"])
        expect(await site.try(`session-mesh ${command}`)).toMatch(/^exit 1.*own Manager back/s);
      expect(await comesBack()).toBe("1");
      expect(await harm()).toEqual([]);

      await one.run(age);
      expect(await site.try(REMOVE)).toMatch(/^exit 0.*Not finished/s);
      await site.onAll(age);
      expect(await site.follow(REMOVE, /Waiting for the end of the health/)).toMatch(/^exit 130/);
      await site.balanceBy(OLD_CHECK);
      expect(await site.follow(REMOVE, /web2: Stopped the sidecar/)).toMatch(/^exit 130/);
      expect(await site.try(REMOVE)).toMatch(/^exit 0.*Done/s);
    });
    expect(await comesBack()).toBe("1");
    expect(await site.files()).toEqual(plainFiles);
    await two.run("test ! -e /usr/bin/session-mesh");
    await one.run("test ! -e /etc/session-mesh/site.conf");
  });
});
