/**
 * Draws the mesh on a canvas: links, what passes over them, cuts, and the line that the visitor draws.
 */
import { isInTransit, type LinkViewModel, type ViewModel } from "../../../model/view-model.js";
import type { Paper, Pen } from "../../parts/canvas.js";
import { between, type Point } from "../../parts/mesh-layout.js";
import { drawLabels } from "./message-labels.js";

/** How long a frame's dot is on its way, in the source's time. */
const FLIGHT_MS = 600;
/** The position of the gap in a cut link. It is off centre, because links cross in the middle. */
const CUT_AT = 0.38;
/** Limits the dots to keep a large mesh readable. They are divided among the links. */
const DOTS_MAX = 200;

/** Traffic is faint, so that the labelled messages stand out. */
const TRAFFIC_OPACITY = 0.3;

/** With more links than this, lines are drawn thinner. */
const LINKS_BOLD_MAX = 50;

/** What is drawn. */
export interface MeshScene {
  readonly viewModel: Pick<ViewModel, "nowMs" | "nodes" | "links">;
  readonly places: ReadonlyMap<string, Point>;
  readonly hovered: LinkViewModel | undefined;
  /** The line that the visitor draws to cut. */
  readonly knife: readonly [Point, Point] | undefined;
  /** A suggested line for a cut. */
  readonly hint: readonly [Point, Point] | undefined;
}

/**
 * Links are cached, and redrawn only when they change. Without a GPU, 200 lines in each frame would
 * take a fifth of the page's time.
 */
export class MeshDrawing {
  readonly #sheet = new OffscreenCanvas(1, 1);
  readonly #reducedMotion = matchMedia("(prefers-reduced-motion: reduce)");
  #links: ImageBitmap | undefined;
  /** What is on {@link #links}. */
  #drawn = "";

