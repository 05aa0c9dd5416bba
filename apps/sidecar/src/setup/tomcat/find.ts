/** Finds a Tomcat on this machine: its directory, its version and its user. */
import { existsSync, lstatSync, readFileSync, realpathSync, statSync } from "node:fs";
import { basename, join, resolve } from "node:path";
import type { TomcatRelease } from "@session-mesh/tomcat";
import { type Access, accessOf } from "../changes.js";
import { setupError } from "../setup-error.js";
import { findAccount } from "../system.js";
import { readEntry } from "./archive.js";
import { entriesOf } from "./overrides.js";
import { runningTomcats } from "./processes.js";

/** Where Debian, Red Hat, Apache's image and most guides put a Tomcat. */
const PARENTS = ["/var/lib", "/usr/share", "/usr/local", "/opt", "/opt/tomcat", "/srv"];

/** From here on, user ids belong to people. */
const FIRST_LOGIN_UID = 1_000;

const isBase = (directory: string): boolean =>
  ["server.xml", "context.xml"].some((name) => existsSync(join(directory, "conf", name)));

/** Tomcat's CATALINA_BASE. Throws unless there is exactly one. */
export function findBase(given: string | undefined): string {
  const named = given ?? (process.env["CATALINA_BASE"] || process.env["CATALINA_HOME"]);
  if (named) {
    const directory = resolve(named);
    // Debian keeps a Tomcat in /var/lib, but people also name its /usr/share or /etc.
    const debian = directory.replace(/^\/(usr\/share|etc)\//, "/var/lib/");
    const base = [directory, directory.replace(/\/conf$/, ""), debian].find(isBase);
    if (base) return realpathSync(base);
    throw setupError("SM_SETUP_NO_TOMCAT", { place: `in ${directory}` });
  }
  const installed = PARENTS.flatMap(entriesOf).filter((path) => /tomcat/i.test(path));
  // Any user can start a process that looks like a Tomcat, and must not get the keys that way.
  const running = runningTomcats().filter(({ uid }) => uid < FIRST_LOGIN_UID);
  const all = [...installed, ...running.map(({ base }) => base)].filter(isBase);
  const [base, ...others] = new Set(all.map((path) => realpathSync(path)));
  if (base === undefined) throw setupError("SM_SETUP_NO_TOMCAT", { place: "on this machine" });
  if (others.length === 0) return base;
  throw setupError("SM_SETUP_WHICH_TOMCAT", { directories: [base, ...others].join(", ") });
}

/** Single sign-on needs `getCookieName`, which came with 9.0.48. */
const TOMCAT9_PATCH_MIN = 48;

/** Throws if the Manager does not support this Tomcat. */
export function findVersion(base: string): { version: string; release: TomcatRelease } {
  const running = runningTomcats().find((each) => realpathSync(each.base) === base);
  const homes = [base, running?.home, process.env["CATALINA_HOME"], `/usr/share/${basename(base)}`];
  const jar = homes
    .flatMap((home) => (home ? [join(home, "lib/catalina.jar")] : []))
    .find(existsSync);
  const version = (jar && versionOfJar(jar)) ?? versionOfDefaults(base);
  const [major = 0, minor = 0, patch = Infinity] = version.split(".").map(Number);
  if (major === 9 && patch >= TOMCAT9_PATCH_MIN) return { version, release: "9" };
  if (major > 10 || (major === 10 && minor > 0)) return { version, release: "10" };
  throw setupError("SM_SETUP_TOMCAT_VERSION", { base, version });
}

function versionOfJar(jar: string): string | undefined {
  const properties = readEntry(jar, "org/apache/catalina/util/ServerInfo.properties") ?? "";
  // Hardening guides have people blank these lines.
  return /^server\.(?:number=|info=Apache Tomcat\/)([1-9]\d*\.\d+\.\d+)/m.exec(properties)?.[1];
}

/** A CATALINA_BASE does not name its CATALINA_HOME, but its `web.xml` names the Servlet version. */
function versionOfDefaults(base: string): string {
  const file = join(base, "conf/web.xml");
  const text = existsSync(file) ? readFileSync(file, "latin1") : "";
  const [, servlet = ""] = /<web-app\b[^>]*\sversion="([\d.]+)"/.exec(text) ?? [];
  const tomcats = {
    "3.0": "7.0",
    "3.1": "8.5",
    "4.0": "9.0",
    "5.0": "10.0",
    "6.0": "10.1",
    "6.1": "11.0",
  };
  return (tomcats as Record<string, string>)[servlet] ?? "unknown";
}

/** The access that lets Tomcat's user read a file, and no other. */
export function accessForTomcat(base: string, user: string | undefined): Access {
  if (user !== undefined) {
    const account = findAccount(user);
    if (account) return { ...account, mode: 0o400 };
    throw setupError("SM_SETUP_USER", { user });
  }
  // Tomcat must write to these.
  const written = ["work", "temp", "logs", "webapps"].map((name) => join(base, name));
  // Only root's links are followed. Any other could point at the folder of another user.
  const folders = written
    .filter(existsSync)
    .map((path) => (lstatSync(path).uid === 0 ? statSync(path) : lstatSync(path)));
  const owned = folders.find(({ uid }) => uid !== 0);
  if (owned) return { uid: owned.uid, gid: owned.gid, mode: 0o400 };
  const shared = folders.find(({ gid, mode }) => gid !== 0 && (mode & 0o020) !== 0);
  if (shared) return { uid: 0, gid: shared.gid, mode: 0o440 };
  return { ...accessOf(base), mode: 0o400 };
}
