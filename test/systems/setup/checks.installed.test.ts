/**
 * What `setup` refuses, and what it says about Apache's configurations. web2 has a Tomcat
 * from the archive, and an account with sudo. The tests build on each other.
 */
import { MINUTES } from "@session-mesh/rig";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { Crowd } from "../../kit/crowd/crowd.js";
import { startSlowShoppers } from "../../kit/crowd/example-shop.js";
import type { SystemdServer } from "../../kit/sites/machines-systemd.js";
import { untilPasses } from "../site/guide-site.js";
import { blocksIn, OLD_CHECK, PLAIN_PROXY, PlainSite, USE_ARCHIVE } from "./plain-site.js";
import { VIRTUAL_HOST, whyNoPlainSite } from "./plain-site.js";

const SETUP = "session-mesh setup web1 admin@web2";
const TRY = `${SETUP} --dry-run`;
const OTHER_SITE = "/etc/apache2/sites-enabled/other.conf";

const AJP = '<Connector protocol="AJP/1.3" address="127.0.0.1" port="8009" secret="s3cret"/>';
const PREPARE = `
  sed -i '/<Engine name="Catalina" defaultHost="localhost">/i ${AJP}' /etc/tomcat10/server.xml
  a2enmod proxy_ajp proxy_balancer lbmethod_byrequests rewrite ssl jk
  printf 'worker.ajp13_worker.secret=s3cret\\nworker.list=loadbalancer\\n' \
    >>/etc/libapache2-mod-jk/workers.properties
  htpasswd -bc /etc/apache2/users ada demo`;
const ADD_ADMIN = `
  useradd -m admin; usermod -p '*' admin; cp -r /root/.ssh /home/admin; chown -R admin: /home/admin
  echo 'admin ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers.d/admin; chsh -s /bin/bash admin
  echo 'printf Welcome' >/home/admin/.bashrc`;

const PASSWORD = `<Location />
  AuthType Basic
  AuthName Staff
  AuthUserFile /etc/apache2/users
  Require valid-user
</Location>\n`;
const TO_HTTPS = "RewriteRule ^ https://%{SERVER_NAME}%{REQUEST_URI} [END,NE,R=permanent]\n";
const ROOT_LOCATION = "<Location />\n  ProxyPass http://127.0.0.1:8080/shop/\n</Location>\n";

/** A root application that sends every request to HTTPS. */
const ROOT_REDIRECTS = `cd /opt/tomcat 2>/dev/null || cd /var/lib/tomcat10; mkdir -p new/WEB-INF
  echo '<web-app><security-constraint><web-resource-collection><url-pattern>/*</url-pattern>
    </web-resource-collection><user-data-constraint><transport-guarantee>CONFIDENTIAL</transport-guarantee>
    </user-data-constraint></security-constraint></web-app>' >new/WEB-INF/web.xml
  mv new/WEB-INF webapps/ROOT; systemctl restart tomcat10 || systemctl restart tomcat`;

const whyNot = await whyNoPlainSite();
if (whyNot) process.stderr.write(`The checks of setup are not tested: ${whyNot}\n`);

const site = new PlainSite();
let [one, two] = [] as unknown as [SystemdServer, SystemdServer];
let crowd: Crowd | undefined;

/** The lines of each machine's default virtual host, and a further site. */
async function configure(first: string, second = first, other = ""): Promise<void> {
  one.write(VIRTUAL_HOST, first);
  two.write(VIRTUAL_HOST, second);
  for (const machine of site.machines) machine.write(OTHER_SITE, other);
  await site.onAll("systemctl reload apache2");
}

async function expectRefused(command: string, ...problems: RegExp[]): Promise<string> {
  const before = await site.files();
  const output = await site.try(command);
  expect(output).toMatch(/^exit 1.*Nothing was changed/s);
  for (const problem of problems) expect(output).toMatch(problem);
  expect(output.match(/\(SM_\w+\)$/gm), output).toHaveLength(problems.length);
  expect(await site.files()).toEqual(before);
  await two.run("test ! -e /usr/bin/session-mesh");
  return output;
}

