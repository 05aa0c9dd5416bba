/**
 * `init` and `join`. Both check everything before they write, and write only what is missing, so a
 * second run changes nothing and completes a first one that was interrupted.
 */
import { randomBytes } from "node:crypto";
import { existsSync, rmSync } from "node:fs";
import { isIP } from "node:net";
import { hostname } from "node:os";
import {
  type Config,
  isLoopbackAddress,
  isLoopbackHost,
  loadConfig,
  machinesFileOf,
  readSecretFile,
  requireLmdb,
} from "@session-mesh/sidecar";
import { areCompatible, checkPaths, hostPort, type PathCheck } from "session-mesh/internal";
import { errorMessage } from "../errors.js";
import { chooseAddress, requireFreePort } from "./address.js";
import { Changes, say } from "../host/changes.js";
import { configText, type MachineSettings } from "./config-text.js";
import { isTokenRedirected, readToken } from "./input.js";
import * as layout from "../host/layout.js";
import { disableService, prepareUser, startService } from "./service.js";
import { SetupError, setupError } from "../host/setup-error.js";
import { requireRoot } from "../host/system.js";
import { encodeToken, type Token } from "./token.js";
import { asReported, linesOf } from "./tomcat-keys.js";

/** The flags of both verbs. */
export interface MachineFlags {
  readonly address?: string;
  readonly port?: number;
  readonly redisPort?: number;
  readonly adminPort?: number;
  readonly start: boolean;
}

const ROOT_ONLY = { uid: 0, gid: 0, mode: 0o600 };
const HOST_NAME_LENGTH_MAX = 48;

const newKey = (): string => randomBytes(32).toString("hex");

/** How long `init --from-token` looks for a machine of the lost cluster. */
const SURVIVOR_WAIT_MS = 1_000;

/** The first machine: makes the cluster's keys, or takes those of a lost cluster from its token. */
export async function init(flags: MachineFlags & { readonly fromToken?: boolean }): Promise<void> {
  requireRoot("init");
  const lost = flags.fromToken || isTokenRedirected() ? await readToken() : undefined;
  if (lost) refuseOtherKeys(lost);
  const keys = { cluster: "default", secrets: [newKey()], idKey: newKey(), tomcatKeys: [newKey()] };
  const cluster: Token = { ...(lost ?? keys), seeds: [] };
  const settings = existsSync(layout.CONFIG_FILE) ? undefined : await choose(flags, cluster);
  if (settings && lost) await refuseSurvivors(settings, lost);
  const { config, token } = await setUp(cluster, settings, flags);
  say(
    `\nOpen TCP port ${config.listen.port} between the machines. On each other one, run as root:\n`,
  );
  say("  session-mesh join < join-token\n");
  say(`with a copy of ${layout.TOKEN_FILE}.`);
  if (process.stdout.isTTY)
    say(`Or run \`session-mesh join\` there, and paste this token:\n\n${token}\n`);
  say("The token grants full access to all sessions. Keep it as secret as a root password.");
  say(
    lost
      ? "\nJoin with this new token. `session-mesh restore FILE` brings the sessions of a backup back."
      : "Keep a copy off these machines: a backup cannot be restored without it.",
  );
}

/** A further machine: takes the cluster's keys from the token on standard input. */
export async function join(flags: MachineFlags & { readonly wait: number }): Promise<void> {
  requireRoot("join");
  const token = await readToken();
  refuseOtherKeys(token);
  const settings = existsSync(layout.CONFIG_FILE) ? undefined : await choose(flags, token);
  if (settings) await checkNetwork(settings, token, flags.wait * 1_000);
  await setUp(token, settings, flags);
  const file = layout.TOMCAT_KEY_FILE;
  if (!areCompatible(asReported(linesOf(file)), asReported(token.tomcatKeys)))
    say(`Warning: ${errorMessage("SM_SETUP_TOKEN_KEYS", { file })}`);
  say("\n`session-mesh status` shows the cluster. Delete your copy of the token.");
}

/** Follows `leave`, which may have meant another sidecar of this machine. */
export function disableIfRetired(log: (line: string) => void): void {
  if (process.getuid?.() !== 0 || !existsSync(layout.CONFIG_FILE)) return;
  if (machinesFileOf(readMachineConfig(), log)?.hasLeft && disableService())
    log(`Stopped and disabled ${layout.SERVICE}.service.`);
}

