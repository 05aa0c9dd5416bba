/** Turns what the sidecars know of an application into the servers that `clearanceOf` judges. */
import type { Millis } from "session-mesh";
import {
  type ApplicationRow,
  applicationRows,
  type ClusterReport,
  placeOf,
  UNCHECKED_MS_MIN,
} from "session-mesh/internal";
import { isLastServer, keepsUsers, type Server, type Situation } from "./clearance.js";
import { FAILURES, trafficOf } from "./traffic.js";

/** The cluster, as one sidecar sees it. */
export interface ClusterState {
  /** The state of every application on every Tomcat. */
  readonly rows: readonly ApplicationRow[];
  /** The nodes that have answered. */
  readonly answering: readonly string[];
  /** Those of them that are not ready, and so fail the health checks of their Tomcats. */
  readonly unready: readonly string[];
}

/** A Tomcat, and the name of one of its applications. */
export type Place = Pick<ApplicationRow, "name" | "node" | "tomcat">;

/** Takes from the answer of `/cluster` what decides whether a Tomcat serves. */
export function clusterStateOf(cluster: ClusterReport): ClusterState {
  const { members } = cluster;
  return {
    rows: applicationRows(cluster),
    answering: members.flatMap(({ node, report }) => (report ? node : [])),
    unready: members.flatMap(({ node, report }) => (report?.isReady === false ? node : [])),
  };
}

/** That Tomcat, and the application's others, except on machines that answer and do not report it. */
export function situationOf({ rows, answering, unready }: ClusterState, place: Place): Situation {
  const named = rows.filter(({ name }) => name === place.name);
  const own = named.find((row) => placeOf(row) === placeOf(place) && row.state === "serving");
  // Earlier checks may have come from a script, so a gap is measured against checks that go on.
  const intervalsMs = named.flatMap(({ checkIntervalMs }) => checkIntervalMs ?? []);
  const missedMs = Math.max(FAILURES * Math.max(0, ...intervalsMs), UNCHECKED_MS_MIN);
  const serverOf = (row: ApplicationRow): Server => ({
    ...trafficOf(row),
    name: placeOf(row),
    state:
      row !== own && row.state === "serving" && unready.includes(row.node)
        ? "unready"
        : STATES[row.state],
    isDeploying: row.isDeploying,
    checks: checksOf(row, missedMs),
    checker: row.checker,
    balancer: row.balancer,
    // Only the same release is sure to have the same servlets.
    lacksServlet:
      row.release === own?.release &&
      row.failedServlets?.some((servlet) => !own?.failedServlets?.includes(servlet)),
  });
  return {
    here: own ? serverOf(own) : { name: placeOf(place), state: "down" },
    others: named
      .filter((row) => placeOf(row) !== placeOf(place))
      .filter((row) => !(row.state === "unknown" && answering.includes(row.node)))
      .map(serverOf),
  };
}

const STATES: Readonly<Record<ApplicationRow["state"], Server["state"]>> = {
  serving: "serving",
  starting: "unready",
  draining: "unready",
  unknown: "unreachable",
  failed: "down",
  gone: "down",
};

function checksOf(row: ApplicationRow, missedMs: Millis): Server["checks"] {
  if (row.checkIntervalMs !== undefined) return "regular";
  return (row.uncheckedMs ?? 0) > missedMs ? "stopped" : undefined;
}

/** A Tomcat whose deploy has just ended passes its health checks again. */
function situationNow(state: ClusterState, place: Place): Situation {
  const rows = state.rows.map((row) => (row.hasDeployed ? { ...row, isDeploying: false } : row));
  return situationOf({ ...state, rows }, place);
}

/** Whether no other Tomcat passes its health checks now. */
export function isLastTomcat(state: ClusterState, place: Place): boolean {
  return isLastServer(situationNow(state, place));
}

/** Whether a deploy must let this Tomcat's health checks pass, and make its users wait. */
export function deploysInPlace(state: ClusterState, place: Place): boolean {
  return keepsUsers(situationNow(state, place));
}

/** The applications that serve on a ready node, and that no other machine would take over. */
export function servedOnlyBy(state: ClusterState, node: string): string[] {
  if (state.unready.includes(node)) return [];
  const own = state.rows.filter((row) => row.node === node && row.state === "serving");
  const elsewhere = state.rows.filter((row) => row.node !== node);
  const last = own.filter((row) => isLastTomcat({ ...state, rows: [row, ...elsewhere] }, row));
  return [...new Set(last.map(({ name }) => name))];
}
