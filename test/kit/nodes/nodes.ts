/** Nodes in the test's own process. They close when the test is over. */
import { createServer } from "node:http";
import { listenOnLoopback, TcpLink } from "@session-mesh/rig";
import type { Event, Mesh, MeshOptions } from "session-mesh";
import { createMeshAfter } from "session-mesh/internal";
import { createTestCluster } from "session-mesh/testing";
import { vi } from "vitest";
import { closedLater, whenOver } from "../cleanup.js";
import { untilJoined } from "./links.js";

/** A stalled node is not suspected, and a write waits for its acknowledgement, as long as a test lasts. */
export const PATIENT = { ackDeadlineMs: 60_000, limits: { suspectFloorMs: 60_000 } };

/** Starts nodes in memory, with a network to cut and a clock to move. */
export const startCluster: typeof createTestCluster = async (options) =>
  closedLater(await createTestCluster(options));

/**
 * For `beforeEach`, where milliseconds decide: only the cluster's clock moves the date. Otherwise a
 * node's time lags by as long as its peer's heartbeat took, so a later write can count as earlier.
 */
export function stopDate(): () => void {
  vi.useFakeTimers({ toFake: ["Date", "performance"], now: Date.UTC(2026, 10, 23, 8) });
  return () => void vi.useRealTimers();
}

/** Starts a node on a real socket and the real clock. Its log is dropped unless `log` is set. */
export async function startNode(
  options: MeshOptions = {},
  // `createMesh` would wait for the first link, and tests watch that moment too.
  create = (all: MeshOptions): Promise<Mesh> => createMeshAfter(undefined, all),
): Promise<Mesh> {
  const mesh = await create({ log: () => {}, ...options });
  whenOver(() => mesh.close({ drain: false }));
  return mesh;
}

/** Starts such nodes, and waits until they have joined each other. */
export async function startNodes(
  count: number,
  options: MeshOptions | ((index: number) => MeshOptions | Promise<MeshOptions>) = {},
): Promise<Mesh[]> {
  const nodes: Mesh[] = [];
  while (nodes.length < count) {
    const own = typeof options === "function" ? await options(nodes.length) : options;
    nodes.push(await startNode({ seeds: nodes.map(({ address }) => address), ...own }));
  }
  await untilJoined(...nodes);
  return nodes;
}

/** Opens a TCP link for this test. */
export async function openLink(portBehind?: number): Promise<TcpLink> {
  return closedLater(await TcpLink.open(portBehind));
}

/** Starts a node that others dial only through a TCP link. */
export async function startBehindLink(
  options: MeshOptions = {},
): Promise<{ mesh: Mesh; link: TcpLink }> {
  const server = createServer();
  const link = await openLink(await listenOnLoopback(server));
  whenOver(() => server.close());
  return {
    link,
    mesh: await startNode({ ...options, listen: { server }, advertise: link.address }),
  };
}

/** A list that fills with the events of a node from now on. */
export function recordEvents(mesh: Mesh): Event[] {
  const events: Event[] = [];
  mesh.on("event", (event) => events.push(event));
  return events;
}
