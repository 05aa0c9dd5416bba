/** The one reader of the `SESSION_MESH_…` variables, for the library, the command and the sidecar. */
import { readFileSync } from "node:fs";
import { withoutSecrets } from "@session-mesh/core";
import { logLine } from "../messages/log-lines.js";
import { meshError } from "../messages/mesh-error.js";
import { SECRETS_MAX } from "../transports/handshake.js";
import { isComment } from "./false-secrets.js";
import { SECRET_LENGTH_MIN } from "./options.js";
import { decodeText, utf16KeyText } from "./saved-text.js";

export type Environment = Readonly<Record<string, string | undefined>>;

const PREFIX = "SESSION_MESH_";

/** These say where things are, and are no settings of a node. */
const OF_COMMAND = ["config", "controlDir"].map(variableOf);

const SECRET_NAME = /(SECRETS?|PASSWORD|TOKEN|_KEY)$/;

/** Any text works for these and for a file's name, so a node may have run with a wrong one. */
const FREE_TEXT = new Set([
  "node",
  "zone",
  "cluster",
  "controlDir",
  "config",
  "runAs",
  "storage.dataDir",
  "listen.tls.servername",
  "redis.listen",
  "redis.user",
  "memcached.listen",
  "admin.url",
  "admin.hosts",
  "admin.origins",
  "keys.localKeys",
  "keys.exclusive",
  "keys.cache",
]);

/** Removes surrounding blanks and quotes from a value. `docker run --env-file` keeps the quotes. */
export function bare(text: string): string {
  return text.trim().replace(/^"([^"]*)"$|^'([^']*)'$/, "$1$2");
}

/** Undefined for a text that is neither. */
export function booleanOf(text: string): boolean | undefined {
  if (/^(true|yes|on|1)$/i.test(text)) return true;
  return /^(false|no|off|0)$/i.test(text) ? false : undefined;
}

/** `listen.tls.keyFile` is SESSION_MESH_LISTEN_TLS_KEY_FILE. */
export function variableOf(key: string): string {
  return (
    PREFIX +
    key
      .replace(/([a-z0-9])([A-Z])/g, "$1_$2")
      .replaceAll(".", "_")
      .toUpperCase()
  );
}

function invalid(key: string, problem: string): Error {
  return meshError("SM_INVALID_OPTION", { option: variableOf(key), problem });
}

/**
 * Kubernetes describes each Service to every pod in variables. One named `session-mesh-admin` would
 * set SESSION_MESH_ADMIN_PORT to `tcp://10.96.0.7:9464`.
 */
function isServiceLink(name: string, value: string): boolean {
  return (
    /_SERVICE_(HOST|PORT)(_|$)|_PORT_\d+_(TCP|UDP|SCTP)(_|$)/.test(name) ||
    (name.endsWith("_PORT") && /^(tcp|udp|sctp):\/\//.test(value))
  );
}

/**
 * The lines of a file of secrets. Some files in UTF-16 also give usable keys when they are read as
 * UTF-8. Sessions may be stored under those keys, so they come first, and stay the only `idKey`.
 */
function secretsIn(bytes: Buffer, key: "secret" | "idKey"): string[] {
  const linesOf = (text: string): string[] =>
    text
      .split("\n")
      .filter((line) => line.trim() !== "" && !isComment(line))
      .map(bare);
  const written = linesOf(bytes.toString());
  const wide = utf16KeyText(bytes);
  if (wide === undefined) return written;
  const meant = linesOf(wide);
  const isUsable = (line: string): boolean => line.length >= SECRET_LENGTH_MIN;
  if (!written.every(isUsable)) return meant;
  if (key === "idKey") return written.length === 1 ? written : meant;
  return [...written, ...meant.filter(isUsable)].slice(0, Math.max(written.length, SECRETS_MAX));
}

/** Reads variables by the keys of the sidecar's configuration. */
export class Variables {
  /** At most one for each variable that was read. */
  readonly warnings: Set<string> = new Set();
  readonly #all = new Map<string, string>();
  readonly #asked = new Set(OF_COMMAND);

  constructor(environment: Environment) {
    for (const [name, value] of Object.entries(environment)) {
      if (!name.startsWith(PREFIX) || value === undefined || isServiceLink(name, value)) continue;
      this.#all.set(name, value);
    }
  }

  /**
   * The value with its quotes and blanks, even if it is empty. One that has swallowed the line of a
   * secret is refused here unless it works, because a later message may quote any part of it.
   */
  written(key: string): string | undefined {
    const variable = variableOf(key);
    this.#asked.add(variable);
    const value = this.#all.get(variable);
    if (value === undefined || SECRET_NAME.test(variable)) return value;
    if (withoutSecrets(value) === value) return value;
    this.warnings.add(logLine("SM_VARIABLE_RUNS_ON", { variable }));
    if (FREE_TEXT.has(key) || key.endsWith("File")) return value;
    throw invalid(key, "contains the line that sets a secret, so a line end or a quote is missing");
  }

  /** An empty variable counts as not set. */
  text(key: string): string | undefined {
    return bare(this.written(key) ?? "") || undefined;
  }

  /** A number, or a text that may have a unit. */
  value(key: string): number | string | undefined {
    const text = this.text(key);
    return text !== undefined && /^\d+$/.test(text) ? Number(text) : text;
  }

  flag(key: string): boolean | undefined {
    const text = this.text(key);
    if (text === undefined) return undefined;
    const flag = booleanOf(text);
    if (flag !== undefined) return flag;
    throw invalid(key, "must be true or false");
  }

  /** Reads a list that is separated by commas or written in JSON. */
  list(key: string): string[] | undefined {
    const items = this.text(key)?.replace(/^\[(\s*".*"\s*|)\]$/s, "$1");
    return items?.split(",").map(bare).filter(Boolean);
  }

  file(key: string): string | undefined {
    const bytes = this.#bytes(key);
    try {
      return bytes && decodeText(bytes);
    } catch (error) {
      throw invalid(key, `names a file that cannot be read (${(error as Error).message})`);
    }
  }

  #bytes(key: string): Buffer | undefined {
    const path = this.text(key);
    try {
      return path === undefined ? undefined : readFileSync(path);
    } catch (error) {
      // The message leaves out the path, because it may be the secret itself.
      const { code } = error as NodeJS.ErrnoException;
      throw invalid(key, `names a file that cannot be read (${code})`);
    }
  }

  /** From the variable, or from the lines of a file. Only `secret` can be a list. */
  secrets(key: "secret" | "idKey"): string[] | undefined {
    const text = this.text(key);
    const file = this.#bytes(`${key}File`);
    if (file === undefined) return key === "secret" || !text ? this.list(key) : [text];
    if (text !== undefined) throw invalid(`${key}File`, `cannot be set with ${variableOf(key)}`);
    const lines = secretsIn(file, key);
    if (lines.length === 0) throw invalid(`${key}File`, "names an empty file");
    if (key === "idKey" && lines.length > 1)
      throw invalid("idKeyFile", "names a file with more than one line");
    return lines;
  }

  /** Whether a node is configured here. An operator's shell may have the admin token without one. */
  describeNode(): boolean {
    return this.#names().some((name) => ![...OF_COMMAND, variableOf("admin.token")].includes(name));
  }

  /** Names to warn of. A line without `=` becomes a part of the next name, so its value is cut off. */
  unread(): string[] {
    return this.#names()
      .filter((name) => !this.#asked.has(name))
      .map((name) => name.replace(/\W.*/s, "…"));
  }

  #names(): string[] {
    return [...this.#all].flatMap(([name, value]) => (bare(value) ? name : []));
  }
}
