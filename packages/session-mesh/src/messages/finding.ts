/** The kinds of problems, and how one is put into words. */
import { messageOf, type MessageValues, type Millis, withValues } from "@session-mesh/core";
import { LOG_LINES } from "../messages/log-lines.js";

/** A lost link is often back within this time. */
const BLIP_MS: Millis = 3_000;

/** Every node is unready while it starts, so that is logged only after this long. */
const START_MS: Millis = 60_000;

/** Values can come from the remote end, so their length is bounded. */
const VALUE_LENGTH_MAX = 400;

/** The headings of the monitoring guide. Causes come before their symptoms. */
export const PROBLEM_IDS = [
  "node-failed",
  "node-crashing",
  "machine-copied",
  "node-refused",
  "node-name-taken",
  "cookie-secrets-differ",
  "false-secret",
  "node-starved",
  "out-of-files",
  "storage-failing",
  "clock-off",
  "future-stamps",
  "node-down",
  "link-cut",
  "seed-unreachable",
  "clients-refused",
  "limit-reached",
  "migration-failing",
  "peer-behind",
  "unreadable-sessions",
  "frames-rejected",
  "command-refused",
  "limit-near",
  "stale-reads",
  "acks-degraded",
  "node-not-ready",
  "limits-differ",
] as const;

/** These appear only in a view of the whole cluster, and in no log, metric or alert. */
const VIEW_IDS = ["tomcat-keys-differ", "node-restarting", "node-unknown"] as const;

const ORDER: readonly ProblemId[] = [...PROBLEM_IDS, ...VIEW_IDS];

/** What kind of problem it is. */
export type ProblemId = (typeof PROBLEM_IDS | typeof VIEW_IDS)[number];

/** How long a problem must last before it is logged. Other kinds are logged at once. */
export const LOG_AFTER_MS: Readonly<Partial<Record<ProblemId, Millis>>> = {
  // The node logs this one itself, with the stack trace.
  "node-failed": Number.POSITIVE_INFINITY,
  "node-starved": BLIP_MS,
  "node-down": BLIP_MS,
  "link-cut": BLIP_MS,
  "stale-reads": BLIP_MS,
  "acks-degraded": BLIP_MS,
  "node-not-ready": START_MS,
};

/** Something that needs an operator. */
export interface Problem {
  readonly id: ProblemId;
  /** The node at fault, or its address if its name is not known. */
  readonly node: string;
  /** When it began, in milliseconds since 1970. */
  readonly sinceMs: Millis;
  readonly text: string;
  readonly remedy: string;
}

/** What a problem is about. */
interface About {
  readonly id: ProblemId;
  readonly node: string;
  /** Tells problems of one kind apart. @default `node` */
  readonly subject?: string;
  /** The log line for its end. By default that line repeats the problem. */
  readonly end?: string;
}

/** A problem that holds at this moment, with the log line that states it. */
export interface Finding extends About {
  readonly subject: string;
  readonly line: keyof typeof LOG_LINES;
  readonly values: Readonly<Record<string, string | number>>;
}

/** Creates a problem from its subject and its log line. */
export function finding<Line extends keyof typeof LOG_LINES>(
  about: About,
  line: Line,
  values: MessageValues<(typeof LOG_LINES)[Line]>,
): Finding {
  const cut = Object.entries<string | number>(values).map(([name, value]) => [
    name,
    String(value).slice(0, VALUE_LENGTH_MAX),
  ]);
  return { subject: about.node, ...about, line, values: Object.fromEntries(cut) };
}

/** The log line that announces a problem. */
export function beginLine({ line, values }: Finding): string {
  return messageOf(line, LOG_LINES[line], values);
}

/** The line for when the problem is over. */
export function endLine({ end, line, values }: Finding): string {
  return end ?? `Resolved: ${withValues(LOG_LINES[line].problem, values)}`;
}

/** The problem for readers on any node: where the log line implies `self`, this text names it. */
export function problemOf(found: Finding, self: string, sinceMs: Millis): Problem {
  const { problem, remedy } = LOG_LINES[found.line];
  const values = { ...found.values, self };
  const named = problem
    .replace(/^(Cannot|Could|Refused) /, (verb) => `{self} ${verb.toLowerCase()}`)
    .replace(/this node/gi, "{self}");
  return {
    id: found.id,
    node: found.node,
    sinceMs,
    text: withValues(named, values),
    remedy: withValues(remedy, values),
  };
}

/** Sorts causes before their symptoms. */
export function byCause(a: Pick<Problem, "id">, b: Pick<Problem, "id">): number {
  return ORDER.indexOf(a.id) - ORDER.indexOf(b.id);
}

/** Formats a time span in the largest unit that fits into it at least twice. */
export function duration(ms: Millis): string {
  const units = Object.entries({ d: 86_400_000, h: 3_600_000, min: 60_000, s: 1_000 });
  const [unit, size] = units.find(([, each]) => Math.abs(ms) >= 2 * each) ?? ["ms", 1];
  return `${Math.round(ms / size)} ${unit}`;
}
