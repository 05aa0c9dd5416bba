/** `session-mesh roll` from the tarball, on a machine without a sidecar. */
import { createServer } from "node:http";
import { expect, test } from "vitest";
import { listen, Program, tempFolder } from "../../kit/index.js";
import { copyPackages } from "../../kit/sites/machines.js";
import { writeTools } from "../../kit/sites/shipped-scripts.js";

test("a roll survives a command that overwrites and removes its package", async () => {
  const cwd = tempFolder();
  copyPackages(cwd, ".tar.gz");
  const hosts = await Promise.all(
    [1, 2].map(async () => new URL(await listen(createServer((_, it) => it.end()))).host),
  );
  const PATH = writeTools(cwd, {
    ssh: 'echo "$2"; [ ! -d home ] || { find home -name "*.js" -exec truncate -s 0 {} +; rm -r home; }',
  });
  const flags = `--hosts '${hosts.join(" ")}' --page / --pause 0`;
  const script = `mkdir home; tar -xf *.tar.gz -C home --strip-components=1
    home/bin/session-mesh roll ${flags} compose --env-file none up`;
  const program = new Program("sh", ["-ec", script], { cwd, env: { PATH } });
  expect([await program.exited, program.output]).toEqual([
    0,
    hosts.map((host) => `${host}: compose --env-file none up\n`).join(""),
  ]);
});
