/** `npm run chart`: draws the README's chart and writes its figures, from the manual's tables. */
import { writeFileSync } from "node:fs";
import * as Plot from "@observablehq/plot";
import { parseHTML } from "linkedom";
import {
  CHART,
  type Cost,
  costs,
  describe,
  FIGURES,
  msOf,
  OURS,
  README,
  runsOfCosts,
  withFigures,
} from "./figures.js";

/** A phone shrinks the chart to about 340 pixels, where its text still has more than 11. */
const WIDTH = 420;
const LINE_HEIGHT = 17;
const MARGIN = 10;
/** Where the bars of each figure begin, and the length of the longest. */
const COLUMNS_X = [142, 282];
const BAR_WIDTH_MAX = 78;

// Colour-blind readers can tell these two apart, and both show on either background.
const BLUE = "#2f81f7";
const GREY = "#8c959f";

/** The chart has its own background, because a page's theme can differ from the browser's. */
const STYLE = `svg { color: #1f2328; background: #fff; font-size: 14px }
@media (prefers-color-scheme: dark) { svg { color: #e6edf3; background: #161b22 } }`;

interface Text {
  readonly text: string;
  readonly x: number;
  readonly line: number;
}

interface Bar extends Text {
  readonly end: number;
  readonly cost: Cost;
}

/** Gives each heading and each store its line, from `first` on. All bars have one scale. */
function layOut(all: readonly Cost[], first: number) {
  const [headings, stores, bars]: [Text[], Text[], Bar[]] = [[], [], []];
  const longestMs = Math.max(...all.map(({ time }) => msOf(time)));
  let line = first;
  for (const traffic of new Set(all.map((cost) => cost.traffic))) {
    const group = all.filter((cost) => cost.traffic === traffic);
    headings.push({ text: traffic, x: MARGIN, line });
    for (const store of new Set(group.map((cost) => cost.store))) {
      line += 1;
      stores.push({ text: store, x: MARGIN, line });
      for (const cost of group.filter((each) => each.store === store)) {
        const x = COLUMNS_X[FIGURES.findIndex((figure) => figure === cost.figure)]!;
        const end = x + (BAR_WIDTH_MAX * msOf(cost.time)) / longestMs;
        bars.push({ text: cost.time, x, line, end, cost });
      }
    }
    line += 1.5;
  }
  return { headings, stores, bars, lineCount: line - 0.5 };
}

const write = (texts: readonly Text[], more?: Plot.TextOptions) =>
  Plot.text(texts, { x: "x", y: "line", text: "text", textAnchor: "start", ...more });

function draw(document: Document): string {
  const { headings, stores, bars, lineCount } = layOut(costs(), 5);
  const chart = Plot.plot({
    document,
    width: WIDTH,
    height: Math.round(lineCount * LINE_HEIGHT),
    margin: 0,
    x: { domain: [0, WIDTH], axis: null },
    y: { domain: [lineCount, 0], axis: null },
    color: { type: "identity" },
    marks: [
      write([{ text: "The cost of a click", x: MARGIN, line: 1 }], {
        fontSize: 17,
        fontWeight: "bold",
      }),
      write([{ text: `${runsOfCosts()} on two shared cores.`, x: MARGIN, line: 2.3 }]),
      write(
        FIGURES.map((text, at) => ({ text, x: COLUMNS_X[at]!, line: 3.7 })),
        { fontStyle: "italic" },
      ),
      write(headings, { fontWeight: "bold" }),
      write(stores),
      Plot.rect(bars, {
        x1: "x",
        x2: "end",
        y1: ({ line }: Bar) => line - 0.4,
        y2: ({ line }: Bar) => line + 0.4,
        fill: ({ cost }: Bar) => (cost.store === OURS ? BLUE : GREY),
        ariaLabel: ({ cost }: Bar) => describe(cost),
      }),
      write(bars, { x: "end", dx: 4 }),
    ],
  });
  chart.querySelector("style")!.textContent = STYLE;
  chart.setAttribute("xmlns", "http://www.w3.org/2000/svg");
  return `${chart.outerHTML}\n`;
}

writeFileSync(CHART, draw(parseHTML("<html></html>").document));
writeFileSync(README, withFigures());
console.log(`Wrote ${CHART}, and the figures in ${README}.`);
