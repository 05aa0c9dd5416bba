/** What takes precedence over the global `context.xml`: other Managers, and Tomcat's clustering. */
import { existsSync, readdirSync, readFileSync, statSync } from "node:fs";
import { join, resolve } from "node:path";
import { readEntry } from "./archive.js";
import { isMeshManager } from "./context-xml.js";
import { descendants, type Element, parseRoot } from "./xml.js";

const APP_CONTEXT = "META-INF/context.xml";

/** One finding, and the file that has it. */
export interface Override {
  readonly kind: "manager" | "mesh-manager" | "cluster" | "single-sign-on" | "unreadable";
  readonly file: string;
}

/** Searches `server.xml`, and the context files and applications of each Host. */
export function findOverrides(base: string): Override[] {
  const found: Override[] = [];
  const inspect = (
    file: string,
    read: (file: string) => string | undefined,
  ): Element | undefined => {
    try {
      const text = read(file);
      const root = text === undefined ? undefined : parseRoot(text, file);
      if (root) found.push(...kindsIn(root).map((kind) => ({ kind, file })));
      return root;
    } catch {
      found.push({ kind: "unreadable", file });
      return undefined;
    }
  };
  const server = inspect(join(base, "conf/server.xml"), readText);
  const hosts = (server ? descendants(server, "Engine") : []).flatMap((engine) =>
    descendants(engine, "Host").map((host) => ({ engine, host })),
  );
  const pathOf = (path: string): string => resolve(base, path.replace("${catalina.base}", base));
  const contextFolders = new Set([join(base, "conf/Catalina/localhost")]);
  const appFolders = new Set(hosts.length > 0 ? [] : [join(base, "webapps")]);
  for (const { engine, host } of hosts) {
    const { name = "", appBase = "webapps", xmlBase } = host.attributes;
    contextFolders.add(pathOf(xmlBase ?? join("conf", engine.attributes["name"] ?? "", name)));
    appFolders.add(pathOf(appBase));
  }
  for (const file of [...contextFolders].flatMap(entriesOf)) {
    if (/\.xml(\.default)?$/.test(file)) inspect(file, readText);
  }
  const declared = server ? descendants(server, "Context") : [];
  const outside = declared.flatMap(({ attributes: { docBase } }) =>
    docBase?.startsWith("/") ? [docBase] : [],
  );
  for (const app of new Set([...[...appFolders].flatMap(entriesOf), ...outside])) {
    if (isFolder(app)) inspect(join(app, APP_CONTEXT), readText);
    else if (/\.war$/i.test(app)) inspect(app, (war) => readEntry(war, APP_CONTEXT));
  }
  return found;
}

function kindsIn(root: Element): Override["kind"][] {
  const contexts = root.name === "Context" ? [root] : descendants(root, "Context");
  const managers = contexts.flatMap(({ children }) =>
    children.filter(({ name }) => name === "Manager"),
  );
  const kinds = managers.map((each) => (isMeshManager(each) ? "mesh-manager" : "manager"));
  const hasCluster = descendants(root, "Cluster").length > 0;
  const hasSignOn = descendants(root, "Valve").some(({ attributes }) =>
    /^org\.apache\..*SingleSignOn$/.test(attributes["className"] ?? ""),
  );
  return [
    ...new Set(kinds),
    ...(hasCluster ? (["cluster"] as const) : []),
    ...(hasSignOn ? (["single-sign-on"] as const) : []),
  ];
}

function readText(file: string): string | undefined {
  return existsSync(file) ? readFileSync(file, "latin1") : undefined;
}

const isFolder = (path: string): boolean =>
  statSync(path, { throwIfNoEntry: false })?.isDirectory() === true;

/** The paths in a folder; none if it does not exist. */
export function entriesOf(folder: string): string[] {
  return isFolder(folder) ? readdirSync(folder).map((name) => join(folder, name)) : [];
}
