/**
 * A restart at peak: two nodes with many sessions and users on both. One comes back with an old disk,
 * then with an empty one, and then a tenth of the sessions expires. Every node is a process of its own.
 */
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { freePort, scratchDirectory } from "@session-mesh/rig";
import { Child } from "./children.js";
import { atMost, atMostTimes, informative, type Result } from "./result.js";
import type { Order, Settings, Watched } from "./scale-node.js";

export interface Scale {
  readonly sessions: number;
  /** In a second, on the node that returns. The node that stays gets a fifth of them. */
  readonly visits: number;
}

export const DEFAULT_SCALE: Scale = { sessions: 100_000, visits: 2_000 };

const OLD_DISK_SESSIONS = 2_000;

/** The default would only make the third row a minute longer. */
const CLOCK_MARGIN_MS = 10_000;

/** The time that is allowed for creating one session that is to expire. */
const CREATION_MS = 0.5;

const POLL_MS = 100;
const GIVE_UP_MS = 600_000;

class Node extends Child {
  static async start(settings: Omit<Settings, "clockMarginMs">): Promise<Node> {
    const all: Settings = { ...settings, clockMarginMs: CLOCK_MARGIN_MS };
    const node = new Node("scale-node", [JSON.stringify(all)]);
    await node.said();
    return node;
  }

  order(order: Order): Promise<Watched> {
    return this.ask(order);
  }

  async until(isMet: (watched: Watched) => boolean): Promise<Watched> {
    for (const untilMs = Date.now() + GIVE_UP_MS; Date.now() < untilMs; await delay(POLL_MS)) {
      const watched = await this.order({ kind: "look" });
      if (isMet(watched)) return watched;
    }
    throw new Error(`a node did not get there within ${GIVE_UP_MS / 1_000} s`);
  }
}

/** All figures of this file. */
export async function scaleBench(
  { sessions: count, visits }: Scale,
  checkout: string,
): Promise<Result[]> {
  const { path: directory, remove } = scratchDirectory();
  const [port, otherPort] = [await freePort(), await freePort()];
  const nodes: Node[] = [];
  const start = async (settings: Partial<Settings>): Promise<Node> => {
    const returning = { checkout, port: otherPort, seeds: [`127.0.0.1:${port}`], count };
    nodes.push(await Node.start({ ...returning, ...settings }));
    return nodes.at(-1) as Node;
  };
  try {
    const stays = await start({ port, seeds: [] });
    const oldCount = Math.min(OLD_DISK_SESSIONS, count);
    await stays.order({ kind: "create", from: 0, to: oldCount });
    const first = await start({ dataDir: join(directory, "old") });
    await first.until(({ held }) => held >= oldCount);
    await first.stop();
    await stays.order({ kind: "create", from: oldCount, to: count });
    await stays.order({ kind: "visit", perSecond: visits / 5 });

    const results: Result[] = [];
    for (const [row, dataDir] of [
      ["with an old disk", join(directory, "old")],
      ["empty", join(directory, "empty")],
    ] as const) {
      console.warn(`  a node returns ${row} …`);
      await nodes.at(-1)?.stop();
      await stays.order({ kind: "watch" });
      const returns = await start({ visitsPerSecond: visits, dataDir });
      results.push(...(await comeBack(`a node returns ${row}`, stays, returns, count)));
    }
    console.warn("  sessions expire …");
    return [...results, ...(await expire(stays, nodes.at(-1) as Node, count))];
  } finally {
    for (const node of nodes) await node.stop();
    remove();
  }
}

async function comeBack(row: string, stays: Node, returns: Node, count: number): Promise<Result[]> {
  const joined = await returns.until(({ isReady, held }) => isReady && held >= count);
  const stayed = await stays.order({ kind: "look" });
  const atRest = await returns.order({ kind: "rest" });
  return [
    limit(`${row}: complete after`, "s", joined.watchedMs / 1_000, 30),
    ...figuresOf(row, stayed, joined),
    limit(`${row}: p99 after its first 5 s`, "ms", joined.warmP99Ms, 250),
    atMostTimes(1.5, {
      name: `${row}: resident memory while it joins`,
      unit: "MB",
      ours: joined.residentBytesMax / 1e6,
      peer: { name: "at rest", value: atRest.residentBytes / 1e6 },
    }),
  ];
}

async function expire(stays: Node, other: Node, count: number): Promise<Result[]> {
  const added = Math.ceil(count / 10);
  const endAtMs = Date.now() + 2_000 + added * CREATION_MS;
  await stays.order({ kind: "create", from: count, to: count + added, endAtMs });
  await other.until(({ held }) => held >= count + added || Date.now() > endAtMs);
  const droppableAtMs = Math.max(Date.now(), endAtMs + CLOCK_MARGIN_MS);
  await delay(droppableAtMs - Date.now());
  for (const node of [stays, other]) await node.order({ kind: "watch" });
  for (const node of [stays, other]) await node.until(({ held }) => held <= count);
  const [stayed, joined] = [
    await stays.order({ kind: "look" }),
    await other.order({ kind: "look" }),
  ];
  const row = `${added.toLocaleString("en")} sessions expire`;
  const goneS = (Date.now() - droppableAtMs) / 1_000;
  return [limit(`${row}: gone after`, "s", goneS, 30), ...figuresOf(row, stayed, joined)];
}

function figuresOf(row: string, stayed: Watched, other: Watched): Result[] {
  const lost = stayed.lost + other.lost;
  const visits = { name: "visits", value: stayed.visits + other.visits };
  const name = `${row}: visits without their session`;
  return [
    { ...informative({ name, unit: "", ours: lost, peer: visits }), target: "0", met: lost === 0 },
    limit(`${row}: longest pause, node that stays`, "ms", stayed.pauseMs, 100),
    limit(`${row}: longest pause, other node`, "ms", other.pauseMs, 100),
    limit(`${row}: p99, node that stays`, "ms", stayed.p99Ms, 50),
    limit(`${row}: p99, other node`, "ms", other.p99Ms, 250),
    informative({
      name: `${row}: processor time, other node`,
      unit: "s",
      ours: other.cpuMs / 1_000,
      peer: { name: "node that stays", value: stayed.cpuMs / 1_000 },
    }),
  ];
}

function limit(name: string, unit: string, ours: number, value: number): Result {
  return atMost({ name, unit, ours, peer: { name: "limit", value } });
}
