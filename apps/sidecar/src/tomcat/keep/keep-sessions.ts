/** `tomcat install --keep-sessions`: Tomcat saves its sessions at its stop, and our Manager adopts them. */
import { existsSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { askCluster, type ClusterReport, findLocalNodes } from "session-mesh/internal";
import { say } from "../../host/changes.js";
import { SetupError, setupError } from "../../host/setup-error.js";
import type { Keeping, Stopping } from "../install/install.js";
import { unitOf } from "../install/processes.js";
import { findOverrides } from "../install/overrides.js";
import { type Application, applicationsOf, takesGlobalManager } from "../release/application.js";
import { lock } from "../release/lock.js";
import { LAUNCH_MS, WAIT_SECONDS } from "../release/rollout.js";
import { findRunningTomcat, processesOf, type RunningTomcat } from "../release/running-tomcat.js";
import { followLog } from "../release/tomcat-log.js";
import { Adoption, amount } from "./adoption.js";
import { cannotSave, INTERRUPTED, Keeper, type Listed } from "./keeper.js";

const STANDARD_MANAGER = "org.apache.catalina.session.StandardManager";
const MESH_MANAGER = "sessionmesh.tomcat.MeshManager";
const POLL_MS = 500;

/** Runs `install` with its wait for the restart, and ends by saying what became of the sessions. */
export async function keepingSessions(
  seconds: number | undefined,
  install: (kept: KeptSessions) => Promise<void>,
): Promise<void> {
  const kept = new KeptSessions(seconds);
  try {
    await install(kept);
  } catch (error) {
    kept.reportFailure();
    throw error;
  }
  await kept.untilAdopted();
  if (!kept.report()) throw setupError("SM_SETUP_KEEP_PARTLY", {});
}

/** The sessions of one Tomcat, on their way through one restart. */
export class KeptSessions implements Keeping {
  readonly #seconds: number;
  #tomcat: RunningTomcat | undefined;
  #saving: readonly Listed[] = [];
  #adoptions: readonly Adoption[] = [];
  #notes: readonly string[] = [];
  #hasStopped = false;

  constructor(seconds: number = WAIT_SECONDS) {
    this.#seconds = seconds;
  }

  async saveAt<T>(stop: () => Promise<T>, { base, jar, signal }: Stopping): Promise<T> {
    lock(base);
    const tomcat = await findRunningTomcat(base, "tomcat install");
    this.#tomcat = tomcat;
    refuseFor(await whyNoSidecars());
    let keeper: Keeper | undefined;
    const errors = followLog(tomcat, processesOf(base).map(unitOf).find(Boolean));
    try {
      try {
        keeper = new Keeper(tomcat);
        await this.#prepare(keeper, tomcat, jar, signal);
      } catch (error) {
        if (!signal.aborted) for (const line of errors()) say(`  ${line}`);
        throw error instanceof SetupError ? error : cannotSave((error as Error).message);
      }
      // Tomcat may have taken minutes.
      const lack = await whyNoSidecars();
      if (signal.aborted) throw cannotSave(INTERRUPTED);
      refuseFor(lack);
      const stopped = await stop();
      this.#hasStopped = true;
      return stopped;
    } catch (error) {
      if (keeper && !(await keeper.restore()))
        say(`Tomcat has not put its settings back, and may save its sessions. ${OUTDATED}`);
      throw error;
    } finally {
      // An error here must not keep Tomcat from starting again.
      attempt("Cannot remove the application session-mesh-keeper", () => keeper?.remove());
    }
  }

  async #prepare(
    keeper: Keeper,
    tomcat: RunningTomcat,
    jar: Buffer,
    signal: AbortSignal,
  ): Promise<void> {
    const own = namesWithOwnManager(tomcat);
    say(`Waiting up to ${this.#seconds} s for Tomcat to take the settings that save its sessions`);
    const all = await keeper.deploy(jar, this.#seconds, signal);
    this.#saving = all.filter((app) => whyNotKept(app, own) === undefined);
    if (this.#saving.length > 0) await keeper.makeSave(this.#saving, signal);
    this.#notes = all.flatMap((app) => whyNotKept(app, own) ?? []);
    for (const { name, sessions } of this.#saving) say(`${name} will save ${amount(sessions)}.`);
    for (const line of this.#notes) say(line);
  }

  watch(): void {
    const user = this.#tomcat?.launch;
    if (user) this.#adoptions = this.#saving.map((app) => new Adoption(app, user));
  }

  /** It changes for as long as Tomcat adopts sessions. */
  progress(): number {
    return this.#adoptions.reduce((sum, each) => sum + each.progress(), 0);
  }

  /** Waits until all adoptions have ended, or Tomcat has, or nothing has moved for too long. */
  async untilAdopted(): Promise<void> {
    const base = this.#tomcat?.base;
    let [progress, movedAtMs] = [this.progress(), performance.now()];
    while (base && !this.#adoptions.every((each) => each.hasEnded())) {
      await sleep(POLL_MS);
      if (this.progress() !== progress)
        [progress, movedAtMs] = [this.progress(), performance.now()];
      const limitMs = processesOf(base).length > 0 ? this.#seconds * 1_000 : LAUNCH_MS;
      if (performance.now() - movedAtMs > limitMs) return;
    }
  }

  /** Says what became of the sessions. Returns false if some that Tomcat was to save are missing. */
  report(): boolean {
    if (!this.#tomcat) {
      say("--keep-sessions had nothing to do: Tomcat was not running, or had our Manager already.");
      return true;
    }
    const outcomes = this.#adoptions.map((each) => each.close());
    for (const line of [...this.#notes, ...outcomes.map(({ text }) => text)]) say(line);
    return outcomes.every(({ isWhole }) => isWhole);
  }

  /** The same after an error, which says all if it came before the stop. */
  reportFailure(): void {
    if (this.#adoptions.length > 0) this.report();
    else if (this.#hasStopped && this.#saving.length > 0)
      say(`Tomcat has saved its sessions, and this command has seen no adoption. ${OUTDATED}`);
  }
}

const OUTDATED =
  "If it then runs without our Manager, delete each SESSIONS.ser in its work folder.";

function attempt(problem: string, work: () => void): void {
  try {
    work();
  } catch (error) {
    say(`${problem}: ${(error as Error).message}`);
  }
}

/** Undefined for an application whose sessions are saved and adopted. */
function whyNotKept(app: Listed, own: ReadonlySet<string>): string | undefined {
  const { name, manager, sessions } = app;
  if (manager === MESH_MANAGER) return `${name} has our Manager already, and is left alone.`;
  if (own.has(name))
    return `${name} keeps its own Manager, and is left alone. Its sessions end unless that Manager saves them.`;
  if (manager === STANDARD_MANAGER) return undefined;
  return `Warning: cannot keep the ${amount(sessions)} of ${name}, because its Manager is ${manager}.`;
}

function namesWithOwnManager(tomcat: RunningTomcat): Set<string> {
  // Only this search looks into a WAR that Tomcat has not unpacked.
  const files = findOverrides(tomcat.base)
    .filter(({ kind }) => kind === "manager" || kind === "mesh-manager")
    .map(({ file }) => file);
  // Tomcat ignores a WAR's context.xml if the application has a Context elsewhere.
  const isOwnInWar = (app: Application): boolean =>
    !app.folder && !app.declared && !existsSync(app.contextFile) && files.includes(app.war);
  const own = applicationsOf(tomcat).filter((app) => !takesGlobalManager(app) || isOwnInWar(app));
  return new Set(own.map(({ name, version }) => name + version));
}

/** The Manager adopts a session only if every sidecar says that it does not know the id. */
function whyNoSidecars(): Promise<string | undefined> {
  return askSidecar().then(
    (cluster) => (cluster ? whyIncomplete(cluster) : "none runs on this machine"),
    (error: Error) => error.message,
  );
}

function refuseFor(reason: string | undefined): void {
  if (reason) throw setupError("SM_SETUP_KEEP_SIDECARS", { reason });
}

async function askSidecar(): Promise<ClusterReport | undefined> {
  const { nodes } = await findLocalNodes();
  const sidecar = nodes.find(({ report }) => report.applications);
  return sidecar && askCluster(sidecar.target);
}

function whyIncomplete({ members, vanished }: ClusterReport): string | undefined {
  const absent = members.filter(({ state, isMachine, report }) =>
    state === "gone" ? isMachine : !report?.isReady,
  );
  const all = [...absent, ...vanished].map(({ node, condition }) => `${node}: ${condition}`);
  return all.length > 0 ? all.join(", ") : undefined;
}
