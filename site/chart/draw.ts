/** `npm run chart`: draws the README's chart and writes its figures, from the manual's tables. */
import { writeFileSync } from "node:fs";
import * as Plot from "@observablehq/plot";
import { parseHTML } from "linkedom";
import { CHART, type Cost, costs, describe, README, withFigures } from "./figures.js";

const WIDTH = 760;
const ROW_HEIGHT = 26;
const MARGIN = { marginTop: 92, marginRight: 12, marginBottom: 30, marginLeft: 176 };
/** The scale reaches this factor beyond the longest bar, to leave room for its label. */
const LABEL_ROOM = 3.2;

// Colour-blind readers can tell these two apart, and both show on either background.
const CHEAPER = "#2f81f7";
const DEARER = "#db6d28";

/** The chart has its own background, because a page's theme can differ from the browser's. */
const STYLE = `svg { color: #1f2328; background: #fff; font-size: 14px }
@media (prefers-color-scheme: dark) { svg { color: #e6edf3; background: #161b22 } }`;

const CLICKS: Record<string, string> = {
  "5 % write": "5 % of clicks write",
  "all write": "all clicks write",
};

function draw(bars: readonly Cost[], document: Document): Element {
  const rowOf = ({ site, clicks }: Cost): string => `${site}\t${CLICKS[clicks] ?? clicks}`;
  const rows = [...new Set(bars.flatMap((bar) => [bar.site, rowOf(bar)]))];
  const figures = [...new Set(bars.map(({ figure }) => figure))];
  const ratios = [1, ...bars.map(({ ratio }) => ratio)];
  const [lowest, highest] = [Math.min(...ratios) / LABEL_ROOM, Math.max(...ratios) * LABEL_ROOM];
  const place = { fx: "figure", y: rowOf };
  const labels = (isShown: (bar: Cost) => boolean, side: Plot.TextOptions) =>
    Plot.text(bars.filter(isShown), { ...place, x: "ratio", text: "label", ...side });
  const atLeft = { fx: () => figures[0], dx: 14 - MARGIN.marginLeft, textAnchor: "start" } as const;
  const heading = (text: string, options: Plot.TextOptions) =>
    Plot.text([text], { ...atLeft, frameAnchor: "top-left", ...options });

  return Plot.plot({
    document,
    width: WIDTH,
    height: MARGIN.marginTop + rows.length * ROW_HEIGHT + MARGIN.marginBottom,
    ...MARGIN,
    fx: { domain: figures, label: null },
    x: {
      type: "log",
      domain: [lowest, highest],
      ticks: [0.25, 1, 4, 16, 64].filter((tick) => tick >= lowest && tick <= highest),
      tickFormat: (ratio) => `${ratio}×`,
      label: null,
    },
    y: { domain: rows, axis: null, padding: 0.3 },
    marks: [
      heading("session-mesh's time as a multiple of the alternative's", {
        dy: -78,
        fontSize: 17,
        fontWeight: "bold",
      }),
      heading("Bars to the left of 1× are better, and bars to the right are worse. Log scale.", {
        dy: -54,
      }),
      Plot.text(rows, {
        ...atLeft,
        frameAnchor: "left",
        y: (row: string) => row,
        text: (row: string) => row.split("\t")[1] ?? "",
      }),
      Plot.text([...new Set(bars.map(({ site }) => site))], {
        ...atLeft,
        frameAnchor: "left",
        y: (site: string) => site,
        fontWeight: "bold",
      }),
      Plot.barX(bars, {
        ...place,
        x1: 1,
        x2: "ratio",
        fill: ({ ratio }: Cost) => (ratio < 1 ? CHEAPER : DEARER),
        ariaLabel: describe,
      }),
      Plot.tickX(bars, { ...place, x: 1, inset: -4 }),
      labels(({ ratio }) => ratio < 1, { textAnchor: "end", dx: -5 }),
      labels(({ ratio }) => ratio >= 1, { textAnchor: "start", dx: 5 }),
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
