/** Runs a command line, for both binaries: finds the command, parses the rest, prints the result. */
import { plainText } from "@session-mesh/core";
import { VERSION } from "../runtime/version.js";
import { type Host, libraryHandlers } from "./handlers.js";
import {
  allCommands,
  type LibraryCommand,
  type SidecarCommand,
  type SidecarTable,
} from "./line/command.js";
import { helpOf, overview } from "./line/help.js";
import { findCommand, hasFlag, type CommandLookup, parse, unknownCommand } from "./line/parse.js";
import { CommandError, EXIT, type Outcome, printable, usageError } from "./output.js";

export type { ApplicationChecks, Check, DoctorTarget } from "./doctor.js";
export type { GivenByRow, SidecarTable } from "./line/command.js";
export { FLAGS as LIBRARY_FLAGS } from "./line/flags.js";
export { CommandError, EXIT } from "./output.js";

/** What the sidecar's binary adds. */
export interface Sidecar extends Host {
  readonly table: SidecarTable;
  /** These print as they go, and set `process.exitCode` or throw if they fail. */
  readonly handlers: Readonly<Record<SidecarCommand, (given: never) => void | Promise<void>>>;
}

/** Returns the exit code. Rejects only with the error of one of the sidecar's handlers. */
export async function runCommand(args: readonly string[], sidecar?: Sidecar): Promise<number> {
  const lookup = findCommand(allCommands(sidecar?.table), args);
  const { command, rest } = lookup;
  const isJson = command !== undefined && !command.needsSidecar && hasFlag(rest, "--json");
  try {
    const isOverview = lookup.isHelp && !command;
    if (!sidecar && !isOverview && lookup.candidates.every((each) => each.needsSidecar)) {
      throw usageError("SM_CLI_NEEDS_SIDECAR", { command: lookup.words.join(" ") });
    }
    const lines = askedText(lookup, sidecar !== undefined);
    if (lines) {
      process.stdout.write(`${lines.join("\n")}\n`);
      return EXIT.ok;
    }
    if (!command) throw unknownCommand(lookup);
    // A handler's type comes from the same row by which its line is parsed.
    const given = parse(command, rest) as never;
    if (!command.needsSidecar) {
      return print(await libraryHandlers(sidecar)[command.name as LibraryCommand](given), isJson);
    }
    await sidecar!.handlers[command.name as SidecarCommand](given);
    return Number(process.exitCode ?? EXIT.ok);
  } catch (error) {
    if (command?.needsSidecar && !(error instanceof CommandError)) throw error;
    const { message } = error as Error;
    if (isJson)
      process.stdout.write(`${plainText(JSON.stringify({ ok: false, error: message }))}\n`);
    else process.stderr.write(`${printable(message)}\n`);
    return error instanceof CommandError ? error.exitCode : EXIT.usage;
  }
}

/** Whether the sidecar's binary, where it is installed too, knows more about this command line. */
export function prefersSidecar(args: readonly string[]): boolean {
  const { command, rest } = findCommand(allCommands(), args);
  if (command?.name === "status") return hasFlag(rest, "--json");
  return !command || command.needsSidecar === true || command.name === "doctor";
}

/** The help or the version, if the line asks for one of them. */
function askedText(lookup: CommandLookup, hasSidecar: boolean): string[] | undefined {
  const { command, candidates, rest, isHelp } = lookup;
  const help = (): string[] => (command ? helpOf(command) : overview(candidates, hasSidecar));
  if (isHelp) return help();
  // `drain -v && systemctl restart shop` must not succeed without a drain.
  if ((!command || command.needsSidecar) && hasFlag(rest, "--version", "-v")) return [VERSION];
  return hasFlag(rest, "--help", "-h") || (!command && rest.length === 0) ? help() : undefined;
}

function print({ code, json, lines, printsToStderr, isWarning }: Outcome, isJson: boolean): number {
  const shown = isJson
    ? [plainText(JSON.stringify({ ok: code === EXIT.ok, ...json }))]
    : lines.map(printable);
  const stream = printsToStderr ? process.stderr : process.stdout;
  if (!isJson && stream.isTTY && stream.hasColors()) {
    const calm = isWarning ? 33 : 32;
    shown[0] = `\x1b[1;${code === EXIT.ok ? calm : 31}m${shown[0]}\x1b[0m`;
  }
  stream.write(`${shown.join("\n")}\n`);
  return code;
}
