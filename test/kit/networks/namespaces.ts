/** The demo's network of namespaces, with more faults, and without its process that cleans up. */
import { execFile } from "node:child_process";
import { existsSync } from "node:fs";
import { promisify } from "node:util";
import { type Host, ip, Namespaces } from "../../../apps/demo/src/tomcat/namespaces.js";

export type { Host as Machine };

const PREFIX = "sm-";
const BURST = "16kb";
const QUEUE_DELAY = "400ms";

const run = promisify(execFile);
let networkCount = 0;

/** Why namespaces cannot be had here; undefined where they can. */
export async function whyNoNamespaces(): Promise<string | undefined> {
  if (process.platform !== "linux") return "network namespaces are a feature of Linux";
  if (process.getuid?.() !== 0) return "network namespaces need root";
  try {
    const network = await NamespaceNetwork.open(1);
    try {
      await network.lose(1);
      await network.slow(0, "1mbit");
    } finally {
      await network.close();
    }
    return undefined;
  } catch (error) {
    return `this machine lets no test have them: ${String(error)}`;
  }
}

/** Machines that can be cut, unplugged and slowed. */
export class NamespaceNetwork extends Namespaces {
  readonly #slowed = new Set<number>();

  /** Makes machines that reach one another. Rejects, nothing left behind, where it cannot. */
  static async open(count: number): Promise<NamespaceNetwork> {
    await removeLeftovers();
    networkCount += 1;
    const network = new NamespaceNetwork(`${PREFIX}${process.pid}-${networkCount}`, count);
    try {
      await network.build();
    } catch (error) {
      await network.close();
      throw error;
    }
    return network;
  }

  /** Drops this part of all packets that arrive anywhere. */
  async lose(percent: number): Promise<void> {
    for (const index of this.machines.keys()) {
      await this.filter(index, `numgen random mod 100 < ${percent} counter drop`);
    }
  }

  /** How many packets were dropped since the last heal. */
  async droppedCount(): Promise<number> {
    let count = 0;
    for (const { namespace } of this.machines) {
      const rules = await ip("netns", "exec", namespace, "nft", "list", "ruleset");
      for (const [, packets] of rules.matchAll(/counter packets (\d+)/g)) count += Number(packets);
    }
    return count;
  }

  async plugIn(index: number): Promise<void> {
    await ip("-n", this.hub.namespace, "link", "set", `port${index}`, "up");
  }

  /** Limits what a machine sends and receives, as "256kbit" a second each. */
  async slow(index: number, rate: string): Promise<void> {
    this.#slowed.add(index);
    for (const [namespace, device] of this.#endsOf(index)) {
      const limit = ["tbf", "rate", rate, "burst", BURST, "latency", QUEUE_DELAY];
      await run("tc", ["-n", namespace, "qdisc", "replace", "dev", device, "root", ...limit]);
    }
  }

  /** How many packets had to wait, or found no room, on the slowed links of a machine. */
  async heldBackCount(index: number): Promise<number> {
    let count = 0;
    for (const [namespace, device] of this.#endsOf(index)) {
      const { stdout } = await run("tc", ["-n", namespace, "-s", "qdisc", "show", "dev", device]);
      count += Number(/overlimits (\d+)/.exec(stdout)?.[1] ?? 0);
    }
    return count;
  }

  /** Ends all faults. */
  override async heal(): Promise<void> {
    await super.heal();
    for (const index of this.machines.keys()) await this.plugIn(index);
    for (const index of this.#slowed) {
      for (const [namespace, device] of this.#endsOf(index)) {
        await run("tc", ["-n", namespace, "qdisc", "del", "dev", device, "root"]);
      }
    }
    this.#slowed.clear();
  }

  /** Removes everything. Processes that still run on a machine keep only what they have of it. */
  async close(): Promise<void> {
    for (const { namespace } of [this.hub, ...this.machines]) await remove(namespace);
  }

  #endsOf(index: number): readonly (readonly [namespace: string, device: string])[] {
    return [
      [this.hub.namespace, `port${index}`],
      [this.machine(index).namespace, "net"],
    ];
  }
}

/** It may be gone already: tests that start together remove the same leftovers. */
async function remove(namespace: string): Promise<void> {
  try {
    await ip("netns", "del", namespace);
  } catch (error) {
    if (existsSync(`/run/netns/${namespace}`)) throw error;
  }
}

/** Removes the namespaces of test runs that were killed. */
async function removeLeftovers(): Promise<void> {
  const names = (await ip("netns", "list")).split("\n").map((line) => line.split(" ", 1)[0] ?? "");
  for (const name of names) {
    const pid = /^sm-(\d+)-/.exec(name)?.[1];
    if (pid !== undefined && !existsSync(`/proc/${pid}`)) await remove(name);
  }
}
