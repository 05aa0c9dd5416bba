/**
 * The sidecar's part of `doctor`. It runs its checks as the service's user, with the same rights.
 */
import { accessSync, constants, existsSync, realpathSync } from "node:fs";
import { dirname, resolve } from "node:path";
import {
  addressesToCheck,
  becomeUser,
  type Config,
  ConfigError,
  guessablePasswordProblems,
  loadConfig,
  machinesFileOf,
  meshOptions,
  tomcatFactsOf,
} from "@session-mesh/sidecar";
import type { Check, DoctorTarget } from "session-mesh/command";
import { beginLine, findLocalNodes, hostPort } from "session-mesh/internal";
import { errorMessage } from "../errors.js";
import { isPortOfOtherUser, listenProblem } from "../machine/address.js";
import { CONFIG_FILE } from "../host/layout.js";
import { isReadable, requireRoot } from "../host/system.js";
import { findBases } from "../tomcat/local/find.js";
import { findOverrides } from "../tomcat/local/overrides.js";
import { runningTomcats } from "../tomcat/local/processes.js";
import { reviewTomcats } from "../tomcat/install/review.js";
import { realOf } from "../tomcat/local/running-tomcat.js";
import { sharedLoginChecks } from "../tomcat/shared-logins.js";
import { readUnit, type Unit, UNIT } from "../host/unit.js";
import { checksOfTomcats } from "./application-checks.js";
import { memoryChecks } from "./memory.js";

const ok = (text: string): Check => ({ result: "ok", text });
const failed = (text: string): Check => ({ result: "failed", text });

/** Reads a configuration. If root calls it, the process becomes the service's user for good. */
export async function examine(
  file: string | undefined,
  log: (line: string) => void,
): Promise<DoctorTarget> {
  const isService = file !== undefined && resolve(file) === CONFIG_FILE;
  const unit = isService ? readUnit() : undefined;
  if (isService && existsSync(file) && !isReadable(file)) requireRoot("doctor");
  const environment = unit?.environment ?? process.env;
  const { config, warnings } = loadConfig({ file, environment, flags: {} });
  const user = process.getuid?.() === 0 ? unit?.user || config.runAs : undefined;
  // The service's user cannot read Tomcat's files.
  const tomcatChecks = isService ? reviewTomcats(await loadedJars()) : [];
  const sharedLogins = isService ? await sharedLoginChecks() : [];
  const tomcats = tomcatsHere(isService);
  const unshared = tomcats.flatMap(ownManagerChecks);
  if (user) becomeUser(user);
  // A sidecar that root starts reads its files first, but the service starts as its user.
  if (user && isService) requireReadable([file, ...keyFilesOf(config)], user);
  const guessable = guessablePasswordProblems("", config).map(beginLine);
  for (const warning of [...warnings, ...guessable]) log(`session-mesh: ${warning}`);
  machinesFileOf(config, () => {})?.refuseRetired();
  return {
    options: await meshOptions({ ...config, seeds: addressesToCheck(config, log) }, log),
    applications: checksOfTomcats(tomcats),
    checks: async (isRunning) => [
      ...(user ? [ok(`These checks ran as the user ${user}.`)] : []),
      ...memoryChecks(unit !== undefined),
      ...folderChecks(config, unit),
      ...(unit ? [...sandboxChecks(config, unit), ...unitChecks(unit)] : []),
      ...(await portChecks(config, isRunning || unit?.isActive === true)),
      ...tomcatChecks,
      ...sharedLogins,
      ...unshared,
    ],
  };
}

/** The versions of the jar that each running Tomcat has reported, by its CATALINA_BASE. */
async function loadedJars(): Promise<(base: string) => string[]> {
  // Without a report, the files are still compared.
  const { nodes } = await findLocalNodes().catch(() => ({ nodes: [] }));
  return (base) =>
    nodes.flatMap(({ report }) => {
      const its = tomcatFactsOf(report).filter(({ catalinaBase }) => realOf(catalinaBase) === base);
      return (report.applications ?? [])
        .filter(({ state }) => state === "serving")
        .filter(({ name, tomcat }) => its.some((it) => it.name === name && it.tomcat === tomcat))
        .map(({ jar }) => jar);
    });
}

/** Those that run, and for the machine's service also those that are only installed. */
function tomcatsHere(isService: boolean): string[] {
  try {
    const running = runningTomcats().map(({ base }) => realpathSync(base));
    return [...new Set([...running, ...(isService ? findBases() : [])])];
  } catch {
    // Only Linux has /proc. For the service, the review of the Tomcats reports the same error.
    return [];
  }
}

/** Such an application never reports. Tomcat's two admin applications are meant to stay local. */
function ownManagerChecks(base: string): Check[] {
  try {
    return findOverrides(base)
      .filter(({ kind, file }) => kind === "manager" && !/\/(host-)?manager[/.]/.test(file))
      .map(({ file }) => ({
        result: "warning",
        text: `${file} has a <Manager> of its own, so its sessions are shared with no other machine. Remove that element.`,
      }));
  } catch (error) {
    return [
      { result: "untested", text: `The applications in ${base}: ${(error as Error).message}` },
    ];
  }
}

