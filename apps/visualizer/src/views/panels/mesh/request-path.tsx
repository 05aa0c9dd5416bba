/** A user's latest request: its path over the mesh's drawing, its steps in words, and the next one. */
import { useMemo } from "preact/hooks";
import type { Idea } from "../../../first-visit.js";
import { isInTransit, type SessionViewModel } from "../../../model/view-model.js";
import { ANSWERED_MS, type Request, requestOf } from "../../../model/request.js";
import type { Player } from "../../../player.js";
import { hasEndedSince, holdersOf } from "../../../sources/moment.js";
import type { Action } from "../../../sources/source.js";
import "../../../style/request-path.css";
import type { Point, Size } from "../../parts/mesh-layout.js";

/** The height above the nodes, for the user and the load balancer. */
export const PATH_HEIGHT = 64;

/** Arrows end this far from the centre of a node. */
const NODE_RADIUS = 34;

/** Where the number of an arrow between nodes stands: clear of a label that stands still. */
const BADGE_AT = 0.72;

const PAGES = ["/shop", "/cart", "/checkout"];

/** A request, and who made it. */
export interface UsersRequest extends Request {
  readonly user: string;
  /** Whether its server's process has ended since. */
  readonly hasEnded: boolean;
  /** The first server that received the change and still runs. */
  readonly holder: string | undefined;
}

/** The latest request of a simulated session. */
export function useRequest(
  player: Player,
  session: SessionViewModel | undefined,
): UsersRequest | undefined {
  const write = player.source.kind === "simulated" ? session?.writes.at(-1) : undefined;
  const untilMs = write && Math.min(player.viewModel.nowMs, write.atMs + ANSWERED_MS);
  const request = useMemo(
    () =>
      write && session && requestOf(session, (count, isWanted) => player.trail(count, isWanted)),
    [session?.id, write?.atMs, untilMs],
  );
  if (!request || !session) return undefined;
  const hasEnded = (node: string): boolean => hasEndedSince(player.viewModel, node, request.atMs);
  return {
    ...request,
    user: userOf(player, session),
    hasEnded: hasEnded(request.server),
    holder: request.copiedTo.find((node) => !hasEnded(node)),
  };
}

/** The name of a simulated session's user. */
export function userOf(player: Player, session: SessionViewModel): string {
  const [name = ""] = player.nameOf(session.id).split(" ");
  return name.charAt(0).toUpperCase() + name.slice(1);
}

/** The numbers are those of the drawing. */
export function RequestSteps({
  request,
}: {
  readonly request: UsersRequest | undefined;
}): preact.JSX.Element {
  return (
    <div class="request-steps">
      <h3>The latest request</h3>
      <ol>
        {stepsOf(request).map((step) => (
          <li key={step}>{step}</li>
        ))}
      </ol>
    </div>
  );
}

function stepsOf(request: UsersRequest | undefined): string[] {
  if (!request) {
    return [
      "The load balancer sends a request to any server.",
      "That server copies the change to the others.",
      "The response waits until one of them has confirmed.",
    ];
  }
  const { user, server, formerServer, copiedTo, answer, hasEnded } = request;
  const sent = `The load balancer sends ${user}'s request to ${server}`;
  const steps = [
    formerServer ? `${sent}; the one before went to ${formerServer}.` : `${sent}.`,
    `${server} ${copiedTo.length > 0 ? "copies" : "tries to copy"} the change to the others, and the response waits.`,
  ];
  if (!answer) return hasEnded ? [...steps, `${server} stops before it answers.`] : steps;
  if (!answer.isConfirmed) {
    return [...steps, `No other server confirms in time. ${user} is answered all the same.`];
  }
  return [
    ...steps,
    `Another server confirms after ${Math.round(answer.waitedMs)} ms. Only now is ${user} answered.`,
  ];
}

