/** The sessions at `tomcat install --restart` on Tomcat 9, 10.1 and 11, in a cluster of two machines. */
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import {
  MINUTES,
  type Program,
  scratchDirectory,
  until,
  whyNoNamespaces,
} from "../../kit/index.js";
import { missingFor } from "../../kit/sites/tomcats.js";
import { copyPackages, openSite, type Server, type Site } from "../../kit/sites/machines.js";
import { BASE, PlainTomcat } from "./plain-tomcat.js";

const INSTALL = `session-mesh tomcat install ${BASE} --restart`;
const KEEP = `${INSTALL} --keep-sessions`;
const SAVED = "./work/Catalina/localhost/shop/SESSIONS.ser\n";

const whyNot = missingFor("9") ?? missingFor("11") ?? (await whyNoNamespaces());
if (whyNot) process.stderr.write(`--keep-sessions is not tested: ${whyNot}\n`);

let site: Site;
let [one, two] = [] as unknown as [Server, Server];
let tomcat: PlainTomcat;
let secondSidecar: Program;

async function startSidecar(server: Server): Promise<Program> {
  const sidecar = server.start("session-mesh serve --config /etc/session-mesh.json");
  await sidecar.untilPrinted(/"redis"/, 3 * MINUTES);
  return sidecar;
}

/** Its output, after a line with its exit code. */
async function run(command: string): Promise<string> {
  const { code, output } = await one.try(command);
  return `exit ${code}\n${output}`;
}

/** Tomcat is the same process, with the same settings, files and users. */
async function expectUntouched(work: () => Promise<unknown>): Promise<void> {
  const look = async () => [
    await tomcat.pid(),
    await tomcat.get("/shop/settings"),
    await one.run(`cd ${BASE}; ls lib; cat conf/*.xml`),
  ];
  await tomcat.get("/shop/login");
  const before = await look();
  await work();
  await expect.poll(look, { timeout: 10_000 }).toEqual(before);
  expect(await tomcat.get("/shop/")).toBe("ada book");
}

/** Runs the command until Tomcat has taken the settings, and holds it there while `work` runs. */
async function whenTaken(work: (command: Program) => unknown): Promise<string> {
  const command = one.start(KEEP);
  await command.untilPrinted(/Waiting up to/, MINUTES);
  // The command then asks the sidecars again, and waits for this one.
  secondSidecar.child.kill("SIGSTOP");
  try {
    await command.untilPrinted(/will save/, MINUTES);
    command.child.kill("SIGSTOP");
    expect(await tomcat.get("/shop/settings")).toBe("SESSIONS.ser true");
    await work(command);
    command.child.kill("SIGCONT");
    return `exit ${await command.exited}\n${command.output}`;
  } finally {
    command.child.kill("SIGCONT");
    secondSidecar.child.kill("SIGCONT");
    await untilBothAreUp();
  }
}

async function untilBothAreUp(): Promise<void> {
  const areUp = async (): Promise<boolean> =>
    (await one.try("session-mesh status --json")).output.match(/"condition": ?"up"/g)?.length === 2;
  await until("both sidecars are up", areUp, 3 * MINUTES);
}

