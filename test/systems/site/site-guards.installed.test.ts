/** On the guide's site, each precaution is skipped in turn. The tests build on each other. */
import { copyFileSync } from "node:fs";
import { join } from "node:path";
import { MINUTES } from "@session-mesh/rig";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import type { SystemdServer } from "../../kit/sites/machines-systemd.js";
import {
  GuideSite,
  NEW_CHECK,
  PROXY_LINES,
  READY,
  servedDuring,
  untilPasses,
  WEBAPPS,
  whyNoSite,
} from "./guide-site.js";

const INSTALL = "session-mesh tomcat install --restart";
const ROLL = "session-mesh roll";
const RESTART = `${ROLL} systemctl restart tomcat10`;

const whyNot = await whyNoSite("/usr/bin/script", "/usr/sbin/nft");
if (whyNot) process.stderr.write(`The guards of the guide's site are not tested: ${whyNot}\n`);

const site = new GuideSite();
let [one, two] = [] as unknown as [SystemdServer, SystemdServer];
let url: string;

const atTerminal = (command: string) => `script -qfec 'exec ${command}' screen`;
const untilTells = (server: SystemdServer, fact: string) =>
  untilPasses(server, `curl -fsi -H 'Session-Mesh-Roll: 1' '${READY}' | grep -q '${fact}'`);

