/** What the site's commands tell the administrator about the load balancer. They never change it. */
import { isIPv6 } from "node:net";
import type { Site } from "../rollout/site-file.js";
import { questionOf } from "../rollout/web-probe.js";
import { ROUTE } from "./stage.js";
import type { Connector } from "./steps/apache-route.js";

/**
 * A proxy decodes and shortens a path before it matches the route, so anything can stand between
 * these parts. That includes a line feed, which the dot of a regular expression would not match.
 */
export const NO_VISITORS =
  "http-request deny deny_status 404 if { path,url_dec -m sub /META-INF/ } { path,url_dec -m sub /session-mesh/ }";

/** How a load balancer must ask the hosts. */
export interface Check {
  /** The `Host` header, if one is needed. */
  readonly name: string | undefined;
  readonly hasTls: boolean;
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

export function checkText({ app }: Site, { name, hasTls }: Check): string {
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
  const tls = hasTls
    ? "\nIf the backend passes TLS through (mode tcp), add check-ssl verify none to default-server. HAProxy then cannot keep visitors from the route.\n"
    : "";
  return `Any load balancer: ask each host every 2 s for ${page}${name ? ` with the Host header ${name}` : ""}, expect 200, and keep visitors from that path.

HAProxy: put these lines into the backend in place of its check, above the server lines.
${SERVER_LINES}
${block(lines)}${tls}`;
}

/** For an nginx on each host. Without the path, nginx would pass the visitor's own spelling on. */
export function nginxLines({ scheme, host, port }: Omit<Connector, "secret">): string[] {
  const url = `${scheme}://${isIPv6(host) ? `[${host}]` : host}:${port}${ROUTE}`;
  return [`location = ${ROUTE} {`, `  proxy_pass ${url};`, "}"];
}

/** `connector` is Tomcat's, if an nginx on its host may need the route. */
export function nginxText(connector: Omit<Connector, "secret"> | undefined): string {
  const balancer =
    "nginx sends no checks. If it is your balancer, give each upstream server max_fails=0 instead.\n";
  if (!connector) return balancer;
  return `${balancer}If nginx runs in front of Tomcat on each host, let its server block pass the checks on:
${block(nginxLines(connector))}`;
}
