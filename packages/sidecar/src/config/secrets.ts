/**
 * The secrets of the configuration, given as values or in files.
 *
 * Another node or a client may read the same text with or without its quotes and line end, so a
 * secret is accepted in each spelling. `idKey` can have only one, and is taken as it is written.
 */
import { readFileSync } from "node:fs";
import { falseSecrets, isComment, logLine, SECRETS_MAX, utf16KeyText } from "session-mesh/internal";
import type { Config } from "./config.js";
import { configError } from "./config-error.js";
import { bare } from "./written-text.js";

const KEY_LENGTH_MIN = 16;

/**
 * Reads the files that the `…File` keys name, and sets the matching keys to their content.
 * `variable` is the text of SESSION_MESH_SECRET. Throws a ConfigError.
 */
export function readSecrets(
  config: Config,
  variable: string | undefined,
  warn: (line: string) => void,
): Config {
  const { redis, admin } = config;
  const secrets = readList("secret", config.secret, config.secretFile);
  const idKey = readOne("idKey", config.idKey, config.idKeyFile);
  const password = readOne("redis.password", redis.password, redis.passwordFile);
  const token = readOne("admin.token", admin?.token, admin?.tokenFile);
  if (secrets.length > 1 && secrets.some((secret) => bare(secret).startsWith("#"))) {
    warn(logLine("SM_SECRET_OR_COMMENT", {}));
  }
  // A passphrase has blanks too, so such a line cannot be skipped.
  const isText = (secret: string): boolean => /\s|^\[.*\]$|:$/.test(bare(secret));
  if (secrets.some(isText) && !secrets.every(isText)) warn(logLine("SM_SECRET_OR_HEADING", {}));
  const [meantPassword, ...otherPasswords] = spellings(password ?? "").reverse();
  return {
    ...config,
    secret: oneOrList(meshSecrets(secrets, variable)),
    idKey,
    redis: { ...redis, password: meantPassword, otherPasswords },
    admin: admin && {
      ...admin,
      // A header cannot carry blanks, so the admin server refuses a token that contains them.
      token: token && (oneOrList(spellings(token).filter(isBearer)) ?? token),
    },
  };
}

/** Passwords that anyone could guess. The mesh reports its own two keys. */
export function guessablePasswordProblems(
  node: string,
  { redis, admin }: Config,
): ReturnType<typeof falseSecrets> {
  return falseSecrets(node, { "redis.password": redis.password, "admin.token": admin?.token });
}

/** The secrets in a file, without its comments. */
export function readSecretFile(file: string): readonly string[] {
  return readList("secret", undefined, file);
}

const isBearer = (token: string): boolean => !/\s/.test(token) && token.length >= KEY_LENGTH_MIN;

/** The text as it was written, followed by the spelling that was probably meant. */
function spellings(text: string): string[] {
  return [...new Set([text, bare(text)])].filter(Boolean);
}

/** The written spellings come first, because running nodes sign new ids with the first secret. */
function meshSecrets(written: readonly string[], variable = ""): string[] {
  const isQuoted = bare(variable) !== variable.trim();
  // Quotes around a list: cookies may be signed with it as one secret, or with its quoted parts.
  const unquoted = isQuoted ? [bare(variable), ...bare(variable).split(",")] : [];
  const others = [...written, ...unquoted].map(bare).filter((s) => s.length >= KEY_LENGTH_MIN);
  const all = [...new Set([...written, ...others])];
  return all.slice(0, Math.max(written.length, SECRETS_MAX));
}

function oneOrList(values: readonly string[]): string | readonly string[] | undefined {
  return values.length > 1 ? values : values[0];
}

type Given = string | readonly string[] | undefined;

function readOne(key: string, value: Given, file: string | undefined): string | undefined {
  const [first, ...others] = readList(key, value, file);
  if (others.length === 0) return first;
  throw configError("SM_CONFIG_SECRET_FILE", { key, problem: "must contain only one line" });
}

function readList(key: string, value: Given, file: string | undefined): readonly string[] {
  if (file === undefined) return [value ?? []].flat();
  if (value !== undefined) throw configError("SM_CONFIG_SECRET_TWICE", { key });
  const lines = readLines(key, file);
  const real = lines.filter((line) => line.trim() !== "" && !isComment(line));
  if (lines.length > 0) return real.length > 0 ? real : lines;
  throw configError("SM_CONFIG_SECRET_FILE", { key, problem: "is empty" });
}

function readLines(key: string, file: string): string[] {
  let bytes: Buffer;
  try {
    bytes = readFileSync(file);
  } catch (error) {
    // The message leaves out the path, because it may be the secret itself.
    const { code = "" } = error as NodeJS.ErrnoException;
    throw configError("SM_CONFIG_SECRET_FILE", { key, problem: `cannot be read (${code})` });
  }
  const linesOf = (text: string): string[] => text.split(/\r?\n/).filter(Boolean);
  const written = linesOf(bytes.toString());
  // A UTF-16 file without a line end is read as UTF-8, and a byte order mark of UTF-8 stays in the
  // key, because sessions may be stored under such an `idKey`.
  const isInUse = written.length === 1 && (key === "idKey" || key === "secret");
  const wide = utf16KeyText(bytes);
  if (wide === undefined || (isInUse && key === "idKey")) return written;
  return [...(isInUse ? written : []), ...linesOf(wide)];
}
