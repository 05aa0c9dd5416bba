/**
 * No request fails, however the administrator deploys. Two machines with a real systemd are set up
 * from the Tomcat guide: the .deb, Debian's Tomcat and Apache, and HAProxy before them.
 */
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { WebSocket } from "ws";
import { Crowd } from "../../kit/crowd/crowd.js";
import { startShoppers } from "../../kit/crowd/example-shop.js";
import { IS_EXHAUSTIVE } from "../../kit/runner/repetition.js";
import {
  MINUTES,
  type Program,
  READINESS_PATH,
  scratchDirectory,
  until,
  whenOver,
} from "../../kit/index.js";
import { sharedSetup } from "../../kit/runner/shared-setup.js";
import { SystemdSite } from "../../kit/sites/systemd-site.js";
import { ROOT } from "../../kit/sources.js";
import { buildWars, withAddresses } from "./deploy-shop.js";
import { copyPackages, guide, guideBlock } from "../../kit/sites/machines.js";
import { PREVIOUS_VERSION } from "../compat/versions/build-previous.js";
import { untilPasses, whyNoSite } from "./guide-site.js";
import { previousPackage } from "./previous-package.js";
import type { SystemdServer } from "../../kit/sites/machines-systemd.js";
import {
  expectFailedRestartsRepaired,
  expectLeaveToLast,
  expectUnitExamined,
} from "./troubles.suite.js";

const WAR = "/var/lib/tomcat10/webapps/shop.war";
const INSTALL = guide("apt install").replace(/_\S+/, "_*.deb");

const whyNot = await whyNoSite();
if (whyNot) process.stderr.write(`Deploys under systemd are not tested: ${whyNot}\n`);

const { version } = JSON.parse(readFileSync(join(ROOT, "package.json"), "utf8"));
const scratch = scratchDirectory();
let site: SystemdSite;
let [one, two] = [] as unknown as [SystemdServer, SystemdServer];
let balancer: { url: string; program: Program };

const onBoth = (script: string) => Promise.all([one.run(script), two.run(script)]);

/** What the guide has a script wait for. */
const untilReady = (server: SystemdServer) =>
  untilPasses(server, `curl -fs localhost:8080${READINESS_PATH}`);

const untilVersion = (server: SystemdServer, number: number) =>
  untilPasses(server, `curl -si localhost:8080/shop/cart | grep -q 'Shop-Version: ${number}'`);

const sidecarPid = (server: SystemdServer) =>
  server.run("systemctl show --property MainPID --value session-mesh");

/** The versions that the cluster's sidecars report of themselves. */
async function runningVersions(): Promise<string[]> {
  const { output } = await two.try("session-mesh status --json");
  return [...new Set(output.match(/(?<="version": ?")[^"]+/g))].sort();
}

async function setUp(): Promise<void> {
  site = new SystemdSite();
  await site.boot(2);
  [one, two] = site.machines as [SystemdServer, SystemdServer];
  site.uploadAll(/\.(deb|war|gz)$/, scratch.path);
  await onBoth(`
    mv /tmp/session-mesh[-_]* /tmp/*.war .; cp shop-1.war ${WAR}
    echo 'JAVA_OPTS="-XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Xmx192m"' >>/etc/default/tomcat10
    systemctl enable tomcat10 apache2; ${INSTALL}`);
  await one.run(guide("session-mesh init"));
  two.write("/root/join-token", one.read("/etc/session-mesh/join-token"));
  await two.run(guide("session-mesh join"));
  await onBoth(
    `${guide("sed -i '/<Engine")}; ${guide("session-mesh tomcat install")}; systemctl start tomcat10`,
  );
  const apache = [
    "a2enmod",
    "session-mesh apache",
    "sed -i '/<\\/Virtual",
    "systemctl restart apache2",
  ];
  await onBoth(apache.map(guide).join("\n"));
  await Promise.all([one, two].map(untilReady));
  await Promise.all([one, two].map((server) => untilVersion(server, 1)));
  balancer = await site.startBalancer(withAddresses(guideBlock("haproxy")));
}

/**
 * Waits until Apache routes to both Tomcats. Sticky users who start earlier all stay on one. Apache
 * first evens out the sticky requests of earlier tests, which can take a thousand new visitors.
 */
async function untilBothGetVisitors(): Promise<void> {
  const routes = new Set<string>();
  const hasBoth = async (): Promise<boolean> => {
    for (let visitors = 0; visitors < 20; visitors++) {
      const { headers, body } = await fetch(`${balancer.url}/shop/cart`);
      await body?.cancel();
      for (const route of headers.get("set-cookie")?.match(/mesh-route=\.\w+/g) ?? [])
        routes.add(route);
    }
    return routes.size === 2;
  };
  await until("new visitors get both routes", hasBoth, 3 * MINUTES);
}

