/** Running Tomcats: found in /proc, stopped, and started again as they were. */
import { spawnSync } from "node:child_process";
import { readdirSync, readFileSync, readlinkSync, statSync } from "node:fs";
import { join, resolve } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { dependentsOf, startAgain } from "../../host/dependents.js";
import { setupError } from "../../host/setup-error.js";
import { hasSystemd, query, run } from "../../host/system.js";

/** As long as systemd waits by default. */
const STOP_MS = 90_000;

const TOMCAT_WORD = /^(-Dcatalina\.(base|home)=|org\.apache\.catalina\.startup\.\w+$)/;

/** A running Tomcat, with its CATALINA_BASE and CATALINA_HOME. */
export interface TomcatProcess {
  readonly pid: number;
  readonly uid: number;
  readonly base: string;
  readonly home: string;
}

/**
 * The running Tomcats, except those that see another directory under the same path, as in a
 * container.
 */
export function runningTomcats(): TomcatProcess[] {
  return readdirSync("/proc")
    .filter((name) => /^\d+$/.test(name))
    .flatMap((name) => {
      try {
        return inspect(Number(name)) ?? [];
      } catch {
        // It has ended, or its directory is not one of this machine.
        return [];
      }
    });
}

function inspect(pid: number): TomcatProcess | undefined {
  const words = listOf(pid, "cmdline");
  if (!words.some((word) => TOMCAT_WORD.test(word))) return undefined;
  const property = (name: string): string | undefined => {
    const prefix = `-Dcatalina.${name}=`;
    const path = words.findLast((word) => word.startsWith(prefix))?.slice(prefix.length);
    return path?.startsWith("/") ? resolve(path) : path && resolve(linkOf(pid, "cwd"), path);
  };
  const home = property("home") ?? property("base") ?? linkOf(pid, "cwd");
  const base = property("base") ?? home;
  if (isInContainer(pid, base)) return undefined;
  return { pid, uid: idsOf(pid, "Uid")[0] ?? 0, base, home };
}

/** In a container, the same path is another directory. */
function isInContainer(pid: number, base: string): boolean {
  const ours = statSync(base);
  try {
    const theirs = statSync(`/proc/${pid}/root${base}`);
    return ours.dev !== theirs.dev || ours.ino !== theirs.ino;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === "ENOENT";
  }
}

/**
 * Stops the processes of one Tomcat, and returns the function that starts it again. They are killed
 * after `killAfterMs`, unless systemd runs them, which has its own time for that.
 */
export async function stopTomcat(
  processes: readonly TomcatProcess[],
  killAfterMs: number = Infinity,
): Promise<() => void> {
  const starter = starterOf(processes);
  const unit = processes.map(unitOf).find(Boolean);
  const parent = parentOf(processes);
  if (unit) run("systemctl", "stop", unit);
  if (unit || !parent) return starter;
  process.kill(parent.pid, "SIGTERM");
  const pids = processes.map(({ pid }) => pid);
  for (const startMs = performance.now(); ; await delay(100)) {
    const left = runningTomcats().filter(({ pid }) => pids.includes(pid));
    if (left.length === 0) return starter;
    const waitedMs = performance.now() - startMs;
    if (waitedMs > STOP_MS) throw setupError("SM_SETUP_TOMCAT_STOP", { pid: parent.pid });
    if (waitedMs > killAfterMs) for (const { pid } of left) process.kill(pid, "SIGKILL");
  }
}

/** Returns the function that starts this running Tomcat again once it has ended. */
export function starterOf(processes: readonly TomcatProcess[]): () => void {
  const unit = processes.map(unitOf).find(Boolean);
  if (unit) {
    const dependents = dependentsOf([unit]);
    return () => {
      run("systemctl", "start", unit);
      startAgain(dependents);
    };
  }
  const parent = parentOf(processes);
  if (!parent) return () => {};
  const launch = launchOf(parent);
  return () => {
    const isSupervised = runningTomcats().some(({ base }) => base === parent.base);
    if (!isSupervised) start(launch);
  };
}

/** jsvc runs Tomcat as a child with the same command line. */
function parentOf(processes: readonly TomcatProcess[]): TomcatProcess | undefined {
  const pids = processes.map(({ pid }) => pid);
  return processes.find(({ pid }) => !pids.includes(idsOf(pid, "PPid")[0] ?? 0));
}

