/** Whether the Tomcats of an application can read each other's sessions, by digests of their keys. */
import type { Millis } from "@session-mesh/core";
import { byCause, type Finding, finding, problemOf } from "../../messages/finding.js";
import { type ApplicationRow, applicationRows, placeOf, placesOf } from "./application-view.js";
import { hasEnded, type TomcatKeys } from "./application.js";
import type { ClusterReport } from "../cluster-view.js";

/** Whether users can move both ways. That holds in each step of a key change. */
export function areCompatible(a: TomcatKeys, b: TomcatKeys): boolean {
  const reads = (reader: TomcatKeys, { digests: [first = ""] }: TomcatKeys): boolean =>
    reader.digests.includes(first);
  return (!a.isRequired && !b.isRequired) || (reads(a, b) && reads(b, a));
}

/** The rows whose Tomcat runs the application, and cannot share sessions with these keys. */
export function incompatibleWith(
  keys: TomcatKeys,
  rows: readonly ApplicationRow[],
): ApplicationRow[] {
  return rows.filter((row) => row.keys && !hasEnded(row) && !areCompatible(keys, row.keys));
}

/** Adds a problem for each two groups of Tomcats that log each other's users out. */
export function withKeyProblems(cluster: ClusterReport, nowMs: Millis): ClusterReport {
  const found = keyProblems(applicationRows(cluster));
  const problems = found.map((each) => problemOf(each, cluster.node, nowMs));
  return { ...cluster, problems: [...cluster.problems, ...problems].sort(byCause) };
}

function keyProblems(rows: readonly ApplicationRow[]): Finding[] {
  const found = new Map<string, { node: string; one: string; other: string; names: string[] }>();
  for (const [name, its] of byName(rows)) {
    const first = its.find(({ keys }) => keys && incompatibleWith(keys, its).length > 0);
    if (!first?.keys) continue;
    const others = incompatibleWith(first.keys, its);
    const alike = its.filter(({ keys }) => keys?.digests.join() === first.keys?.digests.join());
    const [one, other] = [placesOf(alike), placesOf(others)];
    // The smaller group is more likely at fault.
    const { node } = (others.length <= alike.length && others[0]) || first;
    const names = [...(found.get(one + other)?.names ?? []), name];
    found.set(one + other, { node, one, other, names });
  }
  return [...found.values()].map(({ node, one, other, names }) =>
    finding({ id: "tomcat-keys-differ", node }, "SM_TOMCAT_KEYS_DIFFER", {
      one,
      other,
      applications: names.join(", "),
    }),
  );
}

/** A line that names the Tomcats whose keys are not known, if they share an application. */
export function uncomparedNotes(rows: readonly ApplicationRow[]): string[] {
  const shared = [...byName(rows).values()].filter((its) => new Set(its.map(placeOf)).size > 1);
  const unknown = shared.flat().filter(({ keys }) => !keys);
  if (unknown.length === 0) return [];
  return [
    `Tomcat's keys were not compared on ${placesOf(unknown)}. That needs a running application.`,
  ];
}

/** The rows of each application, without those that are known not to run. */
function byName(rows: readonly ApplicationRow[]): Map<string, ApplicationRow[]> {
  const running = rows.filter((row) => !hasEnded(row));
  const names = new Set(running.map(({ name }) => name));
  return new Map([...names].map((name) => [name, running.filter((row) => row.name === name)]));
}
