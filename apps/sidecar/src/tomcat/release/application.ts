/** Finds the application that a WAR replaces, by Tomcat's rules for names and context files. */
import { existsSync } from "node:fs";
import { basename, join, resolve } from "node:path";
import { setupError } from "../../host/setup-error.js";
import { entriesOf } from "../install/overrides.js";
import { descendants, type Element } from "../install/xml.js";
import { readXml, type RunningTomcat } from "./running-tomcat.js";

/** One application of one Host. None of its files need exist. */
export interface Application {
  readonly tomcat: RunningTomcat;
  readonly service: Element;
  readonly host: string;
  /** Such as `/shop`, or `/` for the root application. */
  readonly path: string;
  /** Such as `##002`, or empty. */
  readonly version: string;
  /** The default of the Manager's option `application`. */
  readonly name: string;
  readonly war: string;
  readonly contextFile: string;
  /** Its `<Context>` in `server.xml`. */
  readonly declared: Element | undefined;
  /** The WAR or directory in use. In a parallel deployment, it may be another version's. */
  readonly current: string | undefined;
  /** Whether the running Tomcat notices a new WAR. */
  readonly isWatched: boolean;
}

interface Place {
  readonly service: Element;
  readonly engine: Element;
  readonly host: Element;
  readonly isDefault: boolean;
  /** What stands before the path in the names of its applications. */
  readonly prefix: string;
}

const hostName = (host: Element): string => (host.attributes["name"] ?? "").toLowerCase();

/**
 * `named` is [HOST]/PATH[##VERSION]. Without it, the WAR must have the name of an application that
 * is deployed, because `shop-1.2.war` may be a release of `/shop` as well as a new application.
 */
export function findApplication(tomcat: RunningTomcat, war: string, named?: string): Application {
  const [, host = "", rest = named || undefined] = /^([^/]*)\/(.*?)\/?$/.exec(named ?? "") ?? [];
  const fileName = rest?.replaceAll("/", "#") ?? basename(war).replace(/\.war$/i, "");
  const places = placesOf(tomcat).filter(
    (each) => !host || hostName(each.host) === host.toLowerCase(),
  );
  const all = places.map((place) => describe(tomcat, place, fileName.replace(/^(?=##|$)/, "ROOT")));
  const deployed = all.filter(({ current }) => current !== undefined);
  if (!named && deployed.length === 0) {
    throw setupError("SM_RELEASE_WHICH_APP", { file: basename(war) });
  }
  const found = deployed[0] ?? all[places.findIndex(({ isDefault }) => isDefault)] ?? all[0];
  if (found && deployed.length <= 1) return found;
  const hosts = placesOf(tomcat).map((each) => hostName(each.host));
  throw setupError("SM_RELEASE_WHICH_HOST", { hosts: hosts.join(", ") });
}

function placesOf(tomcat: RunningTomcat): Place[] {
  const server = readXml(tomcat, join(tomcat.base, "conf/server.xml"));
  return (server ? descendants(server, "Service") : []).flatMap((service, index) =>
    descendants(service, "Engine").flatMap((engine) =>
      descendants(engine, "Host").map((host) => {
        const { name, defaultHost } = engine.attributes;
        const isDefault = hostName(host) === defaultHost?.toLowerCase();
        const prefix = (index === 0 ? "" : `${name}@`) + (isDefault ? "" : hostName(host));
        return { service, engine, host, isDefault, prefix };
      }),
    ),
  );
}

function describe(tomcat: RunningTomcat, place: Place, fileName: string): Application {
  const { service, engine, host, prefix } = place;
  const [stem = "", version = ""] = fileName.split(/(##.*)/);
  const path = stem === "ROOT" ? "/" : `/${stem.replaceAll("#", "/")}`;
  const { appBase = "webapps", xmlBase, autoDeploy = "true" } = host.attributes;
  const contexts = xmlBase ?? join("conf", engine.attributes["name"] ?? "", hostName(host));
  const contextFile = resolve(tomcat.base, contexts, `${fileName}.xml`);
  const declared = descendants(host, "Context").find(
    ({ attributes }) => (attributes["path"] || "/") === path,
  );
  const folder = resolve(tomcat.base, appBase);
  const docBase = (declared ?? readXml(tomcat, contextFile))?.attributes["docBase"];
  const named = resolve(folder, docBase ?? fileName);
  // Tomcat ignores a context file's docBase if that lies in the appBase.
  const used = declared || !named.startsWith(`${folder}/`) ? named : join(folder, fileName);
  const war = /\.war$/i.test(used) ? used : `${used}.war`;
  const versions = entriesOf(folder)
    .map((each) => each.replace(/\.war$/, ""))
    .filter((each) => basename(each).split("##")[0] === stem)
    .sort();
  const newest = versions.slice(-1).flatMap((each) => [`${each}.war`, each]);
  return {
    tomcat,
    service,
    host: hostName(host),
    path,
    version,
    name: prefix + path,
    war,
    contextFile,
    declared,
    current: [war, used, ...newest].find(existsSync),
    isWatched: !declared && autoDeploy.toLowerCase() === "true",
  };
}

/** The `<Manager>` that the release in the directory `unpacked` gets. */
export function managerOf(app: Application, unpacked: string): Element | undefined {
  const { tomcat, declared, contextFile } = app;
  const own =
    readXml(tomcat, contextFile) ?? readXml(tomcat, join(unpacked, "META-INF/context.xml"));
  const defaults = [
    join(tomcat.base, "conf/context.xml"),
    join(contextFile, "../context.xml.default"),
  ].map((file) => readXml(tomcat, file));
  // Tomcat reads them in this order, and the last Manager stays.
  const contexts = declared
    ? [declared, ...(declared.attributes["override"] === "true" ? [] : defaults)]
    : [...defaults, own];
  return contexts
    .flatMap((each) => each?.children ?? [])
    .findLast(({ name }) => name === "Manager");
}
