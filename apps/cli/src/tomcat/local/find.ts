/** Finds a Tomcat on this machine: its directory, its version and its user. */
import { existsSync, lstatSync, readFileSync, realpathSync, statSync } from "node:fs";
import { basename, join, resolve } from "node:path";
import type { TomcatLine } from "@session-mesh/tomcat";
import { type Access, accessOf } from "../../host/changes.js";
import { setupError } from "../../host/setup-error.js";
import { findAccount } from "../../host/system.js";
import { readEntry } from "./archive.js";
import { entriesOf } from "./overrides.js";
import { runningTomcats } from "./processes.js";
import { definedTomcats } from "./units.js";

/** Where Debian, Red Hat, Apache's image and most guides put a Tomcat. */
const PARENTS = [
  "/var/lib",
  "/var/lib/tomcats",
  "/usr/share",
  "/usr/local",
  "/opt",
  "/opt/tomcat",
  "/srv",
];

/** From here on, user ids belong to people. */
export const FIRST_LOGIN_UID = 1_000;

const isBase = (directory: string): boolean =>
  ["server.xml", "context.xml"].some((name) => existsSync(join(directory, "conf", name)));

/** Tomcat's CATALINA_BASE. Throws unless there is exactly one. */
export function findBase(given: string | undefined): string {
  const named = given ?? (process.env["CATALINA_BASE"] || process.env["CATALINA_HOME"]);
  const [base, ...others] = named ? basesIn(resolve(named)) : findBases();
  if (base === undefined) {
    const place = named ? `in ${resolve(named)}` : "on this machine";
    throw setupError("SM_SETUP_NO_TOMCAT", { place });
  }
  if (others.length > 0) {
    throw setupError("SM_SETUP_WHICH_TOMCAT", { directories: [base, ...others].join(", ") });
  }
  const served = basesServedBy(base, knownTomcats());
  if (served.includes(base) || process.env["CATALINA_BASE"] === base) return base;
  throw setupError("SM_SETUP_TOMCAT_HOME", { home: base, directories: served.join(", ") });
}

/** The CATALINA_BASE of each Tomcat on this machine. */
export function findBases(): string[] {
  const installed = PARENTS.flatMap(entriesOf).filter((path) => /tomcat/i.test(path));
  const trusted = knownTomcats().filter(isTrusted);
  const all = [...installed, ...trusted.map(({ base }) => base)].filter(isBase);
  return [...new Set(all.flatMap((path) => basesServedBy(realpathSync(path), trusted)))];
}

function basesIn(directory: string): string[] {
  // People also name a package's other folders. Debian's base is in /var/lib, Red Hat's in /usr/share.
  const packaged = ["/var/lib/", "/usr/share/"].map((parent) =>
    directory.replace(/^\/(usr\/share|var\/lib|etc)\//, parent),
  );
  const base = [directory, directory.replace(/\/conf$/, ""), ...packaged].find(isBase);
  return base ? [realpathSync(base)] : [];
}

/** A Tomcat that runs, or that a unit defines. */
interface Known {
  readonly base: string;
  readonly home: string;
  /** The user on whose word we know it. */
  readonly uid: number;
}

function knownTomcats(): Known[] {
  return [
    ...runningTomcats(),
    ...definedTomcats().map(({ base, home }) => ({ base, home, uid: 0 })),
  ]
    .filter(({ base, home }) => isBase(base) && existsSync(home))
    .map(({ base, home, uid }) => ({ base: realpathSync(base), home: realpathSync(home), uid }));
}

/** Any user can start a process that looks like a Tomcat, and must not get the keys that way. */
const isTrusted = ({ uid }: Known): boolean => uid < FIRST_LOGIN_UID;

/** A CATALINA_HOME has a `conf` too, which its Tomcats do not read if they have a base elsewhere. */
function basesServedBy(directory: string, known: readonly Known[]): string[] {
  const users = known.filter(({ base, home }) => [base, home].includes(directory));
  return users.length > 0 ? [...new Set(users.map(({ base }) => base))] : [directory];
}

/** Single sign-on needs `getCookieName`, which came with 9.0.48. */
const TOMCAT9_PATCH_MIN = 48;

/** Throws if the Manager does not support this Tomcat. */
export function findVersion(base: string): { version: string; line: TomcatLine } {
  const running = knownTomcats().find((each) => each.base === base);
  const homes = [base, running?.home, process.env["CATALINA_HOME"], `/usr/share/${basename(base)}`];
  const jar = homes
    .flatMap((home) => (home ? [join(home, "lib/catalina.jar")] : []))
    .find(existsSync);
  const version = (jar && versionOfJar(jar)) ?? versionOfDefaults(base);
  const [major = 0, minor = 0, patch = Infinity] = version.split(".").map(Number);
  if (major === 9 && patch >= TOMCAT9_PATCH_MIN) return { version, line: "9" };
  if (major > 10 || (major === 10 && minor > 0)) return { version, line: "10" };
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
