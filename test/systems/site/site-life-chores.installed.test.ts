/**
 * The life of the Tomcat guide's site while one machine is off, new or behind, by the manual's own
 * commands. After each chore and each mistake, `status` must be true. The tests build on each other.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { MINUTES } from "@session-mesh/rig";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { sectionOf } from "../../kit/manual.js";
import { ANSIBLE, runTasks } from "./ansible.js";
import {
  blocks,
  canMove,
  expectStatusTrue,
  expectWell,
  GuideSite,
  NEW_CHECK,
  PROXY_LINES,
  READY,
  servedDuring,
  untilPasses,
  untilReady,
  whyNoSite,
} from "./guide-site.js";
import type { SystemdServer } from "../../kit/sites/machines-systemd.js";
import { hasHistory } from "./previous-package.js";

const KEY = "/etc/session-mesh/tomcat-key";
const SECRET = "/etc/session-mesh/secret";
const TOKEN = "/etc/session-mesh/join-token";
const CONFIG = "/etc/session-mesh.json";
const FILES = `/etc/session-mesh ${CONFIG} /var/lib/session-mesh`;
const NEW_KEY = "the-key-that-replaces-the-first";
const NEW_SECRET = "0f1e2d3c4b5a69788796a5b4c3d2e1f0";

const rollIn = (page: string, heading: string): string =>
  /`(session-mesh roll [^`]+)`/.exec(sectionOf(`docs/guides/${page}.md`, heading))![1]!;
const ROLL_KEY = rollIn("TOMCAT-MAINTENANCE", "Replace Tomcat's key");
const ROLL_SECRET = rollIn("NETWORK", "Secrets");
const [BACKUP = ""] = blocks("RECOVERY", "Backups");
const [JOIN_ANEW = ""] = blocks("RECOVERY", "Join a machine anew");

const whyNot = await whyNoSite(ANSIBLE);
if (whyNot) process.stderr.write(`The chores of the guide's site are not tested: ${whyNot}\n`);

const site = new GuideSite();
let [one, two, three] = [] as unknown as [SystemdServer, SystemdServer, SystemdServer];
let url: string;
let [firstToken, firstKey] = ["", ""];

const onBoth = (script: string) => Promise.all([one.run(script), two.run(script)]);
const runAnsible = (flags: { off?: SystemdServer[]; limit?: SystemdServer } = {}) =>
  runTasks(site.folder, { group: [one, two], ...flags });

async function renewedToken(server: SystemdServer): Promise<string> {
  await server.run(BACKUP);
  return server.read("/root/join-token");
}

async function connect(server: SystemdServer): Promise<void> {
  await server.run("session-mesh tomcat install; systemctl start tomcat10");
  await untilReady(server);
}

/** Leaves a machine as a new installation of its packages would. */
async function rebuild(server: SystemdServer): Promise<void> {
  await server.run(`systemctl kill -s KILL tomcat10 session-mesh || true
    systemctl stop tomcat10 session-mesh; session-mesh tomcat uninstall
    rm -rf ${FILES} /var/lib/tomcat10/conf/session-mesh-key`);
}

async function unnoticed(chore: () => Promise<unknown>): Promise<void> {
  // Until the balancer has taken both Tomcats back.
  await sleep(6_000);
  await servedDuring(url, () => sleep(2_000).then(chore));
}

