/**
 * The verbs of the binary `session-mesh`, and its exit codes.
 *
 * It uses commander, which derives a verb's help from its flags and has no dependencies. `serve`
 * exits with 0 or 1 as P7 describes. Exit code 78 means a wrong configuration or damaged storage,
 * which no restart mends. Every other failure is 1.
 */
import { existsSync } from "node:fs";
import { TomcatJarError } from "@session-mesh/tomcat";
import { Command, CommanderError, Option } from "commander";
import { MeshError } from "session-mesh";
import { runCommand, VERBS } from "session-mesh/command";
import { errorMessage, logLine, mendVariables, VERSION } from "session-mesh/internal";
import { CONFIG_KEYS } from "../config/keys.js";
import { loadConfig } from "../config/load.js";
import { ConfigError, configError } from "../config/config-error.js";
import { openFilesWarning, readLimits } from "../daemon/open-files.js";
import { becomeUser } from "../daemon/run-as.js";
import { serve } from "../daemon/serve.js";
import { examine } from "../doctor/examine.js";
import { CONFIG_FILE } from "../host/layout.js";
import { disableIfRetired } from "../machine/machine.js";
import { SetupError } from "../host/setup-error.js";
import { setupVerbs } from "./verbs.js";
import { isReadable } from "../host/system.js";
import { ignoreReloadSignals } from "../daemon/signals.js";
import { tomcatJarVerb } from "../tomcat/tomcat-jar.js";
import { transferVerbs } from "../transfer/verbs.js";

/** `EX_CONFIG` of sysexits.h. */
const WRONG_CONFIGURATION = 78;

const log = (line: string): void => {
  process.stderr.write(`${line}\n`);
};

// If the log's disk is full or its reader has gone, lines are lost, but the process goes on.
for (const stream of [process.stdout, process.stderr]) stream.on("error", () => {});

for (const line of mendVariables(process)) log(`session-mesh: ${line}`);

const program = new Command("session-mesh").description(
  "Shares HTTP sessions between app servers in any language, without a session server",
);
program.version(VERSION, "-v, --version", "prints the version");
for (const verb of setupVerbs()) program.addCommand(verb);
program.exitOverride().addCommand(serveVerb()).addCommand(tomcatJarVerb(log).exitOverride());
for (const verb of transferVerbs(log)) program.addCommand(verb.exitOverride());
for (const [name, { summary }] of VERBS) program.command(name).description(summary);
const given = process.argv.slice(2);
const args = given[0] === "help" ? [...given.slice(1), "--help"] : given;
if (args[0] === "doctor" && existsSync(CONFIG_FILE))
  process.env["SESSION_MESH_CONFIG"] ??= CONFIG_FILE;
await (VERBS.has(args[0] ?? "") ? operate() : program.parseAsync()).catch(fail);

/** The verbs that the library has too. */
async function operate(): Promise<void> {
  process.exitCode = await runCommand(args, (file) => examine(file, log));
  if (args[0] === "leave" && process.exitCode === 0) disableIfRetired(log);
}

function serveVerb(): Command {
  const verb = new Command("serve").description(
    "runs a node that speaks the Redis protocol, until SIGTERM",
  );
  const file = new Option("-c, --config <file>", "JSON file; variables and flags override it");
  verb.addOption(file.env("SESSION_MESH_CONFIG"));
  for (const { name, variable, description, isSecret } of CONFIG_KEYS) {
    const option = new Option(`--${name} <value>`, `${description} [${variable}]`);
    option.argParser((text: string, earlier: string | undefined) => {
      if (isSecret) refuseSecret(name, variable);
      if (earlier !== undefined) refuseSecond(name, [earlier, text]);
      return text;
    });
    verb.addOption(option.hideHelp(isSecret || name.startsWith("limits.")));
  }
  verb.exitOverride();
  return verb.action(async ({ config: path, ...flags }: Record<string, string>) => {
    ignoreReloadSignals(log);
    const { config, warnings } = loadConfig({
      file: path ?? machineFile(flags),
      environment: process.env,
      flags,
    });
    const files = openFilesWarning(
      config.redis.clientsMax,
      readLimits(),
      config.memcached?.clientsMax,
    );
    for (const warning of [...warnings, ...(files === undefined ? [] : [files])]) {
      log(`session-mesh: ${warning}`);
    }
    if (config.runAs !== undefined) becomeUser(config.runAs);
    const places = await serve(config, log);
    process.stdout.write(`${JSON.stringify(places)}\n`);
  });
}

/** The file of `init`, unless this sidecar is configured by flags or variables, or may not read it. */
function machineFile(flags: object): string | undefined {
  if (!existsSync(CONFIG_FILE)) return undefined;
  const isConfigured =
    Object.keys(flags).length > 0 || CONFIG_KEYS.some(({ variable }) => variable in process.env);
  if (!isConfigured && isReadable(CONFIG_FILE)) return CONFIG_FILE;
  const reason = isConfigured ? "flags or variables are set" : "this user cannot read it";
  log(`session-mesh: ${logLine("SM_MACHINE_CONFIG_UNUSED", { file: CONFIG_FILE, reason })}`);
  return undefined;
}

/** Refuses a flag that is given twice, because the first value would be ignored silently. */
function refuseSecond(name: string, texts: readonly string[]): never {
  throw configError("SM_CONFIG_FLAG_TWICE", { key: name, list: texts.join(",") });
}

function refuseSecret(name: string, variable: string): never {
  throw configError("SM_CONFIG_SECRET_FLAG", { key: name, variable });
}

function fail(error: unknown): void {
  if (error instanceof ConfigError) {
    for (const problem of error.problems) log(`session-mesh: ${problem}`);
    process.exitCode = WRONG_CONFIGURATION;
    return;
  }
  // Commander has already printed its help or its error.
  if (error instanceof CommanderError) {
    process.exitCode =
      error.exitCode === 0 || error.code === "commander.help" ? 0 : WRONG_CONFIGURATION;
    return;
  }
  log(describe(error as Error));
  const isLasting =
    error instanceof MeshError &&
    (error.code === "option" || error.message.includes("SM_STORAGE_UNKNOWN"));
  process.exitCode = isLasting ? WRONG_CONFIGURATION : 1;
}

/** Only a bug gets a stack trace. */
function describe(error: Error): string {
  if (error instanceof MeshError) return error.message;
  if (error instanceof SetupError || error instanceof TomcatJarError) {
    return error.message.replace(/^/gm, "session-mesh: ");
  }
  if (!("syscall" in error)) return `session-mesh: ${String(error.stack)}`;
  return `session-mesh: ${errorMessage("SM_SETUP_SYSTEM", { reason: error.message })}`;
}
