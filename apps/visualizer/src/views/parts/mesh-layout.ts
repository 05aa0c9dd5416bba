/** Positions of nodes and links, and hit tests for clicks and drawn lines. */
import type { LinkViewModel } from "../../model/view-model.js";

/** A place on the page, in CSS pixels from the drawing's upper left corner. */
export interface Point {
  readonly x: number;
  readonly y: number;
}

/** The drawing's size, in CSS pixels. */
export interface Size {
  readonly width: number;
  readonly height: number;
}

/** Room for a node's circle and its state at the drawing's edge. */
const MARGIN = 46;
/** A wider ring than this looks like two rows. */
const ASPECT_MAX = 1.8;
/** How far a hint goes beyond the links that it crosses. */
const HINT_MORE = 34;
/** The largest fraction of the distance to a neighbour. More would cover it. */
const HINT_MORE_PART = 0.15;
/** Where the hint crosses the links to the node's neighbours, as a fraction of their length. */
const HINT_AT = 0.4;
/** The maximum distance of a click from a link: about a finger's width. */
const REACH = 14;

/**
 * Places nodes on a ring. The first two are neighbours in the upper half, left and right, as their
 * sessions are on the page. `top` pixels stay free.
 */
export function ringOf(names: readonly string[], size: Size, top = 0): Map<string, Point> {
  const [width, height] = [size.width, size.height - top];
  const step = (2 * Math.PI) / Math.max(1, names.length);
  const ring = names.map((_, index) => {
    const angle = -Math.PI / 2 - step / 2 + index * step;
    return { x: Math.cos(angle), y: Math.sin(angle) };
  });
  const [fromX, toX] = spanOf(ring.map(({ x }) => x));
  const [fromY, toY] = spanOf(ring.map(({ y }) => y));
  // Few nodes leave much of the ring's box empty: their own box fills the drawing.
  const scaleY = Math.max(1, height - 2 * MARGIN) / Math.max(1, toY - fromY);
  const scaleX = Math.max(1, width - 2 * MARGIN) / Math.max(1, toX - fromX);
  const wide = Math.min(scaleX, scaleY * ASPECT_MAX);
  return new Map(
    names.map((name, index) => {
      const { x, y } = ring[index] as Point;
      return [
        name,
        {
          x: width / 2 + (x - (fromX + toX) / 2) * wide,
          y: top + height / 2 + (y - (fromY + toY) / 2) * Math.min(scaleY, scaleX * ASPECT_MAX),
        },
      ];
    }),
  );
}

/** The link near a click at `point`, if there is one. */
export function linkAt(
  point: Point,
  links: readonly LinkViewModel[],
  places: ReadonlyMap<string, Point>,
): LinkViewModel | undefined {
  let nearest: LinkViewModel | undefined;
  let reach = REACH;
  for (const link of links) {
    const [a, b] = [places.get(link.a), places.get(link.b)];
    if (!a || !b) continue;
    const distance = distanceTo(point, a, b);
    if (distance < reach) [nearest, reach] = [link, distance];
  }
  return nearest;
}

/** The links that a line from `from` to `to` crosses. */
export function linksAcross(
  [from, to]: readonly [Point, Point],
  links: readonly LinkViewModel[],
  places: ReadonlyMap<string, Point>,
): LinkViewModel[] {
  return links.filter((link) => {
    const [a, b] = [places.get(link.a), places.get(link.b)];
    return a && b && side(from, to, a) !== side(from, to, b) && side(a, b, from) !== side(a, b, to);
  });
}

/**
 * A line that parts one node from all others, as a hint where to cut; it begins where there is room. A
 * ring is convex, so a line through both links to its neighbours crosses all its links, and no others.
 */
export function lineAround(
  name: string,
  places: ReadonlyMap<string, Point>,
): readonly [Point, Point] | undefined {
  const ring = [...places.values()];
  const index = [...places.keys()].indexOf(name);
  const [node, before, after] = [ring[index], ring.at(index - 1), ring[(index + 1) % ring.length]];
  if (!node || !before || !after || ring.length < 2) return undefined;
  const [from, to] = [between(node, before, HINT_AT), between(node, after, HINT_AT)];
  // Two nodes have one link, which is crossed at a right angle.
  const along =
    ring.length === 2
      ? { x: before.y - node.y, y: node.x - before.x }
      : { x: to.x - from.x, y: to.y - from.y };
  const nearest = Math.min(lengthOf(node, before), lengthOf(node, after));
  const more = Math.min(HINT_MORE, nearest * HINT_MORE_PART) / (Math.hypot(along.x, along.y) || 1);
  const ends = [
    { x: from.x - along.x * more, y: from.y - along.y * more },
    { x: to.x + along.x * more, y: to.y + along.y * more },
  ] as const;
  return lengthOf(ends[0], before) > lengthOf(ends[1], after) ? ends : [ends[1], ends[0]];
}

function lengthOf(a: Point, b: Point): number {
  return Math.hypot(a.x - b.x, a.y - b.y);
}

function spanOf(values: readonly number[]): readonly [number, number] {
  return [Math.min(...values), Math.max(...values)];
}

/** Which side of the line through `a` and `b` a point lies on. */
function side(a: Point, b: Point, point: Point): boolean {
  return (b.x - a.x) * (point.y - a.y) - (b.y - a.y) * (point.x - a.x) > 0;
}

/** The distance of a point from the segment between `a` and `b`, without its ends. */
function distanceTo(point: Point, a: Point, b: Point): number {
  const [x, y] = [b.x - a.x, b.y - a.y];
  const along = ((point.x - a.x) * x + (point.y - a.y) * y) / (x * x + y * y || 1);
  const kept = Math.min(0.88, Math.max(0.12, along));
  return Math.hypot(point.x - a.x - kept * x, point.y - a.y - kept * y);
}

/** The point at a share of the way from `a` to `b`. */
export function between(a: Point, b: Point, way: number): Point {
  return { x: a.x + (b.x - a.x) * way, y: a.y + (b.y - a.y) * way };
}
