/** `npm run chart`: draws the README's chart and writes its figures, from the manual's tables. */
import { writeFileSync } from "node:fs";
import * as Plot from "@observablehq/plot";
import { parseHTML } from "linkedom";
import { CHART, type Cost, costs, describe, README, withFigures } from "./figures.js";

/** A phone shrinks the chart to about 340 pixels, where its text still has more than 10. */
const WIDTH = 450;
const LINE_HEIGHT = 18;
/** Where each column of text is anchored, and where the bars begin. */
const COLUMNS = { clicks: 8, figure: 86, ours: 220, theirs: 288, ratio: 344, bars: 352 };

// Colour-blind readers can tell these two apart, and both show on either background.
const CHEAPER = "#2f81f7";
const DEARER = "#db6d28";

/** The chart has its own background, because a page's theme can differ from the browser's. */
const STYLE = `svg { color: #1f2328; background: #fff; font-size: 14px }
@media (prefers-color-scheme: dark) { svg { color: #e6edf3; background: #161b22 } }`;

interface Text {
  readonly text: string;
  readonly line: number;
}

/** Gives each heading and each bar its line, with a gap between the kinds of clicks. */
function layOut(all: readonly Cost[]) {
  const [sites, clicks]: [Text[], Text[]] = [[], []];
  let line = 3;
  const bars = all.map((bar, at) => {
    const isNewSite = bar.site !== all[at - 1]?.site;
    if (isNewSite) sites.push({ text: bar.site, line: line + 1.9 });
    const isNewGroup = isNewSite || bar.clicks !== all[at - 1]?.clicks;
    line += isNewSite ? 4.1 : isNewGroup ? 1.4 : 1;
    if (isNewGroup) clicks.push({ text: bar.clicks, line });
    return { ...bar, line };
  });
  return { sites, clicks, bars, lineCount: line + 1 };
}

function draw(all: readonly Cost[], document: Document): Element {
  const { sites, clicks, bars, lineCount } = layOut(all);
  // Both sides reach equally far, so a loss is as long as a win by the same factor.
  const reach = Math.max(...all.flatMap(({ ratio }) => [ratio, 1 / ratio]));
  const column = (name: keyof typeof COLUMNS, rows: readonly object[], more?: Plot.TextOptions) =>
    Plot.text(rows, {
      y: "line",
      text: "text",
      frameAnchor: "left",
      dx: COLUMNS[name] - COLUMNS.bars,
      textAnchor: name === "clicks" || name === "figure" ? "start" : "end",
      ...more,
    });
  const heads = (text: string): Text[] => sites.map(({ line }) => ({ text, line: line + 1.1 }));
  const atAxis = (rows: readonly object[], side: -1 | 1, more: Plot.TextOptions) =>
    Plot.text(rows, {
      x: 1,
      y: "line",
      dx: 3 * side,
      fontSize: 13,
      textAnchor: side < 0 ? "end" : "start",
      ...more,
    });
  const span = (lines: number) => ({
    y1: ({ line }: Text) => line - lines / 2,
    y2: ({ line }: Text) => line + lines / 2,
  });

  return Plot.plot({
    document,
    width: WIDTH,
    height: Math.round(lineCount * LINE_HEIGHT),
    margin: 0,
    marginLeft: COLUMNS.bars,
    marginRight: COLUMNS.clicks,
    x: { type: "log", domain: [1 / reach, reach], axis: null },
    y: { domain: [lineCount, 0], axis: null },
    marks: [
      column("clicks", [{ text: "What a click costs", line: 0.9 }], {
        fontSize: 17,
        fontWeight: "bold",
      }),
      column("clicks", [
        { text: "Median and p99 latency, and all servers' processor time.", line: 2.1 },
        { text: "Bars show the ratio of the two times, on a log scale.", line: 3.1 },
      ]),
      column("clicks", sites, { fontWeight: "bold" }),
      column("ours", heads("session-mesh"), { fillOpacity: 0.75 }),
      column("theirs", heads("other"), { fillOpacity: 0.75 }),
      column("ratio", heads("ratio"), { fillOpacity: 0.75 }),
      atAxis(heads("better"), -1, { text: "text", fill: CHEAPER }),
      atAxis(heads("worse"), 1, { text: "text", fill: DEARER }),
      column("clicks", clicks),
      column("figure", bars, { text: ({ figure }: Cost) => figure.split(" ")[0] }),
      column("ours", bars, { text: "ours" }),
      column("theirs", bars, { text: "theirs" }),
      Plot.rect(bars, {
        ...span(0.75),
        x1: 1,
        x2: "ratio",
        fill: ({ ratio }: Cost) => (ratio < 1 ? CHEAPER : DEARER),
        ariaLabel: describe,
      }),
      Plot.ruleX(bars, { ...span(1), x: 1 }),
      column("ratio", bars, { text: "label" }),
    ],
  });
}

const { document } = parseHTML("<html></html>");
const chart = draw(costs(), document);
chart.setAttribute("xmlns", "http://www.w3.org/2000/svg");
chart.querySelector("style")!.textContent = STYLE;
writeFileSync(CHART, `${chart.outerHTML}\n`);
writeFileSync(README, withFigures());
console.log(`Wrote ${CHART} and the figures in ${README}.`);
