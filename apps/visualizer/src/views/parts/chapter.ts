/** Suggests the visitor's next step: cut, write on both sides, heal. */
import type { LinkPicture, Picture, SessionPicture } from "../../model/picture.js";

/** The visitor's progress. */
export type Chapter = "whole" | "leaky" | "parted" | "one-sided" | "diverged" | "healing" | "one";

/** The chapter for a session at this moment, given the previous one. */
export function chapterOf(
  picture: Picture,
  session: SessionPicture | undefined,
  before: Chapter,
): Chapter {
  const isCut = picture.links.some(isCutLink);
  const isDiverged = session?.isDiverged ?? false;
  if (!isCut) {
    if (isDiverged && before !== "whole" && before !== "one") return "healing";
    return before === "whole" || before === "leaky" || before === "parted" ? "whole" : "one";
  }
  if (session?.isDiverged) return isOneSided(picture, session) ? "one-sided" : "diverged";
  return sidesOf(picture).length > 1 ? "parted" : "leaky";
}

/** Whether only one side of a partition has written to a session since it began. */
function isOneSided(picture: Picture, { writes }: SessionPicture): boolean {
  const began = picture.marks.findLast(({ text }) => text.startsWith("parted: "));
  const latest = writes.filter(({ atMs }) => atMs >= (began?.atMs ?? 0));
  const sides = sidesOf(picture);
  return sides.filter((side) => latest.some(({ node }) => side.includes(node))).length < 2;
}

/** Whether a link is cut in either direction. */
export function isCutLink(link: LinkPicture): boolean {
  return link.isCut[0] || link.isCut[1];
}

/** Whether a node is cut off from every other one that runs. */
export function isApart({ nodes, links }: Picture, node: string): boolean {
  const others = [...nodes.values()].filter(({ name, state }) => name !== node && state !== "down");
  const isCutFrom = (other: string): boolean =>
    links.some((link) => isCutLink(link) && isBetween(link, node, other));
  return others.length > 0 && others.every(({ name }) => isCutFrom(name));
}

function isBetween({ a, b }: LinkPicture, one: string, other: string): boolean {
  return (a === one && b === other) || (a === other && b === one);
}

/** Groups of running nodes that reach one another, directly or not. */
export function sidesOf({ nodes, links }: Picture): string[][] {
  const sides = new Map<string, string[]>();
  for (const { name, state } of nodes.values()) if (state !== "down") sides.set(name, [name]);
  for (const link of links) {
    const [a, b] = [sides.get(link.a), sides.get(link.b)];
    if (isCutLink(link) || !a || !b || a === b) continue;
    a.push(...b);
    for (const name of b) sides.set(name, a);
  }
  return [...new Set(sides.values())];
}