/** Lies over the mesh, whose nodes are at `places`. */
export function RequestPath(properties: {
  readonly request: UsersRequest | undefined;
  readonly places: ReadonlyMap<string, Point>;
  readonly size: Size;
}): preact.JSX.Element {
  const { request, places, size } = properties;
  const balancer = { x: size.width / 2, y: 28 };
  const user = { x: Math.max(24, balancer.x - 190), y: balancer.y };
  const [server, copy] = [request?.server, request?.holder].map((name) => places.get(name ?? ""));
  const [near, far] = [user.x + 22, balancer.x - 66];
  return (
    <svg class="request-path" role="img" aria-label="A user, a load balancer and the servers">
      <marker
        id="arrow"
        viewBox="0 0 8 8"
        refX="6"
        refY="4"
        markerWidth="4"
        markerHeight="4"
        orient="auto"
      >
        <path d="M0 0 8 4 0 8z" />
      </marker>
      <g class="person" transform={`translate(${user.x} ${user.y - 4})`}>
        <circle cy={-9} r={8} />
        <path d="M -14 20 v -5 a 14 14 0 0 1 28 0 v 5 z" />
      </g>
      <text x={user.x} y={user.y + 34}>
        {request?.user}
      </text>
      <rect class="box" x={balancer.x - 62} y={balancer.y - 18} width={124} height={36} rx={18} />
      <text x={balancer.x} y={balancer.y + 5}>
        load balancer
      </text>
      {request && server && (
        <g key={request.atMs} class="request">
          <path class="way" pathLength={1} d={`M ${near} ${user.y - 7} H ${far}`} />
          <Arrow from={{ ...balancer, y: balancer.y + 18 }} to={server} skip={2} number={1} />
          {copy && <Arrow from={server} to={copy} skip={NODE_RADIUS} number={2} />}
          {request.answer && (
            <g data-step={3}>
              <path class="way" pathLength={1} d={`M ${far} ${user.y + 8} H ${near}`} />
              <Step at={{ x: (near + far) / 2, y: user.y + 24 }} number={3} />
            </g>
          )}
        </g>
      )}
    </svg>
  );
}

/** Begins `skip` pixels after `from`, and ends at the edge of the node at `to`. */
function Arrow({
  from,
  to,
  skip,
  number,
}: {
  from: Point;
  to: Point;
  skip: number;
  number: number;
}) {
  const length = Math.hypot(to.x - from.x, to.y - from.y) || 1;
  const at = (way: number): Point => ({
    x: from.x + ((to.x - from.x) * way) / length,
    y: from.y + ((to.y - from.y) * way) / length,
  });
  const [start, end] = [at(skip), at(length - NODE_RADIUS)];
  return (
    <g data-step={number}>
      <path class="way" pathLength={1} d={`M ${start.x} ${start.y} L ${end.x} ${end.y}`} />
      <Step at={at(number === 1 ? length * 0.4 : length * BADGE_AT)} number={number} />
    </g>
  );
}

function Step({ at: { x, y }, number }: { at: Point; number: number }) {
  return (
    <g class="step">
      <circle cx={x} cy={y} r={11} />
      <text x={x} y={y + 4}>
        {number}
      </text>
    </g>
  );
}

/** A crash or a deploy ends with a request of the same user, which the balancer sends elsewhere. */
export function RequestControls(properties: {
  readonly player: Player;
  readonly session: SessionViewModel;
  readonly server: string;
  readonly idea: Idea | undefined;
}): preact.JSX.Element {
  const { player, session, server, idea } = properties;
  const nodes = [...player.viewModel.nodes.values()];
  const running = nodes.flatMap((node) =>
    node.state === "running" && !isInTransit(node) ? node.name : [],
  );
  const next = running.find((name) => name > server) ?? running.find((name) => name !== server);
  const isOver =
    [...session.copies.values()].includes("destroyed") ||
    holdersOf({ viewModel: player.viewModel, session, copies: [] }).length === 0;
  const down = nodes.find(({ state }) => state === "down")?.name;
  const button = (text: string, before?: "deploy" | "kill"): preact.JSX.Element => {
    const act = (): void => {
      if (next === undefined) return;
      const patch = { page: PAGES[session.writes.length % PAGES.length] ?? "/" };
      const visit: Action = { do: "write", node: next, session: session.id, patch };
      player.act(...(before ? [{ do: before, node: server }] : []), visit);
    };
    const isPossible = next !== undefined && !isOver && (!before || running.includes(server));
    return (
      <button
        type="button"
        class={before && idea && "primary"}
        disabled={!isPossible}
        onClick={act}
      >
        {text}
      </button>
    );
  };
  return (
    <div class="controls">
      {idea === "crash" && down !== undefined ? (
        <button type="button" onClick={() => player.act({ do: "start", node: down })}>
          Start {down} again
        </button>
      ) : (
        button("Next request")
      )}
      {idea !== "crash" && button("Redeploy the server", "deploy")}
      {idea !== "deploy" && button("Crash the server", "kill")}
    </div>
  );
}