describe.skipIf(whyNot)("setup", { timeout: 10 * MINUTES }, () => {
  beforeAll(async () => {
    await site.open(2);
    [one, two] = site.machines as [SystemdServer, SystemdServer];
    await site.onAll(PREPARE);
    await two.run(`${ADD_ADMIN}; ${USE_ARCHIVE}; systemctl start tomcat apache2`);
    await one.run("systemctl start tomcat10 apache2");
    for (const machine of site.machines) await untilPasses(machine, "curl -fs localhost/shop/");
  }, 10 * MINUTES);

  afterAll(async () => {
    await crowd?.leave();
    await site.close();
  }, 6 * MINUTES);

  test("reports every problem in one run", async () => {
    await two.run(`cp shop-2.war /opt/tomcat/webapps/shop.war; systemctl restart tomcat
      nft 'add table inet t; add chain inet t in { type filter hook input priority 0; }; add rule inet t in tcp dport 7946 drop'`);
    await one.run(`echo '<% session.setAttribute("socket", new Object()); %>' >/var/lib/tomcat10/webapps/shop/odd.jsp
      curl -fs localhost/shop/odd.jsp`);
    await expectRefused(
      `${SETUP} web9 10.0.0.1 --restart`,
      /^web9: .*resolve.*SM_SITE_LOGIN/m,
      /^10.0.0.1: .*web1.*SM_SITE_SAME_MACHINE/m,
      /^web1: .*socket.*SM_SETUP_KEEP_LOSS/m,
      /^admin@web2: web1 cannot reach 10.0.0.2 on TCP port 7946.*SM_SITE_FIREWALL/m,
      /^admin@web2: \/shop differs.*SM_SITE_OTHER_WAR/m,
    );
    await two.run(`nft delete table inet t; cp shop-1.war /opt/tomcat/webapps/shop.war
      systemctl restart tomcat`);
    await one.run("rm /var/lib/tomcat10/webapps/shop/odd.jsp; systemctl restart tomcat10");
    for (const machine of site.machines)
      await untilPasses(machine, "curl -fs localhost:8080/shop/");
  });

  test("does not trigger a forced command, and names an account without sudo", async () => {
    await one.run(
      `cp .ssh/authorized_keys keys; sed -i 's/^/command="touch ran" /' .ssh/authorized_keys`,
    );
    await two.run("mv /etc/sudoers.d/admin .");
    await expectRefused(TRY, /^web1: .*forced command/m, /^admin@web2: .*sudo has refused/m);
    await one.run("mv keys .ssh/authorized_keys; test ! -e ran");
    await two.run("mv admin /etc/sudoers.d");
  });

  test.each([
    [
      "balances, or passes on to another machine",
      `<Proxy balancer://shop>\nBalancerMember http://127.0.0.1:8080\nBalancerMember http://web2:8080
      </Proxy>\nProxyPass /shop balancer://shop/shop\n`,
      "ProxyPass /shop http://web1:8080/shop\n",
      false,
    ],
    [
      "has mod_jk, or a rewrite",
      "JkMount /shop|/* ajp13_worker\n",
      "RewriteEngine On\nRewriteRule ^/shop/(.*) http://127.0.0.1:8080/shop/$1 [P]\n",
      true,
    ],
  ])("sees whether an Apache that %s leads only here", async (_, first, second, isOwn) => {
    await configure(first, second);
    const output = await site.try(`${TRY} --restart`);
    expect(output).toMatch(/^exit 0.*The main application is \/shop\./s);
    expect(output.match(/give Apache the readiness route|apache2 stops too/g) ?? []).toHaveLength(
      isOwn ? 3 : 0,
    );
  });

  test("stops no proxy whose configuration does not show where it leads", async () => {
    await configure("");
    await expectRefused(`${SETUP} --restart`, /--proxy apache2.*SM_SITE_WHICH_PROXY/);
  });

  test("succeeds although a redirect, a password and a Location hide the route, and prints lines that mend them", async () => {
    const redirect = `RewriteEngine On\nRewriteCond %{HTTP:X-Forwarded-Proto} !https\n${TO_HTTPS}`;
    const hiding = [redirect + PLAIN_PROXY + PASSWORD, ROOT_LOCATION] as const;
    await configure(...hiding);
    const output = await site.try(SETUP);
    expect(output).toMatch(/^exit 0.*admin@web2: Warning: .*ExecStop.*Done/s);
    expect(output).toMatch(/^web1: On port 80, a redirect hides.*000-default.conf/m);
    expect(output).toMatch(/^admin@web2: On port 80, a Location/m);
    const [lines] = /^ {2}# Above.*<\/LocationMatch>\n/ms.exec(output)!;
    const [above, below] = lines.split(/(?=  # Below)/) as [string, string];
    await configure(above + hiding[0] + below, above + hiding[1] + below);
    expect(await site.try(SETUP)).toMatch(/^exit 0(?!.*On port 80)/s);
  });

  test("names the virtual host if Apache's first one hides the route", async () => {
    const shop = `<VirtualHost *:80>\nServerName shop.example.com\n${PLAIN_PROXY}</VirtualHost>\n`;
    await configure("<Location />\nRequire all denied\n</Location>\n", undefined, shop);
    expect(blocksIn(await site.try(SETUP))[0]).toContain(
      "http-check send hdr Host shop.example.com",
    );
  });

  test("prints a check that works on Certbot's usual site by AJP", async () => {
    const proxy =
      "ServerName shop.example.com\nProxyPass /shop ajp://127.0.0.1:8009/shop secret=s3cret\n";
    await site.onAll(`a2dismod -f proxy_http jk; openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=shop.example.com \
      -keyout /etc/apache2/shop.key -out /etc/apache2/shop.pem`);
    await configure(
      `${proxy}RewriteEngine on\nRewriteCond %{SERVER_NAME} =shop.example.com\n${TO_HTTPS}`,
      undefined,
      `<VirtualHost *:443>\n${proxy}SSLEngine on\nSSLCertificateFile shop.pem\nSSLCertificateKeyFile shop.key\n</VirtualHost>\n`,
    );
    await site.onAll("systemctl restart apache2");
    site.servers = ["10.0.0.1:443 ssl verify none", "10.0.0.2:443 ssl verify none"];
    await site.balanceBy(OLD_CHECK);
    await site.onAll(`${ROOT_REDIRECTS}; mkdir /etc/systemd/system/apache2.service.d
      printf '[Service]\\nRestart=always' >/etc/systemd/system/apache2.service.d/own.conf; systemctl daemon-reload`);
    for (const machine of site.machines)
      await untilPasses(machine, "curl -sI localhost:8080/META-INF/x | grep -q 302");
    const output = await site.follow(SETUP);
    expect(output).toMatch(/^exit 0/);
    expect(one.read("/etc/session-mesh/site.conf")).toContain("proxy=apache2");
    await site.balanceBy(blocksIn(output)[0]!);
    await site.onAll((machine) =>
      untilPasses(machine, "session-mesh doctor | grep -q 'gets a health check every'"),
    );
    expect(one.read("/etc/session-mesh/site.conf")).toContain("sudo=yes");
    // scp cannot work with a login script that prints.
    await two.run("rm /home/admin/.bashrc");
    crowd = startSlowShoppers(site.url, 20);
    expect(await site.try("session-mesh deploy shop-2.war")).toMatch(/^exit 0/);
    expect(crowd.takeFaults()).toEqual([]);
  });

  test("upgrades a Tomcat that shutdown.sh stops, beside the folder of an old one", async () => {
    await two.run(
      "cp -a /opt/tomcat /opt/tomcat.bak; echo >>/opt/tomcat/lib/session-mesh-tomcat10.jar",
    );
    const output = await site.try("session-mesh upgrade session-mesh.deb");
    expect(output).toMatch(/^exit 0.*admin@web2: Stopping Tomcat/s);
    expect(crowd!.takeFaults()).toEqual([]);
    expect(await two.run("systemctl cat tomcat")).not.toContain("session-mesh-step");
  });

  test("upgrade does not end well while a host that has the package is down", async () => {
    await one.run("systemctl stop apache2");
    expect(await site.try("session-mesh upgrade session-mesh.deb --wait 3")).toMatch(
      /^exit 1.*web1 does not serve/s,
    );
    await one.run("systemctl start apache2; systemctl stop tomcat10");
    expect(await site.try("session-mesh upgrade session-mesh.deb")).toMatch(
      /^exit 0.*web1: Stopping Tomcat.*Done/s,
    );
    // This test has stopped Apache under its users.
    crowd!.takeFaults();
  });

  test("removes that site at once, and fails no request", async () => {
    await site.balanceBy(OLD_CHECK);
    expect(await site.try("session-mesh remove --discard-sessions")).toMatch(/^exit 0.*Done/s);
    expect(crowd!.takeFaults().filter((fault) => fault.startsWith("failed"))).toEqual([]);
    await site.onAll("test ! -e /etc/apache2/conf-enabled/session-mesh-ready.conf");
    await two.run(
      "test ! -e /usr/bin/session-mesh -a ! -e /opt/tomcat/lib/session-mesh-tomcat10.jar",
    );
  });
});
