/**
 * A site on two Tomcats: ours as `init` and `tomcat install` set it up, Tomcat's DeltaManager, which
 * waits for its peer as well, and Redisson's manager with one Redis.
 */
import { spawnSync } from "node:child_process";
import { cpSync, existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { homedir } from "node:os";
import { join } from "node:path";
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
import type { RedisServer } from "./redis.js";
import type { Result } from "./result.js";
import { AS_INIT, PASSWORD, startPair } from "./set-ups.js";
import { Site, type SiteOptions } from "./site.js";
import { comparePeaks } from "./site-peak.js";
import { compareSites, type Crowd } from "./site-traffic.js";

const REDISSON = "3.52.0";
const TRIBES = "org.apache.catalina.tribes";

/** The last flag keeps the compilers' threads, whose time is left out. */
const JAVA = [
  "-Xms768m",
  "-Xmx768m",
  "-Xmn128m",
  "-XX:+UseSerialGC",
  "-XX:-UseDynamicNumberOfCompilerThreads",
];

/** Takes back what the kit changes for tests. */
const DEFAULTS = { ackDeadlineMs: undefined, warmUpMs: undefined };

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

  redisson(jars: readonly string[], { url, pid }: RedisServer): Promise<Site> {
    const setUp = {
      manager: `<Manager className="org.redisson.tomcat.RedissonSessionManager"
        configPath="\${catalina.base}/conf/redisson.yaml"/>`,
      jars,
      files: { "redisson.yaml": `singleServerConfig:\n  address: "${url}"\n` },
    };
    return this.#site("Redisson", [setUp, setUp], [pid]);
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

/** Fetches them once, with Maven. Undefined if that fails. */
function redissonJars(): string[] | undefined {
  const cache = join(homedir(), `.cache/session-mesh/redisson-${REDISSON}`);
  const list = join(cache, "classpath");
  mkdirSync(cache, { recursive: true });
  writeFileSync(
    join(cache, "pom.xml"),
    `<project><modelVersion>4.0.0</modelVersion>
      <groupId>bench</groupId><artifactId>bench</artifactId><version>1</version>
      <dependencies><dependency><groupId>org.redisson</groupId>
      <artifactId>redisson-tomcat-10</artifactId><version>${REDISSON}</version></dependency></dependencies>
    </project>`,
  );
  const goal = ["dependency:build-classpath", `-Dmdep.outputFile=${list}`];
  if (!existsSync(list)) spawnSync("mvn", ["-q", ...goal], { cwd: cache });
  if (existsSync(list)) return readFileSync(list, "utf8").split(":");
  console.warn("Redisson is left out: Maven is missing, or could not fetch it");
  return undefined;
}

function hasTomcat(): boolean {
  const missing = missingFor("10");
  if (missing !== undefined) console.warn(`Tomcat is left out: ${missing}`);
  return missing === undefined;
}

/** Beside DeltaManager, or beside another checkout. */
export async function tomcatPeakBench(peakMs: number, other?: string): Promise<Result[]> {
  if (!hasTomcat()) return [];
  // One connection for each of a Tomcat's threads.
  const sites = new Sites({ connectionsMax: 200, failedMax: 100_000 });
  try {
    const ours = await sites.ours(ROOT);
    return await comparePeaks(
      ours,
      await (other ? sites.ours(other) : sites.deltaManager()),
      peakMs,
    );
  } finally {
    await sites.close();
  }
}

/** The third site is Redisson on this Redis, or another checkout. Says so if a program is missing. */
export async function tomcatBench(crowd: Crowd, third?: RedisServer | string): Promise<Result[]> {
  if (!hasTomcat()) return [];
  const sites = new Sites();
  try {
    const compared = [await sites.ours(ROOT)];
    if (typeof third === "string") compared.push(await sites.ours(third));
    const jars = typeof third === "object" && redissonJars();
    if (jars) compared.push(await sites.redisson(jars, third as RedisServer));
    const plan = { ...crowd, warmUpMs: (crowd.readingMs * 2) / 3, writingMs: crowd.readingMs / 3 };
    return await compareSites(compared, await sites.deltaManager(), plan);
  } finally {
    await sites.close();
  }
}
