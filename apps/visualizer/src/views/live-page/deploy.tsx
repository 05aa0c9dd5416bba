/** A deploy as a picture: a lane for each machine and application, above the cluster's figures. */
import { useMemo } from "preact/hooks";
import type { DeployLog, Lane, Phase } from "../../model/deploy-log.js";
import { placeOf } from "../../model/health.js";
import type { Player } from "../../player.js";
import "../../style/deploy.css";
import { releaseColour } from "../parts/colours.js";
import { type Plot, PlotCanvas } from "../panels/timeline/plots.js";
import { durationText, secondsOf } from "../parts/time.js";

const STATES = ["serving", "starting", "draining", "failed", "gone", "unknown"] as const;

const FIGURES = {
  sessions: { title: "Sessions", colour: "accent", note: "on the fullest node" },
  degradedWrites: { title: "Degraded writes", colour: "alarm", note: "since this page opened" },
} as const;

interface Properties {
  readonly player: Player;
  readonly log: DeployLog;
}

/** Always shows the time up to the present. */
export function Deploy({
  player,
  log,
  notes,
}: Properties & { readonly notes: readonly string[] }): preact.JSX.Element {
  return (
    <section class="panel deploy" aria-labelledby="deploy-title">
      <header>
        <h2 id="deploy-title">Applications</h2>
        <ul class="states" aria-label="States" style={{ "--release": releaseColour(0) }}>
          {STATES.map((state) => (
            <li key={state}>
              <span class="phase" data-state={state} /> {state}
            </li>
          ))}
        </ul>
      </header>
      {byApplication([...log.lanes.values()]).map(([name, lanes]) => (
        <div key={name} role="group" aria-label={name}>
          <h3>{name === "/" ? "/ (root application)" : name}</h3>
          {lanes.map((lane, index) => (
            <LaneRow key={index} log={log} lane={lane} releases={releasesOf(lanes)} />
          ))}
        </div>
      ))}
      <Figure player={player} log={log} name="sessions" />
      <Figure player={player} log={log} name="degradedWrites" />
      <div class="lane times quiet">
        <span />
        <p>
          <span>{secondsOf(log.span[0])}</span>
          <span>now</span>
        </p>
      </div>
      {notes.map((note, index) => (
        <p key={index} class="attribute-note">
          {note}
        </p>
      ))}
    </section>
  );
}

/** An application that is being deployed has the most releases, and comes first. */
function byApplication(lanes: readonly Lane[]): [name: string, lanes: Lane[]][] {
  return [...new Set(lanes.map(({ now }) => now.name))]
    .map((name): [string, Lane[]] => [name, lanes.filter(({ now }) => now.name === name)])
    .toSorted(([, a], [, b]) => releasesOf(b).length - releasesOf(a).length);
}

/** Oldest first. */
function releasesOf(lanes: readonly Lane[]): string[] {
  const phases = lanes.flatMap((lane) => lane.phases).toSorted((a, b) => a.fromMs - b.fromMs);
  return [...new Set(phases.flatMap(({ release }) => release || []))];
}

function LaneRow(properties: {
  readonly log: DeployLog;
  readonly lane: Lane;
  readonly releases: string[];
}) {
  const { log, lane, releases } = properties;
  const { node, state, release, forMs, jar } = lane.now;
  const [fromMs, toMs] = log.span;
  const percentAt = (atMs: number): number => (100 * Math.max(0, atMs - fromMs)) / (toMs - fromMs);
  const styleOf = (phase: Phase) => ({
    left: `${percentAt(phase.fromMs)}%`,
    right: `${100 - percentAt(phase.toMs)}%`,
    "--release": releaseColour(Math.max(0, releases.indexOf(phase.release))),
  });
  return (
    <div class="lane" data-node={node} data-state={state}>
      <span class="lane-name">{placeOf(lane.now)}</span>
      <ol class="track">
        {lane.phases.map((phase) => (
          <li
            key={phase.fromMs}
            class="phase"
            data-state={phase.state}
            style={styleOf(phase)}
            title={`${phase.release} ${phase.state}`.trim()}
          >
            <span>{phase.state === "serving" ? phase.release || phase.state : phase.state}</span>
          </li>
        ))}
      </ol>
      <p class="lane-now">
        <strong>{release ? `${state}, release ${release}` : state}</strong>
        {forMs !== undefined && (
          <span class="quiet">
            for {durationText(forMs)}, jar {jar || "unknown"}
          </span>
        )}
      </p>
    </div>
  );
}

function Figure({ player, log, name }: Properties & { readonly name: keyof typeof FIGURES }) {
  const { title, colour, note } = FIGURES[name];
  const plot = useMemo(
    (): Plot => ({
      title,
      lines: [{ name, colour }],
      values: () => [log.samples.map((sample) => sample[name])],
      write: String,
      hasGaps: true,
      time: () => ({ atMs: log.samples.map(({ atMs }) => atMs), span: log.span }),
    }),
    [log, name],
  );
  return (
    <div class="lane figure" data-figure={name}>
      <span class="lane-name">{title}</span>
      <PlotCanvas player={player} plot={plot} />
      <p class="lane-now">
        <strong>{log.samples.at(-1)?.[name] ?? "unknown"}</strong>
        <span class="quiet">{note}</span>
      </p>
    </div>
  );
}