/** A Tomcat that was started by hand is in the unit of ssh or cron, which must not be stopped. */
export function unitOf({ pid }: TomcatProcess): string | undefined {
  if (!hasSystemd()) return undefined;
  const groups = readFileSync(`/proc/${pid}/cgroup`, "utf8");
  const [, unit] = /\/system\.slice\/(?:.*\/)?([^/\n]+\.service)$/m.exec(groups) ?? [];
  if (unit === undefined) return undefined;
  const mainPid = query("systemctl", "show", "--property=MainPID", "--value", unit);
  // A unit may run a script that starts Java, but cron is such a parent too.
  const isWrapped = idsOf(pid, "PPid")[0] === Number(mainPid) && isShell(Number(mainPid));
  return Number(mainPid) === pid || isWrapped || /tomcat|catalina/i.test(unit) ? unit : undefined;
}

const isShell = (pid: number): boolean => /\/(ba|da)?sh( |$)/.test(linkOf(pid, "exe"));

/** How a Tomcat was started. */
export interface Launch {
  readonly program: string;
  readonly words: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  readonly cwd: string;
  readonly log: string;
  readonly uid: number;
  readonly gid: number;
  readonly groups: readonly number[];
  readonly umask: number;
}

export function launchOf({ pid, uid, base }: TomcatProcess): Launch {
  const variables = listOf(pid, "environ").map((each) => each.split(/=(.*)/s, 2));
  const output = linkOf(pid, "fd/1");
  const isFile = statSync(output, { throwIfNoEntry: false })?.isFile() === true;
  return {
    // An update of Java leaves the old program deleted.
    program: linkOf(pid, "exe").replace(/ \(deleted\)$/, ""),
    words: listOf(pid, "cmdline"),
    env: Object.fromEntries(variables),
    cwd: linkOf(pid, "cwd"),
    log: isFile ? output : join(base, "logs/catalina.out"),
    uid,
    gid: idsOf(pid, "Gid")[0] ?? 0,
    groups: idsOf(pid, "Groups"),
    umask: Number.parseInt(String(idsOf(pid, "Umask")[0] ?? 27), 8),
  };
}

/** Tomcat's user controls every value of a Launch, so all of them are used with its rights only. */
const STARTER = `
const fs = require("node:fs");
const { program, words, env, cwd, log, uid, gid, groups, umask } = JSON.parse(fs.readFileSync(0));
if (process.getuid() === 0) process.setgroups(groups);
process.setgid(gid);
process.setuid(uid);
process.umask(umask);
const attempt = (action, otherwise) => { try { return action(); } catch { return otherwise; } };
const output = attempt(() => fs.openSync(log, "a"), "ignore");
const folder = attempt(() => (fs.accessSync(cwd, fs.constants.X_OK), cwd), "/");
const options = { argv0: words[0], env, cwd: folder, detached: true, stdio: ["ignore", output, output] };
const child = require("node:child_process").spawn(program, words.slice(1), options);
child.unref();
if (env.CATALINA_PID) attempt(() => fs.writeFileSync(env.CATALINA_PID, child.pid + "\\n"));
`;

function start(launch: Launch): void {
  const options = { input: JSON.stringify(launch), encoding: "utf8", detached: true } as const;
  const { status, stderr } = spawnSync(process.execPath, ["--eval", STARTER], options);
  if (status === 0) return;
  const [reason = `exit code ${status}`] = /^\w*Error.*/m.exec(stderr) ?? [];
  throw setupError("SM_SETUP_TOMCAT_START", { reason });
}

function listOf(pid: number, name: string): string[] {
  return readFileSync(`/proc/${pid}/${name}`, "utf8").split("\0").slice(0, -1);
}

const linkOf = (pid: number, name: string): string => readlinkSync(`/proc/${pid}/${name}`);

function idsOf(pid: number, field: string): number[] {
  const status = readFileSync(`/proc/${pid}/status`, "utf8");
  const [, values = ""] = new RegExp(`^${field}:(.*)$`, "m").exec(status) ?? [];
  return (values.match(/\d+/g) ?? []).map(Number);
}
