/** What connecting and disconnecting a Tomcat do to its files, whether it runs or is stopped. */
import { existsSync, mkdtempSync, readFileSync, renameSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import type { RedisConfig } from "@session-mesh/sidecar";
import { placeJars, type TomcatLine, TOMCATS } from "@session-mesh/tomcat";
import {
  type Access,
  accessOf,
  type Changes,
  hasContent,
  say,
  writeWhole,
} from "../../host/changes.js";
import { CONFIG_FILE, TOMCAT_KEY_FILE } from "../../host/layout.js";
import { setupError } from "../../host/setup-error.js";
import { run } from "../../host/system.js";
import {
  isMeshManager,
  managerLine,
  managersOf,
  withManager,
  withoutManager,
} from "../local/context-xml.js";
import { findVersion } from "../local/find.js";
import { resolveRootLinks } from "../local/links.js";
import { findOverrides } from "../local/overrides.js";
import {
  hasMeshValve,
  hasRoute,
  withLateBinding,
  withMeshSignOn,
  withoutLateBinding,
  withoutMeshSignOn,
} from "../local/server-xml.js";
import { findUnit } from "../local/units.js";
import { forgetChange, forgetInstance, recordInstance } from "./instance-records.js";
import { hasOwnKeys, KeyCopy, keyFileOfTomcat } from "./key-copy.js";
import { removeOrder, writeOrder } from "./order.js";
import { SECRET_PATHS } from "./secret-paths.js";
import { localSignOns } from "./sign-on.js";

const EMPTY_CONTEXT = '<?xml version="1.0" encoding="UTF-8"?>\n<Context>\n</Context>\n';

const OPEN: Access = { uid: 0, gid: 0, mode: 0o644 };

interface TomcatFiles extends Record<"context" | "server" | "backup" | "key" | "password", string> {
  jar(line: TomcatLine): string;
}

/** Throws if a link that does not belong to root leads to any of them. */
export function filesOf(base: string): TomcatFiles {
  const context = join(base, "conf/context.xml");
  const files = {
    context: resolveRootLinks(context),
    server: resolveRootLinks(join(base, "conf/server.xml")),
    backup: `${context}.before-session-mesh`,
    key: keyFileOfTomcat(base),
    password: join(base, SECRET_PATHS.passwordFile),
    jar: (line: TomcatLine): string => join(base, `lib/session-mesh-tomcat${line}.jar`),
  };
  for (const file of [files.backup, files.key, files.password, ...TOMCATS.map(files.jar)]) {
    resolveRootLinks(file);
  }
  return files;
}

/** The texts are in Latin-1, so that every byte stays. */
export interface InstallPlan {
  readonly files: TomcatFiles;
  readonly unit: string | undefined;
  /** The texts of `context.xml`, and the attributes that its Manager needs. */
  readonly before: string;
  readonly after: string;
  readonly wanted: Record<string, string>;
  /** The text that `server.xml` will have. */
  readonly server: string;
  readonly jar: Buffer;
  readonly jarFile: string;
  readonly key: KeyCopy;
  readonly isFirst: boolean;
  readonly hasSignOn: boolean;
  /** Whether Tomcat has read all of it at its start. */
  readonly isLoaded: boolean;
  writeJar(changes: Changes): void;
  writeSecrets(changes: Changes): void;
  /** Writes `context.xml` last. Until then, Tomcat starts as it did before. */
  writeSettings(changes: Changes, sharesLogins?: boolean): void;
}

/** `secret` is the access that lets Tomcat read a key. */
export function planInstall(base: string, redis: RedisConfig, secret: Access): InstallPlan {
  const { line } = findVersion(base);
  const files = filesOf(base);
  const passwordFile =
    redis.password === undefined ? {} : { passwordFile: SECRET_PATHS.passwordFile };
  const wanted = { ...placeOf(redis), allow: "*", keyFile: SECRET_PATHS.keyFile, ...passwordFile };
  const hasContext = existsSync(files.context);
  const before = hasContext ? readFileSync(files.context, "latin1") : EMPTY_CONTEXT;
  const server = readServer(files.server);
  const { replaceable, obstacle } = localSignOns(base, server, files.server);
  const hasSignOn = replaceable.length > 0;
  const bound = withLateBinding(withMeshSignOn(server, replaceable), files.server);
  const route = hasRoute(server, files.server) && { rebindRoute: "true" };
  const manager = managerLine({ ...wanted, sealed: "true", ...route });
  const after = withManager(before, files.context, manager);
  const isFirst = after !== before;
  const unit = findUnit(base);
  const jarFile = files.jar(line);
  const jar = readJar(basename(jarFile));
  const key = new KeyCopy(files.key);
  const password = redis.password === undefined ? undefined : `${redis.password}\n`;
  if (isFirst && obstacle) throw setupError("SM_SETUP_SIGN_ON", obstacle);

  const hasSecrets = key.isUpToDate() && (!password || hasContent(files.password, password));
  return {
    files,
    unit,
    before,
    after,
    wanted,
    server: bound.text,
    jar,
    jarFile,
    key,
    isFirst,
    hasSignOn,
    isLoaded: !isFirst && bound.text === server && hasSecrets && hasContent(jarFile, jar),
    writeJar(changes) {
      changes.folder(join(base, "lib"), { ...OPEN, mode: 0o755 });
      changes.write(jarFile, jar, OPEN);
      for (const other of TOMCATS) if (other !== line) changes.remove(files.jar(other));
    },
    writeSecrets(changes) {
      key.write(changes, secret);
      if (password) changes.write(files.password, password, secret);
    },
    writeSettings(changes, sharesLogins) {
      if (unit) writeOrder(unit, changes);
      rewrite(files.server, server, bound.text, changes);
      for (const port of bound.ports) say(`  The Connector on ${port} now has bindOnInit="false".`);
      if (hasSignOn) say("  The SingleSignOn valve is now MeshSingleSignOn.");
      recordInstance(base, sharesLogins);
      if (!isFirst) return;
      if (!hasContext) return changes.write(files.context, Buffer.from(after, "latin1"), OPEN);
      changes.write(files.backup, Buffer.from(before, "latin1"), accessOf(files.context));
      rewriteContext(files.context, before, after, changes);
    },
  };
}

interface RemovalPlan {
  /** The text that `context.xml` will have. */
  readonly after: string;
  readonly hasManager: boolean;
  readonly hasWork: boolean;
  /** Why some files stay. */
  readonly notes: readonly string[];
  restoreSettings(changes: Changes): void;
  /** Removes the jar and the keys. */
  removeFiles(changes: Changes): void;
  /** Removes what Tomcat itself does not read. */
  finish(changes: Changes): void;
}

export function planRemoval(base: string): RemovalPlan {
  const files = filesOf(base);
  const before = existsSync(files.context) ? readFileSync(files.context, "latin1") : EMPTY_CONTEXT;
  const backup = existsSync(files.backup) ? readFileSync(files.backup, "latin1") : undefined;
  const after = isAsInstalled(before, backup, files.context)
    ? backup
    : withoutManager(before, files.context);
  const server = readServer(files.server);
  // Tomcat would not start without the classes that these name.
  const users = findOverrides(base)
    .filter(({ kind }) => kind === "mesh-manager")
    .map(({ file }) => `${file} has a MeshManager of its own`);
  const restored = withoutLateBinding(withoutMeshSignOn(server));
  if (hasMeshValve(restored, files.server))
    users.push(`${files.server} has a valve of session-mesh`);
  // The next `install` would hand out the retired key.
  const keepsKey = existsSync(TOMCAT_KEY_FILE) && hasOwnKeys(files.key);
  const secrets = keepsKey ? [files.password] : [files.key, files.password];
  const added = users.length > 0 ? [] : [...TOMCATS.map(files.jar), ...secrets];
  const unbound = users.length > 0 ? server : restored;
  const unit = users.length > 0 ? undefined : findUnit(base);
  return {
    after,
    hasManager: after !== before,
    hasWork: after !== before || unbound !== server || added.some(existsSync),
    notes: [
      ...users.map((user) => `${user}, so the jar and the keys stay.`),
      ...(keepsKey ? [`${files.key} stays, because its keys differ from ${TOMCAT_KEY_FILE}.`] : []),
    ],
    restoreSettings(changes) {
      rewriteContext(files.context, before, after, changes);
      rewrite(files.server, server, unbound, changes);
      if (after === backup) changes.remove(files.backup);
    },
    removeFiles(changes) {
      for (const file of added) changes.remove(file);
      forgetInstance(base);
    },
    finish(changes) {
      if (unit) removeOrder(unit, changes);
      forgetChange(base);
    },
  };
}

export const readServer = (file: string): string =>
  existsSync(file) ? readFileSync(file, "latin1") : "<Server/>";

function rewrite(file: string, before: string, after: string, changes: Changes): void {
  if (after !== before) changes.write(file, Buffer.from(after, "latin1"), accessOf(file));
}

/**
 * Keeps the file's modification time, at whose change Tomcat redeploys every application. Node's
 * `utimes` can round it to another millisecond.
 */
function rewriteContext(file: string, before: string, after: string, changes: Changes): void {
  if (after === before) return;
  writeWhole(file, Buffer.from(after, "latin1"), accessOf(file), (draft) => {
    run("touch", "-h", "-m", "-r", file, draft);
    renameSync(draft, file);
  });
  changes.made(`Wrote ${file}`);
}

/** Whether nothing but the Manager's line has changed since the backup. */
function isAsInstalled(text: string, backup: string | undefined, file: string): backup is string {
  const manager = managersOf(text, file).find(isMeshManager);
  if (!manager || backup === undefined) return false;
  return withManager(backup, file, text.slice(manager.start, manager.end)) === text;
}

/** The attributes that lead to the sidecar, where they differ from the Manager's defaults. */
export function placeOf({ listen, user }: RedisConfig): Record<string, string> {
  const place = listen.find((each) => "port" in each);
  if (!place || place.port === 0 || user !== "default") {
    throw setupError("SM_SETUP_NO_REDIS_PORT", { file: CONFIG_FILE });
  }
  const isDefaultHost = ["127.0.0.1", "0.0.0.0", "::"].includes(place.host);
  return {
    ...(!isDefaultHost && { host: place.host }),
    ...(place.port !== 6_379 && { port: String(place.port) }),
  };
}

export function readJar(name: string): Buffer {
  const folder = mkdtempSync(join(tmpdir(), "session-mesh-jars-"));
  try {
    placeJars(folder);
    return readFileSync(join(folder, name));
  } finally {
    rmSync(folder, { recursive: true });
  }
}
