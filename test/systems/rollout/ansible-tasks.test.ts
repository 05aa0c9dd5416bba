/**
 * The turns of deploy/ansible, with the real Ansible, and substitutes for the programs of two
 * hosts.
 */
import { cpSync, existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { ApplicationRow } from "session-mesh/internal";
import { describe, expect, test } from "vitest";
import { servedOnlyBy } from "../../../apps/cli/src/tomcat/clearance/servers.js";
import { freePort, Program, tempFolder } from "../../kit/index.js";
import { ROOT } from "../../kit/sources.js";
import { writeTools } from "../../kit/sites/shipped-scripts.js";

const ANSIBLE = "/usr/bin/ansible-playbook";
const isMissing = !existsSync(ANSIBLE);
if (isMissing) process.stderr.write(`Ansible's turns are not tested: ${ANSIBLE} is missing\n`);

const PLAY = `
- hosts: tomcats
  connection: local
  gather_facts: false
  environment: { HOST: "{{ item if item is defined and item is string else inventory_hostname }}" }
  vars: { session_mesh_package: new.deb, session_mesh_pause: 0 }
  tasks: [import_tasks: sidecar.yml]
`;

/** What `status --json` prints, with the Tomcats of /shop as `NODE STATE`. Absent members are off. */
function statusOf(node: string, members: Record<string, boolean>, ...rows: (string | object)[]) {
  const applications = rows.map((row) => ({
    name: "/shop",
    ...(typeof row === "string" ? { node: row.split(" ")[0], state: row.split(" ")[1] } : row),
  })) as ApplicationRow[];
  const answering = Object.keys(members);
  const unready = answering.filter((name) => !members[name]);
  return {
    node,
    members: ["one", "two"].map((name) => ({
      node: name,
      isSelf: name === node,
      ...(name in members && { report: { isReady: members[name] } }),
    })),
    applications,
    servedOnlyHere: servedOnlyBy({ rows: applications, answering, unready }, node),
  };
}

interface Hosts {
  /** The answers of each host's sidecar, one after the other. The last one stays. */
  readonly one?: readonly object[];
  readonly two?: readonly object[];
  readonly isCurrent?: boolean;
  /** The package manager fails. */
  readonly isDamaged?: boolean;
  /** The exit code of `status`. */
  readonly statusCode?: number;
  /** The host whose Tomcat's unit has the file of `tomcat install`. */
  readonly connected?: string;
  /** Ansible finds no ssh server on the second host. */
  readonly isUnreachable?: boolean;
  /** There is a third host, without one. */
  readonly hasThird?: boolean;
}

/** Both hosts are configured, and their sidecars run. By default, they never become ready. */
async function upgrade(flags = "", hosts: Hosts = {}) {
  const folder = tempFolder();
  cpSync(join(ROOT, "deploy/ansible"), folder, { recursive: true });
  const read = (name: string): string => readFileSync(join(folder, name), "utf8");
  const onThisMachine = (name: string): string =>
    read(name)
      .replaceAll(/retries: \d+/g, "retries: 2")
      .replaceAll(/delay: \d+/g, "delay: 0")
      .replace("/run/systemd/system", folder)
      .replace("/etc/systemd/system", `${folder}/$HOST-units`)
      .replaceAll(/\/etc\/session-mesh(\.json|\/join-token)/g, join(folder, "hosts"));
  const unreachable = `ansible_connection=ssh ansible_host=127.0.0.1 ansible_port=${await freePort()}`;
  const third = hosts.hasThird ? `three ${unreachable}\n` : "";
  const files = {
    "sidecar.yml": onThisMachine("sidecar.yml"),
    "package.yml": onThisMachine("package.yml"),
    "last-tomcat.yml": onThisMachine("last-tomcat.yml"),
    "play.yml": PLAY,
    hosts: `[tomcats]\none\ntwo ${hosts.isUnreachable ? unreachable : ""}\n${third}`,
    "new.deb": "",
    installed: "",
  };
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
  for (const host of ["one", "two"] as const) {
    const answers = hosts[host] ?? [statusOf(host, { one: false, two: false })];
    writeFileSync(join(folder, host), answers.map((each) => `${JSON.stringify(each)}\n`).join(""));
  }
  if (hosts.connected) {
    const unit = join(folder, `${hosts.connected}-units/tomcat10.service.d`);
    mkdirSync(unit, { recursive: true });
    writeFileSync(join(unit, "10-session-mesh.conf"), "");
  }
  const env = {
    PATH: writeTools(join(folder, "tools"), {
      "apt-get": hosts.isCurrent
        ? "echo session-mesh is already the newest version"
        : `[ "$2" = --simulate ] || echo "$HOST" >>'${folder}/installed'; ${!hosts.isDamaged}`,
      systemctl: `case $1 in start | stop) echo "$*" >>'${folder}/installed' ;; esac
        echo LoadState=loaded; echo ActiveState=active`,
      "session-mesh": `[ "$1" != join ] || cat >/dev/null; [ "$1" != status ] || { cd '${folder}'; head -n 1 $HOST; sed -i '1{$!d}' $HOST; exit ${hosts.statusCode ?? 0}; }`,
    }),
    HOME: folder,
    LC_ALL: "C.UTF-8",
    ANSIBLE_PIPELINING: "1",
    ANSIBLE_PYTHON_INTERPRETER: "/usr/bin/python3",
  };
  // Ansible refuses the non-blocking pipes of Node.
  const script = `set -o pipefail; ${ANSIBLE} -i hosts play.yml ${flags} </dev/null 2>&1 | cat`;
  const program = new Program("bash", ["-c", script], { env, cwd: folder });
  const code = Number(await program.exited);
  return { code, output: program.output, installed: read("installed") };
}

describe.skipIf(isMissing)("an upgrade by Ansible", { timeout: 300_000 }, () => {
  test("ends before the second host if the first sidecar does not become ready", async () => {
    expect(await upgrade()).toEqual({
      code: 2,
      output: expect.stringContaining("The sidecar on one is not ready"),
      installed: "one\n",
    });
  });

  test("goes on while ready sidecars report stale reads", async () => {
    const answers = (node: string) => [
      {
        ...statusOf(node, { one: true, two: true }, "one serving", "two serving"),
        problems: [{ id: "stale-reads", node }],
      },
    ];
    const hosts = { one: answers("one"), two: answers("two"), statusCode: 1 };
    expect(await upgrade("", hosts)).toMatchObject({ code: 0, installed: "one\ntwo\n" });
  });

  test("installs nothing under --check, and does not fail", async () => {
    expect(await upgrade("--check")).toMatchObject({ code: 0, installed: "" });
  });

  const READY = { one: true, two: true };
  const other = (more: object) => ({ node: "two", state: "serving", ...more });
  const lastIsOne = { one: [statusOf("one", READY, "one serving", "two gone")] };

  test.each<[string, Record<string, boolean>, string]>([
    ["is gone", READY, "two gone"],
    ["is on a machine that is off", { one: true }, "two unknown"],
  ])("refuses if the other Tomcat %s", async (_, members, row) => {
    const one = [statusOf("one", members, "one serving", row)];
    expect(await upgrade("", { one })).toEqual({
      code: 2,
      output: expect.stringMatching(
        /Only one still serves \/shop.*--limit '!one'.*session_mesh_allow_downtime=true/,
      ),
      installed: "",
    });
  });

  test("refuses although the upgrade of the first host has made it forget its stopped Tomcat", async () => {
    const one = [statusOf("one", READY, "one gone", "two serving")];
    const two = [statusOf("two", READY, "one unknown", "two serving")];
    expect(await upgrade("", { one, two })).toMatchObject({
      output: expect.stringContaining("Only two still serves"),
      installed: "one\n",
    });
  });

  test.each([{ connected: "two" }, { connected: "two", hasThird: true }, { isUnreachable: true }])(
    "refuses if the other machine has reported no Tomcat since its boot: %j",
    async (hosts) => {
      const one = [statusOf("one", READY, "one serving", "two unknown")];
      expect(await upgrade("--limit one", { one, ...hosts })).toMatchObject({
        output: expect.stringContaining("Only one still serves"),
        installed: "",
      });
    },
  );

  const mail = other({ name: "/mail" });
  test.each<[string, string, Hosts]>([
    [
      "the other Tomcat runs only another application",
      "",
      { one: [statusOf("one", READY, "one serving", "two unknown", mail)], connected: "two" },
    ],
    ["the variable allows it", "-e session_mesh_allow_downtime=true", lastIsOne],
    [
      "the site has one Tomcat",
      "",
      { one: [statusOf("one", READY, "one serving", "two unknown")] },
    ],
    [
      "the site has one Tomcat, and a third host is off",
      "",
      { one: [statusOf("one", READY, "one serving", "two unknown")], hasThird: true },
    ],
    ["this host serves nothing", "", { one: [statusOf("one", READY, "one failed", "two gone")] }],
    [
      "the other Tomcat comes back during the wait",
      "",
      {
        one: ["gone", "starting", "serving"].map((it) =>
          statusOf("one", READY, "one serving", `two ${it}`),
        ),
      },
    ],
    [
      "this sidecar is not ready",
      "",
      {
        one: [false, false, true].map((one) =>
          statusOf("one", { one }, "one serving", "two unknown"),
        ),
      },
    ],
    ["this sidecar does not answer", "", { one: [{}, {}, statusOf("one", READY)] }],
  ])("goes on if %s", async (_, flags, hosts) => {
    const { code, output, installed } = await upgrade(`--limit one ${flags}`, hosts);
    expect([code, installed], output).toEqual([0, "one\n"]);
  });

  const both = statusOf("one", READY, "one serving", "two serving");

  test("ends the play if the package fails, and restarts no Tomcat", async () => {
    const hosts = { one: [both], connected: "one", isDamaged: true };
    expect(await upgrade("", hosts)).toMatchObject({ code: 2, installed: "one\n" });
  });

  test("refuses if the sidecar names an application that only this host serves", async () => {
    const one = [{ ...both, servedOnlyHere: ["/shop"] }];
    expect(await upgrade("", { one })).toMatchObject({ code: 2, installed: "" });
  });

  test("goes on under the last Tomcat if the package would not change", async () => {
    expect(await upgrade("--limit one", { ...lastIsOne, isCurrent: true })).toMatchObject({
      code: 0,
    });
  });
});
