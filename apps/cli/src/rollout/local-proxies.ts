/**
 * The proxy in front of each host's Tomcat, on a site without health checks. It turns Tomcat's closed
 * port into a 503, which the load balancer passes on. A refused connection is the only signal on
 * which every balancer sends a POST to another host, so the proxy must stop with its Tomcat.
 */
import { SITE_FILE } from "../host/layout.js";
import { clearanceOf } from "../tomcat/clearance/clearance.js";
import { textOf } from "../tomcat/clearance/obstacles.js";
import { hasChecks } from "../tomcat/clearance/traffic.js";
import { WAIT_SECONDS } from "../tomcat/release/war-replacement.js";
import { asRoot, type Host } from "./host.js";
import { type HostTomcat, LISTENERS, socketsIn } from "./host-tomcats.js";
import { Stop, warnFrom } from "./progress.js";
import { NOT_RUNNING, proxyScript, REQUESTS_SECONDS, STOPPED } from "./proxy-script.js";
import type { Finding } from "./roll-checks.js";
import type { Site } from "./site-file.js";
import type { LoopRules } from "./site-watch.js";
import { causeOf, quoted } from "./ssh.js";
import { situationAt, type SiteProbe } from "./site-probe.js";
import { requestLine } from "./tomcat-probe.js";
import { type HostState, ROUTE } from "./web-probe.js";

/** systemd's default for a unit's start. */
const START_SECONDS = 90;

const PROXIES = "apache2|httpd.*|nginx|openresty|haproxy|caddy|lighttpd|varnishd|traefik|envoy";
const SOCKETS_MAX = 4_000;

export class LocalProxies {
  readonly #probe: SiteProbe;
  readonly #site: Site;
  readonly #rules: LoopRules;
  readonly #examined = new Set<Host>();
  #hasChecks = false;
  #hasSeenUsers = false;

