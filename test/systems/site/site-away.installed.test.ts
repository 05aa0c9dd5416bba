/**
 * The Tomcat guide's site, installed and upgraded by Ansible, gets a release while one machine is
 * off. The tests build on each other.
 */
import { copyFileSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { MINUTES } from "@session-mesh/rig";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { ROOT } from "../../kit/sources.js";
import { INSTALLED } from "../../kit/sites/shipped-scripts.js";
import { ANSIBLE, runTasks } from "./ansible.js";
import {
  blocks,
  expectWell,
  GuideSite,
  NEW_CHECK,
  PROXY_LINES,
  servedDuring,
  untilPasses,
  untilReady,
  whyNoSite,
} from "./guide-site.js";
import type { SystemdServer } from "../../kit/sites/machines-systemd.js";
import { hasHistory, previousPackage } from "./previous-package.js";

const [DEPLOY = ""] = blocks("TOMCAT-DEPLOYS", "Deploy a WAR");
const [ALONE = ""] = blocks("TOMCAT-DEPLOYS", "While a machine is off");
const [TAKE_BACK = ""] = blocks("TOMCAT-DEPLOYS", "Roll back");
const CONFIG = "/etc/session-mesh.json";

const whyNot = await whyNoSite(ANSIBLE);
if (whyNot) process.stderr.write(`The site with a machine away is not tested: ${whyNot}\n`);

const site = new GuideSite();
let [one, two] = [] as unknown as [SystemdServer, SystemdServer];
let url: string;

const nameOf = (server: SystemdServer) => /"node": "(.*)"/.exec(server.read(CONFIG))![1];
const startsOf = (server: SystemdServer) =>
  server.run("systemctl show -p InvocationID session-mesh");
const newPackage = () =>
  join(
    site.folder,
    readdirSync(site.folder).find((name) => name.endsWith(".deb"))!,
  );
const install = (file: string, flags: { off?: SystemdServer[]; strategy?: string } = {}) =>
  runTasks(site.folder, { group: [one, two], variables: { session_mesh_package: file }, ...flags });

async function unnoticed(chore: () => Promise<unknown>): Promise<void> {
  // Until the balancer has noticed what came before.
  await sleep(6_000);
  await servedDuring(url, () =>
    sleep(2_000)
      .then(chore)
      .then(() => sleep(4_000)),
  );
}

describe.skipIf(whyNot)("the guide's site", { timeout: 10 * MINUTES }, () => {
  beforeAll(async () => {
    [one, two] = (await site.open(2)) as [SystemdServer, SystemdServer];
    for (const server of [one, two]) server.write("/etc/apache2/shop.conf", PROXY_LINES);
    copyFileSync(join(site.folder, "shop-2.war"), join(site.folder, "shop.war"));
    // Ansible takes a host's address from its default route.
    await site.onAll(`ip route add default via ${site.network.hub.address}; cp shop-2.war shop.war
      systemctl enable tomcat10 apache2; systemctl start apache2`);
  }, 10 * MINUTES);

  afterAll(() => site.close(), MINUTES);

  test("is left alone by Ansible under the strategy free", async () => {
    const { code, output } = await install(newPackage(), { strategy: "free" });
    expect(code, output).not.toBe(0);
    expect(output).toMatch(/need `strategy: linear`.*\nERROR.*not supported in the free strategy/);
    await site.onAll("test ! -e /etc/session-mesh; test ! -e /usr/bin/session-mesh");
  });

  test("is installed and founded by Ansible", async () => {
    const { code, output } = await install(hasHistory ? await previousPackage() : newPackage());
    expect(code, output).toBe(0);
    await site.onAll("session-mesh tomcat install; systemctl start tomcat10");
    await Promise.all([one, two].map(untilReady));
    url = await site.balanceBy(NEW_CHECK);
    await expectWell(one);
  });

  test("keeps its second sidecar if the first does not start after the upgrade", async () => {
    const [config, before] = [one.read(CONFIG), await startsOf(two)];
    await one.run("systemctl kill -s KILL session-mesh; systemctl stop session-mesh");
    one.write(CONFIG, "{");
    const { code, output } = await install(newPackage());
    one.write(CONFIG, config);
    expect(code, output).toBe(2);
    expect(await startsOf(two)).toBe(before);
    if (hasHistory) await one.run("dpkg -i previous.deb");
    await one.run("systemctl start session-mesh");
    await untilReady(one);
  });

  test.skipIf(!hasHistory)("is not upgraded by Ansible under its last Tomcat", async () => {
    const before = await startsOf(one);
    await two.run("systemctl stop tomcat10");
    const { code, output } = await install(newPackage());
    await two.run("systemctl start tomcat10");
    expect(code, output).toBe(2);
    expect(output).toMatch(/Only 10.0.0.1 still serves \/shop.*--limit/);
    expect(await startsOf(one)).toBe(before);
    await untilReady(two);
  });

  test("fails no request while Ansible upgrades it, and gets the tasks", async () => {
    await unnoticed(async () => {
      const { code, output } = await install(newPackage());
      expect(code, output).toBe(0);
    });
    const tasks = readdirSync(join(ROOT, "deploy/ansible")).map((name) => `ansible/${name}`);
    for (const file of tasks)
      expect(two.read(`${INSTALLED}/${file}`)).toBe(
        readFileSync(join(ROOT, "deploy", file), "utf8"),
      );
  });

  test("starts Tomcat again if the terminal is lost or Ctrl-C is pressed during its stop", async () => {
    const interrupted = (signal: string) => `
      session-mesh tomcat install --restart --alone >/dev/null & command=$!
      until [ "$(systemctl is-active tomcat10)" = deactivating ]; do kill -0 $command; sleep 0.1; done
      kill -${signal} $command; wait $command; systemctl is-active tomcat10`;
    // This makes a restart necessary even without an upgrade.
    await site.onAll("echo >>/var/lib/tomcat10/lib/session-mesh-tomcat10.jar");
    await Promise.all([one.run(interrupted("HUP")), two.run(interrupted("INT"))]);
    await Promise.all([one, two].map(untilReady));
  });

  test("deploys with --alone on its last Tomcat, and fails no request", async () => {
    await two.cutPower();
    await untilPasses(one, "session-mesh doctor | grep -q 'gets a health check every'");
    await unnoticed(async () => {
      expect(await site.try(DEPLOY)).toMatchObject({ code: 1 });
      const refused = await site.try(DEPLOY, one.address);
      expect(refused).toMatchObject({ code: 1, outputs: [expect.stringMatching(/LAST_MACHINE/)] });
      expect(await site.run(ALONE)).toEqual([expect.stringContaining("stays ready")]);
      await one.run("curl -si localhost/shop/cart | grep -q 'Shop-Version: 2'");
    });
  });

  test("is not changed by Ansible with the same package, which waits for no machine that is off", async () => {
    const before = await startsOf(one);
    const { output } = await install(newPackage(), { off: [two] });
    expect(output).toMatch(/10.0.0.1 +: .*changed=0 .*failed=0/);
    expect(await startsOf(one)).toBe(before);
  });

  test("names the machine that returns with the old release, and is well after its deploy", async () => {
    await two.boot();
    await untilReady(two);
    await untilPasses(one, "session-mesh status | grep -q sessionMeshInstance");
    for (const verb of ["status", "doctor"]) {
      const { output } = await one.try(`session-mesh ${verb}`);
      const [note = ""] =
        /The releases of "\/shop" differ: .*? Deploy the current/.exec(output) ?? [];
      for (const server of [one, two]) expect(note).toContain(` on ${nameOf(server)}`);
    }
    await one.run("session-mesh status --wait 60");
    await unnoticed(async () => {
      const outputs = await site.run(`${DEPLOY.trim()} --hosts ${two.address} --force`);
      expect(outputs).toEqual([expect.not.stringContaining("stays ready")]);
    });
    await expectWell(one);
  });

  test("takes the release back on both machines, and fails no request", async () => {
    await unnoticed(() => site.run(TAKE_BACK));
    await site.onAll("curl -si localhost/shop/cart | grep -q 'Shop-Version: 1'");
  });

  test("says so if a run finds Tomcat stopped, and starts nothing", async () => {
    await two.run("systemctl kill -s KILL tomcat10; systemctl stop tomcat10");
    for (const words of [
      "install --restart",
      "install",
      "uninstall --restart --discard-sessions",
    ]) {
      expect(await two.run(`session-mesh tomcat ${words}`)).toContain(
        "Tomcat is stopped, and this command has not started it. Start it with `systemctl start tomcat10.service`.",
      );
      expect((await two.try("systemctl is-active tomcat10")).code).not.toBe(0);
    }
    expect(await one.run("session-mesh tomcat install --restart")).not.toContain("is stopped");
  });
});
