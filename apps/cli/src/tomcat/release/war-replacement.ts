/** Replaces a WAR, waits until the new release serves, and puts the old one back if it does not. */
import { setupError } from "../../host/setup-error.js";
import type { Step } from "./deploy-file.js";
import type { Judge } from "./judge.js";
import { type PageAnswer, judgePage, type Page, type Verdict, works } from "./page.js";
import type { AppStatus } from "./probe.js";
import type { ReleaseFiles } from "./release-files.js";
import type { RollFacts } from "./roll-facts.js";

const POLL_MS = 250;

/**
 * The pause before a rollback. Just after a start, Tomcat writes its log and records the WAR's
 * timestamp, so it would not notice a WAR that is replaced at that moment.
 */
const SETTLE_MS = 1_000;

/** How long a script or a supervisor may take to start Tomcat's JVM. */
export const LAUNCH_MS = 15_000;

/** The default of `--wait`, and the minimum wait for the old release in a rollback. */
export const WAIT_SECONDS = 120;

/** Without `--wait`, a deploy fails early if its page returns these statuses for `BROKEN_MS`. */
const BROKEN_STATUSES: readonly (number | undefined)[] = [404, 500];
const BROKEN_MS = 10_000;

/** Warn if requests are held for a startup that takes this long. */
const SLOW_START_MS = 10_000;

/** The flags of `deploy` that steer the replacement. */
export interface ReplacementFlags {
  readonly restart?: boolean;
  readonly force?: boolean;
  readonly rollback: boolean;
  /** Seconds. */
  readonly wait?: number;
  readonly path?: string;
}

/** The operations that a replacement needs from Tomcat, with a clock that tests can replace. */
export interface Tomcat {
  appStatus(): Promise<AppStatus>;
  servlets(): Promise<RollFacts["servlets"]>;
  page(path: string, timeoutMs: number): Promise<PageAnswer>;
  /**
   * Keeps users away from the untested release: until the command ends, health checks fail for
   * every application start except the given one. Returns false if Tomcat cannot be instructed.
   */
  failHealthChecks(startId: string | undefined): boolean;
  /** Fails health checks from now on, even before the stop. False if Tomcat cannot be instructed. */
  leave(): boolean;
  /** Lets health checks pass during the deploy after all. False if Tomcat cannot be instructed. */
  stayReady(): boolean;
  /** Makes a `pausable` application pause the next time it reaches `step`, while `work` runs. */
  at(step: Step, work: () => void): void;
  isRunning(): boolean;
  stop(isHung: boolean): Promise<void>;
  start(): void;
  /** The errors that Tomcat has logged since the replacement began. */
  errors(): string[];
  nowMs(): number;
  sleep(ms: number): Promise<void>;
}

/** What is known before the replacement. */
export interface Plan {
  readonly app: string;
  /** The name of the WAR's release, if it is the one that an earlier deploy has replaced. */
  readonly earlierRelease?: string | undefined;
  readonly page: Page;
  readonly flags: ReplacementFlags;
  /** Whether requests will wait in this Tomcat while the release starts, for lack of health checks. */
  readonly holdsRequests: boolean;
  /** Whether the old release's users reach the new one even while its health checks fail. */
  readonly isExposedToUsers: boolean;
  readonly lastStartMs: number | undefined;
  /** How long the load balancer needs to move the users away. 0 if they stay. */
  readonly noticeMs: number;
  /** Undefined if the release is not to be judged. */
  readonly judge: Pick<Judge, "beforeReplacement" | "afterStart"> | undefined;
  /** Runs after the backup, before Tomcat sees any change. Throws to cancel the deploy. */
  beforeChange(hasExtraFiles: boolean): Promise<void>;
  /** From here on, the deploy cannot be cancelled. */
  onChange(): void;
  /** Whether no other Tomcat is sure to take the application's users. */
  askIsLast(): Promise<boolean>;
}

/** A start to wait for. */
interface ExpectedStart {
  readonly isNew: boolean;
  readonly previousStartId: string | undefined;
  readonly seconds: number;
  readonly page: Page | undefined;
}

const fails = (text: string): Verdict => ({ kind: "fails", text });
const failureOf = (error: unknown): Verdict => fails((error as Error).message);
const isPausable = ({ findings }: AppStatus): boolean => findings?.includes("pausable") === true;

