/**
 * The visitor's cuts, which are on or off and apply to both directions. The simulated network
 * counts cuts instead, because several faults may cut the same path.
 */
import type { Network } from "@session-mesh/sim";

/** Cuts both directions. */
export function cutBetween(network: Network, a: string, b: string): void {
  if (!network.paths.isCut(a, b)) network.cut(a, b);
  if (!network.paths.isCut(b, a)) network.cut(b, a);
}

/** Removes all cuts in both directions. */
export function healBetween(network: Network, a: string, b: string): void {
  while (network.paths.isCut(a, b)) network.heal(a, b);
  while (network.paths.isCut(b, a)) network.heal(b, a);
}

/** Cuts the links between groups. A node in no group is isolated. */
export function part(
  network: Network,
  nodes: readonly string[],
  groups: readonly (readonly string[])[],
): void {
  for (const [i, a] of nodes.entries()) {
    for (const b of nodes.slice(i + 1)) {
      const areTogether = groups.some((group) => group.includes(a) && group.includes(b));
      if (areTogether) healBetween(network, a, b);
      else cutBetween(network, a, b);
    }
  }
}
