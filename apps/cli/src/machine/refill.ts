/** `session-mesh refill`: sets a damaged storage aside, so that the peers fill a new one. */
import { once } from "node:events";
import { existsSync, mkdirSync, readdirSync, renameSync } from "node:fs";
import { connect } from "node:net";
import { basename, join, resolve } from "node:path";
import {
  addressesToCheck,
  type Config,
  isSameAddress,
  loadConfig,
  meshOptions,
} from "@session-mesh/sidecar";
import { runCommand } from "session-mesh/command";
import { checkPaths, hostPort, withoutSecrets } from "session-mesh/internal";
import { say } from "../host/changes.js";
import { CONFIG_FILE } from "../host/layout.js";
import { setupError } from "../host/setup-error.js";
import { query, requireRoot, run } from "../host/system.js";
import { readUnit, UNIT } from "../host/unit.js";

/** How long the command waits for another machine, and then for the cluster to be well. */
const PEER_WAIT_MS = 2_000;
const WELL_SECONDS = 60;

/** Deletes nothing: the files stay in a folder within the storage, which may be a mount point. */
export async function refill(flags: { config?: string; alone?: boolean }): Promise<void> {
  const file = resolve(flags.config ?? CONFIG_FILE);
  if (file === CONFIG_FILE) requireRoot("refill");
  const unit = file === CONFIG_FILE ? readUnit() : undefined;
  const { config } = loadConfig({ file, environment: unit?.environment ?? process.env, flags: {} });
  if (!config.storage) throw setupError("SM_REFILL_NO_STORAGE", { file });
  const { dataDir } = config.storage;
  if (!flags.alone && !(await hasPeer(config))) throw setupError("SM_REFILL_ALONE", {});
  if (unit) run("systemctl", "stop", UNIT);
  if (await isLocked(dataDir)) throw setupError("SM_REFILL_RUNNING", { place: dataDir });
  setAside(dataDir);
  if (!unit) return say("Start the sidecar. It fetches the sessions from the other machines.");
  query("systemctl", "reset-failed", UNIT);
  if (query("systemctl", "start", UNIT) === undefined) throw setupError("SM_SETUP_START", {});
  say(`Started ${UNIT}, which fetches the sessions from the other machines.\n`);
  process.exitCode = await runCommand([
    "status",
    ...(flags.alone ? [] : [`--wait=${WELL_SECONDS}`]),
  ]);
}

function setAside(dataDir: string): void {
  const names = existsSync(dataDir) ? readdirSync(dataDir) : [];
  const files = names.filter((name) => name.startsWith("sessions."));
  if (files.length === 0) return say(`${withoutSecrets(dataDir)} holds no sessions.`);
  const aside = join(dataDir, `aside-${new Date().toISOString().replace(/[-:.]/g, "")}`);
  mkdirSync(aside, { mode: 0o700 });
  for (const name of files) renameSync(join(dataDir, name), join(aside, name));
  say(
    `Moved the stored sessions to ${join(withoutSecrets(dataDir), basename(aside))}. Delete that folder when the cluster is well.`,
  );
}

async function hasPeer(config: Config): Promise<boolean> {
  // Listen on a free port, because the sidecar may be running on its own.
  const listen = { ...config.listen, port: 0 };
  const asked = { ...config, listen, storage: undefined, seeds: addressesToCheck(config, say) };
  const options = await meshOptions(asked, () => {});
  const checks = await checkPaths(options, PEER_WAIT_MS);
  const own = config.advertise ?? hostPort(config.listen.host, config.listen.port);
  const others = checks.filter(({ seed }) => !isSameAddress(seed, own));
  return others.some(({ result }) => result !== "unreachable" && result !== "refused");
}

/** A node listens on this socket while it has the storage open. */
async function isLocked(dataDir: string): Promise<boolean> {
  const socket = connect(join(dataDir, "lock"));
  const isAnswered = await once(socket, "connect").then(Boolean, () => false);
  socket.destroy();
  return isAnswered;
}
