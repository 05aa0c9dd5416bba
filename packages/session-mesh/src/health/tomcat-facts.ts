/** What only a running Tomcat knows of an application. It stays on that machine. */
import type { Millis } from "@session-mesh/core";

/** Tomcat's user can report anything, so no path in it is trusted. */
export interface TomcatFacts {
  readonly catalinaBase: string;
  readonly host: string;
  /** What stands before the path in the names of that Host's applications. */
  readonly prefix: string;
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
  /** How long its last start took. */
  readonly startMs?: Millis | undefined;
  readonly noticeMs?: Millis | undefined;
  readonly holdMs?: Millis | undefined;
  /** Absent if no health check has arrived since Tomcat started. */
  readonly checkedAgoMs?: Millis | undefined;
  /** Absent unless one address has sent three health checks, and still sends them. */
  readonly checkIntervalMs?: Millis | undefined;
}
