/**
 * Compares what the visitor wrote during an outage with what the merged copies hold. The nodes' own
 * reports of merges would not do: a repair by whole copies makes none.
 */
import { beyond, type JsonValue, type Millis } from "@session-mesh/core";
import type { ViewModel, WriteViewModel } from "../../model/view-model.js";
import type { DatedAction } from "../../simulation/plan.js";
import { attributesOf, isEqual } from "../../sources/changes.js";
import {
  type Fields,
  hasEndedSince,
  holdersOf,
  listText,
  type Moment,
} from "../../sources/moment.js";
import { isBetween } from "../parts/chapter.js";

/** A field that was set or deleted, or an item that was added to a list. */
interface Change {
  readonly field: string;
  readonly value: JsonValue;
  readonly isItem: boolean;
  readonly write: WriteViewModel;
}

/** The end of a sentence about equal copies. Undefined if they do not show the result. */
export function mergeText(moment: Moment, all: readonly DatedAction[]): string | undefined {
  const { viewModel, session, copies } = moment;
  const { fromMs = Infinity, untilMs = Infinity } = viewModel.outage ?? {};
  const requests = all.filter(({ atMs }) => atMs >= fromMs);
  const holders = holdersOf(moment);
  const merged = copies.find(({ node, revisions }) => revisions && holders.includes(node));
  if (!merged?.revisions || requests.some(({ atMs }) => atMs > untilMs)) return undefined;
  if (merged.fingerprint !== session?.copies.get(merged.node)) return undefined;
  const isLogoutLost = requests.some(
    ({ atMs, action }) => action.do === "log-out" && hasEndedSince(viewModel, action.node, atMs),
  );
  if (isLogoutLost) return ", but the logout is missing: every node that had it has stopped.";
  const changes = changesOf(requests, session?.writes.filter(({ atMs }) => atMs >= fromMs) ?? []);
  if (!changes) return undefined;

  const { revisions } = merged;
  const fields = attributesOf(merged);
  const arrived = changes.filter(
    ({ write }) => beyond([write.stamp.writer, write.rev], revisions).length === 0,
  );
  const losers = arrived.filter(
    (change, at) =>
      !isShown(change, fields) &&
      !arrived.slice(at + 1).some((later) => replaces(later, change, { viewModel, fromMs })),
  );
  const lostCount = changes.length - arrived.length;
  const had = `every node that had ${lostCount === 1 ? "it" : "them"} has stopped`;
  const lost = `${changesText(lostCount)} ${lostCount === 1 ? "is" : "are"} missing: ${had}.`;
  if (losers.length === 0) return lostCount === 0 ? ": every change was merged." : `, but ${lost}`;
  const gaveWay = `, but ${changesText(losers.length)} gave way.${winnersText(losers, arrived, fields)}`;
  return lostCount === 0 ? gaveWay : `${gaveWay} Also, ${lost}`;
}

/** In the order of the requests. Undefined unless each request is one of the writes, and no more. */
function changesOf(
  requests: readonly DatedAction[],
  writes: readonly WriteViewModel[],
): Change[] | undefined {
  const left = [...writes];
  const changes: Change[] = [];
  for (const { action } of requests) {
    if (action.do !== "write" && action.do !== "push") return undefined;
    const at = left.findIndex(({ node }) => node === action.node);
    const [write] = at < 0 ? [] : left.splice(at, 1);
    if (!write) return undefined;
    const isItem = action.do === "push";
    const patch = isItem ? { [action.list]: action.item } : action.patch;
    for (const [field, value] of Object.entries(patch)) {
      // An object merges part by part. The page's controls write none.
      if (!isItem && value !== null && typeof value === "object") return undefined;
      changes.push({ field, value, isItem, write });
    }
  }
  return left.length === 0 ? changes : undefined;
}

function isShown({ field, value, isItem }: Change, fields: Fields): boolean {
  const shown = Object.hasOwn(fields, field) ? fields[field] : null;
  if (!isItem) return isEqual(shown, value);
  return Array.isArray(shown) && shown.some((item) => isEqual(item, value));
}

/** A later change of the same field on the same side is no conflict. */
function replaces(
  later: Change,
  earlier: Change,
  { viewModel, fromMs }: { readonly viewModel: ViewModel; readonly fromMs: Millis },
): boolean {
  const link = viewModel.links.find((each) =>
    isBetween(each, later.write.node, earlier.write.node),
  );
  const isBeside = later.isItem && earlier.isItem;
  return later.field === earlier.field && !isBeside && (link?.cutAtMs ?? -1) < fromMs;
}

/** Says for each field whether the earlier or the later write has won. */
function winnersText(losers: readonly Change[], all: readonly Change[], fields: Fields): string {
  const [later, earlier] = [new Set<string>(), new Set<string>()];
  for (const loser of losers) {
    const at = all.findLastIndex((each) => each.field === loser.field && isShown(each, fields));
    const winner = all[at];
    if (at > all.indexOf(loser)) later.add(loser.field);
    else if (winner && winner.write.stamp.hlc > loser.write.stamp.hlc) earlier.add(loser.field);
  }
  const sentence = (names: readonly string[], result: string): string =>
    names.length > 0 ? ` For ${listText(names)}, ${result}.` : "";
  return (
    sentence(
      [...later].filter((field) => !earlier.has(field)),
      "the later write won",
    ) + sentence([...earlier], "the earlier write won, because its clock was higher")
  );
}

function changesText(count: number): string {
  return count === 1 ? "one change" : `${count === 2 ? "two" : count} changes`;
}