  constructor(probe: SiteProbe, site: Site, rules: LoopRules) {
    [this.#probe, this.#site, this.#rules] = [probe, site, rules];
  }

  /** Whether health checks have reached any host during this command. */
  get hasChecks(): boolean {
    return this.#hasChecks;
  }

  get hasSeenUsers(): boolean {
    return this.#hasSeenUsers;
  }

  /** Returns what speaks against restarting these hosts, of which the first is next. */
  async check(hosts: readonly Host[], states: readonly HostState[]): Promise<Finding | undefined> {
    this.#hasChecks ||= states.some(({ main }) => hasChecks(main));
    if (this.#hasChecks) return undefined;
    this.#hasSeenUsers ||= states.some(({ main }) => main.usersFrom !== undefined);
    let finding: Finding | undefined;
    for (const host of hosts) {
      const state = states.find((each) => each.host === host.name)!;
      const isOld = state.hasFacts && state.main.idleMs === undefined;
      const usersFrom = isOld ? await this.#usersByConnections(host) : state.main.usersFrom;
      this.#hasSeenUsers ||= usersFrom !== undefined;
      // A proxy before two Tomcats of one machine knows both.
      const isAlone = !states.some(
        (it) => it !== state && it.main.node === (state.main.node ?? ""),
      );
      const isExposed = usersFrom === "local" && isAlone && !this.#rules.holdsRequests;
      if (this.#unit()) await this.#requireRights(host);
      else if (isExposed && !this.#site.proxy)
        finding ??= { weight: "risk", id: "proxy", text: refusalText(host.name, isOld) };
    }
    if (!this.#unit() || this.#rules.work !== "deploy with restart") return finding;
    // The host's own judgement would come after its proxy has stopped.
    const [first, ...later] = hosts.map(({ name }) => name);
    const { obstacles } = clearanceOf(situationAt(first!, states, later), { waitedMs: Infinity });
    return obstacles[0] && { weight: "risk", id: obstacles[0].kind, text: textOf(obstacles[0]) };
  }

  /** Runs `work` while the host's proxy is stopped, if it must be. */
  async without<Value>(
    host: Host,
    step: (text: string) => void,
    work: () => Promise<Value>,
  ): Promise<Value> {
    const unit = this.#unit();
    if (!unit) return work();
    step(`stopping ${unit}`);
    const { wait: seconds = WAIT_SECONDS } = this.#site;
    const { reboots = false } = this.#rules;
    const serves = this.#testOf(this.#probe.tomcatOn(host.name));
    const script = await host.converse(asRoot(proxyScript({ unit, serves, seconds, reboots })));
    script.keepBeating();
    const longestMs = (REQUESTS_SECONDS + seconds + START_SECONDS) * 1_000;
    const said = new RegExp(`^(${STOPPED}|${NOT_RUNNING})$`, "m");
    if (!(await script.awaitOutput(said, longestMs))) {
      const result = await script.end();
      warnFrom(host.name, result.stderr);
      throw new Stop(`${unit} could not be stopped on ${host.name}. ${causeOf(result, "")}`);
    }
    try {
      return await work();
    } finally {
      step(`starting ${unit} as soon as Tomcat serves`);
      const { stderr } = await script.end(longestMs);
      if (!reboots) warnFrom(host.name, stderr);
    }
  }

  /** With health checks, Tomcat sends its users away itself, and the balancer may not retry. */
  #unit(): string | undefined {
    const { proxy } = this.#site;
    const isNeedless = proxy === "none" || this.#hasChecks || this.#rules.work === "deploy";
    return isNeedless ? undefined : proxy;
  }

  /** A plain Tomcat answers 404. An AJP port is open only while its Tomcat serves. */
  #testOf(tomcat: HostTomcat | undefined): string {
    if (!tomcat) return "true";
    const { route = ROUTE, site } = this.#probe.question;
    const [connector] = tomcat.http;
    if (connector)
      return `${requestLine(connector, route, site)} | head -n 1 | grep -E '^HTTP/[0-9.]+ [1-4]'`;
    return `${LISTENERS} | grep -E ${quoted(ownPortIn(tomcat.ports))}`;
  }

  async #requireRights(host: Host): Promise<void> {
    if (this.#examined.has(host)) return;
    const test = asRoot("systemd-run --quiet --pipe --wait --collect true");
    const result = host.isForced ? undefined : await host.ask(test);
    if (result?.reply !== undefined && result.code === 0) return void this.#examined.add(host);
    warnFrom(host.name, result?.stderr ?? "");
    throw new Stop(
      `${this.#unit()} cannot be stopped on ${host.name}. That needs systemd, and a shell as root, or sudo for sh without a password. To leave the proxy running, which fails requests if Tomcat restarts, add --proxy none.`,
    );
  }

  /** A jar of 0.21 does not tell where its users come from, but the host's connections do. */
  async #usersByConnections(host: Host): Promise<"local" | "remote" | undefined> {
    const ports = this.#probe.tomcatOn(host.name)?.ports;
    if (!ports) return undefined;
    const tables = "/proc/net/tcp /proc/net/tcp6";
    const { reply = "" } = await host.ask(
      [
        `grep -hsxE '${PROXIES}' /proc/[0-9]*/comm | sed 's/.*/has-proxy/'`,
        LISTENERS,
        `grep -hsE ${quoted(ownPortIn(ports))} ${tables} | head -n ${SOCKETS_MAX}`,
      ].join("; "),
    );
    const sockets = socketsIn(reply);
    const isRemote = ({ address, port, peer }: (typeof sockets)[number]): boolean =>
      ports.includes(port) && peer !== address && !peer.startsWith("127.");
    if (sockets.some(isRemote)) return "remote";
    const webPorts = [80, 443, this.#probe.question.port].filter((each) => !ports.includes(each));
    const hasProxy = /^has-proxy$/m.test(reply) || sockets.some((it) => webPorts.includes(it.port));
    return hasProxy ? "local" : undefined;
  }
}

/** Matches the lines of /proc/net/tcp whose local port is one of these. */
function ownPortIn(ports: readonly number[]): string {
  const hex = ports.map((port) => port.toString(16).toUpperCase().padStart(4, "0"));
  return `^ *[0-9]+: [0-9A-F]+:(${hex.join("|")}) `;
}

function refusalText(host: string, isOld: boolean): string {
  const seen = isOld
    ? `${host} runs a proxy, and no other machine is connected to its Tomcat`
    : `the users of Tomcat on ${host} come through a proxy on that machine`;
  return `no health checks arrive, and ${seen}. That proxy would answer with errors while Tomcat restarts. Name its unit in ${SITE_FILE}, as in proxy=apache2 or proxy=nginx, so that it stops and starts with Tomcat. If it sends the users to another Tomcat by itself, or has no users, write proxy=none.`;
}
