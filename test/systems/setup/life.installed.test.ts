/**
 * A site with 400 users is set up, grows, is upgraded and removed, and each command is interrupted.
 * The tests build on each other.
 */
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { until } from "../../kit/index.js";
import { blocksOf, sectionOf } from "../../kit/manual.js";
import type { SystemdServer } from "../../kit/sites/machines-systemd.js";
import { MINUTES, untilPasses } from "../site/guide-site.js";
import { hasHistory, previousPackage } from "../site/previous-package.js";
import { Crowd, NO_HARM } from "./crowd.js";
import { blocksIn, OLD_CHECK, PlainSite, whyNoPlainSite } from "./plain-site.js";

const SETUP = "session-mesh setup web1 web2";
const KILL_STEP = "systemctl kill --kill-whom=main --signal=KILL session-mesh-step";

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

const shownIn = (heading: string, language = "text"): string[] =>
  blocksOf(sectionOf("docs/guides/TOMCAT.md", heading), language);

/** Each user must click once more, to show what the last restart has done. */
async function harm(): Promise<ReturnType<Crowd["takeHarm"]>> {
  const { requests } = crowd;
  await until("the users have clicked", () => crowd.requests > requests + 800, 2 * MINUTES);
  return crowd.takeHarm();
}

/** Kills the step on that machine as soon as its Tomcat is stopping. */
const killStepInStop = (machine: SystemdServer): Promise<string> =>
  machine.run(
    `until [ "$(systemctl is-active tomcat10)" != active ]; do sleep 0.05; done; ${KILL_STEP}`,
  );

describe.skipIf(whyNot)("a site with users", { timeout: 15 * MINUTES }, () => {
  beforeAll(async () => {
    await site.open(3);
    [one, two, three] = site.machines as [SystemdServer, SystemdServer, SystemdServer];
    await site.onAll(ADD_MANAGERS);
    for (const machine of [one, two]) await machine.run("systemctl start tomcat10 apache2");
    for (const machine of [one, two]) await untilPasses(machine, "curl -fs localhost/shop/");
    await site.balanceBy(OLD_CHECK);
    crowd = new Crowd(site.url, 400);
    plainFiles = await site.files();
  }, 10 * MINUTES);

  afterAll(async () => {
    await crowd?.leave();
    await site.close();
  }, 6 * MINUTES);

  test("a job must say whether requests are held, and changes nothing before", async () => {
    const output = await site.try(SETUP);
    expect(output).toMatch(/^exit 1.*SM_SITE_HOLD\).*Nothing was changed/s);
    expect(blocksIn(output)).toEqual(shownIn("2. Connect the site").slice(0, 1));
    expect(await site.files()).toEqual(plainFiles);
    await two.run("test ! -e /usr/bin/session-mesh");
  });

  test("setup harms no user, although it is interrupted and its step is killed", async () => {
    const outputs = [await site.follow(SETUP, /web2: Installing/)];
    outputs.push(await site.follow(SETUP, /web1: Stopped Tomcat/));
    const killing = killStepInStop(two);
    outputs.push(await site.try(`${SETUP} --held`));
    await killing;
    outputs.push(await site.follow(SETUP));
    expect(
      outputs.map((each) => each.split("\n")[0]),
      outputs.join("\n"),
    ).toEqual([130, 130, 1, 0].map((code) => `exit ${code}`));
    expect(await harm()).toEqual(NO_HARM);
    expect(outputs.join()).not.toMatch(/smjoin|manager\b/);
    expect(await two.run("journalctl")).not.toContain("smjoin");

    const [backend = ""] = shownIn("3. Turn on the health check", "haproxy");
    expect(blocksIn(outputs[3]!)).toEqual([
      backend.replace(/^ *(backend|cookie|server) .*\n/gm, ""),
    ]);
  });

  test("a second setup finds nothing to do", async () => {
    const files = await site.files();
    expect(await site.try(SETUP)).toMatch(/^exit 0.*web1: is set up already.*Done/s);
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

  test("the first deploy harms no user", async () => {
    expect(await site.try("session-mesh deploy shop-2.war")).toMatch(/^exit 0/);
    expect(await harm()).toEqual(NO_HARM);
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
    site.servers.push("10.0.0.3:80");
    const output = await site.follow("session-mesh setup web3");
    expect(output).toMatch(/^exit 0/);
    expect(output).not.toMatch(/web[12]: Stopp/);
    expect(one.read("/etc/session-mesh/site.conf")).toContain('hosts="web1 web2 web3"');
    expect(await harm()).toEqual(NO_HARM);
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
    for (const machine of site.machines)
      expect((await machine.try("session-mesh upgrade")).output).toContain("unknown command");
    await one.run("dpkg -i session-mesh.deb");
    expect(await site.try("session-mesh upgrade session-mesh.deb")).toMatch(/^exit 0/);
    for (const machine of site.machines) await machine.run("session-mesh upgrade --help");
    await one.run("session-mesh status --wait 60");
    expect(await harm()).toEqual(NO_HARM);
  });

  test("upgrade does not take out the last host that serves", async () => {
    await two.run("echo >>/var/lib/tomcat10/lib/session-mesh-tomcat10.jar");
    await three.run("systemctl stop tomcat10; systemctl stop apache2; systemctl start tomcat10");
    const upgrade = "session-mesh upgrade session-mesh.deb --hosts 'web2 web3' --wait 3";
    expect(await site.try(upgrade)).toMatch(/^exit 1.*web3 does not serve.*Nothing was changed/s);
    await three.run("systemctl start apache2");
    await untilPasses(three, "curl -fs localhost/shop/");
  });

  test("remove restores every file, fails no request, and logs each user out once", async () => {
    const remove = "session-mesh remove";
    expect(await site.try(remove)).toMatch(
      /^exit 1\nThe removal logs all users out.*SM_SETUP_LIVE/s,
    );
    expect(await site.follow(`${remove} --discard-sessions`, /web2: Restarting/)).toMatch(
      /^exit 130/,
    );
    expect(await site.follow(`${remove} --discard-sessions`)).toMatch(/^exit 0/);
    await site.balanceBy(OLD_CHECK);
    expect(await harm()).toEqual({ ...NO_HARM, logouts: 400 });
    expect(await site.files()).toEqual(plainFiles);
    await two.run("test ! -e /usr/bin/session-mesh");
    await one.run("test ! -e /etc/session-mesh/site.conf");
  });
});
