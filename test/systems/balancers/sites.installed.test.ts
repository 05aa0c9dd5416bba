/**
 * Behind each load balancer, `upgrade`, `deploy`, `rollback` and `roll` fail no POST, or refuse before
 * any harm. All tests share two machines, and each can run alone, as with `-t "nginx before Apache"`.
 */
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { Crowd } from "../../kit/crowd/crowd.js";
import { startSlowShoppers } from "../../kit/crowd/example-shop.js";
import { MINUTES, until, whenOver } from "../../kit/index.js";
import type { SystemdServer } from "../../kit/sites/machines-systemd.js";
import { PlainSite, whyNoPlainSite } from "../setup/plain-site.js";
import { PROXY_LINES, untilPasses } from "../site/guide-site.js";
import { hasHistory, previousPackage } from "../site/previous-package.js";
import { FRONTS, haproxy, startBalancer } from "./balancers.js";
import { type Row, ROWS, SLOW_CHECK, USUAL_CHECK } from "./rows.js";

const USERS = 20;
const SITE_FILE = "/etc/session-mesh/site.conf";
const UNIT_FILE = "/run/systemd/system/tomcat10.service.d/test.conf";
const FACTS = "curl -sI -H Session-Mesh-Roll:1 localhost:8080/META-INF/session-mesh/ready";

const UPGRADE = "session-mesh upgrade ./session-mesh.deb";
const DEPLOY = "session-mesh deploy shop-2.war";
const ROLL = "session-mesh roll systemctl restart tomcat10";

const LOCAL_NGINX = `server {
  listen ${FRONTS.nginx.port};
  location /shop { proxy_pass http://127.0.0.1:8080; }
  location = /META-INF/session-mesh/ready {
    proxy_pass http://127.0.0.1:8080/META-INF/session-mesh/ready;
  }
}`;

const whyNot = hasHistory ? await whyNoPlainSite() : "the repository has no history";
if (whyNot) process.stderr.write(`The table of sites is not tested: ${whyNot}\n`);

const site = new PlainSite();
let [one, two] = [] as unknown as [SystemdServer, SystemdServer];
let crowds: Crowd[] = [];

/** Starts both hosts anew with this package, so that they have seen no check and no user. */
async function reset(deb: string, unitLine = ""): Promise<void> {
  await site.onAll(async (machine) => {
    await machine.run(`systemctl kill --signal=KILL tomcat10 || true; systemctl stop tomcat10
      mkdir -p $(dirname ${UNIT_FILE}); printf '[Service]\\n${unitLine}\\n' >${UNIT_FILE}
      systemctl daemon-reload; dpkg -i ${deb}; systemctl restart session-mesh
      session-mesh tomcat install; cd /var/lib/tomcat10/webapps; rm -rf shop .shop*
      cp /root/shop-1.war shop.war; systemctl start tomcat10; systemctl restart apache2 nginx`);
  });
  await site.onAll((it) => untilPasses(it, "curl -fs localhost:8080/META-INF/session-mesh/ready"));
  one.write(SITE_FILE, 'hosts="web1 web2"\napp=/shop\n');
}

async function openShop({ balancer, fronts, hasChecks }: Omit<Row, "name">): Promise<void> {
  crowds = [];
  for (const front of fronts) {
    const { url, stop } = await startBalancer(site, balancer, front);
    const crowd = startSlowShoppers(url, USERS);
    crowds.push(crowd);
    whenOver(() => crowd.leave().then(stop));
  }
  if (hasChecks) await site.onAll((it) => untilPasses(it, `${FACTS} | grep -q checks=regular`));
  await expectNoHarm("the start");
}

/** Each user clicks twice more, to show what the last restart has done. */
async function expectNoHarm(what: string): Promise<void> {
  await Promise.all(crowds.map((crowd) => crowd.untilMore(2 * USERS)));
  for (const crowd of crowds) expect.soft(crowd.takeFaults().slice(0, 5), what).toEqual([]);
}

async function expectUnnoticed(command: string, said = /^exit 0/): Promise<void> {
  const beganAtMs = performance.now();
  const output = await site.try(command);
  const seconds = Math.round((performance.now() - beganAtMs) / 1_000);
  process.stderr.write(`${command} took ${seconds} s: ${output}`);
  expect.soft(output).toMatch(said);
  await expectNoHarm(output);
}

