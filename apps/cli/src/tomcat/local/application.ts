/** Finds the application that a WAR replaces: by Tomcat's report, or else by reading its files. */
import { existsSync, statSync } from "node:fs";
import { isIPv6 } from "node:net";
import { basename, dirname, join, resolve } from "node:path";
import type { TomcatFacts } from "@session-mesh/sidecar";
import { SetupError, setupError } from "../../host/setup-error.js";
import { entriesOf } from "./overrides.js";
import { descendants, type Element } from "./xml.js";
import { asRootWroteIt, readXml, realOf, type RunningTomcat } from "./running-tomcat.js";

/** Begins the name of the application that `install` deploys for a moment. */
export const KEEPER_PREFIX = "session-mesh-keeper-";

/** One application of one Host. None of its files need exist. */
export interface Application {
  readonly tomcat: RunningTomcat;
  readonly facts: RunningTomcat["facts"][number] | undefined;
  /** The HTTP Connectors as URLs, those without TLS first. */
  readonly connectors: readonly string[];
  readonly host: string;
  readonly appBase: string;
  /** Such as `ROOT` or `shop##002`. */
  readonly fileName: string;
  /** Such as `/shop`, or `/` for the root application. */
  readonly path: string;
  /** Such as `##002`, or empty. */
  readonly version: string;
  /** Such as `/shop`, or `shop.example.com/shop` on another Host. */
  readonly name: string;
  readonly war: string;
  /** The directory that it runs from. Undefined if Tomcat does not unpack the WAR. */
  readonly folder: string | undefined;
  /** Its folder in `work`, unless a `<Context>` names another. */
  readonly workDir: string;
  readonly contextFile: string;
  /** Its `<Context>` in `server.xml`. */
  readonly declared: Element | undefined;
  /** The WAR or directory in use. In a parallel deployment, it may be another version's. */
  readonly current: string | undefined;
  /** Whether the running Tomcat notices a new WAR. */
  readonly isWatched: boolean;
  /** Whether the appBase holds a parallel version that Tomcat would prefer. */
  readonly hasLaterVersion: boolean;
  /** Whether its Host has `undeployOldVersions`. */
  readonly deletesOldVersions: boolean;
}

/** A Host. */
type TomcatHost = Pick<
  TomcatFacts,
  "host" | "prefix" | "appBase" | "xmlBase" | "autoDeploy" | "connectors"
> & {
  /** Its part of `server.xml`. */
  readonly element?: Element | undefined;
  readonly workBase?: string | undefined;
};

const isDefault = ({ prefix }: TomcatHost): boolean => prefix === "" || prefix.endsWith("@");

/**
 * `named` is [HOST]/PATH[##VERSION]. Without it, the WAR must have the name of an application that
 * is deployed, because `shop-1.2.war` may be a release of `/shop` as well as a new application.
 */
