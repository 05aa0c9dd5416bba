/** Tomcat's reason for a failed start, which it gives only to its log. */
import { closeSync, constants, lstatSync, openSync, readSync } from "node:fs";
import { basename, join } from "node:path";
import { query } from "../../host/system.js";
import { entriesOf } from "./overrides.js";
import type { RunningTomcat } from "./running-tomcat.js";

const BYTES_MAX = 1 << 20;
const LINES_MAX = 20;
const LINE_LENGTH_MAX = 400;

const FRAME = /^\s+(at |\.\.\. )/;

/** The first line of an error, whose message may have many more. */
const HEAD = /\bSEVERE\b|^\s*(Caused by:|[\w$]+\.[\w.$]+(Exception|Error):)/;

/** Returns the function that reads the errors which Tomcat has logged since this call. */
export function followLog(
  { base, launch }: RunningTomcat,
  unit: string | undefined,
): () => string[] {
  const sizes = (): Map<string, number> => {
    const files = [...entriesOf(join(base, "logs")), launch.log].filter(
      (file) => !/access/.test(basename(file)),
    );
    const stats = files.map((file) => [file, lstatSync(file, { throwIfNoEntry: false })] as const);
    return new Map(stats.map(([file, each]) => [file, each?.isFile() ? each.size : 0]));
  };
  const before = sizes();
  const since = `--since=@${Math.floor(Date.now() / 1_000)}`;
  return () => {
    const texts = [...sizes()].map(([file, size]) => readPart(file, before.get(file) ?? 0, size));
    if (unit)
      texts.push(
        query("journalctl", `--unit=${unit}`, since, "--lines=3000", "--output=cat") ?? "",
      );
    return errorsIn(texts.join("\n"));
  };
}

/** Finds exceptions by their stack traces, because Tomcat logs in the machine's language. */
export function errorsIn(text: string): string[] {
  const lines = text.split(/\r?\n/);
  const isFrame = (at: number): boolean => FRAME.test(lines[at] ?? "");
  const found = lines
    .filter((line, at) => !isFrame(at) && (isFrame(at + 1) || isFrame(at + 2) || HEAD.test(line)))
    .map((line) =>
      line
        .replace(/\p{Cc}/gu, " ")
        .trim()
        .slice(0, LINE_LENGTH_MAX),
    );
  // Each request for the page logs the same error, with another time and thread.
  const latest = new Map<string, string>();
  for (const line of found.filter(Boolean)) {
    const kind = line.replace(/\w*\d\w*/g, "");
    latest.delete(kind);
    latest.set(kind, line);
  }
  return [...latest.values()].slice(-LINES_MAX);
}

function readPart(file: string, from: number, to: number): string {
  if (to <= from) return "";
  const bytes = Buffer.alloc(Math.min(to - from, BYTES_MAX));
  try {
    const descriptor = openSync(file, constants.O_NOFOLLOW | constants.O_NONBLOCK);
    readSync(descriptor, bytes, 0, bytes.length, to - bytes.length);
    closeSync(descriptor);
    return bytes.toString();
  } catch {
    // A log that cannot be read must not keep the old release from coming back.
    return "";
  }
}
