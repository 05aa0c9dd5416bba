/** Three Express servers behind the demo's balancer, which has no sticky sessions. */
import type { ChildProcess } from "node:child_process";
import { join } from "node:path";
import {
  Balancer,
  freePort,
  freePorts,
  Network,
  nextMessage,
  scratchDirectory,
  stopChild,
  until,
} from "@session-mesh/rig";
import { type RedisServer, startRedis } from "../../kit/sidecars/redis.js";
import type { Settings } from "./express-app.js";

export type Store = "mesh" | "redis";

/** The places in the network. */
const SERVERS = [0, 1, 2];
const REDIS = 3;

/** The snapshots are Redis' default, which the kit turns off. */
const PERSISTENCE = ["--appendonly", "yes", "--save", "3600 1 300 100 60 10000"];

export class ExpressSite {
  readonly store: Store;
  readonly #webPorts: readonly number[];
  readonly #network: Network;
  readonly #balancer = new Balancer();
  readonly #folder = scratchDirectory();
  readonly #apps: ChildProcess[] = [];
  #redis: RedisServer | undefined;

  private constructor(store: Store, network: Network, webPorts: readonly number[]) {
    this.store = store;
    this.#network = network;
    this.#webPorts = webPorts;
    for (const port of this.#webPorts) this.#balancer.add(String(port), `http://127.0.0.1:${port}`);
  }

  static async create(store: Store): Promise<ExpressSite> {
    const site = new ExpressSite(
      store,
      await Network.open(REDIS + 1),
      await freePorts(SERVERS.length),
    );
    await site.#balancer.listen(await freePort());
    return site;
  }

  get url(): string {
    return this.#balancer.url;
  }

  async start(): Promise<void> {
    if (this.store === "redis") await this.#startRedis();
    await Promise.all(SERVERS.map((server) => this.#start(server)));
  }

  async deploy(): Promise<void> {
    for (const server of SERVERS) {
      await this.#stop(server, "SIGTERM");
      await this.#start(server);
    }
  }

  /** session-mesh has its store in the app servers, so it loses one of those. */
  async withoutStore(meanwhile: () => Promise<void>): Promise<void> {
    await (this.store === "redis" ? this.#killRedis() : this.#stop(0));
    await meanwhile();
    await (this.store === "redis" ? this.#startRedis() : this.#start(0));
  }

  /** One server reaches neither the others nor Redis. The balancer still reaches it. */
  cut(): Promise<void> {
    return this.#network.cut([0], [1, 2, REDIS], { kind: "stall", isOneWay: false });
  }

  heal(): Promise<void> {
    return this.#network.heal({ isFresh: false });
  }

  async close(): Promise<void> {
    this.#balancer.close();
    await Promise.all([this.#killRedis(), ...SERVERS.map((server) => this.#stop(server))]);
    await this.#network.close();
    this.#folder.remove();
  }

  async #start(server: number): Promise<void> {
    const settings: Settings = {
      webPort: this.#webPorts[server]!,
      store:
        this.store === "redis"
          ? { redisPort: this.#network.ports[REDIS]! }
          : {
              port: this.#network.ports[server]!,
              seeds: SERVERS.map((each) => `127.0.0.1:${this.#network.ports[each]}`),
              dataDir: join(this.#folder.path, `server-${server}`),
            },
    };
    const program = new URL("express-app.ts", import.meta.url);
    const app = this.#network.fork(server, program, settings, { execArgv: ["--import", "tsx"] });
    this.#apps[server] = app;
    await nextMessage(app);
    await until("the server is ready", () => this.#balancer.upstreams[server]!.isReady);
  }

  async #stop(server: number, signal?: NodeJS.Signals): Promise<void> {
    const app = this.#apps[server];
    if (app) await stopChild(app, signal);
  }

  async #startRedis(): Promise<void> {
    const port = String(this.#network.ports[REDIS]);
    this.#redis = await startRedis("--port", port, "--dir", this.#folder.path, ...PERSISTENCE);
    await this.#network.setListening(REDIS, true);
  }

  async #killRedis(): Promise<void> {
    await this.#redis?.stop("SIGKILL");
    await this.#network.setListening(REDIS, false);
  }
}