/** Does something while users shop, and returns their faults. */
async function watch(name: string, action: (users: Crowd) => Promise<unknown>): Promise<string[]> {
  const users = startShoppers(balancer.url);
  try {
    await users.untilMore(100);
    await action(users);
    await users.untilMore(100);
  } finally {
    await users.leave();
  }
  process.stderr.write(`${name}: `);
  return users.takeFaults();
}

/** A row of the table: the action fails no request. */
function unnoticed(action: (users: Crowd) => Promise<unknown>) {
  return async ({ task }: { task: { name: string } }): Promise<void> => {
    expect(await watch(task.name, action)).toEqual([]);
  };
}

/** Resolves once a slow request runs in the Tomcat of `server`, with its future status. */
async function beginSlow(server: SystemdServer, ms: number): Promise<{ status: Promise<number> }> {
  const log = `journalctl -b -u tomcat10 | grep -c 'working for ${ms}' || true`;
  const before = await server.run(log);
  const statuses: Promise<number>[] = [];
  await until("a slow request runs", async () => {
    const response = fetch(`${balancer.url}/shop/cart?ms=${ms}`);
    statuses.push(response.then(({ status }) => status).catch(() => 599));
    await sleep(300);
    return (await server.run(log)) !== before;
  });
  return { status: Promise.all(statuses).then((all) => Math.max(...all)) };
}

