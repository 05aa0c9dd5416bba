/**
 * A site on two Tomcats: ours as `init` and `tomcat install` set it up, Tomcat's DeltaManager,
 * which waits for its peer as well, and Redisson's manager.
 */
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import {
  catalinaArguments,
  connectorXml,
  freePort,
  NO_SCAN,
  Program,
  untilStarted,
  writeFiles,
  writeTomcatBase,
} from "@session-mesh/rig";
import { tomcatLibraries } from "@session-mesh/tomcat";
import { ROOT } from "../kit/sources.js";
import { missingFor, TomcatFactory } from "../kit/sites/tomcats.js";
import { managerOf, sidecarOf } from "./builds.js";
import { Journals } from "./journals.js";
import { redissonJars } from "./redisson.js";
import type { Result } from "./result.js";
import { AS_INIT, DEFAULTS, JAVA, PASSWORD, startPair, startPlainRedis } from "./set-ups.js";
import { homeOf, reportFaults, Site, type SiteOptions } from "./site.js";
import { compileWrites, Peaks, REST_MS } from "./site-peak.js";
import { compareSites, type Crowd } from "./site-traffic.js";

const TRIBES = "org.apache.catalina.tribes";

/**
 * By the names of their columns. Only the second mode keeps changes in place: with readMode="REDIS",
 * even AFTER_REQUEST saves just the attributes that were passed to setAttribute.
 */
const REDISSON_MODES = {
  "Redisson's defaults": 'readMode="REDIS" updateMode="DEFAULT"',
  Redisson: 'readMode="MEMORY" updateMode="AFTER_REQUEST"',
};

interface SetUp {
  readonly manager?: string;
  readonly cluster?: string;
  readonly jars?: readonly string[];
  /** Further files of conf/, by name. */
  readonly files?: Readonly<Record<string, string>>;
}

/** Starts the sites, and ends them all. */
export class Sites {
  readonly #factory = new TomcatFactory("10");
  readonly #stops: (() => Promise<unknown>)[] = [() => this.#factory.close()];

