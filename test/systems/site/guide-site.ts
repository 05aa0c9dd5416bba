/** The site of the Tomcat guide, and the commands with which its administrator reaches it. */
import { existsSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { expect } from "vitest";
import { Crowd } from "../../kit/crowd/crowd.js";
import { startShoppers } from "../../kit/crowd/example-shop.js";
import { listen, MINUTES, Program, until } from "../../kit/index.js";
import { blocksOf, sectionOf } from "../../kit/manual.js";
import { inClone, siteCommand, writeTools } from "../../kit/sites/shipped-scripts.js";
import { SystemdSite } from "../../kit/sites/systemd-site.js";
import { buildWars, withAddresses } from "./deploy-shop.js";
import { linesMissing } from "../../kit/shown-output.js";
import { copyPackages, guide, type Result } from "../../kit/sites/machines.js";
import { type SystemdServer, whyNoSystemd } from "../../kit/sites/machines-systemd.js";
import { hasHistory, previousPackage } from "./previous-package.js";

export const WEBAPPS = "/var/lib/tomcat10/webapps";
export const READY = "localhost/META-INF/session-mesh/ready?app=/shop";
const APACHE_SITE = "/etc/apache2/sites-available/000-default.conf";

export const blocks = (page: string, heading: string, language = "sh"): string[] =>
  blocksOf(sectionOf(`docs/guides/${page}.md`, heading), language).map(withAddresses);

export const PROXY_STEP = "6. Configure Apache and the load balancer";
export const [PROXY_LINES = ""] = blocks("TOMCAT-BY-HAND", PROXY_STEP, "apache");
export const [NEW_CHECK = ""] = blocks("TOMCAT-BY-HAND", PROXY_STEP, "haproxy");
export const OLD_CHECK = NEW_CHECK.replace(/GET \S+/, "GET /shop/cart");
const [SITE_FILE = ""] = blocks("TOMCAT-BY-HAND", "7. Restart a Tomcat, and stay logged in", "ini");

/** The command has printed the lines that the section shows, except for names and numbers. */
export function expectShown(page: string, heading: string, output: string): void {
  const [shown = ""] = blocksOf(sectionOf(`docs/guides/${page}.md`, heading), "text");
  expect.soft(linesMissing(shown, output), `${page}: ${heading}\n${output}`).toEqual([]);
}

/** Why the site cannot run here; undefined if it can. */
export async function whyNoSite(...tools: string[]): Promise<string | undefined> {
  const needed = ["/usr/share/tomcat10/bin/catalina.sh", "/usr/sbin/apache2", "/usr/sbin/haproxy"];
  const missing = [...needed, ...tools].find((path) => !existsSync(path));
  return missing?.concat(" is missing") ?? (await whyNoSystemd());
}

export function untilPasses(server: SystemdServer, script: string): Promise<unknown> {
  const passes = async () => (await server.try(`${script} || ! sleep 0.5`)).code === 0;
  return until(`${script} passes on ${server.address}`, passes, 3 * MINUTES);
}

export function untilReady(server: SystemdServer): Promise<unknown> {
  return untilPasses(server, `curl -fs '${READY}'`);
}

/** Joins two machines, and connects their Tomcats. Returns what each `tomcat install` said. */
export async function setUpByGuide(one: SystemdServer, two: SystemdServer): Promise<string[]> {
  await one.run(guide("session-mesh init"));
  two.write("/root/join-token", one.read("/etc/session-mesh/join-token"));
  await two.run(guide("session-mesh join"));
  const outputs: string[] = [];
  for (const server of [one, two]) {
    outputs.push(await server.run(guide("session-mesh tomcat install --restart")));
    server.write("/etc/apache2/shop.conf", PROXY_LINES);
    await server.run("systemctl reload apache2");
    await untilReady(server);
  }
  return outputs;
}

/** Judges the requests since the last call. The users keep their carts. */
export function expectServed(users: Crowd | undefined): void {
  expect(users?.requests).toBeGreaterThan(100);
  expect(users?.takeFaults().slice(0, 10)).toEqual([]);
}

/** No request fails while users shop during the chore. */
export async function servedDuring<T>(url: string, chore: () => Promise<T>): Promise<T> {
  const users = startShoppers(url);
  const result = await chore().finally(() => users.leave());
  expectServed(users);
  return result;
}

/** Whether a user keeps the cart who fills it on the Tomcat at one address and goes to another. */
export async function canMove(user: SystemdServer, from: string, to: string): Promise<boolean> {
  const visit = (place: string) => `curl -fsS -b jar -c jar -H 'Host: shop' '${place}'`;
  const visits = [`${from}:8080/shop/cart?add`, `${to}:8080/shop/cart`].map(visit);
  return (await user.run(`rm -f jar; ${visits.join("; ")}`)) === "11";
}

/**
 * The rule of the site's life: if `status` says "No problem found", a user can move between any two
 * Tomcats that it has compared. Returns what it said, and the addresses of those Tomcats.
 */
export async function expectStatusTrue(
  server: SystemdServer,
): Promise<{ headline: string; compared: string[] }> {
  const { headline, members, applications } = JSON.parse(
    (await server.try("session-mesh status --json")).output,
  ) as {
    headline: string;
    members: { node: string; address: string }[];
    applications: { node: string; name: string; state: string; keys?: object }[];
  };
  const nodes = applications
    .filter(({ name, state, keys }) => name === "/shop" && state === "serving" && keys)
    .map(({ node }) => node);
  const compared = members
    .flatMap(({ node, address }) => (nodes.includes(node) ? new URL(address).hostname : []))
    .sort();
  const pairs = compared.flatMap((a) => compared.flatMap((b) => (a === b ? [] : { a, b })));
  for (const { a, b } of headline.startsWith("No problem found") ? pairs : [])
    expect(await canMove(server, a, b), `from ${a} to ${b}: ${headline}`).toBe(true);
  return { headline, compared };
}

/** Waits until `status` finds no problem with so many compared Tomcats, and holds it to the rule. */
export async function expectWell(server: SystemdServer, count = 2): Promise<void> {
  let last = "";
  const isWell = async (): Promise<boolean> => {
    const { headline, compared } = await expectStatusTrue(server);
    last = headline;
    return headline.startsWith("No problem found") && compared.length === count;
  };
  await server.try("session-mesh status --wait 90");
  for (let tries = 0; tries < 30; tries++) if (await isWell()) return;
  expect.unreachable(last);
}

/** Machines with a real systemd, Debian's Tomcat and Apache, and HAProxy before the first two. */
export class GuideSite extends SystemdSite {
  /** The `main.js` of the `session-mesh` that scripts run, if it is not this version's. */
  main: string | undefined;
  #balancer: Program | undefined;

  /** Each machine has the packages and the WARs in /root, but runs nothing yet. */
  async open(count: number): Promise<readonly SystemdServer[]> {
    copyPackages(this.folder, ".deb");
    buildWars(this.folder, 2);
    await this.boot(count);
    this.uploadAll(/\.(deb|war)$/);
    for (const server of this.machines) {
      if (hasHistory) server.upload(await previousPackage());
      server.write("/etc/apache2/shop.conf", PROXY_LINES.replace(/.*ready.*\n/, ""));
      await server.run(`
        mv /tmp/*.deb /tmp/*.war .; rm -r ${WEBAPPS}/ROOT; cp shop-1.war ${WEBAPPS}/shop.war
        echo 'JAVA_OPTS="-XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Xmx192m"' >>/etc/default/tomcat10
        a2enmod proxy proxy_http; sed -i '/<\\/VirtualHost>/i Include shop.conf' ${APACHE_SITE}`);
    }
    return this.machines;
  }

  /** Replaces the load balancer by one with this backend, and returns its URL. */
  async balanceBy(backend: string): Promise<string> {
    await this.#balancer?.stop();
    const rest = "timeout connect 5s\ntimeout server 60s\n";
    const { url, program } = await this.startBalancer(backend + rest);
    this.#balancer = program;
    return url;
  }

  /**
   * Saves a script of the guides, for a machine with the guide's site file, from which `ssh` and
   * `curl` reach the site. `hosts` replaces those of the file and the script. `outputs` fills with
   * the output of each `ssh`.
   */
  async save(script: string, hosts?: string): Promise<{ file: string; outputs: string[] }> {
    const outputs: string[] = [];
    const serverAt = (path?: string) => this.machines.find((it) => path === `/${it.address}`)!;
    const sshd = createServer(async (request, response) => {
      const { code, output } = await serverAt(request.url).try(await text(request));
      outputs.push(output);
      response.writeHead(code === 0 ? 200 : 500).end(output);
    });
    const withHosts = (lines: string) =>
      hosts ? lines.replace(/hosts="[^"]*"/, `hosts="${hosts}"`) : lines;
    const tools = writeTools(join(this.folder, "tools"), {
      ssh: `to=$1; shift; [ "$to" != -G ] || exit 0
        /usr/bin/curl -sS --fail-with-body --data-binary "$*" ${await listen(sshd)}/$to`,
      "session-mesh": siteCommand(this.folder, withHosts(SITE_FILE), this.main),
      scp: ": The machines have the files already.",
      curl: `exec ip netns exec ${this.hub} /usr/bin/curl "$@"`,
    });
    const lines = [`cd '${this.folder}'`, `PATH=${tools}`];
    const file = join(this.folder, "script.sh");
    writeFileSync(file, [...lines, inClone(withHosts(script))].join("\n"));
    return { file, outputs };
  }

  async try(script: string, hosts?: string): Promise<Result & { outputs: string[] }> {
    const { file, outputs } = await this.save(script, hosts);
    const program = new Program("sh", [file]);
    return { code: Number(await program.exited), output: program.output, outputs };
  }

  /** Returns the output of each `ssh`. */
  async run(script: string, hosts?: string): Promise<string[]> {
    const { code, output, outputs } = await this.try(script, hosts);
    expect(code, output).toBe(0);
    return outputs;
  }
}
