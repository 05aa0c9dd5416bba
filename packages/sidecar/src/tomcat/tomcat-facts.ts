/** What only a running Tomcat knows of an application. Its paths stay on that machine. */
import type { Millis } from "session-mesh";
import type { Answers, Application, Overlap, TomcatKeys, Traffic } from "session-mesh/internal";

/** What a Tomcat can conclude from HAProxy's health checks. */
export const BALANCER_VERDICTS = ["alone", "backed", "unused"] as const;

/** Tomcat's user can report anything, so no path in it is trusted. */
export interface TomcatFacts extends Traffic {
  readonly catalinaBase: string;
  readonly host: string;
  /** What stands before the path in the names of that Host's applications. */
  readonly prefix: string;
  /** The name of the whole Tomcat, if it has one. */
  readonly instance?: string | undefined;
  /** What stands before the ids in the keys of its sessions. */
  readonly keyPrefix?: string | undefined;
  /** Its `jvmRoute`, which follows them. */
  readonly route?: string | undefined;
  readonly appBase: string;
  readonly xmlBase: string;
  readonly autoDeploy: boolean;
  /** Such as `ROOT` or `shop##002`. */
  readonly fileName: string;
  /** The bound HTTP Connectors, as URLs. */
  readonly connectors: readonly string[];
  /** The directory or archive that it runs from. Absent until Tomcat has unpacked it. */
  readonly base?: string | undefined;
  readonly war?: string | undefined;
  /** The folder of its compiled JSPs. */
  readonly compiledPages?: string | undefined;
  /** The same for tag files. It usually lies inside that folder. */
  readonly compiledTags?: string | undefined;
  /** How long its last start took. */
  readonly startMs?: Millis | undefined;
  readonly noticeMs?: Millis | undefined;
  readonly holdMs?: Millis | undefined;
  /** Absent if no health check has arrived since Tomcat started. */
  readonly checkedAgoMs?: Millis | undefined;
  /** It has had no user since its start. */
  readonly isUnvisited?: boolean | undefined;
  /** The interval of another client that asks over twice as often. Either may be a monitor. */
  readonly fastestCheckMs?: Millis | undefined;
  /** Since the last regular check, or 0 while they go on. Absent if there were none. */
  readonly uncheckedMs?: Millis | undefined;
  readonly balancer?: Application["balancer"];
  readonly checker?: Application["checker"];
  readonly checksum?: Application["checksum"];
  readonly answers?: Answers | undefined;
  /** Whether any application of this Tomcat is being replaced. */
  readonly isDeploying?: boolean | undefined;
  /** How many saves may have undone another Tomcat's change. */
  readonly overlaps?: number | undefined;
  /** The attributes of the latest ones. */
  readonly overlapped?: readonly Overlap[];
  readonly sharedObjects?: Application["sharedObjects"];
  /** How many requests had to wait for a request on a leaving Tomcat. */
  readonly handOverWaits?: number | undefined;
  /** How many of those went on before that request had ended. */
  readonly handOverTimeouts?: number | undefined;
  /** Tells it from a different application with its name. Absent if the name was set by hand. */
  readonly fingerprint?: string | undefined;
  /** The `load-on-startup` servlets that have not started. */
  readonly failedServlets?: readonly string[];
  /** Absent until the Manager has started. */
  readonly logins?: Application["logins"];
  /** Absent until the Manager has started. */
  readonly keys?: TomcatKeys | undefined;
}

/** Facts as a sidecar hands them to the commands of its machine. */
export interface NamedFacts extends TomcatFacts {
  /** As in the application's report, like `tomcat`. */
  readonly name: string;
  readonly tomcat?: string;
}

/** The facts in a node's answer to `/status`. Only a sidecar's control socket gives them. */
export function tomcatFactsOf(
  report: { readonly node: string; readonly tomcatFacts?: readonly NamedFacts[] } | undefined,
): readonly NamedFacts[] {
  return report?.tomcatFacts ?? [];
}

/** Reads the facts that the jar gives both to its sidecar and to a roll. */
export function readTraffic(factOf: (name: string) => string | undefined): Traffic {
  const number = (name: string): number | undefined =>
    /^\d{1,15}$/.test(factOf(name) ?? "") ? Number(factOf(name)) : undefined;
  return {
    checkIntervalMs: number("checkIntervalMs"),
    isNoticeShort: factOf("notice") === "short" || undefined,
    usersFrom: (["local", "remote"] as const).find((each) => each === factOf("usersFrom")),
    idleMs: number("idleMs"),
    hasManyUsers: factOf("users") === "many" || undefined,
  };
}

/** Reads the jar's fact, such as `5000 12 1000 4 77:350 2041:20`. */
export function readAnswers(text: string): Answers | undefined {
  const match = /^(\d{1,15}) (\d{1,15}) (\d{1,9}) (\d{1,9})((?: \d{1,9}:\d{1,15}){0,3})/.exec(text);
  if (!match) return undefined;
  const [count = 0, failed = 0, recentCount = 0, recentFailed = 0] = match.slice(1, 5).map(Number);
  const failedSessions = [...match[5]!.matchAll(/(\d+):(\d+)/g)].map(([, tag, agoMs]) => ({
    tag: Number(tag),
    agoMs: Number(agoMs),
  }));
  return { count, failed, recent: { count: recentCount, failed: recentFailed }, failedSessions };
}

/** Spring Boot makes a new base at each start: `tomcat.PORT.RANDOM`. */
const TEMPORARY = /(?<=[/\\]tomcat\.-?\d+)\.\d+$/;

/** Whether a Tomcat that restarts comes back with this base. */
export const isLasting = (base: string): boolean => !TEMPORARY.test(base);

/** The last part of a base, or as many parts as tell it from the machine's other bases. */
export function shortName(base: string, all: readonly string[]): string {
  const partsOf = (path: string): string[] => path.replace(TEMPORARY, "").split(/[/\\]/);
  const endOf = (path: string, count: number): string => partsOf(path).slice(-count).join("/");
  for (let count = 1; count <= partsOf(base).length; count++) {
    const end = endOf(base, count);
    if (all.every((other) => other === base || endOf(other, count) !== end)) return end;
  }
  return base;
}
