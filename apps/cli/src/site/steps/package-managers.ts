/** apt and rpm, as far as they manage our package. */
import { existsSync, readFileSync, realpathSync } from "node:fs";
import { query, run } from "../../host/system.js";

export const NAME = "session-mesh";

/** How long automatic updates may hold a package manager's lock. */
export const LOCK_SECONDS = 300;

/** Ubuntu's needrestart would restart Tomcat unasked. */
const APT = ["DEBIAN_FRONTEND=noninteractive", "NEEDRESTART_SUSPEND=1", "apt-get", "-qq", "-y"];
const APT_OPTIONS = ["-o", `DPkg::Lock::Timeout=${LOCK_SECONDS}`, "-o", "Dpkg::Use-Pty=0"];
const APT_INSTALL = ["--reinstall", "--allow-downgrades", "--no-install-recommends", "--no-remove"];

interface PackageManager {
  /** With `isTrial`, it only throws if it could not. */
  install(file: string, isTrial: boolean): void;
  remove(): void;
  lockFiles(): string[];
}

export const MANAGERS: Readonly<Record<"deb" | "rpm", PackageManager>> = {
  deb: {
    install(file, isTrial) {
      // After a power failure in dpkg, apt refuses to work until dpkg has run again.
      if (!isTrial) query("dpkg", "--configure", NAME);
      const trial = isTrial ? ["--simulate"] : [];
      run("env", ...APT, ...APT_OPTIONS, "install", ...APT_INSTALL, ...trial, file);
    },
    remove() {
      query("dpkg", "--configure", NAME);
      run("env", ...APT, ...APT_OPTIONS, "purge", NAME);
    },
    lockFiles: () => ["/var/lib/dpkg/lock-frontend", "/var/lib/dpkg/lock"],
  },
  // dnf would need its repositories, which a server may be unable to reach.
  rpm: {
    install(file, isTrial) {
      // A database without the system's own packages cannot check dependencies.
      const unchecked = query("rpm", "-q", "glibc") === undefined ? ["--nodeps"] : [];
      const replacing = ["--oldpackage", "--replacepkgs", "--replacefiles"];
      run("rpm", "--upgrade", ...replacing, ...unchecked, ...(isTrial ? ["--test"] : []), file);
    },
    remove: () => void run("rpm", "--erase", NAME),
    lockFiles: () => [run("rpm", "--eval", "%{_rpmlock_path}")],
  },
};

/** After a power failure in dpkg, the package is known but not complete. */
export function managedPackage():
  | { form: "deb" | "rpm"; version: string; isComplete: boolean }
  | undefined {
  const deb = query("dpkg-query", "-W", "-f", "${db:Status-Status} ${Version}", NAME);
  const [state, version] = deb?.split(" ") ?? [];
  if (version && state !== "config-files" && state !== "not-installed")
    return { form: "deb", version, isComplete: state === "installed" };
  const rpm = query("rpm", "-q", "--qf", "%{VERSION}\n", NAME)?.split("\n").at(-1);
  return rpm ? { form: "rpm", version: rpm, isComplete: true } : undefined;
}

/** Whether a process that holds a lock, by proc_locks(5), has one of the files open. */
export function isLocked(files: readonly string[]): boolean {
  const paths = files.filter(existsSync).map((file) => realpathSync(file));
  const holders = readFileSync("/proc/locks", "utf8").match(/(?<=^\d+: \w+ +\w+ +WRITE )\d+/gm);
  return [...new Set(holders)].some((pid) => {
    const open = query("find", `/proc/${pid}/fd`, "-ignore_readdir_race", "-printf", "%l\n");
    return open?.split("\n").some((path) => paths.includes(path));
  });
}
