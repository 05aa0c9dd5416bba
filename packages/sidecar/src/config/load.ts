/**
 * The configuration from its three sources: a file, variables over it, flags over both.
 *
 * All problems are reported at once. Each names its key, where the key was set, and the remedy.
 */
import type { z } from "zod";
import { logLine, quantityOf, Variables } from "session-mesh/internal";
import { errorMessage } from "../errors.js";
import type { Config } from "./config.js";
import { ConfigError } from "./config-error.js";
import { readConfigFile, type Tree } from "./config-file.js";
import { reviewKeptValues } from "./kept-values.js";
import { CONFIG_KEYS } from "./keys.js";
import { checkPlacement, hasUnknownPort } from "./placement.js";
import { configSchema } from "./schema.js";
import { readSecrets } from "./secrets.js";
import { bare, hasAmbiguousPoint } from "./written-text.js";

/** What the configuration is made of. */
export interface ConfigSources {
  /** The path of a JSON file. */
  readonly file?: string | undefined;
  readonly environment: Readonly<Record<string, string | undefined>>;
  /** By key: `{ "redis.clientsMax": "5000" }`. */
  readonly flags: Readonly<Record<string, string | undefined>>;
}

/** A usable configuration, and the warnings about it. */
export interface LoadedConfig {
  readonly config: Config;
  readonly warnings: readonly string[];
}

const WITH_UNIT = { duration: 'a duration such as "30s"', size: 'a size such as "512MB"' };

/** Reads and checks everything. Throws a ConfigError; nothing was opened. */
export function loadConfig(sources: ConfigSources): LoadedConfig {
  const variables = new Variables(sources.environment);
  const texts = settingsIn(variables);
  const warnings = variables.unread().map((name) => logLine("SM_UNKNOWN_VARIABLE", { name }));
  warnings.push(...variables.warnings);
  const warn = (line: string): void => void warnings.push(line);
  const tree = sources.file === undefined ? {} : readConfigFile(sources.file, warn);
  const origins = new Map<string, string>();
  for (const { name, path, variable, fromText, meant } of CONFIG_KEYS) {
    for (const [origin, text] of [
      [variable, texts.get(name)],
      [`--${name}`, sources.flags[name]],
    ] as const) {
      if (text === undefined) continue;
      setAt(tree, path, fromText(text));
      origins.set(name, origin);
      if (hasAmbiguousPoint(text) && typeof fromText(text) === "number") {
        const value = Number(bare(text));
        warn(logLine("SM_SETTING_DECIMAL_POINT", { key: name, where: origin, value }));
      }
    }
    changeAt(tree, path, meant);
  }
  const parsed = configSchema.safeParse(tree);
  if (!parsed.success) {
    const describe = (issue: z.core.$ZodIssue): string[] => describeIssue(issue, origins, sources);
    throw new ConfigError([...new Set(parsed.error.issues.flatMap(describe))]);
  }
  const config = reviewKeptValues(readSecrets(parsed.data, texts.get("secret"), warn), warn);
  checkPlacement(config);
  if (sources.environment["KUBERNETES_SERVICE_HOST"] && hasUnknownPort(config)) {
    warn(logLine("SM_POD_WITHOUT_PORT", {}));
  }
  return { config, warnings };
}

/** The texts of the keys that variables set, as they were written. */
export function settingsIn(variables: Variables): ReadonlyMap<string, string> {
  const texts = new Map<string, string>();
  for (const { name, heedsEmpty } of CONFIG_KEYS) {
    const text = variables.written(name);
    if (text !== undefined && (variables.text(name) || heedsEmpty(text))) texts.set(name, text);
  }
  return texts;
}

function setAt(tree: Tree, path: readonly string[], value: unknown): void {
  let at = tree;
  for (const name of path.slice(0, -1)) {
    at[name] ??= {};
    const next = at[name];
    // If this is not an object, the schema reports it.
    if (typeof next !== "object" || next === null) return;
    at = next as Tree;
  }
  at[path.at(-1) ?? ""] = value;
}

function changeAt(tree: Tree, path: readonly string[], change: (value: unknown) => unknown): void {
  let at: unknown = tree;
  for (const name of path.slice(0, -1)) at = isTree(at) ? at[name] : undefined;
  const last = path.at(-1) ?? "";
  if (isTree(at) && Object.hasOwn(at, last)) at[last] = change(at[last]);
}

function isTree(value: unknown): value is Tree {
  return typeof value === "object" && value !== null;
}

function describeIssue(
  issue: z.core.$ZodIssue,
  origins: ReadonlyMap<string, string>,
  sources: ConfigSources,
): string[] {
  if (issue.code === "unrecognized_keys") {
    return issue.keys.map((name) => describeUnknown([...issue.path.map(String), name], sources));
  }
  const name = issue.path.join(".");
  const key = CONFIG_KEYS.find((each) => name === each.name || name.startsWith(`${each.name}.`));
  const origin = origins.get(key?.name ?? name) ?? sources.file;
  const where = origin === undefined ? "" : ` (${origin})`;
  const lacksExample = issue.code === "invalid_type" && !issue.message.includes("such as");
  const quantity = lacksExample ? quantityOf(name) : undefined;
  const problem = issue.message + (quantity ? `, or ${WITH_UNIT[quantity]}` : "");
  return [errorMessage("SM_CONFIG_INVALID", { key: name, where, problem })];
}

function describeUnknown(path: readonly string[], { file }: ConfigSources): string {
  const parent = path.slice(0, -1);
  const known = CONFIG_KEYS.map((key) => key.path)
    .filter((other) => parent.every((name, index) => other[index] === name))
    .map((other) => other[parent.length] ?? "");
  const where = file === undefined ? "" : ` (${file})`;
  const valid = [...new Set(known)].join(", ");
  return errorMessage("SM_CONFIG_UNKNOWN_KEY", { key: path.join("."), where, valid });
}
