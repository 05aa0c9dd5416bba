/**
 * Sidecars without sockets, for tests: keyspaces over real meshes on a network in memory, and clients
 * that send them commands and read plain values.
 */
import type { Mesh, MeshOptions } from "session-mesh";
import type { CommandContext } from "../../protocols/resp/command.js";
import { Keyspace, type KeyspaceOptions } from "../keyspace.js";
import { type Client, clientOf } from "./client.suite.js";
import { CuttableNetwork, PATIENT, startNode, untilLinked } from "../../../../../test/kit/index.js";

export { type Client, ErrorReply } from "./client.suite.js";

/** What tests hold. */
export interface Rig {
  readonly meshes: readonly Mesh[];
  readonly keyspaces: readonly Keyspace[];
  /** A new connection to the sidecar of that number. */
  client(sidecar?: number, context?: Partial<CommandContext>): Client;
  /** Starts another sidecar, and returns a client for it before it has met any peer. */
  add(): Promise<Client>;
  /** Cuts all sidecars off from each other; resolves when they know. */
  cut(): Promise<void>;
  /** Holds back what one sidecar sends and receives, until `heal`. */
  stall(sidecar: number): void;
  /** Lets them meet again; resolves when they have. */
  heal(): Promise<void>;
}

let clientIds = 0;

/** Sidecars that know each other. */
export async function createRig(
  count: number,
  options: KeyspaceOptions & { readonly mesh?: MeshOptions } = {},
): Promise<Rig> {
  const network = new CuttableNetwork();
  const { mesh: meshOptions, ...keyspaceOptions } = options;
  const meshes: Mesh[] = [];
  const add = async (): Promise<Mesh> => {
    const node = `node-${meshes.length}`;
    const mesh = await startNode({
      node,
      transport: network.transport(node),
      seeds: meshes.map(({ address }) => address),
      secret: "s".repeat(32),
      idKey: "k".repeat(32),
      ackDeadlineMs: PATIENT.ackDeadlineMs,
      limits: { redialDelayMsMax: 100, auditIntervalMs: 300 },
      ...meshOptions,
    });
    meshes.push(mesh);
    return mesh;
  };
  for (let i = 0; i < count; i++) await add();
  await untilLinked(...meshes);
  const keyspaces = meshes.map((mesh) => new Keyspace(mesh, keyspaceOptions));
  return {
    add: async () => {
      const keyspace = new Keyspace(await add(), keyspaceOptions);
      return clientOf({ clientId: ++clientIds, db: 0, name: "", protocol: 2, keyspace });
    },
    cut: async () => {
      for (const { address } of meshes) network.cut([address]);
      for (const mesh of meshes) await untilLinked(mesh);
    },
    stall: (sidecar) => network.stall([meshes[sidecar]!.address]),
    heal: () => {
      network.heal();
      return untilLinked(...meshes);
    },
    meshes,
    keyspaces,
    client: (sidecar = 0, context = {}) => {
      const keyspace = keyspaces[sidecar] as Keyspace;
      return clientOf({
        clientId: ++clientIds,
        db: 0,
        name: "",
        protocol: 2,
        keyspace,
        ...context,
      });
    },
  };
}
