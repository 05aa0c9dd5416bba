/** Which nodes are linked. */
import { until } from "@session-mesh/rig";
import type { Mesh } from "session-mesh";

type Node = Pick<Mesh, "node" | "status">;

/** The names of the members that a node has a link to, sorted. */
export function peersOf(node: Node): string[] {
  const linked = node.status().members.filter(({ isLinked }) => isLinked);
  return linked.map((member) => member.node).sort();
}

/** Waits until each of these nodes is linked to the others, and to no more. */
export async function untilLinked(...nodes: readonly Node[]): Promise<void> {
  const names = nodes.map(({ node }) => node).sort();
  await until(`${names.join(", ")} are linked to each other only`, () =>
    nodes.every((each) => [each.node, ...peersOf(each)].sort().join() === names.join()),
  );
}

/** The same, and until each has loaded the sessions of the others and can prove a session absent. */
export async function untilJoined(...nodes: readonly Node[]): Promise<void> {
  await untilLinked(...nodes);
  for (const each of nodes) {
    await until(`${each.node} has joined`, () => {
      const { filling, members } = each.status();
      return filling.isFilled && members.every((peer) => !peer.isLinked || peer.state === "alive");
    });
  }
}
