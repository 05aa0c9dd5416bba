/**
 * Finds out whether each host serves. Tomcat's own answer decides, which comes over ssh. A web server
 * in front of it can only add that the host is down. It decides alone if Tomcat cannot be asked, as
 * with a forced command, a `page`, or only an AJP Connector, and if it leads to another app server.
 */
import type { Server, Situation } from "../tomcat/clearance/clearance.js";
import { trafficOf } from "../tomcat/clearance/traffic.js";
import type { Host } from "./host.js";
import type { HostTomcat } from "./host-tomcats.js";
import { Stop } from "./progress.js";
import type { Site } from "./site-file.js";
import { type Inside, TomcatProbe } from "./tomcat-probe.js";
import { askWebServer, type HostState, type Question, questionOf } from "./web-probe.js";
import { stateOf, stoppedState } from "./web-probe.js";

/** What one command has learnt of a host's web server. */
interface WebServer {
  /** A firewall hides it from this machine, so only its port can be watched. */
  isHidden?: boolean;
  /** It has answered for another Tomcat, so it is a load balancer. */
  isBalancer?: boolean;
  /** It has answered for this host's Tomcat. */
  leadsToTomcat?: boolean;
  hasWorked?: boolean;
}

/** One look at a host. */
interface Look {
  readonly host: string;
  readonly inside: Inside | undefined;
  /** Tomcat's own answer. */
  readonly own: HostState | undefined;
  /** The web server's answer, if it was asked. It always is if `own` is undefined. */
  readonly web: HostState | undefined;
}

export class SiteProbe {
  readonly question: Question;
  readonly #site: Site;
  readonly #probes: ReadonlyMap<string, TomcatProbe>;
  readonly #webServers: ReadonlyMap<string, WebServer>;
  /** The id of each Tomcat that has answered by itself, and its host. */
  readonly #owners = new Map<string, string>();
  #hasRemoteUsers = false;
  /** The site is not served by the Tomcats that were found, but for example by Spring Boot. */
  #webDecides = false;

  constructor(hosts: readonly Host[], site: Site) {
    this.question = questionOf(site);
    this.#site = site;
    this.#probes = new Map(hosts.map((it) => [it.name, new TomcatProbe(it, site, this.question)]));
    this.#webServers = new Map(hosts.map(({ name }) => [name, {}]));
  }

