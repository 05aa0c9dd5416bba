/**
 * Values that name something which exists: a cluster, its keys, a directory with sessions. Reading
 * one of them differently would lose what it names, so a suspicious one only gets a warning.
 */
import { readdirSync } from "node:fs";
import { logLine } from "session-mesh/internal";
import type { Config } from "./config.js";
import { bare } from "./written-text.js";

/** The keys whose values are used exactly as written. */
export const KEPT_AS_WRITTEN: readonly string[] = [
  "node",
  "cluster",
  "redis.user",
  "storage.dataDir",
];

/** Matches a placeholder that was never expanded, or a comment at the end of the line. */
const UNEXPANDED = /^~|\$[{(A-Z]|\{\{|\s#/;

/** Warns of suspicious values, and chooses the data directory. */
export function reviewKeptValues(config: Config, warn: (line: string) => void): Config {
  const { node, cluster, idKey, redis, storage } = config;
  // A Node app that shares the sidecar's variables says `off` for no storage.
  if (storage && meant(storage.dataDir) === "off" && !holdsData(storage.dataDir))
    return reviewKeptValues({ ...config, storage: undefined }, warn);
  const dataDir =
    storage && (holdsData(storage.dataDir) ? storage.dataDir : meant(storage.dataDir));
  const values = { node, cluster, idKey, "redis.user": redis.user, "storage.dataDir": dataDir };
  for (const [key, value = ""] of Object.entries(values)) {
    const what = warningAbout(value, key === "idKey");
    if (what !== undefined) warn(logLine("SM_SETTING_AS_WRITTEN", { key, what }));
  }
  return storage && dataDir ? { ...config, storage: { ...storage, dataDir } } : config;
}

const meant = (path: string): string => bare(path) || path;

function warningAbout(value: string, isRandom: boolean): string | undefined {
  if (value.startsWith("\uFEFF") || value.includes("\0")) return "a byte order mark";
  if (value !== value.trim()) return "a blank or a line end";
  if (value !== bare(value)) return "quotes";
  const isUnexpanded = (isRandom ? /\s#/ : UNEXPANDED).test(value);
  return isUnexpanded ? "a `~`, a variable or a comment, which only a shell reads" : undefined;
}

function holdsData(directory: string): boolean {
  try {
    return readdirSync(directory).length > 0;
  } catch (error) {
    // An unreadable directory may hold data. Opening it later gives a better error than this check.
    return (error as NodeJS.ErrnoException).code !== "ENOENT";
  }
}
