/** The mesh and the controls for the whole cluster. */
import { isInTransit, isUnheard } from "../../../model/view-model.js";
import type { Player } from "../../../player.js";
import { CANNOT_TELL } from "../../parts/cannot-tell.js";
import { colouredSides } from "../../parts/colours.js";
import { isApart } from "../../parts/chapter.js";
import { Mesh, type Path } from "./mesh.js";

/** In characters. A longer list of names is replaced by a count. */
const LEGEND_NAMES_MAX = 30;

const KEY = (
  <p class="key">Labels are messages about the selected session. Faint dots are other traffic.</p>
);

interface Properties {
  readonly player: Player;
  /** The session whose messages are labelled. */
  readonly session: string;
  /** A node to invite the visitor to cut off. */
  readonly inviteAround?: string | undefined;
  readonly path?: Path | undefined;
  /** Only the drawing. */
  readonly isPlain?: boolean;
}

/** The drawing, its legend and its controls. */
export function MeshPanel(properties: Properties): preact.JSX.Element {
  const { player, session, inviteAround, path, isPlain } = properties;
  const { viewModel, source } = player;
  const running = [...viewModel.nodes.values()].filter(({ state }) => state !== "down").length;
  const mesh = <Mesh player={player} session={session} inviteAround={inviteAround} path={path} />;
  if (isPlain) {
    return (
      <section class="panel world" aria-label="The servers">
        {mesh}
        {KEY}
      </section>
    );
  }
  return (
    <section class="panel world" aria-labelledby="mesh-title">
      <header>
        <h2 id="mesh-title">Mesh</h2>
        <p class="quiet">
          {player.isBlind
            ? CANNOT_TELL
            : running === viewModel.nodes.size
              ? `${running} ${running === 1 ? "node" : "nodes"}`
              : `${running} of ${viewModel.nodes.size} nodes ${source.kind === "live" ? "in reach" : "run"}`}
        </p>
        {player.canBeTakenOver && (
          <button
            type="button"
            title="Runs the seed again up to this moment, where you can cut, heal, write and look into every session"
            onClick={() => player.takeOver()}
          >
            Take over from here
          </button>
        )}
        {source.actions.has("add") && (
          <button type="button" onClick={() => player.act({ do: "add" })}>
            Add a node
          </button>
        )}
        {source.ownNode && <MuteButton player={player} node={source.ownNode} />}
      </header>
      {mesh}
      {!player.isBlind && <Legend player={player} />}
      {KEY}
      <Network player={player} />
    </section>
  );
}

function Legend({ player }: { readonly player: Player }): preact.JSX.Element {
  const inTransit = [...player.viewModel.nodes.values()].filter(isInTransit);
  const isSettled = (name: string): boolean => !inTransit.some((node) => node.name === name);
  const sides = colouredSides(player.viewModel, player.theme)
    .map((side) => ({
      ...side,
      nodes: [...player.viewModel.nodes.keys()].filter(
        (name) => side.nodes.includes(name) && isSettled(name),
      ),
    }))
    .filter(({ nodes }) => nodes.length > 0);
  // A link stays open for some seconds after its network has failed.
  const isAnyoneSuspected = [...player.viewModel.nodes.values()].some(
    (node) =>
      node.state !== "down" &&
      (isUnheard(node) ||
        [...node.seenBy.values()].some((seen) => seen === "suspect" || seen === "down")),
  );
  const whole = isAnyoneSuspected || sides[0]?.nodes.length === 1 ? "Nodes" : "Connected";
  return (
    <ul class="legend" aria-label="Colours">
      {sides.map(({ nodes, colour }, index) => {
        const names = nodes.join(", ");
        const count = nodes.length === 1 ? "1 node" : `${nodes.length} nodes`;
        const members = names.length > LEGEND_NAMES_MAX ? count : names;
        return (
          <li key={index} title={names} style={{ "--copy": colour }}>
            {sides.length > 1 ? `Side ${index + 1}` : whole}: {members}
          </li>
        );
      })}
      {inTransit.map(({ name, state }) => (
        <li key={name} style={{ "--copy": "var(--line-strong)" }}>
          {state === "draining" ? "Stopping" : "Starting"}: {name}
        </li>
      ))}
    </ul>
  );
}

/** Takes this page's node out of the mesh, and back. */
function MuteButton(properties: {
  readonly player: Player;
  readonly node: string;
}): preact.JSX.Element {
  const { player, node } = properties;
  const isMute = isApart(player.viewModel, node);
  return (
    <button
      type="button"
      aria-pressed={isMute}
      disabled={player.viewModel.nodes.size < 2}
      onClick={() => player.act({ do: isMute ? "unmute" : "mute", node })}
    >
      {isMute ? "Unmute this tab" : "Mute this tab"}
    </button>
  );
}

/** The defaults of the simulated network. */
const NETWORK_AT_FIRST = { latencyMs: 15, lossRate: 0 };

/** Latency, loss, and how many users there are. */
function Network({ player }: { readonly player: Player }): preact.JSX.Element | null {
  const { actions } = player.source;
  if (!actions.has("network") && !actions.has("users")) return null;
  const { latencyMs, lossRate } = player.lastAction("network") ?? NETWORK_AT_FIRST;
  const users = player.lastAction("users")?.count ?? 0;
  const change = (changed: { latencyMs?: number; lossRate?: number }): void =>
    player.act({ do: "network", latencyMs, lossRate, ...changed });
  return (
    <footer>
      {actions.has("network") && (
        <>
          <Slider
            text="Latency"
            said={`${latencyMs} ms`}
            value={latencyMs}
            max={500}
            step={5}
            set={(value) => change({ latencyMs: value })}
          />
          <Slider
            text="Loss"
            said={`${Math.round(lossRate * 100)} %`}
            value={lossRate * 100}
            max={50}
            step={1}
            set={(value) => change({ lossRate: value / 100 })}
          />
        </>
      )}
      {actions.has("users") && (
        <Slider
          text="Users"
          said={String(users)}
          value={users}
          max={200}
          step={1}
          set={(count) => player.act({ do: "users", count })}
        />
      )}
    </footer>
  );
}

function Slider(properties: {
  readonly text: string;
  readonly said: string;
  readonly value: number;
  readonly max: number;
  readonly step: number;
  readonly set: (value: number) => void;
}): preact.JSX.Element {
  const { text, said, value, max, step, set } = properties;
  return (
    <label class="slider">
      <span>{text}</span>
      <input
        type="range"
        min={0}
        max={max}
        step={step}
        value={value}
        aria-valuetext={said}
        onInput={(event) => set(event.currentTarget.valueAsNumber)}
      />
      <output>{said}</output>
    </label>
  );
}
