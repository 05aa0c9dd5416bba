/**
 * A network of machines of its own: Linux network namespaces around one bridge, which is in a
 * namespace too, so that nothing of it shows outside and deleting the namespaces removes it all.
 *
 *   NAME-0 ── veth ── ┐
 *   NAME-1 ── veth ── ┼─ bridge in NAME-hub
 *   NAME-2 ── veth ── ┘
 */
import { execFile } from "node:child_process";
import { promisify } from "node:util";

/** Where to run a process, and its address among the others. */
export interface Host {
  readonly namespace: string;
  readonly address: string;
}

const TABLE = "inet faults";

const run = promisify(execFile);

/** Machines that can be cut off from one another. Needs root. */
export class Namespaces {
  readonly machines: readonly Host[];
  /** Where all links meet; a process there reaches all machines, by this address. */
  readonly hub: Host;
  #isFiltered = false;

  constructor(name: string, count: number) {
    this.hub = { namespace: `${name}-hub`, address: "10.0.0.254" };
    this.machines = Array.from({ length: count }, (_, index) => ({
      namespace: `${name}-${index}`,
      address: `10.0.0.${index + 1}`,
    }));
  }

  /** Makes the namespaces, so that all machines reach one another. */
  async build(): Promise<void> {
    const hub = this.hub.namespace;
    await ip("netns", "add", hub);
    await ip("-n", hub, "link", "set", "lo", "up");
    await ip("-n", hub, "link", "add", "bridge", "type", "bridge");
    await ip("-n", hub, "address", "add", `${this.hub.address}/24`, "dev", "bridge");
    await ip("-n", hub, "link", "set", "bridge", "up");
    for (const [index, { namespace, address }] of this.machines.entries()) {
      const port = `port${index}`;
      await ip("netns", "add", namespace);
      const peer = ["peer", "name", "net", "netns", namespace];
      await ip("-n", hub, "link", "add", port, "type", "veth", ...peer);
      await ip("-n", hub, "link", "set", port, "master", "bridge", "up");
      await ip("-n", namespace, "address", "add", `${address}/24`, "dev", "net");
      await ip("-n", namespace, "link", "set", "lo", "up");
      await ip("-n", namespace, "link", "set", "net", "up");
    }
  }

  /** Lets nothing that `senders` send arrive at any of `receivers`. The other direction stays. */
  async cut(senders: readonly number[], receivers: readonly number[]): Promise<void> {
    const from = senders.map((index) => this.machine(index).address).join(", ");
    for (const index of receivers) {
      await this.filter(index, `ip saddr { ${from} } counter drop`);
    }
  }

  /** Pulls a machine's cable. */
  async unplug(index: number): Promise<void> {
    await ip("-n", this.hub.namespace, "link", "set", `port${index}`, "down");
  }

  /** Ends all cuts. */
  async heal(): Promise<void> {
    if (!this.#isFiltered) return;
    for (const { namespace } of this.machines) await nft(namespace, "flush", "ruleset");
    this.#isFiltered = false;
  }

  /** Adds a rule for the packets that arrive at a machine. */
  protected async filter(index: number, rule: string): Promise<void> {
    this.#isFiltered = true;
    const { namespace } = this.machine(index);
    await nft(namespace, `add table ${TABLE}`);
    await nft(namespace, `add chain ${TABLE} input { type filter hook input priority 0; }`);
    await nft(namespace, `add rule ${TABLE} input iifname "net" ${rule}`);
  }

  protected machine(index: number): Host {
    const machine = this.machines[index];
    if (!machine) throw new Error(`there is no machine ${index} beside ${this.hub.namespace}`);
    return machine;
  }
}

/** Runs `ip`, and returns what it prints. */
export async function ip(...words: string[]): Promise<string> {
  return (await run("ip", words)).stdout;
}

async function nft(namespace: string, ...words: string[]): Promise<void> {
  await ip("netns", "exec", namespace, "nft", ...words);
}
