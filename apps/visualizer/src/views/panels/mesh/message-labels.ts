/** Draws the messages about the shown session as labels that travel along their links. */
import type { Millis } from "@session-mesh/core";
import type { LinkViewModel, MessageViewModel, ViewModel } from "../../../model/view-model.js";
import { CONFIRMED, messagesAbout } from "../../../model/session-messages.js";
import { hasEndedSince } from "../../../sources/moment.js";
import type { Paper } from "../../parts/canvas.js";
import { between, type Point } from "../../parts/mesh-layout.js";

/** A real exchange takes milliseconds. Its labels travel one after the other, to be readable. */
const FLIGHT_MS: Millis = 1_000;

/** A label that would have to wait longer for its turn is left out. */
const WAIT_MS_MAX: Millis = 5_000;

/** A label starts and ends this far from a node's centre, in pixels. */
const NODE_MARGIN = 42;

/** Links cross in the middle, so a label that stands still is nearer to its sender. */
const STILL_AT = 0.3;

const HEIGHT = 20;

interface Scene {
  readonly viewModel: Pick<ViewModel, "nowMs" | "nodes" | "links">;
  readonly places: ReadonlyMap<string, Point>;
  readonly session: string;
  /** For reduced motion: each link shows its latest message, which does not move. */
  readonly isStill: boolean;
}

interface Label extends Point {
  readonly text: string;
  readonly width: number;
  /** The direction of the receiver. */
  readonly angle: number;
}

/** A label that would cover another is left out, confirmations first. */
export function drawLabels(paper: Paper, scene: Scene): void {
  paper.pen.font = "600 12px system-ui, sans-serif";
  paper.pen.textBaseline = "middle";
  const labels = scene.viewModel.links.flatMap((link) => labelOn(link, paper, scene) ?? []);
  labels.sort((a, b) => Number(a.text === CONFIRMED) - Number(b.text === CONFIRMED));
  const drawn: Label[] = [];
  for (const label of labels) {
    const covers = ({ x, y, width }: Label): boolean =>
      Math.abs(x - label.x) < (width + label.width) / 2 && Math.abs(y - label.y) < HEIGHT;
    if (drawn.some(covers)) continue;
    drawn.push(label);
    drawLabel(paper, label);
  }
}

function labelOn(link: LinkViewModel, { pen, size }: Paper, scene: Scene): Label | undefined {
  const { viewModel, places, session, isStill } = scene;
  const [a, b] = [places.get(link.a), places.get(link.b)];
  const messages = messagesAbout(link, session);
  const shown = isStill ? latestOn(link, messages) : flyingAt(messages, viewModel.nowMs);
  if (!a || !b || !shown) return undefined;
  const { label: text, isFromA, atMs } = shown.message;
  // The message arrived earlier, but its label would seem to cross a cut, or reach a dead process.
  if (link.isCut[isFromA ? 0 : 1]) return undefined;
  const [sender, receiver] = isFromA ? [link.a, link.b] : [link.b, link.a];
  if (hasEndedSince(viewModel, receiver, atMs)) return undefined;
  // Only a label that set out at once may outlive its sender.
  if (viewModel.nowMs - atMs >= FLIGHT_MS && hasEndedSince(viewModel, sender, atMs))
    return undefined;
  const [from, to] = isFromA ? [a, b] : [b, a];
  const width = pen.measureText(text).width + 30;
  const angle = Math.atan2(to.y - from.y, to.x - from.x);
  const clearance = NODE_MARGIN + (Math.abs(Math.cos(angle)) * (width - HEIGHT)) / 2;
  const margin = Math.min(0.5, clearance / (Math.hypot(b.x - a.x, b.y - a.y) || 1));
  const { x, y } = between(from, to, margin + shown.way * (1 - 2 * margin));
  const inside = Math.min(Math.max(x, width / 2 + 1), size.width - width / 2 - 1);
  return { text, width, angle, x: inside, y };
}

function latestOn(link: LinkViewModel, messages: readonly MessageViewModel[]) {
  if (!link.isOpen) return undefined;
  const message = messages.findLast(({ label }) => label !== CONFIRMED);
  return message && { message, way: STILL_AT };
}

/** The message whose turn it is, and how far it has got, from 0 to 1. */
function flyingAt(messages: readonly MessageViewModel[], nowMs: Millis) {
  let freeAtMs = -Infinity;
  for (const message of messages) {
    const startMs = Math.max(message.atMs, freeAtMs);
    if (startMs - message.atMs > WAIT_MS_MAX) continue;
    freeAtMs = startMs + FLIGHT_MS;
    if (nowMs >= startMs && nowMs < freeAtMs)
      return { message, way: (nowMs - startMs) / FLIGHT_MS };
  }
  return undefined;
}

/** A pill with an arrowhead that points at the receiver. */
function drawLabel({ pen, colour }: Paper, { text, x, y, width, angle }: Label): void {
  const isQuiet = text === CONFIRMED;
  pen.save();
  pen.translate(x - width / 2, y);
  pen.beginPath();
  pen.roundRect(0, -HEIGHT / 2, width, HEIGHT, HEIGHT / 2);
  pen.fillStyle = colour(isQuiet ? "panel" : "accent");
  pen.strokeStyle = colour("accent");
  pen.lineWidth = 1;
  pen.fill();
  pen.stroke();
  pen.fillStyle = colour(isQuiet ? "accent" : "on-accent");
  pen.fillText(text, 21, 1);
  pen.translate(11, 0);
  pen.rotate(angle);
  pen.fill(new Path2D("M6 0 -4 -4 -2 0 -4 4z"));
  pen.restore();
}
