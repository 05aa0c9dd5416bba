/** Storage in a directory, where the package `lmdb` is installed beside this one. */
import { sep } from "node:path";
import { fileURLToPath } from "node:url";
import type { SessionStorage } from "session-mesh";
import { configError } from "../config/config-error.js";

/** The command that installs `lmdb` beside this package, from any working directory. */
const [place, ...within] = fileURLToPath(import.meta.url).split(`${sep}node_modules${sep}`);
const INSTALL = `npm install ${within.length > 0 ? `--prefix ${place} ` : ""}lmdb`;

/** Rejects with a ConfigError where `lmdb` is missing, or does not run. */
export async function requireLmdb(): Promise<typeof import("session-mesh/lmdb")> {
  try {
    return await import("session-mesh/lmdb");
  } catch (error) {
    const [, glibc] = /GLIBC_([\d.]+)' not found/.exec(String(error)) ?? [];
    if (glibc !== undefined) throw configError("SM_CONFIG_GLIBC_TOO_OLD", { glibc });
    if ((error as NodeJS.ErrnoException).code !== "ERR_MODULE_NOT_FOUND") throw error;
    throw configError("SM_CONFIG_LMDB_MISSING", { command: INSTALL });
  }
}

/** Storage in `dataDir`. */
export async function openStorage(dataDir: string): Promise<SessionStorage> {
  return (await requireLmdb()).createLmdbStorage({ dataDir });
}
