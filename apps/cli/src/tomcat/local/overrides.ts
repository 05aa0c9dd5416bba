/** What takes precedence over the global `context.xml`: other Managers, and Tomcat's clustering. */
import { existsSync, readdirSync, readFileSync, statSync } from "node:fs";
import { basename, join, resolve } from "node:path";
import { readEntry } from "./archive.js";
import { isMeshManager } from "./context-xml.js";
import { descendants, type Element, parseRoot } from "./xml.js";

const APP_CONTEXT = "META-INF/context.xml";

/** One finding, and the file that has it. */
export interface Override {
  readonly kind: "manager" | "mesh-manager" | "cluster" | "unreadable";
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
  const standard = {
    contexts: join(base, "conf/Catalina/localhost"),
    apps: join(base, "webapps"),
    declared: [],
  };
  const places = hosts.map(({ engine, host }): Place => {
    const { name = "", appBase = "webapps", xmlBase } = host.attributes;
    return {
      contexts: pathOf(
        xmlBase ?? join("conf", engine.attributes["name"] ?? "", name.toLowerCase()),
      ),
      apps: pathOf(appBase),
      declared: descendants(host, "Context").map(
        ({ attributes: { path = "" } }) => path.slice(1).replaceAll("/", "#") || "ROOT",
      ),
    };
  });
  for (const file of new Set(
    [standard, ...places].flatMap(({ contexts }) => entriesOf(contexts)),
  )) {
    if (/\.xml(\.default)?$/.test(file)) inspect(file, readText);
  }
  for (const app of new Set((places.length > 0 ? places : [standard]).flatMap(selfDescribed))) {
    if (isFolder(app)) inspect(join(app, APP_CONTEXT), readText);
    else if (/\.war$/i.test(app)) inspect(app, (war) => readEntry(war, APP_CONTEXT));
  }
  return found;
}

/** A Host's two folders, and the file names of its Contexts in `server.xml`. */
interface Place {
  readonly contexts: string;
  readonly apps: string;
  readonly declared: readonly string[];
}

/** Tomcat ignores an application's own context.xml if it has a Context elsewhere. */
function selfDescribed({ contexts, apps, declared }: Place): string[] {
  return entriesOf(apps).filter((app) => {
    const name = basename(app).replace(/\.war$/i, "");
    return !declared.includes(name) && !existsSync(join(contexts, `${name}.xml`));
  });
}

function kindsIn(root: Element): Override["kind"][] {
  const contexts = root.name === "Context" ? [root] : descendants(root, "Context");
  const managers = contexts.flatMap(({ children }) =>
    children.filter(({ name }) => name === "Manager"),
  );
  const kinds = managers.map((each) => (isMeshManager(each) ? "mesh-manager" : "manager"));
  const hasCluster = descendants(root, "Cluster").length > 0;
  return [...new Set(kinds), ...(hasCluster ? (["cluster"] as const) : [])];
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
