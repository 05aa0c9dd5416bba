/** Which nodes reach one another. */
import type { LinkViewModel, ViewModel } from "./view-model.js";

/** Whether a link is cut in either direction. */
export function isCutLink(link: LinkViewModel): boolean {
  return link.isCut[0] || link.isCut[1];
}

/**
 * Groups of nodes that are up and reach one another, directly or not. A paused node passes nothing
 * on: it belongs to one side that reaches it, and never joins two.
 */
export function sidesOf({ nodes, links }: Pick<ViewModel, "nodes" | "links">): string[][] {
  const sides = new Map<string, string[]>();
  for (const { name, state } of nodes.values()) if (state !== "down") sides.set(name, [name]);
  const isPaused = (name: string): boolean => nodes.get(name)?.state === "paused";
  const join = (mayJoin: (a: string[], b: string[], link: LinkViewModel) => boolean): void => {
    for (const link of links) {
      const [a, b] = [sides.get(link.a), sides.get(link.b)];
      if (isCutLink(link) || !a || !b || a === b || !mayJoin(a, b, link)) continue;
      a.push(...b);
      for (const name of b) sides.set(name, a);
    }
  };
  join((_a, _b, { a, b }) => !isPaused(a) && !isPaused(b));
  join(
    (a, b, link) =>
      isPaused(link.a) !== isPaused(link.b) && [a, b].some((side) => side.every(isPaused)),
  );
  join((a, b) => [...a, ...b].every(isPaused));
  return [...new Set(sides.values())];
}