/** Root has read this configuration, so a file that fails now has the wrong owner or mode. */
function requireReadable(files: readonly string[], user: string): void {
  const problems = files
    .filter((file) => !isReadable(file))
    .map((file) => errorMessage("SM_SETUP_UNREADABLE", { file, user }));
  if (problems.length > 0) throw new ConfigError(problems);
}

function keyFilesOf({ secretFile, idKeyFile, redis, admin, listen }: Config): string[] {
  const { keyFile, certFile, caFile } = listen.tls ?? {};
  const secrets = [secretFile, idKeyFile, redis.passwordFile, admin?.tokenFile];
  return [...secrets, keyFile, certFile, caFile].filter((file) => file !== undefined);
}

function unitChecks({ isActive, failure, refusal, program, startsAtBoot }: Unit): Check[] {
  if (refusal !== undefined) return [failed(`systemd cannot start ${UNIT}: ${refusal}`)];
  if (program !== undefined && !isReadable(program))
    return [failed(`The service cannot run ${program}. Install it again, or correct ExecStart.`)];
  if (isActive && !startsAtBoot)
    return [failed(`${UNIT} will not start after a reboot. Run \`systemctl enable ${UNIT}\`.`)];
  if (isActive) return [ok(`${UNIT} is running.`)];
  const start = `\`systemctl start ${UNIT}\``;
  if (failure === undefined)
    return [{ result: "untested", text: `${UNIT} is not running. Run ${start}.` }];
  return [failed(`${UNIT} has failed: ${failure} When that is corrected, run ${start}.`)];
}

function socketsOf({ redis, memcached }: Config): string[] {
  const places = [...redis.listen, ...(memcached?.listen ?? [])];
  return places.flatMap((place) => ("path" in place ? place.path : []));
}

/** The storage has a check of its own. */
function folderChecks(config: Config, unit: Unit | undefined): Check[] {
  const files = [config.peersFile ?? [], socketsOf(config)].flat();
  return [...new Set(files.map((file) => dirname(file)))].flatMap((folder) => {
    // The start creates these: systemd its runtime directory, and the sidecar its storage.
    const isCreated = unit
      ? folder === "/run/session-mesh"
      : `${config.storage?.dataDir}/`.startsWith(`${folder}/`);
    if (isCreated && !existsSync(folder)) return [];
    try {
      accessSync(folder, constants.W_OK | constants.X_OK);
      return [];
    } catch (error) {
      const { code } = error as NodeJS.ErrnoException;
      return failed(`Cannot write to ${folder} (${code}). Create it, or correct its owner.`);
    }
  });
}

function sandboxChecks(config: Config, unit: Unit): Check[] {
  const { storage, peersFile } = config;
  const paths = {
    read: keyFilesOf(config),
    write: [storage?.dataDir, peersFile, ...socketsOf(config)],
  };
  return (["read", "write"] as const).flatMap((access) =>
    paths[access].flatMap((path) => {
      const setting = path && unit.obstacle(resolve("/", path), access);
      const remedy = `Move it, or allow it with \`systemctl edit ${UNIT}\`.`;
      return setting
        ? failed(`${setting} does not let the service ${access} ${path}. ${remedy}`)
        : [];
    }),
  );
}

/** The file may have changed since a running sidecar read it, so its ports are checked too. */
async function portChecks(config: Config, isRunning: boolean): Promise<Check[]> {
  const { redis, memcached, admin } = config;
  const places = {
    redis: redis.listen,
    memcached: memcached?.listen ?? [],
    admin: admin ? [admin] : [],
  };
  const checks: Check[] = [];
  for (const [name, addresses] of Object.entries(places)) {
    for (const address of addresses) {
      if (!("port" in address) || address.port === 0) continue;
      const place = hostPort(address.host, address.port);
      const reason = await listenProblem(address.host, address.port);
      const mayBeOwn = reason === "EADDRINUSE" && !isPortOfOtherUser(address.port);
      if (mayBeOwn && isRunning) continue;
      // A node is recognized by its port for peers, which by default differs at each start.
      if (mayBeOwn && config.listen.port === 0 && (await runsSidecar())) {
        const text = `${place} is taken, perhaps by this sidecar. Set \`listen.port\` to have it checked while it runs.`;
        checks.push({ result: "warning", text });
        continue;
      }
      checks.push(
        reason === undefined
          ? ok(`The port of \`${name}\`, ${place}, is free.`)
          : failed(errorMessage("SM_SETUP_PORT_TAKEN", { name, place, reason })),
      );
    }
  }
  return checks;
}

async function runsSidecar(): Promise<boolean> {
  const { nodes } = await findLocalNodes();
  return nodes.some(({ report }) => report.applications);
}
