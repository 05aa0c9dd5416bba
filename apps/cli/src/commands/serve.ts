/** `session-mesh serve`: chooses the configuration, and starts the daemon with it. */
import { existsSync } from "node:fs";
import { CONFIG_KEYS, settingsIn, startDaemon } from "@session-mesh/sidecar";
import { logLine, Variables, withoutSecrets } from "session-mesh/internal";
import { configError } from "../errors.js";
import { CONFIG_FILE } from "../host/layout.js";
import { isReadable } from "../host/system.js";
import type { Given } from "./table.js";

type Log = (line: string) => void;

export async function serveCommand(given: Given<"serve">, log: Log): Promise<void> {
  const flags = flagsOf(given);
  const places = await startDaemon({ file: fileOf(given, log), flags }, log);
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
