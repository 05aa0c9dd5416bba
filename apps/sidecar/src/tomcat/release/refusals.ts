/** The reasons to refuse a release, as functions of what the command has found. */
import type { ApplicationRow, ClusterReport } from "session-mesh/internal";
import { setupError } from "../../host/setup-error.js";
import type { Application } from "./application.js";
import type { Page } from "./page.js";
import type { Standing } from "./probe.js";
import type { RolloutFlags } from "./rollout.js";
import type { Trial } from "./trial.js";

type Flags = Pick<RolloutFlags, "restart" | "force">;

/** What `--force` does not override, because the release could not be seen to serve. */
export function refuseImpossible(
  app: Pick<Application, "name" | "isWatched" | "hasLaterVersion">,
  { state, status, reason, findings }: Standing,
  { restart }: Flags,
): void {
  // A Tomcat in which no application has started may have no route yet.
  if (state === "unknown" && status !== 404) {
    throw setupError("SM_RELEASE_NO_ROUTE", { app: app.name, reason });
  }
  if (findings?.includes("superseded") ?? app.hasLaterVersion) {
    throw setupError("SM_RELEASE_SUPERSEDED", { app: app.name });
  }
  if (restart) return;
  if (state === "silent" || state === "starting")
    throw setupError("SM_RELEASE_NEEDS_RESTART", { reason });
  if (!app.isWatched || (state === "serving" && findings?.includes("unwatched"))) {
    throw setupError("SM_RELEASE_NEEDS_RESTART", { reason: "autoDeploy does not apply to it" });
  }
}

/** What may harm users. */
export interface Risks {
  readonly app: string;
  readonly page: Page;
  /** Undefined if the release could not be checked. */
  readonly trial: Pick<Trial, "affected"> | undefined;
  readonly isLastMachine: boolean;
}

export function refuseRisky({ app, page, trial, isLastMachine }: Risks, { force }: Flags): void {
  if (force) return;
  if (isLastMachine) throw setupError("SM_RELEASE_LAST_MACHINE", { app });
  if (!trial) throw setupError("SM_RELEASE_REFUSED", { reason: "it could not be checked" });
  if (trial.affected > 0)
    throw setupError("SM_RELEASE_REFUSED", { reason: "users would lose data" });
  if (page.isNamed && page.before?.wantsHttps)
    throw setupError("SM_RELEASE_HTTPS", { path: page.path });
}

/** One application on all machines, as the sidecar of this one sees it. */
export interface Spread {
  readonly cluster: ClusterReport;
  readonly rows: readonly ApplicationRow[];
}

/**
 * Whether the application serves here, and on none of the other machines that should run it.
 * `turnsUsersAway`: the proxy will look for another Tomcat, instead of waiting for this one.
 */
export function isLastMachine({ cluster, rows }: Spread, turnsUsersAway: boolean): boolean {
  const others = rows
    .filter(({ node }) => node !== cluster.node)
    .flatMap(({ node, state }): string[] => {
      if (state !== "unknown") return [state];
      const report = cluster.members.find((member) => member.node === node)?.report;
      if (!report) return ["off"];
      // A sidecar before 0.9 cannot tell. A later one without the application is no part of the site.
      return report.applications ? [] : ["serving"];
    });
  const servesHere = rows.some(({ node, state }) => node === cluster.node && state === "serving");
  const isOut = (state: string): boolean =>
    turnsUsersAway ? state !== "serving" : state === "failed" || state === "gone";
  return servesHere && others.length > 0 && others.every(isOut);
}
