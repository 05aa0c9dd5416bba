/** The interactive mesh. A click or a drawn line cuts links, and each node is a button with a menu. */
import { useMemo, useRef, useState } from "preact/hooks";
import { failurePlace } from "../../../model/failure-place.js";
import {
  isInTransit,
  type LinkViewModel,
  type NodeViewModel,
  type ViewModel,
} from "../../../model/view-model.js";
import type { Player } from "../../../player.js";
import { Canvas, type Paper } from "../../parts/canvas.js";
import { colouredSides, nodeColours } from "../../parts/colours.js";
import { isCutLink } from "../../../model/sides.js";
import { MeshDrawing } from "./mesh-drawing.js";
import {
  lineAround,
  linkAt,
  linksAcross,
  type Point,
  ringOf,
  type Size,
} from "../../parts/mesh-layout.js";
import { NodeClock } from "../../parts/node-clock.js";
import { NodeMenu } from "./node-menu.js";
import { PATH_HEIGHT, RequestPath, type UsersRequest } from "./request-path.js";
import { shortName } from "../../parts/short-name.js";

/** A line shorter than this is a click. */
const DRAG_MIN = 8;

/** Nodes with less width each are drawn small. */
const NODE_ROOM = 70;

/** The button stands this far above its line's end, clear of the labels, but inside the drawing. */
const CUT_HERE_RISE = 14;
const CUT_HERE_Y_MIN = 14;

/** Longer names stand below their disc. */
const DISC_NAME_MAX = 5;

/** Draws a user and a load balancer above the nodes, and this request between them. */
export interface Path {
  readonly request: UsersRequest | undefined;
}

interface Properties {
  readonly player: Player;
  /** A node to invite the visitor to cut off. */
  readonly inviteAround: string | undefined;
  readonly path: Path | undefined;
  /** The session whose messages are labelled. */
  readonly session: string;
}

/** Nodes have the colour of their side. */
export function Mesh({ player, inviteAround, path, session }: Properties): preact.JSX.Element {
  const { viewModel } = player;
  const [size, setSize] = useState<Size>({ width: 0, height: 0 });
  const [chosen, choose] = useState<string>();
  const drawing = useMemo(() => new MeshDrawing(), []);
  const names = [...viewModel.nodes.keys()];
  const top = path ? PATH_HEIGHT : 0;
  const places = useMemo(
    () => ringOf(names, size, top),
    [names.join(" "), size.width, size.height, top],
  );
  const knife = useKnife(player, places, () => choose(undefined));
  const canCut = player.source.actions.has("cut");
  const hint = canCut && inviteAround ? lineAround(inviteAround, places) : undefined;
  const colours = nodeColours(colouredSides(viewModel, player.theme));
  const node = viewModel.nodes.get(chosen ?? "");
  const cutAtHint = () => hint && cutAll(player, linksAcross(hint, viewModel.links, places));
  const draw = (paper: Paper): void =>
    drawing.draw(paper, {
      viewModel: player.viewModel,
      places,
      hovered: knife.hovered(),
      knife: knife.line(),
      hint,
    });
  const drawLabels = (paper: Paper): void =>
    drawing.drawLabels(paper, { viewModel: player.viewModel, places, session });

  return (
    <div
      class="mesh"
      data-many={viewModel.nodes.size * NODE_ROOM > size.width}
      {...(canCut ? knife.handlers : {})}
      data-cuts={canCut}
      data-long={names.some((name) => name.length > DISC_NAME_MAX)}
    >
      <Canvas player={player} onSize={setSize} draw={draw} />
      {path && size.width > 0 && <RequestPath request={path.request} places={places} size={size} />}
      {size.width > 0 &&
        [...viewModel.nodes.values()].map((each) => (
          <NodeButton
            key={each.name}
            player={player}
            node={each}
            place={places.get(each.name) ?? { x: 0, y: 0 }}
            colour={colours.get(each.name)}
            isChosen={each.name === chosen}
            choose={() => choose(each.name === chosen ? undefined : each.name)}
          />
        ))}
      {hint && size.width > 0 && (
        <CutHere
          at={{ ...hint[0], y: Math.max(CUT_HERE_Y_MIN, hint[0].y - CUT_HERE_RISE) }}
          cut={cutAtHint}
        />
      )}
      <Canvas player={player} draw={drawLabels} />
      {node && (
        <NodeMenu
          player={player}
          node={node}
          isLeft={(places.get(node.name)?.x ?? 0) > size.width / 2}
          close={() => choose(undefined)}
        />
      )}
    </div>
  );
}

/** The node on which a promise is broken, if any. */
function brokenIn({ violation }: ViewModel): string | undefined {
  return violation && failurePlace(violation).node;
}

function CutHere({ at, cut }: { readonly at: Point; readonly cut: () => void }) {
  return (
    <button
      type="button"
      class="cut-here"
      aria-label="Cut here"
      style={{ left: `${at.x}px`, top: `${at.y}px` }}
      onClick={cut}
    >
      ✂<span class="words"> Cut here</span>
    </button>
  );
}

