/** Every MeshStore does what express-session asks of a store; so does the store it comes with. */
import session from "express-session";
import { MeshStore, type MeshStoreOptions } from "session-mesh/express-session";
import { startCluster, startNode } from "../../../kit/index.js";
import { type FullStore, storeContract } from "./store.suite.js";

async function storeWithPeer(options: MeshStoreOptions): Promise<FullStore> {
  const { nodes } = await startCluster();
  return new MeshStore(nodes[1], options);
}

storeContract("express-session's MemoryStore", async () => new session.MemoryStore());
storeContract("MeshStore alone", async () => new MeshStore(await startNode()));
storeContract("MeshStore with a peer", () => storeWithPeer({}));
storeContract("MeshStore with fresh reads", () => storeWithPeer({ freshReads: true, acks: "all" }));