const processes = () => site.onAll<string>("systemctl show -p MainPID tomcat10");

async function expectRefusal(command: string, reason: string): Promise<void> {
  const before = await processes();
  await expectUnnoticed(command, new RegExp(`^exit 1.*${reason}`, "s"));
  expect(await processes()).toEqual(before);
}

/** With a proxy on each host, the command must refuse until the site file names it. */
async function expectRestart(command: string, proxy: string | undefined): Promise<void> {
  if (proxy) {
    await expectRefusal(command, "proxy=");
    await one.run(`echo proxy=${proxy} >>${SITE_FILE}`);
  }
  const before = await processes();
  await expectUnnoticed(command);
  expect((await processes()).filter((each, at) => each === before[at])).toEqual([]);
}

async function expectRelease(version: number): Promise<void> {
  const versions = await site.onAll("curl -sI localhost:8080/shop/cart | grep Shop-Version");
  expect(versions).toEqual([1, 2].map(() => `Shop-Version: ${version}\r\n`));
}

describe.skipIf(whyNot)("users notice no command", { timeout: 20 * MINUTES }, () => {
  beforeAll(async () => {
    await site.open(2);
    [one, two] = site.machines as [SystemdServer, SystemdServer];
    await one.run("scp session-mesh.deb web2:");
    await site.onAll(async (machine) => {
      machine.upload(await previousPackage());
      machine.write("/etc/apache2/shop.conf", PROXY_LINES);
      machine.write("/etc/nginx/conf.d/shop.conf", LOCAL_NGINX);
      await machine.run("mv /tmp/previous.deb .; rm -f /etc/nginx/sites-enabled/*");
    });
    await one.run("session-mesh init");
    two.write("/root/join-token", one.read("/etc/session-mesh/join-token"));
    await two.run("dpkg -i session-mesh.deb; session-mesh join <join-token");
  }, 15 * MINUTES);

  afterAll(() => site.close(), 3 * MINUTES);

  test("a slow check that outlasts the unit's time to stop", async () => {
    await reset("session-mesh.deb", "TimeoutStopSec=40");
    await openShop({ balancer: haproxy(SLOW_CHECK), fronts: ["Apache"], hasChecks: true });
    await expectRefusal(ROLL, "TimeoutStopSec");
    await expectUnnoticed(`${DEPLOY} --pause 0`, /^exit 0.*stays ready/s);
    await expectRelease(2);
  });

  for (const row of ROWS) {
    const title = `${row.name} before ${row.fronts.join(" and ")}`;
    const proxy = row.hasChecks ? undefined : FRONTS[row.fronts[0]!].unit;

    test(`${title}: upgrade`, async () => {
      await reset("previous.deb");
      // The administrator installs the new command first. Both Tomcats keep the previous jar.
      await one.run("dpkg -i session-mesh.deb; session-mesh status --wait 60");
      await openShop(row);
      await expectRestart(UPGRADE, proxy);
    });

    test(`${title}: roll, deploy and rollback`, async () => {
      await reset("session-mesh.deb");
      await openShop(row);
      await expectRestart(ROLL, proxy);
      await expectUnnoticed(DEPLOY);
      await expectRelease(2);
      await expectUnnoticed("session-mesh rollback");
      await expectRelease(1);
    });
  }

  test("a drain that the balancer does not tell", async () => {
    await reset("session-mesh.deb");
    const balancer = haproxy(USUAL_CHECK, "weight 0");
    await openShop({ balancer, fronts: ["Tomcat"], hasChecks: true });
    const isIdle = async () =>
      Number(/idleMs=(\d+)/.exec(await two.run(`sleep 5; ${FACTS}`))![1]) > 5 * MINUTES;
    await until("web2 has had no user for five minutes", isIdle, 6 * MINUTES);
    await expectRefusal(ROLL, "none for five minutes");
    await expectUnnoticed(DEPLOY, /^exit 0.*web1: .*stays ready/s);
    await expectRelease(2);
  });
});
