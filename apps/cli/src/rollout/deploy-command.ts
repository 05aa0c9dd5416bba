/** Turns the flags and the site file of `deploy` and `rollback` into the command for a host. */
import type { Given } from "../commands/table.js";
import { SITE_FILE } from "../host/layout.js";
import { loadSite, type Site } from "./site-file.js";
import { quoted } from "./ssh.js";

/** The flags of `deploy` and `rollback`. Those of `tomcat deploy` are also in `passedOn`, as typed. */
export type SiteDeployFlags = Given<"rollback"> & Partial<Omit<Given<"tomcat deploy">, "war">>;

export function loadDeploySite(given: SiteDeployFlags): Site {
  const { hosts, pause, sudo, site, port, proxy } = given;
  return loadSite(SITE_FILE, { hosts: hosts?.join(" "), pause, sudo, site, port, proxy });
}

/** The line for the shell of a host. sudoers rules and forced commands name it word for word. */
export function deployCommand({ sudo }: Site, words: readonly string[], wait?: number): string {
  const program = sudo ? "sudo -n session-mesh" : "session-mesh";
  return `${program} tomcat deploy ${words.map(quoted).join(" ")}${wait ? ` --wait ${wait}` : ""}`;
}

/** Adds the settings of the site file that no flag overrides. Its `path` is for its `app` only. */
export function commandOf(
  site: Site,
  given: SiteDeployFlags,
  war: string,
  app: string,
  last: readonly string[] = [],
): string {
  const isMain = site.app === undefined || pathOfApp(site.app) === app.replace(/##.*/, "");
  const path = given.path === undefined && isMain && site.path ? ["--path", site.path] : [];
  const tomcat = given.tomcat === undefined && site.tomcat ? ["--tomcat", site.tomcat] : [];
  const words = [war, ...given.passedOn, ...path, ...tomcat, ...last];
  return deployCommand(site, words, given.wait === undefined ? site.wait : undefined);
}

/** `shop`, `/shop/` and `/shop` are one application, and so are `ROOT` and `/`. */
export function pathOfApp(name: string): string {
  const path = name.includes("/") ? name : `/${name}`;
  return path.replace(/^\/ROOT(?=##|$)/, "/").replace(/(?<=.)\/$/, "");
}
