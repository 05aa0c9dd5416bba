/** Runs the jar's `ReleaseCheck` in a JVM of its own, with the Java, user and libraries of Tomcat. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { basename, join, resolve } from "node:path";
import { createInterface } from "node:readline";
import { setupError } from "../../host/setup-error.js";
import { expand, OPTION_VARIABLES, type RunningTomcat, wordsOf } from "../local/running-tomcat.js";

const MAIN = "sessionmesh.tomcat.ReleaseCheck";
const DEFAULT_LOADER = "${catalina.base}/lib,${catalina.base}/lib/*.jar,${catalina.home}/lib/*.jar";

/** The JVM options copied from Tomcat. Agents, JMX, logging and heap sizes are left out. */
const SHARED_OPTION =
  /^(-D(?!com\.sun\.management|java\.(util\.logging|security\.manager))|--add-\w+=|--enable-preview|-Xss)/;

/** The flags that bound a check. */
export interface CheckLimits {
  /** Seconds without progress. */
  readonly timeout: number;
  /** Megabytes of heap. */
  readonly memory: number;
}

/** Values of one attribute that cannot be read, for one reason. */
export interface Unreadable {
  readonly attribute: string;
  readonly sessions: number;
  readonly reason: string;
  readonly remedy: string;
}

/** What the JVM found. */
export interface CheckResult {
  /** How many sessions the application has. */
  sessions: number;
  tried: number;
  /** How many of the checked sessions would lose data. */
  affected: number;
  readonly unreadable: Unreadable[];
  readonly alreadyUnreadable: Unreadable[];
}

/** Runs the check. The jar's `ReleaseCheck` documents `settings` and the output format. */
export async function runCheckProcess(
  tomcat: RunningTomcat,
  settings: Record<string, string>,
  limits: CheckLimits,
  { signal, onProgress }: { signal: AbortSignal; onProgress: (checkResult: CheckResult) => void },
): Promise<CheckResult> {
  const child = startJava(tomcat, limits, signal);
  const checkResult: CheckResult = {
    sessions: 0,
    tried: 0,
    affected: 0,
    unreadable: [],
    alreadyUnreadable: [],
  };
  let failure: string | undefined;
  let isDone = false;
  const timer = setTimeout(() => {
    failure = `it made no progress for ${limits.timeout} s, the limit of --timeout`;
    child.kill("SIGKILL");
  }, limits.timeout * 1_000);
  // This stream is never shown, because the release's code may print values to it.
  child.stderr.on("data", (chunk: Buffer) => {
    if (!chunk.includes(`${MAIN}\n`)) return;
    failure ??= "Tomcat lacks the current jar, which `tomcat install` adds";
  });
  createInterface({ input: child.stdout }).on("line", (line) => {
    const [kind, first = "", second = "", reason = "", remedy = ""] = line.split("\t");
    if (kind === "progress") {
      Object.assign(checkResult, { tried: Number(first), sessions: Number(second) });
      timer.refresh();
      onProgress(checkResult);
    } else if (kind === "unreadable" || kind === "alreadyUnreadable") {
      checkResult[kind].push({ attribute: second, sessions: Number(first), reason, remedy });
    } else if (kind === "done") {
      checkResult.affected = Number(first);
      isDone = true;
    } else if (kind === "failed") failure = first;
    else if (line.startsWith("Terminating due to java.lang.OutOfMemoryError")) {
      failure = `it needs more than ${limits.memory} MB, the limit of --memory`;
    }
  });
  // If the JVM ends before it has read this, its exit code says more than the broken pipe.
  child.stdin.on("error", () => {}).write(`${new URLSearchParams(settings).toString()}\n`);
  const [code, killedBy] = await once(child, "close").finally(() => clearTimeout(timer));
  if (isDone) return checkResult;
  throw setupError("SM_RELEASE_UNCHECKED", {
    reason: failure ?? `its JVM ended with ${killedBy ?? `exit code ${code}`}`,
  });
}

function startJava(tomcat: RunningTomcat, { memory }: CheckLimits, signal: AbortSignal) {
  const { program, words, env, uid, gid } = tomcat.launch;
  const isShared = (word: string): boolean => SHARED_OPTION.test(word);
  const variables = OPTION_VARIABLES.filter((name) => name in env).map((name) => [
    name,
    wordsOf(env[name] ?? "")
      .filter(isShared)
      .join(" "),
  ]);
  const fromHome = env["JAVA_HOME"] ? join(env["JAVA_HOME"], "bin/java") : "java";
  const options = [
    ...words.filter(isShared),
    `-Dcatalina.base=${tomcat.base}`,
    `-Xmx${memory}m`,
    `-XX:MaxMetaspaceSize=${memory}m`,
    "-XX:+ExitOnOutOfMemoryError",
    // These two leave the other processors to Tomcat.
    "-XX:+UseSerialGC",
    "-XX:TieredStopAtLevel=1",
  ];
  return spawn(
    basename(program) === "java" ? program : fromHome,
    [...options, "-cp", classPath(tomcat), MAIN],
    {
      env: { ...env, ...Object.fromEntries(variables) },
      cwd: "/",
      uid,
      ...(process.getuid?.() === 0 && { gid }),
      // Detach from the terminal, so that the release's code cannot inject input into it.
      detached: true,
      signal,
      killSignal: "SIGKILL",
    },
  );
}

function classPath(tomcat: RunningTomcat): string {
  const { words, env, cwd } = tomcat.launch;
  const at = words.findLastIndex((word) => /^(-cp|-classpath|--class-path)$/.test(word));
  const own = (at < 0 ? env["CLASSPATH"] : words[at + 1]) ?? "";
  const { "common.loader": common = DEFAULT_LOADER, "shared.loader": shared = "" } =
    tomcat.properties;
  const loaded = expand(tomcat, `${common},${shared}`)
    .split(",")
    .map((path) =>
      path
        .trim()
        .replaceAll('"', "")
        .replace(/\*\.jar$/, "*"),
    );
  return [...own.split(":"), ...loaded]
    .filter(Boolean)
    .map((path) => resolve(cwd, path))
    .join(":");
}
