/** The hosts of a site during `setup`, `upgrade` or `remove`: logged in to, locked, and ready for steps. */
import { errorMessage } from "../errors.js";
import { say } from "../host/changes.js";
import { Host } from "../rollout/host.js";
import { reportingEnd, Stop, warn, warnFrom } from "../rollout/progress.js";
import type { Site } from "../rollout/site-file.js";
import { type SiteLock, withSiteLock } from "../rollout/site-lock.js";
import type { LoopRules } from "../rollout/site-watch.js";
import type { Result } from "../rollout/ssh.js";
import { SiteProbe } from "../rollout/site-probe.js";
import { HostLoop } from "../rollout/host-loop.js";
import type { HostState } from "../rollout/web-probe.js";
import { ownPackage, type Package } from "./own-package.js";
import { AWAIT_EARLIER_STEP, HostProblem, reasonOf, RemoteStep } from "./remote-step.js";
import { whyNotBeside } from "./setup-checks.js";
import type { Machine } from "./steps/machine-facts.js";
import { STAGE, type Staged } from "./stage.js";
import { stageOn } from "./staging.js";
import type { Steps } from "./steps/steps.js";

const UNCHANGED = "Nothing was changed.";
const AGAIN =
  "Run the same command again to go on. A step that has begun on a host ends by itself.";

/**
 * Runs `work` under the site's lock. A host that cannot be used is left out of `hosts.names`, and has
 * a problem, so that one run finds the problems of the others too.
 */
export function withHosts(
  verb: string,
  names: readonly string[],
  work: (hosts: Hosts) => Promise<void>,
): Promise<void> {
  const hosts = new Hosts(names, ownPackage(verb));
  const locked = async (lock: SiteLock): Promise<void> => {
    try {
      await hosts.open(lock);
      await work(hosts);
    } catch (error) {
      if (!(error instanceof HostProblem)) throw error;
      warnFrom(error.host, error.message);
      throw new Stop(`of that problem on ${error.host}.`);
    } finally {
      await hosts.close();
    }
  };
  return reportingEnd(
    async () => {
      say(`Checking ${names.join(" ")}`);
      await hosts.logIn();
      await withSiteLock(hosts.usable, verb, locked);
    },
    () => warn(hosts.hasBegun ? AGAIN : UNCHANGED),
  );
}

export class Hosts {
  readonly own: Package;
  readonly #hosts: ReadonlyMap<string, Host>;
  /** A probe remembers where each Tomcat listens. */
  readonly #probes = new Map<string, SiteProbe>();
  #names: readonly string[];
  #staged: readonly string[] = [];
  readonly #problems: { readonly host: string | undefined; readonly text: string }[] = [];
  #lock: SiteLock | undefined;
  #needsSudo = false;
  #hasBegun = false;

  constructor(names: readonly string[], own: Package) {
    this.#hosts = new Map(names.map((name) => [name, new Host(name)]));
    this.#names = names;
    this.own = own;
  }

  /** The hosts that can still be checked. */
  get names(): readonly string[] {
    return this.#names;
  }

  get needsSudo(): boolean {
    return this.#needsSudo;
  }

  /** Whether a host may have been changed. */
  get hasBegun(): boolean {
    return this.#hasBegun;
  }

  host(name: string): Host {
    return this.#hosts.get(name)!;
  }

  /** The hosts that can still be checked, with their connections. */
  get usable(): Host[] {
    return this.#names.map((name) => this.host(name));
  }

  /** Asks each host that can still be checked whether it serves. */
  askAll(site: Site): Promise<HostState[]> {
    return this.#probeFor(site).askAll();
  }

