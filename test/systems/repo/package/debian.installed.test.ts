/**
 * The .deb and the tarball on machines without Node and without systemd, with the commands of the
 * Tomcat guide's first screen. The tests build on each other.
 */
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import {
  MINUTES,
  type Program,
  scratchDirectory,
  until,
  whyNoNamespaces,
} from "../../../kit/index.js";
import { ROOT } from "../../../kit/sources.js";
import {
  copyPackages,
  guide,
  openSite,
  type Server,
  type Site,
} from "../../../kit/sites/machines.js";
import { liveThrough } from "./recovery.suite.js";

const CONTEXT = "/etc/tomcat10/context.xml";
const TOKEN = "/etc/session-mesh/join-token";

const needed = ["/usr/share/tomcat10/bin/catalina.sh", "/usr/bin/curl", "/usr/bin/redis-cli"];
const whyNot =
  (await whyNoNamespaces()) ?? needed.find((path) => !existsSync(path))?.concat(" is missing");
if (whyNot) process.stderr.write(`The .deb is not tested: ${whyNot}\n`);

/** What Debian's unit runs. */
const TOMCAT =
  "setpriv --reuid tomcat --regid tomcat --init-groups env CATALINA_HOME=/usr/share/tomcat10 " +
  "CATALINA_BASE=/var/lib/tomcat10 CATALINA_TMPDIR=/tmp CATALINA_OPTS=-XX:TieredStopAtLevel=1 " +
  "sh /usr/libexec/tomcat10/tomcat-start.sh";

const scratch = scratchDirectory();
let site: Site;
let [one, two, three] = [] as unknown as [Server, Server, Server];
const sidecars = new Map<Server, Program>();
let startCommand = "";

async function startSidecar(server: Server, command = startCommand): Promise<void> {
  // No load balancer has to notice these stops.
  const sidecar = server.start(`${command.trim()} --drain.readinessDelayMs 0`);
  sidecars.set(server, sidecar);
  await sidecar.untilPrinted(/"redis"/, 2 * MINUTES);
}

async function untilAnswers(server: Server, path: string): Promise<void> {
  const ask = `curl -fs http://127.0.0.1:8080${path} || ! sleep 0.5`;
  await until("Tomcat serves", async () => (await server.try(ask)).code === 0, 3 * MINUTES);
}

const redis = async (server: Server, command: string): Promise<string> =>
  (
    await server.run(`REDISCLI_AUTH=$(cat /etc/session-mesh/redis-password) redis-cli ${command}`)
  ).trim();

const filesOf = (server: Server, folders: string): Promise<string> =>
  server.run(`find ${folders} -type f -printf '%p %u:%g %m %T@ ' -exec md5sum {} ';' | sort`);

async function openMachines(): Promise<void> {
  site = await openSite(3);
  [one, two, three] = site.servers as [Server, Server, Server];
  for (const file of readdirSync(scratch.path)) {
    for (const server of file.endsWith(".deb") ? [one, two] : [three])
      server.upload(join(scratch.path, file));
  }
}

