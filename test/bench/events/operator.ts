/** What an administrator does to the site, by the procedure that its session manager documents. */
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { fileStore, type SiteManager } from "../../../apps/demo/src/tomcat/session-managers.js";
import type { Place, Site } from "../../../apps/demo/src/tomcat/site.js";
import { withContext } from "../../../apps/demo/src/tomcat/webapps.js";
import { until } from "../../kit/until.js";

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
    readonly manager: SiteManager,
    readonly folder: string,
  ) {
    this.war = site.webapps.v1;
  }

  get hasDeployCommand(): boolean {
    return this.manager === "mesh";
  }

  async deploy(war = this.war): Promise<void> {
    if (!this.hasDeployCommand) return this.drainAndDeploy(war);
    for (const [at, place] of this.site.places.entries()) {
      if (at > 0) await sleep(COMMAND_PAUSE_MS);
      await this.#runCommand(place, war, "The new release of / serves");
    }
    this.war = war;
  }

  /** The balancer moves the users, and running requests end, before Tomcat hears of its stop. */
  async drainAndDeploy(war = this.war): Promise<void> {
    for (const [at, place] of this.site.places.entries()) {
      if (at > 0) await sleep(DRAIN_PAUSE_MS);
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
    if (this.hasDeployCommand) {
      return this.#runCommand(place, webapps.broken, "SM_RELEASE_ROLLED_BACK");
    }
    await haproxy.drain(place.machine);
    await this.#restartWith(place, webapps.broken);
    await untilLogged(place, /startup failed due to previous errors[^]*Server startup in/);
    await this.#restartWith(place, this.war);
    await this.#putBack(place);
  }

  /** No Tomcat stops, and no user moves. */
  async deployInParallel(release: string): Promise<void> {
    // In one directory, the new version would find the old one's sessions, and fail to read them.
    const ownStore = fileStore(join(this.folder, "parallel-sessions"));
    const war =
      this.manager === "filestore"
        ? await withContext(release, ownStore, join(this.folder, "parallel"))
        : release;
    for (const place of this.site.places) {
      const name = await place.tomcat.deployInParallel(war);
      await untilLogged(place, new RegExp(`${name}\\] has finished`));
    }
  }

  /** In the order of systemd's units. */
  async shutDown(): Promise<void> {
    const { places } = this.site;
    await Promise.all(places.map(async ({ tomcat }) => tomcat.daemon?.end("SIGTERM")));
    await Promise.all(places.map(async ({ sidecar }) => sidecar?.daemon?.end("SIGTERM")));
  }

  async killAll(): Promise<void> {
    const programs = this.site.places.flatMap(({ tomcat, sidecar }) => [tomcat, sidecar]);
    await Promise.all(programs.map(async (program) => program?.daemon?.end("SIGKILL")));
  }

  /** Two DeltaManagers that start together wait a minute for each other's sessions. */
  async startAll(): Promise<void> {
    for (const { sidecar } of this.site.places) sidecar?.start();
    for (const place of this.site.places) await this.site.startTomcat(place);
  }

  async #runCommand(place: Place, war: string, expected: string): Promise<void> {
    const command = place.tomcat.startRollout(war);
    await command.exited;
    if (!command.log().includes(expected)) {
      throw new Error(`${command.name} did not print "${expected}":\n${command.log()}`);
    }
    await this.site.untilWell(place);
  }

  async #restartWith({ tomcat }: Place, war: string): Promise<void> {
    await tomcat.daemon?.end("SIGTERM");
    await tomcat.deploy(war);
    tomcat.start();
  }

  async #putBack(place: Place): Promise<void> {
    await this.site.untilWell(place);
    await this.site.haproxy.restore(place.machine);
  }
}

async function untilLogged({ tomcat }: Place, pattern: RegExp): Promise<void> {
  const isLogged = () => pattern.test(tomcat.daemon?.log() ?? "");
  await until(`${tomcat.name} logs ${pattern}`, isLogged, START_DEADLINE_MS);
}
