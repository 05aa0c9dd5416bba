/** What `doctor` sees of this machine's Tomcats. The node is well despite them, so none fails. */
import { type TomcatFacts, tomcatFactsOf } from "@session-mesh/sidecar";
import type { ApplicationChecks, Check } from "session-mesh/command";
import {
  type ApplicationRow,
  applicationRows,
  applicationsText,
  duration,
  failureNotes,
  hasEnded,
  placeOf,
  releaseNotes,
  servletNotes,
  uncomparedNotes,
} from "session-mesh/internal";

/** How many failed health checks most balancers need. */
const FAILURES = 3;
const MARGIN_SECONDS = 2;

/** As long as `tomcat deploy` waits for a start. */
const START_MS_MAX = 120_000;

type Facts = Pick<
  TomcatFacts,
  | "catalinaBase"
  | "noticeMs"
  | "checkedAgoMs"
  | "checkIntervalMs"
  | "fastestCheckMs"
  | "isNoticeShort"
> & {
  readonly name: string;
  readonly tomcat?: string;
};

interface CheckedMachine {
  readonly node: string;
  /** Of the whole cluster. */
  readonly rows: readonly ApplicationRow[];
  readonly facts: readonly Facts[];
  /** The CATALINA_BASE of each Tomcat that was found on it. */
  readonly tomcats: readonly string[];
}

const warning = (text: string): Check => ({ result: "warning", text });

/** `tomcats` has the CATALINA_BASE of each Tomcat that should report to the sidecar. */
export function checksOfTomcats(tomcats: readonly string[]): ApplicationChecks {
  return {
    ofRunning: (report, cluster) =>
      applicationChecks({
        node: report.node,
        rows: applicationRows(cluster),
        facts: tomcatFactsOf(report),
        tomcats,
      }),
    ofStopped: (stuck) =>
      tomcats.map((base) =>
        warning(
          stuck
            ? `The Tomcat in ${base} may not be connected. ${stuck}`
            : `The Tomcat in ${base} is not connected, because this sidecar does not run.`,
        ),
      ),
  };
}

export function applicationChecks({ node, rows, facts, tomcats }: CheckedMachine): Check[] {
  const own = rows.filter((row) => row.node === node && row.state !== "unknown");
  const bases = new Set([...tomcats, ...facts.map(({ catalinaBase }) => catalinaBase)]);
  const ofTomcats = [...bases].map((base): Check => {
    const its = facts.filter(({ catalinaBase }) => catalinaBase === base);
    if (its.length > 0) return healthCheck(base, its);
    return warning(
      `The Tomcat in ${base} is not connected: none of its applications reports to this sidecar. Start it, or run \`session-mesh tomcat install --restart ${base}\`.`,
    );
  });
  const ofApplications = [...new Set(own.map(({ name }) => name))].flatMap((name) =>
    sharingChecks(
      node,
      rows.filter((row) => row.name === name),
      facts,
    ),
  );
  const shared = rows.filter((row) => own.some(({ name }) => name === row.name));
  const ofKeys = uncomparedNotes(shared).map((text): Check => ({ result: "untested", text }));
  const notes = [...failureNotes(shared), ...servletNotes(shared), ...releaseNotes(shared)];
  return [...ofTomcats, ...ofApplications, ...ofKeys, ...notes.map(warning)];
}

/** The rows are those of one application. */
function sharingChecks(
  node: string,
  rows: readonly ApplicationRow[],
  facts: readonly Facts[],
): Check[] {
  const states = applicationsText(rows);
  const local = rows.flatMap(({ name, node: its, tomcat, localAttributes = [] }) => {
    if (its !== node || localAttributes.length === 0) return [];
    const names = localAttributes.map((each) => `"${each.name}"`).join(", ");
    const place = tomcat ? `in the Tomcat ${tomcat}` : "on this machine";
    return warning(
      `${name} keeps ${names} ${place}, so a restart loses that. Make it Serializable if users need it.`,
    );
  });
  const stuck = rows
    .filter(({ state, forMs = 0 }) => state === "starting" && forMs > START_MS_MAX)
    .map((row) => stuckStart(row, row.node === node ? facts : []));
  const ended = rows.some(hasEnded) ? [warning(`${states} Read Tomcat's log there.`)] : [];
  if (ended.length + stuck.length > 0) return [...ended, ...stuck, ...local];
  if (rows.some((row) => row.node !== node && row.state === "serving"))
    return [{ result: "ok", text: states }, ...local];
  const remedy = "If another has it, run `session-mesh doctor` there. Otherwise deploy it on one.";
  return [warning(`${states} It is shared with no other machine. ${remedy}`), ...local];
}

/** The facts are those of the row's machine, if they are known. */
function stuckStart(row: ApplicationRow, facts: readonly Facts[]): Check {
  const base = facts.find(({ tomcat }) => tomcat === row.tomcat)?.catalinaBase;
  return warning(
    `${row.name} has been starting on ${placeOf(row)} for ${duration(row.forMs ?? 0)}. Tomcat's port may be taken, or a start may hang. Read Tomcat's log ${base ? `in ${base}/logs` : "there"}.`,
  );
}

function healthCheck(base: string, facts: readonly Facts[]): Check {
  const { checkIntervalMs, checkedAgoMs, fastestCheckMs } =
    facts.find((it) => it.checkIntervalMs) ?? facts[0] ?? {};
  const tomcat = `The Tomcat in ${base}`;
  if (checkIntervalMs === undefined) {
    const seen =
      checkedAgoMs === undefined
        ? "has had no health check since it started"
        : `gets no regular health checks; the last came ${duration(checkedAgoMs)} ago`;
    return warning(
      `${tomcat} ${seen}. Users wait during a deploy, and a proxy on this machine must stop for a restart. See docs/guides/PROXIES.md#without-health-checks`,
    );
  }
  const seconds = Math.round(checkIntervalMs / 100) / 10;
  const pace = `${tomcat} gets a health check every ${seconds} s`;
  const noticeMs = Math.max(...facts.map((each) => each.noticeMs ?? 0));
  if (checkIntervalMs * FAILURES <= noticeMs) return { result: "ok", text: `${pace}.` };
  const neededMs = (Math.round(seconds * FAILURES) + MARGIN_SECONDS) * 1_000;
  const lead = fastestCheckMs
    ? `Another address asks every ${duration(fastestCheckMs)}. Unless the slower one is a monitor, set`
    : "Set";
  const remedy = facts.some((each) => each.isNoticeShort)
    ? "Give its unit more time to stop, or check more often"
    : `${lead} noticeMs="${neededMs}"`;
  return warning(
    `${pace}, but waits only ${duration(noticeMs)} for them before a stop. ${remedy}. See docs/guides/PROXIES.md#slow-health-checks`,
  );
}