describe.skipIf(whyNot)("--keep-sessions", { timeout: 6 * MINUTES }, () => {
  beforeAll(async () => {
    const { path, remove } = scratchDirectory();
    copyPackages(path, ".tar.gz");
    site = await openSite(2);
    [one, two] = site.servers as [Server, Server];
    for (const server of site.servers) {
      server.upload(join(path, readdirSync(path)[0]!));
      await server.run(
        "tar -C /opt -xzf session-mesh-*.tar.gz; ln -s /opt/session-mesh-*/bin/session-mesh /usr/bin",
      );
    }
    remove();
    await one.run("session-mesh init");
    await startSidecar(one);
    await two.run("session-mesh join", one.read("/etc/session-mesh/join-token"));
    secondSidecar = await startSidecar(two);
    await untilBothAreUp();
    tomcat = new PlainTomcat(one);
  }, 6 * MINUTES);

  afterAll(() => site?.close(), MINUTES);

  test.each(["9", "10", "11"] as const)("keeps the logins of Tomcat %s", async (release) => {
    await tomcat.start(release, { apps: ["shop", "empty", "mail##2"] });
    for (const user of ["ada", "bob"]) await tomcat.get("/shop/login", user);
    await tomcat.get("/mail/login");
    const output = await run(INSTALL);
    expect(output).toMatch(
      /^exit 0\n.*load balancer.*\/shop will save 2 sessions\..*Stopped Tomcat/s,
    );
    expect(output.split("\n").slice(-4, -1).sort()).toEqual([
      "/empty: there was no session to adopt.",
      "/mail##2: adopted 1 of 1 session.",
      "/shop: adopted 2 of 2 sessions.",
    ]);
    const pages = [tomcat.get("/shop/", "bob"), tomcat.get("/mail/")];
    expect(await Promise.all(pages)).toEqual(["ada book", "ada book"]);
    expect(await tomcat.leftovers()).toBe("");
    expect(tomcat.log()).not.toMatch(/SEVERE|memory leak/);
  });

  test("leaves a Tomcat alone that has our Manager, even if it restarts for a new jar", async () => {
    await one.run(`echo >>${BASE}/lib/session-mesh-tomcat10.jar`);
    expect(await run(INSTALL)).toMatch(
      /^exit 0\n(?!.*Waiting up to \d+ s for Tomcat to take).*Stopped Tomcat/s,
    );
    expect(await tomcat.get("/shop/")).toBe("ada book");
  });

  test("uninstall refuses while a user has a session, and not for an empty one", async () => {
    const uninstall = `session-mesh tomcat uninstall ${BASE} --restart`;
    const removed = /^exit 0.*Stopped Tomcat.*Removed \S+\.jar.*Started Tomcat/s;
    const refusal = /^exit 1.*--discard-sessions.*SM_SETUP_LIVE_SESSIONS/s;
    const pid = await tomcat.pid();
    expect(await run(uninstall)).toMatch(refusal);
    expect([await tomcat.pid(), await tomcat.get("/shop/")]).toEqual([pid, "ada book"]);
    expect(await run(`${uninstall} --discard-sessions`)).toMatch(removed);

    await tomcat.start("10");
    expect(await run(INSTALL)).toMatch(/^exit 0(?!.*load balancer)/s);
    expect(await tomcat.get("/shop/empty")).toBe("null null");
    expect(await run(uninstall)).toMatch(removed);
  });

  test("refuses to lose an unserializable value, and Tomcat runs as it was", async () => {
    await tomcat.start("10");
    await tomcat.get("/shop/beans", "bob");
    await expectUntouched(async () => {
      expect(await run(INSTALL)).toMatch(/^exit 1.*\/shop cannot save .*SM_SETUP_KEEP_LOSS/s);
    });
    expect(await tomcat.leftovers()).toBe("");
  });

  test("loses the logins of Tomcat 10.1 with --discard-sessions", async () => {
    await tomcat.start("10");
    await tomcat.get("/shop/login");
    expect(await run(`${INSTALL} --discard-sessions`)).toMatch(/^exit 0\n.*\/shop serves\.\n$/s);
    expect(await tomcat.get("/shop/")).toBe("null null");
    expect(tomcat.log()).not.toContain("keeper");
  });

  test("names what it cannot keep before the stop, and leaves other Managers alone", async () => {
    const persistent = 'className="org.apache.catalina.session.PersistentManager"';
    await tomcat.start("10", {
      apps: ["shop", "own", "apart"],
      files: {
        "conf/context.xml": `<Context><Manager ${persistent}/></Context>`,
        "conf/Catalina/localhost/own.xml": "<Context><Manager/></Context>",
        "conf/Catalina/localhost/apart.xml": '<Context override="true"/>',
      },
    });
    for (const app of ["shop", "own", "apart"]) await tomcat.get(`/${app}/login`);
    expect(await run(INSTALL)).toMatch(/^exit 1.*\/shop has the Manager .*SM_SETUP_KEEP_LOSS/s);
    const [before = ""] = (await run(KEEP)).split("Stopped Tomcat");
    expect(before).toMatch(/^exit 0.*cannot keep the 1 session of \/shop.*PersistentManager/s);
    for (const app of ["own", "apart"]) expect(before).toContain(`/${app} keeps its own Manager`);
    expect(await tomcat.leftovers()).toBe("");
  });

  test("keeps the sessions of a packed WAR whose Manager a context file puts out of use", async () => {
    await tomcat.start("10", {
      host: 'unpackWARs="false"',
      files: { "conf/Catalina/localhost/shop.xml": "<Context/>" },
      prepare: `mkdir -p webapps/shop/META-INF
        echo '<Context><Manager/></Context>' >webapps/shop/META-INF/context.xml
        jar cf webapps/shop.war -C webapps/shop .; rm -r webapps/shop`,
    });
    await tomcat.get("/shop/login");
    expect(await run(KEEP)).toMatch(/^exit 0.*adopted 1 of 1 session\.\n$/s);
  });

  test("passes over a Host whose appBase is missing, and leaves nothing with a second Host", async () => {
    const inEngine = '<Host name="old" appBase="none" createDirs="false"/><Host name="twin"/>';
    await tomcat.start("10", { inEngine });
    await tomcat.get("/shop/login");
    expect(await run(KEEP)).toMatch(/^exit 0.*\n\/shop: adopted 1 of 1 session/s);
    expect(await tomcat.leftovers()).toBe("");
  });

  test("leaves an application alone that has our Manager in its own context file", async () => {
    const manager = 'className="sessionmesh.tomcat.MeshManager" passwordFile="conf/password"';
    await tomcat.start("10", {
      apps: ["shop", "ours"],
      files: { "conf/Catalina/localhost/ours.xml": `<Context><Manager ${manager}/></Context>` },
      prepare: `session-mesh tomcat-jar /tmp/jars; install /tmp/jars/*10.jar lib
        install -o tomcat /etc/session-mesh/redis-password conf/password`,
    });
    await tomcat.get("/shop/login");
    expect(await run(KEEP)).toMatch(
      /^exit 0.*\/ours has our Manager already.*Stopped Tomcat.*\/shop: adopted 1 of 1/s,
    );
  });

  test("names an application under DeltaManager, and keeps the one beside it", async () => {
    const tribes = "org.apache.catalina.tribes";
    await tomcat.start("10", {
      apps: ["shop", "mail"],
      inEngine: `<Cluster className="org.apache.catalina.ha.tcp.SimpleTcpCluster" channelStartOptions="3">
        <Channel className="${tribes}.group.GroupChannel">
        <Receiver className="${tribes}.transport.nio.NioReceiver" address="127.0.0.1"/></Channel></Cluster>`,
      prepare: "sed -i 's|<servlet>|<distributable/>&|' webapps/shop/WEB-INF/web.xml",
    });
    for (const app of ["shop", "mail"]) await tomcat.get(`/${app}/login`);
    await one.run(
      `sed -i '/<Cluster/,/<.Cluster>/{s/<Cluster.*//; /Channel/d}' ${BASE}/conf/server.xml`,
    );
    expect(await run(KEEP)).toMatch(
      /cannot keep the 1 session of \/shop.*DeltaManager.*Stopped Tomcat.*\/mail: adopted 1 of 1/s,
    );
  });

  test("leaves a plain Tomcat 9 its sessions if the installation fails after the stop", async () => {
    await tomcat.start("9", { prepare: "mkdir conf/context.xml.before-session-mesh" });
    await tomcat.get("/shop/login");
    expect(await run(KEEP)).toMatch(/^exit 1.*Started Tomcat.*has seen no adoption/s);
    await expect.poll(() => tomcat.get("/shop/"), { timeout: MINUTES }).toBe("ada book");
    expect(await tomcat.leftovers()).toBe("");
  });

  test("falls back on Tomcat's own file, says why not all were adopted, and leaves it", async () => {
    await tomcat.start("10");
    await tomcat.visit("/shop/login", 3);
    await tomcat.get("/shop/unreadable");
    // Tomcat can write its own file, but we cannot add ours.
    await one.run(`cd ${BASE}; mkdir -p ${SAVED.trim()}.values/taken`);
    const output = await run(KEEP);
    expect(output).toMatch(/^exit 1.*SESSIONS\.ser stays.*each value apart.*SM_SETUP_KEEP_PARTLY/s);
    expect(output).toMatch(
      /adopted [0-3] of 4 sessions\. Could not adopt [1-4] \(.*cannot be read\)/,
    );
    expect(await tomcat.leftovers()).toContain(SAVED);
  });

  test("says so if Tomcat could not save", async () => {
    await tomcat.start("10");
    await tomcat.get("/shop/login");
    await one.run(`chmod a-w ${BASE}/work/Catalina/localhost/shop`);
    expect(await run(KEEP)).toMatch(/^exit 1.*saved none of 1 session.*SM_SETUP_KEEP_PARTLY/s);
  });

  test("outwaits --wait while sessions are being adopted", async () => {
    await tomcat.start("10");
    await tomcat.visit("/shop/slow", 100);
    expect(await run(`${KEEP} --wait 30`)).toMatch(/^exit 0.*adopted 100 of 100 sessions\.\n$/s);
  });

  test("adopts 10,000 sessions of 4 KB", { timeout: 15 * MINUTES }, async () => {
    await tomcat.start("10");
    await tomcat.get("/shop/login");
    await tomcat.visit("/shop/fill", 9_999);
    expect(await run(KEEP)).toMatch(/^exit 0.*adopted 10,000 of 10,000 sessions\.\n$/s);
    expect(await tomcat.get("/shop/")).toBe("ada book");
    process.stderr.write(
      `${tomcat
        .log()
        .match(/Server startup in .*/g)!
        .join(", then ")}\n`,
    );
  });

  test("works where only root can write to webapps, under a strict umask", async () => {
    await tomcat.start("10", { prepare: "chown -R root: webapps" });
    await tomcat.get("/shop/login");
    expect(await run(`umask 077; ${KEEP}`)).toMatch(/^exit 0.*adopted 1 of 1 session\.\n$/s);
    expect(await tomcat.leftovers()).toBe("");
  });

  test.each(["9", "11"] as const)(
    "keeps the logins of Tomcat %s without autoDeploy",
    async (release) => {
      await tomcat.start(release, { host: 'autoDeploy="false"' });
      await tomcat.get("/shop/login");
      expect(await run(INSTALL)).toMatch(/^exit 0.*adopted 1 of 1 session\.\n$/s);
      expect(await tomcat.get("/shop/")).toBe("ada book");
      expect(await tomcat.leftovers()).toBe("");
    },
  );

  test.each([
    [
      {
        host: 'autoDeploy="false"',
        prepare: "export JAVA_TOOL_OPTIONS=-XX:+DisableAttachMechanism",
      },
      /no Host has autoDeploy, and Java accepts no agent/,
    ],
    [{ host: 'deployIgnore="session.*"' }, /has not started \S+keeper\S+ within 5 s/],
  ])("refuses with %j, and Tomcat runs as it was", async (setup, reason) => {
    await tomcat.start("10", setup);
    await expectUntouched(async () => {
      const output = await run(`${KEEP} --wait 5`);
      expect(output).toMatch(/^exit 1.*SM_SETUP_KEEP_TOMCAT/s);
      expect(output).toMatch(reason);
    });
    expect(await tomcat.leftovers()).toBe("");
  });

  test.each(["9", "10", "11"] as const)(
    "serves no page, and puts the settings of Tomcat %s back after Ctrl-C",
    async (release) => {
      await tomcat.start(release);
      await expectUntouched(async () => {
        const output = await whenTaken(async (command) => {
          const url = `localhost:8080/$(ls ${BASE}/webapps | grep keeper)`;
          const urls = ["/", "/WEB-INF/classes/keeper.properties"].map((path) => url + path);
          expect(await one.run(`curl -sI ${urls.join(" ")} | grep HTTP`)).toMatch(/403.*403/s);
          command.child.kill("SIGINT");
        });
        expect(output).toMatch(/^exit 1.*interrupted/s);
      });
      expect(await tomcat.leftovers()).toBe("");
    },
  );

  test("puts the settings back if a sidecar fails before the stop", async () => {
    await expectUntouched(async () => {
      expect(await whenTaken(() => {})).toMatch(/^exit 1.*SM_SETUP_KEEP_SIDECARS/s);
    });
  });

  test("puts the settings back if it is killed, and the next run removes the rest", async () => {
    await expectUntouched(() => whenTaken((command) => command.child.kill("SIGKILL")));
    expect(await run(KEEP)).toMatch(/^exit 0.*\/shop: adopted 1 of 1 session\.\n$/s);
    expect(await tomcat.leftovers()).toBe("");
  });

  test("refuses while a sidecar is stopped, and leaves nothing in Tomcat", async () => {
    await tomcat.start("10");
    await secondSidecar.stop("SIGTERM");
    await expectUntouched(async () => {
      expect(await run(KEEP)).toMatch(/^exit 1.*SM_SETUP_KEEP_SIDECARS/s);
    });
    expect(await tomcat.leftovers()).toBe("");
  });
});
