/**
 * A site on two Tomcats: ours as `init` and `tomcat install` set it up, and Tomcat's DeltaManager,
 * which waits for its peer as well.
 */
import { cpSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { tomcatLibraries } from "@session-mesh/tomcat";
import { freePort } from "../kit/ports.js";
import { Program } from "../kit/program.js";
import { ROOT } from "../kit/sources.js";
import {
  catalinaArguments,
  connectorXml,
  serverXml,
  untilStarted,
  writeBase,
} from "../systems/tomcat/catalina.js";
import { missingFor, TomcatFactory } from "../systems/tomcat/tomcats.js";
import { managerOf, sidecarOf } from "./builds.js";
import type { Result } from "./result.js";
import { AS_INIT, DEFAULTS, JAVA, PASSWORD, startPair } from "./set-ups.js";
import { reportFaults, Site, type SiteOptions } from "./site.js";
import { Peaks, REST_MS } from "./site-peak.js";
import { compareSites, type Crowd } from "./site-traffic.js";

const TRIBES = "org.apache.catalina.tribes";

interface SetUp {
  readonly manager?: string;
  readonly cluster?: string;
  readonly jars?: readonly string[];
  /** Further files of conf/, by name. */
  readonly files?: Readonly<Record<string, string>>;
}

/** Starts the sites, and ends them all. */
class Sites {
  readonly #factory = new TomcatFactory("10");
  readonly #stops: (() => Promise<unknown>)[] = [() => this.#factory.close()];

  constructor(readonly options: SiteOptions = {}) {}

  async ours(checkout: string): Promise<Site> {
    const factory = new TomcatFactory("10", managerOf(checkout));
    const pair = await startPair({ ...AS_INIT, ...DEFAULTS }, { program: sidecarOf(checkout) });
    this.#stops.push(() => factory.close(), pair.stop);
    const setUps = [pair.port, pair.peerPort].map((port) => ({
      manager: `<Manager className="sessionmesh.tomcat.MeshManager" port="${port}" allow="*" sealed="true"
        keyFile="\${catalina.base}/conf/key" passwordFile="\${catalina.base}/conf/password"/>`,
      jars: [factory.jar],
      files: { key: "a key of thirty-two characters or more", password: PASSWORD },
    }));
    return this.#site(
      checkout === ROOT ? "session-mesh" : checkout,
      setUps,
      pair.pids,
      pair.admins,
    );
  }

  async deltaManager(): Promise<Site> {
    const ports = [await freePort(), await freePort()];
    const members = ports.map(
      (port, at) => `<Member className="${TRIBES}.membership.StaticMember" host="127.0.0.1"
        port="${port}" uniqueId="{${"0,".repeat(15)}${at + 1}}"/>`,
    );
    const setUps = ports.map((port) => ({
      cluster: `<Cluster className="org.apache.catalina.ha.tcp.SimpleTcpCluster" channelSendOptions="6">
        <Channel className="${TRIBES}.group.GroupChannel">
          <Membership className="${TRIBES}.membership.StaticMembershipService">${members.join("")}</Membership>
          <Receiver className="${TRIBES}.transport.nio.NioReceiver" address="127.0.0.1" port="${port}"/>
        </Channel></Cluster>`,
    }));
    return this.#site("DeltaManager", setUps, []);
  }

  async close(): Promise<void> {
    for (const stop of this.#stops.toReversed()) await stop();
  }

  /** One after the other: DeltaManager waits a minute for a peer that cannot answer yet. */
  async #site(
    name: string,
    setUps: readonly SetUp[],
    stores: readonly number[],
    admins: readonly string[] = [],
  ): Promise<Site> {
    const ports: number[] = [];
    const pids = [...stores];
    for (const setUp of setUps) {
      const port = await freePort();
      ports.push(port);
      pids.push(await this.#startTomcat(port, setUp));
    }
    return new Site(name, ports, pids, { ...this.options, admins });
  }

  async #startTomcat(port: number, setUp: SetUp): Promise<number> {
    const { manager = "", cluster = "", jars = [] } = setUp;
    const base = this.#factory.newBase();
    const files = {
      ...setUp.files,
      "context.xml": `<Context><JarScanner scanClassPath="false"/>${manager}</Context>`,
      "server.xml": serverXml({
        connectors: connectorXml(port, 'maxKeepAliveRequests="-1" keepAliveTimeout="-1"'),
        inEngine: cluster,
      }),
    };
    writeBase(join(base, "conf"), files, 0o600);
    cpSync(this.#factory.compiledApp("site"), join(base, "webapps/ROOT"), { recursive: true });
    const path = [...jars, ...tomcatLibraries("10")].join(":");
    const tomcat = new Program("java", [...JAVA, "-cp", path, ...catalinaArguments(base)]);
    this.#stops.push(() => tomcat.stop());
    await untilStarted(tomcat);
    return tomcat.child.pid as number;
  }
}

function hasTomcat(): boolean {
  const missing = missingFor("10");
  if (missing !== undefined) console.warn(`Tomcat is left out: ${missing}`);
  return missing === undefined;
}

/** Beside DeltaManager, or beside another checkout. Without `hasTraffic`, only peaks are measured. */
export async function tomcatBench(
  crowd: Crowd,
  hasTraffic: boolean,
  other?: string,
): Promise<Result[]> {
  if (!hasTomcat()) return [];
  const { users, readingMs } = crowd;
  // One connection for each of a Tomcat's threads.
  const sites = new Sites({ connectionsMax: 200, failedMax: 100_000 });
  try {
    const ours = await sites.ours(ROOT);
    const peer = await (other ? sites.ours(other) : sites.deltaManager());
    const peaks = new Peaks(ours, peer, Math.ceil(users / 10));
    const results = await peaks.warmUp();
    // The second half of these sessions rests until their capacity is measured.
    await Promise.all([ours, peer].map((site) => site.logIn(2 * users)));
    const plan = { ...crowd, writingMs: readingMs / 3 };
    if (hasTraffic) results.push(...(await compareSites(ours, [peer], plan)));
    else await pause(REST_MS);
    results.push(
      ...(await peaks.atRest(users, users)),
      ...(await peaks.overload(readingMs / 18)),
      ...(await peaks.largeViews(readingMs / 6)),
    );
    reportFaults(ours, peer);
    if (ours.failedCount > 0) process.exitCode = 1;
    return results;
  } finally {
    await sites.close();
  }
}
