/** Loads the keeper into a running Tomcat by HotSpot's attach mechanism. A JRE has no `jcmd` for it. */
import {
  closeSync,
  constants,
  existsSync,
  openSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { connect } from "node:net";
import { text } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import { strToU8, unzipSync, zipSync } from "fflate";
import { asUser } from "../local/rights.js";
import { OPTION_VARIABLES, processesOf, type RunningTomcat } from "../local/running-tomcat.js";

const AGENT = "sessionmesh.tomcat.internal.release.KeeperAgent";
const POLL_MS = 100;

/** As long as `jcmd` waits. */
const LISTEN_MS = 10_000;

/** The bit of SIGQUIT in the masks of /proc. */
const SIGQUIT_BIT = 0b100n;

/** An agent's jar joins the class path, where the rest of our jar would not find Tomcat's classes. */
export function agentJarOf(jar: Buffer): Uint8Array {
  const file = `${AGENT.replaceAll(".", "/")}.class`;
  return zipSync({
    "META-INF/MANIFEST.MF": strToU8(`Manifest-Version: 1.0\nAgent-Class: ${AGENT}\n`),
    ...unzipSync(jar, { filter: ({ name }) => name === file }),
  });
}

/**
 * Returns why the agent was not loaded, or undefined. Tomcat's user controls the files in its `/tmp`,
 * so they are used with its rights only.
 */
export async function loadAgent(
  { base, launch }: RunningTomcat,
  jar: string,
  argument: string,
  seconds: number,
  signal: AbortSignal,
): Promise<string | undefined> {
  const pid = processesOf(base).find(({ uid }) => uid === launch.uid)?.pid;
  if (pid === undefined) return "Tomcat has ended";
  const options = [...OPTION_VARIABLES.map((name) => launch.env[name]), ...launch.words].join(" ");
  // Such a JVM would answer the signal with a thread dump in its log.
  const [, sign] = [...options.matchAll(/-XX:([+-])DisableAttachMechanism\b/g)].at(-1) ?? [];
  if (sign === "+") return "Java accepts no agent";
  const status = readFileSync(`/proc/${pid}/status`, "utf8");
  const [, ownPid = pid] = /^NSpid:.*\s(\d+)$/m.exec(status) ?? [];
  const [, caught = "0"] = /^SigCgt:\s*(\w+)/m.exec(status) ?? [];
  // A unit can have a /tmp of its own.
  const folder = openSync(`/proc/${pid}/root/tmp`, constants.O_DIRECTORY);
  const socket = `/proc/self/fd/${folder}/.java_pid${ownPid}`;
  const request = `/proc/self/fd/${folder}/.attach_pid${ownPid}`;
  try {
    if (!existsSync(socket)) {
      // The signal would end a process that does not catch it.
      if ((BigInt(`0x${caught}`) & SIGQUIT_BIT) === 0n) return "Java accepts no agent";
      asUser(launch, () => writeFileSync(request, ""));
      process.kill(pid, "SIGQUIT");
    }
    for (const untilMs = performance.now() + LISTEN_MS; !existsSync(socket);) {
      if (performance.now() > untilMs) return "Java accepts no agent";
      await sleep(POLL_MS, undefined, { signal });
    }
    const limit = AbortSignal.any([signal, AbortSignal.timeout(Math.ceil(seconds * 1_000))]);
    const java = asUser(launch, () => connect({ path: socket, signal: limit }));
    java.write(["1", "load", "instrument", "false", `${jar}=${argument}`, ""].join("\0"));
    const answer = (await text(java)).replace(/\p{Cc}+/gu, " ").trim();
    const isLoaded = /^0 (return code: )?0$/.test(answer);
    return isLoaded ? undefined : `Java has not loaded the agent: ${answer}`;
  } finally {
    asUser(launch, () => rmSync(request, { force: true }));
    closeSync(folder);
  }
}
