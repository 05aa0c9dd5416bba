/** `deploy` and `roll`: turn the site's description into the variables of the shipped scripts. */
import type { Given } from "session-mesh/command";
import { configError } from "../config/config-error.js";
import { SITE_FILE } from "../host/layout.js";
import { runScript } from "./run-script.js";
import { loadSite, type Site } from "./site.js";

const READINESS_ROUTE = "/META-INF/session-mesh/ready";

export function deployToSite(given: Given<"deploy">): Promise<void> {
  const { war, passedOn, hosts, pause, sudo } = given;
  const site = loadSite(SITE_FILE, { hosts: hosts?.join(" "), pause, sudo });
  return runScript("deploy.sh", [war, ...passedOn], variablesOf(site));
}

export function rollSite(given: Given<"roll">): Promise<void> {
  const site = loadSite(SITE_FILE, { ...given, hosts: given.hosts?.join(" ") });
  return runScript("roll.sh", given.command, {
    ...variablesOf(site),
    ...requestOf(site),
    strict: String(!given.force),
    reboots: String(given.reboots === true),
    _SESSION_MESH_CALLER: "roll",
  });
}

/** An empty value replaces an exported variable, and selects the script's default. */
function variablesOf({ hosts, pause = "", wait = "", sudo = "" }: Site): Record<string, string> {
  return { hosts, pause, wait, sudo };
}

/** What roll.sh asks each host for, and with which `Host` header. */
function requestOf({ app, page, site = "", port }: Site): { page: string; site: string } {
  const query = app && `?app=${encodeURIComponent(app).replaceAll("%2F", "/")}`;
  const path = page ?? (query && READINESS_ROUTE + query);
  if (!path) throw configError("SM_SITE_APP", { file: SITE_FILE });
  const [, scheme, name = "", portOfSite] = /^(https?:\/\/)?([^:]*)(?::(\d+))?/.exec(site) ?? [];
  const host = site.slice(scheme?.length);
  // Such a page has its own port or origin.
  if (!path.startsWith("/")) return { page: path, site: host };
  const chosenPort = port ?? (scheme && portOfSite);
  const origin = `${scheme ? scheme + name : ""}${chosenPort ? `:${chosenPort}` : ""}`;
  return { page: origin + path, site: host };
}
