/**
 * From nothing to a session that survives a deploy, with the commands of the Tomcat guide's first
 * screen: the .deb, Debian's Tomcat and Apache, and machines without Node. The tests build on each other.
 */
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { type Program, scratchDirectory, until } from "../../kit/index.js";
import { beforeRetry } from "../../kit/shared-setup.js";
import { whyNoNamespaces } from "../../cluster/processes/namespaces.js";
import { ROOT } from "../tidy/sources.js";
import { openSite, pack, type Server, type Site } from "./machines.js";

const MINUTES = 60_000;
const CONTEXT = "/etc/tomcat10/context.xml";
const TOKEN = "/etc/session-mesh/join-token";

const needed = [
  "/usr/share/tomcat10/bin/catalina.sh",
  "/usr/sbin/apache2",
  "/usr/bin/curl",
  "/usr/bin/redis-cli",
];
const whyNot =
  (await whyNoNamespaces()) ?? needed.find((path) => !existsSync(path))?.concat(" is missing");
if (whyNot) process.stderr.write(`The .deb is not tested: ${whyNot}\n`);

const [, firstScreen = ""] = readFileSync(join(ROOT, "docs/guides/TOMCAT.md"), "utf8").split(
  /^## /m,
);

/** The guide's command that begins with these words, without its comment. */
function guide(words: string): string {
  const line = firstScreen.split("\n").find((each) => each.trim().startsWith(words));
  if (line === undefined) throw new Error(`The guide has no command "${words}"`);
  return line.replace(/ +#.*/, "").trim();
}

/** What Debian's unit runs. */
const TOMCAT =
  "setpriv --reuid tomcat --regid tomcat --init-groups env CATALINA_HOME=/usr/share/tomcat10 " +
  "CATALINA_BASE=/var/lib/tomcat10 CATALINA_TMPDIR=/tmp CATALINA_OPTS=-XX:TieredStopAtLevel=1 " +
  "sh /usr/libexec/tomcat10/tomcat-start.sh";

const page = (version: number): string => `<%
  Integer views = (Integer) session.getAttribute("views");
  session.setAttribute("views", views = views == null ? 1 : views + 1);
%>version ${version}, view <%= views %>`;

const scratch = scratchDirectory();
let site: Site;
let [one, two, three] = [] as unknown as [Server, Server, Server];
const sidecars = new Map<Server, Program>();
const tomcats = new Map<Server, Program>();
let startCommand = "";

async function startSidecar(server: Server, command = startCommand): Promise<void> {
  const sidecar = server.start(command);
  sidecars.set(server, sidecar);
  await sidecar.untilPrinted(/"redis"/, 2 * MINUTES);
}

async function untilServes(server: Server): Promise<void> {
  const ask = "curl -fs http://127.0.0.1:8080/shop/";
  await until(
    "Tomcat serves",
    async () => (await server.try(`${ask} || ! sleep 0.5`)).code === 0,
    3 * MINUTES,
  );
}

async function startTomcat(server: Server, version: number): Promise<void> {
  await server.run("mkdir -p /var/lib/tomcat10/webapps/shop; rm -rf /var/cache/tomcat10/Catalina");
  server.write("/var/lib/tomcat10/webapps/shop/index.jsp", page(version));
  tomcats.set(server, server.start(TOMCAT));
  await untilServes(server);
}

const visit = (origin = "http://127.0.0.1"): Promise<string> =>
  one.run(`curl -fsS -H 'Host: shop' -b jar -c jar ${origin}/shop/`);

const redis = async (server: Server, command: string): Promise<string> =>
  (
    await server.run(`REDISCLI_AUTH=$(cat /etc/session-mesh/redis-password) redis-cli ${command}`)
  ).trim();

const filesOf = (server: Server, folders: string): Promise<string> =>
  server.run(`find ${folders} -type f -printf '%p %u:%g %m %T@ ' -exec md5sum {} ';' | sort`);

/** No systemd can boot here. This stand-in records the calls, and reports the state that they led to. */
async function pretendSystemd(server: Server): Promise<void> {
  const systemctl = `#!/bin/sh
    case $1 in is-*) [ -e /run/started ] && echo \${1#is-}; exit;; enable) touch /run/started;; esac
    echo "$*" >>/run/calls`;
  server.write("/usr/sbin/systemctl", systemctl);
  await server.run("chmod +x /usr/sbin/systemctl; mkdir -p /run/systemd/system");
}

async function openMachines(): Promise<void> {
  site = await openSite(3);
  [one, two, three] = site.servers as [Server, Server, Server];
  for (const file of readdirSync(scratch.path)) {
    for (const server of file.endsWith(".deb") ? [one, two] : [three])
      server.upload(join(scratch.path, file));
  }
}

const passedSteps: (() => Promise<void>)[] = [];

/** A test that builds on those before it. Its retry repeats them on new machines. */
function step(name: string, run: () => Promise<void>): void {
  test(name, async () => {
    await run();
    passedSteps.push(run);
  });
}

describe.skipIf(whyNot)("the .deb", { timeout: 10 * MINUTES }, () => {
  beforeAll(async () => {
    await pack("deb,tarball", scratch.path);
    await openMachines();
  }, 10 * MINUTES);

  let isRetried = false;
  beforeRetry(async () => {
    // After a real failure every later step fails too, and would repeat all others.
    if (isRetried) return;
    isRetried = true;
    await site.close();
    sidecars.clear();
    tomcats.clear();
    await openMachines();
    for (const run of passedSteps) await run();
  }, 10 * MINUTES);

  afterAll(async () => {
    await site?.close();
    scratch.remove();
  }, MINUTES);

  step("installs and runs where there is no Node", async () => {
    const install = guide("apt install").replace(/_amd64/, "_*");
    for (const server of [one, two]) {
      // Debian's lists would take apt longer to read than the rest of the test.
      await server.run(`rm -rf /var/lib/apt/lists/*; ! command -v node; ${install}`);
    }
    const { version } = JSON.parse(readFileSync(join(ROOT, "package.json"), "utf8"));
    expect(await one.run("session-mesh --version")).toBe(`${version}\n`);
    expect(await one.run("systemd-analyze verify session-mesh.service")).toBe("");
  });

  step(
    "init keeps the token from logs and from the service, and a second run changes nothing",
    async () => {
      const output = await one.run(`umask 077; ${guide("session-mesh init")}`);
      expect(output).toContain("grants full access");
      expect(output).not.toContain(one.read(TOKEN).trim());
      expect(await one.run(`stat -c '%U %a' ${TOKEN} /etc/session-mesh/tomcat-key`)).toBe(
        "root 600\nroot 600\n",
      );
      const before = await filesOf(one, "/etc/session-mesh*");
      const terminal = await one.run("script -qec 'session-mesh init' /dev/null");
      expect(terminal).toContain("Nothing changed.");
      expect(terminal).toContain(one.read(TOKEN).trim());
      expect(await filesOf(one, "/etc/session-mesh*")).toBe(before);
      startCommand = /^ +(\S+ serve .*)/m.exec(output)?.[1] ?? "";
      await startSidecar(one);
      expect(await one.run(`ps -o user:20= -p ${sidecars.get(one)?.child.pid}`)).toContain(
        "session-mesh",
      );
    },
  );

  step("join says which port to open in each direction, and writes nothing", async () => {
    two.write("/tmp/join-token", one.read(TOKEN));
    const closed =
      "nft add table inet f; nft 'add chain inet f i { type filter hook input priority 0; }'; nft add rule inet f i tcp dport 7946 drop";
    for (const [server, remedy] of [
      [one, "open TCP port 7946 on that machine"],
      [two, "Open TCP port 7946 on this machine"],
    ] as const) {
      await server.run(closed);
      const result = await two.try(
        `session-mesh join --wait ${server === one ? 1 : 30} < join-token`,
      );
      await server.run("nft delete table inet f");
      expect(result).toEqual({ code: 1, output: expect.stringContaining(remedy) });
    }
    const { output } = await two.try('session-mesh join "$(cat join-token)"');
    expect(output).toContain("SM_SETUP_TOKEN_ARGUMENT");
    expect(output).not.toContain("smjoin");
    await two.run("test ! -e /etc/session-mesh");
  });

  step("join makes a cluster, with a password for each machine", async () => {
    await two.run(guide("session-mesh join"));
    await startSidecar(two);
    await until("both are members", async () =>
      (await two.try("session-mesh status --json")).output.includes("10.0.0.1"),
    );
    expect(await two.run(guide("session-mesh join"))).toContain("Nothing changed.");
    const password = "/etc/session-mesh/redis-password";
    expect(two.read(password)).not.toBe(one.read(password));
    expect(await redis(one, `EVAL "return redis.call('SET', 'user', 'ada')" 0`)).toBe("OK");
    await until("the other has the key", async () => (await redis(two, "GET user")) === "ada");
    expect(await one.run("curl -fs http://127.0.0.1:9464/visualizer/")).toContain("<script");
  });

  step(
    "from the tarball, init asks which of two addresses, and join never replaces its keys",
    async () => {
      await three.run(
        "tar -C /opt -xzf session-mesh-*.tar.gz; ln -s /opt/session-mesh-*/bin/session-mesh /usr/bin",
      );
      const device = "$(ip -br -4 address show scope global | grep -o '^[^@ ]*')";
      await three.run(`ip address add 192.168.7.3/24 dev ${device}`);
      expect((await three.try("session-mesh init")).output).toMatch(
        /10.0.0.3 .*192.168.7.3 .*--address/,
      );
      await three.run("script -qec 'session-mesh init' /dev/null", "2\n");
      expect(three.read("/etc/session-mesh.json")).toContain('"host": "192.168.7.3"');
      const refused = await three.try("session-mesh join", one.read(TOKEN));
      expect(refused).toEqual({ code: 1, output: expect.stringContaining("never overwritten") });
      await three.run("rm -r /etc/session-mesh /etc/session-mesh.json");
    },
  );

  step("tomcat install changes a running Tomcat only with --restart", async () => {
    await startTomcat(two, 1);
    const before = two.read(CONTEXT);
    const refused = await two.try("session-mesh tomcat install");
    expect(refused).toEqual({ code: 1, output: expect.stringContaining("--restart") });
    expect(two.read(CONTEXT)).toBe(before);
    expect(await two.run(guide("session-mesh tomcat install"))).toMatch(
      /Tomcat 10\.1.*user tomcat[^]*Started Tomcat/,
    );
    expect(two.read(`${CONTEXT}.before-session-mesh`)).toBe(before);
    // The other machine's Tomcat has the same path, and is not this one's.
    expect(await one.run(guide("session-mesh tomcat install"))).not.toContain("Stopped");
    expect(await two.run("session-mesh tomcat install")).toContain("Nothing changed.");
    const asService = "setpriv --reuid session-mesh --regid session-mesh --init-groups";
    expect((await two.try(`${asService} cat /etc/tomcat10/session-mesh-key`)).output).toContain(
      "denied",
    );
    await Promise.all([startTomcat(one, 1), untilServes(two)]);
  });

  step("a session behind Apache survives a deploy of both Tomcats", async () => {
    const [, site = ""] = /```apache\n([^`]*)```/.exec(firstScreen) ?? [];
    const members = site.replace("10.0.0.5", one.address).replace("10.0.0.6", two.address);
    one.write("/etc/apache2/conf-enabled/shop.conf", members);
    await one.run(`${guide("a2enmod")}; apache2ctl start >/dev/null 2>&1`);
    await until(
      "Apache listens",
      async () => (await one.try("curl -s http://127.0.0.1/")).code === 0,
    );
    const seen = [await visit(), await visit()];
    await tomcats.get(one)?.stop("SIGTERM");
    seen.push(await visit());
    await startTomcat(one, 2);
    await two.run("kill $(ss -Hltnp 'sport = 8080' | grep -oP 'pid=\\K\\d+')");
    await until(
      "Tomcat has stopped",
      async () => (await two.run("ss -Hltn '( sport = 8080 )'")) === "",
    );
    await until(
      "Apache has the new one",
      async () => (await one.try("curl -fs http://127.0.0.1/shop/")).code === 0,
    );
    seen.push(await visit());
    await startTomcat(two, 2);
    seen.push(await visit(`http://${two.address}:8080`));
    expect(seen).toEqual(
      [1, 1, 1, 2, 2].map((version, index) => `version ${version}, view ${index + 1}`),
    );
  });

  step("tomcat uninstall leaves Tomcat as it was", async () => {
    await Promise.all([...tomcats.values()].map((tomcat) => tomcat.stop("SIGTERM")));
    await one.run("session-mesh tomcat uninstall");
    expect(one.read(CONTEXT)).toBe(readFileSync(CONTEXT, "utf8"));
    expect(await one.run("find /etc/tomcat10 /var/lib/tomcat10/lib -name '*session-mesh*'")).toBe(
      "",
    );
  });

  step("the cluster survives the loss of its first machine and a restart of all", async () => {
    // Both know only the first machine as a seed.
    const output = await three.run("script -qec 'session-mesh join' /dev/null", one.read(TOKEN));
    const command = /^ +(\S+ serve .*)/m.exec(output)?.[1] ?? "";
    await startSidecar(three, command);
    const knows = async (server: Server, other: Server): Promise<boolean> =>
      (await server.try(`grep ${other.address} /var/lib/session-mesh/peers.json`)).code === 0;
    await until("they have met", async () => (await knows(two, three)) && knows(three, two));
    await sidecars.get(one)?.stop();
    await site.network.unplug(0);
    await sidecars.get(three)?.stop("SIGTERM");
    // With its data, the third machine loses the members that its storage remembers.
    await three.run("rm -r /var/lib/session-mesh/data");

    expect(await two.run("dpkg -i session-mesh_*.deb")).toMatch(
      /Draining[^]*Unpacking[^]*Start it again/,
    );
    expect(await sidecars.get(two)?.exited).not.toBeNull();
    await Promise.all([startSidecar(two), startSidecar(three, command)]);
    await until("the third has the key", async () => (await redis(three, "GET user")) === "ada");
  });

  step("where systemd runs, init installs a unit for the tarball and starts it once", async () => {
    await pretendSystemd(three);
    await three.run("/opt/session-mesh-*/bin/session-mesh init");
    expect(await three.run("session-mesh init")).toContain("Nothing changed.");
    expect(three.read("/run/calls")).toBe("daemon-reload\nenable --now session-mesh.service\n");
    expect(three.read("/etc/systemd/system/session-mesh.service")).toMatch(
      /^ExecStart=\/opt\/\S+ serve/m,
    );
    expect(await three.run("systemd-analyze verify session-mesh.service")).toBe("");
  });

  step("removing the package drains the sidecar, and keeps keys and data", async () => {
    const before = await filesOf(two, "/etc/session-mesh*");
    await redis(two, "SET last write");
    await two.run("dpkg --purge session-mesh; test ! -e /usr/lib/session-mesh");
    expect(await sidecars.get(two)?.exited).not.toBeNull();
    expect(await redis(three, "GET last")).toBe("write");
    expect(await filesOf(two, "/etc/session-mesh*")).toBe(before);
    expect(await two.run("ls /var/lib/session-mesh/data")).not.toBe("");
  });

  step("where systemd runs, an upgrade stops the service first and starts it again", async () => {
    await pretendSystemd(one);
    await one.run("touch /run/started; dpkg -i session-mesh_*.deb");
    expect(one.read("/run/calls")).toBe(
      "stop session-mesh.service\ndaemon-reload\nstart session-mesh.service\n",
    );
  });
});
