/** Finds the proxy that runs on this host beside Tomcat. It reads files, and reloads nothing. */
import { lookup } from "node:dns/promises";
import { readFileSync } from "node:fs";
import { dirname, resolve } from "node:path";
import { isReadable, query } from "../../host/system.js";
import { listenProblem } from "../../machine/address.js";
import { isActive, ROUTE_FILE } from "./apache-route.js";
import { type Leads, leadsOf } from "./proxy-config.js";

export interface LocalProxy {
  readonly unit: string;
  readonly leads: Leads;
}

const textOf = (file: string): string => (isReadable(file) ? readFileSync(file, "utf8") : "");

/** The configuration of each known proxy, by its unit. */
const CONFIGURATIONS: Readonly<Record<string, () => string>> = {
  apache2: () => apacheText("apache2ctl"),
  httpd: () => apacheText("httpd"),
  nginx: () => query("nginx", "-T") ?? "",
  haproxy: () => textOf("/etc/haproxy/haproxy.cfg"),
  caddy: () => textOf("/etc/caddy/Caddyfile"),
};

/** `ports` are Tomcat's. */
export async function findLocalProxies(ports: readonly number[]): Promise<LocalProxy[]> {
  const proxies: LocalProxy[] = [];
  for (const [unit, text] of Object.entries(CONFIGURATIONS))
    if (isActive(unit)) proxies.push({ unit, leads: await leadsOf(text(), ports, isOwn) });
  return proxies;
}

function apacheText(program: string): string {
  const files = query(program, "-t", "-D", "DUMP_INCLUDES")?.match(/(?<=^ +\(\S+\) ).+/gm) ?? [];
  const text = files
    .filter((file) => file !== ROUTE_FILE)
    .map(textOf)
    .join("\n");
  const [, workers] = /^\s*JkWorkersFile\s+"?([^\s"]+)/im.exec(text) ?? [];
  return workers ? `${text}\n${textOf(resolve(dirname(files[0]!), workers))}` : text;
}

async function isOwn(host: string): Promise<boolean> {
  const found = await lookup(host).catch(() => undefined);
  return found !== undefined && (await listenProblem(found.address, 0)) === undefined;
}
