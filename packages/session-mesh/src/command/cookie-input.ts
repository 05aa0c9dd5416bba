/** Reads one cookie from standard input: a file, a pipe or a terminal. */
import { fstatSync } from "node:fs";
import { createInterface } from "node:readline";
import { savedText } from "../settings/saved-text.js";
import { usageError } from "./output.js";

/** A cookie of this size still fits into Node's 16 KiB of headers after escaping. */
const COOKIE_BYTES_MAX = 5_000;

/** Room for such a cookie in UTF-16, with its line end. */
const INPUT_BYTES_MAX = 2 * COOKIE_BYTES_MAX + 6;

/**
 * Returns undefined for a pipe without any bytes, since cron and ssh give one to every command. An
 * empty file or a blank line is a cookie that went missing, and is refused.
 */
export async function readCookie(): Promise<string | undefined> {
  const input = process.stdin.isTTY ? await readTyped() : await readPiped();
  if (input === "" && !fstatSync(0).isFile()) return undefined;
  const cookie = input.trim();
  if (cookie === "") throw usageError("SM_CLI_COOKIE_EMPTY", {});
  if (cookie.includes("\n") || Buffer.byteLength(cookie) > COOKIE_BYTES_MAX) throw tooMuch();
  return cookie;
}

function tooMuch(): Error {
  return usageError("SM_CLI_COOKIE", { limit: COOKIE_BYTES_MAX });
}

async function readPiped(): Promise<string> {
  let bytes = Buffer.alloc(0);
  for await (const chunk of process.stdin) {
    bytes = Buffer.concat([bytes, chunk]);
    if (bytes.length > INPUT_BYTES_MAX) throw tooMuch();
  }
  return savedText(bytes).text;
}

/**
 * In its usual mode, a terminal silently cuts a line at 4,095 bytes, or at 1,023 on macOS. That mode
 * stays if standard error is redirected, because readline would echo the cookie into it.
 */
async function readTyped(): Promise<string> {
  const lines = createInterface({
    input: process.stdin,
    output: process.stderr,
    prompt: "Cookie or session id: ",
  });
  lines.prompt();
  const { value = "" } = await lines[Symbol.asyncIterator]().next();
  lines.close();
  return value as string;
}
