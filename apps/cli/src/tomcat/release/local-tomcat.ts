/** The Tomcat of this machine, as a replacement uses it. */
import { setTimeout as delay } from "node:timers/promises";
import { say } from "../../host/changes.js";
import { starterOf, stopTomcat, unitOf } from "../local/processes.js";
import { type Application, isChosenByRoot } from "../local/application.js";
import { DeployFile } from "./deploy-file.js";
import { askPage, askAppStatus, askServlets } from "./probe.js";
import { openFolder } from "../local/rights.js";
import type { Tomcat } from "./war-replacement.js";
import { processesOf } from "../local/running-tomcat.js";
import { followLog } from "../local/tomcat-log.js";

/** The stop timeout for a Tomcat whose startup hangs. It is long enough for a drain. */
const HUNG_STOP_MS = 30_000;

export interface LocalTomcat extends Tomcat {
  /** Makes requests wait from now on for the next release. It follows `failHealthChecks`. */
  holdRequests(): void;
  /** Cancels all instructions. */
  close(): void;
}

/** Controls the Tomcat that runs `app`. */
export function localTomcat(app: Application): LocalTomcat {
  const { base, launch } = app.tomcat;
  const processes = processesOf(base);
  let instructions: DeployFile | undefined;
  let errors: (() => string[]) | undefined;
  return {
    appStatus: () => askAppStatus(app),
    servlets: () => askServlets(app),
    page: (path, timeoutMs) => askPage(app, path, timeoutMs),
    failHealthChecks(before) {
      errors = followLog(app.tomcat, processes.map(unitOf).find(Boolean));
      instructions?.write({ before: before ?? "" });
      if (instructions) return true;
      const folder = openFolder(launch, app.appBase, isChosenByRoot(app, "appBase"));
      if (folder === undefined) {
        say(`Cannot write to ${app.appBase}, so the release gets users before it is tested.`);
        return false;
      }
      instructions = new DeployFile(folder, launch, ({ message }) =>
        say(`A step failed: ${message}`),
      );
      const context = app.path.replace(/^\/$/, "") + app.version;
      instructions.write({
        before: before ?? "",
        isNew: String(app.current === undefined),
        context,
      });
      return true;
    },
    leave() {
      instructions?.write({ isLeaving: "true" });
      return instructions !== undefined;
    },
    holdRequests: () => instructions?.write({ isFailing: "true" }),
    stayReady() {
      instructions?.write({ isLast: "true" });
      return instructions !== undefined;
    },
    at: (step, work) => instructions?.at(step, work),
    isRunning: () => processesOf(base).length > 0,
    async stop(isHung) {
      // `systemctl` blocks this process, so Tomcat must not wait for it.
      instructions?.pass("stop");
      instructions?.pass("start");
      await stopTomcat(processesOf(base), isHung ? HUNG_STOP_MS : undefined);
    },
    // Capture how to start Tomcat now, because a bad release can kill its process.
    start: starterOf(processes),
    errors: () => errors?.() ?? [],
    nowMs: () => performance.now(),
    sleep: (ms) => delay(ms),
    close: () => instructions?.close(),
  };
}
