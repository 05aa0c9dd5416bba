/** The Tomcat that a release is for: how it was started, and its files as it reads them. */
import { closeSync, existsSync, fstatSync, openSync, readFileSync, realpathSync } from "node:fs";
import { join } from "node:path";
import { type TomcatFacts, tomcatFactsOf } from "@session-mesh/sidecar";
import { findLocalNodes } from "session-mesh/internal";
import { setupError } from "../../host/setup-error.js";
import { accessForTomcat, findBase, FIRST_LOGIN_UID } from "./find.js";
import { type Launch, launchOf, runningTomcats, type TomcatProcess, unitOf } from "./processes.js";
import { type Element, parseRoot } from "./xml.js";

/** A JVM takes options from these variables too. */
export const OPTION_VARIABLES: readonly string[] = [
  "JAVA_TOOL_OPTIONS",
  "JDK_JAVA_OPTIONS",
  "_JAVA_OPTIONS",
];

/** A Tomcat of this machine. */
export interface RunningTomcat {
  readonly base: string;
  readonly launch: Launch;
  /** Its system properties, with those of `catalina.properties`. */
  readonly properties: Readonly<Record<string, string>>;
  /** What it has told its sidecar. None if this user cannot ask the sidecar. */
  readonly facts: readonly (TomcatFacts & { readonly name: string; readonly tomcat?: string })[];
  /** Files that another user than root could have written count as absent. */
  readonly trustsOnlyRoot?: boolean;
}

/** The real path, if the file exists. */
export const realOf = (path: string): string => (existsSync(path) ? realpathSync(path) : path);

export async function findRunningTomcat(
  directory: string | undefined,
  verb: string,
): Promise<RunningTomcat> {
  if (process.platform !== "linux") throw setupError("SM_SETUP_LINUX", { verb });
  const base = findBase(directory);
  const all = processesOf(base);
  // jsvc stays root, and runs Tomcat as its child.
  const found = all.find((each) => each.uid !== 0) ?? all[0];
  if (!found) throw setupError("SM_RELEASE_NOT_RUNNING", { base });
  // A unit's user cannot restart it for a rollback, and on Debian cannot even inspect its process.
  const uid = process.getuid?.();
  if (uid !== 0 && (uid !== found.uid || unitOf(found)))
    throw setupError("SM_SETUP_ROOT", { verb });
  const launch = launchOf(found);
  const options = OPTION_VARIABLES.flatMap((name) => wordsOf(launch.env[name] ?? ""));
  const defined = [...options.map((word) => word.replace(/["']/g, "")), ...launch.words]
    .filter((word) => word.startsWith("-D"))
    .map((word) => word.slice(2).split(/=(.*)/s, 2));
  const properties = {
    ...Object.fromEntries(defined),
    ...readProperties(base, false),
    "catalina.base": base,
    "catalina.home": found.home,
  };
  // A sidecar that cannot be asked must not keep a forced deploy from repairing a site.
  const { nodes } = await findLocalNodes().catch(() => ({ nodes: [] }));
  const facts = nodes
    .flatMap(({ report }) => tomcatFactsOf(report))
    .filter(({ catalinaBase }) => realOf(catalinaBase) === base);
  return { base, launch, properties, facts };
}

/** As it runs, or else as its files tell. */
export async function currentTomcat(base: string, verb: string): Promise<RunningTomcat> {
  return processesOf(base).length > 0 ? findRunningTomcat(base, verb) : tomcatInFiles(base);
}

/** The same Tomcat without all that its own user can influence. */
export function asRootWroteIt({ base, launch }: RunningTomcat): RunningTomcat {
  const properties = {
    ...readProperties(base, true),
    "catalina.base": base,
    "catalina.home": base,
  };
  return { base, launch: { ...launch, env: {} }, properties, facts: [], trustsOnlyRoot: true };
}

/** A Tomcat that need not run, as far as its files tell. */
export function tomcatInFiles(base: string): RunningTomcat {
  const properties = { ...readProperties(base, false), "catalina.base": base };
  // Reading files needs nothing of a launch but its variables.
  return { base, launch: { env: {} } as Launch, properties, facts: [] };
}

function read(file: string, trustsOnlyRoot = false): Buffer | undefined {
  if (!existsSync(file)) return undefined;
  const open = openSync(file, "r");
  try {
    const { uid, gid, mode } = fstatSync(open);
    const isRoots = uid === 0 && (mode & (gid === 0 ? 0o002 : 0o022)) === 0;
    return isRoots || !trustsOnlyRoot ? readFileSync(open) : undefined;
  } finally {
    closeSync(open);
  }
}

/** Any user can start a process that looks like this Tomcat, so only its own users count. */
export function processesOf(base: string): TomcatProcess[] {
  const owner = accessForTomcat(base, undefined);
  return runningTomcats().filter(
    (each) =>
      realpathSync(each.base) === base &&
      (each.uid < FIRST_LOGIN_UID || each.uid === owner.uid || launchOf(each).gid === owner.gid),
  );
}

/** Splits at blanks outside of quotes, and keeps the quotes. */
export function wordsOf(options: string): string[] {
  return options.match(/(?:"[^"]*"|'[^']*'|\S)+/g) ?? [];
}

/** Replaces `${name}` and `${name:-default}`. */
export function expand({ properties, launch }: RunningTomcat, text: string): string {
  const sources = properties["org.apache.tomcat.util.digester.PROPERTY_SOURCE"] ?? "";
  const values = {
    ...properties,
    ...(sources.includes("EnvironmentPropertySource") && launch.env),
  };
  return text.replace(
    /\$\{(.+?)(?::-(.*?))?\}/g,
    (whole, name: string, otherwise?: string) => values[name] ?? otherwise ?? whole,
  );
}

/** An XML file of Tomcat, with the properties in its attributes replaced. */
export function readXml(tomcat: RunningTomcat, file: string): Element | undefined {
  const text = read(file, tomcat.trustsOnlyRoot)?.toString();
  if (text === undefined) return undefined;
  const expanded = (element: Element): Element => ({
    ...element,
    attributes: Object.fromEntries(
      Object.entries(element.attributes).map(([name, value]) => [name, expand(tomcat, value)]),
    ),
    children: element.children.map(expanded),
  });
  return expanded(parseRoot(text.replace(/^\ufeff/, ""), file));
}

function readProperties(base: string, trustsOnlyRoot: boolean): Record<string, string> {
  const text =
    read(join(base, "conf/catalina.properties"), trustsOnlyRoot)?.toString("latin1") ?? "";
  const joined = text.replace(/^[ \t]*[#!].*/gm, "").replace(/\\\r?\n[ \t]*/g, "");
  const lines = joined.matchAll(/^[ \t]*([^\s=:]+)[ \t]*[=:]?[ \t]*(.*)/gm);
  return Object.fromEntries(
    [...lines].map(([, name, value = ""]) => [name, value.replace(/\\(.)/g, "$1")]),
  );
}
