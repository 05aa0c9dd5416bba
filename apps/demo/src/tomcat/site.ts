/**
 * The shop on two machines: on each httpd, Tomcat and, with the mesh, a sidecar; HAProxy above.
 */
import { mkdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { send } from "../users/http-client.js";
import type { Server } from "../users/storefront.js";
import { READINESS_PATH, startApache } from "./apache.js";
import type { Daemon } from "./daemon.js";
import { Haproxy } from "./haproxy.js";
import { type Machine, type Machines, openMachines } from "./machines.js";
import type { Reaper } from "./reaper.js";
import { meshXml, ownManagerXml, type SiteManager } from "./session-managers.js";
import { Sidecar, tomcatJar } from "./sidecar.js";
import { Tomcat } from "./tomcat.js";
import { buildWebapps, type Webapps } from "./webapps.js";

/** The settings of a site. */
interface SiteOptions {
  readonly manager: SiteManager;
  /** In place of the demo's shop. They must answer `/readyz`. */
  readonly webapps?: Webapps;
  /** Deploy the same version of the shop again. */
  readonly hasSameClasses: boolean;
  readonly hasCartObject: boolean;
  readonly isSticky: boolean;
  /** The folder for all its files. It must not exist yet. */
  readonly folder: string;
  readonly reaper: Reaper;
  readonly say: (line: string) => void;
}

/** One machine's part of the site. */
export interface Place {
  readonly machine: Machine;
  readonly tomcat: Tomcat;
  /** Undefined if Tomcat's own managers share the sessions. */
  readonly sidecar: Sidecar | undefined;
  /** Whether it is deliberately out of service. */
  isOut: boolean;
}

/** Long enough for a busy machine. */
const READY_DEADLINE_MS = 300_000;
const READY_POLL_MS = 100;
/** Time to reconnect after a cut, for managers that do not report their members. */
const MEETING_MS = 10_000;
const MIB = 1_048_576;

/** The whole site. */
export class Site {
  readonly machines: Machines;
  readonly places: readonly Place[];
  readonly webapps: Webapps;
  readonly haproxy: Haproxy;

  private constructor(
    site: Omit<Site, "servers" | "untilWell" | "untilMet" | "startTomcat" | "urlOf" | "memoryMb">,
  ) {
    this.machines = site.machines;
    this.places = site.places;
    this.webapps = site.webapps;
    this.haproxy = site.haproxy;
  }

  /** Builds and starts everything; resolves when every machine answers. */
  static async open(options: SiteOptions): Promise<Site> {
    const { folder, isSticky, reaper, say } = options;
    await mkdir(folder, { recursive: true });
    const machines = await openMachines(reaper);
    say(`${machines.kind}; compiling both versions of the shop`);
    const built = options.webapps ?? (await buildWebapps(join(folder, "webapps")));
    const webapps = options.hasSameClasses ? { ...built, v2: built.v1 } : built;
    const jars = options.manager === "mesh" ? [await tomcatJar(join(folder, "jars"))] : [];
    say("starting Tomcat and Apache on both machines, and HAProxy");
    const common = { ...options, jars, secret: crypto.randomUUID() };
    const places = await Promise.all(machines.all.map((one) => openPlace(one, machines, common)));
    for (const { sidecar } of places) sidecar?.start();
    const apaches = await Promise.all(
      machines.all.map((one) => startApache(one, join(folder, `httpd-${one.number}`), reaper)),
    );
    const path = options.manager === "mesh" ? `${READINESS_PATH}?app=/` : "/readyz";
    // Sends a session cookie, so that the check covers the session manager.
    const check = { path, headers: { Cookie: "JSESSIONID=health" } };
    const haproxy = await Haproxy.start(machines, { folder, check, isSticky, reaper });
    const site = new Site({ machines, places, webapps, haproxy });
    // Two DeltaManagers that start together wait a minute for each other's sessions.
    for (const place of places) {
      await place.tomcat.deploy(webapps.v1);
      place.tomcat.start();
      await site.untilWell(place, [haproxy.daemon, ...apaches]);
    }
    return site;
  }

  /** The direct addresses of the machines in service. */
  servers(): Server[] {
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
  async untilWell(place: Place, needed: readonly Daemon[] = []): Promise<void> {
    const startedAtMs = performance.now();
    const { tomcat, sidecar, machine } = place;
    while (
      !((await this.haproxy.isUp(machine).catch(() => false)) && (await this.#answers(place)))
    ) {
      const own = [tomcat.daemon, sidecar?.daemon].filter((daemon) => daemon !== undefined);
      const daemons = [...needed, ...own];
      const ended = daemons.find(({ hasEnded }) => hasEnded);
      if (ended) throw new Error(`${ended.name} ended instead of serving:\n${ended.logTail()}`);
      if (performance.now() - startedAtMs > READY_DEADLINE_MS) {
        throw new Error(`timed out waiting for ${tomcat.name}:\n${tomcat.daemon?.logTail()}`);
      }
      await sleep(READY_POLL_MS);
    }
    place.isOut = false;
  }

  /** Resolves when the machines share sessions again after they were apart. */
  async untilMet(): Promise<void> {
    const sidecars = this.places.flatMap(({ sidecar }) => (sidecar ? [sidecar] : []));
    if (sidecars.length === 0) return void (await sleep(MEETING_MS));
    const startedAtMs = performance.now();
    while (performance.now() - startedAtMs < READY_DEADLINE_MS) {
      const counts = await Promise.all(sidecars.map((sidecar) => sidecar.peerCount()));
      if (counts.every((count) => count === sidecars.length - 1)) return;
      await sleep(READY_POLL_MS);
    }
    throw new Error("the sidecars did not reconnect after the network cut");
  }

  /** Resident memory of Tomcat and sidecar, on average of both machines. */
  memoryMb(): number {
    const daemons = this.places.flatMap(({ tomcat, sidecar }) => [tomcat.daemon, sidecar?.daemon]);
    const bytes = daemons.reduce((sum, daemon) => sum + (daemon?.memoryBytes ?? 0), 0);
    return Math.round(bytes / this.places.length / MIB);
  }

  async #answers(place: Place): Promise<boolean> {
    const asked = { method: "GET", timeoutMs: 5_000 } as const;
    const answer = await send(`${this.urlOf(place)}/readyz`, asked).catch(() => undefined);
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
  const sidecar = isMesh
    ? await Sidecar.create({ machine, others, folder, secret, reaper })
    : undefined;
  const tomcat = await Tomcat.create({
    machine,
    folder: join(folder, `tomcat-${machine.number}`),
    manager: isMesh
      ? meshXml(machine, secretFile)
      : ownManagerXml(manager, machine, { others, sharedFolder }),
    jars,
    hasCartObject,
    reaper,
  });
  return { machine, tomcat, sidecar, isOut: true };
}
