/** Asks this machine's sidecar how an application is on all machines. */
import { applicationRows, askCluster, findLocalNodes } from "session-mesh/internal";
import { type Application, managerOf } from "./application.js";
import type { Spread } from "./refusals.js";
import { realOf } from "./running-tomcat.js";

/** Undefined if no sidecar that this user can ask knows the application. */
export async function askSpread(app: Application): Promise<Spread | undefined> {
  const unpacked = (app.current ?? app.war).replace(/\.war$/i, "");
  const name = app.facts?.name ?? (managerOf(app, unpacked)?.attributes["application"] || app.name);
  const { nodes } = await findLocalNodes();
  const node =
    nodes.find(({ report }) =>
      report.tomcatFacts?.some((each) => realOf(each.catalinaBase) === app.tomcat.base),
    ) ?? nodes.find(({ report }) => report.applications?.some((each) => each.name === name));
  if (!node) return undefined;
  const cluster = await askCluster(node.target);
  return { cluster, rows: applicationRows(cluster).filter((row) => row.name === name) };
}
