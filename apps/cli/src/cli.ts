/**
 * The sidecar's binary, and the exit codes of its errors. 78 means a wrong configuration or damaged
 * storage, which no restart repairs. Every other failure is 1.
 */
import { existsSync } from "node:fs";
import { ConfigError, userInSealed } from "@session-mesh/sidecar";
import { TomcatJarError } from "@session-mesh/tomcat";
import { MeshError } from "session-mesh";
import { runCommand } from "session-mesh/command";
import { repairVariables } from "session-mesh/internal";
import { sidecarHandlers } from "./commands/handlers.js";
import { TABLE } from "./commands/table.js";
import { examine } from "./doctor/examine.js";
import { errorMessage } from "./errors.js";
import { CONFIG_FILE } from "./host/layout.js";
import { SetupError } from "./host/setup-error.js";
import { disableIfRetired } from "./machine/machine.js";
import { machineKeys } from "./machine/tomcat-keys.js";
import { STEP_VARIABLE } from "./site/stage.js";
import { clusterStateOf, servedOnlyBy } from "./tomcat/clearance/servers.js";

/** `EX_CONFIG` of sysexits.h. */
const WRONG_CONFIGURATION = 78;

const log = (line: string): void => {
  process.stderr.write(`${line}\n`);
};

// If the log's disk is full or its reader has gone, lines are lost, but the process goes on.
for (const stream of [process.stdout, process.stderr]) stream.on("error", () => {});

await run(process.argv.slice(2)).catch(fail);

async function run(args: readonly string[]): Promise<void> {
  const step = process.env[STEP_VARIABLE];
  if (step) return (await import("./site/steps/steps.js")).runStep(step);
  for (const line of repairVariables(process)) log(`session-mesh: ${line}`);
  let keys: string[] | undefined;
  process.exitCode = await runCommand(args, {
    handlers: sidecarHandlers(log),
    table: TABLE,
    usualFile: existsSync(CONFIG_FILE) ? CONFIG_FILE : undefined,
    examine: (file) => examine(file, log),
    unseal: (login) => userInSealed(login, (keys ??= machineKeys())),
    statusJson: (cluster) => ({
      servedOnlyHere: servedOnlyBy(clusterStateOf(cluster), cluster.node),
    }),
  });
  if (args[0] === "leave" && process.exitCode === 0) disableIfRetired(log);
}

function fail(error: unknown): void {
  if (error instanceof ConfigError) {
    for (const problem of error.problems) log(`session-mesh: ${problem}`);
    process.exitCode = WRONG_CONFIGURATION;
    return;
  }
  log(describe(error as Error));
  const isLasting =
    error instanceof MeshError && (error.code === "option" || error.id === "SM_STORAGE_UNKNOWN");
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
