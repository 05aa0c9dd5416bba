/** The steps of `upgrade` on one host. */
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { hasContent, say } from "../../host/changes.js";
import { setupError } from "../../host/setup-error.js";
import { run } from "../../host/system.js";
import { findVersion } from "../../tomcat/local/find.js";
import { awaitSlowBalancer } from "../../tomcat/release/leave.js";
import { programOf, STAGE } from "../stage.js";
import { isActive } from "./apache-route.js";
import { connectedBases, requireUnit, sidecarReport } from "./machine-facts.js";
import { allowDrain } from "./overrides.js";
import { awaitPackageLock, isInstalled, knownVersion, requireInstallable } from "./package.js";
import { runCommand } from "./package.js";
import { guarded, runsOldProgram } from "./recovery.js";

interface UpgradeFacts {
  /** Those of its package, its running sidecar and its Tomcats' jars. */
  readonly versions: readonly string[];
  readonly isCurrent: boolean;
  /** A jar of 0.21 tells it only to its sidecar. */
  readonly checkIntervalMs: number | undefined;
}

export async function inspectUpgrade(): Promise<UpgradeFacts> {
  const bases = connectedBases();
  const known = knownVersion();
  if (bases.length === 0 || !known) throw setupError("SM_SITE_NOT_CONNECTED", {});
  const serves = bases.map(requireUnit).some(isActive);
  requireInstallable("next");
  const jars = join(STAGE, "jars");
  runCommand(programOf("next"), ["tomcat-jar", jars]);
  const hasJar = (base: string): boolean => {
    const name = `session-mesh-tomcat${findVersion(base).line}.jar`;
    const jar = join(jars, name);
    return existsSync(jar) && hasContent(join(base, "lib", name), readFileSync(jar));
  };
  const report = await sidecarReport();
  const running = [report?.version, ...(report?.applications ?? []).map(({ jar }) => jar)];
  return {
    versions: [known, ...running].filter((each): each is string => /^\d+\.\d+/.test(each ?? "")),
    isCurrent: serves && isInstalled("next") && !runsOldProgram() && bases.every(hasJar),
    checkIntervalMs: report?.applications?.find((it) => it.checkIntervalMs)?.checkIntervalMs,
  };
}

/** Tomcat's stop moves its users to the other hosts, before the sidecar restarts. */
export async function upgrade(): Promise<void> {
  await awaitPackageLock("next");
  const all = connectedBases().map((base) => ({ base, unit: requireUnit(base) }));
  // An earlier package may have kept Tomcat from starting.
  const isDown = !all.some(({ unit }) => isActive(unit));
  const tomcats = all.map((each) => ({ ...each, mustRun: isDown || isActive(each.unit) }));
  return guarded({ kind: "upgrade", tomcats }, async () => {
    for (const { unit } of tomcats) allowDrain(unit);
    const notices = await Promise.all(tomcats.map(({ base }) => awaitSlowBalancer(base)));
    try {
      say("Stopping Tomcat");
      run("systemctl", "stop", "--", ...tomcats.map(({ unit }) => unit));
    } finally {
      for (const end of notices) end();
    }
  });
}
