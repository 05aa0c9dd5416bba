/** Asks the local sidecar for an application's state on all Tomcats. */
import { applicationRows, askCluster, findLocalNodes } from "session-mesh/internal";
import { type Application, nameInMesh } from "../local/application.js";
import { realOf } from "../local/running-tomcat.js";
import type { ClusterState } from "./clearance.js";

/** Returns undefined if no sidecar accessible to this user knows the application. */
export async function askClusterState(app: Application): Promise<ClusterState | undefined> {
  const name = app.facts?.name ?? nameInMesh(app);
  const { nodes } = await findLocalNodes();
  const factsIn = ({ report }: (typeof nodes)[number]) =>
    report.tomcatFacts?.find((each) => realOf(each.catalinaBase) === app.tomcat.base);
  const node =
    nodes.find(factsIn) ??
    nodes.find(({ report }) => report.applications?.some((each) => each.name === name));
  if (!node) return undefined;
  const cluster = await askCluster(node.target);
  const { tomcat, checkIntervalMs, uncheckedMs } = factsIn(node) ?? {};
  return {
    name,
    here: { node: cluster.node, ...(tomcat && { tomcat }) },
    checkIntervalMs: uncheckedMs === 0 ? checkIntervalMs : undefined,
    rows: applicationRows(cluster),
    answering: cluster.members.flatMap((member) => (member.report ? member.node : [])),
    unready: cluster.members.flatMap(({ node, report }) => (report?.isReady === false ? node : [])),
  };
}
