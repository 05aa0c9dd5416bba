/**
 * Remembers `keys.lifetimeMs` beside the stored keys. A key's session is named after its window of
 * time, so a sidecar with another value would find none of them.
 */
import { existsSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import type { Mesh, Millis } from "session-mesh";
import { logLine } from "session-mesh/internal";
import { configError } from "../config/config-error.js";
import type { Config } from "../config/config.js";
import { accessOf, writeWhole } from "../host/files.js";

function fileOf({ storage }: Config): string | undefined {
  return storage && join(storage.dataDir, "key-lifetime");
}

/** Undefined if the file is missing or holds no number. */
function storedMsIn(file: string): Millis | undefined {
  try {
    return (existsSync(file) && Number(readFileSync(file, "utf8"))) || undefined;
  } catch (error) {
    const reason = String((error as NodeJS.ErrnoException).code);
    throw configError("SM_CONFIG_LIFETIME_FILE", { file, reason });
  }
}

/** Returns whether a value is stored. Throws a ConfigError if it is another, or cannot be read. */
export function checkStoredLifetime(config: Config): boolean {
  const file = fileOf(config);
  const storedMs = file === undefined ? undefined : storedMsIn(file);
  const { lifetimeMs } = config.keys;
  if (file === undefined || storedMs === undefined) return false;
  if (storedMs === lifetimeMs) return true;
  throw configError("SM_CONFIG_LIFETIME_CHANGED", { lifetimeMs, storedMs, file });
}

/** Writes the file as soon as the node holds a key. Until then, the value may still change. */
export function rememberLifetime(mesh: Mesh, config: Config): void {
  const file = fileOf(config);
  if (file === undefined) return;
  let isDue = true;
  const store = (): void => {
    isDue = false;
    try {
      const own = { uid: process.getuid?.() ?? 0, gid: process.getgid?.() ?? 0 };
      const owner = own.uid === 0 ? accessOf(dirname(file)) : own;
      writeWhole(file, `${config.keys.lifetimeMs}\n`, { ...owner, mode: 0o600 });
    } catch (error) {
      const reason = String((error as NodeJS.ErrnoException).code);
      mesh.warn(logLine("SM_KEY_LIFETIME_FILE", { file, reason }));
    }
  };
  if (mesh.records.heldCount > 0 || mesh.users?.isLoading === true) return store();
  mesh.records.changes.listen((session) => {
    if (isDue && session !== undefined) store();
  });
}
