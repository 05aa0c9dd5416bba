/**
 * Three plots over the same time: sessions diverged, bytes a second, and how long writes take to show
 * on other nodes. A click goes to that moment.
 */
import { useEffect, useRef } from "preact/hooks";
import uPlot from "uplot";
import "uplot/dist/uPlot.min.css";
import type { Series } from "../../../model/view-model.js";
import type { Player } from "../../../player.js";

/** What one plot draws. */
export interface Plot {
  readonly title: string;
  readonly lines: readonly { readonly name: string; readonly colour: string }[];
  readonly values: (series: Series) => readonly (readonly (number | null)[])[];
  readonly write: (value: number) => string;
  /** A null means "unknown", and interrupts the line. */
  readonly hasGaps?: boolean;
  /** The times of its values, if they are not those of the player's series. */
  readonly time?: () => { readonly atMs: readonly number[]; readonly span: Player["span"] };
}

function bytesText(value: number): string {
  if (value >= 1_000_000) return `${Math.round(value / 100_000) / 10} MB/s`;
  return value >= 1_000 ? `${Math.round(value / 100) / 10} kB/s` : `${value} B/s`;
}

const PLOTS: readonly Plot[] = [
  {
    title: "Diverged sessions",
    lines: [{ name: "diverged", colour: "accent" }],
    values: ({ diverged }) => [diverged],
    hasGaps: true,
    write: (value) => (Number.isInteger(value) ? String(value) : ""),
  },
  {
    title: "Traffic",
    lines: [{ name: "bytes", colour: "quiet" }],
    values: ({ bytes }) => [bytes],
    write: bytesText,
  },
  {
    title: "Lag of writes",
    lines: [
      { name: "p50", colour: "quiet" },
      { name: "p99", colour: "accent" },
    ],
    values: ({ lagP50Ms, lagP99Ms }) => [lagP50Ms, lagP99Ms],
    write: (value) => (value >= 1000 ? `${Math.round(value / 100) / 10} s` : `${value} ms`),
  },
];

export function Plots({ player }: { readonly player: Player }): preact.JSX.Element {
  return (
    <div class="plots">
      {PLOTS.map((plot) => (
        <figure key={plot.title}>
          <figcaption>
            {plot.title}
            <span class="quiet"> {latestOf(plot, player.viewModel.series)}</span>
          </figcaption>
          <PlotCanvas player={player} plot={plot} />
        </figure>
      ))}
    </div>
  );
}

/** The plot's latest value as text, for screen readers. */
function latestOf(plot: Plot, series: Series): string {
  return plot
    .values(series)
    .map((values, index) => {
      if (plot.hasGaps && values.at(-1) === null) return "unknown";
      const last = values.findLast((value) => value !== null);
      const name = plot.lines.length > 1 ? `${plot.lines[index]?.name} ` : "";
      return last === undefined || last === null ? "" : name + plot.write(Math.round(last));
    })
    .join(" ");
}

export function PlotCanvas({
  player,
  plot,
}: {
  readonly player: Player;
  readonly plot: Plot;
}): preact.JSX.Element {
  const element = useRef<HTMLDivElement>(null);
  useEffect(() => {
    const box = element.current;
    if (!box) return undefined;
    const colour = (name: string): string => getComputedStyle(box).getPropertyValue(`--${name}`);
    const view = new uPlot(optionsOf(player, plot, colour), [[]], box);
    view.over.addEventListener("click", () => {
      const atMs = view.posToVal(view.cursor.left ?? 0, "x");
      player.pause();
      player.seek(atMs);
    });
    const observer = new ResizeObserver(([entry]) => {
      if (entry) view.setSize({ width: entry.contentRect.width, height: entry.contentRect.height });
    });
    observer.observe(box);
    const stopTelling = player.onTell(() => {
      const { series } = player.viewModel;
      const { atMs } = plot.time?.() ?? series;
      view.setData([[...atMs], ...plot.values(series).map((values) => [...values])]);
    });
    return () => {
      stopTelling();
      observer.disconnect();
      view.destroy();
    };
  }, [player, plot]);
  return <div ref={element} class="plot" aria-hidden="true" />;
}

function optionsOf(player: Player, plot: Plot, colour: (name: string) => string): uPlot.Options {
  return {
    width: 300,
    height: 100,
    padding: [8, 0, 8, 0],
    legend: { show: false },
    cursor: { y: false, drag: { x: false, y: false }, points: { show: false } },
    scales: {
      x: {
        time: false,
        range: () => {
          const [fromMs, toMs] = (plot.time?.() ?? player).span;
          return [fromMs, Math.max(toMs, fromMs + 1000)];
        },
      },
      y: { range: (_, __, max) => [0, roundAbove(max)] },
    },
    axes: [
      { show: false },
      {
        size: 52,
        stroke: () => colour("quiet"),
        grid: { stroke: () => colour("line"), width: 1 },
        ticks: { show: false },
        font: "11px system-ui, sans-serif",
        splits: (_, __, min, max) => [min, max],
        values: (_, splits) => splits.map(plot.write),
      },
    ],
    series: [
      {},
      ...plot.lines.map((line) => ({
        stroke: () => colour(line.colour),
        width: 1.5,
        points: { show: false },
        spanGaps: !plot.hasGaps,
      })),
    ],
    hooks: { draw: [(view) => drawMoment(view, player, colour("ink"))] },
  };
}

/** The next round number, so that the axis does not move with every value. */
function roundAbove(max: number): number {
  if (!(max > 1)) return 1;
  const unit = 10 ** Math.floor(Math.log10(max));
  return ([1, 2, 5].find((each) => each * unit >= max) ?? 10) * unit;
}

/** A line marks the shown moment, if it is in the past. */
function drawMoment(view: uPlot, player: Player, ink: string): void {
  if (!player.isPast) return;
  const x = view.valToPos(player.viewModel.nowMs, "x", true);
  view.ctx.fillStyle = ink;
  view.ctx.fillRect(Math.round(x), view.bbox.top, window.devicePixelRatio, view.bbox.height);
}