describe.skipIf(whyNot)("the administrator", { timeout: 10 * MINUTES }, () => {
  beforeAll(async () => {
    copyPackages(scratch.path, ".deb", ".tar.gz");
    buildWars(scratch.path, 3);
  }, 10 * MINUTES);
  afterAll(() => scratch.remove());
  sharedSetup({
    start: setUp,
    stop: () => site?.close(),
    timeoutMs: 10 * MINUTES,
  });

  test("gets the guide's configuration, which hides the route and passes on the public name", async () => {
    const text = await one.run(withAddresses("session-mesh apache 10.0.0.5 10.0.0.6 --app /shop"));
    expect(await onBoth("cat /etc/apache2/session-mesh.conf")).toEqual([text, text]);
    const ask = (flags: string, path: string) =>
      one.run(
        `curl -so /dev/null -w '%{http_code} %{redirect_url}' ${flags} '${one.address}${path}'`,
      );
    const host = "-H 'Host: shop.example'";
    expect(await ask(host, "/shop/orders")).toBe("302 http://shop.example/shop/login");
    expect(await ask(`${host} -H 'X-Forwarded-Proto: https'`, "/shop/orders")).toBe(
      "302 https://shop.example/shop/login",
    );
    for (const path of [
      READINESS_PATH,
      `/${READINESS_PATH}`,
      `/shop/..;${READINESS_PATH}`,
      READINESS_PATH.replace("M", "%4D"),
    ]) {
      expect(await ask("--path-as-is", path), path).toBe("404 ");
    }
    expect(await ask("", "/META-INF/session-mesh/apache")).toBe("204 ");
    expect(await one.run("systemd-analyze verify session-mesh.service apache2.service")).toBe("");
  });

  test(
    "restarts Tomcat under a request of 10 s",
    unnoticed(async () => {
      const { status } = await beginSlow(one, 10_000);
      await one.run("systemctl restart tomcat10");
      expect(await status).toBe(200);
      await untilReady(one);
      // The stop has flushed the access log, which Apache's checks must not fill.
      const log = await one.run(
        "cat /var/log/tomcat10/localhost_access* | cut -d'\"' -f2 | sort -u",
      );
      expect(log).toContain("POST /shop/cart");
      expect(log).not.toContain(`GET ${READINESS_PATH}?app=/shop HTTP/1.0`);
    }),
  );

  test("checks a release against the live sessions", async () => {
    await one.run("curl -fs localhost:8080/shop/cart?add");
    expect(await one.run("session-mesh tomcat check shop-2.war --app /shop")).toMatch(
      /^Tried all \d+ sessions of \/shop.\nNo session would lose data/,
    );
    const asTomcat = await one.try(`runuser -u tomcat session-mesh tomcat check ${WAR}`);
    expect(asTomcat.output).toContain("SM_SETUP_ROOT");
  });

  test(
    "deploys a broken release, and then a good one with a restart",
    unnoticed(async () => {
      const deploy = "session-mesh tomcat deploy shop.war";
      expect(await one.try(`cp shop-broken.war shop.war; ${deploy}`)).toEqual({
        code: 1,
        output: expect.stringMatching(
          /ClassNotFoundException: shop.Missing.*SM_RELEASE_ROLLED_BACK/s,
        ),
      });
      const page = "curl -si localhost:8080/shop/cart";
      expect(await one.run(page)).toContain("Shop-Version: 1");
      await one.run("session-mesh tomcat deploy shop-3.war --app /shop --restart");
      expect(await one.run(`systemctl is-active tomcat10; ${page}`)).toContain("Shop-Version: 3");
    }),
  );

  test(
    "copies a new WAR over the old one",
    unnoticed(async () => {
      await two.run(`cp shop-2.war ${WAR}`);
      await untilPasses(two, `(if curl -fs localhost:8080${READINESS_PATH}; then exit 1; fi)`);
      // Apache has left by now, and may have sent this request a moment ago.
      expect(await two.run("curl -fsS 'localhost:8080/shop/cart?ms=10000'")).toBe("0");
      await untilVersion(two, 2);
      await untilReady(two);
    }),
  );

  test(
    "upgrades the package",
    unnoticed(async () => {
      const before = await sidecarPid(one);
      await one.run(`${INSTALL} --reinstall`);
      expect([before, "0\n"]).not.toContain(await sidecarPid(one));
      await one.run(`curl -fs localhost:8080${READINESS_PATH}`);
    }),
  );

  test(
    "sends the sidecar the signals for a reload, and restarts it",
    unnoticed(async () => {
      const before = await sidecarPid(two);
      await two.run(`kill -HUP ${before} kill -USR1 ${before}`);
      await untilPasses(two, "journalctl -u session-mesh | grep -q 'Ignored SIGUSR1'");
      expect(await two.run("journalctl -u session-mesh")).not.toContain("Debugger");
      expect(await sidecarPid(two)).toBe(before);
      await two.run(`systemctl restart session-mesh; curl -fs localhost:8080${READINESS_PATH}`);
    }),
  );

  test(
    "reboots one machine under a request of 10 s",
    unnoticed(async () => {
      const { status } = await beginSlow(two, 10_001);
      await two.reboot();
      expect(await status).toBe(200);
      await untilReady(two);
    }),
  );

  test(
    "moves the configuration to conf-enabled, and restarts Apache under a request of 15 s",
    unnoticed(async () => {
      await one.run(`cd /etc/apache2; mv session-mesh.conf conf-enabled
        sed -i '/Include session-mesh.conf/d' sites-available/000-default.conf`);
      const status = two.run(`curl -fsS '${one.address}/shop/cart?ms=15000'`);
      await sleep(1_000);
      await one.run("systemctl restart apache2");
      expect(await status).toBe("0");
      await one.run("curl -fs localhost/META-INF/session-mesh/apache");
    }),
  );

  test("keeps a request of 70 s and an idle WebSocket", async () => {
    const socket = new WebSocket(`${balancer.url.replace("http", "ws")}/shop/echo`);
    whenOver(() => socket.terminate());
    await once(socket, "open");
    expect((await fetch(`${balancer.url}/shop/cart?ms=70000`)).status).toBe(200);
    socket.send("still there");
    expect(String(await once(socket, "message")).split(",")[0]).toBe("still there");
  });

  test("copies one WAR to both, and another application serves on", async () => {
    await onBoth("cp shop-1.war /var/lib/tomcat10/webapps/other.war");
    for (const server of [one, two])
      await untilPasses(server, "curl -fs localhost:8080/other/cart");
    const faults = await watch("copies one WAR to both", async () => {
      await onBoth("cp shop-3.war /var/lib/tomcat10/webapps/other.war");
      const isNew = "curl -si localhost:8080/other/cart | grep -q 'Shop-Version: 3'";
      for (const server of [one, two]) await untilPasses(server, isNew);
    });
    expect(faults).toEqual([]);
  });

  test(
    "stops one Tomcat and drains the other's sidecar, so that none is ready",
    unnoticed(async () => {
      await two.run("systemctl stop tomcat10");
      await one.run(
        `session-mesh drain; if curl -fs localhost:8080${READINESS_PATH}; then exit 1; fi`,
      );
      await sleep(3_000);
      await two.run("systemctl start tomcat10");
      await untilReady(two);
    }),
  );

  test("learns that a sidecar cannot start", async () => {
    await one.run("cp /etc/session-mesh.json good.json; echo { >/etc/session-mesh.json");
    expect((await one.try("systemctl restart session-mesh")).code).toBe(1);
    await one.run("cat good.json >/etc/session-mesh.json");
    await one.run("systemctl restart session-mesh");
    await untilReady(one);
    // Both Apaches must have seen it before the other machine goes.
    await sleep(2_000);
  });

  test("learns why a sidecar cannot start, and refills a damaged store", async () => {
    await expectFailedRestartsRepaired(one, two);
    await expectUnitExamined(two);
    await untilReady(two);
    await sleep(2_000);
  });

  test("retires a machine, and brings it back", async () => {
    await expectLeaveToLast(one, two);
    await untilReady(two);
    await sleep(2_000);
  });

  test("forbids restarts with policy-rc.d", async () => {
    const before = await sidecarPid(one);
    await one.run(`
      printf '#!/bin/sh\\nexit 101\\n' >/usr/sbin/policy-rc.d; chmod +x /usr/sbin/policy-rc.d
      ${INSTALL} --reinstall; rm /usr/sbin/policy-rc.d`);
    expect(await sidecarPid(one)).toBe(before);
  });

  test.runIf(IS_EXHAUSTIVE)(
    "goes back to the package and the jar of the previous release, and forward again",
    async () => {
      two.upload(await previousPackage());
      await two.run("dpkg -i /tmp/previous.deb");
      await untilPasses(two, "curl -fs localhost:9464/readyz");
      // Until the next release sets its version, both are the same.
      expect(await runningVersions()).toEqual([...new Set([PREVIOUS_VERSION, version])].sort());
      await two.run("session-mesh tomcat install --restart");
      await untilPasses(two, "curl -fs localhost:8080/shop/cart");
      await untilBothGetVisitors();
      const served = "grep -c 'POST /shop/cart' /var/log/tomcat10/localhost_access*";
      const before = await two.try(served);
      await watch("the previous jar", () =>
        until("it gets requests", async () => (await two.try(served)).output !== before.output),
      );
      await two.run(`${INSTALL} --reinstall`);
      expect(await runningVersions()).toEqual([version]);
      await two.run("session-mesh tomcat install --restart");
      await untilReady(two);
    },
  );

  test(
    "loses a machine to a power cut",
    unnoticed(async (users) => {
      await site.network.unplug(1);
      await two.cutPower();
      // Requests that were on that machine are lost.
      users.reload();
      await sleep(8_000);
    }),
  );

  test("has a unit of any name ordered after the sidecar, and is warned of its time to stop", async () => {
    one.write(
      "/etc/systemd/system/till.service",
      `[Service]\nEnvironment=CATALINA_BASE=/srv/till\nTimeoutStopSec=10
ExecStart=/srv/home/bin/catalina.sh run\nExecStop=/srv/home/bin/shutdown.sh\n`,
    );
    await one.run(`for each in till home; do
        mkdir -p /srv/$each/conf; cp /usr/share/tomcat10/etc/*.xml /srv/$each/conf
      done; echo sessionMeshInstance=till >/srv/till/conf/catalina.properties
      systemctl daemon-reload`);
    const atHome = await one.try("session-mesh tomcat install /srv/home");
    expect(atHome.output).toMatch(/\/srv\/till.*SM_SETUP_TOMCAT_HOME/);
    const order = "systemctl show --property After till";
    expect(await one.run(`session-mesh tomcat install /srv/till; ${order}`)).toMatch(
      /kills it after 10 s.*waits 5 s.*After=.*session-mesh\.service/s,
    );
    await one.run("session-mesh tomcat uninstall /srv/till; rm -r /srv/till /srv/home");
    expect(await one.run(order)).not.toContain("session-mesh");
  });

  test("keeps an ExecStop that was added to Apache with systemctl edit", async () => {
    const folder = "/etc/systemd/system/apache2.service.d";
    const commands = await one.run(`mkdir -p ${folder}
      printf '[Service]\\nExecStop=/bin/echo edited\\n' >${folder}/override.conf
      systemctl daemon-reload; systemctl show --property ExecStop apache2; rm -r ${folder}`);
    expect(commands).toMatch(/stop-apache.*echo edited/s);
  });

  test("is warned when the package is removed under a Tomcat", async () => {
    expect(await one.run("dpkg --purge session-mesh")).toContain(
      "the Tomcat in /var/lib/tomcat10 keeps its sessions in the sidecar",
    );
    expect(await sidecarPid(one)).toBe("0\n");
    expect(await one.run("systemctl show --property ExecStop apache2")).not.toContain(
      "stop-apache",
    );
  });

  test("gets a unit from init where the tarball is installed", async () => {
    await one.run("tar -C /opt -xzf session-mesh-*.tar.gz");
    const init = "/opt/session-mesh-*/bin/session-mesh init";
    expect(await one.run(init)).toContain("Started session-mesh.service");
    expect(await one.run(init)).toContain("Nothing changed.");
    expect(one.read("/etc/systemd/system/session-mesh.service")).toMatch(/^ExecStart=\/opt\//m);
  });
});
