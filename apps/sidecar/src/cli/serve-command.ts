/** `session-mesh serve`: reads the configuration, and starts the daemon with it. */
import { existsSync } from "node:fs";
import type { Given } from "session-mesh/command";
import { logLine, processMemory, Variables, withoutSecrets } from "session-mesh/internal";
import { configError } from "../config/config-error.js";
import { CONFIG_KEYS } from "../config/keys.js";
import { loadConfig, settingsIn } from "../config/load.js";
import { memoryWarning } from "../daemon/memory.js";
import { openFilesWarning, readLimits } from "../daemon/open-files.js";
import { becomeUser } from "../daemon/run-as.js";
import { serve } from "../daemon/serve.js";
import { ignoreReloadSignals } from "../daemon/signals.js";
import { CONFIG_FILE } from "../host/layout.js";
import { isReadable } from "../host/system.js";

type Log = (line: string) => void;

export async function serveCommand(given: Given<"serve">, log: Log): Promise<void> {
  const flags = flagsOf(given);
  ignoreReloadSignals(log);
  const { config, warnings } = loadConfig({
    file: fileOf(given, log),
    environment: process.env,
    flags,
  });
  const files = openFilesWarning(
    config.redis.clientsMax,
    readLimits(),
    config.memcached?.clientsMax,
  );
  for (const warning of [...warnings, files, memoryWarning(processMemory().totalBytes)]) {
    if (warning !== undefined) log(`session-mesh: ${warning}`);
  }
  if (config.runAs !== undefined) becomeUser(config.runAs);
  const places = await serve(config, log);
  const shown = JSON.stringify(places, (_, value) =>
    typeof value === "string" ? withoutSecrets(value) : value,
  );
  process.stdout.write(`${shown}\n`);
}

function flagsOf({ settings }: Given<"serve">): Record<string, string> {
  const flags: Record<string, string> = {};
  for (const [key, text] of settings) {
    const secret = CONFIG_KEYS.find(({ name, isSecret }) => isSecret && name === key);
    if (secret) throw configError("SM_CONFIG_SECRET_FLAG", { key, variable: secret.variable });
    // The first value would be ignored silently.
    if (key in flags)
      throw configError("SM_CONFIG_FLAG_TWICE", { key, list: `${flags[key]},${text}` });
    flags[key] = text;
  }
  return flags;
}

/** The file of `init` applies unless this sidecar is configured otherwise, or may not read it. */
function fileOf({ config, settings }: Given<"serve">, log: Log): string | undefined {
  const variables = new Variables(process.env);
  const named = config ?? variables.written("config");
  if (named !== undefined || !existsSync(CONFIG_FILE)) return named;
  const isConfigured = settings.length > 0 || settingsIn(variables).size > 0;
  if (!isConfigured && isReadable(CONFIG_FILE)) return CONFIG_FILE;
  const reason = isConfigured ? "flags or variables are set" : "this user cannot read it";
  log(`session-mesh: ${logLine("SM_MACHINE_CONFIG_UNUSED", { file: CONFIG_FILE, reason })}`);
  return undefined;
}