/** The machine's configuration as the service reads it, without the variables of this shell. */
export function readMachineConfig(): Config {
  if (!existsSync(layout.CONFIG_FILE))
    throw setupError("SM_SETUP_MISSING", { file: layout.CONFIG_FILE });
  return loadConfig({ file: layout.CONFIG_FILE, environment: {}, flags: {} }).config;
}

async function choose(flags: MachineFlags, { cluster, seeds }: Token): Promise<MachineSettings> {
  const { port = 7_946, redisPort = 6_379, adminPort = 9_464 } = flags;
  await requireLmdb();
  const host = await chooseAddress(flags.address, seeds);
  await requireFreePort(host, port, "--port");
  await requireFreePort("127.0.0.1", redisPort, "--redis-port");
  await requireFreePort("127.0.0.1", adminPort, "--admin-port");
  // Cloned machines share a host name.
  const node = `${hostname().slice(0, HOST_NAME_LENGTH_MAX)}-${randomBytes(2).toString("hex")}`;
  const others = seeds.filter((seed) => seed !== hostPort(host, port));
  return { node, cluster, host, port, redisPort, adminPort, seeds: others };
}

function refuseOtherKeys({ cluster, secrets, idKey, tomcatKeys }: Token): void {
  const refuse = (file: string): never => {
    throw setupError("SM_SETUP_OTHER_CLUSTER", { file });
  };
  const expected = [
    [layout.SECRET_FILE, secrets, readSecretFile],
    [layout.ID_KEY_FILE, [idKey], readSecretFile],
    [layout.TOMCAT_KEY_FILE, tomcatKeys, linesOf],
  ] as const;
  for (const [file, keys, read] of expected) {
    if (existsSync(file) && !read(file).some((key) => keys.includes(key))) refuse(file);
  }
  if (!existsSync(layout.CONFIG_FILE)) return;
  const config = readMachineConfig();
  const sharesSecret = [config.secret ?? []].flat().some((secret) => secrets.includes(secret));
  if (!sharesSecret || config.idKey !== idKey || config.cluster !== cluster)
    refuse(layout.CONFIG_FILE);
}

/** A second cluster with the same keys would run beside the first, and never meet it. */
async function refuseSurvivors({ host, port }: MachineSettings, token: Token): Promise<void> {
  const seeds = token.seeds.filter((seed) => seed !== hostPort(host, port));
  if (seeds.length === 0) return;
  const options = { listen: { host, port }, seeds, cluster: token.cluster, secret: token.secrets };
  const checks = await checkPaths(options, SURVIVOR_WAIT_MS);
  const survivor = checks.find(({ result }) => result !== "unreachable" && result !== "refused");
  if (survivor) throw setupError("SM_SETUP_NOT_LOST", { seed: survivor.seed.replace("ws://", "") });
}

/** One seed is enough, since the cluster may have lost the others. */
async function checkNetwork(
  settings: MachineSettings,
  token: Token,
  waitMs: number,
): Promise<void> {
  const { host, port, seeds, cluster } = settings;
  if (seeds.length === 0)
    return say("The token names only this machine: the network is not checked.");
  if (isLoopbackHost(host) && !seeds.every(isLoopbackAddress)) {
    throw setupError("SM_SETUP_LOOPBACK", { host });
  }
  const own = hostPort(host, port);
  const options = { listen: { host, port }, seeds, cluster, secret: token.secrets };
  const checks = await checkPaths(options, waitMs);
  const reached = checks.filter(({ result }) => result !== "unreachable");
  const lines = checks.map((check) => describe(check, own));
  if (reached.length === 0) lines.push(errorMessage("SM_SETUP_NONE_REACHED", {}));
  if (reached.length === 0 || reached.some(({ result }) => result !== "ok")) {
    throw new SetupError(lines.join("\n"));
  }
  for (const line of lines) say(line);
}