  draw(paper: Paper, scene: MeshScene): void {
    const { pen, size, colour } = paper;
    if (size.width < 1 || size.height < 1) return;
    pen.drawImage(this.#linksOf(paper, scene), 0, 0, size.width, size.height);
    pen.fillStyle = colour("traffic");
    const isStill = this.#reducedMotion.matches;
    pen.globalAlpha = TRAFFIC_OPACITY;
    if (!isStill) for (const link of scene.viewModel.links) drawTraffic(pen, link, scene);
    pen.globalAlpha = 1;
    pen.lineCap = "round";
    pen.strokeStyle = colour("accent");
    if (scene.hint && !scene.knife) drawDashed(pen, scene.hint, 2);
    if (scene.knife) drawDashed(pen, scene.knife, 3);
  }

  /** The labels have a canvas of their own, above the arrows and the buttons. */
  drawLabels(
    paper: Paper,
    scene: Pick<MeshScene, "viewModel" | "places"> & { session: string },
  ): void {
    drawLabels(paper, { ...scene, isStill: this.#reducedMotion.matches });
  }

  #linksOf(paper: Paper, scene: MeshScene): ImageBitmap {
    const { canvas } = paper.pen;
    const places = [...scene.places.values()].map(({ x, y }) => `${x} ${y}`);
    const looks = scene.viewModel.links.map((link) =>
      Object.values(lookOf(link, scene)).map(Number).join(""),
    );
    const drawn = [paper.theme, canvas.width, canvas.height, ...places, ...looks].join();
    if (this.#links && drawn === this.#drawn) return this.#links;
    this.#drawn = drawn;
    this.#links?.close();
    this.#sheet.width = canvas.width;
    this.#sheet.height = canvas.height;
    const pen = this.#sheet.getContext("2d") as OffscreenCanvasRenderingContext2D;
    pen.setTransform(paper.pen.getTransform());
    pen.lineCap = "round";
    for (const link of scene.viewModel.links) drawLink(pen, paper.colour, { link, scene });
    this.#links = this.#sheet.transferToImageBitmap();
    return this.#links;
  }
}

/** The state that decides how a link is drawn. */
function lookOf(link: LinkViewModel, { hovered, viewModel }: MeshScene) {
  const isUp = (name: string): boolean => {
    const node = viewModel.nodes.get(name);
    return !node || (node.state !== "down" && !isInTransit(node));
  };
  return {
    isHovered: link === hovered,
    // Links of nodes that start, stop or are away are faint and dashed.
    isUp: isUp(link.a) && isUp(link.b),
    isCut: link.isCut[0] || link.isCut[1],
  };
}

function drawLink(
  pen: Pen,
  colour: Paper["colour"],
  { link, scene }: { readonly link: LinkViewModel; readonly scene: MeshScene },
): void {
  const [a, b] = [scene.places.get(link.a), scene.places.get(link.b)];
  if (!a || !b) return;
  const { isHovered, isUp, isCut } = lookOf(link, scene);
  pen.lineWidth = isHovered ? 4 : scene.viewModel.links.length > LINKS_BOLD_MAX ? 0.6 : 2;
  pen.strokeStyle = isHovered ? colour("accent") : colour(isUp ? "line-strong" : "line");
  if (isCut) drawCut(pen, [a, b], colour("accent"));
  else {
    pen.setLineDash(isUp ? [] : [6, 6]);
    drawLine(pen, a, b);
    pen.setLineDash([]);
  }
}

/** Draws the frames on a link. A burst is drawn as its first frame. */
function drawTraffic(pen: Pen, link: LinkViewModel, { viewModel, places }: MeshScene): void {
  const [a, b] = [places.get(link.a), places.get(link.b)];
  if (!a || !b) return;
  const { nowMs, links } = viewModel;
  const apartMs = (FLIGHT_MS * links.length) / DOTS_MAX;
  let drawnAtMs = -Infinity;
  for (const frame of link.frames) {
    if (Math.floor(frame.atMs / apartMs) === Math.floor(drawnAtMs / apartMs)) continue;
    drawnAtMs = frame.atMs;
    const way = (nowMs - frame.atMs) / FLIGHT_MS;
    if (way < 0 || way > 1) continue;
    const isBlocked = link.isCut[frame.isFromA ? 0 : 1];
    if (isBlocked && way > (frame.isFromA ? CUT_AT : 1 - CUT_AT)) continue;
    const at = between(a, b, frame.isFromA ? way : 1 - way);
    pen.beginPath();
    pen.arc(at.x, at.y, Math.min(5, 1.8 + Math.log10(1 + frame.bytes) * 0.6), 0, 2 * Math.PI);
    pen.fill();
  }
}

/** A link whose middle is missing, with the cut's two strokes at the gap. */
function drawCut(pen: Pen, [a, b]: readonly [Point, Point], accent: string): void {
  pen.setLineDash([2, 7]);
  drawLine(pen, a, between(a, b, CUT_AT - 0.05));
  drawLine(pen, between(a, b, CUT_AT + 0.05), b);
  pen.setLineDash([]);
  pen.strokeStyle = accent;
  pen.lineWidth = 2.5;
  const length = Math.hypot(b.x - a.x, b.y - a.y) || 1;
  // Two slanted strokes across the link, like a broken wire.
  const lean = { x: (-(b.y - a.y) / length) * 8, y: ((b.x - a.x) / length) * 8 };
  for (const way of [-1, 1]) {
    const at = between(a, b, CUT_AT + (4 * way) / length);
    drawLine(pen, { x: at.x - lean.x, y: at.y - lean.y }, { x: at.x + lean.x, y: at.y + lean.y });
  }
}

function drawDashed(pen: Pen, [from, to]: readonly [Point, Point], width: number): void {
  pen.lineWidth = width;
  pen.setLineDash([1, 8]);
  drawLine(pen, from, to);
  pen.setLineDash([]);
}

function drawLine(pen: Pen, from: Point, to: Point): void {
  pen.beginPath();
  pen.moveTo(from.x, from.y);
  pen.lineTo(to.x, to.y);
  pen.stroke();
}
