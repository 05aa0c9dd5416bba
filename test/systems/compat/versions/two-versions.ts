/** Nodes and Redis ports of this version and of the previous one. */
import { createMesh, type Event, type Mesh, type MeshOptions } from "session-mesh";
import { expect, vi } from "vitest";
import type { KeyspaceOptions } from "../../../../packages/sidecar/src/keyspace/keyspace.js";
import { DEFAULT_REDIS_SETTINGS } from "../../../../packages/sidecar/src/protocols/resp/redis-settings.js";
import { startNode, untilLinked } from "../../../kit/index.js";
import type { Version } from "./build-previous.js";

/** What proves membership, and signs cookies. */
export const SECRET = "a secret of this test that is long enough";

const SETTINGS: MeshOptions = {
  cluster: "shop",
  secret: SECRET,
  listen: { host: "127.0.0.1", port: 0 },
  log: () => {},
};

/** Starts a node of that version, until the test is over. */
export function startNodeOf(version: Version, options: MeshOptions): Promise<Mesh> {
  return startNode({ ...SETTINGS, ...options }, version.createMesh);
}

interface PortOptions extends KeyspaceOptions {
  readonly log?: (line: string) => void;
  readonly onFailure?: (failure: unknown) => void;
}

/** Opens a Redis port on a node of that version. The caller closes the server. */
export async function openRedisPort(version: Version, mesh: Mesh, options: PortOptions = {}) {
  const { log, onFailure = (failure) => expect.unreachable(String(failure)), ...keys } = options;
  const server = new version.RedisServer({
    settings: DEFAULT_REDIS_SETTINGS,
    table: version.createCommandTable(),
    keyspace: new version.Keyspace(mesh, keys),
    node: mesh.node,
    ...(log && { log }),
    onFailure,
  });
  return { server, port: await server.listen({ host: "127.0.0.1", port: 0 }) };
}

/** Two nodes of this version and one of the previous in one cluster. */
export interface TwoVersions {
  readonly first: Mesh;
  readonly second: Mesh;
  /** The one of the previous version. */
  readonly old: Mesh;
  /** What `show` tells of a node is the same on all, and no link or record was refused for it. */
  expectSame<Node>(nodes: readonly Node[], show: (node: Node) => Promise<unknown>): Promise<void>;
  close(): Promise<void>;
}

/** Opens them, and waits until all are linked. */
export async function openTwoVersions(previous: Version): Promise<TwoVersions> {
  const events: Event[] = [];
  const settings = (node: string, seeds: string[]): MeshOptions => ({
    ...SETTINGS,
    node,
    seeds,
    onEvent: (event) => void events.push(event),
  });
  const old = await previous.createMesh(settings("old", []));
  const first = await createMesh(settings("first", [old.address]));
  const second = await createMesh(settings("second", [old.address]));
  await untilLinked(first, second, old);
  return {
    first,
    second,
    old,
    expectSame: async (nodes, show) => {
      const [one, ...others] = nodes as [(typeof nodes)[number], ...typeof nodes];
      const wanted = await show(one);
      for (const other of others) {
        await vi.waitFor(async () => expect(await show(other)).toEqual(wanted), { interval: 5 });
      }
      const types = new Set(events.map(({ type }) => type));
      for (const type of ["frame-rejected", "update-refused", "link-closed"]) {
        expect(types).not.toContain(type);
      }
    },
    close: async () => {
      for (const mesh of [old, second, first]) await mesh.close({ drain: false });
    },
  };
}
