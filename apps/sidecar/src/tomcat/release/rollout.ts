/** Replaces a WAR, waits until the new release serves, and puts the old one back if it does not. */
import { rmSync } from "node:fs";
import { setTimeout as delay } from "node:timers/promises";
import { say } from "../../host/changes.js";
import { setupError } from "../../host/setup-error.js";
import { starterOf, stopTomcat, unitOf } from "../install/processes.js";
import type { Application } from "./application.js";
import type { KeptFile } from "./kept-file.js";
import { askPage, askStanding } from "./probe.js";
import { processesOf } from "./running-tomcat.js";
import { followLog } from "./tomcat-log.js";

const POLL_MS = 250;

/** After a start, Tomcat notes the WAR's date and writes its log. It misses a WAR of that moment. */
const SETTLE_MS = 1_000;

/** How long a script or a supervisor may take to start Tomcat's JVM. */
const LAUNCH_MS = 15_000;

/** The old release is known to start, so a short `--wait` is no reason to give it up. */
const ROLLBACK_SECONDS_MIN = 120;

/** A start that hangs keeps Tomcat from ending. This leaves time for the drain. */
const HUNG_STOP_MS = 30_000;

/** The flags of `deploy` that steer the rollout. */
export interface RolloutFlags {
  readonly restart?: boolean;
  readonly rollback: boolean;
  /** Seconds. */
  readonly wait: number;
  readonly path?: string;
}

interface Files {
  readonly war: KeptFile;
  readonly context: KeptFile;
}

/** A page that must answer with a status below `statusLimit`. */
interface Page {
  readonly path: string;
  readonly statusLimit: number;
}

/** One attempt to deploy a WAR that is staged. */
export class Rollout {
  readonly #app: Application;
  readonly #files: Files;
  readonly #flags: RolloutFlags;
  /** Made beforehand, because a release can end Tomcat. */
  readonly #startTomcat: () => void;
  readonly #readLog: () => string[];

  constructor(app: Application, files: Files, flags: RolloutFlags) {
    this.#app = app;
    this.#files = files;
    this.#flags = flags;
    const processes = processesOf(app.tomcat.base);
    this.#startTomcat = starterOf(processes);
    this.#readLog = followLog(app.tomcat, processes.map(unitOf).find(Boolean));
  }

  /** Throws unless the new release serves. */
  async run(): Promise<void> {
    const { war, context } = this.#files;
    const app = this.#app.name;
    const page = await this.#choosePage();
    const { mark } = await askStanding(this.#app);
    const reason = await this.#deploy(mark, page).catch(messageOf);
    if (reason === undefined) {
      war.forget();
      context.forget();
      return say(`The new release of ${app} serves.`);
    }
    await delay(SETTLE_MS);
    say(`The new release does not serve: ${reason}.`);
    for (const line of this.#readLog()) say(`  ${line}`);
    if (!this.#flags.rollback) {
      if (war.isKept()) say(`The old WAR is ${war.old}`);
      throw setupError("SM_RELEASE_LEFT", { app, reason });
    }
    const failure = await this.#rollBack(mark).catch(messageOf);
    if (failure === undefined) throw setupError("SM_RELEASE_ROLLED_BACK", { app, reason });
    throw setupError("SM_RELEASE_DOWN", { app, reason: failure });
  }

  /** Tomcat calls an application started even if its servlets have failed, so a page is asked. */
  async #choosePage(): Promise<Page | undefined> {
    const root = this.#app.path.replace(/\/?$/, "/");
    const given = this.#flags.path?.replace(/^\/?/, "/");
    if (given !== undefined) {
      return {
        path: `${given}/`.startsWith(root) ? given : root + given.slice(1),
        statusLimit: 400,
      };
    }
    const page = { path: root, statusLimit: 500 };
    return (await this.#whyNotAnswered(page, 0)) === undefined ? page : undefined;
  }

  async #deploy(oldMark: string | undefined, page: Page | undefined): Promise<string | undefined> {
    const { war } = this.#files;
    const replace = (): void => {
      war.replace();
      say(`Replaced ${war.path}`);
    };
    if (this.#flags.restart) await this.#whileStopped(replace);
    else replace();
    return this.#whyNotServed(oldMark, this.#flags.wait, page);
  }

  /** Returns why the old release does not serve, if it does not. */
  async #rollBack(oldMark: string | undefined): Promise<string | undefined> {
    const { war, context } = this.#files;
    const isFirst = !war.isKept();
    const { state, mark } = await askStanding(this.#app);
    const isUnnoticed = state === "serving" && mark === oldMark;
    const isAtRest = state === "serving" || state === "failed";
    // A running Tomcat may delete the context file together with the release.
    const risksContext = context.isKept() && (isFirst || context.isChanged());
    const restore = (): void => {
      war.restore();
      context.restore();
      say(isFirst ? `Removed ${war.path}` : `Put the old ${war.path} back`);
    };
    if (isAtRest && !risksContext && !this.#flags.restart) restore();
    else {
      await this.#whileStopped(() => {
        restore();
        if (isFirst) rmSync(war.path.slice(0, -".war".length), { recursive: true, force: true });
      });
    }
    if (isFirst) return undefined;
    const seconds = Math.max(this.#flags.wait, ROLLBACK_SECONDS_MIN);
    return this.#whyNotServed(isUnnoticed ? undefined : mark, seconds);
  }

  async #whileStopped(edit: () => void): Promise<void> {
    const { state } = await askStanding(this.#app);
    const isHung = state === "starting" || state === "silent";
    say("Stopping Tomcat");
    await stopTomcat(processesOf(this.#app.tomcat.base), isHung ? HUNG_STOP_MS : undefined);
    try {
      edit();
    } finally {
      this.#startTomcat();
      say("Started Tomcat");
    }
  }

  /** Waits for the outcome of a start that has another mark than `markBefore`. */
  async #whyNotServed(
    markBefore: string | undefined,
    seconds: number,
    page?: Page,
  ): Promise<string | undefined> {
    const untilMs = performance.now() + seconds * 1_000;
    for (let aliveAtMs = performance.now(); ; await delay(POLL_MS)) {
      const { state, mark, status, reason } = await askStanding(this.#app);
      let lack: string | undefined = reason;
      if (mark !== undefined && mark === markBefore) lack = "Tomcat has not started the WAR";
      else if (state === "failed") return reason;
      else if (state === "serving" && status === 200) {
        lack = page && (await this.#whyNotAnswered(page, untilMs - performance.now()));
      }
      if (lack === undefined) return undefined;
      const nowMs = performance.now();
      if (state !== "silent" || processesOf(this.#app.tomcat.base).length > 0) aliveAtMs = nowMs;
      if (nowMs - aliveAtMs > LAUNCH_MS) return "Tomcat has ended";
      if (nowMs > untilMs) return `after ${seconds} s, ${lack}`;
    }
  }

  async #whyNotAnswered(
    { path, statusLimit }: Page,
    timeoutMs: number,
  ): Promise<string | undefined> {
    const status = await askPage(this.#app, path, timeoutMs);
    if (status === undefined) return `${path} does not answer`;
    return status < statusLimit ? undefined : `${path} answers ${status}`;
  }
}

const messageOf = (error: unknown): string => (error as Error).message;
