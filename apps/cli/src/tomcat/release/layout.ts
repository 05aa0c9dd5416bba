/** Decides where a deploy may write. */
import { existsSync, lchownSync, lstatSync, mkdirSync, mkdtempSync } from "node:fs";
import { dirname, join } from "node:path";
import { size } from "session-mesh/internal";
import { setupError } from "../../host/setup-error.js";
import {
  type Application,
  appBasesOf,
  applicationsOf,
  compiledPagesOf,
  isChosenByRoot,
} from "../local/application.js";
import { RestorableFile } from "./restorable-file.js";
import { walk } from "./extra-files.js";
import type { Layout } from "./release-files.js";
import { asRoot, asUser, canChange, openFolder } from "../local/rights.js";
import { realOf, type RunningTomcat } from "../local/running-tomcat.js";
import { trackedMsOf } from "./war.js";

const BACKUPS = "session-mesh-kept";

/**
 * Locates an application's files. Throws if rollback is impossible or a new WAR would be ignored.
 */
export function layoutOf(app: Application): Layout {
  const { tomcat, war, contextFile, fileName } = app;
  const user = tomcat.launch;
  const folders = foldersOf(app);
  const ofWar = openFolder(user, dirname(war), isChosenByRoot(app, "war"));
  if (ofWar === undefined) throw setupError("SM_RELEASE_PLACE", { file: war });
  const ofContext = openFolder(user, dirname(contextFile), false);
  const aliases =
    folders.length > 1 ? applicationsOf(tomcat).filter((each) => each.war === war) : [];
  const pages = [app, ...aliases].map(compiledPagesOf);
  const tags = [app, ...aliases]
    .flatMap((each) => each.facts?.compiledTags ?? [])
    .filter((folder) => !pages.some((each) => folder.startsWith(`${each}/`)));
  return {
    user,
    compiledPages: [...new Set([...pages, ...tags])],
    fileName,
    folders,
    war: new RestorableFile(war, ofWar),
    context: ofContext === undefined ? undefined : new RestorableFile(contextFile, ofContext),
    newBackupFolder: () => newBackupFolder(app),
  };
}

function foldersOf({ folder: directory, war, appBase, fileName }: Application): string[] {
  if (directory === undefined) return [];
  const isInAppBase = (path: string): boolean => dirname(realOf(path)) === realOf(appBase);
  if (!existsSync(directory)) return [join(appBase, fileName)];
  if (!existsSync(war)) throw setupError("SM_RELEASE_DIRECTORY", { directory });
  if (!isInAppBase(directory) || lstatSync(directory).isSymbolicLink()) {
    throw setupError("SM_RELEASE_NOT_UNPACKED", { directory, war });
  }
  // A Context in server.xml can have Tomcat unpack one WAR under two names.
  const aliases = [join(appBase, fileName), war.replace(/\.war$/i, "")].filter(
    (each) => isInAppBase(each) && trackedMsOf(each) !== undefined,
  );
  return [...new Set([directory, ...aliases].map(realOf))];
}

/** The folder that holds all backups. It is outside every appBase, so Tomcat does not serve it. */
function storeOf(tomcat: RunningTomcat): string {
  const { base, launch: user } = tomcat;
  const isServed = appBasesOf(tomcat).some((each) => `${base}/`.startsWith(`${realOf(each)}/`));
  return isServed ? `/var/lib/${BACKUPS}-${user.uid}` : join(base, BACKUPS);
}

/** Describes the number and size of all backups, if there are any. Never throws. */
export function backupSummary({ tomcat }: Application): string[] {
  try {
    const store = storeOf(tomcat);
    return asUser(tomcat.launch, () => describeStore(store));
  } catch (error) {
    return [`Cannot tell how much earlier deploys have kept: ${(error as Error).message}`];
  }
}

export function describeStore(store: string): string[] {
  let [backups, bytes] = [0, 0];
  for (const [name, stats] of walk(store)) {
    if (!name.includes("/")) backups += 1;
    if (stats.isFile()) bytes += stats.size;
  }
  if (backups === 0) return [];
  return [
    `${store} keeps ${backups} ${backups === 1 ? "copy" : "copies"} from deploys, with ${size(bytes)} in all. Delete those that you no longer need.`,
  ];
}

/** Creates an empty backup folder. Call it as Tomcat's user. */
function newBackupFolder({ tomcat, fileName }: Application): string {
  const user = tomcat.launch;
  const store = asRoot(() => storeOf(tomcat));
  if (canChange(user, dirname(store))) mkdirSync(store, { recursive: true, mode: 0o700 });
  else if (!existsSync(store)) {
    asRoot(() => {
      mkdirSync(store, { mode: 0o700 });
      lchownSync(store, user.uid, user.gid);
    });
  }
  const time = new Date().toISOString().replace(/[-:]|\.\d+/g, "");
  return mkdtempSync(join(store, `${fileName}-${time}-`));
}
