/** Draws a user's latest request: the load balancer, the server, and the wait for a second copy. */
import { useMemo } from "preact/hooks";
import type { NodePicture, SessionPicture } from "../model/picture.js";
import { type Request, requestOf, SETTLED_MS } from "../model/request.js";
import type { Action } from "../sources/source.js";
import type { Player } from "../player.js";
import "../style/request-path.css";

/** The drawing's own units. */
const WIDTH = 640;
const HEIGHT = 132;
const USER = { x: 44, y: 34 };
const BALANCER = { x: 186, y: 34 };
const SERVERS = { fromX: 250, toX: 632, y: 68, height: 34 };

/** More servers do not fit. Those of the request are always among the drawn ones. */
const SERVERS_MAX = 5;

const PAGES = ["/shop", "/cart", "/checkout"];

interface Properties {
  readonly player: Player;
  readonly session: SessionPicture | undefined;
}

export function RequestPath({ player, session }: Properties): preact.JSX.Element {
  const { nowMs, nodes } = player.picture;
  const write = session?.writes.at(-1);
  const untilMs = write && Math.min(nowMs, write.atMs + SETTLED_MS);
  const request = useMemo(
    () => session && requestOf(session, (count, isWanted) => player.trail(count, isWanted)),
    [session?.id, write?.atMs, untilMs],
  );
  const [name = "a user"] = session ? player.nameOf(session.id).split(" ") : [];
  const user = name.charAt(0).toUpperCase() + name.slice(1);
  return (
    <section class="panel request-path" aria-label="The path of a request">
      <Drawing nodes={[...nodes.values()]} request={request} user={user} />
      <div class="request-words">
        <ol>
          {stepsOf(request, user).map((step) => (
            <li key={step}>{step}</li>
          ))}
        </ol>
        {session && request && !player.story && (
          <Controls player={player} session={session} server={request.server} />
        )}
      </div>
    </section>
  );
}

function stepsOf(request: Request | undefined, user: string): string[] {
  if (!request) {
    return [
      "The load balancer sends a request to any server.",
      "That server copies the change to the others.",
      "The response waits until one of them has confirmed.",
    ];
  }
  const { server, formerServer, copiedTo, answer } = request;
  const sent = `The load balancer sends ${user}'s request to ${server}`;
  const steps = [
    formerServer ? `${sent}; the one before went to ${formerServer}.` : `${sent}.`,
    `${server} copies the change to the others, and the response waits.`,
  ];
  if (!answer) return steps;
  if (!answer.isConfirmed) {
    return [...steps, `No other server confirms in time. ${user} is answered, with one copy only.`];
  }
  return [
    ...steps,
    `${copiedTo ?? "Another server"} confirms after ${Math.round(answer.waitedMs)} ms. Only now is ${user} answered.`,
  ];
}

