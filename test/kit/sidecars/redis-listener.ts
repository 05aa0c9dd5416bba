/** A Redis server over a node of its own, in this process. */
import {
  createMemoryNetwork,
  createMesh,
  type Mesh,
  type MeshOptions,
  type Transport,
} from "session-mesh";
import type { Clock } from "../../../packages/sidecar/src/keyspace/key-session.js";
import { Keyspace, type KeyspaceOptions } from "../../../packages/sidecar/src/keyspace/keyspace.js";
import {
  type Command,
  CommandTable,
} from "../../../packages/sidecar/src/protocols/resp/command.js";
import { createCommandTable } from "../../../packages/sidecar/src/protocols/resp/commands/table.js";
import {
  DEFAULT_REDIS_SETTINGS,
  type RedisSettings,
} from "../../../packages/sidecar/src/protocols/resp/redis-settings.js";
import type { Connection } from "../../../packages/sidecar/src/protocols/resp/connection.js";
import { RedisServer } from "../../../packages/sidecar/src/protocols/resp/server.js";
import { untilLinked } from "../nodes/links.js";

/** A Redis port with its node. */
export interface TestListener {
  readonly port: number;
  readonly server: RedisServer;
  readonly mesh: Mesh;
  readonly keyspace: Keyspace;
  /** What commands threw. */
  readonly failures: unknown[];
  close(): Promise<void>;
}

/** Opens a listener with these bounds; `extra` commands stand in its table, before all others. */
export async function openListener(
  settings: Partial<RedisSettings> = {},
  extra: readonly Command<Connection>[] = [],
): Promise<TestListener> {
  const mesh = await createMesh({ transport: createMemoryNetwork().transport("a"), node: "a" });
  return openListenerOn(mesh, { settings, extra });
}

/**
 * Opens the listeners of two linked nodes, which wait for acknowledgements even on a busy machine.
 */
export async function openLinkedListeners(
  network: { transport(name: string): Transport } = createMemoryNetwork(),
  options: MeshOptions = { ackDeadlineMs: 10_000 },
): Promise<[TestListener, TestListener]> {
  const open = async (node: string, seeds: string[]): Promise<TestListener> => {
    const transport = network.transport(node);
    return openListenerOn(await createMesh({ transport, node, seeds, ...options }));
  };
  const first = await open("a", []);
  const second = await open("b", [first.mesh.address]);
  await untilLinked(first.mesh, second.mesh);
  return [first, second];
}

interface ListenerOptions {
  readonly settings?: Partial<RedisSettings>;
  readonly extra?: readonly Command<Connection>[];
  readonly keys?: KeyspaceOptions;
  readonly clock?: Clock;
}

/** Opens a listener on a node; closing the listener closes the node. */
export async function openListenerOn(
  mesh: Mesh,
  { settings, extra = [], keys, clock }: ListenerOptions = {},
): Promise<TestListener> {
  const failures: unknown[] = [];
  const all = createCommandTable();
  const others = all.names.flatMap((name) => all.find(name) ?? []);
  const keyspace = new Keyspace(mesh, keys, clock);
  const server = new RedisServer({
    settings: { ...DEFAULT_REDIS_SETTINGS, ...settings },
    table: new CommandTable(others, extra),
    keyspace,
    node: mesh.node,
    onFailure: (failure) => failures.push(failure),
  });
  const port = await server.listen({ host: "127.0.0.1", port: 0 });
  return {
    port,
    server,
    mesh,
    keyspace,
    failures,
    close: async () => {
      await server.close(0);
      await mesh.close({ drain: false });
    },
  };
}
