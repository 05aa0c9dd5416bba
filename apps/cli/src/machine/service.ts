/** The service: its user, its systemd unit, and its start. */
import { spawnSync } from "node:child_process";
import { existsSync, readFileSync, realpathSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import type { Config } from "@session-mesh/sidecar";
import { hostPort } from "session-mesh/internal";
import { type Changes, say } from "../host/changes.js";
import { CONFIG_FILE, SERVICE, STATE_FOLDER } from "../host/layout.js";
import { setupError } from "../host/setup-error.js";
import { type Account, findAccount, hasSystemd, query, run } from "../host/system.js";
import { UNIT } from "../host/unit.js";

const OWN_UNIT = `/etc/systemd/system/${UNIT}`;
const PACKAGED_UNIT = `/usr/lib/systemd/system/${UNIT}`;
const PACKAGED_COMMAND = "/usr/bin/session-mesh";

/** How long a start is watched. A node that loads many sessions needs longer, which is no error. */
const START_MS = 20_000;

const HERE = dirname(fileURLToPath(import.meta.url));

/** Where the unit's template is in a package, and in a clone. */
const UNIT_TEMPLATES = [join(HERE, UNIT), join(HERE, "../../../../deploy/systemd", UNIT)];

/** The words that run this program on a machine without Node on its path. */
function ownCommand(): string[] {
  const launcher = process.env["_SESSION_MESH_LAUNCHER"];
  return launcher ? [resolve(launcher)] : [process.execPath, realpathSync(process.argv[1] ?? "")];
}

/** Creates the service's user if it is missing, and checks that it can run this program. */
export function prepareUser(changes: Changes): Account {
  if (!findAccount(SERVICE)) {
    const home = ["--home-dir", STATE_FOLDER, "--no-create-home"];
    run("useradd", "--system", "--user-group", ...home, "--shell", "/usr/sbin/nologin", SERVICE);
    changes.made(`Created the user ${SERVICE}`);
  }
  const account = findAccount(SERVICE);
  if (!account) throw setupError("SM_SETUP_USER", { user: SERVICE });
  for (const path of [...ownCommand(), HERE]) {
    // The unit hides home directories and /tmp from the service.
    const isHidden = hasSystemd() && /^\/(home|root|tmp|var\/tmp)\//.test(path);
    const { status } = spawnSync("/bin/sh", ["-c", 'test -r "$0"', path], { ...account, cwd: "/" });
    if (isHidden || status !== 0) throw setupError("SM_SETUP_PROGRAM_HIDDEN", { path });
  }
  return account;
}

/** Starts the service now and at each boot where systemd runs. Elsewhere it prints the command. */
export async function startService(config: Config, changes: Changes): Promise<void> {
  if (!hasSystemd()) {
    if ((await probe(config)) === undefined) sayHowToStart();
    return;
  }
  if (!existsSync(OWN_UNIT) && !existsSync(PACKAGED_UNIT)) {
    changes.create(OWN_UNIT, unitText(), { uid: 0, gid: 0, mode: 0o644 });
    run("systemctl", "daemon-reload");
  }
  const is = (state: string): boolean => query("systemctl", `is-${state}`, UNIT) === state;
  if (is("enabled") && is("active")) return;
  run("systemctl", "enable", UNIT);
  if (query("systemctl", "start", UNIT) === undefined) throw setupError("SM_SETUP_START", {});
  changes.made(`Started ${UNIT}, and enabled it at boot`);
  const untilMs = performance.now() + START_MS;
  while (config.admin && (await probe(config)) !== 200) {
    if (query("systemctl", "is-active", UNIT) === undefined) throw setupError("SM_SETUP_START", {});
    if (performance.now() > untilMs) return say("It is not ready yet: see `session-mesh status`.");
    await delay(250);
  }
}

/** Returns false unless systemd runs the service. */
export function restartService(): boolean {
  if (!hasSystemd() || query("systemctl", "is-active", UNIT) !== "active") return false;
  run("systemctl", "restart", UNIT);
  return true;
}

/** After `leave`, the service would fail at every boot. Returns whether it was disabled. */
export function disableService(): boolean {
  return hasSystemd() && query("systemctl", "disable", "--now", UNIT) !== undefined;
}

function sayHowToStart(): void {
  const words = ownCommand().map((word) =>
    /^[\w/.@+-]+$/.test(word) ? word : `'${word.replaceAll("'", String.raw`'\''`)}'`,
  );
  say("\nsystemd does not run here. Start the sidecar as root, or from your supervisor:\n");
  say(`  ${words.join(" ")} serve --config ${CONFIG_FILE}`);
}

function unitText(): string {
  const template = readFileSync(UNIT_TEMPLATES.find(existsSync) ?? UNIT, "utf8");
  // systemd.syntax(7) quotes as JSON does, and `%` begins a specifier.
  const words = ownCommand().map((word) =>
    /^[\w/.@+-]+$/.test(word) ? word : JSON.stringify(word).replaceAll("%", "%%"),
  );
  return template.replace(PACKAGED_COMMAND, () => words.join(" "));
}

/** The status of `/readyz`; undefined if nothing answers. */
async function probe({ admin }: Config): Promise<number | undefined> {
  if (!admin) return undefined;
  const [token] = [admin.token ?? []].flat();
  const response = await fetch(`http://${hostPort(admin.host, admin.port)}/readyz`, {
    method: "HEAD",
    headers: token ? { authorization: `Bearer ${token}` } : {},
    signal: AbortSignal.timeout(2_000),
  }).catch(() => undefined);
  return response?.status;
}
