/** Undoes or reports what `node --env-file` does to our variables in a file that was saved by hand. */
import { readFileSync, statSync } from "node:fs";
// A named import of `parseEnv` would keep the library from loading where that is missing: on older
// versions of Deno, and on a Node that should get SM_NODE_TOO_OLD.
import util from "node:util";
import { logLine } from "../messages/log-lines.js";
import { decodeText } from "./saved-text.js";

/** Node 20 makes a byte order mark, or lines of blanks and comments, a part of the next name. */
const DAMAGED_NAME = /(?:^|\n)\s*(?:export\s+)?(SESSION_MESH_\w+)\s*$/;

const ASSIGNMENT = /^\s*(?:export\s+)?(SESSION_MESH_\w+)[ \t]*=(.*)$/gm;

/** The start of an unquoted value with a `#` that follows no blank, and so is hardly a comment. */
const BEFORE_HASH = /^(?!\s*["'`])([^#]*)(?<!\s)#/;

/**
 * Sets the variables that are in UTF-16 or whose names were damaged, and returns a line for each other
 * damage. A value that was cut or padded stays so, because other nodes and stored sessions may depend
 * on it.
 */
export function mendVariables({
  env,
  execArgv,
}: Pick<NodeJS.Process, "env" | "execArgv">): string[] {
  const files = filesIn(execArgv).map(read);
  const unread = files.filter(({ isUtf16 }) => isUtf16);
  const damagedValues = new Map<string, string | undefined>();
  for (const [damaged, value] of Object.entries(env)) {
    const name = DAMAGED_NAME.exec(damaged)?.[1];
    if (name === undefined) continue;
    env[name] ??= value;
    if (env[name] !== value) damagedValues.set(name, value);
  }
  const entries = unread.flatMap(({ text }) => entriesIn(text));
  // Node 18 has no toReversed, and must get as far as SM_NODE_TOO_OLD.
  entries.reverse();
  // The app may have looked at its own variables already, so it is too late to set those.
  for (const [written, value] of entries) {
    const name = DAMAGED_NAME.exec(written)?.[1];
    if (name !== undefined) env[name] ??= value;
  }
  const damages = files.flatMap(({ file, text }) =>
    [...text.matchAll(ASSIGNMENT)].flatMap(([, variable = "", written = ""]) => {
      const value = env[variable];
      // A damaged line cannot override an earlier one.
      const lost = damagedValues.get(variable);
      const isLost = lost !== undefined && written.includes(lost);
      if (value === undefined || isLost) return logLine("SM_VARIABLE_DROPPED", { variable, file });
      const isPadded = value !== value.trim() && written.split("#")[0]?.trim() === value.trim();
      if (isPadded) return logLine("SM_VARIABLE_PADDED", { variable, file });
      const isCut = BEFORE_HASH.exec(written)?.[1]?.trim() === value;
      return isCut ? logLine("SM_VARIABLE_CUT", { variable, file }) : [];
    }),
  );
  return [...unread.map(({ file }) => logLine("SM_ENV_FILE_UTF16", { file })), ...damages];
}

const entriesIn = (text: string) => Object.entries(util.parseEnv(text) as Record<string, string>);

function read(file: string): { file: string; text: string; isUtf16: boolean } {
  const bytes = bytesOf(file);
  return { file, text: decodeText(bytes), isUtf16: bytes.includes(0) };
}

function filesIn(execArgv: readonly string[]): string[] {
  return execArgv.flatMap((argument, at) => {
    const match = /^--env-file(?:-if-exists)?(?:=(.*))?$/.exec(argument);
    return (match && (match[1] ?? execArgv[at + 1])) ?? [];
  });
}

/** Empty for a file that is gone, and for a pipe, which Node has used up. */
function bytesOf(file: string): Buffer {
  try {
    return statSync(file).isFile() ? readFileSync(file) : Buffer.alloc(0);
  } catch {
    return Buffer.alloc(0);
  }
}
