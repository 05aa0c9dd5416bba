/** Runs the sidecar guide's tasks with the real Ansible, whose `ssh` enters the site's machines. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "vitest";
import { Program } from "../../../kit/index.js";
import { blocks } from "./guide-site.js";
import { ENVIRONMENT, type Result, type Server } from "./machines.js";

export const ANSIBLE = "/usr/bin/ansible-playbook";

const [TASKS = ""] = blocks("SIDECAR", "Ansible", "yaml");

const PLAY = `
- hosts: tomcats
  gather_subset: ["!all", "!min", network]
  tasks: [import_tasks: tasks.yml]
`;

interface Run {
  readonly group: readonly Server[];
  /** `ssh` cannot reach these. */
  readonly off?: readonly Server[];
  readonly limit?: Server;
}

export async function runTasks(folder: string, { group, off = [], limit }: Run): Promise<Result> {
  const entries = group
    .filter((server) => !off.includes(server))
    .map((server) => `${server.address}) exec ${server.remoteShell} "\${@: -1}" ;;`);
  const ssh = `#!/bin/bash\ncase \${@: -2:1} in\n${entries.join("\n")}\nesac\nexit 255\n`;
  writeFileSync(join(folder, "ssh"), ssh, { mode: 0o755 });
  writeFileSync(join(folder, "hosts"), `[tomcats]\n${group.map((it) => it.address).join("\n")}`);
  writeFileSync(join(folder, "tasks.yml"), TASKS);
  writeFileSync(join(folder, "play.yml"), PLAY);
  const env = {
    ...ENVIRONMENT,
    HOME: folder,
    ANSIBLE_SSH_EXECUTABLE: join(folder, "ssh"),
    ANSIBLE_PIPELINING: "1",
    ANSIBLE_PYTHON_INTERPRETER: "/usr/bin/python3",
  };
  // Ansible refuses the non-blocking pipes of Node.
  const command = `${ANSIBLE} -vvv -i hosts play.yml ${limit ? `--limit ${limit.address}` : ""}`;
  const script = `set -o pipefail; ${command} </dev/null 2>&1 | cat`;
  const program = new Program("bash", ["-c", script], { env, cwd: folder });
  const code = Number(await program.exited);
  expect(program.output, "the token, plain and in base64").not.toMatch(/smjoin1\.|c21qb2luMS/);
  const lines = program.output.split("\n");
  const output = lines.filter((line) => /^(TASK|fatal|failed|ERROR|[\d.]+ +:)|"msg":/.test(line));
  return { code, output: output.join("\n") };
}
