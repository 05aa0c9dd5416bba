/** The table of commands as a man page, as the completion of bash, and as the sections of CLI.md. */
import { TABLE } from "../apps/cli/src/commands/table.js";
import {
  allCommands,
  type Command,
  type Flag,
} from "../packages/session-mesh/src/command/line/command.js";
import { notesOf } from "../packages/session-mesh/src/command/line/flags.js";
import {
  byTask,
  entriesOf,
  exitsOf,
  sentenceOf,
  usageOf,
} from "../packages/session-mesh/src/command/line/help.js";
import type { Regions } from "./manual-regions.js";

const COMMANDS = allCommands(TABLE);
const NOTES = notesOf(COMMANDS.flatMap(({ flags }) => flags)).join(" ");

/** Each command's usage and flags, which stand below its name in CLI.md. */
export function commandRegions(): Regions {
  // The settings have a page of their own.
  const commands = allCommands({ ...TABLE, settings: [] });
  return Object.fromEntries(commands.map((command) => [command.name, markdownOf(command)]));
}

/** The page explains these once, so a command only names them. */
const COMMON_FLAGS = ["--node NAME", "--json"];

/** Commands that share most of their flags with an earlier one, which explains them. */
const MODELS: Readonly<Record<string, string>> = {
  join: "init",
  export: "import",
  "tomcat uninstall": "tomcat install",
  "tomcat deploy": "tomcat check",
  deploy: "tomcat deploy",
  rollback: "deploy",
  roll: "deploy",
};

function markdownOf(command: Command): string {
  const entries = entriesOf(command);
  const own = entries.filter(([term]) => !COMMON_FLAGS.includes(term));
  const common = COMMON_FLAGS.filter((flag) => entries.some(([term]) => term === flag));
  const model = COMMANDS.find(({ name }) => name === MODELS[command.name]);
  const explained = new Map(model && entriesOf(model));
  const shared = own.filter(([term, help]) => explained.get(term) === help).map(([term]) => term);
  const lines = own
    .filter(([term]) => !shared.includes(term))
    .map(([term, help]) => `- \`${term}\`: ${help}\n`);
  if (shared.length > 0) lines.unshift(`- \`${shared.join("`, `")}\`: as for \`${model?.name}\`\n`);
  if (common.length > 0) lines.push(`- \`${common.join("`, `")}\`\n`);
  const usage = `\`${usageOf(command)}\`: ${sentenceOf(command)}`;
  return `${usage}\n\n${lines.join("").trimEnd()}`;
}

export function manPage(version: string): string {
  const sections = byTask(COMMANDS).flatMap(([title, commands]) => [
    `.SH ${title.toUpperCase()}`,
    ...commands.flatMap(roffOf),
  ]);
  return String.raw`.TH SESSION-MESH 1 "" "session-mesh ${version}"
.nh
.ad l
.SH NAME
session-mesh \- share HTTP sessions between app servers
.SH SYNOPSIS
.B session\-mesh
COMMAND [FLAGS]
.SH DESCRIPTION
${roff("Sets up, runs and inspects a cluster that holds HTTP sessions. Every command takes `--help`.")}
.PP
${roff(NOTES)}
${sections.join("\n")}
.SH FILES
.TP
/etc/session\-mesh.json
${roff("The configuration that `init` or `join` wrote.")}
.TP
/etc/session\-mesh/site.conf
${roff("The hosts and the main application, for `deploy` and `roll`.")}
.TP
/usr/share/doc/session\-mesh
The guides and the reference.
`;
}

function roffOf(command: Command): string[] {
  return [
    `.SS ${roff(usageOf(command))}`,
    roff(sentenceOf(command)),
    ...entriesOf(command).flatMap(([term, help]) => [".TP", roff(`\`${term}\``), roff(help)]),
    ".PP",
    roff(`Example: \`${command.example}\``),
    ".br",
    roff(`Exit codes: ${exitsOf(command)}`),
  ];
}

/** Dashes and quotes are escaped, so that they can be copied into a shell. Code becomes bold. */
function roff(text: string): string {
  return text
    .replaceAll("\\", "\\e")
    .replaceAll("-", "\\-")
    .replaceAll("'", "\\(aq")
    .replace(/`([^`]*)`/g, "\\fB$1\\fR")
    .replace(/^\./, "\\&.");
}

export function bashCompletion(): string {
  const names = COMMANDS.map(({ name }) => name.split(" "));
  const firstWords = [...new Set(names.map(([first]) => first))];
  const parents = firstWords.flatMap((parent) => {
    const children = names.flatMap(([first, second]) => (first === parent && second) || []);
    return children.length > 0 ? `    "${parent} ") words="${children.join(" ")}" ;;` : [];
  });
  return `# bash completion for session-mesh(1)
_session_mesh() {
  local word=\${COMP_WORDS[COMP_CWORD]} before=\${COMP_WORDS[COMP_CWORD - 1]}
  local IFS=$' \\t\\n' words= flags= kind=
  local line="\${COMP_WORDS[*]:1:COMP_CWORD-1} "
  # bash splits --flag=value into three words.
  [[ $word == = ]] && word=
  [[ $before == = ]] && before=\${COMP_WORDS[COMP_CWORD - 2]}
  case \${line#help } in
    "" | " ") words="${firstWords.join(" ")} help" flags=--version ;;
${[...parents, ...COMMANDS.map(completionOf)].join("\n")}
  esac
  [[ $word == -* ]] && words="$flags --help" kind=
  COMPREPLY=()
  case $kind in
    "") mapfile -t COMPREPLY < <(compgen -W "$words" -- "$word") ;;
    FILE | WAR | COMMAND) compopt -o default ;;
    DIRECTORY) compopt -o dirnames ;;
    USER) mapfile -t COMPREPLY < <(compgen -u -- "$word") ;;
  esac
}
complete -F _session_mesh session-mesh
`;
}

function completionOf({ name, flags, arguments: all }: Command): string {
  const shown = flags.filter(({ isHidden }) => !isHidden);
  const { key = "", choices } = all.at(-1) ?? {};
  const valueOf = (flag: Flag): string =>
    `        ${[flag.name, flag.alias ?? []].flat().join(" | ")}) kind=${flag.value} ;;`;
  return [
    `    "${name} "*)`,
    `      flags="${shown.map((flag) => flag.name).join(" ")}"`,
    "      case $before in",
    ...shown.filter(({ value }) => value).map(valueOf),
    `        *) ${choices ? `words="${choices.join(" ")}"` : `kind=${key.toUpperCase()}`} ;;`,
    "      esac ;;",
  ].join("\n");
}
