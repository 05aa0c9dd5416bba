/**
 * The two machines: network namespaces where this is root, else ports of this machine's loopback.
 *
 *   balancer ── hub ── bridge ─┬─ machine-1  10.0.0.1
 *   (its servers' connections) └─ machine-2  10.0.0.2
 *
 * Between namespaces a firewall cuts, silently, as a switch that fails would; between ports, a link
 * before each sidecar does, and what else talks between machines cannot be cut there.
 */
import { type Host, Namespaces } from "../network/namespaces.js";
import { freePort } from "../network/ports.js";
import { TcpLink } from "../network/tcp-link.js";
import type { Reaper } from "../processes/reaper.js";

/** Where the programs of one machine listen. */
interface Ports {
  readonly apache: number;
  readonly tomcat: number;
  /** The port of Tomcat's own cluster, for DeltaManager. */
  readonly cluster: number;
  /** The sidecar's Redis port. */
  readonly redis: number;
  /** The sidecar's mesh port. */
  readonly mesh: number;
  /** The sidecar's admin port, for health checks. */
  readonly admin: number;
}

/** One machine. */
export interface Machine {
  /** 1 or 2. */
  readonly number: number;
  readonly namespace: string | undefined;
  readonly address: string;
  readonly ports: Ports;
  /** Where the other machine's sidecar dials this one's. */
  readonly meshAddress: string;
}

/** Both machines and their network. */
export interface Machines {
  readonly all: readonly Machine[];
  /** A description for the demo's output. */
  readonly kind: string;
  /** The place from which both can be reached. */
  readonly hub: Host | undefined;
  /** Whether a cut blocks all traffic, and not only that of the sidecars. */
  readonly areCutWhole: boolean;
  cut(): Promise<void>;
  heal(): Promise<void>;
  /** Makes a machine silent for good, also to the balancer. Needs root. */
  unplug(machine: Machine): Promise<void>;
}

const NUMBERS = [1, 2] as const;
const PORTS: Ports = {
  apache: 80,
  tomcat: 8080,
  cluster: 4000,
  redis: 6379,
  mesh: 7946,
  admin: 7947,
};

/** Makes the machines. */
export function openMachines(reaper: Reaper): Promise<Machines> {
  return process.getuid?.() === 0 ? openNamespaces(reaper) : openLoopback();
}

async function openNamespaces(reaper: Reaper): Promise<Machines> {
  const network = await Namespaces.open(NUMBERS.length, reaper);
  return {
    all: network.machines.map((host, index) => ({
      ...host,
      number: index + 1,
      ports: PORTS,
      meshAddress: `${host.address}:${PORTS.mesh}`,
    })),
    kind: "two machines, each a network namespace",
    hub: network.hub,
    areCutWhole: true,
    async cut() {
      await network.cut([0], [1]);
      await network.cut([1], [0]);
    },
    heal: () => network.heal(),
    unplug: ({ number }) => network.unplug(number - 1),
  };
}

async function openLoopback(): Promise<Machines> {
  const links = new Map<TcpLink, number>();
  const all: Machine[] = [];
  for (const number of NUMBERS) {
    const ports: Ports = {
      apache: await freePort(),
      tomcat: await freePort(),
      cluster: await freePort(),
      redis: await freePort(),
      mesh: await freePort(),
      admin: await freePort(),
    };
    const link = await TcpLink.open(ports.mesh);
    links.set(link, ports.mesh);
    const address = "127.0.0.1";
    all.push({
      number,
      namespace: undefined,
      address,
      ports,
      meshAddress: `${address}:${link.port}`,
    });
  }
  const setCut = async (isCut: boolean): Promise<void> => {
    for (const [link, port] of links) {
      link.portBehind = isCut ? undefined : port;
      if (isCut) link.reset();
    }
  };
  return {
    all,
    kind: "not running as root: two machines on loopback ports",
    hub: undefined,
    areCutWhole: false,
    cut: () => setCut(true),
    heal: () => setCut(false),
    unplug: () => Promise.reject(new Error("only root can unplug a machine")),
  };
}