  /** `app` is a folder of test/systems/tomcat/java. */
  constructor(
    readonly options: SiteOptions = {},
    readonly app = "site",
  ) {}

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
    return this.#site(checkout === ROOT ? "session-mesh" : checkout, setUps, pair.pids, {
      admins: pair.admins,
      journals: new Journals(pair.pids, pair.port),
    });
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

  /** With one Redis without persistence. */
  async redisson(mode: keyof typeof REDISSON_MODES): Promise<Site> {
    const redis = await startPlainRedis();
    this.#stops.push(redis.stop);
    const setUp = {
      manager: `<Manager className="org.redisson.tomcat.RedissonSessionManager"
        configPath="\${catalina.base}/conf/redisson.yaml" ${REDISSON_MODES[mode]}/>`,
      jars: await redissonJars(this.#factory.newBase()),
      files: {
        "redisson.yaml": `singleServerConfig:\n  address: "redis://127.0.0.1:${redis.port}"\n`,
      },
    };
    return this.#site(mode, [setUp, setUp], redis.pids);
  }

  async close(): Promise<void> {
    for (const stop of this.#stops.toReversed()) await stop();
  }

  /** One after the other: DeltaManager waits a minute for a peer that cannot answer yet. */
  async #site(
    name: string,
    setUps: readonly SetUp[],
    stores: readonly number[],
    options: SiteOptions = {},
  ): Promise<Site> {
    const ports: number[] = [];
    const pids = [...stores];
    for (const setUp of setUps) {
      const port = await freePort();
      ports.push(port);
      pids.push(await this.#startTomcat(port, setUp));
    }
    return new Site(name, ports, pids, { ...this.options, ...options });
  }

  async #startTomcat(port: number, setUp: SetUp): Promise<number> {
    const { manager = "", cluster = "", jars = [] } = setUp;
    const base = this.#factory.newBase();
    writeTomcatBase(base, {
      connectors: connectorXml(port, 'maxKeepAliveRequests="-1" keepAliveTimeout="-1"'),
      inEngine: cluster,
      inContext: NO_SCAN + manager,
      copies: { "webapps/ROOT": this.#factory.compiledApp(this.app) },
    });
    writeFiles(join(base, "conf"), setUp.files ?? {}, 0o600);
    const path = [...jars, ...tomcatLibraries("10")].join(":");
    const tomcat = new Program("java", [...JAVA, "-cp", path, ...catalinaArguments(base)]);
    this.#stops.push(() => tomcat.stop());
    await untilStarted(tomcat);
    return tomcat.child.pid as number;
  }
}

export function hasTomcat(): boolean {
  const missing = missingFor("10");
  if (missing !== undefined) console.warn(`Tomcat is left out: ${missing}`);
  return missing === undefined;
}

type Peers = readonly [Site, ...Site[]];

/** Measures our site beside DeltaManager and any further sites, or beside another checkout. */
async function withSites(
  other: string | undefined,
  measure: (ours: Site, peers: Peers) => Promise<Result[]>,
  startFurther?: (sites: Sites) => Promise<Site[]>,
): Promise<Result[]> {
  if (!hasTomcat()) return [];
  // One connection for each of a Tomcat's threads.
  const sites = new Sites({ connectionsMax: 200, failedMax: 100_000 });
  try {
    const ours = await sites.ours(ROOT);
    const peers: Peers = other
      ? [await sites.ours(other)]
      : [await sites.deltaManager(), ...((await startFurther?.(sites)) ?? [])];
    const results = await measure(ours, peers);
    reportFaults(ours, ...peers);
    if (ours.failedCount > 0) process.exitCode = 1;
    return results;
  } finally {
    await sites.close();
  }
}

const busyUsersOf = ({ users }: Crowd): number => Math.ceil(users / 10);

/** Fails unless a change without setAttribute reaches the other server as Benchmarks says. */
async function checkChangeInPlace(site: Site, expected: "kept" | "lost"): Promise<Site> {
  await site.logIn(1);
  await site.visit(0, homeOf(0), "write-in-place");
  await site.visit(0, 1 - homeOf(0), "read");
  const outcome = site.wrongCount === 0 ? "kept" : "lost";
  const report = `${site.name}: a change in place is ${outcome}`;
  if (outcome !== expected) throw new Error(report);
  console.warn(report);
  site.wrongCount = 0;
  return site;
}

const startRedisson = async (sites: Sites): Promise<Site[]> => [
  await checkChangeInPlace(await sites.redisson("Redisson"), "kept"),
  await checkChangeInPlace(await sites.redisson("Redisson's defaults"), "lost"),
];

export function tomcatBench({ users: all, readingMs }: Crowd, other?: string): Promise<Result[]> {
  // With more users, four sites fill two cores, and latency measures only the wait for a core.
  const users = 2 * Math.ceil(all * 0.15);
  const measure = async (ours: Site, peers: Peers): Promise<Result[]> => {
    await checkChangeInPlace(ours, "kept");
    await Promise.all([ours, ...peers].map((site) => compileWrites(site, Math.ceil(users / 5))));
    console.warn("the sites are warm");
    return compareSites(ours, peers, { users, readingMs, writingMs: readingMs / 3 });
  };
  return withSites(other, measure, startRedisson);
}

export function tomcatStartBench(crowd: Crowd, other?: string): Promise<Result[]> {
  return withSites(other, (ours, [peer]) => new Peaks(ours, peer, busyUsersOf(crowd)).freshStart());
}

export function tomcatPeakBench(crowd: Crowd, other?: string): Promise<Result[]> {
  const { users, readingMs } = crowd;
  return withSites(other, async (ours, [peer]) => {
    const peaks = new Peaks(ours, peer, busyUsersOf(crowd));
    for (const site of [ours, peer]) await compileWrites(site, busyUsersOf(crowd));
    await Promise.all([ours, peer].map((site) => site.logIn(2 * users)));
    // After this time, a click must also renew its session.
    await pause(REST_MS + readingMs);
    return [
      ...(await peaks.atRest(users, users)),
      ...(await peaks.overload(readingMs / 18)),
      ...(await peaks.largeViews(readingMs / 6)),
    ];
  });
}
