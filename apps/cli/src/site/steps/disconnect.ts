/** The steps of `remove` on one host. */
import { tomcatFactsOf } from "@session-mesh/sidecar";
import { say } from "../../host/changes.js";
import { setupError } from "../../host/setup-error.js";
import { disableService } from "../../machine/service.js";
import { refuseLiveSessions } from "../../tomcat/install/live-sessions.js";
import { entriesOf, findOverrides } from "../../tomcat/local/overrides.js";
import { currentTomcat, realOf } from "../../tomcat/local/running-tomcat.js";
import { programOf } from "../stage.js";
import { APACHE, connectorsOf, isActive, removeFile, ROUTE_FILE } from "./apache-route.js";
import { connectedBases, requireUnit, sidecarReport, usedBases } from "./machine-facts.js";
import { removePackage, runCommand } from "./package.js";
import { guarded, stopApache } from "./recovery.js";

export async function inspectRemoval(discardSessions: boolean): Promise<{ isConnected: boolean }> {
  const bases = connectedBases();
  const own = usedBases()
    .flatMap(findOverrides)
    .find(({ kind }) => kind === "mesh-manager");
  const known = usedBases();
  const reported = tomcatFactsOf(await sidecarReport());
  const user = own?.file ?? reported.find((it) => !known.includes(realOf(it.catalinaBase)))?.name;
  if (user !== undefined) throw setupError("SM_SITE_STILL_USED", { user });
  for (const base of bases) {
    requireUnit(base);
    if (!discardSessions) await refuseLiveSessions(base);
  }
  return { isConnected: bases.length > 0 };
}

interface Disconnection {
  readonly discardSessions: boolean;
  /** The port at which the site's hosts are asked. */
  readonly port: number | undefined;
  readonly wait: number | undefined;
}

export async function disconnect({ discardSessions, port, wait }: Disconnection): Promise<void> {
  const tomcats = connectedBases()
    .map((base) => ({ base, unit: requireUnit(base) }))
    .map((each) => ({ ...each, mustRun: isActive(each.unit) }));
  const found = await Promise.all(tomcats.map(({ base }) => currentTomcat(base, "remove")));
  // A site that is asked at Tomcat's own port has a proxy that knows all Tomcats, which must stay.
  const isDirect = found.flatMap(connectorsOf).some((connector) => connector.port === port);
  const flags = [
    "--restart",
    ...(discardSessions ? ["--discard-sessions"] : []),
    ...(wait ? ["--wait", String(wait)] : []),
  ];
  await guarded({ kind: "disconnect", tomcats }, async () => {
    if (isActive(APACHE) && !isDirect) await stopApache();
    say("Restarting Tomcat without the session manager");
    for (const { base } of tomcats)
      runCommand(programOf("own"), ["tomcat", "uninstall", base, ...flags]);
  });
}

/** The machine on which the command runs keeps the package, so that the command can run again. */
export async function uninstall(removesPackage: boolean): Promise<void> {
  const jars = usedBases().flatMap((base) => entriesOf(`${base}/lib`));
  const user = jars.find((file) => /session-mesh-tomcat\d+\.jar$/.test(file));
  if (user !== undefined) throw setupError("SM_SITE_STILL_USED", { user });
  removeFile(ROUTE_FILE);
  if (disableService()) say("Stopped the sidecar");
  if (removesPackage) await removePackage();
}
