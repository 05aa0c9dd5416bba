/**
 * One life of the Tomcat guide's site, by the guide's own lines: two machines with a real systemd,
 * Debian's Tomcat and Apache, and HAProxy before them. The tests build on each other.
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

const MINUTES = 60_000;
const WEBAPPS = "/var/lib/tomcat10/webapps";
const APACHE_SITE = "/etc/apache2/sites-available/000-default.conf";

const needed = ["/usr/share/tomcat10/bin/catalina.sh", "/usr/sbin/apache2", "/usr/sbin/haproxy"];
const whyNot =
  needed.find((path) => !existsSync(path))?.concat(" is missing") ?? (await whyNoSystemd());
if (whyNot) process.stderr.write(`The life of the guide's site is not tested: ${whyNot}\n`);

const blocks = (heading: string, language: string): string[] =>
  blocksOf(sectionOf("docs/guides/TOMCAT.md", heading), language).map(withAddresses);
const [PROXY_LINES = ""] = blocks("Your proxy", "apache");
const [NEW_CHECK = ""] = blocks("Your proxy", "haproxy");
const [RESTART = ""] = blocks("Verify", "sh");
const [STAFF_CONTEXT = ""] = blocks("Several instances on a machine", "xml");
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
    curl() { ip netns exec ${site.network.hub.namespace} curl "$@"; }\n${script}`,
  );
  return { file, outputs };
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
      server.write("/etc/apache2/shop.conf", PROXY_LINES.replace(/.*ready.*\n/, ""));
    }
    await onBoth(`
      mv /tmp/session-mesh_* /tmp/*.war .
      rm -r ${WEBAPPS}/ROOT; for name in shop ROOT; do cp shop-1.war ${WEBAPPS}/$name.war; done
      echo 'JAVA_OPTS="-XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Xmx192m"' >>/etc/default/tomcat10
      a2enmod proxy proxy_http; sed -i '/<\\/VirtualHost>/i Include shop.conf' ${APACHE_SITE}
      systemctl start tomcat10 apache2; ${guide("apt install").replace(/_\S+/, "_*.deb")}`);
    for (const server of site.servers) await untilPasses(server, "curl -fs localhost/shop/cart");
  }, 10 * MINUTES);

  afterAll(async () => {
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

  test("loses nothing at a restart after it", async () => {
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
    expect(await verifyRestart(url)).toMatchObject({ ok: true, isLoginTested: true });
  });

  test("keeps the logins of a second instance apart, and tells its Tomcats apart", async () => {
    await one.run(ADD_STAFF);
    expect(await one.run("session-mesh tomcat install /srv/staff")).toMatch(
      /"\/" also runs on \S+ \(\/var\/lib\/tomcat10\), .*\n.*option `application`/,
    );
    const [, options] = /MeshManager" (.*)\/>/.exec(one.read("/srv/staff/conf/context.xml")) ?? [];
    const context = STAFF_CONTEXT.replace("…", options ?? "");
    one.write("/srv/staff/conf/Catalina/localhost/ROOT.xml", context);
    await one.run("systemctl start staff");
    await untilPasses(one, "curl -fs localhost:8081/cart");
    const cart = (place: string) => one.run(`curl -fs -b jar -H 'Host: shop' '${place}'`);
    await one.run("curl -fs -c jar -H 'Host: shop' 'localhost:8080/cart?add'");
    expect([await cart(`${two.address}:8080/cart`), await cart("localhost:8081/cart")]).toEqual([
      "1",
      "0",
    ]);
    await untilPasses(two, "session-mesh status | grep -q '^staff .* serving .* staff$'");
    expect((await one.try("session-mesh tomcat deploy shop-2.war")).output).toContain("--tomcat");
  });

  test("fails no request when two jobs deploy two applications", async () => {
    const deploy = "session-mesh tomcat deploy shop-2.war";
    const users = new Users(balancer?.url ?? "");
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
      await users.leave();
    }
    expect(users.visits.length).toBeGreaterThan(100);
    expect(users.visits.flatMap(({ fault }) => fault ?? [])).toEqual([]);
  });

  test("serves after the removal", async () => {
    const url = await balanceBy(OLD_CHECK);
    await one.run(`systemctl stop staff; rm /srv/staff/conf/Catalina/localhost/ROOT.xml
      session-mesh tomcat uninstall /srv/staff
      rm -r /srv/staff /etc/systemd/system/staff.service; systemctl daemon-reload`);
    const { file, outputs } = await fromOutside(DISCONNECT.replace("/shop/", "/shop/cart"));
    const script = new Program("sh", [file]);
    expect(await script.exited, script.output).toBe(0);
    const warning = expect.stringMatching(/404.*old health check.*log in again.*Stopped Tomcat/s);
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
