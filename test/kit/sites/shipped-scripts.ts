/** What it takes to run the site commands and the files of deploy/ as the guides call them. */
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { ROOT } from "../sources.js";

/** Where the .deb and the .rpm put them. */
export const INSTALLED = "/usr/lib/session-mesh/deploy";

export const inClone = (text: string): string => text.replaceAll(INSTALLED, join(ROOT, "deploy"));

/**
 * A substitute for ssh ignores the login that runs nothing, so its site gets only a local lock. It
 * also ignores the long lines of `Host.ask`. test/systems/rollout tries both with a real sshd.
 */
const PRELUDES: Readonly<Record<string, string>> = {
  ssh: '[ "$1 $2" != "-v -N" ] && [ $((${#2} + ${#3})) -lt 100000 ] || exit 0',
};

/** Writes shell scripts that stand in for programs, and returns a PATH that finds them first. */
export function writeTools(folder: string, tools: Readonly<Record<string, string>>): string {
  mkdirSync(folder, { recursive: true });
  for (const [name, script] of Object.entries(tools))
    writeFileSync(join(folder, name), `#!/bin/sh\n${PRELUDES[name] ?? ""}\n${script}\n`, {
      mode: 0o755,
    });
  return `${folder}:/usr/sbin:/usr/bin:/sbin:/bin`;
}

/** Makes the command's pauses call the program `sleep`, so that a test can see and shorten them. */
const SLEEP_BY_TOOL = `
import { spawn } from "node:child_process";
import { once } from "node:events";
import { syncBuiltinESMExports } from "node:module";
import timers from "node:timers/promises";
const real = timers.setTimeout;
timers.setTimeout = async (ms, ...rest) => {
  if (ms % 1000 !== 0) return real(ms, ...rest);
  const options = { stdio: ["ignore", "inherit", "inherit"] };
  const [code] = await once(spawn("sleep", [String(ms / 1000)], options), "exit");
  if (code === null) await real(1000);
};
syncBuiltinESMExports();`;

/** The variable with which `session-mesh` pauses by the `sleep` in its PATH. */
export const TOOL_PAUSES = {
  NODE_OPTIONS: `--import=data:text/javascript,${encodeURIComponent(SLEEP_BY_TOOL)}`,
};

/**
 * A script that runs the built `session-mesh`, or that in `main`, on a machine with this site file.
 * It needs root, to give that one process another /etc, and the local locks of its folder.
 */
export function siteCommand(
  folder: string,
  siteFile: string,
  main: string = join(ROOT, "apps/cli/dist/main.js"),
): string {
  mkdirSync(join(folder, "etc/session-mesh"), { recursive: true });
  writeFileSync(join(folder, "etc/session-mesh/site.conf"), siteFile);
  mkdirSync(join(folder, "locks"), { recursive: true });
  const locks = "/dev/shm/session-mesh-locks";
  const mount = `mount -t overlay overlay -o "lowerdir=${folder}/etc:/etc" /etc &&
    mkdir -p -m 1777 ${locks} && mount --bind "${folder}/locks" ${locks}`;
  // The machine has no sidecar, and must not find those of other tests.
  return `export SESSION_MESH_CONTROL_DIR='${folder}/control'
    exec unshare -m sh -c '${mount} && exec "$@"' sh '${process.execPath}' '${main}' "$@"`;
}

/** The arguments with which util-linux's `script` runs a command at a terminal. */
export const atTerminal = (command: string): string[] => ["-qec", `exec ${command}`, "/dev/null"];
