/**
 * Two machines were set up by hand with the previous release. They take this one and go back, by the
 * manual's lines, while users log in and their clicks overlap. The tests build on each other.
 */
import { copyFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { Cart } from "../../kit/crowd/cart.js";
import { Crowd } from "../../kit/crowd/crowd.js";
import { startCustomers, startHastyShoppers } from "../../kit/crowd/example-shop.js";
import { closedLater, MINUTES, QUICK_JVM, until, whenOver } from "../../kit/index.js";
import type { SystemdServer } from "../../kit/sites/machines-systemd.js";
import { BOOT_4, Builder } from "../../kit/sites/spring-boot/build.js";
import { think } from "../../kit/sites/thinking.js";
import { PREVIOUS } from "../compat/versions/build-previous.js";
import { blocks, NEW_CHECK, setUpByGuide, untilPasses } from "../site/guide-site.js";
import { hasHistory, previousPackage } from "../site/previous-package.js";
import { PlainSite, whyNoPlainSite } from "./plain-site.js";

const CHECK = NEW_CHECK.replace(/^ *(backend|cookie|server) .*\n/gm, "");

const SPRING_UNIT = `[Unit]
After=session-mesh.service
[Service]
User=shop
TimeoutStopSec=90
ExecStart=java ${QUICK_JVM.join(" ")} -jar /opt/shop/shop.jar
`;

const whyNot = hasHistory ? await whyNoPlainSite() : "the repository has no history";
if (whyNot) process.stderr.write(`The manual's upgrades are not tested: ${whyNot}\n`);

const site = new PlainSite();
let [one, two] = [] as unknown as [SystemdServer, SystemdServer];

/** Each of them logs in to the Spring Boot shop, and counts 30 visits. Then the next one comes. */
function springUsers(url: string): Crowd {
  const crowd = new Crowd();
  async function visit(): Promise<void> {
    const visits = new Cart(crowd, `${url}/visits`);
    const { text } = await visits.browser.get(`${url}/login`);
    const [, _csrf = ""] = /"_csrf".* value="(.*?)"/.exec(text)!;
    const body = new URLSearchParams({ username: "ada", password: "demo", _csrf });
    await visits.browser.post(`${url}/login`, body);
    crowd.counts.logins += 1;
    for (let count = 0; count < 30; count++) await visits.add({}).then(() => think(300));
  }
  return crowd.add(6, (index) => think(index * 1_500).then(() => crowd.repeat(visit)));
}

/** Runs the manual's command with this package among users. Both machines must have it afterwards. */
async function expectNoHarm(command: string, deb: string, users: Crowd): Promise<void> {
  const hasty = startHastyShoppers(site.url);
  whenOver(() => Promise.all([users.leave(), hasty.leave()]));
  await until("clicks overlap", () => hasty.counts.overlaps >= 20, MINUTES);
  expect(await site.try(command.trim().replaceAll(/\S+\.deb/g, `./${deb}`))).toMatch(/^exit 0/);
  const { overlaps } = hasty.counts;
  await until("more clicks overlap", () => hasty.counts.overlaps >= overlaps + 40, MINUTES);
  await Promise.all([users.leave(), hasty.leave()]);
  process.stderr.write(`To ${deb}: ${JSON.stringify([users.counts, hasty.counts])}\n`);
  expect([...users.faults, ...hasty.faults].slice(0, 10)).toEqual([]);
  const dist = "usr/lib/session-mesh/dist";
  await site.onAll(`dpkg-deb --extract ${deb} files; diff -rq files/${dist} /${dist}; rm -r files`);
}

describe.skipIf(whyNot)("a site of the previous release", { timeout: 15 * MINUTES }, () => {
  beforeAll(async () => {
    await site.open(2);
    [one, two] = site.machines as [SystemdServer, SystemdServer];
    await one.run("apt-get purge -y session-mesh; scp session-mesh.deb web2:");
    await site.onAll(async (machine) => {
      machine.upload(await previousPackage());
      await machine.run(`mv /tmp/previous.deb .; apt install -y ./previous.deb
        systemctl start tomcat10 apache2`);
      await untilPasses(machine, "curl -fs localhost/shop/");
    });
    await setUpByGuide(one, two);
    one.write("/etc/session-mesh/site.conf", 'hosts="10.0.0.1 10.0.0.2"\napp=/shop\n');
    await site.balanceBy(CHECK);
    await untilPasses(two, "session-mesh doctor | grep -q 'gets a health check every'");
  }, 15 * MINUTES);

  afterAll(() => site.close(), 3 * MINUTES);

  test("Tomcat loses nothing in an upgrade and its rollback", async () => {
    const [upgrade = ""] = blocks("UPGRADING", "A Tomcat site");
    const install = "apt install -y ./new.deb && ";
    await expectNoHarm(install + upgrade, "session-mesh.deb", startCustomers(site.url));
    await expectNoHarm(upgrade, "previous.deb", startCustomers(site.url));
  });

  test("Spring Boot loses nothing in an upgrade and its rollback", async () => {
    await site.onAll(
      "systemctl stop tomcat10 apache2; session-mesh tomcat uninstall --discard-sessions",
    );
    const builder = closedLater(new Builder());
    const jar = await builder.build(BOOT_4, { sources: ["hasty"] });
    const older = join(site.folder, "previous.jar");
    copyFileSync(await builder.withRelease(jar, PREVIOUS), older);
    await site.onAll(async (machine) => {
      for (const file of [jar, older]) machine.upload(file);
      machine.write("/etc/systemd/system/shop.service", SPRING_UNIT);
      await machine.run(`mv /tmp/shop.jar /tmp/previous.jar .; useradd --system shop
        session-mesh grant shop; install -D -m 644 previous.jar /opt/shop/shop.jar
        systemctl daemon-reload; systemctl start shop`);
      await untilPasses(machine, "curl -fs localhost:8080/META-INF/session-mesh/ready");
    });
    site.servers = ["10.0.0.1:8080", "10.0.0.2:8080"];
    await site.balanceBy(CHECK.replace("?app=/shop", ""));
    await untilPasses(one, "session-mesh status --wait 60");

    const [roll = ""] = blocks("UPGRADING", "A Spring Boot site");
    await expectNoHarm(roll, "session-mesh.deb", springUsers(site.url));
    await site.onAll("cp previous.jar shop.jar");
    await expectNoHarm(roll, "previous.deb", springUsers(site.url));
  });
});
