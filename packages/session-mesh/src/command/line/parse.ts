/**
 * Reads a command line by the table. Node's `parseArgs` has no aliases, optional values or
 * suggestions, and a package that has them would be a dependency of every app.
 *
 * No message repeats a value, because it may be a cookie or a password.
 */
import { CommandError, EXIT, usageError } from "../output.js";
import type { Command, Flag } from "./command.js";
import { readValue, secondsOf } from "./flags.js";

/** A word that is shaped otherwise is hardly a mistyped name. */
const NAME = /^-{0,2}[a-z][a-z._-]{0,39}$/i;
const TYPING_ERRORS_MAX = 2;

export interface CommandLookup {
  /** One command, or all whose names begin with the words that were understood. */
  readonly candidates: readonly Command[];
  readonly command: Command | undefined;
  readonly words: readonly string[];
  readonly rest: readonly string[];
  /** The word `help` stood before the name, or within it. */
  readonly isHelp: boolean;
}

export function findCommand(commands: readonly Command[], args: readonly string[]): CommandLookup {
  const [words, rest] = [[] as string[], [...args]];
  let candidates = commands;
  let command: Command | undefined;
  let isHelp = false;
  while (!command && rest[0] !== undefined) {
    const [word] = rest;
    if (word === "help") isHelp = true;
    else if (word !== "--") {
      const fewer = candidates.filter(({ name }) => name.split(" ")[words.length] === word);
      if (fewer.length === 0) break;
      words.push(word);
      candidates = fewer;
      command = fewer.find(({ name }) => name === words.join(" "));
    }
    rest.shift();
  }
  return { candidates, command, words, rest: command ? separated(command, rest) : rest, isHelp };
}

/** Puts `--` before a program that ends our flags, so that even its `--help` stays its own. */
function separated(command: Command, args: readonly string[]): readonly string[] {
  if (!command.arguments.some(({ endsFlags }) => endsFlags)) return args;
  for (let at = 0; at < args.length && args[at] !== "--"; at++) {
    if (!args[at]!.startsWith("-")) return [...args.slice(0, at), "--", ...args.slice(at)];
    const { flag, attached } = split(command, args[at]!);
    if (flag?.value !== undefined && attached === undefined) at++;
  }
  return args;
}

export function unknownCommand({
  candidates,
  words,
  rest: [word = ""],
}: CommandLookup): CommandError {
  const names = candidates.map(({ name }) => name.split(" ")[words.length] ?? "");
  const nested = candidates.find(({ name }) => name.endsWith(` ${word}`));
  const reason = unknown("command", word, nested?.name ?? nearest(word, names));
  return usageError("SM_CLI_ARGUMENTS", {
    reason,
    example: ["session-mesh help", ...words].join(" "),
  });
}

/** Whether one of these flags stands before `--`. It counts even if the rest of the line is wrong. */
export function hasFlag(args: readonly string[], ...names: string[]): boolean {
  const first = args.find((arg) => arg === "--" || names.includes(arg));
  return first !== undefined && first !== "--";
}

/** Returns what the command's handler is given, or throws a CommandError. */
export function parse(command: Command, args: readonly string[]): Record<string, unknown> {
  const settings: [string, unknown][] = [];
  const passedOn: string[] = [];
  const given: Record<string, unknown> = { settings, ...(command.passesFlagsTo && { passedOn }) };
  for (const { key, isNegated, default: usual = isNegated } of command.flags) {
    if (usual !== undefined) given[key] = usual;
  }
  const [words, rest] = [[] as string[], [...args]];
  const programAt = command.arguments.findIndex(({ isProgram }) => isProgram);
  for (let arg = rest.shift(); arg !== undefined; arg = rest.shift()) {
    if (arg === "--") words.push(...rest.splice(0));
    else if (arg === "-" || !arg.startsWith("-")) {
      // The second word of a text that lacks its quotes must not be run.
      if (words.length === programAt)
        throw invalid(command, "put -- before the command, and quotes around a text");
      words.push(arg);
    } else {
      const { name, flag, attached } = split(command, arg);
      if (!flag) throw unknownFlag(command, name);
      const before = [...rest];
      const value = takeValue(command, flag, attached, rest);
      if (flag.isPassedOn) passedOn.push(arg, ...before.slice(0, before.length - rest.length));
      if (flag.isSetting) settings.push([flag.key, value]);
      else given[flag.key] = flag.isList ? [given[flag.key] ?? [], value].flat() : value;
    }
  }
  return { ...given, ...readArguments(command, words) };
}

