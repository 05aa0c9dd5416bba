/** The one file that gives Apache the readiness route. The administrator's files stay as they are. */
import { existsSync, readFileSync, rmSync } from "node:fs";
import { isIPv6 } from "node:net";
import { join } from "node:path";
import { errorMessage } from "../../errors.js";
import { hasContent, say, writeWhole } from "../../host/changes.js";
import { query, run } from "../../host/system.js";
import { currentTomcat, readXml, type RunningTomcat } from "../../tomcat/local/running-tomcat.js";
import { descendants } from "../../tomcat/local/xml.js";
import { ROUTE } from "../stage.js";

export const APACHE = "apache2.service";
export const ROUTE_FILE = "/etc/apache2/conf-enabled/session-mesh-ready.conf";

/** The best first, because HTTP needs neither a secret nor a certificate. */
const SCHEMES = ["http", "ajp", "https"] as const;

export interface Connector {
  readonly scheme: (typeof SCHEMES)[number];
  readonly host: string;
  readonly port: number;
  readonly secret: string | undefined;
}

export const isActive = (unit: string): boolean =>
  query("systemctl", "is-active", "--", unit) !== undefined;

/** The first is the one for the route. */
export function connectorsOf(tomcat: RunningTomcat): Connector[] {
  const server = readXml(tomcat, join(tomcat.base, "conf/server.xml"));
  const offset = Number(server?.attributes["portOffset"]) || 0;
  return (server ? descendants(server, "Service") : []).flatMap((service) =>
    descendants(service, "Connector")
      .filter(({ attributes }) => Number(attributes["port"]) > 0)
      .map(({ attributes }): Connector => {
        const { protocol = "", address = "", port, SSLEnabled } = attributes;
        const host = ["", "0.0.0.0", "::"].includes(address) ? "127.0.0.1" : address;
        const web = SSLEnabled === "true" ? "https" : "http";
        const secret = attributes["secret"] ?? attributes["requiredSecret"];
        return {
          scheme: /ajp/i.test(protocol) ? "ajp" : web,
          host,
          port: Number(port) + offset,
          secret,
        };
      })
      .sort((a, b) => SCHEMES.indexOf(a.scheme) - SCHEMES.indexOf(b.scheme)),
  );
}

/**
 * A `<Location>` or a `ProxyPass` would also match the paths below the route, and Tomcat resolves
 * `..;` in those to other applications. ProxyPassMatch needs a group, or it appends the whole path.
 */
export const ROUTE_PATTERN: string = `^${ROUTE.replace(/ready$/, "($&)")}$`;
export const ROUTE_TARGET: string = ROUTE.replace(/ready$/, () => "$1");

/** The directive, for use inside a `<LocationMatch>` of {@link ROUTE_PATTERN}. */
function proxyLine({ scheme, host, port, secret }: Connector): string {
  const url = `${scheme}://${isIPv6(host) ? `[${host}]` : host}:${port}${ROUTE_TARGET}`;
  const quotedSecret = secret?.replace(/["\\]/g, "\\$&").replace(/\p{Cc}/gu, "");
  return `ProxyPassMatch ${url} retry=0${scheme === "ajp" && secret ? ` "secret=${quotedSecret}"` : ""}`;
}

/** A section at this level applies to every virtual host, also with ProxyPassInherit Off. */
export function routeText(connector: Connector): string {
  const modules = ["proxy", connector.scheme === "ajp" ? "proxy_ajp" : "proxy_http"].map(
    (name) => `<IfModule !${name}_module>
  LoadModule ${name}_module /usr/lib/apache2/modules/mod_${name}.so
</IfModule>
`,
  );
  return `# From "session-mesh setup": the load balancer's health check of Tomcat.
${modules.join("")}<LocationMatch ${ROUTE_PATTERN}>
  ${proxyLine(connector)}
  ProxyErrorOverride Off
</LocationMatch>
`;
}

/** For a virtual host that hides the route. With only mod_jk, just our file loads mod_proxy. */
export function mendingLines(connector: Connector): string {
  const secret = connector.secret && "THE-CONNECTORS-SECRET";
  return `  # Above all rewrite rules. Also exempt this path from an <If> or <Location> with a Redirect.
  <IfModule rewrite_module>
    RewriteRule ^${ROUTE}$ - [END]
  </IfModule>
  # Below all other Locations.
  <LocationMatch ${ROUTE_PATTERN}>
    Require all granted
    <IfModule proxy_module>
      ${proxyLine({ ...connector, secret })}
    </IfModule>
  </LocationMatch>`;
}

/** Returns false if Apache refuses the file. It is then as before, and the site works without it. */
export async function writeRoute(base: string): Promise<boolean> {
  const text = routeText(connectorsOf(await currentTomcat(base, "setup"))[0]!);
  if (hasContent(ROUTE_FILE, text)) return true;
  const before = existsSync(ROUTE_FILE) ? readFileSync(ROUTE_FILE, "utf8") : undefined;
  // The text can have the secret of an AJP Connector.
  const write = (lines: string): void =>
    writeWhole(ROUTE_FILE, lines, {
      uid: 0,
      gid: 0,
      mode: lines.includes("secret=") ? 0o600 : 0o644,
    });
  try {
    say(`Writing ${ROUTE_FILE}`);
    write(text);
    run("apache2ctl", "configtest");
    run("systemctl", "reload", APACHE);
    return true;
  } catch (error) {
    if (before === undefined) rmSync(ROUTE_FILE, { force: true });
    else write(before);
    const reason = (error as Error).message.replace(/\s+/g, " ");
    say(`Warning: ${errorMessage("SM_SITE_APACHE_FILE", { file: ROUTE_FILE, reason })}`);
    return false;
  }
}

export function removeRoute(): void {
  if (!existsSync(ROUTE_FILE)) return;
  rmSync(ROUTE_FILE);
  if (isActive(APACHE)) run("systemctl", "reload", APACHE);
}
