/** Nodes as processes. Each one is reached through a TCP link that can be cut. */
import type { ChildProcess } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Mesh } from "session-mesh";
import type { TestContext } from "vitest";
import {
  Browser,
  nextMessage,
  startChild,
  stopChild,
  TcpLink,
  until,
} from "../../../../kit/index.js";
import { IDLE_MS, type Machines, type Row } from "../../../../kit/scenarios/steps.js";
import type { Settings } from "./app-process.js";

/** A slow process misses no deadline, and a closed link is given up and dialled again quickly. */
const LIMITS = {
  ackDeadlineMs: 30_000,
  pullDeadlineMs: 30_000,
  tokenDeadlineMs: 30_000,
  suspectFloorMs: 30_000,
  suspicionMs: 200,
  heartbeatIntervalMs: 200,
  redialDelayMsMax: 200,
};

type Status = ReturnType<Mesh["status"]>;

interface Options {
  readonly program: string;
  /** Gets the origin of each app that starts. */
  readonly origins: Map<string, string>;
  /** The row's own hook: the kit's cleanup would also end the row that runs beside it. */
  readonly onTestFinished: TestContext["onTestFinished"];
}

export function processMachines(row: Row, { program, origins, onTestFinished }: Options): Machines {
  const running = new Map<string, { child: ChildProcess; link: TcpLink; port: number }>();
  const links = new Map<string, TcpLink>();
  onTestFinished(() => links.forEach((link) => link.close()));
  const folder = mkdtempSync(join(tmpdir(), "session-mesh-scenario-"));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  let aheadMs = 0;

  async function untilAll(what: string, condition: (each: Status, all: Status[]) => boolean) {
    const statusOf = (node: string) => new Browser().json<Status>(`${origins.get(node)}/status`);
    await until(what, async () => {
      const all = await Promise.all([...running.keys()].map(statusOf));
      return all.every((each) => condition(each, all));
    });
  }

  async function end(node: string, signal: NodeJS.Signals): Promise<number | null> {
    const { child, link } = running.get(node)!;
    running.delete(node);
    const code = await stopChild(child, signal);
    link.portBehind = undefined;
    return code;
  }

  return {
    async start(node) {
      const link = links.get(node) ?? (await TcpLink.open());
      links.set(node, link);
      const seeds = [...running.values()].map((peer) => peer.link.address);
      const settings: Settings = {
        mesh: { node, advertise: link.address, seeds, idleMs: IDLE_MS, limits: LIMITS },
        dataDir: row.hasStorage ? join(folder, node) : undefined,
        aheadMs,
      };
      const child = startChild(program, settings);
      onTestFinished(async () => void (await stopChild(child)));
      const [port, appPort] = await nextMessage<[number, number]>(child);
      link.portBehind = port;
      running.set(node, { child, link, port });
      origins.set(node, `http://127.0.0.1:${appPort}`);
    },
    stop: async (node) => (await end(node, "SIGTERM")) === 0,
    crash: async (nodes) => void (await Promise.all(nodes.map((node) => end(node, "SIGKILL")))),
    async partition() {
      for (const link of links.values()) {
        link.portBehind = undefined;
        link.reset();
      }
      await untilAll("no node has a peer", (each) => peerCount(each) === 0);
    },
    async converge() {
      for (const { link, port } of running.values()) link.portBehind = port;
      await untilAll("all nodes are linked and hold the same sessions", (each, all) => {
        const hasJoined = each.filling.isFilled && peerCount(each) === all.length - 1;
        return hasJoined && each.fingerprint === all[0]?.fingerprint;
      });
    },
    async wait(ms) {
      aheadMs += ms;
      for (const { child } of running.values()) {
        child.send(aheadMs);
        await nextMessage(child);
      }
      await untilAll("the nodes agree on the date", (each) => Math.abs(each.clockOffsetMs) < 1_000);
    },
  };
}

function peerCount({ members }: Status): number {
  return members.filter(({ isLinked, state }) => isLinked && state === "alive").length;
}
