/**
 * Tomcats that cannot be connected while they run: web1 forbids agents, and web2 has single sign-on
 * and comes from the archive. The tests build on each other.
 */
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { Crowd } from "../../kit/crowd/crowd.js";
import { startSlowShoppers } from "../../kit/crowd/example-shop.js";
import { MINUTES } from "../../kit/index.js";
import type { SystemdServer } from "../../kit/sites/machines-systemd.js";
import { blocks, untilPasses } from "../site/guide-site.js";
import { blocksIn, KILL_STEP, OLD_CHECK, PlainSite, USE_ARCHIVE } from "./plain-site.js";
import { whyNoPlainSite } from "./plain-site.js";

const USERS = 20;
const SETUP = "session-mesh setup web1 web2";
const RESTART = `${SETUP} --restart --keep-sessions`;
const SIGN_ON = '<Valve className="org.apache.catalina.authenticator.SingleSignOn"/>';

const whyNot = await whyNoPlainSite();
if (whyNot) process.stderr.write(`A setup with a restart is not tested: ${whyNot}\n`);

const site = new PlainSite();
let [one, two] = [] as unknown as [SystemdServer, SystemdServer];
let crowd: Crowd;

/** Each user must click once more, to show what the last restart has done. */
async function harm(): Promise<string[]> {
  await crowd.untilMore(3 * USERS);
  return crowd.takeFaults();
}

describe.skipIf(whyNot)("a setup with a restart", { timeout: 10 * MINUTES }, () => {
  beforeAll(async () => {
    await site.open(2);
    [one, two] = site.machines as [SystemdServer, SystemdServer];
    await one.run(`echo 'JAVA_OPTS="$JAVA_OPTS -XX:+DisableAttachMechanism"' >>/etc/default/tomcat10
      systemctl start tomcat10 apache2`);
    await two.run(`${USE_ARCHIVE}; sed -i '/<\\/Host>/i ${SIGN_ON}' conf/server.xml
      mkdir /etc/systemd/system/apache2.service.d
      printf '[Service]\\nRestart=always' >/etc/systemd/system/apache2.service.d/own.conf
      systemctl daemon-reload; systemctl start tomcat apache2`);
    for (const machine of site.machines) await untilPasses(machine, "curl -fs localhost/shop/");
    await site.balanceBy(OLD_CHECK);
    crowd = startSlowShoppers(site.url, USERS);
    await harm();
  }, 10 * MINUTES);

  afterAll(async () => {
    await crowd?.leave();
    await site.close();
  }, 6 * MINUTES);

  test("names each reason, and changes nothing until a job has chosen the restart and the hold", async () => {
    const files = await site.files();
    expect(await site.try(SETUP)).toMatch(
      /^exit 1.*web1: .*agent.*_NEEDS_RESTART.*web2: .*sign-on.*_NEEDS_RESTART.*Nothing was changed/s,
    );
    const output = await site.try(RESTART);
    expect(output).toMatch(/^exit 1.*Up to 2\d users may be logged out.*SM_SITE_HOLD\)/s);
    expect(blocksIn(output)).toEqual(blocks("TOMCAT-BY-HAND", "Setup with a restart", "text"));
    expect(await site.files()).toEqual(files);
  });

  test("with a hold, it harms no user, although it is interrupted and its step is killed", async () => {
    const outputs = [await site.follow(RESTART, /web1: Stopped Tomcat/)];
    const killing = two.run(
      `until [ "$(systemctl is-active tomcat)" != active ]; do sleep 0.05; done; ${KILL_STEP}`,
    );
    outputs.push(await site.try(`${RESTART} --held`));
    expect(outputs.join()).toMatch(/^exit 130.*,exit 1\n.*web2: .*SM_SITE_STEP/s);
    await killing;
    expect(await site.try(`${RESTART} --held`)).toMatch(/^exit 0.*remove the hold.*Done\./s);
    expect(await harm()).toEqual([]);
  });

  test("remove logs the users out only if it is told to, and fails no request", async () => {
    expect(await site.try("session-mesh remove")).toMatch(
      /^exit 1.*SM_SITE_REMOVAL_LOGS_OUT.*Nothing was changed/s,
    );
    expect(await site.try("session-mesh remove --discard-sessions")).toMatch(/^exit 0.*Done/s);
    expect(await harm()).toEqual(Array(USERS).fill(expect.stringMatching(/^logout/)));
  });

  test("without a hold, it says how many users may be logged out, also at its end", async () => {
    await site.balanceBy(OLD_CHECK);
    expect(await site.try(`${SETUP} --no-hold --keep-sessions`)).toMatch(
      /^exit 0.*without a hold, up to \d+ users.*Done, but up to \d+ users may have been logged/s,
    );
    expect((await harm()).filter((fault) => fault.startsWith("failed"))).toEqual([]);
  });
});
