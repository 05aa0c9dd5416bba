/**
 * Whether the process may open as many files as its bounds of connections need.
 *
 * Known on Linux alone; elsewhere nothing is said.
 */
import { readFileSync } from "node:fs";
import { logLine } from "session-mesh/internal";

/** The descriptors that are needed beside clients: the mesh's links, storage and logs. */
const OTHERS = 512;

/** The kernel's list of this process's limits, or undefined if it cannot be read. */
export function readLimits(): string | undefined {
  try {
    return readFileSync("/proc/self/limits", "utf8");
  } catch {
    return undefined;
  }
}

/**
 * A warning if the limits in `/proc/self/limits` are too low for `clientsMax`; otherwise undefined.
 */
export function openFilesWarning(
  clientsMax: number,
  limits: string | undefined,
  memcachedClientsMax = 0,
): string | undefined {
  const filesMax = Number(/^Max open files\s+(\d+)/m.exec(limits ?? "")?.[1] ?? Infinity);
  const needed = clientsMax + memcachedClientsMax + OTHERS;
  if (filesMax >= needed) return undefined;
  const also =
    memcachedClientsMax > 0 ? ` and \`memcached.clientsMax\` is ${memcachedClientsMax}` : "";
  const bounds = `\`redis.clientsMax\` is ${clientsMax}${also}`;
  return logLine("SM_OPEN_FILES", { bounds, filesMax, needed });
}
