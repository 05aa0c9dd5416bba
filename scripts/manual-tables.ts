/**
 * The manual's tables of errors, log lines, limits and the sidecar's settings, made from the code.
 *
 * The doc comment of a message or a limit goes into its row. A link in such a comment starts at the
 * repository's root, as in `[Sizing](docs/guides/STORAGE-AND-SIZING.md)`.
 */
import { readdirSync, readFileSync } from "node:fs";
import { join, posix } from "node:path";
import { ERRORS, type ErrorId } from "../apps/cli/src/errors.js";
import { LIVE_ERRORS } from "../apps/cli/src/errors/live.js";
import { MACHINE_ERRORS } from "../apps/cli/src/errors/machine.js";
import { RELEASE_ERRORS } from "../apps/cli/src/errors/release.js";
import { SITE_ERRORS } from "../apps/cli/src/errors/site.js";
import { TOMCAT_ERRORS } from "../apps/cli/src/errors/tomcat.js";
import { TRANSFER_ERRORS } from "../apps/cli/src/errors/transfer.js";
import { CONFIG_KEYS, type ConfigKey } from "../packages/sidecar/src/config/keys.js";
import { DEFAULT_LIMITS, type Limits } from "../packages/core/src/config.js";
import { type MessageText, VALUE_ERRORS } from "../packages/core/src/errors.js";
import { COMMAND_ERRORS } from "../packages/session-mesh/src/messages/errors/command.js";
import { DOCUMENT_ERRORS } from "../packages/session-mesh/src/messages/errors/document.js";
import { HTTP_ERRORS } from "../packages/session-mesh/src/messages/errors/http.js";
import { NODE_ERRORS } from "../packages/session-mesh/src/messages/errors/node.js";
import { OPTION_ERRORS } from "../packages/session-mesh/src/messages/errors/option.js";
import { REQUEST_ERRORS } from "../packages/session-mesh/src/messages/errors/request.js";
import { STORAGE_ERRORS } from "../packages/session-mesh/src/messages/errors/storage.js";
import { VERIFY_ERRORS } from "../packages/session-mesh/src/messages/errors/verify.js";
import { LOG_LINES } from "../packages/session-mesh/src/messages/log-lines.js";
import { DAEMON_ERRORS } from "../packages/sidecar/src/errors.js";
import { JAR_ERRORS } from "../packages/tomcat/src/errors.js";
import type { Regions } from "./manual-regions.js";
import { ROOT } from "./tools.js";

const MESSAGES = "packages/session-mesh/src/messages";

/** The enums with the messages of the Manager, the collections and the starter. */
export const JAVA_CATALOGS = {
  manager: "packages/tomcat/src/main/java/sessionmesh/tomcat/internal/report/Problem.java",
  collections: "packages/tomcat/collections/src/main/java/sessionmesh/collections/Problem.java",
  starter: "packages/spring-boot-starter/src/main/java/sessionmesh/boot/Problem.java",
} as const;

type Message = readonly [id: string, text: MessageText];

const read = (path: string): string => readFileSync(join(ROOT, path), "utf8");

