/** One host's part of `setup` and `remove`: Tomcat changes its Manager while users work. */
import { existsSync } from "node:fs";
import { basename, join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { Crowd } from "../../../kit/crowd/crowd.js";
import { Browser, MINUTES, READINESS_PATH } from "../../../kit/index.js";
import { whyNoSystemd } from "../../../kit/sites/machines-systemd.js";
import { JAVA_21, missingFor } from "../../../kit/sites/tomcats.js";
import { buildCdiApp, OPEN_WEB_BEANS, WELD } from "../cdi-apps.js";
import type { Act } from "./act.js";
import { type Host, Hosts, type Installation, JAVA_8 } from "./hosts.js";
import { post, startUsers } from "./users.js";

const MOJARRA = "org.glassfish:jakarta.faces:4.0.11";
const WAIT_MS_MAX = 3_000;

/** Tomcat looks for changed files each second. */
const REDEPLOY_MS = 3_000;

/** A class in `lib` comes before that in Tomcat's jar. */
const RENAME_FIELD = `cd lib; class=org/apache/catalina/core/StandardContext.class
  jar -xf /usr/share/tomcat10/lib/catalina.jar $class; LC_ALL=C sed -i s/managerLock/managerLatc/g $class`;

const whyNot =
  missingFor("9") ??
  missingFor("10") ??
  ([JAVA_8, JAVA_21.command, "/usr/sbin/haproxy"].find((file) => !existsSync(file)) ||
    (await whyNoSystemd()));
if (whyNot) process.stderr.write(`The live connect is not tested: ${whyNot}\n`);

const hosts = new Hosts();
let [one, two] = [] as unknown as [Host, Host];

async function logIn(host: Host, app: string, query = ""): Promise<Browser> {
  const browser = new Browser();
  expect(await post(browser, `${host.url}/${app}/login?${query}`)).toBe("ok");
  return browser;
}

const cart = (browser: Browser, host: Host, app: string): Promise<string> =>
  post(browser, `${host.url}/${app}/cart`);

const fill = (host: Host, app: string, count: number, bytes: number): Promise<string> =>
  host.run(`curl -fs 'localhost:8080/${app}/fill?bytes=${bytes}&n=[1-${count}]' >/dev/null`);

/** Kills the command as soon as it has printed a line that matches. */
const killAt = (host: Host, name: Act, line: string): Promise<string> =>
  host.run(`rm -f /tmp/out; mkfifo /tmp/out; ${host.lineOf(name)} >/tmp/out &
    grep -qm1 '${line}' /tmp/out; kill -KILL $! || true; wait`);

async function expectNoHarm(users: Crowd): Promise<void> {
  await users.untilMore(30);
  expect((await users.leave()).slice(0, 10)).toEqual([]);
  expect(users.longestMs).toBeLessThan(WAIT_MS_MAX);
}

describe.skipIf(whyNot)("a running Tomcat", { timeout: 6 * MINUTES }, () => {
  beforeAll(async () => {
    await hosts.open();
    [one, two] = hosts.machines as [Host, Host];
  }, 6 * MINUTES);

  afterAll(() => hosts.close(), MINUTES);

  test.for<[string, string, Installation]>([
    ["Debian's Tomcat 10", "ten", {}],
    ["Tomcat 9.0.48 on Java 8", "nine", { version: "9.0.48", java: JAVA_8 }],
    ["Tomcat 11 on Java 21", "eleven", { version: "11.0.13", java: JAVA_21.command }],
  ])("%s comes, leaves and comes again unnoticed", async ([, app, installation]) => {
    await hosts.install(one, { ...installation, apps: [app, `mail-${app}`] });
    const [plainFiles, [start]] = [await one.files(), (await one.get(`/${app}/`)).split(" ")];
    const idle = await logIn(one, app, "connection");
    const [early, late] = [await logIn(one, app, "name=early"), await logIn(one, app, "name=late")];
    const users = startUsers(`${one.url}/${app}`);
    const readers = startUsers(`${one.url}/mail-${app}`);
    await users.untilMore(30);

    expect(await one.act("inspect")).toMatch(/^exit 0\n\{"sessions".*cannot share connection/);
    expect(await one.files()).toBe(plainFiles);
    expect(await one.act("connectLive")).toMatch(
      new RegExp(`^exit 0.*/${app}: moved (\\d+) of \\1 `, "s"),
    );
    expect(await one.get(`/${app}/manager`)).toBe("MeshManager");
    expect(await one.get(READINESS_PATH)).toBe("ready\n");
    expect(await hosts.status()).toMatch(new RegExp(`/${app} .*serving`));
    expect(await one.get(`/${app}/kick?name=early`)).toBe("ok");
    expect(await cart(early, one, app)).toBe("nobody");
    expect(await post(idle, `${one.url}/${app}/connection`)).toBe("true");
    await sleep(REDEPLOY_MS);

    expect(await one.act("removalObstacle")).toBe("exit 0\nundefined\n");
    expect(await one.act("disconnectLive")).toMatch(/^exit 0.*"left":[1-9]\d*,"idleSeconds":1800/s);
    await sleep(REDEPLOY_MS);
    expect(await one.get(`/${app}/manager`)).toBe("StandardManager");
    expect(await one.get(READINESS_PATH)).toBe("ready\n");
    expect(await one.act("finishRemoval")).toMatch(/^exit 0/);
    expect(await one.files()).toBe(plainFiles);
    expect(await one.get(READINESS_PATH)).toBe("ready\n");
    expect(await one.get(`/${app}/kick?name=late`)).toBe("ok");
    expect(await cart(late, one, app)).toBe("nobody");

    expect(await one.act("connectLive")).toMatch(/^exit 0/);
    await expectNoHarm(users);
    await expectNoHarm(readers);
    expect(await post(idle, `${one.url}/${app}/connection`)).toBe("true");
    expect(await one.get(`/${app}/`)).toBe(`${start} ${users.counts.logins + 3} 2`);
    expect(await one.log()).not.toMatch(/SEVERE|Exception(?!: java.lang.Object)/);

    await one.run(`systemctl restart ${one.unit}`);
    await one.untilServing(`/${app}/`);
    expect(await cart(idle, one, app)).toBe("1");
  });

  test("a refusal changes nothing, and a killed command or a dead sidecar loses nothing", async () => {
    await hosts.install(one, { apps: ["shop"] });
    const plainFiles = await one.files();
    const idle = await logIn(one, "shop");
    await fill(one, "shop", 1_500, 1_000);
    const users = startUsers(`${one.url}/shop`);

    await one.run("systemctl stop session-mesh");
    expect(await one.act("connectLive")).toMatch(/^exit 1/);
    await one.run(`systemctl start session-mesh`);
    await hosts.untilSidecarsAreUp();
    // The sidecar has read its password already.
    await one.run("sed -i '1s/^/wrong/' /etc/session-mesh/redis-password");
    expect(await one.act("connectLive")).toMatch(/^exit 1.*password.*SM_LIVE_FAILED/s);
    await one.run("sed -i '1s/^wrong//' /etc/session-mesh/redis-password");
    expect(await one.files()).toBe(plainFiles);
    expect(await one.get(READINESS_PATH)).toMatch(/404/);

    await killAt(one, "connectLive", "Wrote .*jar$");
    await sleep(REDEPLOY_MS);
    expect(await one.get("/shop/manager")).toBe("StandardManager");
    await killAt(one, "connectLive", "Wrote .*context.xml$");
    await expect.poll(() => one.get("/shop/manager"), { timeout: 10_000 }).toBe("MeshManager");
    expect(await one.act("liveStateOf")).toContain("connecting");
    await expectNoHarm(users);

    await one.run("systemctl kill -s KILL session-mesh");
    await hosts.untilSidecarsAreUp();
    expect(await one.act("connectLive")).toMatch(/^exit 0.*moved (1,\d+) of \1 sessions/s);
    expect(await one.act("connectLive")).toBe('exit 0\n{"moved":0}\n');

    await hosts.install(two, { apps: ["shop"] });
    expect(await two.act("connectLive")).toMatch(/^exit 0/);
    expect(await cart(idle, two, "shop")).toBe("1");
  });

  test("the next deploy and reboot keep the sessions, and a removal gives each to one host", async () => {
    const prepare = "jar -cf webapps/store.war -C webapps/store .; rm -r webapps/store";
    await Promise.all(
      hosts.machines.map((host) => hosts.install(host, { apps: ["store"], prepare })),
    );
    const user = await logIn(one, "store");
    for (const host of hosts.machines) expect(await host.act("connectLive")).toMatch(/^exit 0/);
    const war = hosts.war();
    one.upload(war);
    await one.run(
      `node /usr/bin/session-mesh tomcat deploy /tmp/${basename(war)} --app /store --tomcat ${one.base}`,
    );
    expect(await cart(user, one, "store")).toBe("1");
    await one.reboot();
    await one.untilServing("/store/");
    await hosts.untilSidecarsAreUp();
    expect(await cart(user, one, "store")).toBe("2");

    await killAt(one, "disconnectLive", "Wrote .*context.xml$");
    for (const host of hosts.machines) expect(await host.act("disconnectLive")).toMatch(/^exit 0/);
    await sleep(REDEPLOY_MS);
    expect(await cart(user, two, "store")).toBe("3");
    await sleep(REDEPLOY_MS);
    expect(await cart(user, one, "store")).toBe("nobody");
    for (const host of hosts.machines) expect(await host.act("finishRemoval")).toMatch(/^exit 0/);
    expect(await cart(user, two, "store")).toBe("4");
    const before = await two.get("/store/");
    await two.run(`touch ${two.base}/conf/context.xml`);
    await expect.poll(() => two.get("/store/"), { timeout: 20_000 }).toMatch(/^\S+ 0 0$/);
    expect(before).not.toMatch(/ 0 0$/);
    expect(await two.get("/store/manager")).toBe("StandardManager");
    await two.run("systemctl restart tomcat10");
    await two.untilServing("/store/");
    await two.run("systemctl stop tomcat10");
  });

  test("each version of a parallel deployment keeps its users", async () => {
    const undeploys = `sed -i 's/<Host /&undeployOldVersions="true" /' conf/server.xml`;
    await hosts.install(one, { apps: ["both##1"], prepare: undeploys });
    const startOf = async (user: Browser) => (await post(user, `${one.url}/both/`)).split(" ")[0];
    const old = await logIn(one, "both");
    const first = await startOf(old);
    await one.run(
      `cd ${one.base}/webapps; cp -a both##1 /var/lib/tomcat10/next; mv ../next both##2`,
    );
    await expect.poll(() => startOf(new Browser()), { timeout: MINUTES }).not.toBe(first);
    const young = await logIn(one, "both");
    const second = await startOf(young);

    for (const [at, name] of (
      ["connectLive", "disconnectLive", "finishRemoval"] as const
    ).entries()) {
      expect(await one.act(name)).toMatch(/^exit 0/);
      await sleep(REDEPLOY_MS);
      expect([await startOf(old), await startOf(young)]).toEqual([first, second]);
      for (const user of [old, young]) expect(await cart(user, one, "both")).toBe(`${at + 1}`);
    }
  });

  test("beans of both CDI containers, and an open JSF form, come and leave", async () => {
    const pages = join(import.meta.dirname, "../java/faces");
    const others = {
      beans: await buildCdiApp(OPEN_WEB_BEANS.libraries, [OPEN_WEB_BEANS.listener]),
      faces: await buildCdiApp([...WELD.libraries, MOJARRA], [WELD.listener], pages),
    };
    await hosts.install(one, { others });
    const [shopper, visitor] = [new Browser(), new Browser()];
    let page = (await visitor.get(`${one.url}/faces/form.xhtml`)).text;
    let clicks = 0;
    const click = async (): Promise<void> => {
      const [, state = ""] = /ViewState[^>]* value="([^"]+)"/.exec(page) ?? [];
      const body = new URLSearchParams({
        form: "form",
        "form:go": "",
        "jakarta.faces.ViewState": state,
      });
      page = (await visitor.get(`${one.url}/faces/form.xhtml`, { method: "POST", body })).text;
      expect(page).toContain(`clicks ${(clicks += 1)}`);
      for (const [app, user] of [
        ["beans", shopper],
        ["faces", visitor],
      ] as const)
        expect((await post(user, `${one.url}/${app}/cart?add=tea`)).match(/tea/g)).toHaveLength(
          clicks,
        );
    };
    await click();
    for (const name of ["connectLive", "disconnectLive", "finishRemoval", "connectLive"] as const) {
      expect(await one.act(name)).toMatch(/^exit 0/);
      await sleep(1_500);
      await click();
    }
    expect(await one.log()).not.toMatch(/SEVERE|destroyed \[/);
    await one.run("systemctl restart tomcat10");
    await one.untilServing("/beans/cart");
    await click();
  });

  const add = (element: string, file: string, before: string): string =>
    `sed -i 's|</${before}>|<${element}/>&|' conf/${file}`;

  test.for<[string, Installation]>([
    [
      "it has single sign-on",
      {
        prepare: add(
          'Valve className="org.apache.catalina.authenticator.SingleSignOn"',
          "server.xml",
          "Host",
        ),
      },
    ],
    [
      "/refused has the Manager org.apache.catalina.session.PersistentManager",
      {
        prepare: add(
          'Manager className="org.apache.catalina.session.PersistentManager"',
          "context.xml",
          "Context",
        ),
      },
    ],
    ["its version lacks StandardContext.managerLock", { prepare: RENAME_FIELD }],
    ["Java accepts no agent", { flags: "-XX:+DisableAttachMechanism" }],
    ["Java has not loaded the agent", { flags: "-XX:-EnableDynamicAgentLoading" }],
  ])("needs a restart if %s, and says so before any change", async ([reason, installation]) => {
    await hosts.install(one, { ...installation, apps: ["refused"] });
    const [plainFiles, user] = [await one.files(), await logIn(one, "refused")];
    expect(await one.act("inspect")).toContain(`"obstacle":"${reason}`);
    expect(await one.act("connectLive")).toMatch(
      new RegExp(`^exit 1\n.*${reason}.*SM_LIVE_NEEDS_RESTART`),
    );
    expect(await one.files()).toBe(plainFiles);
    expect(await cart(user, one, "refused")).toBe("1");
    expect(await one.log()).not.toMatch(/thread dump/);
  });

  test("a tight heap is refused before any change", async () => {
    await hosts.install(one, { apps: ["heavy"], flags: "-Xmx96m" });
    await fill(one, "heavy", 400, 100_000);
    const plainFiles = await one.files();
    expect(await one.act("inspect")).toMatch(/"problem":.*SM_LIVE_HEAP/);
    expect(await one.act("connectLive")).toMatch(/^exit 1\n.*SM_LIVE_HEAP/);
    expect(await one.files()).toBe(plainFiles);
  });
});