describe.skipIf(whyNot)("the guide's site", { timeout: 10 * MINUTES }, () => {
  beforeAll(async () => {
    [one, two] = (await site.open(2)) as [SystemdServer, SystemdServer];
    for (const server of [one, two]) server.write("/etc/apache2/shop.conf", PROXY_LINES);
    await site.onAll("systemctl start tomcat10 apache2; dpkg -i session-mesh_*.deb");
    await one.run("session-mesh init");
    await two.run("session-mesh join", one.read("/etc/session-mesh/join-token"));
    for (const server of [one, two])
      await untilPasses(server, "curl -fs 'localhost/shop/cart?add'");
  }, 10 * MINUTES);

  afterAll(() => site.close(), MINUTES);

  test.each([INSTALL, `${INSTALL} --discard-sessions`])(
    "is unchanged after Ctrl-C in the countdown of %s",
    async (command) => {
      const state =
        "systemctl show -p MainPID tomcat10; cd /var/lib/tomcat10; ls -A conf/ lib webapps; cat conf/*.xml";
      const before = await one.run(state);
      const keys = "until grep -qs 'in 8 s\\|Script done' screen; do sleep 0.1; done; printf '\\3'";
      const { code, output } = await one.try(`rm -f screen; (${keys}) | ${atTerminal(command)}`);
      expect(output).toMatch(/Warning: .*TOMCAT-BY-HAND\.md.*in 10 s.*SM_SETUP_INTERRUPTED/s);
      expect(code).toBe(1);
      expect(await one.run(state)).toBe(before);
    },
  );

  test("warns before the first restart only, and counts down only at a terminal", async () => {
    const [seen, logged] = await Promise.all([one.run(atTerminal(INSTALL)), two.run(INSTALL)]);
    expect(seen).toMatch(/your load balancer.*in 10 s.*in 1 s.*Stopped Tomcat/s);
    expect(logged).toMatch(/your load balancer.*\nStopped Tomcat/s);
    await one.run("echo >>/var/lib/tomcat10/lib/session-mesh-tomcat10.jar");
    expect(await one.run(atTerminal(INSTALL))).toMatch(/user tomcat\r\nStopped Tomcat/);
  });

  test("passes doctor in a directory that the service's user cannot read", async () => {
    expect((await one.try("runuser -u session-mesh -- ls")).output).toContain("Permission denied");
    expect(await one.run("session-mesh doctor")).toMatch(/^ok +The storage in/m);
  });

  test("is not restarted during a maintenance, even if that has restarted Tomcat", async () => {
    await site.balanceBy(NEW_CHECK);
    for (const server of [one, two]) await untilTells(server, "checks=regular");
    url = await site.balanceBy(NEW_CHECK.replace("cookie two", "$& disabled"));
    await untilPasses(one, "session-mesh status >said && grep -q 'health checks.*stopped' said");
    const refusal = { code: 1, outputs: [], output: expect.stringContaining("only 10.0.0.1, so") };
    await servedDuring(url, async () => {
      expect(await site.try(RESTART)).toMatchObject(refusal);
      await two.run("systemctl restart tomcat10");
      await untilTells(two, "serving=");
      expect(await site.try(RESTART, `${two.address} ${one.address}`)).toMatchObject(refusal);
    });
  });

  test("restarts without a message or a failed request right after a maintenance", async () => {
    url = await site.balanceBy(NEW_CHECK);
    expect(await servedDuring(url, () => site.try(RESTART))).toMatchObject({ code: 0, output: "" });
  });

  test("keeps its last Tomcat in `tomcat install --restart`", async () => {
    await two.run("systemctl stop tomcat10");
    await one.run("echo >>/var/lib/tomcat10/lib/session-mesh-tomcat10.jar");
    expect((await one.try(INSTALL)).output).toContain("SM_RELEASE_LAST_RESTART");
    await two.run("systemctl start tomcat10");
    await untilTells(two, "checks=regular");
    await servedDuring(url, () => one.run(INSTALL));
    await untilTells(one, "checks=regular");
  });

  test("is not restarted during a partition, but lets a roll repair that", async () => {
    await site.onAll(`nft 'add table inet cut; add chain inet cut in { type filter hook input priority 0; }'
      nft add rule inet cut in iif != lo tcp dport 7946 drop`);
    await untilTells(one, "peers=0");
    expect(await site.try(RESTART)).toMatchObject({
      code: 1,
      outputs: [],
      output: expect.stringContaining("has no peer"),
    });
    await one.run("cp shop-2.war shop.war");
    await untilPasses(one, "session-mesh status | grep -q '^/shop .* unknown'");
    expect((await one.try("session-mesh tomcat deploy shop.war")).output).toMatch(
      /cannot reach the sidecar .*SM_RELEASE_LAST_MACHINE/s,
    );
    expect(await site.try(`${ROLL} --force nft delete table inet cut`)).toMatchObject({
      code: 0,
      output: expect.stringMatching(/^Warning: the sidecar has no peer.*\n$/),
    });
    await one.run("session-mesh status --wait 90");
  });

  test("fails no request if the command copies a WAR into the running Tomcats", async () => {
    await servedDuring(url, () => site.run(`${ROLL} cp shop-2.war ${WEBAPPS}/shop.war`));
    await site.onAll("curl -si localhost/shop/cart | grep -q 'Shop-Version: 2'");
  });

  test("fails no request if Apache redirects to an error page while Tomcat is away", async () => {
    await site.onAll(`echo 'ErrorDocument 503 http://status.example.com/' >>/etc/apache2/shop.conf
      systemctl reload apache2`);
    await servedDuring(url, () => site.run(RESTART));
    for (const server of [one, two]) server.write("/etc/apache2/shop.conf", PROXY_LINES);
    await site.onAll("systemctl reload apache2");
  });

  test("stops a deploy after the host that got another job's WAR", async () => {
    copyFileSync(join(site.folder, "shop-1.war"), join(site.folder, "shop.war"));
    await site.onAll("cp shop-2.war shop.war");
    const { code, output, outputs } = await site.try("session-mesh deploy shop.war");
    expect(output).toContain("10.0.0.1 has deployed another shop.war");
    expect([code, outputs.length]).toEqual([1, 1]);
  });

  test("keeps its second host if the command breaks the application, even with --force", async () => {
    const command = `systemctl stop tomcat10; cp shop-broken.war ${WEBAPPS}/shop.war; systemctl start tomcat10`;
    expect(await servedDuring(url, () => site.try(`${ROLL} --force '${command}'`))).toMatchObject({
      code: 1,
      outputs: [""],
      output: expect.stringContaining("served on 10.0.0.1 has failed"),
    });
  });
});
