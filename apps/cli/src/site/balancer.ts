/** The lines for HAProxy, and the waits until it acts on them. No command changes the balancer. */
import { setTimeout as sleep } from "node:timers/promises";
import { errorMessage } from "../errors.js";
import { say } from "../host/changes.js";
import { Stop, warn } from "../rollout/progress.js";
import type { Site } from "../rollout/site-file.js";
import { type HostState, questionOf } from "../rollout/web-probe.js";

type Hosts = { survey(site: Site): Promise<HostState[]> };

const POLL_MS = 1_000;
const WAIT_MINUTES = 10;

/** A Tomcat that has just started needs five health checks to call them regular. */
const FIRST_CHECKS_MS = 15_000;

/**
 * A proxy decodes and shortens a path before it matches the route, so anything can stand between
 * these parts. That includes a line feed, which the dot of a regular expression would not match.
 */
export const NO_VISITORS =
  "http-request deny deny_status 404 if { path,url_dec -m sub /META-INF/ } { path,url_dec -m sub /session-mesh/ }";

/** How HAProxy must ask the hosts' Apaches. */
export interface Check {
  /** The `Host` header, if one is needed. */
  readonly name: string | undefined;
  readonly hasTls: boolean;
  /** Apache has further ports, which other backends may use. */
  readonly hasOtherPorts: boolean;
}

/** A server's own settings outrank those of `default-server`. */
const SERVER_LINES =
  "Delete check, no-check, inter, fall, rise, port and addr from each server line, and keep all cookie settings.";

const block = (lines: readonly string[]): string =>
  `\n${lines.map((line) => `  ${line}\n`).join("")}`;

/** While a server's port is closed, HAProxy then tries it again each second, for five minutes. */
export function holdText(): string {
  const lines = [
    "retries 300",
    "timeout queue 300s",
    // When Apache closes its port, the kernel resets the connections that it has not yet accepted.
    "retry-on conn-failure empty-response",
    "no option redispatch",
    "option http-server-close",
    NO_VISITORS,
    "default-server no-check",
  ];
  return `In HAProxy's backend, put these lines in place of the health check and the retries, above
the server lines.
${SERVER_LINES}
A stick-table needs peers, or the reload itself logs its users out.
${block(lines)}`;
}

export function checkText({ app }: Site, { name, hasTls, hasOtherPorts }: Check): string {
  const { page } = questionOf(app ? { app } : {});
  const lines = [
    `option httpchk GET ${page}`,
    ...(name ? [`http-check send hdr Host ${name}`] : []),
    "http-check send-state",
    "http-check expect status 200",
    "option redispatch 1",
    NO_VISITORS,
    `default-server check inter 2s fall 2 rise 2${name && hasTls ? ` check-sni ${name}` : ""}`,
  ];
  const notes = [
    hasTls &&
      "If the backend passes TLS through (mode tcp), add check-ssl verify none to default-server. HAProxy then cannot keep visitors from the route.",
    hasOtherPorts &&
      "Another backend that leads to these hosts keeps its own check, and needs the http-request line too.",
  ].filter(Boolean);
  return `In HAProxy's backend, put these lines in place of the old health check or the lines that held
the requests, above the server lines. Each host needs one.
${SERVER_LINES}
${block(lines)}${notes.map((note) => `\n${note}\n`).join("")}`;
}

export async function uncheckedHosts(all: Hosts, site: Site): Promise<string[]> {
  const states = await all.survey(site);
  return states.filter(({ main }) => main.checks !== "regular").map(({ host }) => host);
}

export async function awaitChecks(all: Hosts, site: Site): Promise<void> {
  const hosts = await awaitNone("Waiting for the health checks of", () =>
    uncheckedHosts(all, site),
  );
  if (hosts) fail(errorMessage("SM_SITE_NO_CHECKS", { hosts, minutes: WAIT_MINUTES }));
}

/** A balancer that still checks the route would drop each Tomcat that has lost it. */
export async function awaitNoChecks(all: Hosts, site: Site): Promise<void> {
  const beganAtMs = performance.now();
  const checked = async (): Promise<string[]> => {
    const isEarly = performance.now() - beganAtMs < FIRST_CHECKS_MS;
    return (await all.survey(site))
      .filter(
        ({ hasFacts, main }) => hasFacts && (main.checks ?? (isEarly && "regular")) === "regular",
      )
      .map(({ host }) => host);
  };
  const hosts = await awaitNone("Waiting for the end of the health checks of", checked);
  if (hosts) fail(errorMessage("SM_SITE_STILL_CHECKED", { hosts, minutes: WAIT_MINUTES }));
}

/** Returns the hosts that are left when the time is over. */
async function awaitNone(line: string, look: () => Promise<string[]>): Promise<string> {
  const untilMs = performance.now() + WAIT_MINUTES * 60_000;
  for (let shown = ""; ; await sleep(POLL_MS)) {
    const hosts = (await look()).join(" ");
    if (hosts === "" || performance.now() > untilMs) return hosts;
    if (hosts !== shown) say(`${line} ${hosts}`);
    shown = hosts;
  }
}

function fail(message: string): never {
  warn(message);
  throw new Stop("of that problem.");
}
