/** What an administrator does to the site, by the procedure that its session manager documents. */
import { setTimeout as sleep } from "node:timers/promises";
import { until } from "@session-mesh/rig";
import type { Place, Site } from "@session-mesh/rig/site";
import type { Store } from "./stores.js";

/** The default `pause` of `session-mesh deploy`, in which the balancer takes a Tomcat back. */
const COMMAND_PAUSE_MS = 6_000;
/** After a drain, the balancer is told directly. In this time every user clicks again. */
const DRAIN_PAUSE_MS = 2_000;
const START_DEADLINE_MS = 300_000;

export class Operator {
  /** The WAR that the site runs. */
  war: string;

  constructor(
    readonly site: Site,
    /** Undefined if the sessions are on the Tomcats' own machines. */
    readonly store: Store | undefined,
  ) {
    this.war = site.webapps.v1;
  }

  async deploy(war = this.war): Promise<void> {
    if (!this.#hasDeployCommand) return this.drainAndDeploy(war);
    for (const [at, place] of this.site.places.entries()) {
      if (at > 0) await Promise.all([sleep(COMMAND_PAUSE_MS), this.untilWell()]);
      await this.#runCommand(place, war);
    }
    await this.untilWell();
    this.war = war;
  }

  /** The balancer moves the users, and running requests end, before Tomcat hears of its stop. */
  async drainAndDeploy(war = this.war): Promise<void> {
    for (const [at, place] of this.site.places.entries()) {
      if (at > 0) await Promise.all([sleep(DRAIN_PAUSE_MS), this.untilWell()]);
      await this.site.haproxy.drain(place.machine);
      await this.#restartWith(place, war);
      await this.#putBack(place);
    }
    this.war = war;
  }

  /** The first Tomcat gets its old WAR back, and the second is left alone. */
  async deployBroken(): Promise<void> {
    const { places, webapps, haproxy } = this.site;
    const place = places[0]!;
    if (this.#hasDeployCommand) {
      await this.#runCommand(place, webapps.broken, "SM_RELEASE_ROLLED_BACK");
      return this.untilWell();
    }
    await haproxy.drain(place.machine);
    await this.#restartWith(place, webapps.broken);
    await untilLogged(place, /startup failed due to previous errors[^]*Server startup in/);
    await this.#restartWith(place, this.war);
    await this.#putBack(place);
  }

  /** No Tomcat stops, and no user moves. */
  async deployInParallel(release: string): Promise<void> {
    const war = this.store?.forParallelDeployment?.(release) ?? release;
    const deploys = this.site.places.map(async (place) => {
      const name = await place.tomcat.deployInParallel(war);
      await untilLogged(place, new RegExp(`${name}\\] has finished`));
    });
    await Promise.all(deploys);
  }

  /** Kills the session store, which for session-mesh is one sidecar, and starts it afterwards. */
  async withoutStore(meanwhile: () => Promise<void>): Promise<void> {
    const { sidecar } = this.site.places[0]!;
    await Promise.all([this.store?.end("SIGKILL"), sidecar?.daemon?.stop()]);
    await meanwhile();
    sidecar?.start();
    await this.store?.start();
    await this.untilWell();
    // A check of the application's page does not show whether the sidecar has started.
    await this.site.untilMet();
  }

  /** In the order of systemd's units. */
  async shutDown(): Promise<void> {
    const { places } = this.site;
    await Promise.all(places.map(async ({ tomcat }) => tomcat.daemon?.stop("SIGTERM")));
    await Promise.all(places.map(async ({ sidecar }) => sidecar?.daemon?.stop("SIGTERM")));
    await this.store?.end("SIGTERM");
  }

  async killAll(): Promise<void> {
    const programs = this.site.places.flatMap(({ tomcat, sidecar }) => [tomcat, sidecar]);
    const kills = programs.map(async (program) => program?.daemon?.stop());
    await Promise.all([...kills, this.store?.end("SIGKILL")]);
  }

  async startAll(): Promise<void> {
    await this.store?.start();
    await this.site.startAll();
    if (this.#hasDeployCommand) await this.site.untilMet();
  }

  async untilWell(): Promise<void> {
    for (const place of this.site.places) await this.site.untilWell(place);
  }

  get #hasDeployCommand(): boolean {
    return this.site.places[0]!.sidecar !== undefined;
  }

  /** The command must succeed, or else print `expectedError`. */
  async #runCommand(place: Place, war: string, expectedError?: string): Promise<void> {
    const command = place.tomcat.startRollout(war);
    const code = await command.exited;
    if (expectedError ? !command.output.includes(expectedError) : code !== 0) {
      throw new Error(`${command.name} exited with ${code}:\n${command.output}`);
    }
  }

  async #restartWith({ tomcat }: Place, war: string): Promise<void> {
    await tomcat.daemon?.stop("SIGTERM");
    await tomcat.deploy(war);
    tomcat.start();
  }

  async #putBack(place: Place): Promise<void> {
    await this.site.untilWell(place);
    await this.site.haproxy.restore(place.machine);
  }
}

async function untilLogged({ tomcat }: Place, pattern: RegExp): Promise<void> {
  const isLogged = () => pattern.test(tomcat.daemon?.output ?? "");
  await until(`${tomcat.name} logs ${pattern}`, isLogged, START_DEADLINE_MS);
}
