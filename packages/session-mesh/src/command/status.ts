/** `session-mesh status`: a verdict, the members, their applications, and the other problems. */
import { setTimeout as delay } from "node:timers/promises";
import type { Millis } from "@session-mesh/core";
import { errorMessage } from "../messages/errors.js";
import {
  type ApplicationRow,
  applicationsText,
  rowsNamed,
  servesEverywhere,
  servletNotes,
} from "../health/tomcat/application-view.js";
import type { ClusterReport } from "../health/cluster-view.js";
import { verdictOf } from "../health/verdict.js";
import { duration, type Problem } from "../messages/finding.js";
import { ask, localNodes, type Target } from "./node-client.js";
import { CommandError, EXIT, type Outcome, printable, table } from "./output.js";

const RETRY_MS: Millis = 500;

/** The fields that the sidecar's binary adds to the JSON. */
export type MoreJson = (cluster: ClusterReport) => object;

/** Asks until all is well or the time is over. What it waits for goes to standard error. */
export async function awaitWell(look: () => Promise<Outcome>, waitMs: Millis): Promise<Outcome> {
  const untilMs = performance.now() + waitMs;
  let shown = "";
  for (;;) {
    const isLast = performance.now() >= untilMs;
    const outcome = await look().catch((error: unknown) => {
      // A node that restarts does not answer for a while.
      const isTransient = error instanceof CommandError && error.exitCode === EXIT.unreachable;
      if (isLast || !isTransient) throw error;
      return { code: error.exitCode, json: {}, lines: [error.message] };
    });
    if (isLast || outcome.code === EXIT.ok) return outcome;
    const [headline = ""] = outcome.lines;
    const kind = headline.replace(/\d+( m?s| min)?/g, "");
    if (kind !== shown) process.stderr.write(`Waiting: ${printable(headline)}\n`);
    shown = kind;
    await delay(RETRY_MS);
  }
}

/** A node's view of the cluster. A peer that is busy for a moment is asked twice. */
export async function askCluster(target: Target): Promise<ClusterReport> {
  const askOnce = () => ask<ClusterReport>(target, "/cluster");
  const first = await askOnce();
  return first.problems[0]?.id === "node-unknown" ? askOnce() : first;
}

/** Asks the first local node, and names local nodes that are frozen or outside its cluster. */
export async function localStatus(application?: string, moreJson?: MoreJson): Promise<Outcome> {
  const { nodes, frozen } = await localNodes();
  const first = nodes.reduce((a, b) => (b.report.members.length > a.report.members.length ? b : a));
  const known = new Set<string>(first.report.members.map(({ node }) => node));
  const others = nodes.map(({ report }) => report.node).filter((node) => !known.has(node));
  const outcome = await status(first.target, application, moreJson);
  const notes = frozen.map((pid) => errorMessage("SM_CLI_NODE_FROZEN", { pid }));
  if (others.length > 0) {
    notes.push(`On this machine but not in this cluster: ${others.join(", ")}. Ask with --node.`);
  }
  return { ...outcome, lines: [...outcome.lines, ...notes] };
}

/** The cluster as one node sees it. If `application` is named, it must serve on every machine. */
export async function status(
  target: Target,
  application?: string,
  moreJson?: MoreJson,
): Promise<Outcome> {
  const cluster = await askCluster(target);
  const members = [...cluster.members].sort((a, b) => a.node.localeCompare(b.node));
  const verdict = verdictOf(cluster);
  const [worst, ...rest] = cluster.problems.map(problemLine);
  const { applications } = verdict;
  const unserved = application === undefined ? undefined : whyUnserved(applications, application);
  const headline = worst ?? unserved ?? verdict.headline;
  const guides = new Set(cluster.problems.map(({ id }) => `See docs/guides/MONITORING.md#${id}`));
  return {
    code: verdict.isWell && !unserved ? EXIT.ok : EXIT.problem,
    isWarning: verdict.hasWarning,
    json: { headline, ...cluster, members, applications, ...moreJson?.(cluster) },
    lines: [
      headline,
      "",
      ...table(verdict.table),
      "",
      ...applicationTable(applications),
      ...verdict.notes,
      ...rest,
      ...guides,
      `As seen by ${cluster.node}.`,
    ],
  };
}

function whyUnserved(all: readonly ApplicationRow[], name: string): string | undefined {
  const rows = rowsNamed(all, name);
  if (rows.length > 0)
    return servesEverywhere(rows) ? servletNotes(rows)[0] : applicationsText(rows);
  return `No machine reports an application named "${name}". Check the name, and that its Tomcat has the Manager.`;
}

function applicationTable(rows: readonly ApplicationRow[]): string[] {
  if (rows.length === 0) return [];
  const cells = rows.map(({ name, node, state, release, forMs, jar, tomcat }) => {
    const since = forMs === undefined ? "-" : `${duration(forMs)} ago`;
    return [name, node, state, release || "-", since, jar || "-", tomcat ?? "-"];
  });
  const headings = ["APPLICATION", "NODE", "STATE", "RELEASE", "SINCE", "JAR"];
  if (rows.some(({ tomcat }) => tomcat)) headings.push("TOMCAT");
  return [...table([headings, ...cells.map((each) => each.slice(0, headings.length))]), ""];
}

export function problemLine({ text, remedy, sinceMs }: Problem): string {
  return `${text} ${remedy} (since ${new Date(sinceMs).toISOString().slice(0, 19)}Z)`;
}
