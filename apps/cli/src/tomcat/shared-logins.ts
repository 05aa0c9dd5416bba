/** Finds two Tomcats of this machine that store an application's sessions under the same name. */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { tomcatFactsOf } from "@session-mesh/sidecar";
import type { Check } from "session-mesh/command";
import { findLocalNodes } from "session-mesh/internal";
import { errorMessage } from "../errors.js";
import { setupError } from "../host/setup-error.js";
import { recordedBases, sharesLogins } from "./install/instance-records.js";
import { applicationsOf, defaultName, deployedManager } from "./local/application.js";
import { isMeshManager } from "./local/context-xml.js";
import { findBases } from "./local/find.js";
import {
  currentTomcat,
  readXml,
  realOf,
  type RunningTomcat,
  tomcatInFiles,
} from "./local/running-tomcat.js";
import { plain } from "./local/plain.js";
import { applicationsWithoutManager } from "./namesakes.js";

interface Instance {
  readonly base: string;
  /** Its `sessionMeshInstance`, or empty. */
  readonly name: string;
  /** The names under which it shares sessions. */
  readonly applications: readonly string[];
}

/** Precedes a first `install`. An instance without applications may get any path later. */
export async function refuseSharedLogins(base: string): Promise<void> {
  const tomcat = await currentTomcat(base, "tomcat install");
  const applications = applicationsWithoutManager(tomcat).map(defaultName);
  const own = { base, name: nameOf(tomcat), applications };
  for (const other of await connectedInstances(base)) {
    const isOpen =
      own.name === other.name && isStandalone(other.base) && [own, other].some(isEmpty);
    if (isOpen || sharedBy(own, other).length > 0)
      throw setupError("SM_SETUP_SHARED_LOGINS", valuesOf(own, other));
  }
}

/** For `doctor`: a warning for each pair of which neither was told to share. */
export async function sharedLoginChecks(): Promise<Check[]> {
  try {
    const instances = (await connectedInstances()).filter(
      ({ base }) => isStandalone(base) && !sharesLogins(base),
    );
    return instances.flatMap((own, at) =>
      instances
        .slice(0, at)
        .filter((other) => sharedBy(own, other).length > 0 && !areOneTomcat(own, other))
        .map((other) => ({
          result: "warning",
          text: errorMessage("SM_SETUP_SHARED_LOGINS", valuesOf(own, other)),
        })),
    );
  } catch (error) {
    const text = `Whether two Tomcats share their logins: ${(error as Error).message}`;
    return [{ result: "untested", text }];
  }
}

const isEmpty = ({ base }: Instance): boolean => applicationsOf(tomcatInFiles(base)).length === 0;

/** An embedded Tomcat has no `server.xml`, and gets no further application. */
const isStandalone = (base: string): boolean => existsSync(join(base, "conf/server.xml"));

const sharedBy = (own: Instance, other: Instance): string[] => [
  ...new Set(own.applications.filter((name) => other.applications.includes(name))),
];

/** Two directories with the same ports are one Tomcat before and after an update. */
function areOneTomcat(own: Instance, other: Instance): boolean {
  const [ours = [], theirs = []] = [own, other].map(({ base }) =>
    applicationsOf(tomcatInFiles(base)).flatMap(({ connectors }) => connectors),
  );
  return ours.some((url) => theirs.includes(url));
}

function valuesOf(own: Instance, other: Instance) {
  return {
    other: plain(other.base),
    applications: plain(sharedBy(own, other).join(", ")) || "any application with the same path",
    base: plain(own.base),
    file: plain(join(own.base, "conf/catalina.properties")),
  };
}

const nameOf = ({ facts: [told], properties }: RunningTomcat): string =>
  (told ? told.instance : properties["sessionMeshInstance"]?.trim()) ?? "";

/** One that runs is known by its report, and any other by its files. */
async function connectedInstances(except?: string): Promise<Instance[]> {
  const { nodes } = await findLocalNodes().catch(() => ({ nodes: [] }));
  const reported = nodes.flatMap(({ report }) => tomcatFactsOf(report));
  const bases = [...findBases(), ...recordedBases(), ...reported.map((each) => each.catalinaBase)];
  return [...new Set(bases.map(realOf))].flatMap((base) => {
    if (base === except) return [];
    const facts = reported.filter(({ catalinaBase }) => realOf(catalinaBase) === base);
    const tomcat = { ...tomcatInFiles(base), facts };
    if (facts.length === 0 && !hasGlobalManager(tomcat)) return [];
    const applications = facts.length > 0 ? facts.map(({ name }) => name) : namesInFiles(tomcat);
    // A name without a path was chosen for that application, with the Manager's `application`.
    const paths = applications.filter((name) => name.includes("/"));
    return { base, name: nameOf(tomcat), applications: paths };
  });
}

function hasGlobalManager(tomcat: RunningTomcat): boolean {
  const context = readXml(tomcat, join(tomcat.base, "conf/context.xml"));
  return context?.children.some(isMeshManager) ?? false;
}

function namesInFiles(tomcat: RunningTomcat): string[] {
  return applicationsOf(tomcat).flatMap((app) => {
    const manager = deployedManager(app);
    if (!manager || !isMeshManager(manager)) return [];
    return manager.attributes["application"] || defaultName(app);
  });
}