export function findApplication(tomcat: RunningTomcat, war: string, named?: string): Application {
  const [, host = "", rest = named || undefined] = /^([^/]*)\/(.*?)\/?$/.exec(named ?? "") ?? [];
  const fileName = rest?.replaceAll("/", "#") ?? basename(war).replace(/\.war$/i, "");
  const places = placesOf(tomcat).filter((each) => !host || each.host === host.toLowerCase());
  const all = places.map((place) => describe(tomcat, place, fileName.replace(/^(?=##|$)/, "ROOT")));
  const deployed = all.filter(({ current }) => current !== undefined);
  if (!named && deployed.length === 0) {
    throw setupError("SM_RELEASE_WHICH_APP", { file: basename(war) });
  }
  const found = deployed[0] ?? all[places.findIndex(isDefault)] ?? all[0];
  if (found && deployed.length <= 1) return found;
  const hosts = placesOf(tomcat).map((each) => each.host);
  throw setupError("SM_RELEASE_WHICH_HOST", { hosts: hosts.join(", ") });
}

/** Each application that the files of a Tomcat name. */
export function applicationsOf(tomcat: RunningTomcat): Application[] {
  return placesOf(tomcat).flatMap((place) => {
    const deployed = entriesOf(place.appBase).filter(
      (path) => isWar(path) || statSync(path, { throwIfNoEntry: false })?.isDirectory(),
    );
    const described = entriesOf(place.xmlBase).filter((path) => path.endsWith(".xml"));
    const declared = (place.element ? descendants(place.element, "Context") : []).map(
      ({ attributes: { path = "" } }) => path.slice(1).replaceAll("/", "#") || "ROOT",
    );
    const names = [...deployed, ...described].map((path) =>
      basename(path).replace(/\.(war|xml)$/i, ""),
    );
    const reported = tomcat.facts.flatMap((each) =>
      each.prefix === place.prefix ? each.fileName : [],
    );
    return [...new Set([...names, ...declared, ...reported])]
      .filter((name) => !name.startsWith(KEEPER_PREFIX))
      .map((name) => describe(tomcat, place, name));
  });
}

/** An application of that name on each Host. */
export const newApplications = (tomcat: RunningTomcat, fileName: string): Application[] =>
  placesOf(tomcat).map((place) => describe(tomcat, place, fileName));

/** Whether a `<Manager>` in the global `context.xml` would be this application's. */
export function takesGlobalManager(app: Application): boolean {
  const [first, ...later] = contextsOf(app, app.folder ?? app.war);
  // The global file comes first, or second after a Context in server.xml.
  const own = app.declared ? first : later.at(-1);
  if (own?.attributes["override"] === "true") return false;
  const afterGlobal = app.declared ? later.slice(1) : later;
  return !afterGlobal.some((each) => each?.children.some(({ name }) => name === "Manager"));
}

/** Tomcat's two admin applications are meant to stay local. */
export const isAdminPath = (path: string): boolean => /^\/(host-)?manager$/.test(path);

/** The `<Manager>` of the release that is deployed. */
export const deployedManager = (app: Application): Element | undefined =>
  managerOf(app, (app.current ?? app.war).replace(/\.war$/i, ""));

/** The default of the Manager's option `application`. A running Tomcat may ignore the property. */
export function defaultName({ tomcat, name }: Application): string {
  const [told] = tomcat.facts;
  const instance = told ? told.instance : tomcat.properties["sessionMeshInstance"]?.trim();
  return instance ? `${instance}@${name}` : name;
}

/** The folder of its compiled JSPs and tag files. Without facts, Tomcat's files tell. */
export function compiledPagesOf(app: Application): string {
  if (app.facts?.compiledPages) return app.facts.compiledPages;
  let named: string | undefined;
  try {
    named = contextsOf(app, app.folder ?? app.war)
      .map((each) => each?.attributes["workDir"])
      .findLast(Boolean);
  } catch (error) {
    // The deploy may be the one that repairs a broken context.xml.
    if (!(error instanceof SetupError)) throw error;
  }
  return resolve(app.tomcat.base, named ?? app.workDir, "org/apache/jsp");
}

/** The name under which it shares its sessions. */
export const nameInMesh = (app: Application): string =>
  deployedManager(app)?.attributes["application"] || defaultName(app);

export const appBasesOf = (tomcat: RunningTomcat): string[] =>
  placesOf(tomcat).map(({ appBase }) => appBase);

/** Whether that path is Tomcat's default, or follows from files that only root can write. */
export function isChosenByRoot(app: Application, which: "war" | "appBase"): boolean {
  const webapps = join(app.tomcat.base, "webapps");
  const tomcat = asRootWroteIt(app.tomcat);
  const standard = { appBase: webapps, war: join(webapps, `${app.fileName}.war`) };
  return [standard, ...placesOf(tomcat).map((place) => describe(tomcat, place, app.fileName))].some(
    (each) => each[which] === app[which],
  );
}

/** The path as the files spell it, if Tomcat reports the same file. It may lead through a link. */
const spelled = (reported: string, read: string | undefined): string =>
  read !== undefined && realOf(read) === realOf(reported) ? read : resolve(reported);

function placesOf(tomcat: RunningTomcat): TomcatHost[] {
  const places = new Map(placesInFiles(tomcat).map((place) => [place.prefix, place]));
  for (const facts of tomcat.facts) {
    const read = places.get(facts.prefix);
    places.set(facts.prefix, {
      ...facts,
      element: read?.element,
      workBase: read?.workBase,
      appBase: spelled(facts.appBase, read?.appBase),
      xmlBase: spelled(facts.xmlBase, read?.xmlBase),
      // While Tomcat starts, none may be bound yet.
      connectors: facts.connectors.length > 0 ? facts.connectors : (read?.connectors ?? []),
    });
  }
  return [...places.values()];
}

function placesInFiles(tomcat: RunningTomcat): TomcatHost[] {
  const server = readXml(tomcat, join(tomcat.base, "conf/server.xml"));
  const offset = Number(server?.attributes["portOffset"]) || 0;
  return (server ? descendants(server, "Service") : []).flatMap((service, index) =>
    descendants(service, "Engine").flatMap((engine) =>
      descendants(engine, "Host").map((element) => {
        const { name = "", defaultHost = "" } = engine.attributes;
        const { appBase = "webapps", xmlBase, autoDeploy = "true" } = element.attributes;
        const host = (element.attributes["name"] ?? "").toLowerCase();
        return {
          element,
          host,
          prefix:
            (index === 0 ? "" : `${name}@`) + (host === defaultHost.toLowerCase() ? "" : host),
          appBase: resolve(tomcat.base, appBase),
          xmlBase: resolve(tomcat.base, xmlBase ?? join("conf", name, host)),
          workBase: element.attributes["workDir"] ?? join("work", name, host),
          autoDeploy: autoDeploy.toLowerCase() === "true",
          connectors: connectorsIn(service, offset),
        };
      }),
    ),
  );
}

function connectorsIn(service: Element, offset: number): string[] {
  return descendants(service, "Connector")
    .map(({ attributes }) => attributes)
    .filter(({ protocol = "", port }) => !/ajp/i.test(protocol) && Number(port) > 0)
    .map(({ address = "0.0.0.0", port, SSLEnabled }) => {
      const host = ["0.0.0.0", "::"].includes(address) ? "127.0.0.1" : address;
      const scheme = SSLEnabled === "true" ? "https" : "http";
      return `${scheme}://${isIPv6(host) ? `[${host}]` : host}:${Number(port) + offset}`;
    });
}

function describe(tomcat: RunningTomcat, place: TomcatHost, fileName: string): Application {
  const { host, prefix, appBase, element } = place;
  const [stem = "", version = ""] = fileName.split(/(##.*)/);
  const path = stem === "ROOT" ? "/" : `/${stem.replaceAll("#", "/")}`;
  const facts = tomcat.facts.find((each) => each.prefix === prefix && each.fileName === fileName);
  const contextFile = join(place.xmlBase, `${fileName}.xml`);
  const declared = (element ? descendants(element, "Context") : []).find(
    ({ attributes }) => (attributes["path"] || "/") === path,
  );
  const docBase = (declared ?? readXml(tomcat, contextFile))?.attributes["docBase"];
  const named = resolve(appBase, docBase ?? fileName);
  const unpacked = join(appBase, fileName);
  // Tomcat ignores a context file's docBase if that lies in the appBase.
  const used = declared || !named.startsWith(`${appBase}/`) ? named : unpacked;
  const warInFiles = isWar(used) ? used : `${used}.war`;
  const war = facts?.war && isWar(facts.war) ? spelled(facts.war, warInFiles) : warInFiles;
  const isPacked =
    element?.attributes["unpackWARs"] === "false" && existsSync(war) && dirname(war) === appBase;
  const baseInFiles = isPacked ? war : isWar(used) || !existsSync(used) ? unpacked : used;
  const base = facts?.base ? spelled(facts.base, baseInFiles) : baseInFiles;
  const newest = entriesOf(appBase)
    .map((each) => each.replace(/\.war$/, ""))
    .filter((each) => basename(each).split("##")[0] === stem)
    .sort()
    .slice(-1);
  const isTls = (url: string): number => Number(url.startsWith("https:"));
  return {
    tomcat,
    facts,
    connectors: [...place.connectors].sort((a, b) => isTls(a) - isTls(b)),
    host,
    appBase,
    fileName,
    path,
    version,
    name: prefix + path,
    war,
    folder: statSync(base, { throwIfNoEntry: false })?.isFile() ? undefined : base,
    workDir: resolve(tomcat.base, place.workBase ?? join("work/Catalina", host), fileName),
    contextFile,
    declared,
    current: [war, used, ...newest.flatMap((each) => [`${each}.war`, each])].find(existsSync),
    isWatched: !declared && place.autoDeploy,
    hasLaterVersion: newest.some((each) => each > unpacked),
    deletesOldVersions: element?.attributes["undeployOldVersions"]?.toLowerCase() === "true",
  };
}

const isWar = (path: string): boolean => /\.war$/i.test(path);

/** The `<Manager>` that the release in the directory `unpacked` gets. */
export function managerOf(app: Application, unpacked: string): Element | undefined {
  return contextsOf(app, unpacked)
    .flatMap((each) => each?.children ?? [])
    .findLast(({ name }) => name === "Manager");
}

/** In the order in which Tomcat reads them, so the last setting stays. */
function contextsOf(app: Application, unpacked: string): (Element | undefined)[] {
  const { tomcat, declared, contextFile } = app;
  const own =
    readXml(tomcat, contextFile) ?? readXml(tomcat, join(unpacked, "META-INF/context.xml"));
  const defaults = [
    join(tomcat.base, "conf/context.xml"),
    join(contextFile, "../context.xml.default"),
  ].map((file) => readXml(tomcat, file));
  return declared
    ? [declared, ...(declared.attributes["override"] === "true" ? [] : defaults)]
    : [...defaults, own];
}
