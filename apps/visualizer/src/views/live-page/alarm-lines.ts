/** The list of problems as the page shows it. */
import type { Problem } from "../../model/health.js";

/** A number that is a word of its own, with its unit. Those in names and addresses are not. */
const FIGURE = /(?<=^| )\d+(?:\.\d+)?(?: (?:ms|s|min|h|d|%|[KMG]iB))?(?=[.,:]?(?: |$))/g;

/** Sorts by `order`, the ids with causes before their symptoms. Unknown ids come last. */
export function causesFirst(problems: readonly Problem[], order: readonly string[]): Problem[] {
  const rank = ({ id }: Problem): number => (order.includes(id) ? order.indexOf(id) : order.length);
  return problems.toSorted((a, b) => rank(a) - rank(b));
}

/** Joins problems that differ only in their node and their figures, and keeps both of these. */
export function joinAlike(problems: readonly Problem[]): Problem[] {
  const lines = new Map<string, { first: Problem; others: string[] }>();
  for (const problem of problems) {
    const { id, node, text } = problem;
    const unnamed = withoutName(text, node);
    const key = JSON.stringify([id, unnamed.replace(FIGURE, "#"), remedyForAny(problem)]);
    const figures = unnamed.match(FIGURE);
    const line = lines.get(key);
    if (line) line.others.push(figures ? `${node} (${figures.join(", ")})` : node);
    else lines.set(key, { first: problem, others: [] });
  }
  const list = new Intl.ListFormat("en-GB");
  return [...lines.values()].map(({ first, others }) =>
    others.length === 0
      ? first
      : {
          ...first,
          text: `${first.text} The same goes for ${list.format(others)}.`,
          remedy: remedyForAny(first),
        },
  );
}

function withoutName(text: string, node: string): string {
  return text.replace(new RegExp(`(?<=^| )${escaped(node)}(?=[.,:]?(?: |$))`), "\0");
}

/** A name can be a word too, such as "a", so it is replaced only where a remedy names a node. */
function remedyForAny({ remedy, node }: Problem): string {
  return remedy.replace(new RegExp(`(?<= forget | on )${escaped(node)}(?=[\`.,])`, "g"), "NODE");
}

function escaped(name: string): string {
  return name.replace(/[^\w\s]/g, "\\$&");
}
