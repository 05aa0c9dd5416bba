/** The loop of every command that takes one host after the other out of service. */
import { setTimeout as sleep } from "node:timers/promises";
import type { Millis } from "session-mesh";
import { pauseSecondsOf } from "../tomcat/clearance/traffic.js";
import type { Host } from "./host.js";
import { LocalProxies } from "./local-proxies.js";
import { stepsAt } from "./progress.js";
import type { Site } from "./site-file.js";
import type { SiteLock } from "./site-lock.js";
import { retry, SiteWatch, type LoopRules } from "./site-watch.js";
import type { SiteProbe } from "./site-probe.js";
import type { HostState } from "./web-probe.js";

/**
 * A balancer without health checks avoids a server that has refused a connection. By default, nginx
 * does so for 10 s (`fail_timeout`), and Apache for 60 s (`retry`).
 */
const AVOIDED_SECONDS_MIN = 12;
const AVOIDED_SECONDS_MAX = 62;

const removalText = ({ host }: HostState): string =>
  `Tomcat on ${host} has its own Manager back, so a restart would log its users out. Finish the removal with session-mesh remove, or connect the site again with session-mesh setup.`;

/** The work on one host. `skipped` means that it had nothing to do there, so no pause follows. */
type Act = (
  host: Host,
  step: (text: string) => void,
) => Promise<void | "skipped" | { readonly checkIntervalMs?: Millis | undefined }>;

/** The hosts of a command that has the site's lock. */
export interface LockedHosts {
  readonly hosts: readonly Host[];
  readonly lock: Pick<SiteLock, "renew">;
  readonly probe: SiteProbe;
}

export class HostLoop {
  readonly watch: SiteWatch;
  readonly #hosts: readonly Host[];
  readonly #lock: LockedHosts["lock"];
  readonly #probe: SiteProbe;
  readonly #site: Site;
  readonly #rules: LoopRules;
  readonly #proxies: LocalProxies;
  /** Those of all looks, because a restarted Tomcat has forgotten its health checks. */
  readonly #intervalsMs: (Millis | undefined)[] = [];

  constructor({ hosts, lock, probe }: LockedHosts, site: Site, rules: LoopRules) {
    [this.#hosts, this.#lock, this.#probe] = [hosts, lock, probe];
    [this.#site, this.#rules] = [site, rules];
    this.watch = new SiteWatch(probe, site, rules);
    this.#proxies = new LocalProxies(probe, site, rules);
  }

  /** Stops unless the first of these hosts may be taken out now. Returns what all hosts answer. */
  async check(names: readonly string[]): Promise<HostState[]> {
    const [first, ...later] = names;
    if (first === undefined || this.#rules.work === "deploy") return [];
    const states = this.#judgesSite()
      ? await this.watch.requireClearance(first, later)
      : await this.#probe.askAll();
    const leaving = !this.#rules.plain && states.find(({ all }) => all.hasOwnManager);
    if (leaving) this.watch.report({ weight: "risk", id: "removal", text: removalText(leaving) });
    const finding = await this.#proxies.check(this.#named(names), states);
    if (finding) this.watch.report(finding);
    this.#intervalsMs.push(...states.map(({ main }) => main.checkIntervalMs));
    return states;
  }

  /** `prepare` runs before each host's clearance, so it may take long. */
  async run(
    names: readonly string[],
    act: Act,
    prepare?: (host: Host) => Promise<void>,
  ): Promise<void> {
    const hosts = this.#named(names);
    for (const [at, host] of hosts.entries()) {
      const step = stepsAt(host, hosts);
      const later = names.slice(at + 1);
      await this.#lock.renew();
      await prepare?.(host);

      if (this.#judgesSite()) step("checking the site");
      let states = await this.check(names.slice(at));
      // Another host may have stopped during the countdown.
      if (this.#judgesSite() && (await this.watch.countDown()))
        states = await this.check(names.slice(at));

      const done = await this.#proxies.without(host, step, () => act(host, step));
      if (done === "skipped") continue;
      this.#intervalsMs.push(done?.checkIntervalMs);

      if (this.#judgesSite()) step("waiting until it serves");
      const now = this.#judgesSite() && (await this.watch.awaitReturn(host.name, later, states));
      if (!this.#rules.holdsRequests) await this.#pause(host, step);
      // An application may have failed during the pause. The next check covers the other hosts.
      if (later.length === 0 && now && now.hasFacts)
        this.watch.requireUnbroken(await this.#probe.ask(host.name));
    }
  }

  #named(names: readonly string[]): Host[] {
    return names.map((name) => this.#hosts.find((each) => each.name === name)!);
  }

  #judgesSite(): boolean {
    return this.#rules.work === "roll" || this.#rules.work === "restart";
  }

  /** Gives the load balancer time to take the host back. */
  async #pause(host: Host, step: (text: string) => void): Promise<void> {
    const { hasSeenUsers, hasChecks } = this.#proxies;
    const isAvoided = this.#site.pause === undefined && hasSeenUsers && !hasChecks;
    const seconds = isAvoided
      ? AVOIDED_SECONDS_MIN
      : pauseSecondsOf(this.#site.pause, this.#intervalsMs);
    step(`pausing ${seconds} s for the load balancer`);
    await sleep(seconds * 1_000);
    if (!isAvoided) return;
    const isUsed = async (): Promise<boolean> => {
      const { usersFrom, idleMs = Infinity } = (await this.#probe.ask(host.name)).main;
      return usersFrom !== undefined && idleMs < AVOIDED_SECONDS_MIN * 1_000;
    };
    if (await isUsed()) return;
    const left = AVOIDED_SECONDS_MAX - AVOIDED_SECONDS_MIN;
    step(`waiting up to ${left} s more for its first user`);
    // With sticky sessions, a quiet site may have no new user for it.
    if (!(await retry(isUsed, left))) step("has had no user yet, which is normal on a quiet site");
  }
}
