/** Whether the copies of the shown session agree, in a few words. */
import { isCopyKnown, isInTransit, isUnheard } from "../../../model/view-model.js";
import { areEqual, listText, type Moment, upNodes } from "../../../sources/moment.js";
import { shortName } from "../../parts/short-name.js";

export function verdictOn(moment: Moment): string {
  const { viewModel, session } = moment;
  const { nodes } = viewModel;
  if (session?.isDiverged) return "diverged";
  if ([...nodes.values()].some(isUnheard)) return "unknown on some nodes";
  const up = upNodes(viewModel);
  if (up.some((node) => !isCopyKnown(node, session?.copies.get(node.name)))) return "not compared";
  if (up.every(({ name }) => session?.copies.get(name) === undefined)) return "on no node in reach";
  // The copy of a node that the page cannot read is older than the others. `isDiverged` covers it.
  const read = up.filter(({ known }) => known !== "none");
  if (areEqual(moment, read)) {
    if (up.every(({ state }) => state === "paused")) return "only on paused nodes";
    const isAll = up.length === nodes.size && up.every(({ state }) => state !== "paused");
    return isAll ? "same everywhere" : "same on the nodes in reach";
  }
  const settled = read.filter((node) => !isInTransit(node));
  if (settled.length === 0 || !areEqual(moment, settled)) return "diverged";
  const behind = read.filter((node) => !areEqual(moment, [...settled, node]));
  return `differs on ${listText(behind.map(({ name }) => shortName(name, nodes)))}`;
}