/** One attempt to deploy a release. */
export class WarReplacement {
  readonly #tomcat: Tomcat;
  readonly #files: ReleaseFiles;
  readonly #plan: Plan;
  readonly #say: (line: string) => void;
  readonly #noted = new Set<string>();
  #hasWarned = false;
  #staysReady = false;
  #failsHealthChecks = false;
  #hasStarted = false;

  constructor(tomcat: Tomcat, files: ReleaseFiles, plan: Plan, say: (line: string) => void) {
    this.#tomcat = tomcat;
    this.#files = files;
    // After an interrupted deploy, the running release may be broken. Do not use its errors as the
    // baseline, or the same errors would be accepted from the new release.
    const isUntrusted = files.isResumed && !works(plan.page.before);
    const before = files.war.hasWorked() && !plan.page.isNamed ? { status: 200 } : undefined;
    this.#plan = isUntrusted ? { ...plan, page: { ...plan.page, before } } : plan;
    this.#say = say;
  }

  /** Deploys the release. Throws if it is rejected or fails, even after a successful rollback. */
  async run(): Promise<void> {
    const { app, flags } = this.#plan;
    const servlets = await this.#tomcat.servlets();
    const before = await this.#prepare();
    const { kind, text: reason } = await this.#deploy(before, servlets).catch(failureOf);
    this.#printBackups();
    if (kind !== "fails") {
      for (const line of this.#files.commit()) this.#say(line);
      const { earlierRelease } = this.#plan;
      const release = earlierRelease ? `earlier release ${earlierRelease}` : "new release";
      return this.#say(
        kind === "works"
          ? `The ${release} of ${app} serves.`
          : `The ${release} of ${app} has started, but no page was seen to work: ${reason}. Name one with --path.`,
      );
    }
    await this.#tomcat.sleep(SETTLE_MS);
    this.#say(`The new release does not serve: ${reason}.`);
    for (const line of this.#tomcat.errors()) this.#say(`  ${line}`);
    if (!flags.rollback) {
      // Tomcat may notice the WAR only after this command has ended.
      if ((await this.#tomcat.appStatus()).startId === before.startId)
        this.#files.prepareForDeletion();
      this.#printBackups();
      if (this.#files.war.hasBackup()) this.#say(`The old WAR is ${this.#files.war.old}`);
      throw setupError("SM_RELEASE_LEFT", { app, reason });
    }
    const old = await this.#rollBack(before).catch(failureOf);
    this.#printBackups();
    this.#warnOfSessions();
    if (old?.kind === "fails") throw setupError("SM_RELEASE_DOWN", { app, reason: old.text });
    if (this.#files.lacksExtraFiles()) throw setupError("SM_RELEASE_FILES_MISSING", { app });
    throw setupError("SM_RELEASE_ROLLED_BACK", { app, reason });
  }

  /**
   * Runs the last checks, makes backups and stages the WAR. Returns the status before the deploy.
   */
  async #prepare(): Promise<AppStatus> {
    const { app, page, flags, judge, noticeMs, lastStartMs = 0 } = this.#plan;
    const stale = flags.force ? undefined : this.#files.stalePages();
    if (stale) {
      this.#say(`Tomcat's user cannot delete ${stale}. Give that folder to this user.`);
      throw setupError("SM_RELEASE_REFUSED", { reason: "the old compiled pages would stay" });
    }
    try {
      this.#files.backUpExtraFiles();
    } finally {
      this.#printBackups();
    }
    await this.#plan.beforeChange(this.#files.hasExtraFiles());
    const isLast = !flags.restart && (await this.#plan.askIsLast());
    const before = await this.#tomcat.appStatus();
    const mayLoseUploads =
      before.state === "serving" && !isPausable(before) && this.#files.hasExtraFiles();
    if (mayLoseUploads && !flags.restart && !flags.force)
      throw setupError("SM_RELEASE_UPLOADS", { app });
    this.#failsHealthChecks = this.#tomcat.failHealthChecks(before.startId);
    const takeOut = (): number => (!isLast && noticeMs > 0 && this.#tomcat.leave() ? noticeMs : 0);
    await judge?.beforeReplacement(takeOut);
    this.#plan.onChange();
    this.#files.stage();
    const { war, isResumed } = this.#files;
    if (war.hasBackup() && !isResumed && !page.isNamed && works(page.before)) war.noteWorking();
    if (isLast) this.#stayReady();
    // Users leave while Tomcat takes up to ten seconds to notice the WAR.
    else takeOut();
    this.#warnIfSlow("The last start took", lastStartMs);
    return before;
  }

  #stayReady(): void {
    this.#staysReady = this.#tomcat.stayReady();
    if (!this.#staysReady) return;
    this.#say(
      `No other Tomcat is sure to take the users of ${this.#plan.app}, so this one stays ready, and they meet the new release before it is tested. ` +
        "While the application is stopped, requests wait. They get errors beyond `holdMs`, half of the threads, or the balancer's time-out.",
    );
  }

  async #deploy(before: AppStatus, servlets: RollFacts["servlets"]): Promise<Verdict> {
    const { page, flags, noticeMs } = this.#plan;
    // The default leaves room for the usual notice only.
    const slowNoticeMs = noticeMs > SLOW_START_MS ? noticeMs : 0;
    if (flags.restart) await this.#whileStopped(() => this.#say(this.#files.replace()));
    else {
      this.#prepareForDeletionAtStop(before);
      this.#tomcat.at("start", () => this.#files.removeCompiledPages());
      this.#say(this.#files.replace());
    }
    const verdict = await this.#await({
      isNew: true,
      previousStartId: before.startId,
      seconds: flags.wait ?? WAIT_SECONDS + Math.round(slowNoticeMs / 1_000),
      page,
    });
    if (verdict.kind === "fails") return verdict;
    // Ask after the page, because a request can start a servlet late.
    if (await this.#breaksServlet(before, servlets))
      return fails("a load-on-startup servlet has failed to start");
    const failures = await this.#plan.judge?.afterStart();
    return failures ? fails(failures) : verdict;
  }

  /** A servlet that ran before must still run. A new one must start, unless the deploy is forced. */
  async #breaksServlet(before: AppStatus, earlier: RollFacts["servlets"]): Promise<boolean> {
    const { unloaded } = await this.#tomcat.servlets();
    if (unloaded.some((each) => earlier.loaded.includes(each))) return true;
    if (this.#plan.flags.force) return false;
    // After an interrupted deploy, the running release may be the broken one.
    if (this.#files.isResumed) return unloaded.length > 0;
    // A rollback would bring back a release that serves no page at all.
    if (before.state !== "serving" && this.#files.war.hasBackup()) return false;
    return unloaded.some((each) => ![...earlier.unloaded, ...earlier.late].includes(each));
  }

  /** Restores the old release and tests it. Returns undefined if there is none to test. */
  async #rollBack(before: AppStatus): Promise<Verdict | undefined> {
    const files = this.#files;
    const { page, flags } = this.#plan;
    const isFirst = !files.war.hasBackup();
    const now = await this.#tomcat.appStatus();
    const isAtRest = now.state === "serving" || now.state === "failed";
    const risksFiles = files.risksContext() || (files.hasExtraFiles() && !isPausable(before));
    if (isAtRest && !risksFiles && !flags.restart) {
      this.#prepareForDeletionAtStop(now);
      this.#tomcat.at("start", () => files.restoreContents());
      this.#say(files.restore());
    } else {
      await this.#whileStopped(() => {
        this.#say(files.restore());
        files.restoreContents();
      });
    }
    if (isFirst) return this.#awaitRemoval();
    const isUnnoticed = now.state === "serving" && now.startId === before.startId;
    return this.#await({
      isNew: false,
      previousStartId: isUnnoticed ? undefined : now.startId,
      seconds: Math.max(flags.wait ?? 0, WAIT_SECONDS),
      page: works(page.before) ? { ...page, isNamed: false } : undefined,
    });
  }

