/** `npm run chart`: draws the README's chart and writes its figures, from the manual's tables. */
import { writeFileSync } from "node:fs";
import * as Plot from "@observablehq/plot";
import { parseHTML } from "linkedom";
import {
  BENCHMARKS_FILE,
  CHART,
  type Cost,
  costs,
  describe,
  msOf,
  README,
  runsOfCosts,
  withCostOfWrite,
  withFigures,
  worstCommandRatio,
} from "./figures.js";

/** A phone shrinks the chart to about 340 pixels, where its text still has more than 11. */
const WIDTH = 420;
const LINE_HEIGHT = 18;
const MARGIN = { left: 88, right: 62, bottom: 30, text: 10 };

// Colour-blind readers can tell these two apart, and both show on either background.
const OURS = "#2f81f7";
const THEIRS = "#8c959f";

/** The chart has its own background, because a page's theme can differ from the browser's. */
const STYLE = `svg { color: #1f2328; background: #fff; font-size: 14px }
@media (prefers-color-scheme: dark) { svg { color: #e6edf3; background: #161b22 } }`;

interface Text {
  readonly text: string;
  readonly line: number;
}

interface Bar extends Text {
  readonly fill: string;
  readonly label: string;
}

/** Gives each heading and each bar its line, from `first` on. */
function layOut(pairs: readonly Cost[], first: number) {
  const [sites, clicks, bars]: [Text[], Text[], Bar[]] = [[], [], []];
  let line = first;
  for (const [at, pair] of pairs.entries()) {
    if (pair.site !== pairs[at - 1]?.site) {
      sites.push({ text: `${pair.site}, beside ${pair.peer}`, line: line + 0.3 });
      line += 1.5;
    }
    const [ours, theirs] = describe(pair);
    clicks.push({ text: pair.clicks, line: line + 0.45 });
    bars.push({ text: pair.ours, line, fill: OURS, label: ours });
    bars.push({ text: pair.theirs, line: line + 0.9, fill: THEIRS, label: theirs });
    line += 2.3;
  }
  return { sites, clicks, bars, lineCount: line - 0.6 };
}

const atLeft = (texts: readonly Text[], more?: Plot.TextOptions) =>
  Plot.text(texts, {
    y: "line",
    text: "text",
    frameAnchor: "left",
    textAnchor: "start",
    dx: MARGIN.text - MARGIN.left,
    ...more,
  });

const title = (text: string) => atLeft([{ text, line: 1 }], { fontSize: 17, fontWeight: "bold" });

/** Pairs of bars on one axis, below the marks of a head that ends before the line `first`. */
function panel(pairs: readonly Cost[], head: Plot.Markish[], first: number, document: Document) {
  const { sites, clicks, bars, lineCount } = layOut(pairs, first);
  const ms = ({ text }: Bar): number => msOf(text);
  return Plot.plot({
    document,
    width: WIDTH,
    height: Math.round(lineCount * LINE_HEIGHT) + MARGIN.bottom,
    marginTop: 0,
    marginLeft: MARGIN.left,
    marginRight: MARGIN.right,
    marginBottom: MARGIN.bottom,
    x: { zero: true, nice: true, ticks: 3, tickFormat: (tick) => `${tick} ms`, line: true },
    y: { domain: [lineCount, 0], axis: null },
    color: { type: "identity" },
    marks: [
      ...head,
      atLeft(sites, { fontWeight: "bold" }),
      atLeft(clicks),
      Plot.rect(bars, {
        x1: 0,
        x2: ms,
        y1: ({ line }: Bar) => line - 0.4,
        y2: ({ line }: Bar) => line + 0.4,
        fill: "fill",
        ariaLabel: "label",
      }),
      Plot.text(bars, { x: ms, y: "line", text: "text", textAnchor: "start", dx: 4 }),
    ],
  });
}

function draw(document: Document): string {
  const { medians, worst } = costs();
  const key = (text: string, fill: string, dx: number) => [
    atLeft([{ text: "■", line: 3.4 }], { fill, dx: dx - MARGIN.left }),
    atLeft([{ text, line: 3.4 }], { dx: dx + 16 - MARGIN.left }),
  ];
  const head = [
    title("Median latency of a click"),
    atLeft([{ text: `${runsOfCosts()} on two shared cores.`, line: 2.2 }]),
    key("session-mesh", OURS, MARGIN.text),
    key("the alternative", THEIRS, 140),
  ];
  const worstHead = [
    title(`Ratio of ${worst.figure}: ${worst.ratio}×`),
    atLeft([{ text: `The sidecar's Redis commands reach ${worstCommandRatio()}×.`, line: 2.2 }]),
  ];
  let height = 0;
  const panels = [panel(medians, head, 4.8, document), panel([worst], worstHead, 3.3, document)];
  for (const each of panels) {
    each.querySelector("style")!.remove();
    each.setAttribute("y", String(height));
    height += Number(each.getAttribute("height"));
  }
  const size = `width="${WIDTH}" height="${height}" viewBox="0 0 ${WIDTH} ${height}"`;
  const inside = panels.map(({ outerHTML }) => outerHTML).join("\n");
  return `<svg xmlns="http://www.w3.org/2000/svg" ${size}><style>${STYLE}</style>\n${inside}</svg>\n`;
}

writeFileSync(CHART, draw(parseHTML("<html></html>").document));
writeFileSync(BENCHMARKS_FILE, withCostOfWrite());
writeFileSync(README, withFigures());
console.log(`Wrote ${CHART}, and the figures in ${README} and ${BENCHMARKS_FILE}.`);
