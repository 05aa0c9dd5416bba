/**
 * Reads a command line by the table, from the tokens of Node's `parseArgs`.
 *
 * No message repeats a value, because it may be a cookie or a password.
 */
import { parseArgs, type ParseArgsConfig } from "node:util";
import { CommandError, EXIT, usageError } from "../output.js";
import type { Command, Flag } from "./command.js";
import { readValue, secondsOf } from "./flags.js";
import { nearest, unknown } from "./suggestions.js";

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
  const end = tokensOf(command, args).find(({ index }) => !/^-(?!-$)/.test(args[index] ?? ""));
  return end?.kind === "positional" ? args.toSpliced(end.index, 0, "--") : args;
}

/**
 * Not strict, because Node's messages repeat values, and it would refuse a value that begins with a
 * dash. It has no optional values, so the token of such a flag has only one that is attached.
 */
function tokensOf({ flags }: Command, args: readonly string[]) {
  const options: ParseArgsConfig["options"] = {};
  for (const { name, alias = name, value, bare } of flags) {
    const type = value === undefined || bare !== undefined ? "boolean" : "string";
    if (alias.length === 2) options[name.slice(2)] = { type, short: alias.slice(1) };
    else options[name.slice(2)] = options[alias.slice(2)] = { type };
  }
  return parseArgs({ args: [...args], options, strict: false, tokens: true }).tokens;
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
  const words: string[] = [];
  let programAt = command.arguments.findIndex(({ isProgram }) => isProgram);
  let unread = 0;
  for (const token of tokensOf(command, args)) {
    if (token.index < unread) continue;
    if (token.kind === "option-terminator") programAt = -1;
    else if (token.kind === "positional") {
      // The second word of a text that lacks its quotes must not be run.
      if (words.length === programAt)
        throw invalid(command, "put -- before the command, and quotes around a text");
      words.push(token.value);
    } else {
      const flag = flagOf(command, token.rawName);
      if (!flag) throw unknownFlag(command, token.rawName);
      const next = args[token.index + 1] ?? "";
      const takesNext = flag.bare !== undefined && !token.inlineValue && isMeantAsDuration(next);
      const written = takesNext ? { value: next, inlineValue: false } : token;
      const value = valueOf(command, flag, written);
      unread = token.index + (written.inlineValue === false ? 2 : 1);
      if (flag.isPassedOn) passedOn.push(...args.slice(token.index, unread));
      if (flag.isSetting) settings.push([flag.key, value]);
      else given[flag.key] = flag.isList ? [given[flag.key] ?? [], value].flat() : value;
    }
  }
  return { ...given, ...readArguments(command, words) };
}

function flagOf({ flags }: Command, name: string): Flag | undefined {
  return flags.find((each) => each.name === name || each.alias === name);
}

function valueOf(
  command: Command,
  flag: Flag,
  { value, inlineValue }: { value: string | undefined; inlineValue: boolean | undefined },
): unknown {
  if (flag.value === undefined) {
    if (value !== undefined) throw invalid(command, `${flag.name} takes no value`);
    return !flag.isNegated;
  }
  if (value === undefined && flag.bare !== undefined) return flag.bare;
  // The sidecar's commands take any word for a value, as getopt does.
  if (value === undefined || (!inlineValue && !command.needsSidecar && isFlag(command, value)))
    throw invalid(command, `${flag.name} needs a value`);
  return readValue(flag, value, command.example);
}

function isFlag(command: Command, word: string): boolean {
  const [token] = tokensOf(command, [word]);
  return token?.kind === "option" && flagOf(command, token.rawName) !== undefined;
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
