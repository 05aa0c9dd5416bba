/** Compares a Tomcat's applications with those of the same names that other Tomcats report. */
import { tomcatFactsOf } from "@session-mesh/sidecar";
import {
  type ApplicationRow,
  applicationRows,
  askCluster,
  findLocalNodes,
  incompatibleWith,
  NAMESAKE_HINT,
  placesOf,
} from "session-mesh/internal";
import { errorMessage } from "../errors.js";
import { say } from "../host/changes.js";
import { setupError } from "../host/setup-error.js";
import { asReported } from "../machine/tomcat-keys.js";
import {
  type Application,
  applicationsOf,
  defaultName,
  deployedManager,
  nameInMesh,
} from "./local/application.js";
import {
  currentTomcat,
  realOf,
  type RunningTomcat,
  tomcatInFiles,
} from "./local/running-tomcat.js";
import { isMeshManager } from "./local/context-xml.js";
import type { KeyFile } from "./install/key-copy.js";
import { findOverrides } from "./local/overrides.js";
import { plain } from "./local/plain.js";
import { refuseStrangers } from "./strangers.js";

/** Lines for `install`, which also works without a sidecar. */
export async function namesakeAdvice(base: string): Promise<string[]> {
  try {
    return adviceOn(base, await reportedBesides(base));
  } catch (error) {
    return [
      `The applications' names were not compared with those of other Tomcats: ${(error as Error).message}`,
    ];
  }
}

export function adviceOn(base: string, reported: readonly ApplicationRow[]): string[] {
  if (reported.length === 0) return [];
  const shared = applicationsOf(tomcatInFiles(base)).filter((app) => {
    const manager = deployedManager(app);
    return manager !== undefined && isMeshManager(manager);
  });
  const lines = [...new Set(shared.map(nameInMesh))].sort().flatMap((name) => {
    const places = placesOf(reported.filter((each) => each.name === name));
    return places === "" ? [] : `"${name}" also runs on ${places}.`;
  });
  return lines.length > 0 ? [...lines, NAMESAKE_HINT] : [];
}

/**
 * Precedes a first `install`, and refuses it if a namesake has other keys or is another application.
 * Without an answer it goes on, and `namesakeAdvice` says why.
 */
export async function refuseOtherKeys(base: string, keyFile: KeyFile): Promise<void> {
  const reported = await reportedBesides(base).catch(() => []);
  for (const line of reviewKeys(base, keyFile, reported)) say(line);
  if (reported.length === 0) return;
  await refuseStrangers(
    base,
    applicationsWithoutManager(await currentTomcat(base, "tomcat install")),
  );
}

/**
 * Throws if an application that is about to be shared runs elsewhere with other keys. If only other
 * applications do, it returns a warning, because one of them may be deployed here later.
 */
export function reviewKeys(
  base: string,
  { file, keys }: KeyFile,
  reported: readonly ApplicationRow[],
): string[] {
  const incompatible = incompatibleWith(asReported(keys), reported);
  if (incompatible.length === 0) return [];
  const names = applicationsWithoutManager(tomcatInFiles(base)).map(defaultName);
  const shared = incompatible.filter(({ name }) => names.includes(name));
  const rows = shared.length > 0 ? shared : incompatible;
  const applications = [...new Set(rows.map(({ name }) => name))].join(", ");
  const values = { file, applications, places: placesOf(rows) };
  if (shared.length > 0) throw setupError("SM_SETUP_OTHER_TOMCAT_KEY", values);
  return [`Warning: ${errorMessage("SM_SETUP_OTHER_TOMCAT_KEY", values)}`];
}

/** Those that get the Manager of the global `context.xml`. */
export function applicationsWithoutManager(tomcat: RunningTomcat): Application[] {
  const files = findOverrides(tomcat.base)
    .filter(({ kind }) => kind === "manager" || kind === "mesh-manager")
    .map(({ file }) => file);
  return applicationsOf(tomcat).filter(
    ({ contextFile, war, folder, declared }) =>
      ![contextFile, war, `${folder}/META-INF/context.xml`].some((file) => files.includes(file)) &&
      !declared?.children.some(({ name }) => name === "Manager"),
  );
}

async function reportedBesides(base: string): Promise<ApplicationRow[]> {
  const { nodes } = await findLocalNodes();
  const sidecar = nodes.find(({ report }) => report.applications);
  if (!sidecar) return [];
  const { node } = sidecar.report;
  const siblings = tomcatFactsOf(sidecar.report)
    .filter(({ catalinaBase }) => realOf(catalinaBase) !== base)
    .map(({ name, catalinaBase, keys }): ApplicationRow => ({
      name,
      node,
      tomcat: plain(catalinaBase),
      state: "serving",
      ...(keys && { keys }),
    }));
  const remote = applicationRows(await askCluster(sidecar.target)).filter(
    (row) => row.node !== node && row.state !== "unknown",
  );
  return [...siblings, ...remote];
}