  #prepareForDeletionAtStop(appStatus: AppStatus): void {
    const prepareForDeletion = (): void => this.#files.prepareForDeletion();
    if (appStatus.state === "serving" && isPausable(appStatus))
      this.#tomcat.at("stop", prepareForDeletion);
    else prepareForDeletion();
  }

  async #whileStopped(edit: () => void): Promise<void> {
    const { state } = await this.#tomcat.appStatus();
    this.#say("Stopping Tomcat");
    await this.#tomcat.stop(state === "starting" || state === "silent");
    try {
      this.#files.removeFolders();
      edit();
    } finally {
      this.#tomcat.start();
      this.#say("Started Tomcat");
    }
  }

  /** A parallel version gets the new visitors until Tomcat has noticed that its WAR is gone. */
  async #awaitRemoval(): Promise<Verdict | undefined> {
    const { page } = this.#plan;
    const untilMs = this.#tomcat.nowMs() + WAIT_SECONDS * 1_000;
    for (; ; await this.#tomcat.sleep(POLL_MS)) {
      const { state, reason } = await this.#tomcat.appStatus();
      let verdict = fails(state === "silent" ? reason : "Tomcat has not removed it");
      if (["missing", "failed", "unknown"].includes(state)) {
        if (!works(page.before)) return undefined;
        const answer = await this.#tomcat.page(page.path, untilMs - this.#tomcat.nowMs());
        verdict = judgePage({ ...page, isNamed: false }, answer);
      }
      if (verdict.kind !== "fails" || this.#tomcat.nowMs() > untilMs) return verdict;
    }
  }

  async #await({ isNew, previousStartId, seconds, page }: ExpectedStart): Promise<Verdict> {
    const tomcat = this.#tomcat;
    const { flags } = this.#plan;
    const untilMs = tomcat.nowMs() + seconds * 1_000;
    const [endedMs, brokenMs, startingMs] = [
      conditionTimer(tomcat),
      conditionTimer(tomcat),
      conditionTimer(tomcat),
    ];
    for (; ; await tomcat.sleep(POLL_MS)) {
      const { state, startId, status, reason, findings } = await tomcat.appStatus();
      let verdict = fails(reason);
      if (isNew && state === "serving" && startId !== previousStartId) this.#hasStarted = true;
      if (startId !== undefined && startId === previousStartId)
        verdict = fails("Tomcat has not started the WAR");
      else if (state === "failed") return verdict;
      else if (state === "serving" && status === 200) {
        if (isNew && findings?.includes("other-files"))
          return fails("Tomcat has loaded other files than those of the WAR");
        if (isNew && findings?.includes("superseded"))
          return fails("a later version gets the new visitors");
        if (!page) return { kind: "unproven", text: reason };
        verdict = judgePage(
          page,
          await tomcat.page(page.path, untilMs - tomcat.nowMs()),
          flags.force,
        );
      }
      if (verdict.kind !== "fails") return verdict;
      this.#warnIfSlow("The start has already taken", startingMs(state === "starting"));
      if (endedMs(state === "silent" && !tomcat.isRunning()) > LAUNCH_MS)
        return fails("Tomcat has ended");
      const isBroken = brokenMs(BROKEN_STATUSES.includes(verdict.status)) >= BROKEN_MS;
      if (isBroken && isNew && flags.wait === undefined) return verdict;
      if (tomcat.nowMs() > untilMs) return fails(`after ${seconds} s, ${verdict.text}`);
    }
  }

  #warnOfSessions(): void {
    const { app, isExposedToUsers } = this.#plan;
    if (!this.#hasStarted || !(isExposedToUsers || this.#staysReady || !this.#failsHealthChecks))
      return;
    this.#say(
      `Users could reach the new release of ${app}, so their sessions may now hold values that the old one cannot read, such as a login. ` +
        "`session-mesh tomcat check` with the old WAR lists those as not judged, and `session-mesh status` names each that a user has asked for.",
    );
  }

  #warnIfSlow(subject: string, ms: number): void {
    const holdsRequests = this.#plan.holdsRequests || this.#staysReady;
    if (!holdsRequests || ms < SLOW_START_MS || this.#hasWarned) return;
    this.#hasWarned = true;
    const effect = this.#staysReady
      ? "Users who wait for a start get 503 if it is too long."
      : "No health checks arrive here, so users wait for a start, and get 503 if it is too long. " +
        "With --restart, a proxy that knows all Tomcats turns to another one instead.";
    this.#say(`${subject} ${Math.round(ms / 1_000)} s. ${effect}`);
  }

  /** Prints each backup's path as soon as it exists, in case the command is killed. */
  #printBackups(): void {
    for (const line of this.#files.notes()) {
      if (!this.#noted.has(line)) this.#say(line);
      this.#noted.add(line);
    }
  }
}

/** Returns a function that tells for how long a condition has held without a break. */
function conditionTimer(tomcat: Tomcat): (holds: boolean) => number {
  let sinceMs: number | undefined;
  return (holds) => {
    sinceMs = holds ? (sinceMs ?? tomcat.nowMs()) : undefined;
    return sinceMs === undefined ? 0 : tomcat.nowMs() - sinceMs;
  };
}