describe.skipIf(whyNot)("the guide's site", { timeout: 20 * MINUTES }, () => {
  beforeAll(async () => {
    [one, two, three] = (await site.open(3)) as [SystemdServer, SystemdServer, SystemdServer];
    for (const server of [one, two]) server.write("/etc/apache2/shop.conf", PROXY_LINES);
    // Ansible takes a host's address from its default route.
    await onBoth(`dpkg -i session-mesh_*.deb; ip route add default via ${site.network.hub.address}
      systemctl enable tomcat10 apache2; systemctl start apache2`);
  }, 10 * MINUTES);

  afterAll(() => site.close(), MINUTES);

  test("is not founded by Ansible while a host is off, whatever the limit", async () => {
    expect(await runAnsible({ off: [two], limit: one })).toEqual({
      code: 2,
      output: expect.stringContaining("10.0.0.2 may have a cluster, and did not answer"),
    });
    await one.run("test ! -e /etc/session-mesh");
  });

  test("is founded by Ansible when all hosts answer", async () => {
    const { code, output } = await runAnsible();
    expect(code, output).toBe(0);
    [firstToken, firstKey] = [one.read(TOKEN), one.read(KEY)];
    await Promise.all([one, two].map(connect));
    await expectWell(one);
    url = await site.balanceBy(NEW_CHECK);
    expect((await runAnsible()).output.match(/changed=\d+|failed=\d+/g)?.join(" ")).toBe(
      "changed=0 failed=0 changed=0 failed=0",
    );
  });

  test("gets no cycle if its proxy is ordered after Tomcat, and has an old unit ordered", async () => {
    const folder = "/etc/systemd/system/apache2.service.d";
    const order = "systemctl show --property After tomcat10";
    const install = `systemctl daemon-reload; session-mesh tomcat install; ${order}`;
    const output = await two.run(`mkdir -p ${folder}
      printf '[Unit]\\nAfter=multi-user.target\\n' >${folder}/late.conf; ${install}`);
    expect(output).toMatch(/Warning: apache2.service is ordered after tomcat10.service/);
    expect(output).not.toMatch(/^After=.*apache2/m);
    await two.run(
      `rm -r ${folder} /etc/systemd/system/tomcat10.service.d; systemctl daemon-reload`,
    );
    expect((await two.try("session-mesh doctor")).output).toMatch(
      /^warning +tomcat10.service is not ordered after apache2.service/m,
    );
    expect(await two.run(install)).toMatch(/^(?![^]*(Warning|Stopped))[^]*^After=.*apache2/m);
  });

  test("fails no request at a plain reboot", async () => {
    await unnoticed(async () => {
      await two.reboot();
      await untilReady(two);
    });
    await expectWell(two);
  });

  test("raises no alarm in the three steps of a key change", async () => {
    const step = async (edit: string): Promise<void> => {
      await onBoth(edit);
      const outputs = await site.run(`${ROLL_KEY} '&& sleep 3 && session-mesh status'`);
      expect(outputs).toEqual([0, 1].map(() => expect.stringMatching(/Stopped.*^No problem/ms)));
      await expectWell(one);
    };
    await unnoticed(async () => {
      await step(`echo ${NEW_KEY} >>${KEY}`);
      await step(`sed -i '1{h;d};2G' ${KEY}`);
    });
    three.write("/root/both-keys", await renewedToken(one));
    expect(await one.run("session-mesh sessions")).toMatch(/oldest \d+ (s|min)/);
    await unnoticed(() => step(`sed -i 2d ${KEY}`));
  });

  test("hands out both keys during a key change, in a token that the previous release reads", async () => {
    const join = `session-mesh join --no-start <both-keys >/dev/null; cat ${KEY}; rm -r ${FILES}`;
    if (hasHistory) {
      await three.run("dpkg -i previous.deb");
      expect(await three.run(join)).toBe(`${NEW_KEY}\n${firstKey}`);
    }
    await three.run("dpkg -i session-mesh_*.deb");
    expect(await three.run(join)).toBe(`${NEW_KEY}\n${firstKey}`);
  });

  test("refuses to connect a Tomcat that got the retired key from an old token", async () => {
    await rebuild(two);
    await two.run("session-mesh join", firstToken);
    expect(await two.try("session-mesh tomcat install")).toEqual({
      code: 1,
      output: expect.stringMatching(/differ from those of \/shop on \S+, .*OTHER_TOMCAT_KEY/),
    });
    await two.run("test ! -e /var/lib/tomcat10/conf/session-mesh-key");
    expect(await two.try("session-mesh join", await renewedToken(one))).toMatchObject({ code: 1 });
  });

  test("names the Tomcats with different keys, and the remedy works", async () => {
    await two.run("systemctl stop session-mesh; session-mesh tomcat install");
    await two.run("systemctl start session-mesh tomcat10");
    await untilReady(two);
    await untilPasses(one, "session-mesh status | grep -q 'different keys'");
    // The rule's canary: this user is logged out.
    expect(await canMove(one, one.address, two.address)).toBe(false);
    const nameOf = (server: SystemdServer) => /"node": "(.*)"/.exec(server.read(CONFIG))![1];
    const names = [one, two].map(nameOf).sort((a, b) => a!.localeCompare(b!));
    const problem = `The Tomcats on ${names.join(" and on ")} have different keys for /shop`;
    for (const verb of ["status", "doctor", "status --json"]) {
      const { code, output } = await two.try(`session-mesh ${verb}`);
      expect({ code, output }).toEqual({ code: 1, output: expect.stringContaining(problem) });
      expect(output).not.toMatch(new RegExp(`${NEW_KEY}|${firstKey.trim()}`));
    }
    two.write(KEY, one.read(KEY));
    await two.run("session-mesh tomcat install --restart");
    await expectWell(one);
  });

  test("stops Ansible if a host has missed a key change", async () => {
    two.write(KEY, `${firstKey}${NEW_KEY}\n`);
    const { code, output } = await runAnsible({ limit: one });
    two.write(KEY, one.read(KEY));
    expect(output).toMatch(/10.0.0.2 conflicts with 10.0.0.1: .*SM_SETUP_TOKEN_KEYS/);
    expect(code).toBe(2);
  });

  test("stays one cluster when Ansible sets up its rebuilt first host", async () => {
    await rebuild(one);
    expect((await runAnsible({ off: [two], limit: one })).output).toContain("may have a cluster");
    await unnoticed(async () => {
      const group = [one, three, two];
      const { code, output } = await runTasks(site.folder, { group, off: [three], limit: one });
      expect(code, output).toBe(0);
      await connect(one);
      await expectWell(one);
    });
  });

  test("stops Ansible at a second cluster, whose machine then joins anew", async () => {
    await rebuild(one);
    await one.run(`session-mesh init --address ${one.address}`);
    await one.run("session-mesh tomcat install");
    for (const server of [one, two])
      expect((await expectStatusTrue(server)).headline).not.toContain("No problem found");
    expect(await runAnsible()).toEqual({
      code: 2,
      output: expect.stringMatching(/10.0.0.2 conflicts with .*SM_SETUP_OTHER_CLUSTER/),
    });
    one.write("/root/join-token", await renewedToken(two));
    expect(await one.run(JOIN_ANEW)).not.toContain("Warning");
    await untilReady(one);
    await expectWell(two);
  });

  test("serves on when a machine returns with the old secret, and keeps its last Tomcat", async () => {
    await two.cutPower();
    for (const edit of [`echo ${NEW_SECRET} >>${SECRET}`, `sed -i 1d ${SECRET}`]) {
      await one.run(edit);
      expect(await site.try(ROLL_SECRET)).toMatchObject({ code: 1, outputs: [] });
      await site.run(ROLL_SECRET, one.address);
    }
    await unnoticed(async () => {
      await two.boot();
      await untilPasses(one, "session-mesh status | grep -q 'outdated machine first'");
      expect(await two.run("curl -s localhost:9464/readyz")).toContain('"ready":false');
      expect(await site.try(ROLL_SECRET.replace(/\S+$/, "tomcat10"))).toMatchObject({
        code: 1,
        output: expect.stringContaining("only 10.0.0.1 serves"),
        outputs: [],
      });
      two.write(SECRET, one.read(SECRET));
      await site.run(ROLL_SECRET, two.address);
      await expectWell(one);
    });
  });

  test("makes a third machine out of a clone", async () => {
    const copied = `${FILES} /var/lib/tomcat10/lib /etc/tomcat10 /etc/systemd/system/tomcat10.*`;
    await two.run(`tar -c ${copied} 2>/dev/null | base64 >clone`);
    await three.run("base64 -d | tar -C / -x; systemctl daemon-reload", two.read("/root/clone"));
    await three.run(`sed -i s/${two.address}/${three.address}/ ${CONFIG}`);
    expect(await three.run("session-mesh confirm moved")).toMatch(
      /Warning: \S+ still runs at ws:\/\/10.0.0.2:7946.*join-a-machine-anew/,
    );
    three.write("/root/join-token", await renewedToken(one));
    await three.run(JOIN_ANEW);
    await untilPasses(three, `curl -fs '${READY.replace("/", ":8080/")}'`);
    await expectWell(three, 3);
  });

  test("names `listen.host` after a change of address, and is well after the guide's steps", async () => {
    const moved = "10.0.0.13";
    await three.run(`systemctl stop tomcat10 session-mesh
      ip address del ${three.address}/24 dev net; ip address add ${moved}/24 dev net`);
    expect((await three.try("systemctl start session-mesh")).code).toBe(1);
    expect(await three.try("session-mesh confirm moved")).toEqual({
      code: 1,
      output: expect.stringContaining("`listen.host` is 10.0.0.3,"),
    });
    await three.run(`sed -i s/${three.address}/${moved}/ ${CONFIG}`);
    expect(await three.run("session-mesh confirm moved")).not.toContain("Warning");
    await three.run("systemctl restart session-mesh tomcat10");
    await untilPasses(three, `curl -fs '${READY.replace("/", ":8080/")}'`);
    await expectWell(one, 3);
  });
});
