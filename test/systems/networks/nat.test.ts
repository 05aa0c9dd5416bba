/**
 * Two nodes behind NAT routers connect through a public signalling node, or through TURN if the NAT
 * is symmetric. Skipped without network namespaces or a TURN server.
 */
import { type ChildProcess, spawnSync } from "node:child_process";
import { once } from "node:events";
import { type Host, Namespaces, Program, whyNoNamespaces } from "@session-mesh/rig";
import { describe, expect, test, vi } from "vitest";
import { sharedSetup } from "../../kit/runner/shared-setup.js";
import { MachineNodes, MESH_PORT, SECRET } from "./machine-nodes.js";
import { HOME, type Nat, putBehindNat, removeHome } from "./nat.js";

const SLOW_MACHINE_MS = 180_000;
const LINKED_WITHIN_MS = 60_000;

const LIMITS = {
  heartbeatIntervalMs: 300,
  suspicionMs: 1_000,
  redialDelayMsMax: 1_000,
  // On a busy machine a link can pause for seconds, and a read does not wait for a suspect.
  suspectFloorMs: 10_000,
  pullDeadlineMs: 10_000,
};

const reason = await whyNoNamespaces();
if (reason !== undefined) console.warn(`no tests behind NAT: ${reason}`);
/** From Debian's package `coturn`. */
const hasTurnServer = spawnSync("turnserver", ["--version"]).error === undefined;
if (!hasTurnServer) console.warn("no test with a TURN server: coturn is not installed");

async function ask(node: ChildProcess, question: object): Promise<unknown> {
  const answered = once(node, "message");
  node.send(question);
  const [{ answer }] = (await answered) as [{ answer: unknown }];
  return answer;
}

/** A public node, and two behind routers of their own. */
class Homes {
  readonly #processes = new MachineNodes();
  readonly #homes: Host[] = [];
  readonly network: Namespaces;
  hub!: ChildProcess;
  first!: ChildProcess;
  second!: ChildProcess;

  private constructor(network: Namespaces) {
    this.network = network;
  }

  static async open(): Promise<Homes> {
    return new Homes(await Namespaces.open(3));
  }

  get public(): Host {
    return this.network.machines[0] as Host;
  }

  async start(nat: Nat, iceServers: readonly object[]): Promise<void> {
    const [, ...routers] = this.network.machines;
    for (const router of routers) this.#homes.push(await putBehindNat(router, nat));
    const start = (machine: Host, node: string, more: object): Promise<ChildProcess> => {
      const listen = { host: machine.address, port: MESH_PORT };
      const seeds = [`${this.public.address}:${MESH_PORT}`];
      const mesh = { node, listen, seeds, secret: SECRET, limits: LIMITS };
      return this.#processes.run(machine, "rtc-node.js", { mesh, ...more });
    };
    const [first, second] = this.#homes as [Host, Host];
    this.hub = await start(this.public, "hub", { stunHost: this.public.address });
    this.first = await start(first, "first", { iceServers });
    this.second = await start(second, "second", { iceServers });
  }

  async areLinked(): Promise<void> {
    await vi.waitFor(async () => {
      expect(await ask(this.first, {})).toEqual(["hub", "second"]);
      expect(await ask(this.second, {})).toEqual(["first", "hub"]);
    }, LINKED_WITHIN_MS);
  }

  /** What one writes the other reads. The public node is killed, so that it cannot help. */
  async areOne(): Promise<void> {
    this.hub.kill("SIGKILL");
    await vi.waitFor(
      async () => expect(await ask(this.first, {})).toEqual(["second"]),
      LINKED_WITHIN_MS,
    );
    const session = await ask(this.first, { write: "behind two routers" });
    expect(await ask(this.second, { read: session })).toBe("behind two routers");
  }

  async close(): Promise<void> {
    await this.#processes.close();
    for (const home of this.#homes) await removeHome(home);
    await this.network.close();
  }
}

describe.skipIf(reason !== undefined)("nodes behind NAT", { timeout: SLOW_MACHINE_MS }, () => {
  let homes: Homes;

  sharedSetup({
    start: async () => {
      homes = await Homes.open();
      await homes.start({ isSymmetric: false }, [{ urls: `stun:${homes.public.address}:3478` }]);
    },
    stop: () => homes?.close(),
    timeoutMs: SLOW_MACHINE_MS,
  });

  test("nodes connect through a public node, also after a partition, then work without it", async () => {
    const { first, second, network } = homes;
    await homes.areLinked();

    await network.unplug(1);
    await vi.waitFor(async () => {
      expect(await ask(first, {})).toEqual([]);
      expect(await ask(second, {})).toEqual(["hub"]);
    }, LINKED_WITHIN_MS);
    await network.plugIn(1);
    await homes.areLinked();
    await homes.areOne();
  });
});

const hasAll = reason === undefined && hasTurnServer;

describe.skipIf(!hasAll)("nodes behind routers that hide their ports", () => {
  const turn = { username: "mesh", credential: "of the tests" };
  let homes: Homes;
  let server: Program;

  sharedSetup({
    start: async () => {
      homes = await Homes.open();
      const { namespace, address } = homes.public;
      const user = `${turn.username}:${turn.credential}`;
      const place = ["--listening-ip", address, "--relay-ip", address, "--listening-port", "3479"];
      // There is no route to that address, and coturn ends a working relay when a send to it fails.
      place.push("--denied-peer-ip", HOME);
      const login = ["--lt-cred-mech", "--realm", "mesh", "--user", user];
      const quiet = ["--no-tls", "--no-dtls", "--no-cli", "--log-file", "stdout", "--pidfile", ""];
      const args = ["netns", "exec", namespace, "turnserver", "-n", ...place, ...login, ...quiet];
      server = new Program("ip", args);
    },
    stop: async () => {
      await server?.stop();
      await homes?.close();
    },
    timeoutMs: SLOW_MACHINE_MS,
  });

  test("nodes reach each other through a TURN server", { timeout: SLOW_MACHINE_MS }, async () => {
    const urls = `turn:${homes.public.address}:3479?transport=udp`;
    await homes.start({ isSymmetric: true }, [{ urls, ...turn }]);
    await homes.areLinked();
    await homes.areOne();
  });
});