// Each test builds on those before it.
describe.skipIf(whyNot)("the .deb", { timeout: 10 * MINUTES }, () => {
  beforeAll(async () => {
    copyPackages(scratch.path, ".deb", ".tar.gz");
    await openMachines();
  }, 10 * MINUTES);

  afterAll(async () => {
    await site?.close();
    scratch.remove();
  }, MINUTES);

  test("installs and runs where there is no Node", async () => {
    const install = guide("apt install").replace(/_amd64/, "_*");
    for (const server of [one, two]) {
      // Debian's lists would take apt longer to read than the rest of the test.
      await server.run(
        `rm -rf /var/lib/apt/lists/*; if command -v node; then exit 1; fi; ${install}`,
      );
    }
    const { version } = JSON.parse(readFileSync(join(ROOT, "package.json"), "utf8"));
    expect(await one.run("session-mesh --version")).toBe(`${version}\n`);
    const notices = "$(grep -o '/usr/lib/.*' /usr/share/doc/session-mesh/copyright)";
    for (const name of ["preact", "uplot", "Lua 5.1", "yjs", "Node.js", "OpenLDAP"]) {
      await one.run(`grep -q '${name}' ${notices}`);
    }
  });

  test("init keeps the token from logs and from the service, and a second run changes nothing", async () => {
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
  });

  test("join says which port to open in each direction, and writes nothing", async () => {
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

  test("join makes a cluster, with a password for each machine", async () => {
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

  test("from the tarball, init asks which of two addresses, and join never replaces its keys", async () => {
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
  });

  test("tomcat install changes a running Tomcat only with --restart", async () => {
    two.start(TOMCAT);
    await untilAnswers(two, "/");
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
    await untilAnswers(two, "/META-INF/session-mesh/ready");
  });

  test("tomcat install follows no link that Tomcat's user could have made", async () => {
    await one.run(`
      mkdir -p /opt/own/conf /opt/own/work /root/private; cp /etc/tomcat10/web.xml /opt/own/conf
      echo '<Context/>' | tee /root/private/context.xml >/opt/own/conf/server.xml
      chown -R tomcat: /opt/own`);
    const before = await filesOf(one, "/root/private");
    for (const [target, name] of [
      ["/root/private/context.xml", "conf/context.xml"],
      ["/root/private", "lib"],
    ]) {
      await one.run(`runuser -u tomcat -- ln -s ${target} /opt/own/${name}`);
      const { output } = await one.try("session-mesh tomcat install /opt/own");
      expect(output).toMatch(new RegExp(`/opt/own/${name} is a link.*SM_SETUP_LINK`));
      await one.run(`rm /opt/own/${name}`);
    }
    expect(await filesOf(one, "/root/private")).toBe(before);
    await one.run("rm -r /opt/own");
  });

  test("grant gives one user the secrets, and the package has the starter", async () => {
    const folder = "/etc/session-mesh-users/shop";
    await one.run("useradd --system shop; umask 077; session-mesh grant $(id -u shop)");
    expect(await one.run("session-mesh grant shop")).toBe("Nothing changed.\n");
    const read = (user: string) =>
      one.try(`setpriv --reuid ${user} --clear-groups --regid $(id -g ${user}) cat ${folder}/*`);
    const secrets = ["tomcat-key", "redis-password"].map((name) =>
      one.read(`/etc/session-mesh/${name}`).trim(),
    );
    for (const secret of secrets) {
      expect((await read("shop")).output).toContain(secret);
      expect((await read("nobody")).output).not.toContain(secret);
    }
    expect((await one.try("session-mesh grant shoop")).output).toContain("There is no user shoop");
    await one.run("ls /usr/lib/session-mesh/maven/*/*/*-starter/*/*-sources.jar");
  });

  test("tomcat uninstall leaves Tomcat as it was", async () => {
    await one.run("session-mesh tomcat uninstall");
    expect(one.read(CONTEXT)).toBe(readFileSync(CONTEXT, "utf8"));
    expect(await one.run("find /etc/tomcat10 /var/lib/tomcat10/lib -name '*session-mesh*'")).toBe(
      "",
    );
  });

  test("the cluster survives the loss of its first machine and a restart of all", async () => {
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

    expect(await two.run("dpkg -i session-mesh_*.deb")).toContain("start it again");
    expect(await redis(two, "GET user")).toBe("ada");
    await sidecars.get(two)?.stop("SIGTERM");
    await Promise.all([startSidecar(two), startSidecar(three, command)]);
    await until("the third has the key", async () => (await redis(three, "GET user")) === "ada");
  });

  test("removing the package drains the sidecar, and keeps keys and data", async () => {
    const before = await filesOf(two, "/etc/session-mesh*");
    await redis(two, "SET last write");
    await two.run("dpkg --purge session-mesh; test ! -e /usr/lib/session-mesh");
    expect(await sidecars.get(two)?.exited).not.toBeNull();
    expect(await redis(three, "GET last")).toBe("write");
    expect(await filesOf(two, "/etc/session-mesh*")).toBe(before);
    expect(await two.run("ls /var/lib/session-mesh/data")).not.toBe("");
  });

  test("a cluster is scraped, copied for staging, lost and rebuilt as the guides say", async () => {
    const deb = readdirSync(scratch.path).find((file) => file.endsWith(".deb"));
    await liveThrough(join(scratch.path, deb!));
  });

  test.skipIf(!existsSync("/usr/bin/lintian"))("has no error for lintian", async () => {
    // The search for misspellings in Node's binary is slow, and never reports an error.
    const flags = "--allow-root --fail-on error --dont-check-part binaries/spelling";
    await one.run(`lintian ${flags} session-mesh_*.deb`);
  });
});
