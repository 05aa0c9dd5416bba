/** Runs Apache httpd before its own machine's Tomcat, as the Tomcat guide sets it up. */
import { join } from "node:path";
import { Daemon } from "../processes/daemon.js";
import type { Reaper } from "../processes/reaper.js";
import { READINESS_PATH } from "../servers/catalina.js";
import { apacheCommand } from "../servers/proxies.js";
import type { Machine } from "./machines.js";

const TUNING = `StartServers 1
ServerLimit 4
ThreadsPerChild 64
MaxRequestWorkers 256
KeepAliveTimeout 120
MaxKeepAliveRequests 0
`;

/** Starts httpd in `folder`, with `proxy` as the lines that lead to Tomcat. */
export function startApache(
  machine: Machine,
  { folder, proxy, reaper }: { folder: string; proxy: string; reaper: Reaper },
): Daemon {
  const address = `${machine.address}:${machine.ports.apache}`;
  return new Daemon({
    name: `httpd ${machine.number}`,
    command: apacheCommand(folder, { address, modules: "proxy proxy_http", lines: TUNING + proxy }),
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
