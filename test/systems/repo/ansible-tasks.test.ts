/** The turns of deploy/ansible, with the real Ansible, and stand-ins for the programs of two hosts. */
import { cpSync, existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { Program, tempFolder } from "../../kit/index.js";
import { ROOT } from "../../kit/sources.js";
import { writeTools } from "./shipped-scripts.js";

const ANSIBLE = "/usr/bin/ansible-playbook";
const isMissing = !existsSync(ANSIBLE);
if (isMissing) process.stderr.write(`Ansible's turns are not tested: ${ANSIBLE} is missing\n`);

const PLAY = `
- hosts: tomcats
  connection: local
  gather_facts: false
  environment: { HOST: "{{ inventory_hostname }}" }
  vars: { session_mesh_package: new.deb, session_mesh_pause: 0 }
  tasks: [import_tasks: sidecar.yml]
`;

/** Both hosts are configured, and their sidecars run, but never become ready. */
async function upgrade(flags = ""): Promise<{ code: number; output: string; installed: string }> {
  const folder = tempFolder();
  cpSync(join(ROOT, "deploy/ansible"), folder, { recursive: true });
  const read = (name: string): string => readFileSync(join(folder, name), "utf8");
  const onThisMachine = (name: string): string =>
    read(name)
      .replace("retries: 120", "retries: 1")
      .replace("/run/systemd/system", folder)
      .replaceAll(/\/etc\/session-mesh(\.json|\/join-token)/g, join(folder, "hosts"));
  const files = {
    "sidecar.yml": onThisMachine("sidecar.yml"),
    "package.yml": onThisMachine("package.yml"),
    "play.yml": PLAY,
    hosts: "[tomcats]\none\ntwo\n",
    "new.deb": "",
    installed: "",
  };
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
  const status = { members: [{ isSelf: true, report: { isReady: false } }] };
  const env = {
    PATH: writeTools(join(folder, "tools"), {
      "apt-get": `echo "$HOST" >>'${folder}/installed'`,
      systemctl: "echo LoadState=loaded; echo ActiveState=active",
      "session-mesh": `echo '${JSON.stringify(status)}'`,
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

describe.skipIf(isMissing)("an upgrade by Ansible", { timeout: 120_000 }, () => {
  test("ends before the second host if the first sidecar does not become ready", async () => {
    expect(await upgrade()).toEqual({
      code: 2,
      output: expect.stringContaining("The sidecar on one is not ready"),
      installed: "one\n",
    });
  });

  test("installs nothing under --check, and does not fail", async () => {
    expect(await upgrade("--check")).toMatchObject({ code: 0, installed: "" });
  });
});