function NodeButton(properties: {
  readonly player: Player;
  readonly node: NodeViewModel;
  readonly place: Point;
  readonly colour: string | undefined;
  readonly isChosen: boolean;
  readonly choose: () => void;
}): preact.JSX.Element {
  const { player, node, place, colour, isChosen, choose } = properties;
  const state = stateOf(node, player);
  const isLong = node.name.length > DISC_NAME_MAX;
  const said = node.name === player.source.ownNode ? "this tab" : state;
  return (
    <button
      type="button"
      class="node"
      title={node.name}
      data-state={node.state}
      data-unknown={node.isUnknown}
      data-transit={isInTransit(node)}
      data-holds={colour !== undefined}
      data-broken={node.name === brokenIn(player.viewModel)}
      aria-expanded={isChosen}
      aria-label={`${node.name}, ${state}`}
      style={{ left: `${place.x}px`, top: `${place.y}px`, "--copy": colour ?? "transparent" }}
      onPointerDown={(event) => event.stopPropagation()}
      onClick={choose}
    >
      <span class="node-disc" />
      {!isLong && <span class="node-name">{node.name}</span>}
      <span class="node-label">
        {isLong && <span class="node-host">{shortName(node.name, player.viewModel.nodes)}</span>}
        {player.hasWrongClock && <NodeClock player={player} node={node.name} />}
        {said !== "running" && <span class="node-state">{said}</span>}
      </span>
    </button>
  );
}

function stateOf(node: NodeViewModel, player: Player): string {
  if (node.isUnknown && node.state === "down") return "unknown";
  if (node.state === "draining") return "stopping";
  if (node.state === "running" && node.deployWaitsFor) return "waits to deploy";
  if (isInTransit(node)) return "starting";
  if (node.state === "running" && node.isSilent) return "no answer";
  if (node.state === "running") return unreachedBy(node, player) ?? "running";
  // Only a simulation knows that a silent node does not run.
  if (node.state !== "down" || player.source.kind !== "live") return node.state;
  return node.hasLeft ? "shut down" : "out of reach";
}

/** The running nodes that this node suspects or considers down, in words. */
function unreachedBy({ name }: NodeViewModel, player: Player): string | undefined {
  const { viewModel } = player;
  const connecting = player.isPast ? undefined : player.live?.health.connecting;
  if (connecting?.has(name)) return "connecting";
  const unreached = [...viewModel.nodes.values()].filter((other) => {
    if (connecting?.has(other.name)) return false;
    const seen = other.seenBy.get(name);
    return other.name !== name && other.state !== "down" && (seen === "suspect" || seen === "down");
  });
  const [first] = unreached;
  if (!first) return undefined;
  if (unreached.length > 1) return `cannot reach ${unreached.length} nodes`;
  return `cannot reach ${first.name.length > DISC_NAME_MAX ? "1 node" : first.name}`;
}

function cutAll(player: Player, links: readonly LinkViewModel[]): void {
  const whole = links.filter((link) => !isCutLink(link));
  player.act(...whole.map(({ a, b }) => ({ do: "cut", a, b }) as const));
}

/**
 * Pointer, mouse or finger: a click on a link cuts or heals it, a line cuts all that it crosses.
 */
function useKnife(player: Player, places: ReadonlyMap<string, Point>, begin: () => void) {
  const state = useRef<{ from?: Point; to?: Point; hovered?: LinkViewModel | undefined }>({});
  const isLine = (): boolean => {
    const { from, to } = state.current;
    return !!from && !!to && Math.hypot(to.x - from.x, to.y - from.y) > DRAG_MIN;
  };
  const line = (): readonly [Point, Point] | undefined => {
    const { from, to } = state.current;
    return isLine() && from && to ? [from, to] : undefined;
  };
  const at = (event: PointerEvent): Point => {
    const box = (event.currentTarget as HTMLElement).getBoundingClientRect();
    return { x: event.clientX - box.left, y: event.clientY - box.top };
  };
  const handlers = {
    onPointerDown(event: PointerEvent) {
      if ((event.target as HTMLElement).closest("button, .menu")) return;
      (event.currentTarget as HTMLElement).setPointerCapture(event.pointerId);
      begin();
      state.current = { from: at(event) };
    },
    onPointerMove(event: PointerEvent) {
      const point = at(event);
      if (state.current.from) state.current.to = point;
      const hovered = linkAt(point, player.viewModel.links, places);
      state.current.hovered = isLine() ? undefined : hovered;
      (event.currentTarget as HTMLElement).dataset["over"] = String(!!hovered);
      player.redraw();
    },
    onPointerUp(event: PointerEvent) {
      const drawn = line();
      const clicked = state.current.from && linkAt(at(event), player.viewModel.links, places);
      state.current = {};
      if (drawn) cutAll(player, linksAcross(drawn, player.viewModel.links, places));
      else if (clicked) {
        const action = isCutLink(clicked) ? "mend" : "cut";
        player.act({ do: action, a: clicked.a, b: clicked.b });
      }
      player.redraw();
    },
    onPointerCancel() {
      state.current = {};
      player.redraw();
    },
    onPointerLeave() {
      state.current.hovered = undefined;
      player.redraw();
    },
  };
  return { handlers, line, hovered: () => state.current.hovered };
}