export function errorTables(): Regions {
  const notes = docComments(
    [
      ...[`${MESSAGES}/errors`, "apps/cli/src/errors"].flatMap((folder) =>
        readdirSync(join(ROOT, folder)).map((file) => `${folder}/${file}`),
      ),
      "packages/sidecar/src/errors.ts",
      "packages/core/src/errors.ts",
      "packages/tomcat/src/errors.ts",
      ...Object.values(JAVA_CATALOGS),
    ]
      .map(read)
      .join(""),
  );
  const tableOf = (...lists: (readonly Message[])[]): string =>
    messageTable(byTopic(lists.flat()), notes);
  const { entries } = Object;
  const ofNode = entries(NODE_ERRORS);
  const isOfSite = ([id]: Message): boolean => id.startsWith("SM_SITE_");
  return {
    Options: tableOf(entries(OPTION_ERRORS)),
    Ports: tableOf(ofNode.filter(([, { code }]) => code === "listen")),
    Storage: tableOf(entries(STORAGE_ERRORS)),
    "The state of the mesh": tableOf(ofNode.filter(([, { code }]) => code !== "listen")),
    "In request handlers": tableOf(entries(REQUEST_ERRORS), entries(DOCUMENT_ERRORS)),
    "Values that a session cannot hold": tableOf(entries(VALUE_ERRORS)),
    "The sidecar": tableOf(entries(DAEMON_ERRORS)),
    "Setting a machine up": tableOf(
      entries(MACHINE_ERRORS),
      entries(TOMCAT_ERRORS),
      entries(LIVE_ERRORS),
      entries(RELEASE_ERRORS).filter((message) => !isOfSite(message)),
    ),
    "The command": tableOf(
      entries(RELEASE_ERRORS).filter(isOfSite),
      entries(SITE_ERRORS),
      entries({ ...COMMAND_ERRORS, ...VERIFY_ERRORS, ...TRANSFER_ERRORS, ...JAR_ERRORS }),
    ),
    "HTTP endpoints": tableOf(entries(HTTP_ERRORS)),
    Tomcat: tableOf(javaMessages(JAVA_CATALOGS.manager)),
    "Java collections": tableOf(javaMessages(JAVA_CATALOGS.collections)),
    "Spring Boot": tableOf(javaMessages(JAVA_CATALOGS.starter)),
  };
}

/** These errors are defined in another package than their topic's. Each row follows that of its key. */
const FOLLOWERS: Readonly<Record<string, ErrorId>> = {
  SM_CONFIG_NOT_OBJECT: "SM_CONFIG_UNREADABLE",
  SM_SETUP_ROOT: "SM_SETUP_USER",
  SM_SETUP_PORT_TAKEN: "SM_MACHINE_RETIRED",
};

function byTopic(messages: readonly Message[]): Message[] {
  const followers: string[] = Object.values(FOLLOWERS);
  return messages
    .filter(([id]) => !followers.includes(id))
    .flatMap((message): Message[] => {
      const next = FOLLOWERS[message[0]];
      return next ? [message, [next, ERRORS[next]]] : [message];
    });
}

/** Reads the constants of an enum. Each has two string literals, which are valid JSON too. */
export function javaMessages(path: string): Message[] {
  const constants = read(path).matchAll(/^ {2}(SM_\w+)\((?:\s*(".*"),\s*(".*")\)[,;]$)?/gm);
  return [...constants].map(([, id = "", problem, remedy]) => {
    if (!problem || !remedy) throw new Error(`Give ${id} in ${path} two plain string literals.`);
    return [id, { problem: JSON.parse(problem), remedy: JSON.parse(remedy) }];
  });
}

