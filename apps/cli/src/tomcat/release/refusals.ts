/** The preflight checks that can reject a deploy. They do no I/O. */
import { setupError } from "../../host/setup-error.js";
import type { Application } from "../local/application.js";
import type { Page } from "./page.js";
import type { AppStatus } from "./probe.js";
import type { ReplacementFlags } from "./war-replacement.js";
import type { CheckResult } from "./check-process.js";

type RefusalFlags = Pick<ReplacementFlags, "restart" | "force">;

/** Throws if the deploy could not take effect or be verified. `--force` does not override this. */
export function refuseImpossible(
  app: Pick<Application, "name" | "isWatched" | "hasLaterVersion">,
  { state, status, reason, findings }: AppStatus,
  { restart }: RefusalFlags,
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

/** The inputs of the checks that `--force` overrides. */
export interface Risks {
  readonly page: Page;
  /** Undefined if the release could not be checked. */
  readonly checkResult: Pick<CheckResult, "affected"> | undefined;
}

export function refuseRisky({ page, checkResult }: Risks, { force }: RefusalFlags): void {
  if (force) return;
  if (!checkResult) throw setupError("SM_RELEASE_REFUSED", { reason: "it could not be checked" });
  if (checkResult.affected > 0)
    throw setupError("SM_RELEASE_REFUSED", { reason: "users would lose data" });
  if (page.isNamed && page.before?.wantsHttps)
    throw setupError("SM_RELEASE_HTTPS", { path: page.path });
}
