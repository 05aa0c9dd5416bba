/**
 * The .deb, the .rpm and the tarball through `setup`, `upgrade` and `remove`. No host has Apache, and
 * the balancer sends no checks. web2 has no dpkg, and a Tomcat from the archive.
 * The tests build on each other.
 */
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { startCustomers } from "../../kit/crowd/example-shop.js";
import { MINUTES, until, whenOver } from "../../kit/index.js";
import type { SystemdServer } from "../../kit/sites/machines-systemd.js";
import { expectShown, untilPasses } from "../site/guide-site.js";
import { blocksIn, PlainSite, USE_ARCHIVE, whyNoPlainSite } from "./plain-site.js";

const NO_DPKG = "rm -r /usr/bin/dpkg* /usr/bin/apt* /var/lib/dpkg /etc/debian_version";

/** Makes rpm the system's package manager, with a package that stands for the system's own. */
const USE_RPM = `mkdir -p /etc/rpm; echo '%_dbpath /var/lib/rpm' >/etc/rpm/macros
  printf '%s\\n' 'Name: glibc' 'Version: 2.36' 'Release: 1' 'Summary: base' 'License: none' \\
    "Provides: /bin/sh, $(cat needs)" %description %files >base.spec
  rpmbuild -bb --quiet base.spec; rpm -i rpmbuild/RPMS/*/glibc*.rpm`;

/** Makes the installed program another build than the package's. */
const AGE = 'echo "// older" >>"$(dirname "$(readlink -f /usr/bin/session-mesh)")/../dist/main.js"';
const IS_CURRENT = `if tail -n 1 "$(dirname "$(readlink -f /usr/bin/session-mesh)")/../dist/main.js" |
    grep -q "^// older"; then exit 1; fi
  test -e "$(readlink /proc/$(systemctl show -P MainPID session-mesh)/exe)"`;

const whyNot = await whyNoPlainSite();
if (whyNot) process.stderr.write(`The forms of the package are not tested: ${whyNot}\n`);

const site = new PlainSite();
let [one, two] = [] as unknown as [SystemdServer, SystemdServer];

async function expectUpgrade(file: string, machines: SystemdServer[]): Promise<void> {
  for (const machine of machines) await machine.run(AGE);
  expect(await site.try(`session-mesh upgrade ${file}`)).toMatch(/^exit 0.*Installing/s);
  await site.onAll(IS_CURRENT);
}

async function expectRemoval(): Promise<void> {
  expect(await site.try("session-mesh remove --discard-sessions")).toMatch(/^exit 0/);
  const left = "find /opt /usr/bin /usr/lib /etc/systemd/system -maxdepth 2 -name 'session-mesh*'";
  expect(await two.run(left)).toBe("");
}

describe.skipIf(whyNot)("a host without dpkg", { timeout: 10 * MINUTES }, () => {
  beforeAll(async () => {
    await site.open(2);
    [one, two] = site.machines as [SystemdServer, SystemdServer];
    for (const ending of [".rpm", ".tar.gz"] as const) await site.fetchPackage(ending);
    await two.run(`${NO_DPKG}; ${USE_ARCHIVE}; systemctl start tomcat`);
    await one.run("systemctl start tomcat10");
    for (const machine of site.machines)
      await untilPasses(machine, "curl -fs localhost:8080/shop/");
    site.servers = ["10.0.0.1:8080", "10.0.0.2:8080"];
    await site.balanceBy("option redispatch 1");
  }, 10 * MINUTES);

  afterAll(() => site.close(), 3 * MINUTES);

  test("the guide's commands print what it shows, and harm no user", async () => {
    const customers = startCustomers(site.url);
    whenOver(() => customers.leave());
    await until("customers have logged in", () => customers.counts.logins >= 6, MINUTES);
    expectShown("TOMCAT", "2. Connect the site", await one.run("session-mesh setup web1 web2"));
    await one.run("cp shop-2.war shop.war");
    expectShown("TOMCAT", "3. Deploy a WAR", await one.run("session-mesh deploy shop.war"));
    await customers.leave();
    expect(customers.faults).toEqual([]);
  });

  test("setup offers to name an nginx in front of Tomcat, and prints lines that pass the route on", async () => {
    const serve = (lines: string) =>
      two.write(
        "/etc/nginx/sites-available/default",
        `server { listen 80; location /shop { proxy_pass http://127.0.0.1:8080; }\n${lines}}`,
      );
    serve("");
    await two.run("systemctl start nginx");
    const output = await site.follow("session-mesh setup web1 web2");
    expect(one.read("/etc/session-mesh/site.conf"), output).toContain("proxy=nginx");
    serve(blocksIn(output)[1]!);
    await two.run("systemctl restart nginx");
    expect(await two.run("curl -s localhost/META-INF/session-mesh/ready")).toBe("ready\n");
    await two.run("systemctl stop nginx");
    await one.run("sed -i /^proxy=/d /etc/session-mesh/site.conf");
  });

  test("gets a copy of the tree from a .deb, in a setup and in an upgrade", async () => {
    expect(await two.run("readlink -f /usr/bin/session-mesh")).toMatch(/^\/opt\/session-mesh-/);
    one.write("/etc/session-mesh/site.conf", `${one.read("/etc/session-mesh/site.conf")}pause=0\n`);
    await expectUpgrade("session-mesh.deb", [two]);
    expect(await two.run("ls -d /opt/session-mesh-* | wc -l")).toBe("1\n");
  });

  test("no tarball replaces the files of a .deb", async () => {
    await one.run(`cp /usr/lib/session-mesh/dist/main.js .; ${AGE}`);
    expect(await site.try("session-mesh upgrade session-mesh.tar.gz")).toMatch(
      /^exit 1.*web1: .*SM_SITE_PACKAGE_FORM.*Nothing was changed/s,
    );
    await one.run("cp main.js /usr/lib/session-mesh/dist");
    await expectRemoval();
  });

  test("is set up from an unpacked tarball, and takes a tarball and an .rpm", async () => {
    await one.run(
      `apt-get purge -y session-mesh; ${NO_DPKG}; umask 077; tar -xf session-mesh.tar.gz`,
    );
    expect(await site.try("./session-mesh-*/bin/session-mesh setup web1 web2")).toMatch(/^exit 0/);
    await expectUpgrade("session-mesh.tar.gz", [one]);
    await expectUpgrade("session-mesh.rpm", [two]);
    await expectRemoval();
  });

  test("gets the .rpm if rpm manages it", async () => {
    await one.run(`rm -r /opt/session-mesh* /usr/bin/session-mesh /etc/systemd/system/session-mesh.service
      rpm -qpR session-mesh.rpm | grep -Ev '^(rpmlib|/bin/sh|glibc)' | paste -sd, >needs; scp needs web2:`);
    await site.onAll(USE_RPM);
    await one.run("rpm -i session-mesh.rpm");
    expect(await site.try("session-mesh setup web1 web2")).toMatch(/^exit 0/);
    await two.run("rpm -V session-mesh; test ! -e /opt/session-mesh");
    await expectUpgrade("session-mesh.rpm", [two]);
    await expectRemoval();
  });
});