function Drawing(properties: {
  readonly nodes: readonly NodePicture[];
  readonly request: Request | undefined;
  readonly user: string;
}): preact.JSX.Element {
  const { nodes, request, user } = properties;
  const isUsed = ({ name }: NodePicture): boolean =>
    name === request?.server || name === request?.copiedTo;
  const spare = nodes.filter((node) => !isUsed(node)).slice(0, SERVERS_MAX - 2);
  const drawn =
    nodes.length <= SERVERS_MAX
      ? nodes
      : nodes.filter((node) => isUsed(node) || spare.includes(node));
  const room = (SERVERS.toX - SERVERS.fromX) / Math.max(1, drawn.length);
  const xOf = (name: string): number =>
    SERVERS.fromX + room * (drawn.findIndex((node) => node.name === name) + 0.5);
  const routeTo = (name: string): string =>
    `M ${BALANCER.x + 56} ${BALANCER.y} H ${xOf(name) - 10} q 10 0 10 10 V ${SERVERS.y - 3}`;
  const below = SERVERS.y + SERVERS.height;
  return (
    <svg
      viewBox={`0 0 ${WIDTH} ${HEIGHT}`}
      role="img"
      aria-label="Users, a load balancer and servers"
    >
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
      <Person x={USER.x - 22} y={USER.y - 4} isFaint />
      <Person x={USER.x + 22} y={USER.y - 4} isFaint />
      <Person x={USER.x} y={USER.y} />
      <text x={USER.x} y={USER.y + 40}>
        {user}
      </text>
      <rect class="box" x={BALANCER.x - 56} y={BALANCER.y - 17} width={112} height={34} rx={17} />
      <text x={BALANCER.x} y={BALANCER.y + 5}>
        load balancer
      </text>
      {drawn.map(({ name, state }) => (
        <g key={name} data-state={state} data-serves={name === request?.server}>
          {state === "running" && <path class="way" d={routeTo(name)} />}
          <rect
            class="box"
            x={xOf(name) - room / 2 + 4}
            y={SERVERS.y}
            width={room - 8}
            height={SERVERS.height}
            rx={7}
          />
          <text x={xOf(name)} y={SERVERS.y + 22}>
            {state === "running"
              ? `server ${name}`
              : `${name} ${state === "draining" ? "leaves" : state}`}
          </text>
        </g>
      ))}
      <path class="way taken" d={`M ${USER.x + 38} ${USER.y} H ${BALANCER.x - 59}`} />
      {request && (
        <g key={request.atMs} class="request">
          <path class="way taken" pathLength={1} d={routeTo(request.server)} />
          <Step x={USER.x + 58} y={USER.y - 16} number={1} />
          {request.copiedTo && (
            <>
              <path
                class="way taken copy"
                pathLength={1}
                d={`M ${xOf(request.server)} ${below} V ${below + 16} H ${xOf(request.copiedTo)} V ${below + 3}`}
              />
              <Step
                x={(xOf(request.server) + xOf(request.copiedTo)) / 2}
                y={below + 16}
                number={2}
              />
            </>
          )}
          {request.answer && (
            <>
              <path
                class="way taken answer"
                pathLength={1}
                d={`M ${BALANCER.x - 58} ${USER.y + 11} H ${USER.x + 41}`}
              />
              <Step x={USER.x + 64} y={USER.y + 27} number={3} />
            </>
          )}
        </g>
      )}
    </svg>
  );
}

function Person({ x, y, isFaint = false }: { x: number; y: number; isFaint?: boolean }) {
  return (
    <g class="person" data-faint={isFaint} transform={`translate(${x} ${y})`}>
      <circle cy={-9} r={8} />
      <path d="M -14 20 v -5 a 14 14 0 0 1 28 0 v 5 z" />
    </g>
  );
}

function Step({ x, y, number }: { x: number; y: number; number: number }) {
  return (
    <g class="step">
      <circle cx={x} cy={y} r={9} />
      <text x={x} y={y + 4}>
        {number}
      </text>
    </g>
  );
}

/** Each button ends with a request of the same user, which the balancer sends to another server. */
function Controls(properties: {
  readonly player: Player;
  readonly session: SessionPicture;
  readonly server: string;
}): preact.JSX.Element {
  const { player, session, server } = properties;
  const running = [...player.picture.nodes.values()].flatMap(({ name, state }) =>
    state === "running" ? name : [],
  );
  const next = running.find((name) => name > server) ?? running.find((name) => name !== server);
  const isOver = [...session.copies.values()].includes("destroyed");
  const button = (text: string, before?: "deploy" | "kill"): preact.JSX.Element => {
    const act = (): void => {
      if (next === undefined) return;
      const patch = { page: PAGES[session.writes.length % PAGES.length] ?? "/" };
      const visit: Action = { do: "write", node: next, session: session.id, patch };
      player.act(...(before ? [{ do: before, node: server }] : []), visit);
    };
    const isPossible = next !== undefined && !isOver && (!before || running.includes(server));
    return (
      <button type="button" disabled={!isPossible} onClick={act}>
        {text}
      </button>
    );
  };
  return (
    <div class="row">
      {button("Next request")}
      {button("Redeploy the server", "deploy")}
      {button("Crash the server", "kill")}
    </div>
  );
}
