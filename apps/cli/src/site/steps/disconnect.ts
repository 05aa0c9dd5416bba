/** The steps of `remove` on one host. */
import { existsSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tomcatFactsOf } from "@session-mesh/sidecar";
import { say } from "../../host/changes.js";
import { KEY_FOLDER } from "../../host/layout.js";
import { setupError } from "../../host/setup-error.js";
import { disableService } from "../../machine/service.js";
import { refuseLiveSessions } from "../../tomcat/install/live-sessions.js";
import { disconnectLive, finishRemoval, removalObstacle } from "../../tomcat/live/disconnect.js";
import { liveStateOf } from "../../tomcat/live/state.js";
import { entriesOf, findOverrides } from "../../tomcat/local/overrides.js";
import { currentTomcat, processesOf, realOf } from "../../tomcat/local/running-tomcat.js";
import { programOf } from "../stage.js";
import { connectorsOf, isActive, removeRoute } from "./apache-route.js";
import { findLocalProxies, type LocalProxy } from "./local-proxy.js";
import { requireUnit, sidecarReport, usedBases } from "./machine-facts.js";
import { removePackage, runCommand } from "./package.js";
import { guarded } from "./recovery.js";

/** It is as old as the last change of a Tomcat from our Manager to its own. */
const LEFT_FILE = `${KEY_FOLDER}/left`;

export interface RemovalFacts {
  /** Whether a Tomcat still stores its sessions in the sidecar. */
  readonly isConnected: boolean;
  /** Whether no Tomcat has anything of ours. */
  readonly isPlain: boolean;
  /** Why a Tomcat cannot be disconnected while it runs, as a clause. */
  readonly whyRestart: string | undefined;
  readonly proxies: readonly LocalProxy[];
}

const ourBases = (): string[] => usedBases().filter((base) => liveStateOf(base) !== "plain");
const isLeaving = (base: string): boolean => liveStateOf(base) === "leaving";
const runs = (base: string): boolean => processesOf(base).length > 0;

const jarIn = (base: string): string | undefined =>
  entriesOf(`${base}/lib`).find((file) => /session-mesh-tomcat\d+\.jar$/.test(file));

async function obstacles(): Promise<Map<string, string>> {
  const found = new Map<string, string>();
  for (const base of ourBases()) {
    const obstacle = await removalObstacle(base);
    if (obstacle) found.set(base, obstacle);
  }
  return found;
}

export async function inspectRemoval(discardSessions: boolean): Promise<RemovalFacts> {
  const known = usedBases();
  const own = known.flatMap(findOverrides).find(({ kind }) => kind === "mesh-manager");
  const reported = tomcatFactsOf(await sidecarReport());
  const user = own?.file ?? reported.find((it) => !known.includes(realOf(it.catalinaBase)))?.name;
  if (user !== undefined) throw setupError("SM_SITE_STILL_USED", { user });
  const stopped = ourBases().filter((base) => !runs(base) && !isLeaving(base));
  for (const base of discardSessions ? [] : stopped) {
    await refuseLiveSessions(base).catch(() => {
      throw setupError("SM_SITE_REMOVAL_STOPPED", { base });
    });
  }
  const blocked = await obstacles();
  const ports: number[] = [];
  for (const [base, reason] of blocked) {
    requireUnit(base);
    ports.push(...connectorsOf(await currentTomcat(base, "remove")).map(({ port }) => port));
    if (discardSessions) continue;
    await refuseLiveSessions(base).catch(() => {
      throw setupError("SM_SITE_REMOVAL_LOGS_OUT", { reason });
    });
  }
  return {
    isConnected: !ourBases().every(isLeaving),
    isPlain: ourBases().length === 0,
    whyRestart: [...blocked.values()][0],
    proxies: blocked.size > 0 ? await findLocalProxies(ports) : [],
  };
}

export async function disconnectByRestart(plan: {
  discardSessions: boolean;
  wait: number | undefined;
}): Promise<void> {
  const tomcats = [...(await obstacles()).keys()]
    .map((base) => ({ base, unit: requireUnit(base) }))
    .map((each) => ({ ...each, mustRun: isActive(each.unit) }));
  const flags = [
    "--restart",
    ...(plan.discardSessions ? ["--discard-sessions"] : []),
    ...(plan.wait ? ["--wait", String(plan.wait)] : []),
  ];
  await guarded({ kind: "disconnect", tomcats }, async () => {
    say("Restarting Tomcat without the session manager");
    for (const { base } of tomcats)
      runCommand(programOf("own"), ["tomcat", "uninstall", base, ...flags]);
  });
}

export interface Leaving {
  /** For each running Tomcat: the cluster's sessions of its applications, and their longest timeout. */
  readonly counts: readonly { readonly left: number; readonly idleSeconds: number }[];
  /** Since the last of them got its own Manager back. */
  readonly passedSeconds: number;
}

/** Gives each Tomcat its own Manager back. It can run again at any time. */
export async function leave(): Promise<Leaving> {
  const counts: Awaited<ReturnType<typeof disconnectLive>>[] = [];
  if (!ourBases().every(isLeaving)) rmSync(LEFT_FILE, { force: true });
  for (const base of ourBases()) {
    const wasConnected = !isLeaving(base);
    const count = await disconnectLive(base);
    if (wasConnected) say(`The Tomcat in ${base} has its own Manager back`);
    if (runs(base)) counts.push(count);
  }
  if (counts.length === 0) return { counts, passedSeconds: 0 };
  if (!existsSync(LEFT_FILE)) writeFileSync(LEFT_FILE, "");
  return { counts, passedSeconds: (Date.now() - statSync(LEFT_FILE).mtimeMs) / 1_000 };
}

export async function finishLeaving(): Promise<void> {
  // An interrupted setup may have left the jar in a plain Tomcat.
  const bases = usedBases().filter((base) => liveStateOf(base) !== "plain" || jarIn(base));
  for (const base of bases) await finishRemoval(base);
  rmSync(LEFT_FILE, { force: true });
}

/** The machine on which the command runs keeps the package, so that the command can run again. */
export async function uninstall(removesPackage: boolean): Promise<void> {
  const user = usedBases().map(jarIn).find(Boolean);
  if (user !== undefined) throw setupError("SM_SITE_STILL_USED", { user });
  removeRoute();
  if (disableService()) say("Stopped the sidecar");
  if (removesPackage) await removePackage();
}
