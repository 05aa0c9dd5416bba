/** `session-mesh serve` as a process, alone or in a mesh. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { Program, scratchDirectory, until } from "@session-mesh/rig";
import type { ServingPlaces } from "../../../packages/sidecar/src/daemon/serve.js";
import { ROOT } from "../sources.js";
import { bundled } from "../processes/bundled.js";
import { type Address, callOnce } from "./resp-connection.js";

/** A sidecar that is ready. */
export interface Sidecar {
  /** Where Redis clients connect. */
  readonly address: Address;
  /** NaN unless `memcached` is configured. */
  readonly memcachedPort: number;
  /** Where other sidecars dial it. */
  readonly mesh: string;
  /** Where the admin answers, where it is configured. */
  readonly admin: string | undefined;
  readonly pid: number;
  /** What it has logged lately. */
  log(): string;
  /** Kills it, unless another signal is given. */
  stop(signal?: NodeJS.Signals): Promise<void>;
}

/** Further keys of their configuration. */
export type SidecarConfig = Readonly<Record<string, unknown>>;

/** Node's arguments for the output of `npm run build`. `.ci/run` names its bundle, which starts faster. */
export const BUILT: readonly string[] = [
  process.env["TEST_SIDECAR"] ?? join(ROOT, "apps/cli/dist/main.js"),
];

/** The environment of a program that must not see the test's own. */
export const BARE_ENVIRONMENT: NodeJS.ProcessEnv = {
  PATH: process.env["PATH"],
  NODE_COMPILE_CACHE: process.env["NODE_COMPILE_CACHE"],
};

export interface SidecarStart {
  /** The content of the configuration file. */
  readonly config?: object | string;
  readonly flags?: readonly string[];
  readonly environment?: NodeJS.ProcessEnv;
  /** A file descriptor that takes all output. */
  readonly output?: number;
  /** Where the file is written, and where the sidecar runs. */
  readonly directory: string;
  /** Node's arguments. By default it runs the current sources. */
  readonly program?: readonly string[] | undefined;
}

/** A sidecar that is starting, and may refuse to. */
export class SidecarProcess extends Program {
  constructor({ config = {}, flags = [], environment, output, directory, program }: SidecarStart) {
    const file = join(directory, "sidecar.json");
    // A warm-up would cost each test a second for each sidecar.
    const text = typeof config === "string" ? config : JSON.stringify({ warmUpMs: 0, ...config });
    writeFileSync(file, text);
    const main = program ?? [process.env["TEST_SIDECAR"] ?? bundled("apps/cli", "src/main.ts")];
    super(process.execPath, [...main, "serve", "--config", file, ...flags], {
      cwd: directory,
      env: { ...BARE_ENVIRONMENT, ...environment },
      stdio: ["ignore", output ?? "pipe", output ?? "pipe"],
    });
  }

  /** Waits until it listens, and returns the addresses that it prints. */
  async places(): Promise<ServingPlaces> {
    return JSON.parse(await this.untilPrinted(/^.*\n/)) as ServingPlaces;
  }
}

/** Starts `count` sidecars with the shipped time-outs, and waits until each is linked to all others. */
export async function startSidecars(
  count: number,
  config: SidecarConfig = {},
  program?: readonly string[],
): Promise<Sidecar[]> {
  const started: Sidecar[] = [];
  try {
    while (started.length < count) {
      const seeds = started.map(({ mesh }) => mesh);
      started.push(await startSidecar({ listen: { port: 0 }, seeds, ...config }, program));
    }
    const { password } = (config.redis ?? {}) as { password?: string };
    for (const { address } of started) await untilPeers(address, count - 1, password);
  } catch (error) {
    for (const sidecar of started) await sidecar.stop();
    throw error;
  }
  return started;
}

/** Starts sidecars whose writes wait for their acknowledgements even on a busy machine. */
export const startPatientSidecars: typeof startSidecars = (count, config, program) =>
  startSidecars(count, { ackDeadlineMs: 10_000, ...config }, program);

export async function startSidecar(
  config: SidecarConfig,
  program?: readonly string[],
): Promise<Sidecar> {
  const { path: directory, remove } = scratchDirectory();
  const sidecar = new SidecarProcess({
    config: { redis: { listen: "127.0.0.1:0" }, ...config },
    environment: process.env,
    directory,
    program,
  });
  void sidecar.exited.then(remove);
  const { mesh, redis, memcached, admin } = await sidecar.places();
  const portIn = (places?: readonly string[]) => Number(places?.[0]?.split(":").at(-1));
  return {
    address: { port: portIn(redis) },
    memcachedPort: portIn(memcached),
    mesh,
    admin,
    pid: sidecar.child.pid as number,
    log: () => sidecar.stderr,
    stop: async (signal) => void (await sidecar.stop(signal)),
  };
}

export async function untilPeers(
  address: Address,
  peers: number,
  password?: string,
): Promise<void> {
  await until(
    `a sidecar has ${peers} peers`,
    async () => (await peersOf(address, password)) >= peers,
  );
}

async function peersOf(address: Address, password?: string): Promise<number> {
  const login = password === undefined ? [] : [["AUTH", password]];
  const info = (await callOnce(address, ...login, ["MESH.INFO"])) as unknown[];
  return Number(info[info.indexOf("peers") + 1]);
}
