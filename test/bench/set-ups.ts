/** Sidecars as `session-mesh init` sets them up, and Redis with the same guarantee. */
import { scratchDirectory, until } from "@session-mesh/rig";
import { RespConnection } from "../kit/sidecars/resp-connection.js";
import { type Sidecar, type SidecarConfig, startSidecars } from "../kit/sidecars/sidecars.js";
import { ROOT } from "../kit/sources.js";
import { sidecarOf } from "./builds.js";
import { commandText, type Request } from "./lines.js";
import { startScraping } from "./scraping.js";
import { type RedisServer, startRedis } from "../kit/sidecars/redis.js";

export const PASSWORD = "the password of the benchmarks";
export const AUTH: Request = { text: commandText("AUTH", PASSWORD), reply: /^\+OK\r\n$/ };

/** The kit's longer `ackDeadlineMs` stays, so that every write waits for its peer. */
export const WITHOUT_STORAGE: SidecarConfig = {
  secret: "a secret of thirty-two characters or more",
  idKey: "an id key of thirty-two characters or more",
  redis: { listen: "127.0.0.1:0", password: PASSWORD },
  admin: { port: 0 },
};

/** Each sidecar runs in a directory of its own. */
export const AS_INIT: SidecarConfig = { ...WITHOUT_STORAGE, storage: { dataDir: "data" } };

/** The last flag keeps the compilers' threads, whose time is left out. */
export const JAVA = [
  "-Xms768m",
  "-Xmx768m",
  "-Xmn128m",
  "-XX:+UseSerialGC",
  "-XX:-UseDynamicNumberOfCompilerThreads",
];

/** Takes back what the kit changes for tests. */
export const DEFAULTS = { ackDeadlineMs: undefined, warmUpMs: undefined };

/** A server of the Redis protocol, and the processes that it consists of. */
export interface Store {
  readonly port: number;
  readonly pids: readonly number[];
  stop(): Promise<void>;
}

/** The port by which one machine reaches a port of another. */
export type Route = (port: number) => Promise<number> | number;

const portOf = (address: string): number => Number(address.split(":").at(-1));

/** Two scraped sidecars that have compared their sessions. The second dials the first by `route`. */
export async function startPair(
  config: SidecarConfig,
  {
    program = sidecarOf(ROOT),
    route = (port) => port,
  }: { program?: readonly string[]; route?: Route } = {},
): Promise<Store & { readonly peerPort: number; readonly admins: readonly string[] }> {
  const [first] = (await startSidecars(1, config, program)) as [Sidecar];
  const seeds = [`127.0.0.1:${await route(portOf(first.mesh))}`];
  const [second] = (await startSidecars(1, { ...config, seeds }, program)) as [Sidecar];
  await untilLinked(first.address.port);
  const admins = [first, second].flatMap(({ admin }) => admin ?? []);
  const stopScraping = startScraping(admins);
  return {
    port: first.address.port,
    peerPort: second.address.port,
    admins,
    pids: [first.pid, second.pid],
    stop: async () => {
      stopScraping();
      await Promise.all([first.stop(), second.stop()]);
    },
  };
}

/** Waits until the sidecar at `port` is ready, and linked to its peer. */
export async function untilLinked(port: number): Promise<void> {
  await until("the sidecars are linked", async () =>
    String(await call(port, "MESH.INFO")).includes("ready,1,peers,1"),
  );
}

/** One command, on a connection of its own. */
export async function call(port: number, ...args: readonly string[]): Promise<unknown> {
  const connection = await RespConnection.open({ port });
  // A server without a password refuses it.
  await connection.call("AUTH", PASSWORD).catch(() => {});
  return connection.call(...args).finally(() => connection.close());
}

/** One Redis server without persistence, unless `flags` say otherwise. */
export async function startPlainRedis(...flags: readonly string[]): Promise<Store> {
  const { path, remove } = scratchDirectory();
  const server = (await startRedis("--dir", path, ...flags)) as RedisServer;
  return { port: portOf(server.url), pids: [server.pid], stop: () => server.stop().then(remove) };
}

/** Redis with a replica. Both have each write on disk before they confirm it. */
export async function startReplicatedRedis(): Promise<
  Store & { follow(route: Route): Promise<void> }
> {
  const flags = ["--repl-diskless-sync-delay", "0"];
  flags.push("--appendonly", "yes", "--appendfsync", "always");
  const [primary, replica] = [await startPlainRedis(...flags), await startPlainRedis(...flags)];
  return {
    port: primary.port,
    pids: [...primary.pids, ...replica.pids],
    stop: async () => void (await Promise.all([primary.stop(), replica.stop()])),
    follow: async (route) => {
      await call(replica.port, "REPLICAOF", "127.0.0.1", String(await route(primary.port)));
      await until("the replica follows", async () =>
        String(await call(replica.port, "INFO", "replication")).includes("master_link_status:up"),
      );
    },
  };
}
