/**
 * One life of the Tomcat guide's site, by the guide's own lines: two machines with a real systemd,
 * Debian's Tomcat and Apache, and HAProxy before them. It begins with the previous release, and
 * the tests build on each other.
 */
import { existsSync, readdirSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { Browser, listen, Program, runNode, scratchDirectory, until } from "../../../kit/index.js";
import { blocksOf, sectionOf } from "../../../kit/manual.js";
import { BUILT } from "../../../kit/sidecars.js";
import { buildWars, startBalancer, Users, withAddresses } from "./deploy-shop.js";
import { copyPackages, guide, type Site } from "./machines.js";
import { openSystemdSite, type SystemdServer, whyNoSystemd } from "./machines-systemd.js";
import { hasHistory, previousPackage } from "./previous-package.js";

const MINUTES = 60_000;
const WEBAPPS = "/var/lib/tomcat10/webapps";
const KEY_FILE = "/var/lib/tomcat10/conf/session-mesh-key";
const NEW_KEY = "the-key-that-replaces-the-first";
const APACHE_SITE = "/etc/apache2/sites-available/000-default.conf";

const needed = ["/usr/share/tomcat10/bin/catalina.sh", "/usr/sbin/apache2", "/usr/sbin/haproxy"];
const whyNot =
  needed.find((path) => !existsSync(path))?.concat(" is missing") ?? (await whyNoSystemd());
if (whyNot) process.stderr.write(`The life of the guide's site is not tested: ${whyNot}\n`);
if (!hasHistory) process.stderr.write("The site is not upgraded: the repository has no history\n");

const blocks = (heading: string, language: string): string[] =>
  blocksOf(sectionOf("docs/guides/TOMCAT.md", heading), language).map(withAddresses);
const [PROXY_LINES = ""] = blocks("Your proxy", "apache");
const [NEW_CHECK = ""] = blocks("Your proxy", "haproxy");
const [RESTART = ""] = blocks("Verify", "sh");
const [DEPLOY = ""] = blocks("Deploy a new version", "sh");
const [UPGRADE = ""] = blocksOf(sectionOf("docs/guides/UPGRADING.md", "A Tomcat site"), "sh");
const [DISCONNECT = "", REMOVE = ""] = blocks("Remove session-mesh", "sh");
const OLD_CHECK = NEW_CHECK.replace(/GET \S+/, "GET /shop/cart");

/** A second instance, whose root application is another than that of the first. */
const ADD_STAFF = `
  mkdir -p /srv/staff; cd /srv/staff; mkdir -p conf/Catalina/localhost logs webapps work
  cp /usr/share/tomcat10/etc/*.xml /usr/share/tomcat10/etc/*.properties conf
  sed -i s/8080/8081/ conf/server.xml; cp /root/shop-2.war webapps/ROOT.war; chown -R tomcat: .
  sed 's|/var/lib/tomcat10|/srv/staff|; /^ProtectSystem/d; /^ExecStartPre/d' \\
    /lib/systemd/system/tomcat10.service >/etc/systemd/system/staff.service
  systemctl daemon-reload`;

const scratch = scratchDirectory();
let site: Site<SystemdServer>;
let [one, two] = [] as unknown as [SystemdServer, SystemdServer];
let balancer: { url: string; program: Program } | undefined;
let users: Users | undefined;

const onBoth = (script: string) => Promise.all([one.run(script), two.run(script)]);

function untilPasses(server: SystemdServer, script: string): Promise<unknown> {
  const passes = async () => (await server.try(`${script} || ! sleep 0.5`)).code === 0;
  return until(`${script} passes on ${server.address}`, passes, 3 * MINUTES);
}

/** Replaces the load balancer by a sticky one with this backend, and returns its URL. */
async function balanceBy(backend: string): Promise<string> {
  await balancer?.program.stop();
  const sticky = backend.replaceAll(/^ +server (\w+) .*/gm, "$& cookie $1");
  const rest = "cookie ROUTE insert indirect\ntimeout connect 5s\ntimeout server 60s\n";
  balancer = await startBalancer(site, scratch.path, sticky + rest);
  return balancer.url;
}

/** A script of the guide, for a machine from which `ssh` and `curl` reach the site. */
async function fromOutside(script: string): Promise<{ file: string; outputs: string[] }> {
  const outputs: string[] = [];
  const sshd = createServer(async (request, response) => {
    const server = request.url === `/${one.address}` ? one : two;
    const { code, output } = await server.try(await text(request));
    outputs.push(output);
    response.writeHead(code === 0 ? 200 : 500).end(output);
  });
  const file = join(scratch.path, "script.sh");
  writeFileSync(
    file,
    `ssh() { to=$1; shift; command curl -sS --fail-with-body -d "$*" ${await listen(sshd)}/$to; }
    scp() { :; } # The machines have the files already.
    curl() { ip netns exec ${site.network.hub.namespace} curl "$@"; }\n${script}`,
  );
  return { file, outputs };
}

/** Returns the output of each `ssh`. */
async function runFromOutside(script: string): Promise<string[]> {
  const { file, outputs } = await fromOutside(script);
  const program = new Program("sh", [file]);
  expect(await program.exited, program.output).toBe(0);
  return outputs;
}

/** Judges the requests since the last call. The users keep their carts. */
function expectUsersServed(): void {
  const visits = users?.visits.splice(0) ?? [];
  const faults = visits.flatMap(({ fault }) => fault ?? []);
  process.stderr.write(`${faults.length} of ${visits.length} requests failed\n`);
  expect(visits.length).toBeGreaterThan(100);
  expect(faults.slice(0, 10)).toEqual([]);
}

/** Fills a cart, and lets `verify` watch restart.sh as that user. */
async function verifyRestart(url: string, ...words: string[]): Promise<unknown> {
  const [browser, cookies] = [new Browser(), join(scratch.path, "cookie.txt")];
  await browser.get(`${url}/shop/cart?add`);
  writeFileSync(cookies, browser.cookieHeader);
  const flags = ["--cookie-file", cookies, "--expect", "1", "--after", "1", "--json"];
  const { file } = await fromOutside(RESTART);
  const command = ["--", "sh", file, ...words];
  const verify = runNode([...BUILT, "verify", `${url}/shop/cart`, ...flags, ...command]);
  await verify.exited;
  process.stderr.write(verify.stdout);
  return JSON.parse(verify.stdout);
}

describe.skipIf(whyNot)("the guide's site", { timeout: 10 * MINUTES }, () => {
  beforeAll(async () => {
    copyPackages(scratch.path, ".deb");
    buildWars(scratch.path, 2);
    site = await openSystemdSite(2);
    [one, two] = site.servers as [SystemdServer, SystemdServer];
    for (const server of site.servers) {
      for (const file of readdirSync(scratch.path).filter((name) => /\.(deb|war)$/.test(name)))
        server.upload(join(scratch.path, file));
      if (hasHistory) server.upload(await previousPackage());
      server.write("/etc/apache2/shop.conf", PROXY_LINES.replace(/.*ready.*\n/, ""));
    }
    const first = hasHistory ? "/tmp/previous.deb" : "./session-mesh_*.deb";
    await onBoth(`
      mv /tmp/session-mesh_* /tmp/*.war .
      rm -r ${WEBAPPS}/ROOT; for name in shop ROOT; do cp shop-1.war ${WEBAPPS}/$name.war; done
      echo 'JAVA_OPTS="-XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Xmx192m"' >>/etc/default/tomcat10
      a2enmod proxy proxy_http; sed -i '/<\\/VirtualHost>/i Include shop.conf' ${APACHE_SITE}
      systemctl start tomcat10 apache2; ${guide("apt install").replace(/\S+\.deb/, first)}`);
    for (const server of site.servers) await untilPasses(server, "curl -fs localhost/shop/cart");
  }, 10 * MINUTES);

  afterAll(async () => {
    await users?.leave();
    await balancer?.program.stop();
    await site?.close();
    scratch.remove();
  }, MINUTES);

  test("loses a login at a restart before the set-up", async () => {
    expect(await verifyRestart(await balanceBy(OLD_CHECK), "/shop/cart")).toMatchObject({
      commandExitCode: 0,
      incidents: expect.arrayContaining([expect.objectContaining({ kind: "lost" })]),
    });
  });

  test("loses nothing after it, at the restarts that replace Tomcat's key", async () => {
    await one.run(guide("session-mesh init"));
    two.write("/root/join-token", one.read("/etc/session-mesh/join-token"));
    await two.run(guide("session-mesh join"));
    const outputs: string[] = [];
    for (const server of site.servers) {
      outputs.push(await server.run(guide("session-mesh tomcat install --restart")));
      server.write("/etc/apache2/shop.conf", PROXY_LINES);
      await server.run("systemctl reload apache2");
      await untilPasses(server, "curl -fs localhost/META-INF/session-mesh/ready?app=/shop");
    }
    expect(outputs.map((output) => output.includes('"/shop" also runs on'))).toEqual([false, true]);
    const url = await balanceBy(NEW_CHECK);
    await untilPasses(two, "session-mesh doctor | grep -q 'gets a health check every'");
    users = new Users(url);
    // The manual of 0.11 has these steps taken in each Manager's `keyFile`.
    await onBoth(`echo ${NEW_KEY} >>${KEY_FILE}`);
    expect(await verifyRestart(url)).toMatchObject({ ok: true, isLoginTested: true });
    await onBoth(`sed -i '1{h;d};2G' ${KEY_FILE}`);
    await runFromOutside(RESTART);
    // The old key is removed when its sessions have ended.
    await users.leave();
    expectUsersServed();
    users = new Users(url);
    await onBoth(`sed -i 2d ${KEY_FILE}`);
  });

  test.skipIf(!hasHistory)("keeps its users and its key through the upgrade", async () => {
    const outputs = await runFromOutside(withAddresses(UPGRADE).replace(/_\S+\.deb/, "_*.deb"));
    const installed = expect.stringMatching(/Started Tomcat.*key stays as it is.*\/shop serves/s);
    expect(outputs.filter((each) => each.includes("Stopped Tomcat"))).toEqual([
      installed,
      installed,
    ]);
    expect(await onBoth(`cat ${KEY_FILE}`)).toEqual([`${NEW_KEY}\n`, `${NEW_KEY}\n`]);
    expectUsersServed();
  });

  test("deploys after it has followed the warning about its key", async () => {
    for (const server of site.servers) {
      const [copy = ""] = /cp [^`]+/.exec(await server.run("session-mesh tomcat install")) ?? [];
      expect(await server.run(`${copy}; session-mesh tomcat install`)).not.toContain("Warning");
    }
    await onBoth("cp shop-2.war shop.war");
    await runFromOutside(DEPLOY);
    await onBoth("curl -si localhost/shop/cart | grep -q 'Shop-Version: 2'");
    expectUsersServed();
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
    expectUsersServed();
  });

  test("refuses a deploy while the other machine's Apache is stopped", async () => {
    await two.run("systemctl stop apache2");
    await untilPasses(one, `session-mesh status --json | grep -qE '"uncheckedMs": *[0-9]{5}'`);
    const { output } = await one.try(
      "session-mesh tomcat deploy shop.war --tomcat /var/lib/tomcat10",
    );
    await two.run("systemctl start apache2");
    expect(output).toMatch(/health checks of \S+ have stopped.*SM_RELEASE_LAST_MACHINE/s);
  });

  test("serves after the removal", async () => {
    const url = await balanceBy(OLD_CHECK);
    await one.run(`systemctl stop staff
      session-mesh tomcat uninstall /srv/staff
      rm -r /srv/staff /etc/systemd/system/staff.service; systemctl daemon-reload`);
    const outputs = await runFromOutside(DISCONNECT.replace("/shop/", "/shop/cart"));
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
