/** Runs the sidecar guide's play with the real Ansible, whose `ssh` enters the site's machines. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "vitest";
import { Program } from "../../kit/index.js";
import { inClone } from "../../kit/sites/shipped-scripts.js";
import { blocks } from "./guide-site.js";
import { ENVIRONMENT, type Result, type Server } from "../../kit/sites/machines.js";

export const ANSIBLE = "/usr/bin/ansible-playbook";

/** The machines have no sudo, and most facts only take time. */
const PLAY = inClone(blocks("SIDECAR", "Ansible", "yaml").join("")).replace(
  "become: true",
  'gather_subset: ["!all", "!min", network]',
);

interface Run {
  readonly group: readonly Server[];
  /** `ssh` cannot reach these. */
  readonly off?: readonly Server[];
  readonly limit?: Server;
  readonly strategy?: string;
  readonly variables?: object;
}

export async function runTasks(folder: string, run: Run): Promise<Result> {
  const { group, off = [], limit, strategy = "linear", variables = {} } = run;
  const entries = group
    .filter((server) => !off.includes(server))
    .map((server) => `${server.address}) exec ${server.remoteShell} "\${@: -1}" ;;`);
  const ssh = `#!/bin/bash\ncase \${@: -2:1} in\n${entries.join("\n")}\nesac\nexit 255\n`;
  writeFileSync(join(folder, "ssh"), ssh, { mode: 0o755 });
  writeFileSync(join(folder, "hosts"), `[tomcats]\n${group.map((it) => it.address).join("\n")}`);
  writeFileSync(join(folder, "variables.json"), JSON.stringify(variables));
  writeFileSync(join(folder, "play.yml"), PLAY);
  const env = {
    ...ENVIRONMENT,
    HOME: folder,
    ANSIBLE_SSH_EXECUTABLE: join(folder, "ssh"),
    ANSIBLE_PIPELINING: "1",
    ANSIBLE_SSH_TRANSFER_METHOD: "piped",
    ANSIBLE_STRATEGY: strategy,
    ANSIBLE_PYTHON_INTERPRETER: "/usr/bin/python3",
  };
  // Ansible refuses the non-blocking pipes of Node.
  const command = `${ANSIBLE} -vvv -i hosts -e @variables.json play.yml ${limit ? `--limit ${limit.address}` : ""}`;
  const script = `set -o pipefail; ${command} </dev/null 2>&1 | cat`;
  const program = new Program("bash", ["-c", script], { env, cwd: folder });
  const code = Number(await program.exited);
  expect(program.output, "the token, plain and in base64").not.toMatch(/smjoin1\.|c21qb2luMS/);
  const lines = program.output.split("\n");
  const output = lines.filter((line) => /^(TASK|fatal|failed|ERROR|[\d.]+ +:| +"msg":)/.test(line));
  return { code, output: output.join("\n") };
}