/** A value can be attached to its flag: `--config=FILE`, `-cFILE`. */
function split({ flags }: Command, arg: string) {
  const pattern = arg.startsWith("--") ? /^([^=]*)(?:=(.*))?$/s : /^(-.)(.+)?$/s;
  const [, name = "", attached] = pattern.exec(arg) ?? [];
  return { name, attached, flag: flags.find((each) => each.name === name || each.alias === name) };
}

/** Removes the flag's value from `rest`, if it is there. */
function takeValue(
  command: Command,
  flag: Flag,
  attached: string | undefined,
  rest: string[],
): unknown {
  if (flag.value === undefined) {
    if (attached !== undefined) throw invalid(command, `${flag.name} takes no value`);
    return !flag.isNegated;
  }
  if (attached !== undefined) return readValue(flag, attached, command.example);
  const [next] = rest;
  if (flag.bare !== undefined && !isMeantAsDuration(next ?? "")) return flag.bare;
  // The sidecar's commands have always taken any word for a value, as getopt does.
  if (next === undefined || (!command.needsSidecar && split(command, next).flag)) {
    throw invalid(command, `${flag.name} needs a value`);
  }
  rest.shift();
  return readValue(flag, next, command.example);
}

/** `0` and `5x` are wrong durations, and must not be taken for the next argument. */
function isMeantAsDuration(word: string): boolean {
  return secondsOf(word) > 0 || /^-?[\d.]+[a-z]*$/.test(word);
}

function readArguments(command: Command, words: string[]): Record<string, unknown> {
  const { mistake, example } = command;
  const wrongCount = (reason: string): CommandError =>
    mistake ? usageError(mistake, { example }) : invalid(command, reason);
  const given: Record<string, unknown> = {};
  for (const { key, isOptional, isList, choices } of command.arguments) {
    if (choices && !choices.includes(words[0] ?? "")) {
      throw invalid(command, `write ${choices.join(" or ")}`);
    }
    if (words.length === 0 && !isOptional) throw wrongCount(`${key.toUpperCase()} is missing`);
    given[key] = isList ? words.splice(0) : words.shift();
  }
  if (words.length === 0) return given;
  if (command.unexpectedWordError)
    throw new CommandError(EXIT.problem, command.unexpectedWordError);
  throw wrongCount("too many arguments");
}

function unknownFlag(command: Command, name: string): CommandError {
  const names = command.flags.flatMap((flag) => [flag.name, flag.alias ?? flag.name]);
  const meant = nearest(name, [...names, "--help"]);
  const error = invalid(command, unknown("option", name, meant));
  if (!command.unexpectedWordError) return error;
  return new CommandError(EXIT.problem, meant ? error.message : command.unexpectedWordError);
}

function invalid({ example }: Command, reason: string): CommandError {
  return usageError("SM_CLI_ARGUMENTS", { reason, example });
}

function unknown(kind: string, word: string, meant: string | undefined): string {
  const quoted = NAME.test(word) ? ` '${word}'` : "";
  return `unknown ${kind}${quoted}${meant ? `; did you mean '${meant}'?` : ""}`;
}

function nearest(word: string, names: readonly string[]): string | undefined {
  if (word.length <= TYPING_ERRORS_MAX) return undefined;
  const distances = names.map((name) => editDistance(word.toLowerCase(), name.toLowerCase()));
  const least = Math.min(...distances);
  return least <= TYPING_ERRORS_MAX ? names[distances.indexOf(least)] : undefined;
}

/** Levenshtein's distance, one row of the matrix at a time. */
function editDistance(from: string, to: string): number {
  let above = Array.from({ length: to.length + 1 }, (_, j) => j);
  for (let i = 0; i < from.length; i++) {
    const row = [i + 1];
    for (let j = 0; j < to.length; j++) {
      row.push(Math.min(row[j]! + 1, above[j + 1]! + 1, above[j]! + Number(from[i] !== to[j])));
    }
    above = row;
  }
  return above[to.length]!;
}
