/** What the tests of "log out everywhere" share. */
import type { Mesh } from "session-mesh";
import type { TestNodeOptions } from "session-mesh/testing";
import { startCluster, stored } from "../../../kit/index.js";

/** Nodes that know where a session names its user, and wait for all peers. */
export const WITH_USERS: TestNodeOptions = { userAttribute: "user.id", acks: "all" };

/** A node that was not told about users, as before the option was set. */
export const UNAWARE = { userAttribute: undefined } as unknown as TestNodeOptions;

/** A session of a user who logs in now. */
export const login = (mesh: Mesh, id: unknown): Promise<string> => stored(mesh, { user: { id } });

/** A cluster whose nodes track users. A test reads only as many of `a`, `b` and `c` as it starts. */
export async function startWithUsers(count: number) {
  const cluster = await startCluster({ nodes: count, mesh: WITH_USERS });
  const [a, b, c] = cluster.nodes as [Mesh, Mesh, Mesh];
  return { cluster, nodes: cluster.nodes, a, b, c };
}