  /** The loop for a step that restarts Tomcat. */
  loop(site: Site, rules: Omit<LoopRules, "work"> = {}): HostLoop {
    const locked = { hosts: this.usable, lock: this.#lock!, probe: this.#probeFor(site) };
    return new HostLoop(locked, site, { ...rules, work: "restart" });
  }

  /** Runs nothing on the hosts, so it triggers no forced command. ssh may ask questions. */
  async logIn(): Promise<void> {
    for (const host of this.#names) {
      const login = await this.host(host).logIn();
      if (login.kind === "failed") this.#refuseLogin(host, reasonOf(login.result));
      if (login.kind === "forced") this.#refuseLogin(host, "the key has a forced command");
      if (!this.#names.includes(host)) await this.host(host).close();
    }
    if (this.#names.length === 0) this.requireNoProblem();
  }

  async open(lock: SiteLock): Promise<void> {
    this.#lock = lock;
    if (lock.forcedOn) {
      this.#refuseLogin(lock.forcedOn, "sshd has a forced command");
      this.requireNoProblem();
    }
    await this.stage("own", this.own);
  }

  async stage(staged: Staged, from: Package): Promise<void> {
    const copy = async (host: string): Promise<void> => {
      const asRoot = (script: string, input?: Buffer): Promise<Result> => {
        const ssh = this.host(host).startAsRoot(script);
        ssh.child.stdin!.end(input);
        return ssh.result;
      };
      const { needsSudo } = await stageOn(host, asRoot, staged, from, () => {
        if (staged === "own") this.#staged = [...this.#staged, host];
      });
      this.#needsSudo ||= needsSudo;
    };
    // One at a time, because two names may be those of one machine.
    for (const host of this.#names) await this.check(copy, [host]);
  }

  /** Works on all hosts at once. A host whose work fails has a problem, and is not checked further. */
  async check<Value>(
    work: (host: string) => Promise<Value>,
    names: readonly string[] = this.#names,
  ): Promise<Map<string, Value>> {
    const values = new Map<string, Value>();
    for (const [at, each] of (await Promise.allSettled(names.map(work))).entries()) {
      if (each.status === "fulfilled") values.set(names[at]!, each.value);
      else if (each.reason instanceof HostProblem) this.#drop(names[at]!, each.reason.message);
      else throw each.reason;
    }
    return values;
  }

  /** A second name of one machine is not checked further, since their steps would collide. */
  async describe(): Promise<Map<string, Machine>> {
    const machines = new Map<string, Machine>();
    for (const host of this.#names) {
      const machine = (await this.check(() => this.ask(host, "describe", null), [host])).get(host);
      if (!machine) continue;
      const problem = whyNotBeside(machine, machines);
      if (problem) this.#drop(host, problem);
      else machines.set(host, machine);
    }
    return machines;
  }

  /** Without a host, the problem is the site's. */
  addProblem(host: string | undefined, text: string): void {
    this.#problems.push({ host, text });
  }

  /** Prints all problems so far, and stops if there is one. */
  requireNoProblem(): void {
    const count = this.#problems.length;
    for (const { host, text } of this.#problems.splice(0)) {
      if (host === undefined) warn(text);
      else warnFrom(host, text);
    }
    if (count > 0) throw new Stop(count === 1 ? "of that problem." : `of these ${count} problems.`);
  }

  /** Runs a step that changes nothing. */
  async ask<Name extends keyof Steps>(
    host: string,
    name: Name,
    plan: Parameters<Steps[Name]>[0],
  ): Promise<Awaited<ReturnType<Steps[Name]>>> {
    const step = new RemoteStep(this.host(host), name, plan);
    const value = await step.next<Awaited<ReturnType<Steps[Name]>>>();
    await step.end();
    return value;
  }

  async change<Name extends keyof Steps>(
    host: string,
    name: Name,
    plan: Parameters<Steps[Name]>[0],
  ): Promise<Awaited<ReturnType<Steps[Name]>>> {
    await this.#lock?.renew();
    this.#hasBegun = true;
    return this.ask(host, name, plan);
  }

  /** Removes the copies. One that stays is replaced by the next run. */
  async close(): Promise<void> {
    const removals = this.#staged.map((host) => {
      const ssh = this.host(host).startAsRoot(`${AWAIT_EARLIER_STEP}; rm -rf ${STAGE}`);
      ssh.child.stdin!.end();
      return ssh.result;
    });
    await Promise.all(removals);
  }

  /** These commands have sudo wherever the account is not root. */
  #probeFor(site: Site): SiteProbe {
    const key = JSON.stringify([site, this.#names]);
    if (!this.#probes.has(key))
      this.#probes.set(key, new SiteProbe(this.usable, { ...site, sudo: true }));
    return this.#probes.get(key)!;
  }

  #refuseLogin(host: string, reason: string): void {
    this.#drop(host, errorMessage("SM_SITE_LOGIN", { reason }));
  }

  #drop(host: string, text: string): void {
    this.#names = this.#names.filter((each) => each !== host);
    this.addProblem(host, text);
  }
}
