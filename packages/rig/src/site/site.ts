/**
 * The shop on two machines: on each httpd, Tomcat and, with the mesh, a sidecar; HAProxy above.
 */
import { mkdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { send } from "../http/http-client.js";
import type { Daemon } from "../processes/daemon.js";
import type { Reaper } from "../processes/reaper.js";
import { READINESS_PATH } from "../servers/catalina.js";
import { until } from "../until.js";
import { proxyLines, startApache } from "./apache.js";
import { Haproxy } from "./haproxy.js";
import { type Machine, type Machines, openMachines } from "./machines.js";
import {
  type CustomManager,
  meshXml,
  ownManagerXml,
  type SiteManager,
} from "./session-managers.js";
import { Sidecar, tomcatJar } from "./sidecar.js";
import { Tomcat } from "./tomcat.js";
import { buildWebapps, type Webapps } from "./webapps.js";

/** The settings of a site. */
interface SiteOptions {
  readonly manager: SiteManager | CustomManager;
  /** In place of new ones. */
  readonly machines?: Machines;
  /** In place of the demo's shop. They must answer `/readyz`. */
  readonly webapps?: Webapps;
  /** Deploy the same version of the shop again. */
  readonly hasSameClasses: boolean;
  readonly hasCartObject: boolean;
  readonly isSticky: boolean;
  /**
   * Leaves out the guide's proxy lines, as `setup` does: HAProxy checks a page of the application,
   * and Apache has no `retry=0`.
   */
  readonly hasPlainProxies?: boolean;
  /** The folder for all its files. It must not exist yet. */
  readonly folder: string;
  readonly reaper: Reaper;
  readonly say: (line: string) => void;
}

/** One machine's part of the site. */
export interface Place {
  readonly machine: Machine;
  readonly apache: Daemon;
  readonly tomcat: Tomcat;
  /** Undefined with another session manager. */
  readonly sidecar: Sidecar | undefined;
  /** Whether it is deliberately out of service. */
  isOut: boolean;
}

/** Long enough for a busy machine. */
const READY_DEADLINE_MS = 300_000;
/** Time to reconnect after a cut, for DeltaManager, which does not report its members. */
const MEETING_MS = 10_000;
const MIB = 1_048_576;

/** The whole site. */
export class Site {
  readonly machines: Machines;
  readonly places: readonly Place[];
  readonly webapps: Webapps;
  readonly haproxy: Haproxy;
  readonly #hasDeltaManager: boolean;

  private constructor(
    site: Pick<Site, "machines" | "places" | "webapps" | "haproxy">,
    manager: SiteOptions["manager"],
  ) {
    this.#hasDeltaManager = manager === "delta" || manager === "delta-sync";
    this.machines = site.machines;
    this.places = site.places;
    this.webapps = site.webapps;
    this.haproxy = site.haproxy;
  }

  /** Builds and starts everything; resolves when every machine answers. */
  static async open(options: SiteOptions): Promise<Site> {
    const { manager, folder, isSticky, reaper, say } = options;
    await mkdir(folder, { recursive: true });
    const machines = options.machines ?? (await openMachines(reaper));
    say(`${machines.kind}; compiling both versions of the shop`);
    const built = options.webapps ?? (await buildWebapps(join(folder, "webapps")));
    const webapps = options.hasSameClasses ? { ...built, v2: built.v1 } : built;
    const jars = typeof manager === "string" ? [] : [...manager.jars];
    if (manager === "mesh") jars.push(await tomcatJar(join(folder, "jars")));
    say("starting Tomcat and Apache on both machines, and HAProxy");
    const common = { ...options, jars, secret: crypto.randomUUID() };
    const places = await Promise.all(machines.all.map((one) => openPlace(one, machines, common)));
    const checkedPage = options.hasPlainProxies ? "/readyz" : undefined;
    const haproxy = await Haproxy.start(machines, { folder, isSticky, checkedPage, reaper });
    const site = new Site({ machines, places, webapps, haproxy }, manager);
    for (const { tomcat } of places) await tomcat.deploy(webapps.v1);
    await site.startAll();
    return site;
  }

  /** Starts all sidecars and Tomcats; resolves when they serve. */
  async startAll(): Promise<void> {
    for (const { sidecar } of this.places) sidecar?.start();
    if (this.#hasDeltaManager) {
      // Two DeltaManagers that start together wait a minute for each other's sessions.
      for (const place of this.places) await this.startTomcat(place);
    } else await Promise.all(this.places.map((place) => this.startTomcat(place)));
  }

  /** The direct addresses of the machines in service. */
  servers(): { node: string; origin: string }[] {
    return this.places
      .filter(({ isOut }) => !isOut)
      .map((place) => ({ node: place.tomcat.name, origin: this.urlOf(place) }));
  }

  /** The URL that leads to one machine only. */
  urlOf({ machine }: Place): string {
    return this.haproxy.sideUrls[machine.number === 1 ? 0 : 1];
  }

  /** Starts a Tomcat that has ended; resolves when it serves again. */
  async startTomcat(place: Place): Promise<void> {
    place.tomcat.start();
    await this.untilWell(place);
  }

  /** Resolves when a machine answers and health checks have seen it. Rejects when it ends instead. */
  async untilWell(place: Place): Promise<void> {
    const { apache, tomcat, sidecar, machine } = place;
    const isWell = async (): Promise<boolean> => {
      const daemons = [this.haproxy.daemon, apache, tomcat.daemon, sidecar?.daemon];
      const isUp = await this.haproxy.isUp(machine).catch(() => false);
      if (isUp && (await this.#answers(place))) return true;
      const ended = daemons.find((daemon) => daemon?.hasEnded);
      if (ended) throw new Error(`${ended.name} ended instead of serving:\n${ended.logTail()}`);
      return false;
    };
    await until(`${tomcat.name} serves`, isWell, READY_DEADLINE_MS).catch((error: unknown) => {
      throw new Error(`${tomcat.name} has logged:\n${tomcat.daemon?.logTail()}`, { cause: error });
    });
    place.isOut = false;
  }

  /** Resolves when the machines share sessions again after they were apart. */
  async untilMet(): Promise<void> {
    const sidecars = this.places.flatMap(({ sidecar }) => (sidecar ? [sidecar] : []));
    if (this.#hasDeltaManager) return void (await sleep(MEETING_MS));
    const areLinked = async (): Promise<boolean> => {
      const counts = await Promise.all(sidecars.map((sidecar) => sidecar.peerCount()));
      return counts.every((count) => count === sidecars.length - 1);
    };
    await until("the sidecars have reconnected", areLinked, READY_DEADLINE_MS);
  }

  /** Resident memory of Tomcat and sidecar, on average of both machines. */
  memoryMb(): number {
    const daemons = this.places.flatMap(({ tomcat, sidecar }) => [tomcat.daemon, sidecar?.daemon]);
    const bytes = daemons.reduce((sum, daemon) => sum + (daemon?.memoryBytes ?? 0), 0);
    return Math.round(bytes / this.places.length / MIB);
  }

  async #answers(place: Place): Promise<boolean> {
    const answer = await send(`${this.urlOf(place)}/readyz`, { timeoutMs: 5_000 }).catch(
      () => undefined,
    );
    return answer?.status === 200;
  }
}

async function openPlace(
  machine: Machine,
  { all }: Machines,
  options: SiteOptions & { secret: string; jars: readonly string[] },
): Promise<Place> {
  const { manager, folder, secret, jars, reaper, hasCartObject } = options;
  const others = all.filter(({ number }) => number !== machine.number);
  const sharedFolder = join(folder, "shared-sessions");
  await mkdir(sharedFolder, { recursive: true });
  const secretFile = join(folder, `secret-${machine.number}`);
  await writeFile(secretFile, secret);
  const isMesh = manager === "mesh";
  const sidecar = isMesh ? new Sidecar({ machine, others, folder, secret, reaper }) : undefined;
  const tomcat = new Tomcat({
    machine,
    folder: join(folder, `tomcat-${machine.number}`),
    manager: isMesh
      ? meshXml(machine, secretFile)
      : ownManagerXml(manager, machine, { others, sharedFolder }),
    jars,
    hasCartObject,
    reaper,
  });
  // Other managers have no readiness route, so the application answers.
  const checkedPath = isMesh ? READINESS_PATH : "/readyz";
  const apache = startApache(machine, {
    folder: join(folder, `httpd-${machine.number}`),
    proxy: options.hasPlainProxies
      ? `ProxyPass / http://127.0.0.1:${machine.ports.tomcat}/\n`
      : proxyLines(machine.ports.tomcat, "/", checkedPath),
    reaper,
  });
  return { machine, apache, tomcat, sidecar, isOut: true };
}
