/** Starts nodes in processes of their own, so that a peer costs what a peer costs. */
import { until } from "@session-mesh/rig";
import { createMesh, type Mesh } from "session-mesh";
import { Child } from "./children.js";

const JOIN_DEADLINE_MS = 120_000;

/** A mesh in this process and its peers in others. */
export interface Nodes {
  readonly mesh: Mesh;
  /** Of all nodes, this process included. */
  readonly pids: readonly number[];
  /** Lets peers leave until there are `count` nodes. */
  shrinkTo(count: number): Promise<void>;
  stop(): Promise<void>;
}

/** A mesh of `count` nodes, one of them here. Without a secret, their traffic is not encrypted. */
export async function startNodes(count: number, secret?: string): Promise<Nodes> {
  const options = { listen: { host: "127.0.0.1", port: 0 }, ...(secret && { secret }) };
  const mesh = await createMesh({ ...options, node: "here", log: () => {} });
  const ofPeer = JSON.stringify({ ...options, seeds: [mesh.address] });
  const peers = Array.from({ length: count - 1 }, () => new Child("peer-node", [ofPeer]));
  const shrinkTo = async (left: number): Promise<void> => {
    await Promise.all(peers.splice(left - 1).map((peer) => peer.stop()));
  };
  await Promise.all(peers.map((peer) => peer.said()));
  const isJoined = (): boolean =>
    mesh.status().members.filter((member) => member.isLinked).length === count - 1;
  await until("all nodes are linked", isJoined, JOIN_DEADLINE_MS);
  return {
    mesh,
    get pids() {
      return [process.pid, ...peers.map(({ pid }) => pid)];
    },
    shrinkTo,
    stop: () => shrinkTo(1).then(async () => void (await mesh.close({ drain: false }))),
  };
}
