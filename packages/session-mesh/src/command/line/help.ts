/** The text of `--help`, and the parts that the manual shares with it. */
import type { Command, Flag } from "./command.js";
import { notesOf } from "./flags.js";
import { GROUPS } from "./table.js";

const COLUMNS = 88;

export type HelpEntry = readonly [term: string, description: string];

/** Lists commands by task. */
export function overview(commands: readonly Command[], hasSidecar: boolean): string[] {
  const termOf = ({ name, needsSidecar }: Command): string =>
    needsSidecar && !hasSidecar ? `${name} *` : name;
  const width = Math.max(...commands.map((command) => termOf(command).length));
  return [
    "Usage: session-mesh COMMAND [FLAGS]",
    "",
    "Shares HTTP sessions between app servers, without a session server.",
    ...byTask(commands).flatMap(([title, members]) => [
      "",
      `${title}:`,
      ...members.flatMap((command) => entryLines([termOf(command), command.summary], width)),
    ]),
    "",
    ...(hasSidecar ? [] : ["* needs the package @session-mesh/cli", ""]),
    "`session-mesh help COMMAND` shows the flags of a command, and an example.",
    "`session-mesh --version` prints the version.",
  ];
}

export function helpOf(command: Command): string[] {
  const entries = entriesOf(command);
  const width = Math.max(...entries.map(([term]) => term.length));
  const paragraphs = [
    [`Usage: ${usageOf(command)}`],
    [sentenceOf(command)],
    entries.flatMap((entry) => entryLines(entry, width)),
    notesOf(command.flags),
    [`Example: ${command.example}`, ...wrap("Exit codes: ", exitsOf(command))],
  ];
  return paragraphs.flatMap((lines) => (lines.length > 0 ? ["", ...lines] : [])).slice(1);
}

export function byTask(commands: readonly Command[]): [title: string, members: Command[]][] {
  return Object.entries(GROUPS).flatMap(([key, title]) => {
    const members = commands.filter(({ group }) => group === key);
    return members.length > 0 ? [[title, members]] : [];
  });
}

export function usageOf({ name, arguments: all, flags }: Command): string {
  const words = all.map((each) => {
    const word = `${each.isProgram && !each.endsFlags ? "-- " : ""}${nameOf(each)}${each.isList ? "..." : ""}`;
    return each.isOptional ? `[${word}]` : word;
  });
  return ["session-mesh", name, ...(flags.length > 0 ? ["[FLAGS]"] : []), ...words].join(" ");
}

export function sentenceOf({ summary }: Command): string {
  return `${summary.charAt(0).toUpperCase()}${summary.slice(1)}.`;
}

export function exitsOf({ exits }: Command): string {
  return `${exits}, 78 wrong input`;
}

/** The arguments and flags of a command. */
export function entriesOf(command: Command): HelpEntry[] {
  return [
    ...command.arguments.map((each): HelpEntry => [nameOf(each), each.help]),
    ...command.flags.filter(({ isHidden }) => !isHidden).map(entryOf),
  ];
}

function nameOf({ key, choices }: Command["arguments"][number]): string {
  return choices?.join("|") ?? key.toUpperCase();
}

function entryOf({ name, alias, value, bare, help, isList, default: usual }: Flag): HelpEntry {
  const isShort = alias?.length === 2;
  const term = [isShort && `${alias},`, name, bare === undefined ? value : `[${value}]`];
  const facts = [
    help,
    isList && "repeatable",
    usual && `default: ${usual}`,
    alias && !isShort && `also ${alias}`,
  ];
  return [term.filter(Boolean).join(" "), facts.filter(Boolean).join("; ")];
}

function entryLines([term, description]: HelpEntry, width: number): string[] {
  return wrap(`  ${term.padEnd(width)}  `, description);
}

/** Breaks a text at blanks, and aligns its lines after `start`. */
function wrap(start: string, text: string): string[] {
  const lines =
    text.match(new RegExp(`\\S.{0,${COLUMNS - start.length - 1}}(?= |$)|\\S+`, "g")) ?? [];
  return lines.map((line, i) => (i === 0 ? start : " ".repeat(start.length)) + line);
}
