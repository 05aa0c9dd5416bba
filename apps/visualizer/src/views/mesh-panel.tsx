/** The mesh with what the visitor may do to all of it. */
import type { Stage } from "../player.js";
import { colouredSides } from "./colours.js";
import { isApart } from "./chapter.js";
import { Mesh } from "./mesh.js";

/** In characters. A longer list of names is replaced by a count. */
const LEGEND_NAMES_MAX = 30;

interface Properties {
  readonly stage: Stage;
  /** A node to invite the visitor to cut off. */
  readonly inviteAround: string | undefined;
}

/** The drawing, its legend and its controls. */
export function MeshPanel({ stage, inviteAround }: Properties): preact.JSX.Element {
  const { picture, source } = stage;
  const running = [...picture.nodes.values()].filter(({ state }) => state !== "down").length;
  return (
    <section class="panel world" aria-labelledby="mesh-title">
      <header>
        <h2 id="mesh-title">Mesh</h2>
        <p class="quiet">
          {running === picture.nodes.size
            ? `${running} ${running === 1 ? "node" : "nodes"}`
            : `${running} of ${picture.nodes.size} nodes run`}
        </p>
        {stage.canBeTakenOver && (
          <button
            type="button"
            title="Runs the seed again up to this moment, where you can cut, heal, write and look into every session"
            onClick={() => stage.takeOver()}
          >
            Take over from here
          </button>
        )}
        {source.deeds.has("add") && (
          <button type="button" onClick={() => stage.act({ do: "add" })}>
            Add a node
          </button>
        )}
        {source.ownNode && <MuteButton stage={stage} node={source.ownNode} />}
      </header>
      <Mesh stage={stage} inviteAround={inviteAround} />
      <Legend stage={stage} />
      <Network stage={stage} />
    </section>
  );
}

function Legend({ stage }: { readonly stage: Stage }): preact.JSX.Element {
  const sides = colouredSides(stage.picture, stage.theme);
  return (
    <ul class="legend" aria-label="Colours">
      {sides.map(({ nodes, colour }, index) => {
        const names = nodes.join(", ");
        const count = nodes.length === 1 ? "1 node" : `${nodes.length} nodes`;
        const members = names.length > LEGEND_NAMES_MAX ? count : names;
        return (
          <li key={index} title={names} style={{ "--copy": colour }}>
            {sides.length > 1 ? `Side ${index + 1}` : "Connected"}: {members}
          </li>
        );
      })}
    </ul>
  );
}

/** Takes this page's node out of the mesh, and back. */
function MuteButton(properties: {
  readonly stage: Stage;
  readonly node: string;
}): preact.JSX.Element {
  const { stage, node } = properties;
  const isMute = isApart(stage.picture, node);
  return (
    <button
      type="button"
      aria-pressed={isMute}
      disabled={stage.picture.nodes.size < 2}
      onClick={() => stage.act({ do: isMute ? "unmute" : "mute", node })}
    >
      {isMute ? "Unmute this tab" : "Mute this tab"}
    </button>
  );
}

/** The defaults of the simulated network. */
const NETWORK_AT_FIRST = { latencyMs: 15, lossRate: 0 };

/** Latency, loss, and how many users there are. */
function Network({ stage }: { readonly stage: Stage }): preact.JSX.Element | null {
  const { deeds } = stage.source;
  if (!deeds.has("network") && !deeds.has("users")) return null;
  const { latencyMs, lossRate } = stage.lastDeed("network") ?? NETWORK_AT_FIRST;
  const users = stage.lastDeed("users")?.count ?? 0;
  const change = (changed: { latencyMs?: number; lossRate?: number }): void =>
    stage.act({ do: "network", latencyMs, lossRate, ...changed });
  return (
    <footer>
      {deeds.has("network") && (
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
      {deeds.has("users") && (
        <Slider
          text="Users"
          said={String(users)}
          value={users}
          max={200}
          step={1}
          set={(count) => stage.act({ do: "users", count })}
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
