/** What an installed Tomcat lacks for a deploy that fails no request, for `install` and `doctor`. */
import { accessSync, constants, readFileSync } from "node:fs";
import { join } from "node:path";
import type { Check } from "session-mesh/command";
import { isReadable } from "../../host/system.js";
import { isMeshManager, managersOf } from "../local/context-xml.js";
import { findBases } from "../local/find.js";
import { jarChecks } from "./jars.js";
import { lacksOrder, orderWarnings } from "./order.js";
import { pathWarnings } from "./secret-paths.js";
import { signOnWarnings } from "./sign-on.js";
import { earlyConnectors, hasRoute, portOf, withLateBinding } from "../local/server-xml.js";
import { findUnit, scriptSecondsOf, timeoutSecondsOf } from "../local/units.js";
import { entitiesIn } from "../local/xml.js";

/** The Manager's defaults. */
const NOTICE_MS = 7_000;
const DRAIN_MS = 20_000;

/** For the applications' own stop. */
const DESTROY_SECONDS = 3;

const textOf = (file: string, otherwise: string): string =>
  isReadable(file) ? readFileSync(file, "latin1") : otherwise;

function serverOf(base: string): [text: string, file: string] {
  const file = join(base, "conf/server.xml");
  return [textOf(file, "<Server/>"), file];
}

function optionsOf(base: string): Readonly<Record<string, string>> | undefined {
  const file = join(base, "conf/context.xml");
  return managersOf(textOf(file, "<Context/>"), file).find(isMeshManager)?.attributes;
}

const untested = (text: string): Check => ({ result: "untested", text });

/** A line for each part of a file in `conf` that Tomcat reads, and this command cannot. */
function unread(base: string, name: "server.xml" | "context.xml"): string[] {
  const file = join(base, "conf", name);
  try {
    accessSync(file, constants.R_OK);
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === "ENOENT" && name === "context.xml") return [];
    return [`${file} was not checked, because it cannot be read (${code}).`];
  }
  const wanted =
    name === "server.xml"
      ? 'each Connector there has bindOnInit="false"'
      : "it has no other <Manager>";
  return entitiesIn(readFileSync(file, "latin1")).map(
    (entity) => `What ${file} includes as ${entity} was not checked. Make sure that ${wanted}.`,
  );
}

const allUnread = (base: string): string[] => [
  ...unread(base, "server.xml"),
  ...unread(base, "context.xml"),
];

/** Checks each Tomcat that has the Manager in its global `context.xml`. */
export function reviewTomcats(loadedIn: (base: string) => string[]): Check[] {
  try {
    return findBases().flatMap((base) =>
      optionsOf(base)
        ? reviewTomcat(base, loadedIn(base))
        : unread(base, "context.xml").map(untested),
    );
  } catch (error) {
    return [{ result: "untested", text: `Tomcat was not checked: ${(error as Error).message}` }];
  }
}

/** `loaded` has the versions of the jar that it reports, if it runs. */
export function reviewTomcat(base: string, loaded: readonly string[] = []): Check[] {
  const unit = findUnit(base);
  const lacks = [
    withLateBinding(...serverOf(base)).ports.length > 0 && 'bindOnInit="false" on its Connectors',
    unit && lacksOrder(unit) && `the order of ${unit} after the sidecar`,
  ].filter(Boolean);
  const remedy = `Run \`session-mesh tomcat install --restart ${base}\`.`;
  const verdict: Check =
    lacks.length > 0
      ? {
          result: "failed",
          text: `The Tomcat in ${base} lacks ${lacks.join(" and ")}, so a restart can fail requests. ${remedy}`,
        }
      : { result: "ok", text: `The Tomcat in ${base} has all that \`tomcat install\` sets up.` };
  const advice = adviceFor(base, unit);
  const ofJars = jarChecks(base, loaded);
  const warnings = [
    ...(unit ? orderWarnings(unit) : []),
    ...signOnWarnings(base, ...serverOf(base)),
    ...pathWarnings(base, optionsOf(base) ?? {}),
  ].map((text): Check => ({
    result: "warning",
    text,
  }));
  const isWhole = ofJars.length + allUnread(base).length + warnings.length === 0;
  const verdicts = lacks.length > 0 || isWhole ? [verdict] : [];
  return [...verdicts, ...ofJars, ...warnings, ...advice.map(untested)];
}

/** What `install` leaves to the administrator. */
export function adviceFor(base: string, unit: string | undefined): string[] {
  const server = serverOf(base);
  const left = earlyConnectors(withLateBinding(...server).text, server[1]);
  const advice = left.map(
    (each) =>
      `The Connector on ${portOf(each)} stays open while Tomcat stops, so its proxy needs health checks. ` +
      'Unless jsvc opens that port as root, give it bindOnInit="false".',
  );
  if (hasRoute(...server) && optionsOf(base)?.["rebindRoute"] === undefined) {
    advice.push(
      `When all Tomcats run this version, add rebindRoute="true" to the MeshManager in ${base}/conf/context.xml. ` +
        "Until then, users whose Tomcat is down are not sticky.",
    );
  }
  return [...allUnread(base), ...advice, ...stopAdvice(base, unit)];
}

/** A line for each way in which its stop would cut off the drain. */
export function stopAdvice(base: string, unit: string | undefined): string[] {
  const options = optionsOf(base);
  const drainMs = Number(options?.["drainMs"] ?? DRAIN_MS);
  const noticeMs = Number(options?.["noticeMs"] ?? Math.min(NOTICE_MS, drainMs));
  const seconds = Math.ceil((noticeMs + drainMs) / 1_000) + DESTROY_SECONDS;
  // A value such as ${drain} is known only to Tomcat.
  if (Number.isNaN(seconds) || drainMs === 0) return [];
  const need = `Tomcat can take ${seconds} s to stop`;
  if (unit === undefined) {
    return [
      `${need}. If you use shutdown.sh with -force, write \`shutdown.sh ${seconds} -force\`.`,
    ];
  }
  const [timeout, script] = [timeoutSecondsOf(unit), scriptSecondsOf(unit)];
  return [
    timeout < seconds &&
      `${need}, but ${unit} kills it after ${timeout} s. Set TimeoutStopSec=${seconds} or more.`,
    script < seconds &&
      `${need}, but the ExecStop of ${unit} waits ${script} s at most. Replace that line with SuccessExitStatus=143: systemd's own signal stops Tomcat in order.`,
  ].filter((line) => line !== false);
}
