/** The single sign-on valves that keep their sign-ons in one Tomcat, beside shared sessions. */
import { errorMessage } from "../../errors.js";
import { applicationsOf, deployedManager, takesGlobalManager } from "../local/application.js";
import { isMeshManager } from "../local/context-xml.js";
import { expand, tomcatInFiles } from "../local/running-tomcat.js";
import { descendants, type Element, parseRoot } from "../local/xml.js";

const REPLACEABLE = [
  "org.apache.catalina.authenticator.SingleSignOn",
  "org.apache.catalina.ha.authenticator.ClusterSingleSignOn",
];

interface LocalSignOns {
  readonly replaceable: readonly Element[];
  /** Why our valve cannot take the place of another, if there is such a one. */
  readonly obstacle: { file: string; reason: string } | undefined;
}

/** `text` is that of `file`, the `server.xml` of this Tomcat. */
export function localSignOns(base: string, text: string, file: string): LocalSignOns {
  const root = parseRoot(text, file);
  const valves = [...descendants(root, "Engine"), ...descendants(root, "Host")].flatMap((parent) =>
    parent.children.filter(isLocalSignOn).filter(() => mayShareSessions(base, parent)),
  );
  const [reason] = valves.flatMap((valve) => whyIrreplaceable(base, valve) ?? []);
  return {
    replaceable: valves.filter((valve) => whyIrreplaceable(base, valve) === undefined),
    obstacle: reason === undefined ? undefined : { file, reason },
  };
}

/** For a Tomcat that is connected already. */
export function signOnWarnings(base: string, text: string, file: string): string[] {
  const { replaceable, obstacle } = localSignOns(base, text, file);
  if (obstacle) return [errorMessage("SM_SETUP_SIGN_ON", obstacle)];
  if (replaceable.length === 0) return [];
  return [
    `${file} has Tomcat's own SingleSignOn valve, so a logout in one application can leave the others open. Run \`session-mesh tomcat install --restart ${base}\`.`,
  ];
}

function isLocalSignOn({ name, attributes: { className = "" } }: Element): boolean {
  return (
    name === "Valve" && className.endsWith("SingleSignOn") && !className.startsWith("sessionmesh.")
  );
}

/** Our valve reaches the sidecar through an application's Manager, and cannot work without one. */
function mayShareSessions(base: string, { name, attributes }: Element): boolean {
  const tomcat = tomcatInFiles(base);
  const host = expand(tomcat, attributes["name"] ?? "").toLowerCase();
  const apps = applicationsOf(tomcat).filter((app) => name === "Engine" || app.host === host);
  return (
    apps.length === 0 ||
    apps.some((app) => {
      const manager = deployedManager(app);
      return takesGlobalManager(app) || (manager !== undefined && isMeshManager(manager));
    })
  );
}

function whyIrreplaceable(base: string, { attributes }: Element): string | undefined {
  const { className = "", requireReauthentication = "false" } = attributes;
  if (!REPLACEABLE.includes(className)) return `its valve is ${className}`;
  // A property that these files do not define may be true.
  return /^true$|\$\{/i.test(expand(tomcatInFiles(base), requireReauthentication))
    ? "requireReauthentication needs passwords, which are never shared"
    : undefined;
}
