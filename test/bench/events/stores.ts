/** The session stores that have a server of their own, which both Tomcats always reach. */
import { existsSync } from "node:fs";
import { rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import {
  compileJava,
  Daemon,
  type Host,
  ip,
  packJar,
  type Reaper,
  TOMCAT_HOME,
  until,
} from "@session-mesh/rig";
import {
  type CustomManager,
  fileStore,
  PERSISTENT_VALVE,
  withContext,
} from "@session-mesh/rig/site";
import { redissonJars } from "../redisson.js";

export interface Store {
  readonly manager: CustomManager;
  start(): Promise<void>;
  end(signal: "SIGTERM" | "SIGKILL"): Promise<void>;
  /** Runs when the users of an event have logged in. */
  afterLogins?(): Promise<void>;
  /** Returns the WAR that a parallel deployment of this release needs. */
  forParallelDeployment?(release: string): string;
}

export interface StoreOptions {
  readonly host: Host;
  /** For the store's data. */
  readonly folder: string;
  /** For its jars, which the next site uses again. */
  readonly jarFolder: string;
  readonly reaper: Reaper;
}

const START_DEADLINE_MS = 30_000;

/** One Redis server with the default snapshots, and Redisson as its documentation sets it up. */
export async function redisStore(options: StoreOptions): Promise<Store> {
  const { host, folder, jarFolder, reaper } = options;
  const { namespace, address } = host;
  const config = join(folder, "redisson.yaml");
  await writeFile(config, `singleServerConfig:\n  address: "redis://${address}:6379"\n`);
  const context = `  <Manager className="org.redisson.tomcat.RedissonSessionManager"
      configPath="${config}" readMode="REDIS" updateMode="DEFAULT"/>\n`;
  const jars = await redissonJars(jarFolder);
  let daemon: Daemon | undefined;
  return {
    manager: { context, jars },
    async start() {
      daemon = new Daemon({
        name: "redis-server",
        command: ["redis-server", "--dir", folder, "--bind", address, "--protected-mode", "no"],
        namespace,
        logFile: join(folder, "redis.log"),
        reaper,
      });
      const isReady = () => daemon!.output.includes("Ready to accept connections");
      await until("Redis has started", isReady, START_DEADLINE_MS);
    },
    end: async (signal) => void (await daemon?.stop(signal)),
    // Most users of a real site logged in before the last snapshot. These are only seconds old.
    async afterLogins() {
      const reply = await ip("netns", "exec", namespace, "redis-cli", "-h", address, "SAVE");
      if (reply.trim() !== "OK") throw new Error(`Redis took no snapshot: ${reply}`);
    },
  };
}

/** A FileStore in a local folder. `FileServer.java` imitates the death of its server. */
export async function directoryStore({ folder, jarFolder }: StoreOptions): Promise<Store> {
  const marker = join(folder, "dead");
  const valve = `  <Valve className="bench.FileServer" marker="${marker}"/>\n`;
  return {
    manager: {
      context: valve + PERSISTENT_VALVE + fileStore(join(folder, "sessions")),
      jars: [fileServerJar(jarFolder)],
    },
    start: () => rm(marker, { force: true }),
    end: () => writeFile(marker, ""),
    // In one directory, the new version would find the old one's sessions, and fail to read them.
    forParallelDeployment: (release) =>
      withContext(release, fileStore(join(folder, "parallel-sessions")), join(folder, "parallel")),
  };
}

function fileServerJar(folder: string): string {
  const [jar, classes] = [join(folder, "file-server.jar"), join(folder, "classes")];
  if (existsSync(jar)) return jar;
  const sources = [fileURLToPath(new URL(".", import.meta.url))];
  compileJava(classes, { sources, classPath: [join(TOMCAT_HOME, "lib/*")] });
  return packJar(classes, jar);
}