  async ask(host: string): Promise<HostState> {
    return (await this.#askEach([host]))[0]!;
  }

  askAll(): Promise<HostState[]> {
    return this.#askEach([...this.#probes.keys()]);
  }

  /** Undefined unless an earlier look has found it. */
  tomcatOn(host: string): HostTomcat | undefined {
    return this.#probes.get(host)!.tomcat;
  }

  async #askEach(hosts: readonly string[]): Promise<HostState[]> {
    const looks = await Promise.all(hosts.map((host) => this.#look(host)));
    if (this.#webDecides || !looks.some((look) => this.#showsOtherServer(look)))
      return looks.map((look) => this.#judge(look));
    this.#webDecides = true;
    return this.#askEach(hosts);
  }

  #showsOtherServer({ host, inside, own, web }: Look): boolean {
    if (!own) return false;
    const { port } = this.#site;
    const namesOtherPort = port !== undefined && !this.tomcatOn(host)!.ports.includes(port);
    // The server at that port may be down since before this command.
    if (namesOtherPort && !inside!.ports.includes(port))
      return !this.#webServers.get(host)!.hasWorked;
    if (!web?.hasFacts || this.#owners.has(web.main.server ?? "")) return false;
    // Otherwise a server with another sidecar runs on another machine, behind a load balancer.
    return namesOtherPort || !own.all.node || !web.all.node || own.all.node === web.all.node;
  }

  async #look(host: string): Promise<Look> {
    const { route, port } = this.question;
    const [probe, known] = [this.#probes.get(host)!, this.#webServers.get(host)!];
    const inside = (route ?? this.#site.proxy) ? await probe.ask() : undefined;
    const own = inside?.answers && stateOf(host, ...inside.answers);
    if (own?.main.server) this.#owners.set(own.main.server, host);
    this.#hasRemoteUsers ||= own?.main.usersFrom === "remote";
    const isOpen = inside?.ports.includes(port) && !probe.tomcat?.ports.includes(port);
    const mayMatter = (own?.verdict !== "down" || !known.leadsToTomcat) && !known.isBalancer;
    const asksWeb = !own || this.#webDecides || (isOpen && mayMatter && !known.isHidden);
    return {
      host,
      inside,
      own,
      web: asksWeb ? await askWebServer(host, this.question) : undefined,
    };
  }

  #judge(look: Look): HostState {
    const { host, inside, own, web } = look;
    const known = this.#webServers.get(host)!;
    const owner = this.#owners.get(web?.main.server ?? "");
    if (own && web) {
      known.isHidden ??= web.status === undefined;
      known.isBalancer ||= web.main.server !== undefined && owner !== host;
      known.leadsToTomcat ||= owner === host;
    }
    const state = own && !this.#webDecides ? (this.#webFailure(look) ?? own) : web!;
    if (inside?.isProxyUp === false)
      return down(state, `${this.#site.proxy} does not run on ${host}`);
    // Without its Tomcat, a host's web server may answer anything, even for another host.
    const isMisleading = state.verdict === "unclear" || (owner ?? host) !== host;
    if (!own && inside && this.#owners.size > 0 && isMisleading) return stoppedState(host);
    return state;
  }

  /** The state of a host whose Tomcat answers, but is of no use without its web server. */
  #webFailure({ host, inside, own, web }: Look): HostState | undefined {
    const { port } = this.question;
    const known = this.#webServers.get(host)!;
    if (own!.verdict === "down" || known.isBalancer || this.tomcatOn(host)!.ports.includes(port))
      return undefined;
    const failure = !inside!.ports.includes(port)
      ? down(own!, `nothing listens on port ${port} of ${host}`)
      : !known.isHidden && web && (web.status ?? 500) >= 500 && web;
    known.hasWorked ||= !failure;
    return failure && this.#needsWebServer(host) ? failure : undefined;
  }

  /** A web server that has worked must go on working. So must one whose like serves another host. */
  #needsWebServer(host: string): boolean {
    if (this.#webServers.get(host)!.hasWorked) return true;
    if (this.#hasRemoteUsers || this.#site.proxy === "none") return false;
    return [...this.#webServers.values()].some(({ leadsToTomcat }) => leadsToTomcat);
  }
}

function down(state: HostState, seen: string): HostState {
  return { ...state, verdict: "down", status: undefined, seen, remedy: "" };
}

/** Two hosts for which one server answers, such as a load balancer at an address that they share. */
export function twinsIn(states: readonly HostState[]): [HostState, HostState] | undefined {
  for (const [at, one] of states.entries()) {
    const isTwin = ({ identities }: HostState) =>
      identities.some((it) => one.identities.includes(it));
    const other = states.slice(at + 1).find(isTwin);
    if (other) return [one, other];
  }
  return undefined;
}

/** The site as `clearanceOf` judges it, before the work on `host`. Stops unless each host is a server. */
export function situationAt(
  host: string,
  states: readonly HostState[],
  later: readonly string[],
): Situation {
  const [one, other] = twinsIn(states) ?? [];
  if (one && other) {
    throw new Stop(
      `one server answers for both ${one.host} and ${other.host}, at ${one.identities[0]}, so neither can be seen to serve. List each machine once, by an address that leads to its own web server, and not to the load balancer.`,
    );
  }
  const own = states.find((each) => each.host === host)!;
  const serving = states.filter(({ verdict }) => verdict === "serves");
  // Tomcats that all use one sidecar need no peer.
  const hasSeveralSidecars = new Set(serving.flatMap(({ main }) => main.node ?? [])).size > 1;
  const working = [...own.all.servlets.loaded, ...own.all.servlets.late];
  const serverOf = ({ host: name, verdict, main }: HostState): Server =>
    verdict === "serves"
      ? {
          name,
          state: "serving",
          ...trafficOf(main),
          checks: main.checks,
          checker: main.checker,
          balancer: main.balancer,
          isIsolated: hasSeveralSidecars && main.peers === 0,
          // A host passes the readiness route even if the servlet behind all its pages has failed.
          lacksServlet: main.servlets.unloaded.some((each) => working.includes(each)),
        }
      : { name, state: "down" };
  return {
    here: serverOf(own),
    others: states.filter((each) => each !== own).map(serverOf),
    later,
    hasUnlisted: serving.some(({ main }) => (main.peers ?? 0) >= states.length),
  };
}
