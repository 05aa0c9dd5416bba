/** Runs Apache httpd before its own machine's Tomcat, as the Tomcat guide sets it up. */
import { mkdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { Daemon } from "../processes/daemon.js";
import type { Reaper } from "../processes/reaper.js";
import { programPath } from "../servers/debian.js";
import type { Machine } from "./machines.js";

/** The path that HAProxy checks. */
export const READINESS_PATH = "/META-INF/session-mesh/ready";

const MODULES = "/usr/lib/apache2/modules";
const MODULE_NAMES = ["mpm_event", "authz_core", "proxy", "proxy_http"];

/** Starts httpd in `folder`, with `proxy` as the lines that lead to Tomcat. */
export async function startApache(
  machine: Machine,
  { folder, proxy, reaper }: { folder: string; proxy: string; reaper: Reaper },
): Promise<Daemon> {
  await mkdir(folder, { recursive: true });
  const file = join(folder, "httpd.conf");
  await writeFile(file, configuration(machine, folder) + proxy);
  return new Daemon({
    name: `httpd ${machine.number}`,
    command: [programPath("apache2"), "-d", folder, "-f", file, "-DFOREGROUND"],
    namespace: machine.namespace,
    logFile: join(folder, "httpd.log"),
    reaper,
  });
}

/** The lines of the Tomcat guide. They pass the health checks on to `checkedPath` in Tomcat. */
export function proxyLines(port: number, app: string, checkedPath: string): string {
  // Without a reference to the group, Apache would append the request's path to the target.
  const pattern = READINESS_PATH.replace("ready", "(ready)");
  const target = checkedPath.replace("ready", () => "$1");
  return `ProxyPassMatch ^${pattern}$ http://127.0.0.1:${port}${target} retry=0
ProxyPass ${app} http://127.0.0.1:${port}${app} retry=0
`;
}

function configuration({ address, ports }: Machine, folder: string): string {
  const isRoot = process.getuid?.() === 0;
  return `ServerName shop
Listen ${address}:${ports.apache}
PidFile ${folder}/httpd.pid
ErrorLog ${folder}/error.log
DefaultRuntimeDir ${folder}
${MODULE_NAMES.map((name) => `LoadModule ${name}_module ${MODULES}/mod_${name}.so`).join("\n")}
${isRoot ? "User www-data\nGroup www-data" : ""}
StartServers 1
ServerLimit 4
ThreadsPerChild 64
MaxRequestWorkers 256
KeepAliveTimeout 120
MaxKeepAliveRequests 0
`;
}