function describe(check: PathCheck, own: string): string {
  const seed = check.seed.replace("ws://", "");
  const portOf = (address: string): string => /:(\d+)(\/|$)/.exec(address)?.[1] ?? "";
  switch (check.result) {
    case "ok":
      return `${seed} and this machine (${own}) reach each other, and their clocks agree.`;
    case "unreachable":
      return errorMessage("SM_SETUP_UNREACHABLE", { ...check, seed, port: portOf(seed) });
    case "no-way-back":
      return errorMessage("SM_SETUP_NO_WAY_BACK", { ...check, seed, own, port: portOf(own) });
    case "refused":
      return errorMessage("SM_SETUP_REFUSED", { ...check, seed });
    case "clock": {
      const seconds = Math.round(Math.abs(check.aheadMs) / 1_000);
      const direction = check.aheadMs > 0 ? "behind" : "ahead of";
      return errorMessage("SM_SETUP_CLOCK", { seed, seconds, direction });
    }
  }
}

/** Without `settings`, the machine already has its configuration and the keys that it names. */
async function setUp(
  cluster: Token,
  settings: MachineSettings | undefined,
  flags: MachineFlags,
): Promise<{ config: Config; token: string }> {
  if (!settings) checkExisting(readMachineConfig(), flags);
  const changes = new Changes();
  const account = prepareUser(changes);
  const forService = { uid: 0, gid: account.gid, mode: 0o640 };
  changes.folder(layout.KEY_FOLDER, { ...forService, mode: 0o750 });
  changes.folder(layout.STATE_FOLDER, { ...account, mode: 0o700 });
  changes.folder(`${layout.STATE_FOLDER}/control`, { ...account, mode: 0o700 });
  changes.create(layout.TOMCAT_KEY_FILE, `${cluster.tomcatKeys.join("\n")}\n`, ROOT_ONLY);
  if (settings) {
    changes.create(layout.SECRET_FILE, `${cluster.secrets.join("\n")}\n`, forService);
    changes.create(layout.ID_KEY_FILE, `${cluster.idKey}\n`, forService);
    changes.create(layout.PASSWORD_FILE, `${newKey()}\n`, forService);
    changes.create(layout.CONFIG_FILE, configText(settings), forService);
  }
  const config = readMachineConfig();
  const list = machinesFileOf(config, say);
  if (list?.hasLeft) {
    rmSync(list.path);
    changes.made(`Removed ${list.path}, because this machine had left the cluster`);
  }
  const token = encodeToken(tokenOf(config));
  changes.write(layout.TOKEN_FILE, `${token}\n`, ROOT_ONLY);
  if (flags.start) await startService(config, changes);
  changes.sayIfNone();
  return { config, token };
}

/** A flag that contradicts the file would otherwise be ignored without a word. */
function checkExisting({ listen, redis, admin, secret, idKey }: Config, flags: MachineFlags): void {
  const file = layout.CONFIG_FILE;
  if (secret === undefined || idKey === undefined || listen.port === 0) {
    throw setupError("SM_SETUP_NO_CLUSTER", { file });
  }
  const redisPorts = redis.listen.flatMap((place) => ("port" in place ? [place.port] : []));
  const contradicts = {
    "--address": isIP(flags.address ?? "") !== 0 && flags.address !== listen.host,
    "--port": (flags.port ?? listen.port) !== listen.port,
    "--redis-port": flags.redisPort !== undefined && !redisPorts.includes(flags.redisPort),
    "--admin-port": (flags.adminPort ?? admin?.port) !== admin?.port,
  };
  for (const [flag, isOther] of Object.entries(contradicts)) {
    if (isOther) throw setupError("SM_SETUP_CONFIGURED", { file, flag });
  }
}

/** Each machine has a token, so a machine can join after the first one is lost. */
function tokenOf({ cluster, secret = [], idKey = "", listen, advertise, seeds }: Config): Token {
  const own = advertise ?? hostPort(listen.host, listen.port);
  const tomcatKeys = linesOf(layout.TOMCAT_KEY_FILE);
  if (tomcatKeys.length === 0)
    throw setupError("SM_SETUP_TOMCAT_KEY", { file: layout.TOMCAT_KEY_FILE });
  const secrets = [secret].flat().filter((each) => !each.includes("\r"));
  return { cluster, secrets, idKey, tomcatKeys, seeds: [...new Set([own, ...seeds])] };
}
