/** Finds the applications that will share their sessions with those of another Tomcat. */
import {
  applicationRows,
  askCluster,
  findLocalNodes,
  NAMESAKE_HINT,
  placeOf,
} from "session-mesh/internal";
import { applicationsOf, deployedManager, nameInMesh } from "./release/application.js";
import { realOf, tomcatInFiles } from "./release/running-tomcat.js";
import { isMeshManager } from "./install/context-xml.js";

/** An application that another Tomcat reports. */
interface Reported {
  readonly name: string;
  readonly place: string;
}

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

export function adviceOn(base: string, reported: readonly Reported[]): string[] {
  if (reported.length === 0) return [];
  const shared = applicationsOf(tomcatInFiles(base)).filter((app) => {
    const manager = deployedManager(app);
    return manager !== undefined && isMeshManager(manager);
  });
  const lines = [...new Set(shared.map(nameInMesh))].sort().flatMap((name) => {
    const places = new Set(reported.flatMap((each) => (each.name === name ? each.place : [])));
    return places.size > 0 ? `"${name}" also runs on ${[...places].join(", ")}.` : [];
  });
  return lines.length > 0 ? [...lines, NAMESAKE_HINT] : [];
}

async function reportedBesides(base: string): Promise<Reported[]> {
  const { nodes } = await findLocalNodes();
  const sidecar = nodes.find(({ report }) => report.applications);
  if (!sidecar) return [];
  const { node, tomcatFacts = [] } = sidecar.report;
  const siblings = tomcatFacts
    .filter(({ catalinaBase }) => realOf(catalinaBase) !== base)
    .map(({ name, catalinaBase }) => ({
      name,
      place: placeOf({ node, tomcat: plain(catalinaBase) }),
    }));
  const remote = applicationRows(await askCluster(sidecar.target))
    .filter((row) => row.node !== node && row.state !== "unknown")
    .map((row) => ({ name: row.name, place: placeOf(row) }));
  return [...siblings, ...remote];
}

/** Tomcat's user can report anything. */
const plain = (text: string): string => text.replace(/\p{Cc}/gu, " ");
