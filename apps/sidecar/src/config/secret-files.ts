/** Secrets that stand in files of their own (systemd's credentials, mounted secrets). */
import { readFileSync } from "node:fs";
import type { Config } from "./config.js";
import { configError } from "./config-error.js";

/** Puts what the `…File` keys name into the keys they stand for. Throws a ConfigError. */
export function readSecretFiles(config: Config): Config {
  const { redis, admin } = config;
  const secret = readList("secret", config.secret, config.secretFile);
  const idKey = readOne("idKey", config.idKey, config.idKeyFile);
  const password = readOne("redis.password", redis.password, redis.passwordFile);
  const token = readOne("admin.token", admin?.token, admin?.tokenFile);
  return {
    ...config,
    secret,
    idKey,
    redis: { ...redis, password },
    admin: admin && { ...admin, token },
  };
}

function readOne(
  key: string,
  value: string | undefined,
  file: string | undefined,
): string | undefined {
  const read = readList(key, value, file);
  if (!Array.isArray(read)) return read as string | undefined;
  if (read.length === 1) return read[0] as string;
  throw configError("SM_CONFIG_SECRET_FILE", { key, problem: "must contain only one line" });
}

function readList(
  key: string,
  value: string | readonly string[] | undefined,
  file: string | undefined,
): string | readonly string[] | undefined {
  if (file === undefined) return value;
  if (value !== undefined) throw configError("SM_CONFIG_SECRET_TWICE", { key });
  const lines = readText(key, file).split(/\r?\n/).filter(Boolean);
  if (lines.length > 0) return lines;
  throw configError("SM_CONFIG_SECRET_FILE", { key, problem: "is empty" });
}

function readText(key: string, file: string): string {
  try {
    return readFileSync(file, "utf8");
  } catch (error) {
    // Not the path: the secret itself may stand in its place.
    const { code = "" } = error as NodeJS.ErrnoException;
    throw configError("SM_CONFIG_SECRET_FILE", { key, problem: `cannot be read (${code})` });
  }
}