/** Leaves out the lines that the monitoring guide explains under their problems. */
export function logTables(): Regions {
  const problems = read("docs/guides/MONITORING.md").split(/^## Problems$/m)[1] ?? "";
  const lines = Object.entries(LOG_LINES).filter(([id]) => !problems.includes(`\`${id}\``));
  return { "Log lines": messageTable(lines, docComments(read(`${MESSAGES}/log-lines.ts`))) };
}

function messageTable(messages: readonly Message[], notes: ReadonlyMap<string, string>): string {
  const rows = messages.map(([id, { problem, remedy }]) => [
    `\`${id}\``,
    problem,
    [remedy, notes.get(id) ?? []].flat().join(" "),
  ]);
  return table(["id", "message", "what to do"], rows);
}

/** The groups of limits that users rarely need, which are on a page of the internals. */
const INNER_LIMITS = new Set(["Detecting failed nodes", "Replication", "Writing to disk"]);

export function limitTables(): Regions {
  return limitTablesFor("docs/reference", (heading) => !INNER_LIMITS.has(heading));
}

export function innerLimitTables(): Regions {
  return limitTablesFor("docs/internals", (heading) => INNER_LIMITS.has(heading));
}

/** Each `//` comment in the interface `Limits` is the heading of the limits that follow it. */
function limitTablesFor(folder: string, isOnPage: (heading: string) => boolean): Regions {
  const body = /^export interface Limits \{$([^]*?)^\}/m.exec(read("packages/core/src/config.ts"));
  const groups = body![1]!.split(/^ {2}\/\/ /m).slice(1);
  return Object.fromEntries(
    groups.flatMap((group) => {
      const heading = group.split("\n")[0]!;
      if (!isOnPage(heading)) return [];
      const rows = [...docComments(group, folder)].map(([name, meaning]) => [
        `\`${name}\``,
        amountOf(name as keyof Limits),
        meaning,
      ]);
      return [[heading, table(["limit", "default", "meaning"], rows)]];
    }),
  );
}

/** The units of a limit by a word in its name, largest first. */
const UNITS = {
  Ms: { d: 86_400_000, h: 3_600_000, min: 60_000, s: 1_000, ms: 1 },
  Bytes: { GiB: 1_024 ** 3, MiB: 1_024 ** 2, KiB: 1_024, B: 1 },
};

function amountOf(name: keyof Limits): string {
  const value = DEFAULT_LIMITS[name];
  const [, units = {}] = Object.entries(UNITS).find(([word]) => name.includes(word)) ?? [];
  const [unit, size] = Object.entries<number>(units).find(([, each]) => value % each === 0) ?? [];
  return size ? `${value / size} ${unit}` : value.toLocaleString("en");
}

/** The headings of the settings by the first part of their names. All others are the node's. */
const SETTING_HEADINGS: Readonly<Record<string, string>> = {
  storage: "Storage",
  admin: "Admin server",
  redis: "Redis port",
  memcached: "memcached port",
  keys: "Keys",
  drain: "Shutdown",
};

export function settingTables(): Regions {
  const keys = CONFIG_KEYS.filter(({ path }) => path[0] !== "limits");
  const headingOf = ({ path }: ConfigKey): string => SETTING_HEADINGS[path[0]!] ?? "The node";
  const rowOf = ({ name, defaultValue, description }: ConfigKey): string[] => [
    `\`${name}\``,
    defaultValue === undefined ? "" : `\`${JSON.stringify(defaultValue)}\``,
    description,
  ];
  return Object.fromEntries(
    [...new Set(keys.map(headingOf))].map((heading) => {
      const rows = keys.filter((key) => headingOf(key) === heading).map(rowOf);
      return [heading, table(["key", "default", "meaning"], rows)];
    }),
  );
}

/** The doc comments of the members of an object, an interface or an enum, for a page in `folder`. */
function docComments(source: string, folder = "docs/reference"): Map<string, string> {
  const members = source.matchAll(
    /^ {2}\/\*\*((?:(?!\*\/)[^])*)\*\/\n {2}(?:readonly )?(\w+)[:(]/gm,
  );
  return new Map(
    [...members].map(([, comment = "", name = ""]) => [
      name,
      comment
        .replace(/\n +(\* )?/g, " ")
        .replace(/(?<=\]\()docs\/[^)]+/g, (link) => posix.relative(folder, link))
        .trim(),
    ]),
  );
}

/** Outside a code span, Markdown would take `<Manager>` for an HTML tag. */
function escaped(cell: string): string {
  return cell
    .replace(/`[^`]*`|<(?=[a-z/])/gi, (found) => (found === "<" ? "&lt;" : found))
    .replaceAll("|", "\\|");
}

function table(head: readonly string[], rows: readonly (readonly string[])[]): string {
  const lineOf = (cells: readonly string[]): string => `| ${cells.map(escaped).join(" | ")} |`;
  return [lineOf(head), `|${"---|".repeat(head.length)}`, ...rows.map(lineOf)].join("\n");
}
